//! Logs through `tracing`, which only the feature `server` has.

/// `tracing::info!`, or a no-op. Pass a client's text as a `&str` field, so that it is escaped.
macro_rules! info {
    ($($event:tt)*) => {{
        #[cfg(feature = "server")]
        tracing::info!($($event)*);
    }};
}

pub(crate) use info;
