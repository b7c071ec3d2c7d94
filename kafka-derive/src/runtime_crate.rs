//! Detects whether the derive is running inside kafka-wire.

/// Whether the crate being compiled is `kafka-wire` itself, which uses the derive for Kafka's
/// built-in messages.
pub(crate) fn is_runtime() -> bool {
    std::env::var_os("CARGO_CRATE_NAME").is_some_and(|name| name == "kafka_wire")
}

/// Same as [`is_runtime`], but also excludes a user's crate that happens to have that name.
pub(crate) fn is_this_runtime() -> bool {
    let version = std::env::var_os("CARGO_PKG_VERSION");
    is_runtime() && version.is_some_and(|version| version == env!("CARGO_PKG_VERSION"))
}
