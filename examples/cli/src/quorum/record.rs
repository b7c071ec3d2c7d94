//! Prints a record of the metadata log as text or JSON.

use std::fmt;

use kafka_wire::ApiVersion;
use kafka_wire::explain::Secrets;
use kafka_wire::json::{self, LogRecordJson};
use kafka_wire::logs::CLUSTER_METADATA;
use kafka_wire::records::{Record, RecordBatch};
use serde_json::{Value, json};

/// A record and its position in the log.
#[derive(Debug)]
pub(crate) struct Entry {
    pub(crate) offset: i64,
    pub(crate) epoch: i32,
    timestamp: i64,
    /// The message's name, or a description of a record that cannot be decoded.
    name: &'static str,
    version: Option<ApiVersion>,
    data: Value,
}

impl Entry {
    /// Decodes `record`. A record that cannot be decoded is kept as hex, with the reason.
    pub(crate) fn read(record: &Record<'_>, batch: &RecordBatch<'_>, show_secrets: bool) -> Self {
        let log = Some(CLUSTER_METADATA);
        let key = record.key;
        let value = record.value.unwrap_or_default();
        let mut read = match batch.is_control() {
            true => json::control_record(record),
            false => json::log_record(CLUSTER_METADATA, key, record.value),
        };
        let is_secret =
            !show_secrets && !batch.is_control() && !Secrets::in_record(log, key, value).is_empty();
        if is_secret && let Ok(Some(message)) = &mut read {
            Secrets::hide_log_record(log, key, value, message);
        }
        let unknown = |reason: &str| {
            let hex = match is_secret {
                true => Secrets::HIDDEN.to_owned(),
                false => hex::encode(value),
            };
            ("unknown record", None, json!({"error": reason, "hex": hex}))
        };
        let (name, version, data) = match read {
            Ok(Some(LogRecordJson { name, version, value: Some(json), .. })) => {
                (name, version, json.value)
            }
            Ok(_) => unknown("unknown type or version"),
            Err(error) => unknown(&error.to_string()),
        };
        let epoch = batch.partition_leader_epoch();
        Self { offset: record.offset, epoch, timestamp: record.timestamp, name, version, data }
    }

    pub(crate) fn to_json(&self) -> Value {
        json!({
            "offset": self.offset,
            "epoch": self.epoch,
            "timestamp": self.timestamp,
            "type": self.name,
            "version": self.version,
            "data": self.data,
        })
    }
}

impl fmt::Display for Entry {
    /// Prints offset, epoch, name and Kafka's JSON.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:>8}  {:>4}  {}  {}", self.offset, self.epoch, self.name, self.data)
    }
}
