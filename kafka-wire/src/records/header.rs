//! The header of a batch.

use super::attributes::Attributes;
use super::error::RecordsErrorKind;
use crate::codec::Block;
use crate::error::{DecodeError, DecodeErrorKind, PathSegment};

/// The position of each header field, counted from the batch's first byte.
pub(crate) mod at {
    pub(crate) const BATCH_LENGTH: usize = 8;
    pub(crate) const PARTITION_LEADER_EPOCH: usize = 12;
    /// The magic byte, which has the same position in every format.
    pub(crate) const MAGIC: usize = 16;
    pub(crate) const CRC: usize = 17;
    /// The attributes, where the checksummed part starts.
    pub(crate) const ATTRIBUTES: usize = 21;
    pub(crate) const BASE_TIMESTAMP: usize = 27;
    pub(crate) const MAX_TIMESTAMP: usize = 35;
    pub(crate) const RECORDS_COUNT: usize = 57;
    /// The start of the records, which is also the header size.
    pub(crate) const RECORDS: usize = 61;
    /// The checksum of a message of magic 0 or 1.
    pub(crate) const LEGACY_CRC: usize = 12;
    /// Attributes of a message of magic 0 or 1.
    pub(crate) const LEGACY_ATTRIBUTES: usize = 17;
}

/// The size of the base offset and length fields, which the batch length excludes.
pub(crate) const LOG_OVERHEAD: usize = 12;

/// The minimum valid batch length in any format. This is the length of a magic 0 message with no
/// key or value.
pub(super) const LEAST_LENGTH: i32 = 14;

/// A batch's header fields. Fields that do not exist in magic 0 and 1 hold placeholders, usually
/// -1.
#[derive(Debug, Clone, Copy)]
pub(super) struct Header {
    pub(super) base_offset: i64,
    pub(super) partition_leader_epoch: i32,
    pub(super) magic: i8,
    pub(super) crc: u32,
    pub(super) attributes: Attributes,
    pub(super) last_offset_delta: i32,
    pub(super) base_timestamp: i64,
    pub(super) max_timestamp: i64,
    pub(super) producer_id: i64,
    pub(super) producer_epoch: i16,
    pub(super) base_sequence: i32,
    pub(super) records_count: i32,
}

impl Header {
    /// Reads the header of a batch that [`split`] has validated.
    pub(super) fn read(batch: &[u8]) -> Self {
        let block = &mut Block::new(batch);
        let base_offset = i64(block);
        let _length = i32(block);
        // Legacy messages store their CRC where magic 2 stores the leader epoch.
        let epoch_or_crc = i32(block);
        let magic = i8::from_be_bytes(block.take_array());
        if magic < 2 {
            let [attributes] = block.take_array();
            let timestamp = if magic == 0 { -1 } else { i64(block) };
            return Self {
                base_offset,
                partition_leader_epoch: -1,
                magic,
                crc: epoch_or_crc.cast_unsigned(),
                attributes: Attributes(attributes.into()),
                last_offset_delta: 0,
                base_timestamp: timestamp,
                max_timestamp: timestamp,
                producer_id: -1,
                producer_epoch: -1,
                base_sequence: -1,
                records_count: -1,
            };
        }

        // With a constant length, the compiler drops the bounds check of each field.
        let rest = batch.get(at::CRC..at::RECORDS).unwrap_or(&[0; at::RECORDS - at::CRC]);
        let block = &mut Block::new(rest);
        Self {
            base_offset,
            partition_leader_epoch: epoch_or_crc,
            magic,
            crc: i32(block).cast_unsigned(),
            attributes: Attributes(i16(block)),
            last_offset_delta: i32(block),
            base_timestamp: i64(block),
            max_timestamp: i64(block),
            producer_id: i64(block),
            producer_epoch: i16(block),
            base_sequence: i32(block),
            records_count: i32(block),
        }
    }

    /// The sequence number of the last record, or -1.
    pub(super) fn last_sequence(&self) -> i32 {
        match self.base_sequence {
            -1 => -1,
            base => base.wrapping_add(self.last_offset_delta) & i32::MAX,
        }
    }
}

fn i16(block: &mut Block<'_>) -> i16 {
    i16::from_be_bytes(block.take_array())
}

fn i32(block: &mut Block<'_>) -> i32 {
    i32::from_be_bytes(block.take_array())
}

fn i64(block: &mut Block<'_>) -> i64 {
    i64::from_be_bytes(block.take_array())
}

/// Whether a byte slice starts with a complete or a partial batch.
pub(super) enum Split {
    /// A complete batch, with its size in bytes.
    Batch(usize),
    /// A partial batch, with its full size if enough bytes are present.
    Partial(Option<usize>),
}

/// Finds the end of the batch at the start of `bytes`. `offset` is the position of `bytes` in the
/// input, used in errors.
pub(super) fn split(bytes: &[u8], offset: usize) -> Result<Split, DecodeError> {
    let Some((head, rest)) = bytes.split_at_checked(LOG_OVERHEAD) else {
        return Ok(Split::Partial(None));
    };
    let mut block = Block::new(head);
    let _: [u8; at::BATCH_LENGTH] = block.take_array();
    let length = i32(&mut block);
    let at_least = |min_length| match usize::try_from(length) {
        Ok(size) if length >= min_length => Ok(size),
        _ => Err(part(
            "batch_length",
            RecordsErrorKind::BatchLength { length, least: min_length },
            offset + 8,
        )),
    };
    // Check in Kafka's order: length, magic, then truncation.
    let size = LOG_OVERHEAD + at_least(LEAST_LENGTH)?;
    let Some(&[magic]) = rest.get(at::MAGIC - LOG_OVERHEAD..).and_then(<[u8]>::first_chunk) else {
        return Ok(Split::Partial(Some(size)));
    };
    at_least(match i8::from_be_bytes([magic]) {
        0 => LEAST_LENGTH,
        1 => 22,
        2 => 49,
        magic => return Err(part("magic", RecordsErrorKind::Magic { magic }, offset + at::MAGIC)),
    })?;
    Ok(if size > bytes.len() { Split::Partial(Some(size)) } else { Split::Batch(size) })
}

/// Builds the error for a truncated batch, for callers that require whole batches. `remaining` is
/// the number of bytes that are present, and `size` is the batch's full size, if known.
#[cold]
pub(super) fn partial(size: Option<usize>, remaining: usize, offset: usize) -> DecodeError {
    let unexpected_end = |needed, remaining| DecodeErrorKind::UnexpectedEnd { needed, remaining };
    match size {
        // Reported relative to the length field.
        Some(size) => DecodeError::new(
            unexpected_end(
                size.saturating_sub(LOG_OVERHEAD),
                remaining.saturating_sub(LOG_OVERHEAD),
            ),
            offset + at::BATCH_LENGTH,
        )
        .inside(PathSegment::Part("batch_length")),
        None => DecodeError::new(unexpected_end(LOG_OVERHEAD, remaining), offset),
    }
}

/// Creates an error for the batch field `name`.
#[cold]
pub(super) fn part(name: &'static str, kind: RecordsErrorKind, offset: usize) -> DecodeError {
    kind.at(offset).inside(PathSegment::Part(name))
}

/// Adds the batch index to an error's path.
#[cold]
pub(super) fn in_batch(error: DecodeError, index: usize) -> DecodeError {
    error.at_index(index).inside(PathSegment::Part("batches"))
}
