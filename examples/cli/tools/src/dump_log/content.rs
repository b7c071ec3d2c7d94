//! Decodes the content of records.

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use kafka_wire::explain::Catalogue;
use kafka_wire::json::{self, LogRecordJson};
use kafka_wire::logs::ALL;
use kafka_wire::messages::{
    ConsumerProtocolAssignment, ConsumerProtocolSubscription, GroupMetadataValue,
};
use kafka_wire::records::{ControlRecord, Record};
use kafka_wire::version_prefixed::VersionPrefixed;
use kafka_wire::{DecodeOptions, KafkaMessage, MessageSchema};
use serde_json::Value;

/// The decoded content of a record.
#[derive(Debug)]
pub(crate) struct Content {
    pub(crate) decoded: Decoded,
    /// `COMMIT` or `ABORT`, if the record ends a transaction.
    pub(crate) marker: Option<&'static str>,
    /// Whether the record's raw value must be hidden because it may contain a secret. If the record
    /// was decoded into a message, the secrets in that message are already redacted.
    pub(crate) is_secret: bool,
}

/// The result of decoding a record.
#[derive(Debug)]
pub(crate) enum Decoded {
    /// A control record, or a record of a known type.
    Message(Box<LogRecordJson>),
    /// A record of an unknown type or version.
    Unknown,
    /// A record that is shown as a raw key and value, such as a record in a user topic.
    Plain,
    /// A record that cannot be decoded, and why.
    Broken(String),
}

/// The context for decoding a batch's records.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Origin<'a> {
    pub(crate) catalogue: Catalogue,
    pub(crate) topic: Option<&'a str>,
    pub(crate) is_control: bool,
    /// Whether the batch's checksum is wrong.
    pub(crate) is_damaged: bool,
    /// Whether to search the records for secrets, and redact them.
    pub(crate) redacts: bool,
}

impl Content {
    /// Decodes `record` if it is a control record, belongs to one of Kafka's internal topics, or
    /// has a type from `--schemas`. Other records stay raw.
    pub(crate) fn read(record: &Record<'_>, origin: Origin<'_>) -> Self {
        let Origin { catalogue, topic, is_control, is_damaged, redacts } = origin;
        let key = record.key;
        let value = record.value.unwrap_or_default();
        let is_secret = redacts
            && match is_damaged {
                true => !catalogue.secrets_in_damaged_record(topic, key, value).is_empty(),
                false => !is_control && !catalogue.secrets_in_record(topic, key, value).is_empty(),
            };
        let mut decoded = match topic {
            _ if is_secret && is_damaged => Decoded::Plain,
            _ if is_control => Decoded::from(catalogue.control_record(record)),
            Some(topic) if ALL.contains(&topic) => catalogue.log_record(Some(topic), record).into(),
            // Any other topic can hold unrelated data, so a record that does not decode is no error.
            _ => match catalogue.log_record(topic, record) {
                Ok(Some(message)) => Decoded::Message(Box::new(message)),
                Ok(None) | Err(_) => Decoded::Plain,
            },
        };
        if is_secret && let Decoded::Message(message) = &mut decoded {
            catalogue.hide_log_record(topic, key, value, message);
        }
        let marker = match is_control.then(|| ControlRecord::read(record)) {
            Some(Ok(ControlRecord::Commit(_))) => Some("COMMIT"),
            Some(Ok(ControlRecord::Abort(_))) => Some("ABORT"),
            _ => None,
        };
        Self { decoded, marker, is_secret }
    }
}

impl From<Result<Option<LogRecordJson>, json::Error>> for Decoded {
    fn from(read: Result<Option<LogRecordJson>, json::Error>) -> Self {
        match read {
            Ok(Some(mut message)) => {
                if message.name == GroupMetadataValue::SCHEMA.name()
                    && let Some(group) = &mut message.value
                {
                    decode_members(&mut group.value);
                }
                Self::Message(Box::new(message))
            }
            Ok(None) => Self::Unknown,
            Err(error) => Self::Broken(error.to_string()),
        }
    }
}

/// Decodes each member's subscription and assignment in the JSON of a classic consumer group, as
/// Kafka's dump tool does. Other group types, such as Kafka Connect's, use different formats and
/// are left unchanged.
fn decode_members(group: &mut Value) {
    if group.get("protocolType").and_then(Value::as_str) != Some("consumer") {
        return;
    }
    for member in group.get_mut("members").and_then(Value::as_array_mut).into_iter().flatten() {
        for (key, schema) in [
            ("subscription", ConsumerProtocolSubscription::SCHEMA),
            ("assignment", ConsumerProtocolAssignment::SCHEMA),
        ] {
            if let Some(value) = member.get_mut(key)
                && let Some(decoded) = decode_prefixed(value, schema)
            {
                *value = decoded;
            }
        }
    }
}

/// Decodes a base64-encoded, version-prefixed message, or returns `None` if it is invalid. If its
/// version is newer than any in `schema`, decodes only the known fields.
fn decode_prefixed(value: &Value, schema: &'static MessageSchema) -> Option<Value> {
    let bytes = BASE64_STANDARD.decode(value.as_str()?).ok()?;
    let prefixed = VersionPrefixed::from_bytes(&bytes.into()).ok()?;
    let version = prefixed.version.min(schema.versions.max());
    let json = json::decode(schema, &prefixed.body, version, &DecodeOptions::new()).ok()?;
    Some(json.value)
}
