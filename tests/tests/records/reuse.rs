//! Tests that the codecs reuse memory, and that nothing of one batch reaches the next.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

use std::thread;

use kafka_wire::DecodeErrorKind;
use kafka_wire::records::{Compression, Decompressor, RecordsErrorKind, RecordsOptions};

use crate::counting::usage;

fn text(lines: usize) -> Vec<u8> {
    (0..lines).flat_map(|line| format!("line {:08}, ", line * line).into_bytes()).collect()
}

#[test]
fn reused_zstd_context_compresses_like_a_new_one() {
    for (lines, level) in [(3000, 19), (1, 3), (20_000, -5), (3000, 3), (0, 1), (3000, 3)] {
        let compress = move || Compression::ZSTD.compress(&text(lines), Some(level)).unwrap();
        assert_eq!(compress(), thread::spawn(compress).join().unwrap(), "{lines} at {level}");
    }
}

#[test]
fn zstd_decompressor_is_reusable_after_an_error() {
    let (short, long) = (text(100), text(1000));
    let compress = |text| Compression::ZSTD.compress(text, None).unwrap();
    let mut decompressor = Decompressor::new(RecordsOptions::new().with_batch_limit(short.len()));
    let error = decompressor.decompress_bytes(Compression::ZSTD, &compress(&long)).unwrap_err();
    let over = RecordsErrorKind::BatchLimit { limit: short.len() };
    assert_eq!(error.kind(), DecodeErrorKind::Records(over));

    let good = compress(&short);
    for at in 0..good.len() {
        let mut changed = good.clone();
        changed[at] ^= 0x55;
        let _ = decompressor.decompress_bytes(Compression::ZSTD, &changed);
        assert_eq!(*decompressor.decompress_bytes(Compression::ZSTD, &good).unwrap(), short);
    }
}

#[test]
fn snappy_decompression_allocates_few_times_and_within_the_batch_limit() {
    let plain = vec![7; 3 << 20];
    let compressed = Compression::SNAPPY.compress(&plain, None).unwrap();
    let mut decompressor = Decompressor::new(RecordsOptions::new().with_batch_limit(plain.len()));
    let (length, used) =
        usage(|| decompressor.decompress_bytes(Compression::SNAPPY, &compressed).unwrap().len());
    assert_eq!(length, plain.len());
    // 96 blocks.
    assert!(used.calls < 12, "{used:?}");
    assert!(used.held < (3 << 20) + 1024, "{used:?}");
}
