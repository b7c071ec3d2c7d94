//! Detects whether the derive is running inside kafka-wire.

/// Whether the runtime itself is being compiled, with its catalogue of Kafka's messages.
pub(crate) fn is_runtime() -> bool {
    std::env::var_os("CARGO_CRATE_NAME").is_some_and(|name| name == "kafka_wire")
}
