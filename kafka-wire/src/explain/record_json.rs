//! Converts records to JSON with the schemas of a catalogue.

use super::catalogue::Catalogue;
use super::log_record::control_value;
use crate::json::{self, Error, LogRecordJson};
use crate::options::DecodeOptions;
use crate::records::Record;

impl Catalogue {
    /// Like [`json::log_record`], but also decodes the added record types.
    ///
    /// # Errors
    /// If the record is malformed. Outside Kafka's internal topics, the record may be unrelated
    /// data that only starts like a known record type.
    pub fn log_record(
        self,
        topic: Option<&str>,
        record: &Record<'_>,
    ) -> Result<Option<LogRecordJson>, Error> {
        let Some(log) = self.log(topic, record.key) else { return Ok(None) };
        LogRecordJson::read(log.types, log.framing, record.key, record.value)
    }

    /// Like [`json::control_record`], but prefers an added schema.
    ///
    /// # Errors
    /// If the record is malformed.
    pub fn control_record(self, record: &Record<'_>) -> Result<Option<LogRecordJson>, Error> {
        let message = record.key.zip(record.value);
        let message = message.and_then(|(key, value)| control_value(self, key, value));
        let Some(message) = message.filter(|message| self.is_added(message.schema)) else {
            return json::control_record(record);
        };

        let body = message.bytes.get(message.prefix()..).unwrap_or_default();
        let value = json::decode(message.schema, body, message.version, &DecodeOptions::new())?;
        let name = message.schema.name();
        Ok(Some(LogRecordJson {
            name,
            version: Some(message.version),
            key: None,
            value: Some(value),
        }))
    }
}
