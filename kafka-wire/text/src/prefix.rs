//! Fast paths for ASCII text, the common case.

use crate::words::{is_ascii, prefix};

/// Returns the first `length` bytes as a string if they are ASCII, `length` is at most 24, and
/// `bytes` has at least 24 bytes. `None` does not imply invalid text; fall back to [`ascii`] or
/// `from_utf8`.
#[must_use]
#[inline(always)]
pub fn ascii_prefix(bytes: &[u8], length: usize) -> Option<&str> {
    if !is_ascii(prefix(bytes, length)?) {
        return None;
    }
    let text = bytes.get(..length)?;
    // SAFETY: the bytes are ASCII, which is valid UTF-8.
    Some(unsafe { str::from_utf8_unchecked(text) })
}

/// Returns `bytes` as a string if they are all ASCII.
#[must_use]
#[inline]
pub fn ascii(bytes: &[u8]) -> Option<&str> {
    // Below 64 bytes, `is_ascii` branches on every word and then on every remaining byte.
    let is_ascii = match bytes.len() {
        16..32 => ends_are_ascii::<16>(bytes),
        32..64 => ends_are_ascii::<32>(bytes),
        _ => bytes.is_ascii(),
    };
    // SAFETY: the two ends cover all bytes, and ASCII is valid UTF-8.
    is_ascii.then(|| unsafe { str::from_utf8_unchecked(bytes) })
}

/// Whether the first and the last `N` bytes are ASCII. `N` must be a multiple of 8.
#[inline(always)]
fn ends_are_ascii<const N: usize>(bytes: &[u8]) -> bool {
    let bits = |end: Option<&[u8; N]>| {
        let words = end?.as_chunks().0.iter();
        Some(words.fold(0, |bits, word| bits | u64::from_ne_bytes(*word)))
    };
    let ends = bits(bytes.first_chunk()).zip(bits(bytes.last_chunk()));
    ends.is_some_and(|(first, last)| is_ascii([first, last, 0]))
}
