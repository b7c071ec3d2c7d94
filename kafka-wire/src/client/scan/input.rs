//! A cursor over segments, so that a scan need not copy a request's records.

use core::slice;

use bytes::Bytes;

/// The unread part of the segments.
pub(in crate::client) struct Input<'a> {
    current: &'a [u8],
    later: slice::Iter<'a, Bytes>,
    /// The total length of `later`.
    later_length: usize,
}

impl<'a> Input<'a> {
    pub(in crate::client) fn whole(bytes: &'a [u8]) -> Self {
        Self { current: bytes, later: [].iter(), later_length: 0 }
    }

    pub(in crate::client) fn segments(segments: &'a [Bytes]) -> Self {
        let later_length = segments.iter().map(Bytes::len).sum();
        Self { current: &[], later: segments.iter(), later_length }
    }

    pub(super) fn remaining(&self) -> usize {
        self.current.len() + self.later_length
    }

    fn next_segment(&mut self) -> Option<()> {
        self.current = self.later.next()?;
        self.later_length -= self.current.len();
        Some(())
    }

    /// Takes a fixed-width value, which never spans two segments.
    #[inline(always)]
    pub(super) fn take(&mut self, width: usize) -> Option<&'a [u8]> {
        if self.current.is_empty() {
            self.next_segment()?;
        }
        self.current.split_off(..width)
    }

    #[inline(always)]
    pub(super) fn skip(&mut self, mut length: usize) -> Option<()> {
        while self.current.split_off(..length).is_none() {
            length -= self.current.len();
            self.next_segment()?;
        }
        Some(())
    }

    pub(super) fn int(&mut self, width: usize) -> Option<i64> {
        self.take(width).map(signed)
    }

    #[inline(always)]
    pub(super) fn uvarint(&mut self) -> Option<usize> {
        let mut value = 0;
        for shift in (0..u32::BITS).step_by(7) {
            let byte = *self.take(1)?.first()?;
            value |= usize::from(byte & 0x7f) << shift;
            if byte < 0x80 {
                return Some(value);
            }
        }
        None
    }
}

/// Reads a big-endian integer of up to eight bytes. `Buf::try_get_int` ignores the sign in some
/// supported versions of `bytes`.
#[inline]
pub(in crate::client) fn signed(bytes: &[u8]) -> i64 {
    let sign = bytes.first().map_or(0, |first| i64::from(first.cast_signed() >> 7));
    bytes.iter().fold(sign, |number, byte| number << 8 | i64::from(*byte))
}
