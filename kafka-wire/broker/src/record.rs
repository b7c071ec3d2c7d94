//! The record type that the application reads and appends.

use bytes::Bytes;
use kafka_wire::DecodeError;
use kafka_wire::records::{Decompressor, ReadCommitted, RecordBatch};

/// A record in a partition's log.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Record {
    /// The record's offset. Ignored when appending.
    pub offset: i64,
    /// Milliseconds since the Unix epoch. When appending, -1 means the current time.
    pub timestamp: i64,
    /// The key, or `None` if it is null.
    pub key: Option<Bytes>,
    /// The value, or `None` if it is null.
    pub value: Option<Bytes>,
    /// The key and value of each header.
    pub headers: Vec<(Bytes, Option<Bytes>)>,
}

impl Record {
    /// Creates a record without headers. It is timestamped when it is appended.
    #[must_use]
    pub fn new(key: Option<Bytes>, value: Option<Bytes>) -> Self {
        Self { offset: -1, timestamp: -1, key, value, headers: Vec::new() }
    }

    /// Decodes the records of a stored batch, starting at `offset`. Returns an empty vector if
    /// `filter` excludes the batch.
    pub(crate) fn all_of(
        batch: &RecordBatch<'_>,
        offset: i64,
        filter: &mut ReadCommitted,
        decompressor: &mut Decompressor,
    ) -> Result<Vec<Self>, DecodeError> {
        let batch = batch.without_crc_check();
        let mut records = Vec::new();
        if !filter.reads(&batch, decompressor)? {
            return Ok(records);
        }
        for record in &batch.records(decompressor)? {
            let record = record?;
            let copy = Bytes::copy_from_slice;
            let headers =
                record.headers.iter().map(|header| (copy(header.key), header.value.map(copy)));
            records.extend((record.offset >= offset).then(|| Self {
                offset: record.offset,
                timestamp: record.timestamp,
                key: record.key.map(copy),
                value: record.value.map(copy),
                headers: headers.collect(),
            }));
        }
        Ok(records)
    }
}
