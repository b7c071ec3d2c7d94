//! Tests what corrupt compressed data costs, in memory and against the total limit.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

use kafka_wire::DecodeErrorKind;
use kafka_wire::records::{
    Compression, Decompressor, RecordBatch, RecordsErrorKind, RecordsOptions, ValidationOptions,
};

use crate::batch_bytes::batch;
use crate::batch_checksum::set_checksum;
use crate::counting::usage;

const ZSTD_MAGIC: &[u8] = &[0x28, 0xb5, 0x2f, 0xfd];
const ZSTD_BLOCK: usize = 128 << 10;

/// A zstd frame with this header, and `count` blocks with the highest possible ratio.
fn zstd_frame(header: &[u8], count: usize) -> Vec<u8> {
    let (block, last_block) = ([2, 0, 0x10, 0], [3, 0, 0x10, 0]);
    [ZSTD_MAGIC, header, &block.repeat(count - 1), &last_block].concat()
}

/// A zstd frame header that declares a 128 KiB window and `size` bytes of content.
fn declaring(size: u64) -> Vec<u8> {
    [&[0xc0, 0x38][..], &size.to_le_bytes()].concat()
}

/// Checks that every way to decompress `data` fails, and returns the charge of each.
fn charges(codec: Compression, data: &[u8], batch_limit: usize) -> [usize; 3] {
    let mut bytes = batch(codec, 1, data);
    set_checksum(&mut bytes);
    let options = RecordsOptions::new().with_batch_limit(batch_limit);
    let [mut plain, mut reader, mut validator] = [options; 3].map(Decompressor::new);

    let error = plain.decompress_bytes(codec, data).unwrap_err();
    let is_corrupt =
        matches!(error.kind(), DecodeErrorKind::Records(RecordsErrorKind::Decompress { .. }));
    assert!(is_corrupt, "{error}");
    RecordBatch::from_slice(&bytes).unwrap().records(&mut reader).unwrap_err();
    ValidationOptions::new().validate(&bytes.into(), 9, 0, &mut validator).unwrap_err();
    [plain.total(), reader.total(), validator.total()]
}

#[test]
fn false_declared_size_takes_little_memory_without_a_batch_limit() {
    let mut gzip = Compression::GZIP.compress(b"value", None).unwrap();
    *gzip.last_mut().unwrap() = 0xff;
    let cases = [
        (Compression::GZIP, gzip),
        (Compression::SNAPPY, vec![0xff, 0xff, 0xff, 0xff, 0x0f, 0, 7]),
        (Compression::LZ4, vec![0x04, 0x22, 0x4d, 0x18, 0x60, 0x70, 0x73, 0xff, 0xff, 0xff, 0x7f]),
        (Compression::ZSTD, zstd_frame(&declaring(1 << 30), 1)),
        (Compression::ZSTD, zstd_frame(&declaring(1 << 63), 1)),
        (Compression::ZSTD, zstd_frame(&declaring(1 << 50), 1).repeat(2)),
    ];
    for (codec, data) in cases {
        let (_, used) = usage(|| charges(codec, &data, usize::MAX));
        assert!(used.peak < 2 << 20, "{codec}: {used:?}");
    }
}

#[test]
fn zstd_size_beyond_the_available_memory_is_an_error() {
    // A skippable frame of 8 MiB makes 256 GiB of output plausible.
    let padding = [&[0x50, 0x2a, 0x4d, 0x18, 0, 0, 0x80, 0][..], &vec![0; 8 << 20]].concat();
    let data = [zstd_frame(&declaring(1 << 50), 1), padding].concat();
    let mut decompressor = Decompressor::new(RecordsOptions::new().with_batch_limit(usize::MAX));
    decompressor.decompress_bytes(Compression::ZSTD, &data).unwrap_err();
}

#[test]
fn valid_zstd_is_charged_its_exact_size_at_any_ratio() {
    // Without a declared size, a block of one byte reserves 128 KiB.
    let one_byte = [ZSTD_MAGIC, &[0, 0x38, 9, 0, 0, 7]].concat();
    for (data, size) in [(one_byte, 1), (zstd_frame(&[0, 0x38], 100), 100 * ZSTD_BLOCK)] {
        let mut decompressor = Decompressor::new(RecordsOptions::new().with_total_limit(size));
        assert_eq!(decompressor.decompress_bytes(Compression::ZSTD, &data).unwrap().len(), size);
        assert_eq!(decompressor.total(), size);
    }
}

#[test]
fn discarded_output_counts_toward_the_total_limit() {
    // A raw Snappy block, without its last byte.
    let mut snappy = Compression::SNAPPY.compress(&[0; 32 << 10], None).unwrap().split_off(20);
    snappy.pop();
    // An LZ4 block that claims one byte of the end mark.
    let mut lz4 = Compression::LZ4.compress(&[0; 64 << 10], None).unwrap();
    lz4[7] += 1;
    let wrong_checksum = |window| [zstd_frame(&[4, window], 2), vec![0; 4]].concat();
    let cases = [
        (Compression::SNAPPY, snappy, 32 << 10),
        (Compression::LZ4, lz4, 64 << 10),
        (Compression::ZSTD, wrong_checksum(0x38), 2 * ZSTD_BLOCK),
        // Validation's second, streaming pass rejects a 128 MiB window before any output.
        (Compression::ZSTD, wrong_checksum(0x88), 2 * ZSTD_BLOCK),
    ];
    for (codec, data, size) in cases {
        assert_eq!(charges(codec, &data, 1 << 20), [size; 3], "{codec}");
    }
}
