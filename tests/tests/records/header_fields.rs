//! Tests the header fields that depend on the rest of the batch.

use kafka_wire::records::{
    BatchOptions, Compression, RecordBatch, RecordBatchBuilder, RecordBatchMut, TimestampType,
};

#[test]
fn setting_a_timestamp_keeps_the_checksum_valid_or_invalid() {
    for size in [0, 1, 2, 100, 4095, 70_000] {
        let mut builder = RecordBatchBuilder::default();
        builder.append(1, None, Some(&vec![7; size]), &[]).expect("a record");
        let valid = builder.build().expect("a batch");

        // The checksum, a field that is overwritten, another header field, and the records.
        for corrupt_at in [None, Some(17), Some(40), Some(50), Some(valid.len() - 1)] {
            let mut bytes = valid.clone();
            if let Some(byte) = corrupt_at.and_then(|at| bytes.get_mut(at)) {
                *byte ^= 1;
            }
            let mut batch = RecordBatchMut::from_slice(&mut bytes).expect("a batch");
            batch.set_log_append_time(5);
            assert_eq!(batch.as_batch().verify_crc().is_ok(), corrupt_at.is_none(), "{size}");
            batch.set_max_timestamp(TimestampType::CreateTime, 1);
            assert_eq!(batch.as_batch().verify_crc().is_ok(), corrupt_at.is_none(), "{size}");
        }
    }
}

#[test]
fn base_offset_is_the_first_offset_in_every_format() {
    for magic in 0..=2 {
        for codec in [Compression::NONE, Compression::GZIP, Compression::SNAPPY, Compression::LZ4] {
            let options = BatchOptions::new().with_magic(magic).with_compression(codec);
            let mut builder =
                RecordBatchBuilder::new(options.with_base_offset(10)).expect("options");
            let count = if magic < 2 && codec == Compression::NONE { 1 } else { 3 };
            for _ in 0..count {
                builder.append(1, None, Some(b"value"), &[]).expect("a record");
            }
            let bytes = builder.build().expect("a batch");
            let batch = RecordBatch::from_slice(&bytes).expect("a batch");
            assert_eq!((batch.base_offset(), batch.last_offset()), (10, 9 + count), "{codec}");
        }
    }
}
