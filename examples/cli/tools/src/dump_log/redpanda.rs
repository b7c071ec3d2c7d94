//! Recognizes Redpanda's segments, which also end with `.log`.

use std::io::{self, BufRead};
use std::path::Path;

/// Size of a Redpanda batch header, which starts with a little-endian CRC-32C of the rest of the
/// header.
const HEADER: usize = 61;

/// Detects a Redpanda segment by its name (`OFFSET-TERM-v1.log`) or by its first batch header.
pub(crate) fn is_segment(path: &Path, input: &mut impl BufRead) -> io::Result<bool> {
    let name = path.file_name().and_then(|name| name.to_str()).unwrap_or_default();
    let numbers = name.strip_suffix("-v1.log").and_then(|numbers| numbers.split_once('-'));
    let is_number = |text: &str| text.parse::<u64>().is_ok();
    let header = input.fill_buf()?.get(..HEADER).and_then(<[u8]>::split_first_chunk);
    Ok(numbers.is_some_and(|(offset, term)| is_number(offset) && is_number(term))
        || header.is_some_and(|(crc, rest)| u32::from_le_bytes(*crc) == crc32c::crc32c(rest)))
}
