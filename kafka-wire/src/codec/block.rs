//! Cursors that read and write adjacent fixed-width fields with a single bounds check.

#[cfg(feature = "records")]
use super::varint::uvarint_bytes;

/// A read cursor over adjacent fixed-width fields.
///
/// The caller must check the length beforehand. Reads cannot fail, so the compiler emits no error
/// path: an out-of-bounds read would return zeros.
#[derive(Debug)]
pub struct Block<'a> {
    rest: &'a [u8],
}

impl<'a> Block<'a> {
    #[inline]
    pub(crate) fn new(bytes: &'a [u8]) -> Self {
        Self { rest: bytes }
    }

    /// Takes the next `N` bytes.
    #[inline]
    #[must_use]
    pub(crate) fn take_array<const N: usize>(&mut self) -> [u8; N] {
        match self.rest.split_first_chunk::<N>() {
            Some((head, rest)) => {
                self.rest = rest;
                *head
            }
            None => [0; N],
        }
    }
}

/// A write cursor for adjacent fixed-width fields. The caller must provide a buffer that is large
/// enough for all of them. An out-of-bounds write would be silently ignored.
#[derive(Debug)]
pub struct BlockMut<'a> {
    rest: &'a mut [u8],
}

impl<'a> BlockMut<'a> {
    /// Creates a cursor that writes into `dst`.
    #[inline]
    #[must_use]
    pub(crate) fn new(dst: &'a mut [u8]) -> Self {
        Self { rest: dst }
    }

    /// Writes `N` bytes.
    #[inline]
    pub(crate) fn put_array<const N: usize>(&mut self, bytes: [u8; N]) {
        if let Some((head, rest)) = core::mem::take(&mut self.rest).split_first_chunk_mut::<N>() {
            *head = bytes;
            self.rest = rest;
        }
    }

    /// Writes a slice.
    #[cfg(feature = "records")]
    #[inline(always)]
    pub(crate) fn put_slice(&mut self, bytes: &[u8]) {
        let dst = core::mem::take(&mut self.rest).split_at_mut_checked(bytes.len());
        if let Some((head, rest)) = dst {
            head.copy_from_slice(bytes);
            self.rest = rest;
        }
    }

    /// Writes a uvarint of up to 64 bits.
    #[cfg(feature = "records")]
    #[inline(always)]
    pub(crate) fn put_uvarint(&mut self, value: u64) {
        // Adding its upper bits to a number shifts them left, which frees a continuation bit.
        let [low, high, ..] = value.wrapping_add(value & 0x3f80).to_le_bytes();
        match value {
            0..0x80 => self.put_array([low]),
            0x80..0x4000 => self.put_array([low | 0x80, high]),
            _ => {
                let (bytes, length) = uvarint_bytes(value);
                self.put_slice(bytes.get(..length).unwrap_or_default());
            }
        }
    }
}
