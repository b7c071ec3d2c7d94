//! Builds valid and invalid record batches, and converts fetched batches to `Field`s that checks
//! can assert on.

use std::time::{SystemTime, UNIX_EPOCH};

use kafka_wire::DecodeError;
use kafka_wire::records::{
    BatchOptions, Batches, Decompressor, Record, RecordBatch, RecordBatchBuilder,
};

use crate::field::Field;
use crate::stop::fail;
use crate::value::{ToValue, Value, fields};

// Byte offsets of the batch header fields.
pub(crate) const LENGTH: usize = 8;
pub(crate) const CRC: usize = 17;
pub(crate) const ATTRIBUTES: usize = 21;
pub(crate) const LAST_OFFSET_DELTA: usize = 23;
pub(crate) const MAX_TIMESTAMP: usize = 35;
pub(crate) const BASE_SEQUENCE: usize = 53;
pub(crate) const RECORDS_COUNT: usize = 57;

/// Returns the current Unix time in milliseconds. Checks use it because retention would delete
/// records with a hard-coded timestamp.
pub(crate) fn now() -> i64 {
    let time = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    i64::try_from(time.as_millis()).unwrap_or(i64::MAX)
}

/// A batch of `count` records, with the values `0`, `1` and so on.
pub(crate) fn batch(count: usize) -> Vec<u8> {
    batch_with(BatchOptions::new(), &vec![now(); count])
}

/// Like [`batch`], but uses `options` and creates one record for each element of `timestamps`.
pub(crate) fn batch_with(options: BatchOptions, timestamps: &[i64]) -> Vec<u8> {
    let mut builder = RecordBatchBuilder::new(options).expect("the batch options should be valid");
    for (index, timestamp) in timestamps.iter().enumerate() {
        let text = index.to_string();
        builder
            .append(*timestamp, Some(text.as_bytes()), Some(text.as_bytes()), &[])
            .expect("the record should be valid");
    }
    builder.build().expect("the batch should be valid")
}

/// Returns the record values that `batch(count)` contains.
pub(crate) fn values(count: usize) -> Value {
    Value::Array((0..count).map(|index| bytes(&index.to_string())).collect())
}

pub(crate) fn bytes(text: &str) -> Value {
    text.as_bytes().to_value()
}

/// A batch of one record.
pub(crate) fn record(
    key: Option<&[u8]>,
    value: Option<&[u8]>,
    headers: &[kafka_wire::records::RecordHeader<'_>],
) -> Vec<u8> {
    let mut builder = RecordBatchBuilder::default();
    builder.append(now(), key, value, headers).expect("the record should be valid");
    builder.build().expect("the batch should be valid")
}

/// A batch of one record whose value has `size` incompressible bytes.
pub(crate) fn large(size: usize) -> Vec<u8> {
    let random = std::iter::repeat_with(|| uuid::Uuid::new_v4().into_bytes());
    let value: Vec<u8> = random.flatten().take(size).collect();
    record(Some(b"large"), Some(&value), &[])
}

/// Overwrites the bytes of `batch` at position `at` with `part`. The checksum is then recomputed,
/// unless `at` is the position of the checksum itself.
pub(crate) fn patched(mut batch: Vec<u8>, at: usize, part: &[u8]) -> Vec<u8> {
    batch
        .get_mut(at..at + part.len())
        .expect("the patch should fit inside the batch")
        .copy_from_slice(part);
    if at == CRC {
        return batch;
    }

    let crc = crc32c::crc32c(batch.get(ATTRIBUTES..).unwrap_or_default());
    patched(batch, CRC, &crc.to_be_bytes())
}

impl Field {
    /// Decodes the complete batches in this Fetch response partition. An invalid batch or checksum
    /// fails the check.
    #[track_caller]
    pub(crate) fn batches(&self) -> Self {
        let Self { path, value } = self.get("records");
        let bytes = if let Value::Bytes(bytes) = value { bytes } else { Vec::new() };
        match Batches::new(&bytes).map(|batch| batch_fields(&batch?)).collect() {
            Ok(batches) => Self { path, value: Value::Array(batches) },
            Err(error) => fail(format!("{path}: expected valid batches, got: {error}")),
        }
    }

    /// Flattens this array of batches into an array of records.
    pub(crate) fn records(&self) -> Self {
        self.each("records").flatten()
    }
}

fn batch_fields(batch: &RecordBatch<'_>) -> Result<Value, DecodeError> {
    let mut decompressor = Decompressor::default();
    let mut records = Vec::new();
    for record in &batch.records(&mut decompressor)? {
        records.push(record_fields(&record?));
    }

    Ok(fields! {
        base_offset: batch.base_offset(),
        last_offset: batch.last_offset(),
        partition_leader_epoch: batch.partition_leader_epoch(),
        compression: batch.compression().name(),
        timestamp_type: batch.timestamp_type().map(|kind| kind.as_str()),
        max_timestamp: batch.max_timestamp(),
        producer_id: batch.producer_id(),
        producer_epoch: batch.producer_epoch(),
        base_sequence: batch.base_sequence(),
        is_transactional: batch.is_transactional(),
        is_control: batch.is_control(),
        records: records,
    })
}

fn record_fields(record: &Record<'_>) -> Value {
    let headers =
        record.headers.iter().map(|header| fields! { key: header.key, value: header.value });
    fields! {
        offset: record.offset,
        timestamp: record.timestamp,
        key: record.key,
        value: record.value,
        headers: headers.collect::<Vec<_>>(),
    }
}
