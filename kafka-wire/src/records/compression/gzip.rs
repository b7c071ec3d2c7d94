//! gzip, RFC 1952.

mod context;

use sirocco::Format;
use sirocco::deflate::{Flush, Level, compress_bound};
use sirocco::inflate::{Decoder, Error};

use super::{End, Fault};
use crate::checksum::crc32;
use context::{with_decoder, with_encoder};

/// The first bytes of every gzip member: the magic number and the compression method (deflate).
const MEMBER: [u8; 3] = [0x1f, 0x8b, 8];

/// Initial capacity. It doubles as the buffer fills.
const FIRST_ROOM: usize = 4 << 10;

/// Decompresses all gzip members in `input`. As in Kafka, trailing bytes that do not start a gzip
/// member are ignored.
///
/// The buffer never exceeds the limit by more than one byte. After an error it keeps its length,
/// which is charged against the total limit, because the decoder does not report how much it wrote.
pub(super) fn decompress(input: &[u8], out: &mut Vec<u8>, limit: usize) -> Result<(), Fault> {
    with_decoder(|decoder| {
        let mut rest = input;
        let mut filled = out.len();
        let mut member_start = filled;
        loop {
            if filled == out.len() {
                let additional = filled.max(FIRST_ROOM).min(limit.saturating_add(1) - filled);
                out.reserve_exact(additional);
                out.resize(filled + additional, 0);
            }
            // The decoder resumes where it stopped, and uses the member's output as its window.
            let member = out.get_mut(member_start..).unwrap_or_default();
            let progress = decoder.decompress(rest, member, true).map_err(|error| match error {
                Error::Truncated => Fault::Malformed("truncated member"),
                _ => Fault::Malformed("corrupt header, block or checksum"),
            })?;
            rest = rest.get(progress.consumed..).unwrap_or_default();
            filled += progress.output.len();
            if filled > limit {
                return Err(Fault::Limit);
            }
            if progress.done {
                if !rest.starts_with(&MEMBER) {
                    out.truncate(filled);
                    return Ok(());
                }
                member_start = filled;
            }
        }
    })
}

/// How many bytes Java's `GZIPInputStream` reads at a time in Kafka.
const INPUT: usize = 8 << 10;

/// How many decompressed bytes Kafka's `ChunkedBytesStream` requests per read.
const READ: usize = 16 << 10;

/// The size of the checksum and length after a member.
const TRAILER: usize = 8;

/// Reproduces the output of `GZIPInputStream` in JDK 25.0.3 for malformed input. If the bytes after
/// a complete gzip member are not a valid gzip header, the stream ends without an error.
pub(super) fn delivered(input: &[u8], out: &mut Vec<u8>, limit: usize) -> End {
    const BROKEN: End = End::Broken("corrupt header, block or checksum");
    let Some(mut at) = header_size(input) else { return BROKEN };
    let mut filled = at;
    let mut decoder = Box::new(Decoder::new(Format::Deflate));
    loop {
        let end = member(input, &mut at, &mut filled, &mut decoder, out, limit);
        let Some(end) = end else { return BROKEN };
        let trailer = input.get(at..).and_then(<[u8]>::first_chunk);
        if trailer != Some(&end) {
            return BROKEN;
        }
        let rest = input.get(at + TRAILER..).unwrap_or_default();
        let Some(size) = header_size(rest) else { return End::Reached };
        at += TRAILER + size;
        filled = filled.max(at);
    }
}

/// Inflates one gzip member starting at `at`. `filled` tracks how much input Java's stream would
/// have buffered. Returns the expected trailer, or `None` if the data is malformed or `out` exceeds
/// `limit`.
fn member(
    input: &[u8],
    at: &mut usize,
    filled: &mut usize,
    decoder: &mut Decoder,
    out: &mut Vec<u8>,
    limit: usize,
) -> Option<[u8; TRAILER]> {
    let start = out.len();
    loop {
        let source = input.get(*at..*filled)?;
        let before = out.len();
        out.resize(before + READ, 0);
        let Ok(progress) = decoder.decompress(source, out.get_mut(start..)?, false) else {
            out.truncate(before);
            return None;
        };
        let produced = progress.output.len();
        let done = progress.done;
        *at += progress.consumed;
        out.truncate(before + produced);
        if out.len() > limit {
            return None;
        }
        if done {
            let plain = out.get(start..)?;
            // The checksum, then the length modulo 2^32.
            let trailer = u64::from(crc32(plain)) | (plain.len() as u64) << 32;
            return Some(trailer.to_le_bytes());
        }
        if produced == 0 {
            if *at < *filled || *filled == input.len() {
                return None;
            }
            *filled = input.len().min(*filled + INPUT);
        }
    }
}

/// The size of the header at the start of `input`, if Java accepts it.
fn header_size(input: &[u8]) -> Option<usize> {
    const CHECKSUM: u8 = 1 << 1;
    const EXTRA: u8 = 1 << 2;
    const NAME: u8 = 1 << 3;
    const COMMENT: u8 = 1 << 4;
    let (head, mut rest) = input.split_at_checked(10)?;
    let flags = *head.get(3)?;
    if !head.starts_with(&MEMBER) {
        return None;
    }
    if flags & EXTRA != 0 {
        let (length, after) = rest.split_first_chunk()?;
        rest = after.get(u16::from_le_bytes(*length).into()..)?;
    }
    for text in [NAME, COMMENT] {
        if flags & text != 0 {
            let end = rest.iter().position(|byte| *byte == 0)?;
            rest = rest.get(end + 1..)?;
        }
    }
    if flags & CHECKSUM != 0 {
        let crc = crc32(input.get(..input.len() - rest.len())?);
        let (stored, after) = rest.split_first_chunk()?;
        if crc & 0xffff != u32::from(u16::from_le_bytes(*stored)) {
            return None;
        }
        rest = after;
    }
    Some(input.len() - rest.len())
}

/// The most output per call of the encoder, which writes a block faster if all of it fits.
const CHUNK: usize = 64 << 10;

/// Compresses `input` as a single gzip member.
pub(super) fn compress(input: &[u8], out: &mut Vec<u8>, level: i32) -> Result<(), &'static str> {
    let level = match u8::try_from(level) {
        // At these two levels, sirocco's output for log lines is over 2% larger than zlib-rs's.
        Ok(level @ (5 | 8)) => level + 1,
        Ok(level @ 1..=9) => level,
        _ => return Err("invalid level"),
    };
    with_encoder(Level::new(level), |encoder| {
        // Sizing `out` for the worst case would leave it with the capacity of the uncompressed
        // input, and a broker keeps that buffer.
        let mut chunk = std::vec![0; compress_bound(Format::Gzip, input.len()).min(CHUNK)];
        loop {
            let progress = encoder.compress(input, &mut chunk, Flush::Finish);
            out.extend_from_slice(progress.output);
            if progress.done {
                return Ok(());
            }
        }
    })
}
