//! The reasons why a batch cannot be built.

use core::fmt;

use super::attributes::Compression;

/// Why a batch cannot be built. Wrapped in
/// [`EncodeErrorKind::Records`](crate::EncodeErrorKind::Records).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum BuildErrorKind {
    /// A record's offset is not greater than the previous record's.
    OffsetOrder {
        /// The offset.
        offset: i64,
        /// The previous offset.
        last: i64,
    },
    /// An offset is below the batch's base offset, or at least 2^31 above it.
    OffsetRange {
        /// The offset.
        offset: i64,
        /// The batch's base offset.
        base_offset: i64,
    },
    /// A timestamp below -1.
    Timestamp {
        /// The timestamp.
        timestamp: i64,
    },
    /// Timestamps whose difference does not fit in an int64.
    TimestampRange {
        /// The record's timestamp.
        timestamp: i64,
        /// The batch's base timestamp.
        base_timestamp: i64,
    },
    /// A control record in a batch of normal records, or the reverse.
    Control {
        /// Whether the batch is a control batch.
        batch: bool,
    },
    /// A transactional batch without a producer id.
    NoProducerId,
    /// The batch has a producer id but a negative producer epoch.
    ProducerEpoch {
        /// The epoch.
        epoch: i16,
    },
    /// The batch has a producer id but a negative base sequence.
    BaseSequence {
        /// The sequence.
        sequence: i32,
    },
    /// An unknown record format version.
    Magic {
        /// The magic; 0, 1 and 2 are known.
        magic: i8,
    },
    /// A feature, such as headers, that the selected record format does not support.
    NotInMagic {
        /// The feature.
        what: &'static str,
        /// The batch's record format version.
        magic: i8,
    },
    /// An unknown codec.
    UnknownCodec {
        /// The codec.
        compression: Compression,
    },
    /// A codec whose Cargo feature is disabled.
    CodecNotBuiltIn {
        /// The codec; its feature has the same name.
        compression: Compression,
    },
    /// A compression level outside the codec's range.
    Level {
        /// The codec.
        compression: Compression,
        /// The level.
        level: i32,
        /// The lowest level.
        least: i32,
        /// The highest level.
        most: i32,
    },
    /// The codec failed to compress the records.
    Compress {
        /// The codec.
        compression: Compression,
        /// The codec's error message.
        reason: &'static str,
    },
    /// A record of the batch that is being rebuilt cannot be decoded. Iterating over the batch's
    /// records returns the reason.
    MalformedRecord,
}

impl fmt::Display for BuildErrorKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::OffsetOrder { offset, last } => {
                write!(f, "offset {offset} is not greater than the previous one, {last}")
            }
            Self::OffsetRange { offset, base_offset } => write!(
                f,
                "offset {offset} is out of range; it must be 0 to 2147483647 above base offset {base_offset}"
            ),
            Self::Timestamp { timestamp } => {
                write!(f, "negative timestamp {timestamp}; only -1 (none) is allowed")
            }
            Self::TimestampRange { timestamp, base_timestamp } => {
                write!(
                    f,
                    "timestamp {timestamp} is too far from the base timestamp {base_timestamp}"
                )
            }
            Self::Control { batch: true } => {
                f.write_str("cannot append a data record to a control batch")
            }
            Self::Control { batch: false } => {
                f.write_str("cannot append a control record to a data batch")
            }
            Self::NoProducerId => f.write_str("a transactional batch needs a producer id"),
            Self::ProducerEpoch { epoch } => {
                write!(f, "a producer id needs a producer epoch of at least 0, found {epoch}")
            }
            Self::BaseSequence { sequence } => {
                write!(f, "a producer id needs a base sequence of at least 0, found {sequence}")
            }
            Self::Magic { magic } => write!(f, "unknown magic {magic}; known: 0, 1, 2"),
            Self::NotInMagic { what, magic } => {
                write!(f, "batches of magic {magic} do not have {what}")
            }
            Self::UnknownCodec { compression } => write!(f, "unknown codec {compression}"),
            Self::CodecNotBuiltIn { compression } => write!(
                f,
                "codec {compression} is not built in; turn on the feature `{compression}` of kafka-wire"
            ),
            Self::Level { compression, level, least, most } => {
                write!(f, "level {level} is outside the range for {compression}, {least} to {most}")
            }
            Self::Compress { compression, reason } => write!(f, "{compression}: {reason}"),
            Self::MalformedRecord => f.write_str("the original record cannot be decoded"),
        }
    }
}
