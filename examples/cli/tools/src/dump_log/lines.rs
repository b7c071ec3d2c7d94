//! Formats batches and records as text or JSON.

use std::borrow::Cow;
use std::time::{Duration, UNIX_EPOCH};

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use kafka_wire::explain::Secrets;
use kafka_wire::json::LogRecordJson;
use kafka_wire::records::{Record, RecordBatch};
use serde_json::{Map, Value, json};

use crate::dump_log::content::{Content, Decoded};

/// Maximum number of key or value bytes shown in text output.
const SHOWN: usize = 80;
/// The last millisecond of the year 9999. Later times are printed as numbers.
const LAST_DATE: u64 = 253_402_300_799_999;

pub(crate) fn batch_text(position: u64, batch: &RecordBatch<'_>) -> String {
    let mut text = format!(
        "batch at {position}: offsets {}-{}, {}{} bytes, magic {}, {}",
        batch.base_offset(),
        batch.last_offset(),
        match batch.records_count() {
            Some(1) => "1 record, ".to_owned(),
            Some(count) => format!("{count} records, "),
            None => String::new(),
        },
        batch.size(),
        batch.magic(),
        batch.compression(),
    );
    if batch.partition_leader_epoch() >= 0 {
        text += &format!(", epoch {}", batch.partition_leader_epoch());
    }
    if batch.producer_id() >= 0 {
        let id = batch.producer_id();
        let epoch = batch.producer_epoch();
        text += &format!(", producer {id} epoch {epoch} sequence {}", batch.base_sequence());
    }
    for (is_set, word) in
        [(batch.is_transactional(), ", transactional"), (batch.is_control(), ", control")]
    {
        text += if is_set { word } else { "" };
    }
    text
}

pub(crate) fn batch_json(position: u64, batch: &RecordBatch<'_>, is_damaged: bool) -> Value {
    json!({
        "position": position,
        "baseOffset": batch.base_offset(),
        "lastOffset": batch.last_offset(),
        "count": batch.records_count(),
        "size": batch.size(),
        "magic": batch.magic(),
        "compression": batch.compression().to_string(),
        "timestampType": batch.timestamp_type().map(|kind| kind.as_str()),
        "maxTimestamp": batch.max_timestamp(),
        "deleteHorizon": batch.delete_horizon(),
        "partitionLeaderEpoch": batch.partition_leader_epoch(),
        "producerId": batch.producer_id(),
        "producerEpoch": batch.producer_epoch(),
        "baseSequence": batch.base_sequence(),
        "transactional": batch.is_transactional(),
        "control": batch.is_control(),
        "isValid": !is_damaged,
    })
}

pub(crate) fn record_text(record: &Record<'_>, content: &Content) -> String {
    let mut text = format!("{:>8}  {}  ", record.offset, time(record.timestamp));
    match &content.decoded {
        Decoded::Message(message) => text += &message_text(message, content.marker),
        Decoded::Plain | Decoded::Unknown | Decoded::Broken(_) => {
            let value =
                if content.is_secret { Secrets::HIDDEN.into() } else { shown(record.value) };
            text += &format!("{} = {value}", shown(record.key));
        }
    }
    for header in record.headers {
        let key = String::from_utf8_lossy(header.key);
        text += &format!("  {}: {}", key.escape_debug(), shown(header.value));
    }
    match &content.decoded {
        Decoded::Unknown => text += "  (unknown type or version)",
        Decoded::Broken(error) => text += &format!("  (cannot be decoded: {error})"),
        _ => {}
    }
    text
}

fn message_text(message: &LogRecordJson, marker: Option<&str>) -> String {
    let version = message.version.map(|version| format!(" v{version}")).unwrap_or_default();
    let key = message.key.as_ref().map(|key| format!("  {} =", key.value)).unwrap_or_default();
    let marker = marker.map(|marker| format!("  {marker}")).unwrap_or_default();
    match &message.value {
        Some(value) => format!("{}{version}{marker}{key}  {}", message.name, value.value),
        None => format!("{}{version}{key}  deleted", message.name),
    }
}

pub(crate) fn record_json(record: &Record<'_>, content: &Content) -> Value {
    let mut object = Map::new();
    object.insert("offset".into(), record.offset.into());
    object.insert("timestamp".into(), record.timestamp.into());
    match &content.decoded {
        Decoded::Message(message) => {
            object.insert("type".into(), message.name.into());
            object.insert("version".into(), message.version.into());
            object.extend(content.marker.map(|marker| ("endTxnMarker".into(), marker.into())));
            if let Some(key) = &message.key {
                object.insert("key".into(), key.value.clone());
            }
            object.insert(
                "value".into(),
                message.value.as_ref().map(|json| json.value.clone()).into(),
            );
        }
        Decoded::Plain | Decoded::Unknown | Decoded::Broken(_) => {
            insert_bytes(&mut object, "key", record.key);
            let hidden = content.is_secret.then_some(Secrets::HIDDEN.as_bytes());
            insert_bytes(&mut object, "value", hidden.or(record.value));
        }
    }
    match &content.decoded {
        Decoded::Unknown => _ = object.insert("unknown".into(), true.into()),
        Decoded::Broken(error) => _ = object.insert("error".into(), error.as_str().into()),
        _ => {}
    }
    if !record.headers.is_empty() {
        let headers = record.headers.iter().map(|header| {
            let mut object = Map::new();
            insert_bytes(&mut object, "key", Some(header.key));
            insert_bytes(&mut object, "value", header.value);
            Value::Object(object)
        });
        object.insert("headers".into(), headers.collect());
    }
    Value::Object(object)
}

/// Inserts `bytes` as text under `key` if they are valid UTF-8. Other data is base64-encoded, and
/// the key gets a suffix, as in `valueBase64`.
fn insert_bytes(object: &mut Map<String, Value>, key: &str, bytes: Option<&[u8]>) {
    match bytes.map(|bytes| str::from_utf8(bytes).map_err(|_| bytes)) {
        None => object.insert(key.into(), Value::Null),
        Some(Ok(text)) => object.insert(key.into(), text.into()),
        Some(Err(bytes)) => {
            object.insert(format!("{key}Base64"), BASE64_STANDARD.encode(bytes).into())
        }
    };
}

/// Formats the start of a key or value for display. UTF-8 text is quoted and escaped, and other
/// data is shown in hex.
fn shown(bytes: Option<&[u8]>) -> String {
    let Some(bytes) = bytes else { return "null".to_owned() };
    let head = bytes.get(..SHOWN).unwrap_or(bytes);
    let more: Cow<'_, str> = match bytes.len() {
        length if length > SHOWN => format!("… ({length} bytes)").into(),
        _ => "".into(),
    };
    match str::from_utf8(bytes) {
        Ok(_) => format!("{:?}{more}", String::from_utf8_lossy(head).trim_end_matches('\u{fffd}')),
        Err(_) => {
            let hex: String = head.iter().map(|byte| format!("{byte:02x}")).collect();
            format!("0x{hex}{more}")
        }
    }
}

/// Formats a timestamp as date and time, or as a number if it is out of range.
pub(crate) fn time(timestamp: i64) -> String {
    match u64::try_from(timestamp) {
        Ok(millis) if millis <= LAST_DATE => {
            humantime::format_rfc3339_millis(UNIX_EPOCH + Duration::from_millis(millis)).to_string()
        }
        _ => timestamp.to_string(),
    }
}
