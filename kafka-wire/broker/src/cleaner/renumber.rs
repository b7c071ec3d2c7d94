//! Repairs a stored batch whose record offsets are out of order or outside the batch. Releases up
//! to 0.1.15 stored such batches unchanged, as Kafka does.

use std::ops::Range;

use kafka_wire::records::{Decompressor, RecordBatch};
use kafka_wire::{DecodeOptions, Reader, Writer};

use crate::error::BatchReadError;

/// The part of a batch header that follows the base offset and the batch length.
const HEADER_AFTER_LENGTH: Range<usize> = 12..61;

/// Rebuilds a batch with consecutive record offsets. They fit, because a produced batch covers one
/// offset per record.
///
/// This edits the encoded records, because `RecordBatchBuilder` rejects some timestamps and producer
/// fields that Produce accepts.
pub(super) fn renumber(
    batch: &RecordBatch<'_>,
    decompressor: &mut Decompressor,
) -> Result<Vec<u8>, BatchReadError> {
    let records = with_consecutive_offsets(batch.records(decompressor)?.bytes())?;
    let records = batch.compression().compress(&records, None)?;

    let header = batch.as_bytes().get(HEADER_AFTER_LENGTH).unwrap_or_default();
    let length = i32::try_from(header.len() + records.len())?.to_be_bytes();
    let bytes = [&batch.base_offset().to_be_bytes()[..], &length, header, &records].concat();

    // `retain` verifies the offsets and computes the checksum.
    let renumbered = RecordBatch::from_slice(&bytes)?.without_crc_check();
    Ok(renumbered.records(decompressor)?.retain(batch.delete_horizon(), |_| true)?)
}

fn with_consecutive_offsets(records: &[u8]) -> Result<Vec<u8>, BatchReadError> {
    let mut reader = Reader::new(records, &DecodeOptions::new());
    let mut renumbered = Vec::new();
    let mut offset_delta = 0;
    while reader.remaining() > 0 {
        let length = usize::try_from(reader.varint()?)?;
        let mut fields = Reader::new(reader.take(length)?, &DecodeOptions::new());
        let attributes = fields.take(1)?;
        let timestamp_delta = fields.varlong()?;
        let _old_offset_delta = fields.varint()?;

        let mut record = attributes.to_vec();
        Writer::append(&mut record, |writer| {
            writer.put_varlong(timestamp_delta);
            writer.put_varint(offset_delta);
            writer.put_slice(fields.peek());
            Ok(())
        })?;
        let length = i32::try_from(record.len())?;
        Writer::append(&mut renumbered, |writer| {
            writer.put_varint(length);
            writer.put_slice(&record);
            Ok(())
        })?;
        offset_delta += 1;
    }
    Ok(renumbered)
}
