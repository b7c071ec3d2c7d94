//! Tests the batches that the library's `inside` decompresses.

use kafka_wire::DecodeOptions;
use kafka_wire::explain::{Context, What, inside};
use kafka_wire::inspect::Tree;
use kafka_wire::records::{
    BatchOptions, Compression, RecordBatch, RecordBatchBuilder, RecordsOptions,
};

fn compressed(size: usize) -> Vec<u8> {
    let options = BatchOptions::new().with_compression(Compression::ZSTD);
    let mut builder = RecordBatchBuilder::new(options).expect("options");
    builder.append(1, None, Some(&vec![0; size]), &[]).expect("a record");
    builder.build().expect("a batch")
}

/// The decompressed batches; `None` for one that was not decompressed.
fn batches(bytes: &[u8], context: &Context) -> Vec<Option<Vec<u8>>> {
    let found = inside(&Tree::batches(bytes, &DecodeOptions::new()), context);
    let batch = |what| if let What::Records { batch, .. } = what { Some(batch) } else { None };
    found.into_iter().map(|inside| batch(inside.what)).collect()
}

#[test]
fn total_size_of_decompressed_batches_is_limited() {
    let kept = |size, context| {
        let batches = batches(&compressed(size).repeat(4), &context);
        assert_eq!(batches.len(), 4);
        batches.iter().flatten().count()
    };
    assert_eq!(kept(17 << 20, Context::new()), 3);

    let limits = RecordsOptions::new().with_batch_limit(2500);
    assert_eq!(kept(1000, Context::new().with_records_options(limits)), 2);
    assert_eq!(kept(1000, Context::new().with_records_options(limits.with_total_limit(9000))), 4);
}

#[test]
fn decompressed_batch_has_a_valid_checksum_only_if_the_original_has() {
    for flipped in [0, 1] {
        let mut bytes = compressed(10);
        // A byte of the producer id.
        bytes[50] ^= flipped;
        let batch = batches(&bytes, &Context::new()).remove(0).expect("decompressed");
        let checked = RecordBatch::from_slice(&batch).expect("a batch").verify_crc();
        assert_eq!(checked.is_ok(), flipped == 0);
    }
}
