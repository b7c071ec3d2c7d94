//! Applies renaming to the records of Kafka's internal logs.

use alloc::vec::Vec;

use bytes::Bytes;

use super::{Named, loses_skipped, rename};
use crate::codec::Reader;
use crate::coordinator_record::{self, KEY_VERSION};
use crate::error::{DecodeError, DecodeErrorKind, PathSegment};
use crate::gateway::GatewayError;
use crate::logs::{Framing, LogRecord, LogRecords, RecordBytes, RecordType};
use crate::metadata_record;
use crate::options::DecodeOptions;
use crate::schema::MessageSchema;
use crate::version::ApiVersion;
use crate::version_prefixed::{self, read_prefix};

/// Same as [`rename`], but visits the names in a record's key and value. `log` is the record's
/// topic, which should be one of [Kafka's internal logs](crate::logs). Returns the new key and
/// value, or `None` if nothing changed. Records of other topics have no schema, so they are never
/// changed.
///
/// ```
/// use kafka_wire::gateway::{NameValue, rename_log_record};
/// use kafka_wire::messages::TopicRecord;
/// use kafka_wire::{DecodeOptions, EntityType, logs, metadata_record};
///
/// let mut value = Vec::new();
/// // The tenant's own name for this topic starts with the prefix too.
/// let name = "tenant-7.orders";
/// let record = TopicRecord { name: format!("tenant-7.{name}").into(), ..Default::default() };
/// metadata_record::encode(&record, 0, &mut value)?;
/// let options = DecodeOptions::new();
/// let renamed =
///     rename_log_record(logs::CLUSTER_METADATA, None, Some(&value), &options, &mut |name| {
///         if let (EntityType::TopicName, NameValue::Text(topic)) = (name.entity, &mut name.value) {
///             *topic = topic.trim_prefix("tenant-7.").to_owned().into();
///         }
///     })?;
/// let value = renamed.expect("the topic has a prefix").value.expect("a value");
/// assert!(value.ends_with(b"\x10tenant-7.orders\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0\0"));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
///
/// # Errors
/// If the key or value is malformed or has an unknown type or version. Also fails if a value set by
/// `visitor` cannot be encoded.
#[cfg(feature = "messages")]
pub fn rename_log_record(
    log: &str,
    key: Option<&[u8]>,
    value: Option<&[u8]>,
    options: &DecodeOptions,
    visitor: &mut dyn FnMut(&mut Named<'_>),
) -> Result<Option<RecordBytes>, GatewayError> {
    let Some((types, framing)) = crate::logs::types(log) else { return Ok(None) };
    let renamed = rename_parts(types, framing, (key, value), options, visitor)?;
    Ok(renamed.map(|(_, bytes)| bytes))
}

/// Same as [`rename_message`](super::rename_message), for a decoded record from a Kafka or custom
/// log. It encodes the record, applies renaming to the key and value, and decodes the result.
/// Returns whether anything changed.
///
/// # Errors
/// If the record cannot be encoded in its version, if it is an undecoded record in the enum's
/// fallback variant, or if a value set by `visitor` cannot be encoded. Also fails if a value changes
/// and the record has a `skip` field, which decoding would reset.
pub fn rename_record<R>(
    record: &mut LogRecord<R>,
    visitor: &mut dyn FnMut(&mut Named<'_>),
) -> Result<bool, GatewayError>
where
    R: for<'de> LogRecords<'de>,
{
    let RecordBytes { key, value } = record.record.to_bytes(record.version)?;
    let parts = (key.as_deref(), value.as_deref());
    let options = DecodeOptions::new();
    let renamed = rename_parts(R::TYPES, R::FRAMING, parts, &options, visitor)?;
    let Some((row, RecordBytes { key, value })) = renamed else { return Ok(false) };
    if let Some(schema) =
        row.key.into_iter().chain([row.value]).find(|part| part.root.has_skipped())
    {
        return Err(loses_skipped(schema, record.version));
    }
    *record = R::from_bytes(key.as_ref(), value.as_ref())?;
    Ok(true)
}

/// Returns the record's type and its new bytes, or `None` if nothing changed.
fn rename_parts<'t>(
    types: &'t [RecordType],
    framing: Framing,
    (key, value): (Option<&[u8]>, Option<&[u8]>),
    options: &DecodeOptions,
    visitor: &mut dyn FnMut(&mut Named<'_>),
) -> Result<Option<(&'t RecordType, RecordBytes)>, GatewayError> {
    let owned = |part: Option<&[u8]>| part.map(Bytes::copy_from_slice);
    let row = |record_type| types.iter().find(|row| row.record_type == record_type);
    if framing == Framing::Metadata {
        let value = value.ok_or_else(|| missing("value"))?;
        let mut reader = Reader::new(value, options);
        let (record_type, version) = metadata_record::read_frame(&mut reader)?;
        let row = row(record_type).ok_or_else(|| metadata_record::unknown_type(record_type))?;
        let renamed = rename_rest(row.value, version, value, reader.offset(), options, visitor)?;
        return Ok(renamed.map(|value| (row, RecordBytes { key: owned(key), value: Some(value) })));
    }
    let key = key.ok_or_else(|| missing("key"))?;
    let mut reader = Reader::new(key, options);
    let record_type = read_prefix(&mut reader, &coordinator_record::RECORD_TYPE)?;
    let row = row(record_type).ok_or_else(|| coordinator_record::unknown_type(record_type))?;
    let new_key = match row.key {
        Some(schema) => rename_rest(schema, KEY_VERSION, key, reader.offset(), options, visitor)?,
        None => None,
    };
    let new_value = match value {
        Some(value) => {
            let mut reader = Reader::new(value, options);
            let version = read_prefix(&mut reader, &version_prefixed::VERSION)?;
            rename_rest(row.value, version, value, reader.offset(), options, visitor)?
        }
        None => None,
    };
    if new_key.is_none() && new_value.is_none() {
        return Ok(None);
    }
    let key = new_key.or_else(|| owned(Some(key)));
    Ok(Some((row, RecordBytes { key, value: new_value.or_else(|| owned(value)) })))
}

/// Applies renaming to the message that begins at offset `start` of `bytes`. The preceding bytes
/// are unchanged.
fn rename_rest(
    schema: &'static MessageSchema,
    version: ApiVersion,
    bytes: &[u8],
    start: usize,
    options: &DecodeOptions,
    visitor: &mut dyn FnMut(&mut Named<'_>),
) -> Result<Option<Bytes>, GatewayError> {
    let (frame, body) = bytes.split_at_checked(start).unwrap_or((bytes, &[]));
    let renamed = rename(schema, version, body, options, visitor).map_err(|error| match error {
        GatewayError::Decode(error) => GatewayError::Decode(error.shifted(start)),
        error => error,
    })?;
    let join = |body: Bytes| -> Bytes { Vec::from([frame, &body]).concat().into() };
    Ok(renamed.map(join))
}

#[cold]
fn missing(part: &'static str) -> DecodeError {
    DecodeError::new(DecodeErrorKind::UnexpectedNull, 0).inside(PathSegment::Part(part))
}
