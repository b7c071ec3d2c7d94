//! Tests the methods with which a custom broker compacts and serves stored batches.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

use std::assert_matches;

use kafka_wire::records::{
    BatchOptions, BuildErrorKind, Compression, Decompressor, RecordBatch, RecordBatchBuilder,
};
use kafka_wire::{EncodeError, EncodeErrorKind};

use crate::batch_checksum::set_checksum;

/// Builds a batch with the offsets 10 to 13, and the timestamps 100 to 103.
fn stored(options: BatchOptions) -> Vec<u8> {
    let mut builder = RecordBatchBuilder::new(options.with_base_offset(10)).unwrap();
    for timestamp in 100..104 {
        builder.append(timestamp, Some(b"key"), Some(b"value"), &[]).unwrap();
    }
    builder.build().unwrap()
}

/// Overwrites the bytes at `position`, and corrects the checksum.
fn patch(batch: &mut [u8], position: usize, bytes: &[u8]) {
    batch[position..][..bytes.len()].copy_from_slice(bytes);
    set_checksum(batch);
}

fn retain(bytes: &[u8], horizon: Option<i64>, offsets: &[i64]) -> Result<Vec<u8>, EncodeError> {
    let mut decompressor = Decompressor::default();
    let records = RecordBatch::from_slice(bytes).unwrap().records(&mut decompressor).unwrap();
    records.retain(horizon, |record| offsets.contains(&record.offset))
}

fn offsets_and_timestamps(batch: &RecordBatch<'_>) -> Vec<(i64, i64)> {
    let mut decompressor = Decompressor::default();
    let records = batch.records(&mut decompressor).unwrap();
    records.iter().map(Result::unwrap).map(|record| (record.offset, record.timestamp)).collect()
}

#[test]
fn retain_keeps_the_offset_range_producer_and_codec() {
    for codec in [Compression::NONE, Compression::GZIP] {
        let bytes = stored(BatchOptions::new().with_producer(7, 1, 20).with_compression(codec));
        let rebuilt = retain(&bytes, Some(500), &[11, 12]).unwrap();
        let batch = RecordBatch::from_slice(&rebuilt).unwrap();

        assert_eq!(offsets_and_timestamps(&batch), [(11, 101), (12, 102)]);
        assert_eq!((batch.base_offset(), batch.last_offset()), (10, 13));
        assert_eq!(
            (batch.producer_id(), batch.producer_epoch(), batch.base_sequence()),
            (7, 1, 20)
        );
        assert_eq!((batch.compression(), batch.delete_horizon()), (codec, Some(500)));
        assert!(retain(&bytes, None, &[]).unwrap().is_empty());
    }
}

#[test]
fn without_records_keeps_the_offset_range_and_a_producer_without_an_epoch() {
    let mut bytes = stored(BatchOptions::new().with_compression(Compression::GZIP));
    // The producer id.
    patch(&mut bytes, 43, &7_i64.to_be_bytes());
    let header = RecordBatch::from_slice(&bytes).unwrap().without_records().unwrap();
    let batch = RecordBatch::from_slice(&header).unwrap();

    assert_eq!(offsets_and_timestamps(&batch), []);
    assert_eq!((batch.base_offset(), batch.last_offset(), batch.max_timestamp()), (10, 13, 103));
    assert_eq!((batch.producer_id(), batch.compression()), (7, Compression::NONE));
}

#[test]
fn retain_omits_a_delete_horizon_that_is_too_far_from_a_timestamp() {
    let mut bytes = stored(BatchOptions::new());
    // The base timestamp.
    patch(&mut bytes, 27, &i64::MIN.to_be_bytes());
    let rebuilt = retain(&bytes, Some(500), &[11]).unwrap();
    let batch = RecordBatch::from_slice(&rebuilt).unwrap();
    assert_eq!(offsets_and_timestamps(&batch), [(11, i64::MIN + 1)]);
    assert_eq!(batch.delete_horizon(), None);
}

#[test]
fn legacy_messages_are_rejected() {
    for magic in [0, 1] {
        let bytes =
            stored(BatchOptions::new().with_magic(magic).with_compression(Compression::GZIP));
        let emptied = RecordBatch::from_slice(&bytes).unwrap().without_records();
        for error in [emptied.unwrap_err(), retain(&bytes, None, &[11]).unwrap_err()] {
            let kind = error.kind();
            assert_matches!(kind, EncodeErrorKind::Records(BuildErrorKind::NotInMagic { .. }));
        }
    }
}

#[test]
fn retain_fails_or_keeps_every_record_of_a_corrupt_batch() {
    let original = stored(BatchOptions::new());
    let mut decompressor = Decompressor::default();
    let mut malformed = 0;
    for position in 0..original.len() {
        for byte in [0, 1, 0x7f, 0x80, 0xff] {
            let mut bytes = original.clone();
            patch(&mut bytes, position, &[byte]);
            let Ok(batch) = RecordBatch::from_slice(&bytes) else { continue };
            let Ok(records) = batch.records(&mut decompressor) else { continue };

            let rebuilt = records.retain(Some(500), |_| true);
            if records.iter().any(|record| record.is_err()) {
                let expected = EncodeErrorKind::Records(BuildErrorKind::MalformedRecord);
                malformed += usize::from(rebuilt.unwrap_err().kind() == expected);
            } else if let Ok(rebuilt) = rebuilt {
                let rebuilt = RecordBatch::from_slice(&rebuilt).unwrap();
                assert_eq!(offsets_and_timestamps(&rebuilt), offsets_and_timestamps(&batch));
            }
        }
    }
    assert!(malformed > 0);
}
