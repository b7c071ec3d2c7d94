//! Encoding errors.

use alloc::boxed::Box;
use core::fmt;

use super::located::{Located, located};
use super::path::{Path, PathSegment};
use super::rejection::Rejection;
#[cfg(feature = "records")]
use crate::records::BuildErrorKind;
use crate::schema::{MessageSchema, StructSchema};
use crate::version::{ApiVersion, VersionRange};

/// An encoding error: which field cannot be encoded in the target version, and why.
///
/// The error is pointer-sized. A failed encode leaves the buffer unchanged.
///
/// ```
/// use kafka_wire::messages::EndQuorumEpochRequest;
/// use kafka_wire::KafkaMessage;
///
/// let request = EndQuorumEpochRequest::default();
/// assert_eq!(
///     request.to_bytes(2).unwrap_err().to_string(),
///     "EndQuorumEpochRequest: unsupported version; supported: 0-1 (version 2)"
/// );
/// ```
#[derive(Clone, PartialEq)]
pub struct EncodeError(Box<Located<EncodeErrorKind>>);

/// Why a value cannot be encoded.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum EncodeErrorKind {
    /// A field has a non-default value, but the target version does not have the field, and the
    /// field is not `ignorable`.
    FieldNotInVersion {
        /// The versions that have the field.
        versions: VersionRange,
    },
    /// Null in a version where the field cannot be null.
    UnexpectedNull {
        /// The versions in which the field can be null.
        versions: VersionRange,
    },
    /// A string of more than 32767 bytes.
    StringTooLong {
        /// The string's length in bytes.
        length: usize,
    },
    /// Bytes, an array or a frame with a length or count of 2^31 or more.
    TooLarge {
        /// The length or the count.
        length: usize,
    },
    /// An unknown tagged field has a tag of 2^31 or more.
    TagTooLarge {
        /// The tag.
        tag: u32,
    },
    /// A struct holds unknown tagged fields, but the target version is not flexible and so cannot
    /// encode them.
    TagsNotFlexible {
        /// The lowest unknown tag.
        tag: u32,
    },
    /// An unknown tagged field whose tag collides with a known field in this version.
    TagTaken {
        /// The tag.
        tag: u32,
    },
    /// The message does not support the requested version.
    UnsupportedVersion {
        /// The versions that the message supports.
        versions: VersionRange,
    },
    /// A record batch that cannot be built.
    #[cfg(feature = "records")]
    Records(BuildErrorKind),
    /// An error from a hand-written codec.
    Other(&'static str),
    /// A value rejected by the field's [`Adapter`](crate::Adapter) or enum, with the reason.
    Conversion(&'static str),
}

impl EncodeError {
    /// Creates an error without a location.
    #[cold]
    #[must_use]
    pub fn new(kind: EncodeErrorKind) -> Self {
        Self(Box::new(Located::new(kind, None)))
    }

    /// Creates a `Conversion` error.
    #[cold]
    pub(crate) fn rejected(Rejection { problem, reason }: Rejection) -> Self {
        let mut error = Self::new(EncodeErrorKind::Conversion(problem));
        error.0.reason = reason;
        error
    }

    /// Creates an error whose path points to the tagged field with `tag`.
    #[cold]
    #[must_use]
    pub(crate) fn in_tag(kind: EncodeErrorKind, tag: u32) -> Self {
        Self::new(kind).inside(PathSegment::UnknownTag(tag))
    }
}

located!(EncodeError, EncodeErrorKind, fill_in_versions);

/// Constructors for errors that report a field's version range. Callers know only the field's
/// index, so the range is filled in when the field is added to the path.
impl EncodeError {
    #[cold]
    #[inline(never)]
    pub(crate) fn not_in_version() -> Self {
        Self::new(EncodeErrorKind::FieldNotInVersion { versions: VersionRange::NONE })
    }

    #[cold]
    #[inline(never)]
    pub(crate) fn unexpected_null() -> Self {
        Self::new(EncodeErrorKind::UnexpectedNull { versions: VersionRange::NONE })
    }

    fn fill_in_versions(&mut self, schema: &StructSchema, index: u16) {
        let Some(field) = schema.fields.get(usize::from(index)) else { return };
        let (versions, of_field) = match &mut self.0.kind {
            EncodeErrorKind::FieldNotInVersion { versions } => (versions, field.versions),
            EncodeErrorKind::UnexpectedNull { versions } => (versions, field.nullable_versions),
            _ => return,
        };
        if self.0.path.is_empty() && versions.is_empty() {
            *versions = of_field;
        }
    }
}

impl fmt::Display for EncodeErrorKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::FieldNotInVersion { versions } => write!(
                f,
                "the field exists only in versions {versions}, and its value is not the default"
            ),
            Self::UnexpectedNull { versions } if versions.is_empty() => {
                f.write_str("null is not allowed here")
            }
            Self::UnexpectedNull { versions } => {
                write!(f, "cannot be null; nullable in versions {versions}")
            }
            Self::StringTooLong { length } => {
                write!(f, "string length {length} exceeds the limit of 32767")
            }
            Self::TooLarge { length } => {
                write!(f, "length {length} exceeds the limit of 2147483647")
            }
            Self::TagTooLarge { tag } => write!(f, "tag {tag} exceeds the limit of 2147483647"),
            Self::TagsNotFlexible { tag } => {
                write!(f, "cannot encode tag {tag} in a version without tagged fields")
            }
            Self::TagTaken { tag } => {
                write!(f, "unknown tag {tag} collides with a declared tag in this version")
            }
            Self::UnsupportedVersion { versions } => {
                write!(f, "unsupported version; supported: {versions}")
            }
            #[cfg(feature = "records")]
            Self::Records(kind) => kind.fmt(f),
            Self::Other(text) | Self::Conversion(text) => f.write_str(text),
        }
    }
}

#[cfg(feature = "records")]
impl From<BuildErrorKind> for EncodeError {
    #[cold]
    fn from(kind: BuildErrorKind) -> Self {
        Self::new(EncodeErrorKind::Records(kind))
    }
}
