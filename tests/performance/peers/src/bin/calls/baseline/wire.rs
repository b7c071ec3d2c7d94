//! The primitives of the handwritten code, for flexible versions only.
//!
//! Adjacent fixed-width fields share one bounds check. Each list is allocated once, and strings and
//! bytes are slices of the input. Cursors are copied or passed by value, so they stay in registers.

use bytes::Bytes;

/// A struct that can be decoded and encoded.
pub trait Wire: Sized {
    /// The smallest encoded size, which limits a list's count before anything is allocated.
    const MIN_SIZE: usize;

    fn get(cursor: &mut Cursor<'_>) -> Option<Self>;
    fn size(&self) -> usize;
    fn put<'b>(&self, out: Room<'b>) -> Room<'b>;
}

#[derive(Clone, Copy)]
pub struct Cursor<'a> {
    rest: &'a [u8],
    input: &'a Bytes,
}

impl<'a> Cursor<'a> {
    /// Decodes all of `input`.
    pub fn whole<T: Wire>(input: &'a Bytes) -> Option<T> {
        let mut cursor = Self { rest: input, input };
        T::get(&mut cursor).filter(|_| cursor.rest.is_empty())
    }

    #[inline(always)]
    pub fn array<const N: usize>(&mut self) -> Option<&'a [u8; N]> {
        let (head, rest) = self.rest.split_first_chunk()?;
        self.rest = rest;
        Some(head)
    }

    #[inline(always)]
    fn uvarint(&mut self) -> Option<usize> {
        let (value, rest) = match *self.rest {
            [byte @ ..0x80, ref rest @ ..] => (byte.into(), rest),
            _ => long_uvarint(self.rest)?,
        };
        self.rest = rest;
        Some(value)
    }

    #[inline(always)]
    pub fn nullable_bytes(&mut self) -> Option<Option<Bytes>> {
        let Some(length) = self.uvarint()?.checked_sub(1) else { return Some(None) };
        Some(Some(self.input.slice_ref(self.rest.split_off(..length)?)))
    }

    #[inline(always)]
    pub fn nullable_string(&mut self) -> Option<Option<Bytes>> {
        let is_text = |bytes: &Bytes| bytes.is_ascii() || str::from_utf8(bytes).is_ok();
        self.nullable_bytes().filter(|bytes| bytes.as_ref().is_none_or(is_text))
    }

    #[inline(always)]
    pub fn string(&mut self) -> Option<Bytes> {
        self.nullable_string()?
    }

    #[inline(always)]
    pub fn nullable_list<T: Wire>(&mut self) -> Option<Option<Vec<T>>> {
        let Some(count) = self.uvarint()?.checked_sub(1) else { return Some(None) };
        if count > self.rest.len() / T::MIN_SIZE {
            return None;
        }
        let (mut cursor, mut list) = (*self, Vec::with_capacity(count));
        for _ in 0..count {
            list.push(T::get(&mut cursor)?);
        }
        *self = cursor;
        Some(Some(list))
    }

    #[inline(always)]
    pub fn list<T: Wire>(&mut self) -> Option<Vec<T>> {
        self.nullable_list()?
    }

    #[inline(always)]
    pub fn skip_tags(&mut self) -> Option<()> {
        self.rest = match self.rest {
            [0, rest @ ..] => rest,
            rest => after_tags(rest)?,
        };
        Some(())
    }
}

#[inline(never)]
fn long_uvarint(bytes: &[u8]) -> Option<(usize, &[u8])> {
    let length = bytes.iter().take(5).position(|&byte| byte < 0x80)? + 1;
    let (digits, rest) = bytes.split_at(length);
    Some((digits.iter().rfold(0, |value, digit| value << 7 | usize::from(digit & 0x7f)), rest))
}

#[cold]
fn after_tags(bytes: &[u8]) -> Option<&[u8]> {
    let (count, mut rest) = long_uvarint(bytes)?;
    for _ in 0..count {
        let (_tag, sized) = long_uvarint(rest)?;
        let (size, value) = long_uvarint(sized)?;
        rest = value.get(size..)?;
    }
    Some(rest)
}

/// The `N` bytes at `offset` in a block. The offset is a constant, so nothing is checked at run time.
#[inline(always)]
pub fn at<const N: usize>(block: &[u8], offset: usize) -> [u8; N] {
    block[offset..offset + N].try_into().unwrap()
}

/// The unwritten part of a buffer that the message fits exactly.
pub struct Room<'b>(pub &'b mut [u8]);

impl Room<'_> {
    /// Writes fixed-width fields of `N` bytes in total.
    #[inline(always)]
    pub fn block<const N: usize>(self, fields: &[&[u8]]) -> Self {
        let (block, rest) = self.0.split_first_chunk_mut::<N>().unwrap();
        let mut room = Room(block);
        for field in fields {
            room = room.slice(field);
        }
        Self(rest)
    }

    #[inline(always)]
    fn slice(self, bytes: &[u8]) -> Self {
        let (head, rest) = self.0.split_at_mut(bytes.len());
        head.copy_from_slice(bytes);
        Self(rest)
    }

    #[inline(always)]
    fn uvarint(mut self, mut value: usize) -> Self {
        while value >= 0x80 {
            self = self.slice(&[value as u8 | 0x80]);
            value >>= 7;
        }
        self.slice(&[value as u8])
    }

    #[inline(always)]
    pub fn bytes(self, bytes: Option<&Bytes>) -> Self {
        match bytes {
            Some(bytes) => self.uvarint(bytes.len() + 1).slice(bytes),
            None => self.uvarint(0),
        }
    }

    #[inline(always)]
    pub fn list<T: Wire>(self, list: Option<&Vec<T>>) -> Self {
        let Some(list) = list else { return self.uvarint(0) };
        let mut out = self.uvarint(list.len() + 1);
        for element in list {
            out = element.put(out);
        }
        out
    }

    #[inline(always)]
    pub fn no_tags(self) -> Self {
        self.slice(&[0])
    }
}

#[inline(always)]
fn prefix_size(length: usize) -> usize {
    (length + 1).ilog2() as usize / 7 + 1
}

#[inline(always)]
pub fn bytes_size(bytes: Option<&Bytes>) -> usize {
    bytes.map_or(1, |bytes| prefix_size(bytes.len()) + bytes.len())
}

#[inline(always)]
pub fn list_size<T: Wire>(list: Option<&Vec<T>>) -> usize {
    list.map_or(1, |list| prefix_size(list.len()) + list.iter().map(T::size).sum::<usize>())
}
