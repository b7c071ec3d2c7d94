//! Reads owned strings.

use kafka_text::{INLINE, Text};

use super::Reader;
use crate::error::DecodeError;

/// The heap overhead of a reference-counted string in bytes: the two counters of its `Arc`, plus
/// padding.
const COUNTS: usize = 3 * size_of::<usize>();

impl Reader<'_> {
    /// Reads a non-nullable string. `flexible` must equal `self.is_flexible()`; it is passed as an
    /// argument to allow constant folding.
    #[inline(always)]
    pub(in crate::codec) fn text(&mut self, flexible: bool) -> Result<Text, DecodeError> {
        if let Some(text) = self.usual_text(flexible) {
            return Ok(text);
        }
        self.with_copy(Self::any_text)
    }

    /// Same as [`text`](Self::text), for a string that can be null.
    #[inline(always)]
    pub(in crate::codec) fn nullable_text(
        &mut self,
        flexible: bool,
    ) -> Result<Option<Text>, DecodeError> {
        if let (true, [0, rest @ ..]) | (false, [0xff, 0xff, rest @ ..]) = (flexible, self.rest) {
            self.rest = rest;
            return Ok(None);
        }
        if let Some(text) = self.usual_text(flexible) {
            return Ok(Some(text));
        }
        // Without the `match`, LLVM merges all cases with conditional moves, which the usual
        // case then pays for.
        match self.with_copy(Self::any_nullable_text)? {
            Some(text) => Ok(Some(text)),
            None => Ok(None),
        }
    }

    /// Fast path for reading a valid, non-null string. In a flexible version, the length prefix
    /// must be a single byte. For any other input, returns `None` without advancing or charging
    /// memory.
    #[inline(always)]
    fn usual_text(&mut self, flexible: bool) -> Option<Text> {
        let (length, rest) = match (flexible, self.rest) {
            // Null wraps to a length that fails every test below.
            (true, [length, rest @ ..]) => (usize::from(*length).wrapping_sub(1), rest),
            (false, [high, low, rest @ ..]) => (u16::from_be_bytes([*high, *low]).into(), rest),
            _ => return None,
        };
        if length == 0 {
            self.rest = rest;
            return Some(Text::new());
        }
        // Advance separately in each branch, because LLVM can drop the bounds check in this one.
        if let Some(text) = Text::from_ascii_prefix(rest, length) {
            self.rest = rest.get(length..).unwrap_or_default();
            return Some(text);
        }
        let longest = if flexible { 0x7e } else { 0x7fff };
        let (bytes, rest) = rest.split_at_checked(length).filter(|_| length <= longest)?;
        let memory = self.memory.checked_sub(memory_of(length))?;
        let text = Text::from_utf8(bytes)?;
        (self.rest, self.memory) = (rest, memory);
        Some(text)
    }

    #[cold]
    #[inline(never)]
    fn any_text(&mut self) -> Result<Text, DecodeError> {
        let before = self.remaining();
        self.any_nullable_text()?.ok_or_else(|| self.null_since(before))
    }

    #[cold]
    #[inline(never)]
    fn any_nullable_text(&mut self) -> Result<Option<Text>, DecodeError> {
        let Some(text) = self.nullable_str()? else { return Ok(None) };
        self.reserve(memory_of(text.len()))?;
        Ok(Some(text.into()))
    }
}

/// The heap bytes that a string of `length` bytes needs; 0 if it is stored inline.
#[inline(always)]
fn memory_of(length: usize) -> usize {
    if length > INLINE { length + COUNTS } else { 0 }
}
