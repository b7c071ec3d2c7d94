//! Why records cannot be decompressed.

/// Why records cannot be decompressed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::records) enum Fault {
    /// The decompressed size exceeds the limit.
    Limit,
    /// The compressed data is invalid.
    Malformed(&'static str),
}
