//! Logging through `tracing`, enabled only with the `server` feature.

/// Logs an event with `tracing::info!`, or does nothing if the `server` feature is disabled. Log
/// client-supplied text as `field = truncated(text)`, which limits its length and escapes it.
macro_rules! info {
    ($($event:tt)*) => {{
        #[cfg(feature = "server")]
        {
            use kafka_wire::internal::truncated;
            tracing::info!($($event)*);
        }
    }};
}

pub(crate) use info;
