//! Kafka's UUID string format: 16 bytes in URL-safe base64, with or without padding.

use crate::{Key, Syntax, Text};

const DIGITS: &[u8; 64] = b"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

/// The value of each byte as a digit, or `u8::MAX` if it is not a digit.
#[allow(clippy::indexing_slicing, reason = "evaluated at compile time")]
const VALUES: [u8; 256] = {
    let mut values = [u8::MAX; 256];
    let mut value = 0;
    while value < 64 {
        values[DIGITS[value as usize] as usize] = value;
        value += 1;
    }
    values
};

/// The length of a UUID in base64, without padding.
const LENGTH: usize = 22;

/// Returns an error message if `text` is not a UUID in Kafka's base64 format.
#[must_use]
#[inline]
pub(crate) const fn misspelled(text: &str, syntax: Syntax) -> Option<Text> {
    if is_base64(text, false) {
        return None;
    }
    Some(if let Some(bytes) = from_hex(text) {
        with(Text::new("Kafka writes UUIDs in base64").fix("write "), &to_base64(bytes), syntax)
    } else if is_base64(text, true) {
        let text_in_urls = to_url_safe(text);
        with(
            Text::new("Kafka uses URL-safe base64, with - and _ instead of + and /").fix("write "),
            &text_in_urls,
            syntax,
        )
    } else {
        Text::new("a UUID is 16 bytes in URL-safe base64")
            .fix("write its 22 characters")
            .or("write \"AAAAAAAAAAAAAAAAAAAAAA\" for zeros")
    })
}

#[inline]
const fn with(text: Text, digits: &[u8; LENGTH], syntax: Syntax) -> Text {
    match core::str::from_utf8(digits) {
        Ok(digits) => text.text_setting(syntax, Key::Default, digits),
        Err(_) => text,
    }
}

/// Whether `text` is 22 URL-safe base64 digits, with optional padding. If `other` is set, `+` and
/// `/` are accepted too.
#[inline]
const fn is_base64(text: &str, other: bool) -> bool {
    let mut rest = text.as_bytes();
    let mut digits = 0;
    let mut padding = 0;
    while let [byte, others @ ..] = rest {
        match byte {
            b'A'..=b'Z' | b'a'..=b'z' | b'0'..=b'9' | b'-' | b'_' if padding == 0 => digits += 1,
            b'+' | b'/' if other && padding == 0 => digits += 1,
            b'=' => padding += 1,
            _ => return false,
        }
        rest = others;
    }
    digits == LENGTH && (padding == 0 || padding == 2)
}

#[inline]
const fn to_url_safe(text: &str) -> [u8; LENGTH] {
    let mut digits = [b'A'; LENGTH];
    let mut rest = text.as_bytes();
    let mut to: &mut [u8] = &mut digits;
    while let ([byte, others @ ..], [digit, next @ ..]) = (rest, to) {
        *digit = match *byte {
            b'+' => b'-',
            b'/' => b'_',
            byte => byte,
        };
        (rest, to) = (others, next);
    }
    digits
}

/// Parses a hexadecimal UUID such as `01234567-89ab-cdef-0123-456789abcdef`.
#[inline]
const fn from_hex(text: &str) -> Option<u128> {
    let mut rest = text.as_bytes();
    let mut digits = 0;
    let mut value = 0_u128;
    while let [byte, others @ ..] = rest {
        let digit = match byte {
            b'0'..=b'9' => *byte - b'0',
            b'a'..=b'f' => *byte - b'a' + 10,
            b'A'..=b'F' => *byte - b'A' + 10,
            b'-' => {
                rest = others;
                continue;
            }
            _ => return None,
        };
        value = value << 4 | digit as u128;
        digits += 1;
        rest = others;
    }
    if digits == 32 { Some(value) } else { None }
}

/// Decodes a UUID from URL-safe base64. The 22 digits hold 132 bits, and the last four bits are
/// ignored, as in Java's decoder.
#[must_use]
#[inline]
pub fn from_base64(text: &str) -> Option<u128> {
    let digits: &[u8; LENGTH] = text.trim_suffix("==").as_bytes().try_into().ok()?;
    let [whole @ .., last] = digits;
    let value = |digit: &u8| {
        VALUES.get(usize::from(*digit)).filter(|value| **value < 64).map(|value| u128::from(*value))
    };
    let bits = whole.iter().try_fold(0, |bits, digit| Some(bits << 6 | value(digit)?))?;
    Some(bits << 2 | value(last)? >> 4)
}

/// Encodes a UUID as URL-safe base64. The 22 digits hold 132 bits, the last four of which are 0.
#[must_use]
#[inline]
#[allow(clippy::indexing_slicing, reason = "`get` is not const, and six bits are below 64")]
pub const fn to_base64(mut bytes: u128) -> [u8; LENGTH] {
    let mut digits = [b'A'; LENGTH];
    let mut to: &mut [u8] = &mut digits;
    while let [digit, next @ ..] = to {
        *digit = DIGITS[(bytes >> 122) as usize];
        bytes <<= 6;
        to = next;
    }
    digits
}

#[cfg(test)]
mod tests {
    use super::*;

    fn error(text: &str) -> alloc::string::String {
        misspelled(text, Syntax::Attribute).expect("no UUID").into()
    }

    #[test]
    fn accepts_url_safe_base64_uuids() {
        for text in ["ASNFZ4mrze_-3LqYdlQyEA", "ASNFZ4mrze_-3LqYdlQyEA==", "AAAAAAAAAAAAAAAAAAAAAB"]
        {
            assert!(misspelled(text, Syntax::Attribute).is_none());
        }
    }

    #[test]
    fn invalid_uuid_error_suggests_correct_format() {
        assert_eq!(
            error("01234567-89ab-cdef-fedc-ba9876543210"),
            "Kafka writes UUIDs in base64; write `default = \"ASNFZ4mrze_-3LqYdlQyEA\"`"
        );
        assert!(
            error("ASNFZ4mrze/+3LqYdlQyEA")
                .ends_with("write `default = \"ASNFZ4mrze_-3LqYdlQyEA\"`")
        );
        for text in
            ["", "!!", "null", "AAAA", "AAECAwQFBgcICQoLDA0ODxAR", "ASNFZ4mrze_-3LqYdlQyEA="]
        {
            assert!(error(text).starts_with("a UUID is 16 bytes"));
        }
    }
}
