//! JSON conversion errors.

use alloc::boxed::Box;
use alloc::format;
use alloc::string::{String, ToString};
use core::fmt;

use super::scalar::key;
use crate::error::{DecodeError, EncodeError, EncodeErrorKind, Path, PathSegment};
use crate::schema::MessageSchema;
use crate::version::ApiVersion;

/// A JSON error: what is wrong, and in which field.
///
/// The error message shows the path as JSON keys, not Rust field names.
#[derive(Clone, PartialEq)]
pub struct Error(Box<Inner>);

#[derive(Clone, PartialEq)]
struct Inner {
    kind: ErrorKind,
    path: Path,
    version: Option<ApiVersion>,
}

/// The cause of a JSON conversion error.
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub enum ErrorKind {
    /// JSON that does not match the schema.
    Unexpected {
        /// What the schema allows, such as `an int16, -32768 to 32767`.
        expected: String,
        /// What the JSON contained, such as `70000`.
        found: String,
    },
    /// A value that cannot be encoded in this version.
    Encode(EncodeErrorKind),
    /// The bytes could not be decoded.
    Decode(DecodeError),
    /// Text that is not valid JSON. Holds the parser's message, which ends with the line and column.
    Syntax(String),
}

impl Error {
    #[cold]
    pub(super) fn new(kind: ErrorKind, path: Path) -> Self {
        Self(Box::new(Inner { kind, path, version: None }))
    }

    #[cold]
    pub(super) fn unexpected(expected: impl Into<String>, found: impl Into<String>) -> Self {
        let expected = expected.into();
        let found = found.into();
        Self::new(ErrorKind::Unexpected { expected, found }, Path::default())
    }

    /// Creates the error for an array with too many zero-size elements, using the path and version
    /// of `error`.
    #[cold]
    pub(super) fn unreadable_array(error: &DecodeError, count: usize) -> Self {
        let expected = "a shorter array (the decoder limits arrays of zero-byte elements)";
        let mut wrong = Self::unexpected(expected, format!("an array of length {count}"));
        wrong.0.path = error.path().clone();
        wrong.0.version = error.version();
        wrong
    }

    /// The cause of the error.
    #[must_use]
    pub fn kind(&self) -> &ErrorKind {
        &self.0.kind
    }

    /// The path to the field.
    #[must_use]
    pub fn path(&self) -> &Path {
        &self.0.path
    }

    /// The message's version, if known.
    #[must_use]
    pub fn version(&self) -> Option<ApiVersion> {
        self.0.version
    }

    #[cold]
    pub(super) fn in_message(
        mut self,
        schema: &'static MessageSchema,
        version: ApiVersion,
    ) -> Self {
        self.0.path.set_message(schema, version);
        self.0.version.get_or_insert(version);
        self
    }
}

impl From<EncodeError> for Error {
    fn from(error: EncodeError) -> Self {
        let path = error.path().clone();
        let version = error.version();
        Self(Box::new(Inner { kind: ErrorKind::Encode(error.kind()), path, version }))
    }
}

impl From<DecodeError> for Error {
    fn from(error: DecodeError) -> Self {
        let path = error.path().clone();
        let version = error.version();
        Self(Box::new(Inner { kind: ErrorKind::Decode(error), path, version }))
    }
}

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Inner { kind, path, version } = &*self.0;
        if let ErrorKind::Decode(error) = kind {
            return error.fmt(f);
        }
        let mut place = path.message().map_or_default(|message| String::from(message.name()));
        for segment in path.segments() {
            match segment {
                PathSegment::Field(field) => place.push_str(&[".", &key(field)].concat()),
                PathSegment::TaggedField(field) => {
                    let tag = field.tag.unwrap_or_default();
                    place.push_str(&format!(".{} (tag {tag})", key(field)));
                }
                PathSegment::UnknownTag(tag) => {
                    place.push_str(&format!(".tagged_fields (tag {tag})"));
                }
                PathSegment::Index(index) => {
                    place.push_str(&["[", &index.to_string(), "]"].concat())
                }
                PathSegment::TaggedFields => place.push_str(".tagged_fields"),
                PathSegment::Part(part) => place.push_str(&[".", part].concat()),
            }
        }
        if !place.is_empty() {
            write!(f, "{place}: ")?;
        }
        match kind {
            ErrorKind::Unexpected { expected, found } => {
                write!(f, "expected {expected}, found {found}")?;
            }
            ErrorKind::Encode(kind) => kind.fmt(f)?,
            ErrorKind::Syntax(message) => f.write_str(message)?,
            ErrorKind::Decode(_) => {}
        }
        match version {
            Some(version) => write!(f, " (version {version})"),
            None => Ok(()),
        }
    }
}

impl fmt::Debug for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Error")
            .field("kind", &self.0.kind)
            .field("path", &self.0.path)
            .field("version", &self.0.version)
            .finish()
    }
}

impl core::error::Error for Error {}
