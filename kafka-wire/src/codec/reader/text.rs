//! Owned text.

use kafka_text::{INLINE, Text};

use super::Reader;
use super::errors::over_limit;
use super::lengths::any_text;
use crate::error::DecodeError;

/// The memory that a shared text takes beside its bytes: two reference counts, and padding.
const COUNTS: usize = 3 * size_of::<usize>();

impl Reader<'_> {
    /// Reads the text after a string's length, which began when `before` bytes remained.
    #[inline(always)]
    pub(in crate::codec) fn text_of(
        &mut self,
        length: usize,
        before: usize,
    ) -> Result<Text, DecodeError> {
        match self.try_text(length) {
            Some(text) => Ok(text),
            None => Err(wrong_text(self.clone(), length, before)),
        }
    }

    /// Reads `length` bytes of UTF-8 and charges their memory. If that fails, it reads and charges nothing.
    /// Only the code for short ASCII is inlined.
    #[inline(always)]
    fn try_text(&mut self, length: usize) -> Option<Text> {
        if length == 0 {
            return Some(Text::new());
        }
        // Each path advances by itself: here LLVM knows that the bytes suffice.
        if let Some(text) = Text::from_ascii_prefix(self.rest, length) {
            self.rest = self.rest.get(length..).unwrap_or_default();
            return Some(text);
        }
        let (bytes, rest) = self.rest.split_at_checked(length)?;
        let memory = match length {
            ..=INLINE => self.memory,
            _ => self.memory.checked_sub(length + COUNTS)?,
        };
        let text = Text::from_utf8(bytes)?;
        (self.rest, self.memory) = (rest, memory);
        Some(text)
    }
}

/// The reason why [`Reader::try_text`] has failed.
#[cold]
#[inline(never)]
fn wrong_text(reader: Reader<'_>, length: usize, before: usize) -> DecodeError {
    match any_text(reader.rest, length, before, reader.end) {
        Ok(_) => over_limit(length + COUNTS, reader.memory, reader.limit, reader.offset() + length),
        Err(error) => error,
    }
}
