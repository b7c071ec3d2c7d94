//! Decoding errors specific to record batches.

use core::fmt;

use super::attributes::Compression;
use crate::error::{DecodeError, DecodeErrorKind};

/// Why a record batch cannot be decoded. Wrapped in [`DecodeErrorKind::Records`].
///
/// The error's path contains the batch index and the record index, as in
/// `batches[2].records[7].key`. Its offset counts from the first byte of the first batch. For a
/// compressed batch, the path is `batches[2].decompressed.records[7].key`, and the offset counts
/// from the first decompressed byte.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum RecordsErrorKind {
    /// A batch length that is too small for the header.
    BatchLength {
        /// The length.
        length: i32,
        /// The smallest valid length.
        least: i32,
    },
    /// An unknown record format version.
    Magic {
        /// The magic; 0, 1 and 2 are known.
        magic: i8,
    },
    /// A checksum that does not match the bytes.
    Checksum {
        /// The checksum in the batch.
        stored: u32,
        /// The checksum computed from the bytes.
        computed: u32,
    },
    /// A batch's record count or a record's header count is negative.
    NegativeCount {
        /// The count.
        count: i32,
    },
    /// A negative record length.
    NegativeRecordLength {
        /// The length.
        length: i32,
    },
    /// A record's offset overflows an int64.
    OffsetOverflow {
        /// The batch's base offset.
        base_offset: i64,
        /// The record's offset delta.
        offset_delta: i64,
    },
    /// A record's timestamp overflows an int64.
    TimestampOverflow {
        /// The batch's base timestamp.
        base_timestamp: i64,
        /// The record's timestamp delta.
        timestamp_delta: i64,
    },
    /// A record's offset is out of order or outside the batch's range.
    OffsetOrder {
        /// The offset.
        offset: i64,
        /// The smallest valid offset.
        least: i64,
        /// The largest valid offset.
        most: i64,
    },
    /// The codec is unknown, or is not allowed in this record format version.
    UnknownCodec {
        /// The codec.
        compression: Compression,
        /// The batch's record format version.
        magic: i8,
    },
    /// A codec whose Cargo feature is disabled.
    CodecNotBuiltIn {
        /// The codec; its feature has the same name.
        compression: Compression,
    },
    /// Records that the codec cannot decompress.
    Decompress {
        /// The codec.
        compression: Compression,
        /// The codec's error message.
        reason: &'static str,
    },
    /// More decompressed bytes than allowed for one batch.
    BatchLimit {
        /// [`RecordsOptions::batch_limit`](super::RecordsOptions::batch_limit).
        limit: usize,
    },
    /// More decompressed bytes than allowed for all batches together.
    TotalLimit {
        /// [`RecordsOptions::total_limit`](super::RecordsOptions::total_limit).
        limit: usize,
    },
    /// A compressed wrapper message (magic 0 or 1) has no inner messages.
    NoInnerMessage,
    /// A compressed message inside a compressed message.
    NestedCompression,
    /// A compressed legacy message wraps a message whose magic is neither 0 nor 1.
    InnerMagic {
        /// The magic.
        magic: i8,
    },
    /// The offset of a compressed magic 1 wrapper message is lower than the relative offset of its
    /// last inner message. The base offset, which is the difference between the two, would be
    /// negative.
    WrapperOffset {
        /// The compressed message's offset.
        offset: i64,
        /// The relative offset of the last message.
        last: i64,
    },
}

impl RecordsErrorKind {
    /// Creates a decoding error at `offset`.
    #[cold]
    pub(super) fn at(self, offset: usize) -> DecodeError {
        DecodeError::new(DecodeErrorKind::Records(self), offset)
    }
}

impl From<RecordsErrorKind> for DecodeErrorKind {
    #[cold]
    fn from(kind: RecordsErrorKind) -> Self {
        Self::Records(kind)
    }
}

impl fmt::Display for RecordsErrorKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::BatchLength { length, least } => {
                write!(f, "batch length {length} is below the minimum of {least}")
            }
            Self::Magic { magic } => write!(f, "unknown magic {magic}; known: 0, 1, 2"),
            Self::Checksum { stored, computed } => write!(
                f,
                "checksum mismatch: stored {stored:08x}, computed {computed:08x}; the batch is corrupt"
            ),
            Self::NegativeCount { count } => write!(f, "negative record count {count}"),
            Self::NegativeRecordLength { length } => write!(f, "negative record length {length}"),
            Self::OffsetOverflow { base_offset, offset_delta } => {
                write!(f, "offset {base_offset} plus {offset_delta} does not fit in an int64")
            }
            Self::TimestampOverflow { base_timestamp, timestamp_delta } => {
                write!(
                    f,
                    "timestamp {base_timestamp} plus {timestamp_delta} does not fit in an int64"
                )
            }
            Self::OffsetOrder { offset, least, most } => {
                write!(f, "expected a record offset from {least} to {most}, found {offset}")
            }
            Self::UnknownCodec { compression, magic } => {
                write!(f, "codec {compression} is not valid for magic {magic}")
            }
            Self::CodecNotBuiltIn { compression } => write!(
                f,
                "codec {compression} is not built in; turn on the feature `{compression}` of kafka-wire"
            ),
            Self::Decompress { compression, reason } => {
                write!(f, "invalid {compression} data: {reason}")
            }
            Self::BatchLimit { limit } => write!(
                f,
                "decompressed records exceed the limit of {limit} bytes (RecordsOptions::batch_limit)"
            ),
            Self::TotalLimit { limit } => write!(
                f,
                "decompressed records exceed the total limit of {limit} bytes \
                 (RecordsOptions::total_limit)"
            ),
            Self::NoInnerMessage => f.write_str("compressed wrapper has no inner messages"),
            Self::NestedCompression => f.write_str("nested compression is not allowed"),
            Self::InnerMagic { magic } => {
                write!(
                    f,
                    "invalid magic {magic} inside a compressed message; only 0 and 1 are allowed"
                )
            }
            Self::WrapperOffset { offset, last } => write!(
                f,
                "offset {offset} of a compressed message is below the relative offset of its last message, {last}"
            ),
        }
    }
}
