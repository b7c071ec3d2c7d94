//! Converts between bytes and hex digits, several times faster than `hex::encode` and
//! `hex::decode`, which grow their result one element at a time.

use std::io::{self, Write};

/// Returns the two lower-case ASCII hex digits of a byte.
pub(crate) fn of(byte: u8) -> [u8; 2] {
    [byte >> 4, byte & 15].map(|half| if half < 10 { b'0' + half } else { b'a' - 10 + half })
}

/// Formats bytes as lower-case hex digits.
pub(crate) fn encode(bytes: &[u8]) -> String {
    let pairs: Vec<[u8; 2]> = bytes.iter().copied().map(of).collect();
    String::from_utf8(pairs.into_flattened()).expect("hex digits are ASCII")
}

/// Writes bytes as a JSON string of hex digits.
pub(crate) fn write_quoted(out: &mut impl Write, bytes: &[u8]) -> io::Result<()> {
    out.write_all(b"\"")?;
    // Chunks bound the memory for a large value.
    for chunk in bytes.chunks(1 << 15) {
        out.write_all(encode(chunk).as_bytes())?;
    }
    out.write_all(b"\"")
}

/// Appends `0x` and `number` in hex, padded with zeros to `width` digits.
pub(crate) fn push_number(out: &mut String, number: usize, width: u32) {
    let digits = (usize::BITS - number.leading_zeros()).div_ceil(4).max(width);
    out.push_str("0x");
    for place in (0..digits).rev() {
        let [byte, ..] = (number >> (4 * place)).to_le_bytes();
        let [_, low] = of(byte);
        out.push(char::from(low));
    }
}

/// Parses hex digits, ignoring whitespace.
pub(crate) fn decode(text: &str) -> Result<Vec<u8>, hex::FromHexError> {
    // Unlike `all`, `fold` has no early exit, so LLVM vectorizes it.
    let has_only_digits = text.bytes().fold(true, |all, byte| all & byte.is_ascii_hexdigit());
    let ((pairs, []), true) = (text.as_bytes().as_chunks(), has_only_digits) else {
        return hex::decode(text.split_whitespace().collect::<String>());
    };
    // Letters have bit 6 set, and their low bits count from 1.
    let value = |digit: u8| (digit & 15) + 9 * (digit >> 6);
    Ok(pairs.iter().map(|&[high, low]| value(high) << 4 | value(low)).collect())
}
