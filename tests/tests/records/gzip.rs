//! Tests gzip members, the state that each thread reuses, and corrupt streams.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

use std::cell::Cell;
use std::sync::mpsc::{Sender, channel};
use std::thread;

use kafka_wire::records::{Compression, Decompressor, RecordsOptions, ValidationOptions};
use kafka_wire::{DecodeError, Records};

use crate::batch_bytes::batch;
use crate::batch_checksum::set_checksum;
use crate::counting::usage;

const HEADER: [u8; 10] = [0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 255];

fn text(lines: usize) -> Vec<u8> {
    (0..lines).flat_map(|line| format!("line {:08}, ", line * line).into_bytes()).collect()
}

fn compress(plain: &[u8]) -> Vec<u8> {
    Compression::GZIP.compress(plain, None).unwrap()
}

fn decompress(bytes: &[u8], limit: usize) -> Result<Vec<u8>, DecodeError> {
    let mut decompressor = Decompressor::new(RecordsOptions::new().with_batch_limit(limit));
    Ok(decompressor.decompress_bytes(Compression::GZIP, bytes)?.to_vec())
}

#[test]
fn limit_is_exact_wherever_a_member_ends() {
    // The buffer grows at 4,096 bytes.
    for size in [1, 4095, 4096, 4097] {
        let plain = &text(300)[..size];
        for split in [0, size - 1, size] {
            let members = [compress(&plain[..split]), compress(&plain[split..])].concat();
            assert_eq!(decompress(&members, size).unwrap(), plain, "{split} of {size}");
            assert!(decompress(&members, size - 1).is_err(), "{split} of {size}");
        }
    }
}

#[test]
fn many_small_members_share_one_buffer_and_decoder() {
    let members = compress(b"member").repeat(1000);
    let (plain, used) = usage(|| decompress(&members, usize::MAX).unwrap());
    assert_eq!(plain, b"member".repeat(1000));
    assert!(used.calls < 10, "{used:?}");
}

#[test]
fn reads_a_header_comment_of_any_length_as_java_does() {
    let mut member = compress(b"value");
    member[3] = 1 << 4;
    member.splice(10..10, [vec![b'c'; 70_000], vec![0]].concat());
    assert_eq!(decompress(&member, 5).unwrap(), b"value");
}

#[test]
fn length_in_the_trailer_does_not_size_the_buffer() {
    let mut member = compress(b"value");
    let length = member.len() - 4;
    member[length..].copy_from_slice(&(60u32 << 20).to_le_bytes());
    let (result, used) = usage(|| decompress(&member, usize::MAX));
    assert!(result.is_err() && used.peak < 64 << 10, "{used:?}");
}

#[test]
fn output_of_a_corrupt_member_counts_toward_the_total_limit() {
    let plain = text(1000);
    let mut member = compress(&plain);
    *member.last_mut().unwrap() ^= 1;
    let mut decompressor = Decompressor::default();
    decompressor.decompress_bytes(Compression::GZIP, &member).unwrap_err();
    assert!(decompressor.total() >= plain.len(), "{}", decompressor.total());
}

/// Java's stream discards the output of the read in which it finds corrupt data. A read ends after
/// 8 KiB of input or 16 KiB of output.
#[test]
fn validation_sees_only_the_reads_that_precede_corrupt_data() {
    // The zeros are a malformed record. The last byte starts a block of an invalid type.
    let sees_the_record = |blocks: &[u8]| {
        let mut bytes = batch(Compression::GZIP, 1, &[&HEADER, blocks, &[0b111]].concat());
        set_checksum(&mut bytes);
        let records = Records::from(bytes);
        let result =
            ValidationOptions::new().validate(&records, 13, 0, &mut Decompressor::default());
        !result.unwrap_err().to_string().contains("invalid gzip data")
    };
    let stored = |size: u16| {
        [&[0][..], &size.to_le_bytes(), &(!size).to_le_bytes(), &vec![0; size.into()]].concat()
    };
    assert!(!sees_the_record(&stored(8186)));
    assert!(sees_the_record(&stored(8187)));

    // 16,384 zeros, compressed and flushed by zlib.
    let zeros = "ecc13101000000c2a0f54f6d0c1fa000000000000000000000000000000080b7010000ffff";
    let zeros = hex::decode(zeros).unwrap();
    assert!(!sees_the_record(&zeros));
    assert!(sees_the_record(&[zeros, stored(1)].concat()));
}

#[test]
fn decoder_is_reusable_after_an_error() {
    let plain = text(20);
    let good = compress(&plain);
    for at in 0..good.len() {
        let mut changed = good.clone();
        changed[at] ^= 0x55;
        for (bytes, limit) in [(&changed[..], plain.len()), (&good[..at], plain.len()), (&good, at)]
        {
            let _ = decompress(bytes, limit);
            assert_eq!(decompress(&good, plain.len()).unwrap(), plain);
        }
    }
}

#[test]
fn reused_tables_compress_like_new_ones_at_every_level() {
    for (lines, level) in [3000, 1, 300, 0, 20].into_iter().cycle().zip([9, 1, 6, 2, 8, 3, 7, 4, 5])
    {
        let compress = move || Compression::GZIP.compress(&text(lines), Some(level)).unwrap();
        let member = compress();
        assert_eq!(member, thread::spawn(compress).join().unwrap(), "{lines} at {level}");
        assert_eq!(decompress(&member, usize::MAX).unwrap(), text(lines), "{lines} at {level}");
    }
}

#[test]
fn thread_keeps_only_the_documented_memory() {
    let ((), used) = usage(|| {
        for level in [1, 9] {
            let member = Compression::GZIP.compress(&vec![0; 100_000], Some(level)).unwrap();
            decompress(&member, usize::MAX).unwrap();
        }
    });
    assert!(used.held <= (280 + 30) << 10, "{used:?}");
}

#[test]
fn compressed_output_does_not_keep_the_capacity_of_its_input() {
    let member = compress(&vec![0; 100_000]);
    assert!(member.capacity() <= 2 * member.len(), "{}", member.capacity());
}

#[test]
fn works_during_thread_teardown() {
    struct RoundTrip(Sender<Vec<u8>>);
    impl Drop for RoundTrip {
        fn drop(&mut self) {
            self.0.send(decompress(&compress(b"value"), 5).unwrap()).unwrap();
        }
    }
    let (sender, receiver) = channel();
    thread::spawn(|| {
        thread_local!(static LAST: Cell<Option<RoundTrip>> = const { Cell::new(None) });
        // Destructors run in reverse order, so this one runs after the codec's.
        LAST.set(Some(RoundTrip(sender)));
        decompress(&compress(b""), 0).unwrap();
    });
    assert_eq!(receiver.recv().unwrap(), b"value");
}
