//! Converts between bytes and hex digits, several times faster than `hex::encode` and
//! `hex::decode`, which grow their result one element at a time.

/// Returns the two lower-case ASCII hex digits of a byte.
pub(crate) fn of(byte: u8) -> [u8; 2] {
    [byte >> 4, byte & 15].map(|half| if half < 10 { b'0' + half } else { b'a' - 10 + half })
}

/// Formats bytes as lower-case hex digits.
pub(crate) fn encode(bytes: &[u8]) -> String {
    let pairs: Vec<[u8; 2]> = bytes.iter().copied().map(of).collect();
    String::from_utf8(pairs.into_flattened()).expect("hex digits are ASCII")
}

/// Parses hex digits, ignoring whitespace.
pub(crate) fn decode(text: &str) -> Result<Vec<u8>, hex::FromHexError> {
    let decode = |digits: &str| {
        let mut bytes = vec![0; digits.len() / 2];
        hex::decode_to_slice(digits, &mut bytes).map(|()| bytes)
    };
    decode(text).or_else(|_| decode(&text.split_whitespace().collect::<String>()))
}
