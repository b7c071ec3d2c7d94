//! The trait bound on the message types in a record enum.

use alloc::vec::Vec;

use bytes::Bytes;

use crate::codec::{Codec, Reader};
use crate::coordinator_record::{KEY_VERSION, encode_key};
use crate::error::{DecodeError, EncodeError};
use crate::message::{KafkaMessage, whole};
use crate::schema::{MessageKind, MessageSchema};
use crate::version::ApiVersion;
use crate::{metadata_record, version_prefixed};

/// A message stored in a log record's key or value; the derive implements it.
///
/// This is the only bound on a record enum's message types, so an invalid type causes one compile
/// error instead of several.
#[doc(hidden)]
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not a log record; remove the variant, or derive `KafkaMessage` (in place of `Default`) with an `api_key` and the kind `metadata`, `coordinator_key` or `coordinator_value`, not `data`. If the type is an alias for a `Box`, use `Box<…>` directly",
    label = "not a log record"
)]
pub trait RecordCodec<'de>: KafkaMessage + Codec<'de> {
    const MESSAGE: &'static MessageSchema = Self::SCHEMA;

    /// Decodes a coordinator record's key, or a metadata record's value.
    fn decode(parts: &mut RecordParts<'de>) -> Result<Self, DecodeError> {
        let is_key = matches!(Self::SCHEMA.kind, MessageKind::CoordinatorKey);
        whole(&mut parts.first, if is_key { KEY_VERSION } else { parts.version })
    }

    /// Decodes a coordinator record's value; `None` for a tombstone.
    fn decode_value(parts: &mut RecordParts<'de>) -> Result<Option<Self>, DecodeError> {
        match &mut parts.value {
            Some(value) => whole(value, parts.version).map(Some),
            None => Ok(None),
        }
    }

    /// Encodes this message as a record key or value, including its prefix. Keys ignore `version`.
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

/// Readers for a record's messages, positioned after the type and version prefixes.
#[doc(hidden)]
#[derive(Debug)]
pub struct RecordParts<'de> {
    /// A coordinator record's key, or a metadata record's value.
    first: Reader<'de>,
    /// A coordinator record's value; `None` for a tombstone or a metadata record.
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
