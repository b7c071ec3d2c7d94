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
    // SAFETY: ASCII is valid UTF-8.
    bytes.is_ascii().then(|| unsafe { str::from_utf8_unchecked(bytes) })
}
