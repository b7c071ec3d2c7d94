//! A lightweight cursor for decoding records.
//!
//! The cursor holds only a slice, so that it stays in registers. Its errors carry no location. To
//! locate an error, the caller decodes the record again with a [`Trace`](super::trace::Trace).

use crate::codec::varint;
use crate::debug::Brief;
use crate::error::DecodeErrorKind;

#[derive(Clone, Copy)]
pub(crate) struct Cursor<'a> {
    rest: &'a [u8],
}

impl core::fmt::Debug for Cursor<'_> {
    fn fmt(&self, f: &mut core::fmt::Formatter<'_>) -> core::fmt::Result {
        f.debug_struct("Cursor").field("rest", &Brief(self.rest)).finish()
    }
}

impl<'a> Cursor<'a> {
    #[inline(always)]
    pub(crate) fn new(bytes: &'a [u8]) -> Self {
        Self { rest: bytes }
    }

    #[inline(always)]
    pub(super) fn rest(self) -> &'a [u8] {
        self.rest
    }

    #[inline(always)]
    pub(crate) fn remaining(self) -> usize {
        self.rest.len()
    }

    #[inline(always)]
    pub(super) fn take(&mut self, length: usize) -> Result<&'a [u8], DecodeErrorKind> {
        match self.rest.split_at_checked(length) {
            Some((head, rest)) => {
                self.rest = rest;
                Ok(head)
            }
            None => Err(short(length, self.rest.len())),
        }
    }

    #[inline(always)]
    pub(super) fn array<const N: usize>(&mut self) -> Result<[u8; N], DecodeErrorKind> {
        match self.rest.split_first_chunk() {
            Some((head, rest)) => {
                self.rest = rest;
                Ok(*head)
            }
            None => Err(short(N, self.rest.len())),
        }
    }

    /// Reads a one- or two-byte uvarint. Returns `None` if it is longer, or if fewer than two
    /// bytes remain. That takes one bounds check, and most varints are followed by another field.
    #[inline(always)]
    fn short_uvarint(&mut self) -> Option<u32> {
        let (value, rest) = match *self.rest {
            [a, _, ..] if a < 0x80 => (u32::from(a), self.rest.get(1..)?),
            [a, b, ref rest @ ..] if b < 0x80 => (u32::from(a & 0x7f) | u32::from(b) << 7, rest),
            _ => return None,
        };
        self.rest = rest;
        Some(value)
    }

    /// Consumes the next byte if it equals `byte`.
    #[inline(always)]
    pub(super) fn skip_if(&mut self, byte: u8) -> bool {
        match *self.rest {
            [first, ref rest @ ..] if first == byte => {
                self.rest = rest;
                true
            }
            _ => false,
        }
    }

    #[inline(always)]
    fn uvarint(&mut self) -> Result<u32, DecodeErrorKind> {
        if let Some(value) = self.short_uvarint() {
            return Ok(value);
        }
        let (value, rest) = varint::long_uvarint(self.rest)?;
        self.rest = rest;
        Ok(value)
    }

    /// Reads a zig-zag varint of up to 32 bits.
    #[inline(always)]
    pub(super) fn varint(&mut self) -> Result<i32, DecodeErrorKind> {
        self.uvarint().map(varint::unzigzag32)
    }

    /// Reads a zig-zag varint of up to 64 bits.
    #[inline(always)]
    pub(super) fn varlong(&mut self) -> Result<i64, DecodeErrorKind> {
        if let Some(value) = self.short_uvarint() {
            return Ok(varint::unzigzag32(value).into());
        }
        let (value, rest) = varint::long_uvarlong(self.rest)?;
        self.rest = rest;
        Ok(varint::unzigzag64(value))
    }

    /// Reads bytes with a varint length prefix; -1 means null.
    #[inline(always)]
    pub(super) fn nullable(&mut self) -> Result<Option<&'a [u8]>, DecodeErrorKind> {
        // Zig-zag encoding doubles a length, and makes negative numbers odd.
        match self.uvarint()? {
            zigzag if zigzag & 1 == 0 => self.take((zigzag >> 1) as usize).map(Some),
            1 => Ok(None),
            odd => Err(DecodeErrorKind::NegativeLength { length: varint::unzigzag32(odd) }),
        }
    }

    /// Reads bytes with an int32 length prefix; -1 means null.
    pub(super) fn nullable_int32(&mut self) -> Result<Option<&'a [u8]>, DecodeErrorKind> {
        let length = i32::from_be_bytes(self.array()?);
        match usize::try_from(length) {
            Ok(length) => self.take(length).map(Some),
            Err(_) if length == -1 => Ok(None),
            Err(_) => Err(DecodeErrorKind::NegativeLength { length }),
        }
    }
}

#[cold]
fn short(needed: usize, remaining: usize) -> DecodeErrorKind {
    DecodeErrorKind::UnexpectedEnd { needed, remaining }
}
