//! Why records cannot be decompressed.

/// Why records cannot be decompressed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::records) enum Fault {
    /// The decompressed size exceeds the limit.
    Limit,
    /// The compressed data is invalid.
    Malformed(&'static str),
    /// The compressed data is invalid, and the codec has discarded up to `size` bytes of output.
    #[cfg_attr(
        not(any(feature = "snappy", feature = "lz4", feature = "zstd")),
        allow(dead_code, reason = "the other codecs leave their output in the buffer")
    )]
    Discarded { reason: &'static str, size: usize },
}

impl Fault {
    /// The bytes to charge against the total limit, if `buffered` bytes of output remain. A
    /// decompression bomb is charged the full `limit`, so that a peer cannot send bombs
    /// indefinitely.
    pub(super) fn charge(self, buffered: usize, limit: usize) -> usize {
        match self {
            Self::Limit => limit,
            Self::Malformed(_) => buffered.min(limit),
            Self::Discarded { size, .. } => buffered.saturating_add(size).min(limit),
        }
    }
}
