//! A validated batch that is ready to be stored.

use core::fmt;

use bytes::{BufMut, Bytes, BytesMut};

use crate::records::attributes::{Compression, TimestampType};
use crate::records::header::{Header, at};
use crate::records::in_place::put;

/// A produced batch that passed [`validate`](super::ValidationOptions::validate) and is ready to be
/// stored. It owns a copy of the header. The records share the request's buffer, unless they were
/// [re-encoded](Self::is_rebuilt).
///
/// The batch has no offsets yet. The checksum does not cover them, so they can be assigned without
/// recomputing it. A broker validates a batch before it locks the partition, and assigns the
/// offsets while it holds the lock:
///
/// ```
/// use kafka_wire::Records;
/// use kafka_wire::records::{Decompressor, RecordBatch, RecordBatchBuilder, ValidationOptions};
///
/// let mut builder = RecordBatchBuilder::default();
/// builder.append(1_700_000_000_000, Some(b"key"), Some(b"value"), &[])?;
/// let produced = Records::from(builder.build()?);
///
/// let mut decompressor = Decompressor::default();
/// let mut batch = ValidationOptions::new().validate(&produced, 9, 0, &mut decompressor)?;
/// let next_offset = batch.set_base_offset(500);
/// batch.set_partition_leader_epoch(3);
/// assert_eq!(next_offset, 501);
///
/// let mut log = Vec::new();
/// batch.put(&mut log);
/// assert_eq!(RecordBatch::from_slice(&log)?.last_offset(), 500);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone)]
pub struct ValidatedBatch {
    pub(super) header: [u8; at::RECORDS],
    pub(super) records: Bytes,
    pub(super) rebuilt: bool,
}

impl ValidatedBatch {
    /// Sets the batch's base offset, and returns the next free offset.
    ///
    /// The records get consecutive offsets, starting at `offset`.
    pub fn set_base_offset(&mut self, offset: i64) -> i64 {
        put(&mut self.header, 0, offset.to_be_bytes());
        self.last_offset().wrapping_add(1)
    }

    /// Sets the epoch of the leader that appends the batch (KIP-101).
    pub fn set_partition_leader_epoch(&mut self, epoch: i32) {
        put(&mut self.header, at::PARTITION_LEADER_EPOCH, epoch.to_be_bytes());
    }

    /// The encoded batch header.
    #[must_use]
    pub fn header(&self) -> &[u8; 61] {
        &self.header
    }

    /// The bytes after the header: the records, compressed or not.
    #[must_use]
    pub fn records(&self) -> &Bytes {
        &self.records
    }

    /// The size of the batch in bytes.
    #[must_use]
    pub fn size(&self) -> usize {
        self.header.len() + self.records.len()
    }

    /// Appends the batch to `buf`.
    pub fn put(&self, buf: &mut impl BufMut) {
        buf.put_slice(&self.header);
        buf.put_slice(&self.records);
    }

    /// Copies the batch into one buffer.
    #[must_use]
    pub fn to_bytes(&self) -> Bytes {
        let mut bytes = BytesMut::with_capacity(self.size());
        self.put(&mut bytes);
        bytes.freeze()
    }

    /// Copies the records out of the request's buffer. Call this if the batch outlives its request,
    /// because it would keep the whole request in memory.
    pub fn detach(&mut self) {
        if !self.rebuilt {
            self.records = Bytes::copy_from_slice(&self.records);
        }
    }

    /// Whether the records were re-encoded, either with the topic's codec or to repair malformed
    /// data or irregular offsets that Kafka accepts.
    #[must_use]
    pub fn is_rebuilt(&self) -> bool {
        self.rebuilt
    }

    /// The number of records; at least one.
    #[must_use]
    pub fn records_count(&self) -> i32 {
        self.fields().records_count
    }

    /// The offset of the first record.
    #[must_use]
    pub fn base_offset(&self) -> i64 {
        self.fields().base_offset
    }

    /// The offset of the last record.
    #[must_use]
    pub fn last_offset(&self) -> i64 {
        let fields = self.fields();
        fields.base_offset.wrapping_add(fields.last_offset_delta.into())
    }

    /// The highest record timestamp found during validation, or -1 if no record has one. With
    /// [`LogAppendTime`](TimestampType::LogAppendTime), this is the broker's time.
    #[must_use]
    pub fn max_timestamp(&self) -> i64 {
        self.fields().max_timestamp
    }

    /// The timestamp type.
    #[must_use]
    pub fn timestamp_type(&self) -> TimestampType {
        self.fields().attributes.timestamp_type()
    }

    /// The compression codec.
    #[must_use]
    pub fn compression(&self) -> Compression {
        self.fields().attributes.compression()
    }

    /// Whether the batch is part of a transaction.
    #[must_use]
    pub fn is_transactional(&self) -> bool {
        self.fields().attributes.is_transactional()
    }

    /// The id of an idempotent or transactional producer, or -1.
    #[must_use]
    pub fn producer_id(&self) -> i64 {
        self.fields().producer_id
    }

    /// The producer's epoch, or -1.
    #[must_use]
    pub fn producer_epoch(&self) -> i16 {
        self.fields().producer_epoch
    }

    /// The sequence number of the first record, or -1.
    #[must_use]
    pub fn base_sequence(&self) -> i32 {
        self.fields().base_sequence
    }

    /// The last record's sequence number, or -1 if there is none. Sequence numbers wrap from
    /// 2147483647 to 0.
    #[must_use]
    pub fn last_sequence(&self) -> i32 {
        self.fields().last_sequence()
    }

    fn fields(&self) -> Header {
        Header::read(&self.header)
    }
}

/// Frees the records of `batch` and keeps its header. The batch must not be stored afterwards.
pub fn discard_records(batch: &mut ValidatedBatch) {
    batch.records = Bytes::new();
}

/// Prints the header fields, not the records.
impl fmt::Debug for ValidatedBatch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ValidatedBatch")
            .field("size", &self.size())
            .field("rebuilt", &self.rebuilt)
            .field("header", &self.fields())
            .finish()
    }
}
