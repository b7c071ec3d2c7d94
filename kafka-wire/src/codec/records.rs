//! Records: bytes that contain record batches.

use alloc::vec::Vec;
use core::fmt;
use core::hash::{Hash, Hasher};

use bytes::Bytes;

use super::bytes::bytes;
use super::{Codec, Methods, Nullable, Reader, Writer, null_is_a_length};
use crate::debug::Brief;
use crate::error::{DecodeError, EncodeError};
use crate::schema::{DefaultValue, FieldType};

#[cfg(feature = "server")]
mod parts;

/// A `records` field: encoded record batches, stored as a zero-copy slice of the message's bytes.
/// Decoding the message does not parse the batches; call `batches` to do that.
///
/// The field is encoded as its length in bytes, followed by the batches. The length is an int32, or
/// in flexible versions a uvarint of the length plus 1. In a fetch response, the last batch may be
/// incomplete.
#[derive(Clone)]
pub struct Records(Held);

#[derive(Clone)]
enum Held {
    Whole(Bytes),
    #[cfg(feature = "server")]
    Parts(alloc::sync::Arc<parts::Parts>),
}

impl Records {
    /// The bytes of the batches.
    #[inline]
    #[must_use]
    pub fn as_bytes(&self) -> &Bytes {
        match &self.0 {
            Held::Whole(bytes) => bytes,
            #[cfg(feature = "server")]
            Held::Parts(parts) => parts.joined(),
        }
    }

    /// The size in bytes.
    #[inline]
    #[must_use]
    pub fn len(&self) -> usize {
        match &self.0 {
            Held::Whole(bytes) => bytes.len(),
            #[cfg(feature = "server")]
            Held::Parts(parts) => parts.len(),
        }
    }

    /// Whether there are no bytes.
    #[inline]
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Creates records whose bytes are the concatenation of `parts`, without copying or checking
    /// them. Use it to respond to a fetch from several stored blocks. A server sends large parts
    /// without a copy. The parts are concatenated only if the records are read.
    #[cfg(feature = "server")]
    #[must_use]
    pub fn from_parts(mut parts: Vec<Bytes>) -> Self {
        match parts.len() {
            0 | 1 => parts.pop().unwrap_or_default().into(),
            _ => Self(Held::Parts(parts::Parts::new(parts).into())),
        }
    }

    #[inline(always)]
    fn put(&self, writer: &mut Writer) {
        match &self.0 {
            Held::Whole(bytes) => writer.put_shared(bytes),
            #[cfg(feature = "server")]
            Held::Parts(parts) => writer.with_moved(|writer| parts.put(writer)),
        }
    }
}

impl Default for Records {
    #[inline]
    fn default() -> Self {
        Bytes::new().into()
    }
}

impl PartialEq for Records {
    #[inline]
    fn eq(&self, other: &Self) -> bool {
        self.as_bytes() == other.as_bytes()
    }
}

impl Eq for Records {}

impl Hash for Records {
    fn hash<H: Hasher>(&self, state: &mut H) {
        self.as_bytes().hash(state);
    }
}

impl From<Bytes> for Records {
    #[inline]
    fn from(bytes: Bytes) -> Self {
        Self(Held::Whole(bytes))
    }
}

impl From<Vec<u8>> for Records {
    fn from(bytes: Vec<u8>) -> Self {
        Bytes::from(bytes).into()
    }
}

impl From<Records> for Bytes {
    #[inline]
    fn from(records: Records) -> Self {
        match records.0 {
            Held::Whole(bytes) => bytes,
            #[cfg(feature = "server")]
            Held::Parts(parts) => parts.joined().clone(),
        }
    }
}

/// Same as [`Records`], borrowed from the message's bytes.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
pub struct RecordsRef<'a>(&'a [u8]);

impl<'a> RecordsRef<'a> {
    /// The bytes of the batches.
    #[must_use]
    pub fn as_bytes(self) -> &'a [u8] {
        self.0
    }

    /// The size in bytes.
    #[must_use]
    pub fn len(self) -> usize {
        self.0.len()
    }

    /// Whether there are no bytes.
    #[must_use]
    pub fn is_empty(self) -> bool {
        self.0.is_empty()
    }
}

impl<'a> From<&'a [u8]> for RecordsRef<'a> {
    fn from(bytes: &'a [u8]) -> Self {
        Self(bytes)
    }
}

impl fmt::Debug for Records {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Records({})", Brief(self.as_bytes()))
    }
}

impl fmt::Debug for RecordsRef<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "RecordsRef({})", Brief(self.0))
    }
}

bytes! {
    impl Records as Records = |bytes, reader| reader.share(bytes).map(Records::from),
        |value, writer| (value.as_bytes(), value.put(writer));
    impl RecordsRef<'de> as Records = |bytes, reader| Ok(RecordsRef(bytes)),
        |value, writer| (value.0, writer.put_bytes(value.0));
}
