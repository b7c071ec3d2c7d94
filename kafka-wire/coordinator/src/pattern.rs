//! Matches whole names against regular expressions in RE2/J syntax, with a limit on the work done.

#[cfg(feature = "regex")]
mod classes;
#[cfg(feature = "regex")]
mod engine;
#[cfg(feature = "regex")]
mod syntax;

#[cfg(feature = "regex")]
pub use engine::select;

/// Rejects all patterns, because the `regex` feature is disabled.
#[cfg(not(feature = "regex"))]
pub fn select<'a>(
    _: &str,
    _: impl Iterator<Item = &'a kafka_wire::KafkaString> + Clone,
    _: &mut usize,
) -> Result<Vec<kafka_wire::KafkaString>, kafka_wire::ErrorCode> {
    Err(kafka_wire::ErrorCode::UNSUPPORTED_VERSION)
}
