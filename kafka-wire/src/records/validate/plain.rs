//! The records of a validated batch, for further checks.

use core::fmt;

use bytes::Bytes;

use super::batch::ValidatedBatch;
use super::error::{ValidationError, ValidationErrorKind};
use super::options::ValidationOptions;
use crate::codec::Records;
use crate::records::attributes::{Compression, TimestampType};
use crate::records::decode::record;
use crate::records::header::{Header, at};
use crate::records::options::Decompressor;
use crate::records::record::Record;
use crate::version::ApiVersion;

/// The decompressed records of a batch. All of them are well-formed.
#[derive(Clone)]
pub struct PlainRecords {
    /// The encoded records, possibly followed by a partial batch that is ignored.
    bytes: Bytes,
    count: i32,
    base_timestamp: i64,
    append_time: Option<i64>,
}

impl PlainRecords {
    /// Takes the records that validation has already decompressed, so that they are not
    /// decompressed twice. Call this directly after [`ValidationOptions::validate`], with its input
    /// (`produced`), its result (`batch`) and the same `decompressor`.
    fn of(produced: &Bytes, batch: &ValidatedBatch, decompressor: &Decompressor) -> Self {
        let header = Header::read(produced);
        let bytes = match header.attributes.compression() {
            Compression::NONE => produced.slice(at::RECORDS..),
            // The buffer can be far larger than the records, and `size` must cover what is kept.
            _ => Bytes::copy_from_slice(&decompressor.buffer),
        };
        let has_append_time = batch.timestamp_type() == TimestampType::LogAppendTime;
        let append_time = has_append_time.then(|| batch.max_timestamp());
        Self {
            bytes,
            count: header.records_count,
            base_timestamp: header.base_timestamp,
            append_time,
        }
    }

    /// Same as [`ValidationOptions::validate`], and also returns the records. It decompresses them
    /// only once.
    ///
    /// # Errors
    /// Same as [`ValidationOptions::validate`]. It also rejects malformed records that Kafka
    /// tolerates, because readers may disagree on their contents.
    pub fn validate(
        options: &ValidationOptions,
        produced: &Records,
        version: ApiVersion,
        now: i64,
        decompressor: &mut Decompressor,
    ) -> Result<(ValidatedBatch, Self), ValidationError> {
        let batch = options.validate(produced, version, now, decompressor)?;
        let records = Self::of(produced.as_bytes(), &batch, decompressor);

        let index = records.iter().count().try_into().unwrap_or(i32::MAX);
        if index != records.count {
            let reason = "a length or a varint is malformed";
            return Err(ValidationErrorKind::MalformedRecord { index, reason }.into());
        }
        Ok((batch, records))
    }

    /// The size of the records in bytes.
    #[must_use]
    pub fn size(&self) -> usize {
        self.bytes.len()
    }

    /// Iterates over the records. A record's `offset` is its zero-based index in the batch, and its
    /// `timestamp` is the value that the broker will store.
    pub fn iter(&self) -> impl Iterator<Item = Record<'_>> + Clone + Send {
        let mut rest = &self.bytes[..];
        (0..self.count.into()).map_while(move |offset| {
            let fields;
            (fields, rest) = record(rest, &mut ()).ok()?;
            let created = self.base_timestamp.wrapping_add(fields.timestamp);
            let timestamp = self.append_time.unwrap_or(created);
            let key = fields.key;
            let value = fields.value;
            let headers = fields.headers;
            Some(Record { offset, timestamp, key, value, headers })
        })
    }
}

/// Omits the records.
impl fmt::Debug for PlainRecords {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("PlainRecords").field("size", &self.size()).finish_non_exhaustive()
    }
}
