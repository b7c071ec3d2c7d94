//! Logging through `tracing`, enabled only with the `server` feature.

/// `tracing::info!`, or a no-op. Log client-supplied text as `field = truncated(text)`, which bounds
/// and escapes it.
macro_rules! info {
    ($($event:tt)*) => {{
        #[cfg(feature = "server")]
        {
            use kafka_wire::server::__truncated as truncated;
            tracing::info!($($event)*);
        }
    }};
}

pub(crate) use info;
