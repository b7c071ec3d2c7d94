//! Finds the messages in the keys and values of records.

use super::catalogue::{Catalogue, Log};
use super::embedded::Embedded;
use super::form::Form;
use crate::codec::Reader;
use crate::coordinator_record::KEY_VERSION;
use crate::logs::Framing;
use crate::message::KafkaMessage;
use crate::messages::{
    ControlRecordTypeSchema, EndTxnMarker, KRaftVersionRecord, LeaderChangeMessage,
    SnapshotFooterRecord, SnapshotHeaderRecord, VotersRecord,
};
use crate::metadata_record::read_frame;
use crate::options::DecodeOptions;
use crate::records::ControlRecordType;
use crate::schema::MessageSchema;

impl Log {
    /// The message in the key of a record.
    pub(super) fn key<'a>(self, key: &'a [u8]) -> Option<Embedded<'a>> {
        let schema = self.find(int16(key)?)?.key?;
        Some(Embedded::new(schema, KEY_VERSION, Form::Prefixed, key))
    }

    /// The message in the value of a record.
    pub(super) fn value<'a>(self, key: Option<&[u8]>, value: &'a [u8]) -> Option<Embedded<'a>> {
        match self.framing {
            Framing::Metadata => {
                let mut reader = Reader::new(value, &DecodeOptions::new());
                let (record_type, version) = read_frame(&mut reader).ok()?;
                let schema = self.find(record_type)?.value;
                Some(Embedded::new(schema, version, Form::MetadataRecord, value))
            }
            Framing::Coordinator => {
                let schema = self.find(int16(key?)?)?.value;
                Some(Embedded::new(schema, int16(value)?, Form::Prefixed, value))
            }
        }
    }
}

/// The message in the key of a control record.
pub(super) fn control_key(catalogue: Catalogue, key: &[u8]) -> Option<Embedded<'_>> {
    let schema = catalogue.current(ControlRecordTypeSchema::SCHEMA);
    let version = int16(key)?.min(schema.versions.max());
    (version >= 0).then(|| Embedded::new(schema, version, Form::Prefixed, key))
}

/// Identifies the message in a control record's value. An unknown newer version is read as the
/// newest known one, because new versions only append fields.
pub(super) fn control_value<'a>(
    catalogue: Catalogue,
    key: &[u8],
    value: &'a [u8],
) -> Option<Embedded<'a>> {
    let (schema, form): (&'static MessageSchema, _) = match ControlRecordType(int16(key.get(2..)?)?)
    {
        ControlRecordType::ABORT | ControlRecordType::COMMIT => {
            (EndTxnMarker::SCHEMA, Form::Prefixed)
        }
        ControlRecordType::LEADER_CHANGE => (LeaderChangeMessage::SCHEMA, Form::Body),
        ControlRecordType::SNAPSHOT_HEADER => (SnapshotHeaderRecord::SCHEMA, Form::Body),
        ControlRecordType::SNAPSHOT_FOOTER => (SnapshotFooterRecord::SCHEMA, Form::Body),
        ControlRecordType::KRAFT_VERSION => (KRaftVersionRecord::SCHEMA, Form::Body),
        ControlRecordType::KRAFT_VOTERS => (VotersRecord::SCHEMA, Form::Body),
        _ => return None,
    };
    let schema = catalogue.current(schema);
    let version = int16(value)?.min(schema.versions.max());
    schema.versions.contains(version).then(|| Embedded::new(schema, version, form, value))
}

fn int16(bytes: &[u8]) -> Option<i16> {
    bytes.first_chunk().copied().map(i16::from_be_bytes)
}
