//! LZ4 frames as Kafka writes and reads them: one frame of independent blocks.
//!
//! This module parses the frame itself, because Kafka deviates from the LZ4 specification. Kafka
//! ignores the content checksum, the content size and any bytes after the frame. Early clients also
//! computed the header checksum incorrectly, and magic 0 batches still use that value.

use lz4::block::{CompressionMode, compress_bound, compress_to_buffer, decompress_to_buffer};
use twox_hash::XxHash32;

use super::{End, Fault};

/// The LZ4 frame magic number.
const MAGIC: [u8; 4] = [0x04, 0x22, 0x4d, 0x18];

/// The frame descriptor: version 1, independent 64 KiB blocks and no checksums.
const HEADER: [u8; 2] = [0x60, 0x40];
const BLOCK_SIZE: usize = 64 << 10;

/// The checksum of the frame descriptor in `HEADER`. Magic 0 batches use `BROKEN_HEADER_CHECKSUM`
/// instead.
const HEADER_CHECKSUM: u8 = 0x82;
const BROKEN_HEADER_CHECKSUM: u8 = 0x1a;

/// The flag in a block's size field that marks the block as uncompressed.
const STORED: u32 = 1 << 31;

/// Maximum expansion ratio of a block: each length byte adds 255 output bytes.
const MOST_RATIO: usize = 255;

/// The flag bits in an LZ4 frame header.
mod flag {
    pub(super) const VERSION: u8 = 0b1100_0000;
    pub(super) const VERSION_1: u8 = 0b0100_0000;
    pub(super) const INDEPENDENT_BLOCKS: u8 = 1 << 5;
    pub(super) const BLOCK_CHECKSUM: u8 = 1 << 4;
    pub(super) const CONTENT_SIZE: u8 = 1 << 3;
    pub(super) const CONTENT_CHECKSUM: u8 = 1 << 2;
    pub(super) const RESERVED: u8 = 1 << 1;
    pub(super) const DICTIONARY: u8 = 1;
}

/// The block format from a frame's header.
struct Blocks {
    size: usize,
    checksums: bool,
    /// Whether a checksum of the content follows the blocks.
    content_checksum: bool,
}

/// The error for input that ends inside a block or content checksum. It is a separate case because
/// Kafka reads these checksums without a length check.
const CHECKSUM_CUT: &str = "truncated checksum";

/// Decompresses one frame; `magic` is the batch's format version. The limit is checked after each
/// block, so the output can exceed it by up to 4 MiB.
pub(super) fn decompress(
    input: &[u8],
    out: &mut Vec<u8>,
    limit: usize,
    magic: i8,
) -> Result<(), Fault> {
    let (blocks, mut rest) = header(input, magic)?;
    loop {
        let size = u32::from_le_bytes(take(&mut rest)?);
        let stored = size & STORED != 0;
        let size = (size & !STORED) as usize;
        // The end mark; Kafka ignores its top bit.
        if size == 0 {
            return match blocks.content_checksum && rest.len() < size_of::<u32>() {
                true => Err(Fault::Malformed(CHECKSUM_CUT)),
                false => Ok(()),
            };
        }
        let Some((block, after)) = rest.split_at_checked(size).filter(|_| size <= blocks.size)
        else {
            return Err(Fault::Malformed("block is truncated or exceeds the maximum size"));
        };
        rest = after;
        let start = out.len();
        let additional =
            if stored { size } else { blocks.size.min(size.saturating_mul(MOST_RATIO)) };
        grow_buffer(out, additional, limit);
        match stored {
            true => out.extend_from_slice(block),
            false => decompress_block(block, out, additional)?,
        }
        // Verify the checksum after decompressing the block, as Kafka does.
        if blocks.checksums {
            let checked =
                take(&mut rest).map_err(|_| CHECKSUM_CUT).and_then(
                    |stored| match u32::from_le_bytes(stored) == XxHash32::oneshot(0, block) {
                        true => Ok(()),
                        false => Err("block checksum mismatch"),
                    },
                );
            if let Err(reason) = checked {
                let size = out.len() - start;
                out.truncate(start);
                return Err(Fault::Discarded { reason, size });
            }
        }
        if out.len() > limit {
            return Err(Fault::Limit);
        }
    }
}

/// Reserves `additional` more bytes. Capacity grows by doubling, capped at `limit + additional`.
fn grow_buffer(out: &mut Vec<u8>, additional: usize, limit: usize) {
    if out.capacity() - out.len() < additional {
        out.reserve_exact(out.len().min(limit.saturating_sub(out.len())).max(additional));
    }
}

/// Decompresses a block of at most `max_size` bytes and appends it to `out`.
fn decompress_block(block: &[u8], out: &mut Vec<u8>, max_size: usize) -> Result<(), Fault> {
    let start = out.len();
    out.resize(start + max_size, 0);
    let place = out.get_mut(start..).unwrap_or_default();
    match decompress_to_buffer(block, max_size.try_into().ok(), place) {
        Ok(size) => {
            out.truncate(start + size);
            Ok(())
        }
        Err(_) => {
            out.truncate(start);
            Err(Fault::Discarded { reason: "corrupt block", size: max_size })
        }
    }
}

/// Reproduces the output of Kafka's `Lz4BlockInputStream` for a malformed frame: all blocks before
/// the error.
pub(super) fn delivered(input: &[u8], out: &mut Vec<u8>, limit: usize) -> End {
    match decompress(input, out, limit, 2) {
        Ok(()) => End::Reached,
        Err(Fault::Malformed(reason) | Fault::Discarded { reason, .. }) => match reason {
            CHECKSUM_CUT => End::ChecksumCut,
            _ => End::Broken(reason),
        },
        Err(Fault::Limit) => End::Broken("size limit exceeded"),
    }
}

fn header(input: &[u8], magic: i8) -> Result<(Blocks, &[u8]), Fault> {
    let mut rest = input;
    if take(&mut rest)? != MAGIC {
        return Err(Fault::Malformed("not an LZ4 frame"));
    }
    let checked = rest;
    let [flags, descriptor] = take(&mut rest)?;
    if flags & flag::VERSION != flag::VERSION_1 || flags & flag::RESERVED != 0 {
        return Err(Fault::Malformed("unknown frame version"));
    }
    if flags & flag::INDEPENDENT_BLOCKS == 0 {
        return Err(Fault::Malformed("Kafka does not support linked (dependent) blocks"));
    }
    if flags & flag::DICTIONARY != 0 {
        return Err(Fault::Malformed("Kafka does not support dictionaries"));
    }
    let size = match descriptor {
        0x40 => 64 << 10,
        0x50 => 256 << 10,
        0x60 => 1 << 20,
        0x70 => 4 << 20,
        _ => return Err(Fault::Malformed("unknown block size")),
    };
    if flags & flag::CONTENT_SIZE != 0 {
        let _: [u8; 8] = take(&mut rest)?;
    }
    let checked = checked.get(..checked.len() - rest.len()).unwrap_or_default();
    let [checksum] = take(&mut rest)?;
    // The header checksum is the hash's second-lowest byte.
    let [_, _, computed, _] = XxHash32::oneshot(0, checked).to_be_bytes();
    if magic > 0 && checksum != computed {
        return Err(Fault::Malformed("header checksum mismatch"));
    }
    let blocks = Blocks {
        size,
        checksums: flags & flag::BLOCK_CHECKSUM != 0,
        content_checksum: flags & flag::CONTENT_CHECKSUM != 0,
    };
    Ok((blocks, rest))
}

fn take<const N: usize>(rest: &mut &[u8]) -> Result<[u8; N], Fault> {
    let Some((head, after)) = rest.split_first_chunk() else {
        return Err(Fault::Malformed("truncated frame"));
    };
    *rest = after;
    Ok(*head)
}

/// Compresses `input` into one LZ4 frame; `magic` is the batch's format version. As with Kafka's
/// `compression.lz4.level`, level 9 selects the fast compressor, and every other level selects high
/// compression.
pub(super) fn compress(
    input: &[u8],
    out: &mut Vec<u8>,
    level: i32,
    magic: i8,
) -> Result<(), &'static str> {
    let mode = match level {
        9 => CompressionMode::DEFAULT,
        level => CompressionMode::HIGHCOMPRESSION(level),
    };
    out.extend_from_slice(&MAGIC);
    out.extend_from_slice(&HEADER);
    out.push(if magic == 0 { BROKEN_HEADER_CHECKSUM } else { HEADER_CHECKSUM });
    for block in input.chunks(BLOCK_SIZE) {
        compress_block(block, out, mode)?;
    }
    out.extend_from_slice(&[0; 4]);
    Ok(())
}

/// Writes a size-prefixed block. A block that does not shrink is stored uncompressed.
fn compress_block(
    block: &[u8],
    out: &mut Vec<u8>,
    mode: CompressionMode,
) -> Result<(), &'static str> {
    let reason = "output buffer too small";
    let start = out.len() + size_of::<u32>();
    out.resize(start + compress_bound(block.len()).map_err(|_| reason)?, 0);
    let (before, dst) = out.split_at_mut_checked(start).unwrap_or_default();
    let size = compress_to_buffer(block, Some(mode), false, dst).map_err(|_| reason)?;
    let stored = size >= block.len();
    let size = size.min(block.len());
    if let (Some(place), Ok(field)) = (before.last_chunk_mut(), u32::try_from(size)) {
        *place = (if stored { field | STORED } else { field }).to_le_bytes();
    }
    if stored && let Some(place) = dst.get_mut(..size) {
        place.copy_from_slice(block);
    }
    out.truncate(start + size);
    Ok(())
}
