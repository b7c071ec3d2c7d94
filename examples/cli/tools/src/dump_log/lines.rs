//! Formats batches and records as text or JSON.

use std::io::{self, Write as _};
use std::time::Duration;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use kafka_wire::explain::Secrets;
use kafka_wire::json::LogRecordJson;
use kafka_wire::records::{Record, RecordBatch};
use serde::ser::{Serialize, SerializeMap, Serializer};

use crate::dump_log::content::{Content, Decoded};
use crate::utc;

/// Maximum number of key or value bytes shown in text output.
const SHOWN: usize = 80;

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

/// The JSON object for a batch.
pub(crate) struct BatchJson<'a> {
    pub(crate) position: u64,
    pub(crate) batch: &'a RecordBatch<'a>,
    pub(crate) is_damaged: bool,
}

impl Serialize for BatchJson<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self { position, batch, is_damaged } = *self;
        let mut map = serializer.serialize_map(None)?;
        map.serialize_entry("position", &position)?;
        map.serialize_entry("baseOffset", &batch.base_offset())?;
        map.serialize_entry("lastOffset", &batch.last_offset())?;
        map.serialize_entry("count", &batch.records_count())?;
        map.serialize_entry("size", &batch.size())?;
        map.serialize_entry("magic", &batch.magic())?;
        map.serialize_entry("compression", &batch.compression().to_string())?;
        map.serialize_entry("timestampType", &batch.timestamp_type().map(|kind| kind.as_str()))?;
        map.serialize_entry("maxTimestamp", &batch.max_timestamp())?;
        map.serialize_entry("deleteHorizon", &batch.delete_horizon())?;
        map.serialize_entry("partitionLeaderEpoch", &batch.partition_leader_epoch())?;
        map.serialize_entry("producerId", &batch.producer_id())?;
        map.serialize_entry("producerEpoch", &batch.producer_epoch())?;
        map.serialize_entry("baseSequence", &batch.base_sequence())?;
        map.serialize_entry("transactional", &batch.is_transactional())?;
        map.serialize_entry("control", &batch.is_control())?;
        map.serialize_entry("isValid", &!is_damaged)?;
        map.end()
    }
}

/// Writes a record and its decoded content as text.
pub(crate) fn record_text(
    out: &mut Vec<u8>,
    record: &Record<'_>,
    content: &Content,
) -> io::Result<()> {
    write!(out, "  {:>8}  {}  ", record.offset, time(record.timestamp))?;
    if let Decoded::Message(message) = &content.decoded {
        message_text(out, message, content.marker)?;
    } else {
        bytes_text(out, record.key)?;
        out.extend(b" = ");
        match content.is_secret {
            true => out.extend(Secrets::HIDDEN.as_bytes()),
            false => bytes_text(out, record.value)?,
        }
    }
    for header in record.headers {
        out.extend(b"  ");
        match is_plain(header.key) {
            true => out.extend(header.key),
            false => write!(out, "{}", String::from_utf8_lossy(header.key).escape_debug())?,
        }
        out.extend(b": ");
        bytes_text(out, header.value)?;
    }
    match &content.decoded {
        Decoded::Unknown => write!(out, "  (unknown type or version)"),
        Decoded::Broken(error) => write!(out, "  (cannot be decoded: {error})"),
        _ => Ok(()),
    }
}

fn message_text(
    out: &mut Vec<u8>,
    message: &LogRecordJson,
    marker: Option<&str>,
) -> io::Result<()> {
    out.extend(message.name.as_bytes());
    if let Some(version) = message.version {
        write!(out, " v{version}")?;
    }
    if let (Some(marker), Some(_)) = (marker, &message.value) {
        write!(out, "  {marker}")?;
    }
    if let Some(key) = &message.key {
        out.extend(b"  ");
        serde_json::to_writer(&mut *out, &key.value)?;
        out.extend(b" =");
    }
    out.extend(b"  ");
    match &message.value {
        Some(value) => serde_json::to_writer(out, &value.value)?,
        None => out.extend(b"deleted"),
    }
    Ok(())
}

/// Writes the start of a key or value. UTF-8 text is quoted and escaped, and other data is shown in
/// hex.
fn bytes_text(out: &mut Vec<u8>, bytes: Option<&[u8]>) -> io::Result<()> {
    let Some(bytes) = bytes else { return write!(out, "null") };
    if bytes.len() <= SHOWN && is_plain(bytes) {
        quote(out, bytes);
        return Ok(());
    }
    match str::from_utf8(bytes) {
        Ok(text) => {
            let head = text.get(..text.floor_char_boundary(SHOWN)).unwrap_or_default();
            write!(out, "{:?}", head.trim_end_matches('\u{fffd}'))?;
        }
        Err(_) => write!(out, "0x{}", hex::encode(bytes.get(..SHOWN).unwrap_or(bytes)))?,
    }
    match bytes.len() {
        length if length > SHOWN => write!(out, "… ({length} bytes)"),
        _ => Ok(()),
    }
}

/// Writes a record and its decoded content as a JSON object. A `Serialize` implementation would
/// validate and escape each key of each header, which takes most of the time.
pub(crate) fn record_json(
    out: &mut Vec<u8>,
    record: &Record<'_>,
    content: &Content,
) -> io::Result<()> {
    out.push(b'{');
    entry(out, "offset", &record.offset)?;
    entry(out, "timestamp", &record.timestamp)?;
    if let Decoded::Message(message) = &content.decoded {
        entry(out, "type", &message.name)?;
        entry(out, "version", &message.version)?;
        if let Some(marker) = content.marker {
            entry(out, "endTxnMarker", &marker)?;
        }
        if let Some(key) = &message.key {
            entry(out, "key", &key.value)?;
        }
        entry(out, "value", &message.value.as_ref().map(|json| &json.value))?;
    } else {
        bytes_entry(out, "key", record.key)?;
        let hidden = content.is_secret.then_some(Secrets::HIDDEN.as_bytes());
        bytes_entry(out, "value", hidden.or(record.value))?;
    }
    match &content.decoded {
        Decoded::Unknown => entry(out, "unknown", &true)?,
        Decoded::Broken(error) => entry(out, "error", error)?,
        _ => {}
    }
    if !record.headers.is_empty() {
        start_entry(out, "headers");
        out.push(b'[');
        for header in record.headers {
            separate(out);
            out.push(b'{');
            bytes_entry(out, "key", Some(header.key))?;
            bytes_entry(out, "value", header.value)?;
            out.push(b'}');
        }
        out.push(b']');
    }
    out.push(b'}');
    Ok(())
}

/// Adds `bytes` as text under `key` if they are valid UTF-8. Other data is base64-encoded, and
/// the key gets a suffix, as in `valueBase64`.
#[inline(always)]
fn bytes_entry(out: &mut Vec<u8>, key: &str, bytes: Option<&[u8]>) -> io::Result<()> {
    let Some(bytes) = bytes else { return entry(out, key, &()) };
    if is_plain(bytes) {
        start_entry(out, key);
        quote(out, bytes);
        return Ok(());
    }
    match str::from_utf8(bytes) {
        Ok(text) => entry(out, key, &text),
        Err(_) => entry(out, &format!("{key}Base64"), &BASE64_STANDARD.encode(bytes)),
    }
}

fn entry(out: &mut Vec<u8>, key: &str, value: &impl Serialize) -> io::Result<()> {
    start_entry(out, key);
    Ok(serde_json::to_writer(out, value)?)
}

#[inline(always)]
fn start_entry(out: &mut Vec<u8>, key: &str) {
    separate(out);
    quote(out, key.as_bytes());
    out.push(b':');
}

/// Writes a comma, except at the start of an object or array.
fn separate(out: &mut Vec<u8>) {
    if !matches!(out.last(), Some(b'{' | b'[')) {
        out.push(b',');
    }
}

#[inline(always)]
fn quote(out: &mut Vec<u8>, plain: &[u8]) {
    out.push(b'"');
    out.extend(plain);
    out.push(b'"');
}

/// Whether `bytes` are text that needs no escapes, so that they can be copied.
fn is_plain(bytes: &[u8]) -> bool {
    bytes.iter().all(|byte| matches!(byte, b' '..=b'~') && !matches!(byte, b'"' | b'\'' | b'\\'))
}

/// Formats a timestamp as date and time, or as a number if it is out of range.
pub(crate) fn time(timestamp: i64) -> String {
    let date = u64::try_from(timestamp).ok().map(Duration::from_millis);
    date.and_then(|date| utc::format(date, 3)).unwrap_or_else(|| timestamp.to_string())
}
