//! The location of an error, shared by decoding and encoding errors.

use alloc::boxed::Box;
use core::fmt;

use super::path::Path;
use crate::version::ApiVersion;

/// A kind of error and its location, boxed so that the error is one machine word.
#[derive(Clone, PartialEq)]
pub(super) struct Located<K> {
    pub(super) kind: K,
    /// The text of the error from a custom `FromStr` or `TryFrom`.
    pub(super) reason: Option<Box<str>>,
    /// Byte offset in the input; `None` for encoding errors.
    pub(super) offset: Option<usize>,
    pub(super) version: Option<ApiVersion>,
    pub(super) path: Path,
}

impl<K> Located<K> {
    pub(super) fn new(kind: K, offset: Option<usize>) -> Self {
        Self { kind, reason: None, offset, version: None, path: Path::default() }
    }
}

impl<K: fmt::Display> fmt::Display for Located<K> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { kind, reason, offset, version, path } = self;
        if !path.is_empty() {
            write!(f, "{path}: ")?;
        }
        kind.fmt(f)?;
        if let Some(reason) = reason {
            write!(f, ": {reason}")?;
        }
        match (offset, version) {
            (Some(offset), Some(version)) => write!(f, " (offset {offset}, version {version})"),
            (Some(offset), None) => write!(f, " (offset {offset})"),
            (None, Some(version)) => write!(f, " (version {version})"),
            (None, None) => Ok(()),
        }
    }
}

impl<K: fmt::Debug> Located<K> {
    pub(super) fn debug(&self, name: &str, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut debug = f.debug_struct(name);
        debug.field("kind", &self.kind);
        if let Some(reason) = &self.reason {
            debug.field("reason", reason);
        }
        debug.field("path", &self.path);
        if let Some(offset) = &self.offset {
            debug.field("offset", offset);
        }
        debug.field("version", &self.version).finish()
    }
}

/// Implements the methods shared by decoding and encoding errors. `$error` wraps a boxed
/// [`Located`].
///
/// `$complete` optionally names a method that adds details from the field's schema to the error.
macro_rules! located {
    ($error:ident, $kind:ident $(, $complete:ident)?) => {
        impl $error {
            /// The kind of error.
            #[must_use]
            pub fn kind(&self) -> $kind {
                self.0.kind
            }

            /// The version that was decoded or encoded, if known.
            #[must_use]
            pub fn version(&self) -> Option<ApiVersion> {
                self.0.version
            }

            /// The path to the field.
            #[must_use]
            pub fn path(&self) -> &Path {
                &self.0.path
            }

            /// Prepends field `index` of `schema` to the path.
            #[cold]
            #[inline(never)]
            #[must_use]
            pub(crate) fn in_field(mut self, schema: &'static StructSchema, index: u16) -> Self {
                $(self.$complete(schema, index);)?
                self.0.path.push_field(schema, index);
                self
            }

            /// Prepends the enclosing `segment` to the path.
            #[cold]
            #[inline(never)]
            #[must_use]
            pub(crate) fn inside(mut self, segment: PathSegment) -> Self {
                self.0.path.push_outer(segment);
                self
            }

            /// Prepends an array index to the path.
            #[cold]
            #[inline(never)]
            #[must_use]
            pub(crate) fn at_index(self, index: usize) -> Self {
                self.inside(PathSegment::Index(index))
            }

            #[cold]
            #[must_use]
            pub(crate) fn in_message(
                mut self,
                message: &'static MessageSchema,
                version: i16,
            ) -> Self {
                self.0.path.set_message(message, version);
                self.0.version.get_or_insert(version);
                self
            }
        }

        impl fmt::Display for $error {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.0.fmt(f)
            }
        }

        impl fmt::Debug for $error {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.0.debug(stringify!($error), f)
            }
        }

        impl core::error::Error for $error {}
    };
}
pub(super) use located;
