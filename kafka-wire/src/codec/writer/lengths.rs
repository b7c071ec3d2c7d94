//! Varints, lengths, and length-prefixed values.

use super::cold::{put_any_length, put_any_str, put_any_uvarint, too_large};
use super::{Target, Writer};
use crate::codec::varint::{uvarint_bytes, uvarint_len, zigzag32, zigzag64};
use crate::error::EncodeError;
use kafka_text::Text;

impl Writer {
    /// Writes an unsigned varint (KIP-482). Each of its one to five bytes holds seven bits, least
    /// significant first, plus a continuation bit.
    #[inline(always)]
    pub fn put_uvarint(&mut self, value: u32) {
        if !self.put_short_uvarint(value as usize) {
            self.with_moved(|writer| put_any_uvarint(writer, value.into()));
        }
    }

    /// Writes a uvarint if it takes at most two bytes and fits in the spare capacity.
    #[inline(always)]
    pub(super) fn put_short_uvarint(&mut self, value: usize) -> bool {
        let [low, ..] = value.to_le_bytes();
        let [high, ..] = (value >> 7).to_le_bytes();
        match value {
            0..0x80 => self.put_in_room(&[low]),
            0x80..0x4000 => self.put_in_room(&[low | 0x80, high]),
            _ => false,
        }
    }

    /// Writes a zig-zag varint, one to five bytes: 0, -1, 1, -2 are `00`, `01`, `02`, `03`.
    #[inline]
    pub fn put_varint(&mut self, value: i32) {
        self.put_uvarint(zigzag32(value));
    }

    /// Writes a zig-zag varlong, one to ten bytes.
    #[inline]
    pub fn put_varlong(&mut self, value: i64) {
        self.with_moved(|writer| put_any_uvarint(writer, zigzag64(value)));
    }

    /// Writes a byte length or array count as an int32, or in flexible versions as the uvarint
    /// `length + 1`.
    ///
    /// # Errors
    /// If `length` is 2^31 or more.
    #[inline(always)]
    pub fn put_length(&mut self, length: usize) -> Result<(), EncodeError> {
        self.put_length_in(length, self.flexible)
    }

    /// Same as [`put_length`](Self::put_length), with `flexible` as an argument. Straight-line code
    /// passes a constant, so that the other branch is optimized out.
    #[inline(always)]
    pub(in crate::codec) fn put_length_in(
        &mut self,
        length: usize,
        flexible: bool,
    ) -> Result<(), EncodeError> {
        if !flexible {
            let Ok(length) = i32::try_from(length) else { return Err(too_large(length)) };
            self.put_array(length.to_be_bytes());
            return Ok(());
        }
        if length < usize::MAX && self.put_short_uvarint(length + 1) {
            return Ok(());
        }
        self.with_moved(|writer| put_any_length(writer, length))
    }

    /// Writes null in place of a length: the int32 -1, or in flexible versions `00`.
    #[inline(always)]
    pub fn put_null(&mut self) {
        match self.flexible {
            true => self.put_array([0]),
            false => self.put_array([0xff; 4]),
        }
    }

    /// Writes a null length prefix if it fits in the spare capacity, and returns whether it did.
    /// `string` selects the prefix for a string, which is an int16 instead of an int32 in
    /// non-flexible versions.
    #[inline(always)]
    pub(in crate::codec) fn put_null_in_room(&mut self, string: bool) -> bool {
        match (self.flexible, string) {
            (true, _) => self.put_in_room(&[0]),
            (false, true) => self.put_in_room(&[0xff; 2]),
            (false, false) => self.put_in_room(&[0xff; 4]),
        }
    }

    /// Writes a byte length or array count if it is below 127 and fits in the spare capacity.
    #[inline(always)]
    pub(in crate::codec) fn put_short_length(&mut self, length: usize) -> bool {
        let [low, ..] = length.to_le_bytes();
        match self.flexible {
            _ if length >= 0x7f => false,
            true => self.put_in_room(&[low + 1]),
            false => self.put_in_room(&u32::from(low).to_be_bytes()),
        }
    }

    /// Writes a length-prefixed byte string if it has at most 126 bytes and fits in the spare
    /// capacity. `OLD` is the prefix size in non-flexible versions: 2 or 4.
    #[inline(always)]
    pub(in crate::codec) fn put_short<const OLD: usize>(
        &mut self,
        bytes: &[u8],
        flexible: bool,
    ) -> bool {
        // A length up to 126 fits in the prefix's last byte.
        let [length, ..] = bytes.len().to_le_bytes();
        match (flexible, OLD) {
            _ if bytes.len() >= 0x7f => false,
            (true, _) => self.buf.append_prefixed([length + 1], bytes),
            (false, 2) => self.buf.append_prefixed(u16::from(length).to_be_bytes(), bytes),
            (false, _) => self.buf.append_prefixed(u32::from(length).to_be_bytes(), bytes),
        }
    }

    /// Writes a length-prefixed UTF-8 string. The prefix is an int16, or in flexible versions a
    /// uvarint of the length plus 1.
    ///
    /// # Errors
    /// If `text` is longer than 32767 bytes.
    #[inline(always)]
    pub fn put_str(&mut self, text: &str) -> Result<(), EncodeError> {
        self.put_str_in(text, self.flexible)
    }

    #[inline(always)]
    pub(in crate::codec) fn put_str_in(
        &mut self,
        text: &str,
        flexible: bool,
    ) -> Result<(), EncodeError> {
        if self.put_str_in_room(text, flexible) {
            return Ok(());
        }
        self.with_moved(|writer| put_any_str(writer, text))
    }

    /// Fast path of [`put_str_in`](Self::put_str_in), for a short string that fits in the spare
    /// capacity.
    #[inline(always)]
    pub(in crate::codec) fn put_str_in_room(&mut self, text: &str, flexible: bool) -> bool {
        self.put_short::<2>(text.as_bytes(), flexible)
    }

    /// Same as [`put_str_in`](Self::put_str_in), for a `Text`. An inline string is written with a
    /// fixed-size copy, which takes two instructions instead of a `memcpy` call. The copy may go
    /// past the end of the string; the next field overwrites those extra bytes.
    #[inline(always)]
    pub(in crate::codec) fn put_text_in(
        &mut self,
        text: &Text,
        flexible: bool,
    ) -> Result<(), EncodeError> {
        if self.put_text_in_room(text, flexible) {
            return Ok(());
        }
        self.put_str_in(text.as_str(), flexible)
    }

    /// Fast path of [`put_text_in`](Self::put_text_in), for an inline string that fits in the spare
    /// capacity.
    #[inline(always)]
    pub(in crate::codec) fn put_text_in_room(&mut self, text: &Text, flexible: bool) -> bool {
        match flexible {
            true => text.append_inline(&mut self.buf, |length| [length + 1]),
            false => text.append_inline(&mut self.buf, |length| [0, length]),
        }
    }

    /// Writes null in place of a string: the int16 -1, or in flexible versions `00`.
    #[inline(always)]
    pub fn put_null_str(&mut self) {
        match self.flexible {
            true => self.put_array([0]),
            false => self.put_array([0xff; 2]),
        }
    }

    /// Writes the output of `write`, prefixed with its size as a uvarint, like a tagged field's
    /// value.
    ///
    /// # Errors
    /// Returns any error from `write`.
    pub fn put_sized(
        &mut self,
        write: impl FnOnce(&mut Self) -> Result<(), EncodeError>,
    ) -> Result<(), EncodeError> {
        let size = self.begin_sized();
        write(self)?;
        self.end_sized(size)
    }

    /// Reserves one byte for a size, which [`end_sized`](Self::end_sized) fills in.
    #[inline(always)]
    pub(in crate::codec) fn begin_sized(&mut self) -> (usize, usize) {
        self.put_array([0]);
        self.place()
    }

    /// Returns the current position in the buffer and in the whole output, for `end_sized`.
    #[inline(always)]
    pub(in crate::codec) fn place(&self) -> (usize, usize) {
        (self.buf.len(), self.written())
    }

    /// Fills in the reserved size, shifting the value if its size needs more than one byte.
    #[inline(always)]
    pub(in crate::codec) fn end_sized(
        &mut self,
        (start, before): (usize, usize),
    ) -> Result<(), EncodeError> {
        self.end_counted(start, self.written().wrapping_sub(before))
    }

    /// Replaces the reserved byte before `start` with the uvarint `count`, shifting the later
    /// bytes if needed.
    #[inline(always)]
    pub(in crate::codec) fn end_counted(
        &mut self,
        start: usize,
        count: usize,
    ) -> Result<(), EncodeError> {
        let [low, ..] = count.to_le_bytes();
        if count < 0x80 {
            // A counting writer may have cleared its buffer. That is harmless, because its contents
            // are never read.
            if let Some(place) = self.buf.get_mut(start.wrapping_sub(1)) {
                *place = low;
            }
            return Ok(());
        }
        self.insert_count(start, count)
    }

    /// Replaces the reserved byte before `start` with `count` as a multi-byte uvarint,
    /// shifting the later bytes. The common two-byte case has a fast path that saves two calls.
    #[inline(never)]
    fn insert_count(&mut self, start: usize, count: usize) -> Result<(), EncodeError> {
        if count >= 0x4000 || !matches!(self.target, Target::Buffer) || !self.put_in_room(&[0]) {
            return self.insert_any_count(start, count);
        }
        let [low, high, ..] = count.to_le_bytes();
        let end = self.buf.len() - 1;
        self.buf.copy_within(start..end, start + 1);
        self.patch(start - 1, &[low | 0x80, high << 1 | low >> 7]);
        Ok(())
    }

    #[cold]
    #[inline(never)]
    fn insert_any_count(&mut self, start: usize, count: usize) -> Result<(), EncodeError> {
        let Ok(count) = i32::try_from(count) else { return Err(too_large(count)) };
        let count = count.cast_unsigned();
        let more = uvarint_len(count) - 1;
        if let Some(counted) = self.counted() {
            *counted += more;
            return Ok(());
        }
        let end = self.buf.len();
        self.put_slice([0; 4].get(..more).unwrap_or_default());
        self.buf.copy_within(start..end, start + more);
        if let Target::Segments(segments) = &mut self.target {
            for (at, _) in segments.shared.iter_mut().rev().take_while(|(at, _)| *at >= start) {
                *at += more;
            }
        }
        let (bytes, length) = uvarint_bytes(count.into());
        self.patch(start - 1, bytes.get(..length).unwrap_or_default());
        Ok(())
    }
}
