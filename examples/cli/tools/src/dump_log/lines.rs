//! Formats batches and records as text or JSON.

use std::fmt::{self, Display, Formatter};
use std::time::Duration;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use kafka_wire::explain::Secrets;
use kafka_wire::json::{Json, LogRecordJson};
use kafka_wire::records::{Record, RecordBatch, RecordHeader};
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

/// A record and its decoded content. It displays as a line of text, and serializes as an object.
pub(crate) struct RecordLine<'a> {
    pub(crate) record: &'a Record<'a>,
    pub(crate) content: &'a Content,
}

impl Display for RecordLine<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Self { record, content } = *self;
        write!(f, "  {:>8}  {}  ", record.offset, time(record.timestamp))?;
        match &content.decoded {
            Decoded::Message(message) => write_message(f, message, content.marker)?,
            _ if content.is_secret => write!(f, "{} = {}", Shown(record.key), Secrets::HIDDEN)?,
            _ => write!(f, "{} = {}", Shown(record.key), Shown(record.value))?,
        }
        for header in record.headers {
            f.write_str("  ")?;
            match plain(header.key) {
                Some(key) => f.write_str(key)?,
                None => String::from_utf8_lossy(header.key).escape_debug().fmt(f)?,
            }
            f.write_str(": ")?;
            Shown(header.value).fmt(f)?;
        }
        match &content.decoded {
            Decoded::Unknown => f.write_str("  (unknown type or version)"),
            Decoded::Broken(error) => write!(f, "  (cannot be decoded: {error})"),
            _ => Ok(()),
        }
    }
}

fn write_message(
    f: &mut Formatter<'_>,
    message: &LogRecordJson,
    marker: Option<&str>,
) -> fmt::Result {
    // This is faster than `Value`'s `Display`, which passes each token through the formatter.
    let text = |json: &Json| serde_json::to_string(&json.value).map_err(|_| fmt::Error);
    f.write_str(message.name)?;
    if let Some(version) = message.version {
        write!(f, " v{version}")?;
    }
    if let (Some(marker), Some(_)) = (marker, &message.value) {
        write!(f, "  {marker}")?;
    }
    if let Some(key) = &message.key {
        write!(f, "  {} =", text(key)?)?;
    }
    match &message.value {
        Some(value) => write!(f, "  {}", text(value)?),
        None => f.write_str("  deleted"),
    }
}

impl Serialize for RecordLine<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let Self { record, content } = *self;
        let mut map = serializer.serialize_map(None)?;
        map.serialize_entry("offset", &record.offset)?;
        map.serialize_entry("timestamp", &record.timestamp)?;
        match &content.decoded {
            Decoded::Message(message) => {
                map.serialize_entry("type", message.name)?;
                map.serialize_entry("version", &message.version)?;
                if let Some(marker) = content.marker {
                    map.serialize_entry("endTxnMarker", marker)?;
                }
                if let Some(key) = &message.key {
                    map.serialize_entry("key", &key.value)?;
                }
                map.serialize_entry("value", &message.value.as_ref().map(|json| &json.value))?;
            }
            Decoded::Plain | Decoded::Unknown | Decoded::Broken(_) => {
                bytes_entry(&mut map, "key", record.key)?;
                let hidden = content.is_secret.then_some(Secrets::HIDDEN.as_bytes());
                bytes_entry(&mut map, "value", hidden.or(record.value))?;
            }
        }
        match &content.decoded {
            Decoded::Unknown => map.serialize_entry("unknown", &true)?,
            Decoded::Broken(error) => map.serialize_entry("error", error)?,
            _ => {}
        }
        if !record.headers.is_empty() {
            map.serialize_entry("headers", &HeadersJson(record))?;
        }
        map.end()
    }
}

struct HeadersJson<'a>(&'a Record<'a>);

impl Serialize for HeadersJson<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_seq(self.0.headers.iter().map(HeaderJson))
    }
}

struct HeaderJson<'a>(RecordHeader<'a>);

impl Serialize for HeaderJson<'_> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut map = serializer.serialize_map(None)?;
        bytes_entry(&mut map, "key", Some(self.0.key))?;
        bytes_entry(&mut map, "value", self.0.value)?;
        map.end()
    }
}

/// Adds `bytes` as text under `key` if they are valid UTF-8. Other data is base64-encoded, and
/// the key gets a suffix, as in `valueBase64`.
fn bytes_entry<M: SerializeMap>(
    map: &mut M,
    key: &str,
    bytes: Option<&[u8]>,
) -> Result<(), M::Error> {
    match bytes.map(|bytes| str::from_utf8(bytes).map_err(|_| bytes)).transpose() {
        Ok(text) => map.serialize_entry(key, &text),
        Err(bytes) => map.serialize_entry(&format!("{key}Base64"), &BASE64_STANDARD.encode(bytes)),
    }
}

/// Displays the start of a key or value. UTF-8 text is quoted and escaped, and other data is shown
/// in hex.
struct Shown<'a>(Option<&'a [u8]>);

impl Display for Shown<'_> {
    fn fmt(&self, f: &mut Formatter<'_>) -> fmt::Result {
        let Some(bytes) = self.0 else { return f.write_str("null") };
        if bytes.len() <= SHOWN
            && let Some(text) = plain(bytes)
        {
            return ["\"", text, "\""].into_iter().try_for_each(|part| f.write_str(part));
        }
        match str::from_utf8(bytes) {
            Ok(text) => {
                let head = (0..=SHOWN.min(text.len())).rev().find_map(|end| text.get(..end));
                fmt::Debug::fmt(head.unwrap_or_default().trim_end_matches('\u{fffd}'), f)?;
            }
            Err(_) => write!(f, "0x{}", hex::encode(bytes.get(..SHOWN).unwrap_or(bytes)))?,
        }
        match bytes.len() {
            length if length > SHOWN => write!(f, "… ({length} bytes)"),
            _ => Ok(()),
        }
    }
}

/// Returns `bytes` as text if they need no escapes, which spares formatting each character.
fn plain(bytes: &[u8]) -> Option<&str> {
    let is_plain = |byte: &u8| matches!(byte, b' '..=b'~') && !matches!(byte, b'"' | b'\'' | b'\\');
    bytes.iter().all(is_plain).then(|| str::from_utf8(bytes).ok())?
}

/// Formats a timestamp as date and time, or as a number if it is out of range.
pub(crate) fn time(timestamp: i64) -> String {
    let date = u64::try_from(timestamp).ok().map(Duration::from_millis);
    date.and_then(|date| utc::format(date, 3)).unwrap_or_else(|| timestamp.to_string())
}
