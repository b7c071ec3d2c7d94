//! The fast path for a typical record: it has a value and no headers, its varints are short, and it
//! is not the first of its batch.

use super::RecordBatchBuilder;
use crate::codec::varint::zigzag64;
use crate::records::record::{Record, Repr};

/// The most that is written before the value, excluding the key: the length, the attributes, a
/// word of varints, and the word with the value's length.
const HEAD: usize = 3 + 1 + 8 + 8;

impl RecordBatchBuilder {
    /// Appends a typical record. Returns `None`, having changed only spare space, if the record
    /// needs the general path. That includes every invalid record, and growing the buffer.
    #[inline(always)]
    pub(super) fn put_usual(&mut self, record: &Record<'_>) -> Option<()> {
        let (Repr::Wire { count: 0, .. } | Repr::List([])) = record.headers.0 else { return None };
        let value = record.value?;
        if self.count == 0 || self.options.magic < 2 || self.options.control {
            return None;
        }
        match record.key {
            None => self.put_without_key(record.offset, record.timestamp, value),
            Some(key) => self.put_with_key(record.offset, record.timestamp, key, value),
        }
    }

    // Each case is compiled separately, because LLVM runs out of registers if it must track both.

    #[inline(never)]
    fn put_without_key(&mut self, offset: i64, timestamp: i64, value: &[u8]) -> Option<()> {
        self.put_fields(offset, timestamp, None, value)
    }

    #[inline(never)]
    fn put_with_key(
        &mut self,
        offset: i64,
        timestamp: i64,
        key: &[u8],
        value: &[u8],
    ) -> Option<()> {
        self.put_fields(offset, timestamp, Some(key), value)
    }

    #[inline(always)]
    fn put_fields(
        &mut self,
        offset: i64,
        timestamp: i64,
        key: Option<&[u8]>,
        value: &[u8],
    ) -> Option<()> {
        let offset_delta = offset.checked_sub(self.options.base_offset)?;
        if offset_delta <= self.last_offset_delta.into() || timestamp < -1 {
            return None;
        }
        let varints = key
            .map_or(Some(Packed::NULL), |key| Packed::length(key.len()))?
            .prepend(offset_delta.cast_unsigned() << 1)?
            .prepend(zigzag64(timestamp.checked_sub(self.base_timestamp)?))?;
        let value_length = Packed::length(value.len())?;
        let key = key.unwrap_or_default();
        // The attributes and the header count take one byte each.
        let body = 2 + varints.size + key.len() + value_length.size + value.len();
        let length = Packed::length(body)?;

        let spare = self.buf.get_mut(self.at..)?;
        // Checking `HEAD` lets LLVM drop the bounds checks up to the key.
        if varints.size > size_of::<u64>() || spare.len() < HEAD {
            return None;
        }
        // The padding after the length provides the attributes byte.
        let spare = length.put(spare)?.get_mut(1..)?;
        let (key_out, spare) = varints.put(spare)?.split_at_mut_checked(key.len())?;
        let (value_out, spare) = value_length.put(spare)?.split_at_mut_checked(value.len())?;
        *spare.first_mut()? = 0;

        self.at += length.size + body;
        self.count += 1;
        #[allow(clippy::cast_possible_truncation, reason = "`prepend` has checked the range")]
        let offset_delta = offset_delta as i32;
        self.last_offset_delta = offset_delta;
        self.max_timestamp = self.max_timestamp.max(timestamp);
        // The copies come last, so that few values must survive the calls.
        key_out.copy_from_slice(key);
        value_out.copy_from_slice(value);
        Some(())
    }
}

/// Adjacent uvarints in one little-endian word, padded with zeros. They are added back to front, so
/// that every shift is by a constant.
#[derive(Clone, Copy)]
struct Packed {
    word: u64,
    /// The size in bytes. If it exceeds 8, `word` has lost the last bytes.
    size: usize,
}

impl Packed {
    /// The varint -1.
    const NULL: Self = Self { word: 1, size: 1 };

    /// The zig-zag varint of a length.
    #[inline(always)]
    fn length(length: usize) -> Option<Self> {
        Self { word: 0, size: 0 }.prepend((length as u64) << 1)
    }

    /// Puts `value` before the other uvarints. Returns `None` if it needs more than three bytes.
    #[inline(always)]
    fn prepend(self, value: u64) -> Option<Self> {
        // Adding its upper bits to a number shifts them left, which frees a continuation bit.
        let two = || value + (value & !0x7f) + 0x80;
        match value {
            0..0x80 => Some(self.shifted(value, 1)),
            0x80..0x4000 => Some(self.shifted(two(), 2)),
            0x4000..0x20_0000 => Some(self.shifted(two() + (two() & !0x7fff) + 0x8000, 3)),
            _ => None,
        }
    }

    #[inline(always)]
    fn shifted(self, bytes: u64, size: usize) -> Self {
        Self { word: self.word << (8 * size) | bytes, size: self.size + size }
    }

    /// Writes the whole word, and returns the spare space after the uvarints.
    #[inline(always)]
    fn put(self, spare: &mut [u8]) -> Option<&mut [u8]> {
        *spare.first_chunk_mut()? = self.word.to_le_bytes();
        spare.get_mut(self.size..)
    }
}
