//! Detects whether the derive is running inside kafka-wire.

/// Whether the crate being compiled is `kafka-wire` itself, which uses the derive for Kafka's
/// built-in messages.
pub(crate) fn is_runtime() -> bool {
    std::env::var_os("CARGO_CRATE_NAME").is_some_and(|name| name == "kafka_wire")
}
