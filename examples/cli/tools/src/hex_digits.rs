//! Hex digits in the forms that the commands read and write.

use std::io::{self, Write};

/// Returns the two lower-case ASCII hex digits of a byte.
pub(crate) fn of(byte: u8) -> [u8; 2] {
    [byte >> 4, byte & 15].map(|half| if half < 10 { b'0' + half } else { b'a' - 10 + half })
}

/// Writes bytes as a JSON string of hex digits.
pub(crate) fn write_quoted(out: &mut impl Write, bytes: &[u8]) -> io::Result<()> {
    out.write_all(b"\"")?;
    // Chunks bound the memory for a large value.
    for chunk in bytes.chunks(1 << 15) {
        out.write_all(hex::encode(chunk).as_bytes())?;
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
    let decode = |digits: &str| match digits.as_bytes() {
        // `hex::decode` would skip this prefix, and count the position of an error after it.
        &[b'0', x @ (b'x' | b'X'), ..] => {
            Err(hex::FromHexError::InvalidHexCharacter { c: x.into(), index: 1 })
        }
        digits => hex::decode(digits),
    };
    decode(text).or_else(|_| decode(&text.split_whitespace().collect::<String>()))
}
