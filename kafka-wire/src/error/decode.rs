//! Decoding errors.

use alloc::boxed::Box;
use core::fmt;

use super::located::{Located, located};
use super::path::{Path, PathSegment};
use super::rejection::Rejection;
#[cfg(feature = "records")]
use crate::records::RecordsErrorKind;
use crate::schema::{MessageSchema, StructSchema};
use crate::version::{ApiVersion, VersionRange};

/// A decoding error: what is wrong with the bytes, where, and in which version.
///
/// The error is pointer-sized and built on a cold path, so it adds no cost to successful decoding.
///
/// ```
/// use kafka_wire::messages::EndQuorumEpochResponse;
/// use kafka_wire::{DecodeErrorKind, KafkaMessage};
///
/// let error = EndQuorumEpochResponse::from_slice(&[0, 0, 2, 1, 2, 0, 0, 0, 7, 0], 1).unwrap_err();
/// assert_eq!(
///     error.to_string(),
///     "EndQuorumEpochResponse.topics[0].partitions: 1 element of at least 15 bytes cannot fit in \
///      the 5 bytes that remain (offset 4, version 1)"
/// );
/// assert_eq!(error.offset(), 4);
/// assert!(matches!(error.kind(), DecodeErrorKind::CountTooLarge { count: 1, .. }));
/// ```
#[derive(Clone, PartialEq)]
pub struct DecodeError(Box<Located<DecodeErrorKind>>);

/// What is wrong with the bytes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum DecodeErrorKind {
    /// The bytes end inside a value.
    UnexpectedEnd {
        /// The minimum number of bytes that the value needs.
        needed: usize,
        /// The bytes that remain in the enclosing message or tagged field.
        remaining: usize,
    },
    /// A length or count below -1.
    NegativeLength {
        /// The negative length or count that was decoded.
        length: i32,
    },
    /// A string of more than 32767 bytes.
    StringTooLong {
        /// The claimed length in bytes.
        length: usize,
    },
    /// A length or count of 2^31 or more.
    LengthTooLarge {
        /// The length or count that was decoded.
        length: u32,
    },
    /// An array's element count is too large for the remaining input.
    CountTooLarge {
        /// The claimed number of elements.
        count: usize,
        /// The smallest size of an element in bytes.
        element: usize,
        /// The number of bytes left in the input.
        remaining: usize,
    },
    /// Null where a value is required.
    UnexpectedNull,
    /// A string that is not UTF-8.
    InvalidUtf8 {
        /// The length of the valid part in bytes.
        valid_up_to: usize,
    },
    /// A varint that overflows 32 bits (64 for a varlong), or exceeds the maximum encoded length.
    VarintOverflow,
    /// A tag that is not greater than the previous one.
    TagOrder {
        /// The tag that is duplicated or out of order.
        tag: u32,
        /// The previous tag.
        previous: u32,
    },
    /// A tag of 2^31 or more.
    TagTooLarge {
        /// The tag.
        tag: u32,
    },
    /// The input contains a tag that the struct declares, but the field is not tagged in this
    /// version. See
    /// [`DecodeOptions::keep_misplaced_tags`](crate::DecodeOptions::keep_misplaced_tags).
    MisplacedTag {
        /// The tag.
        tag: u32,
    },
    /// Bytes after the end of a message, or of a tagged field's value.
    TrailingBytes {
        /// The number of trailing bytes.
        remaining: usize,
    },
    /// The message does not support the requested version.
    UnsupportedVersion {
        /// The versions that the message supports.
        versions: VersionRange,
    },
    /// Decoding would exceed [`DecodeOptions::memory_limit`](crate::DecodeOptions::memory_limit).
    MemoryLimit {
        /// The bytes that decoding tried to reserve.
        needed: usize,
        /// The number of bytes still available under the memory limit.
        remaining: usize,
        /// The memory limit in bytes; `None` if the limit is 4 GiB or more.
        limit: Option<u32>,
    },
    /// A frame larger than [`DecodeOptions::frame_limit`](crate::DecodeOptions::frame_limit).
    FrameTooLarge {
        /// The frame size in bytes, according to the size prefix.
        size: usize,
        /// The frame limit in bytes.
        limit: usize,
    },
    /// A negative frame size.
    NegativeFrameSize {
        /// The value of the size prefix.
        size: i32,
    },
    /// The frame's size prefix looks like the start of another protocol, such as HTTP.
    NotKafka(Protocol),
    /// A frame with an unknown API key, or with a different one than expected.
    UnexpectedApiKey {
        /// The API key that was found.
        api_key: i16,
    },
    /// An invalid record batch.
    #[cfg(feature = "records")]
    Records(RecordsErrorKind),
    /// An error from a hand-written codec.
    Other(&'static str),
    /// A value rejected by the field's [`Adapter`](crate::Adapter) or enum, with the reason.
    Conversion(&'static str),
}

/// A non-Kafka protocol detected on a Kafka connection.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Protocol {
    /// An HTTP request or response.
    Http,
    /// A TLS handshake or alert.
    Tls,
}

impl DecodeError {
    /// Creates an error at `offset` bytes from the start of the input.
    #[cold]
    #[must_use]
    pub fn new(kind: DecodeErrorKind, offset: usize) -> Self {
        Self(Box::new(Located::new(kind, Some(offset))))
    }

    /// Creates a `Conversion` error.
    #[cold]
    pub(crate) fn rejected(Rejection { problem, reason }: Rejection, offset: usize) -> Self {
        let mut error = Self::new(DecodeErrorKind::Conversion(problem), offset);
        error.0.reason = reason;
        error
    }

    /// The offset at which the invalid value starts, relative to the start of the input.
    #[must_use]
    pub fn offset(&self) -> usize {
        self.0.offset.unwrap_or_default()
    }

    /// Shifts the error's offset by `bytes`, for input that is embedded in a larger buffer.
    #[must_use]
    pub(crate) fn shifted(mut self, bytes: usize) -> Self {
        self.0.offset = self.0.offset.map(|offset| offset + bytes);
        self
    }
}

located!(DecodeError, DecodeErrorKind);

impl fmt::Display for DecodeErrorKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::UnexpectedEnd { needed, remaining } => {
                write!(f, "needed {}, {remaining} remain", Bytes(needed))
            }
            Self::NegativeLength { length } => {
                write!(f, "negative length {length}; only -1 (null) is allowed")
            }
            Self::StringTooLong { length } => {
                write!(f, "string length {length} exceeds the limit of 32767")
            }
            Self::LengthTooLarge { length } => {
                write!(f, "length {length} exceeds the limit of 2147483647")
            }
            Self::CountTooLarge { count, element, remaining } => write!(
                f,
                "{count} element{} of at least {} cannot fit in the {} that remain{}",
                if count == 1 { "" } else { "s" },
                Bytes(element),
                Bytes(remaining),
                if remaining == 1 { "s" } else { "" },
            ),
            Self::UnexpectedNull => f.write_str("null is not allowed here"),
            Self::InvalidUtf8 { valid_up_to } => {
                write!(f, "invalid UTF-8 at byte {valid_up_to} of the string")
            }
            Self::VarintOverflow => f.write_str("varint is too long or too large"),
            Self::TagOrder { tag, previous } if tag == previous => write!(f, "duplicate tag {tag}"),
            Self::TagOrder { tag, previous } => {
                write!(f, "tag {tag} after tag {previous}; tags must ascend")
            }
            Self::TagTooLarge { tag } => write!(f, "tag {tag} exceeds the limit of 2147483647"),
            Self::MisplacedTag { tag } => {
                write!(f, "tag {tag} is defined only for other versions")
            }
            Self::TrailingBytes { remaining } => {
                write!(f, "{remaining} trailing byte{}", if remaining == 1 { "" } else { "s" })
            }
            Self::UnsupportedVersion { versions } => {
                write!(f, "unsupported version; supported: {versions}")
            }
            Self::MemoryLimit { needed, remaining, limit } => {
                let needed = Bytes(needed);
                write!(f, "cannot allocate {needed}: only {remaining} remain of the memory limit")?;
                if let Some(limit) = limit {
                    write!(f, " of {}", Bytes(limit as usize))?;
                }
                f.write_str("; raise it with `DecodeOptions::with_memory_limit`")
            }
            Self::FrameTooLarge { size, limit } => {
                write!(f, "a frame of {} exceeds the frame limit of {limit}", Bytes(size))
            }
            Self::NegativeFrameSize { size } => write!(f, "negative frame size {size}"),
            Self::NotKafka(protocol) => f.write_str(match protocol {
                Protocol::Http => "this is HTTP, not Kafka's protocol; is it the right port?",
                Protocol::Tls => "received TLS data, but expected plaintext Kafka protocol",
            }),
            Self::UnexpectedApiKey { api_key } => write!(f, "unexpected api key {api_key}"),
            #[cfg(feature = "records")]
            Self::Records(kind) => kind.fmt(f),
            Self::Other(text) | Self::Conversion(text) => f.write_str(text),
        }
    }
}

/// Displays a byte count with the correct plural: `1 byte`, `4 bytes`.
struct Bytes(usize);

impl fmt::Display for Bytes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} byte{}", self.0, if self.0 == 1 { "" } else { "s" })
    }
}
