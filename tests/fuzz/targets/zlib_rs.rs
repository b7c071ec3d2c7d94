//! Compares our gzip codec with zlib-rs.

use std::io::Read;

use flate2::Crc;
use flate2::bufread::{DeflateDecoder, GzDecoder};
use kafka_wire::records::{Compression, Decompressor, RecordsOptions};

use crate::LIMIT;

/// The size of a gzip header without optional fields.
const HEADER: usize = 10;

/// Checks that both decoders agree on `bytes`, and that zlib-rs reads what we compress at `level`.
pub fn compare(bytes: &[u8], level: i32) {
    assert_eq!(ours(bytes), theirs(bytes));
    let repaired = with_valid_trailer(bytes);
    if let Some((member, _)) = &repaired {
        assert_eq!(ours(member), theirs(member));
    }
    let plain = repaired.as_ref().map_or(bytes, |(_, plain)| plain);
    let plain = &plain[..plain.len().min(LIMIT)];
    let compressed = Compression::GZIP.compress(plain, Some(level)).expect("a valid level");
    assert_eq!(theirs(&compressed).as_deref(), Some(plain));
}

fn ours(bytes: &[u8]) -> Option<Vec<u8>> {
    let mut decompressor = Decompressor::new(RecordsOptions::default().with_batch_limit(LIMIT));
    decompressor.decompress_bytes(Compression::GZIP, bytes).ok().map(|plain| plain.to_vec())
}

fn theirs(mut bytes: &[u8]) -> Option<Vec<u8>> {
    let mut plain = Vec::new();
    loop {
        read(GzDecoder::new(&mut bytes), &mut plain)?;
        if !bytes.starts_with(&[0x1f, 0x8b, 8]) {
            return Some(plain);
        }
    }
}

/// Returns the first member with a recomputed trailer, and its contents. Otherwise nearly every
/// mutation would fail the checksum in both decoders, and their output would never be compared.
fn with_valid_trailer(bytes: &[u8]) -> Option<(Vec<u8>, Vec<u8>)> {
    let mut rest = bytes.get(HEADER..)?;
    let mut plain = Vec::new();
    read(DeflateDecoder::new(&mut rest), &mut plain)?;
    let mut crc = Crc::new();
    crc.update(&plain);
    let body = &bytes[..bytes.len() - rest.len()];
    Some(([body, &crc.sum().to_le_bytes(), &crc.amount().to_le_bytes()].concat(), plain))
}

fn read(decoder: impl Read, plain: &mut Vec<u8>) -> Option<()> {
    decoder.take(LIMIT as u64 + 1).read_to_end(plain).ok()?;
    (plain.len() <= LIMIT).then_some(())
}
