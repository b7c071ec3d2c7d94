//! Regular expressions that match a whole name, in the syntax of RE2/J, with bounded work.

#[cfg(feature = "regex")]
mod classes;
#[cfg(feature = "regex")]
mod engine;
#[cfg(feature = "regex")]
mod syntax;

#[cfg(feature = "regex")]
pub(crate) use engine::select;

/// Rejects all patterns, because the `regex` feature is disabled.
#[cfg(not(feature = "regex"))]
pub(crate) fn select<'a>(
    _: &str,
    _: impl Iterator<Item = &'a kafka_wire::KafkaString> + Clone,
    _: &mut usize,
) -> Result<Vec<kafka_wire::KafkaString>, kafka_wire::ErrorCode> {
    Err(kafka_wire::ErrorCode::UNSUPPORTED_VERSION)
}
