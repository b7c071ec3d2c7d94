//! What a variant requires of its messages.

use alloc::vec::Vec;

use bytes::Bytes;

use crate::codec::{Codec, Reader};
use crate::coordinator_record::{KEY_VERSION, encode_key};
use crate::error::{DecodeError, EncodeError};
use crate::message::{KafkaMessage, whole};
use crate::schema::{MessageKind, MessageSchema};
use crate::version::ApiVersion;
use crate::{metadata_record, version_prefixed};

/// The message of a record, implemented by the derive. A variant requires this one trait for
/// everything, so that rustc reports a wrong type only once.
#[doc(hidden)]
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not a record's message; remove the variant, or make it such a message (derive `KafkaMessage` in place of `Default`, with an `api_key` and the kind `metadata`, `coordinator_key` or `coordinator_value`, not `data`; if an alias hides a `Box`, spell it out)",
    label = "not a record's message"
)]
pub trait RecordCodec<'de>: KafkaMessage + Codec<'de> {
    const MESSAGE: &'static MessageSchema = Self::SCHEMA;

    /// Decodes the message in the key, or in the value of a record without a key.
    fn decode(parts: &mut RecordParts<'de>) -> Result<Self, DecodeError> {
        let is_key = matches!(Self::SCHEMA.kind, MessageKind::CoordinatorKey);
        whole(&mut parts.first, if is_key { KEY_VERSION } else { parts.version })
    }

    /// Decodes the message in the value of a record with a key; `None` for a tombstone.
    fn decode_value(parts: &mut RecordParts<'de>) -> Result<Option<Self>, DecodeError> {
        match &mut parts.value {
            Some(value) => whole(value, parts.version).map(Some),
            None => Ok(None),
        }
    }

    /// Encodes the key or the value that has this message. A key has no version.
    fn encode(&self, version: ApiVersion) -> Result<Bytes, EncodeError> {
        let encode: fn(&Self, ApiVersion, &mut Vec<u8>) -> _ = const {
            match Self::SCHEMA.kind {
                MessageKind::Metadata => metadata_record::encode,
                MessageKind::CoordinatorKey => |key, _, buf| encode_key(key, buf),
                _ => version_prefixed::encode,
            }
        };
        let mut buf = Vec::new();
        encode(self, version, &mut buf)?;
        Ok(buf.into())
    }
}

/// The rest of a record after its type and version.
#[doc(hidden)]
#[derive(Debug)]
pub struct RecordParts<'de> {
    /// The message in the value if there is no key, or else the one in the key.
    first: Reader<'de>,
    /// The message in the value if there is a key.
    value: Option<Reader<'de>>,
    version: ApiVersion,
}

impl<'de> RecordParts<'de> {
    pub(super) fn alone(value: Reader<'de>, version: ApiVersion) -> Self {
        Self { first: value, value: None, version }
    }

    pub(super) fn pair(key: Reader<'de>, value: Option<Reader<'de>>, version: ApiVersion) -> Self {
        Self { first: key, value, version }
    }
}
