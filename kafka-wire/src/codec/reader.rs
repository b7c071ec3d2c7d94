//! The cursor for decoding.

use bytes::Bytes;
use core::fmt;

use crate::debug::Length;
use crate::error::{DecodeError, DecodeErrorKind};
use crate::options::{DecodeOptions, Flags};

mod errors;
mod lengths;
mod macro_support;
mod tags;
mod text;

use errors::{over_limit, short};
pub(crate) use tags::Known;
#[cfg(any(feature = "inspect", feature = "gateway"))]
pub(crate) use tags::Tags;

/// A cursor from which a [`Codec`](crate::Codec) reads a slice of bytes, front to back.
///
/// The reader tracks the message version and whether it is flexible. If the input is a [`Bytes`],
/// it returns zero-copy slices. Every read is bounds-checked; after a failed read, the position
/// within the input is unspecified.
#[derive(Clone)]
pub struct Reader<'de> {
    rest: &'de [u8],
    /// The offset of the end of `rest` from the start of the input.
    end: usize,
    shared: Option<&'de Bytes>,
    /// Bytes of memory that may still be reserved.
    memory: usize,
    /// The initial memory budget, reported in errors. Saturates at `u32::MAX`.
    limit: u32,
    version: i16,
    flexible: bool,
    flags: Flags,
}

/// The `Debug` output omits the bytes, which may contain a secret.
impl fmt::Debug for Reader<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Reader")
            .field("remaining", &Length(self.rest.len()))
            .field("offset", &self.offset())
            .field("version", &self.version)
            .field("flexible", &self.flexible)
            .field("memory", &self.memory)
            .finish_non_exhaustive()
    }
}

impl<'de> Reader<'de> {
    /// Creates a cursor over a plain slice. Owned values are copied out of it.
    #[must_use]
    pub fn new(bytes: &'de [u8], options: &DecodeOptions) -> Self {
        let memory = options.memory_limit(bytes.len());
        Self {
            rest: bytes,
            end: bytes.len(),
            shared: None,
            memory,
            limit: memory.try_into().unwrap_or(u32::MAX),
            version: 0,
            flexible: false,
            flags: options.flags,
        }
    }

    /// Creates a cursor over `bytes` that returns zero-copy slices of them.
    #[must_use]
    pub fn shared(bytes: &'de Bytes, options: &DecodeOptions) -> Self {
        Self { shared: Some(bytes), ..Self::new(bytes, options) }
    }

    /// Sets the message version. If `flexible` is true, the reader expects compact lengths and tag
    /// sections.
    #[must_use]
    pub fn at_version(self, version: i16, flexible: bool) -> Self {
        Self { version, flexible, ..self }
    }

    /// Changes the version.
    #[inline]
    pub fn set_version(&mut self, version: i16, flexible: bool) {
        self.version = version;
        self.flexible = flexible;
    }

    /// The message version being decoded.
    #[must_use]
    #[inline]
    pub fn version(&self) -> i16 {
        self.version
    }

    /// Whether lengths are compact and structs end with a tag section.
    #[must_use]
    #[inline]
    pub fn is_flexible(&self) -> bool {
        self.flexible
    }

    /// Whether misplaced tags are kept as unknown tagged fields instead of causing an error. A tag
    /// is misplaced if the schema defines it, but not for the version being decoded.
    #[must_use]
    #[inline]
    pub fn keeps_misplaced_tags(&self) -> bool {
        self.flags.has(Flags::KEEP_MISPLACED_TAGS)
    }

    /// The number of remaining bytes.
    #[must_use]
    #[inline]
    pub fn remaining(&self) -> usize {
        self.rest.len()
    }

    /// Returns the remaining bytes without consuming them.
    #[must_use]
    #[inline]
    pub fn peek(&self) -> &'de [u8] {
        self.rest
    }

    /// The offset from the start of the input.
    #[must_use]
    #[inline]
    pub fn offset(&self) -> usize {
        self.end - self.rest.len()
    }

    /// Creates an error at this offset.
    #[cold]
    #[must_use]
    pub fn error(&self, kind: DecodeErrorKind) -> DecodeError {
        DecodeError::new(kind, self.offset())
    }

    /// Takes the next `length` bytes.
    ///
    /// # Errors
    /// If fewer bytes remain.
    #[inline(always)]
    pub fn take(&mut self, length: usize) -> Result<&'de [u8], DecodeError> {
        match self.rest.split_at_checked(length) {
            Some((head, rest)) => {
                self.rest = rest;
                Ok(head)
            }
            None => Err(short(length, self.rest.len(), self.end)),
        }
    }

    /// Takes the next `N` bytes.
    ///
    /// # Errors
    /// If fewer bytes remain.
    #[inline(always)]
    pub fn take_array<const N: usize>(&mut self) -> Result<[u8; N], DecodeError> {
        match self.rest.split_first_chunk::<N>() {
            Some((head, rest)) => {
                self.rest = rest;
                Ok(*head)
            }
            None => Err(short(N, self.rest.len(), self.end)),
        }
    }

    /// Converts `part`, a slice of the input, to `Bytes`. This is zero-copy if the input is shared.
    ///
    /// # Errors
    /// If a copy exceeds the memory limit.
    ///
    /// # Panics
    /// If the input is shared and `part` lies outside it.
    #[inline(always)]
    pub fn share(&mut self, part: &'de [u8]) -> Result<Bytes, DecodeError> {
        match self.shared {
            Some(_) if part.is_empty() => Ok(Bytes::new()),
            // Same as `slice_ref`, which cannot be inlined and checks the bounds twice.
            Some(whole) => {
                let start = part.as_ptr().addr().wrapping_sub(whole.as_ptr().addr());
                Ok(whole.slice(start..start.wrapping_add(part.len())))
            }
            None => {
                self.reserve(part.len())?;
                Ok(Bytes::copy_from_slice(part))
            }
        }
    }

    /// Charges `bytes` against the memory limit. Call this before allocating.
    ///
    /// # Errors
    /// If the memory limit would be exceeded.
    #[inline(always)]
    pub fn reserve(&mut self, bytes: usize) -> Result<(), DecodeError> {
        match self.try_reserve(bytes) {
            true => Ok(()),
            false => Err(over_limit(bytes, self.memory, self.limit, self.offset())),
        }
    }

    /// Returns a sub-reader over the next `length` bytes, and advances this reader past them.
    /// Afterwards, pass the sub-reader to [`rejoin`](Self::rejoin), so that its allocations count
    /// against this reader's memory limit.
    ///
    /// Rejoin each sub-reader before you use this reader again, even to create another sub-reader.
    /// `rejoin` replaces this reader's memory budget with the sub-reader's, so any other
    /// allocations in between would not count.
    ///
    /// # Errors
    /// If fewer bytes remain.
    #[inline]
    pub fn sub(&mut self, length: usize) -> Result<Self, DecodeError> {
        let part = self.take(length)?;
        Ok(self.part(part))
    }

    /// Returns a cursor over `part`, which must be the bytes just consumed.
    pub(crate) fn part(&self, part: &'de [u8]) -> Self {
        Self { rest: part, end: self.offset(), ..self.clone() }
    }

    /// Finishes a cursor created by [`sub`](Self::sub), and checks that it was fully consumed.
    ///
    /// # Errors
    /// If `part` has unread bytes.
    #[inline]
    pub fn rejoin(&mut self, part: &Self) -> Result<(), DecodeError> {
        self.memory = part.memory;
        part.finish()
    }

    /// Checks that all bytes were read.
    ///
    /// # Errors
    /// If bytes remain.
    #[inline]
    pub fn finish(&self) -> Result<(), DecodeError> {
        match self.rest.len() {
            0 => Ok(()),
            remaining => Err(self.error(DecodeErrorKind::TrailingBytes { remaining })),
        }
    }

    #[inline(always)]
    fn take_from(&mut self, length: usize, before: usize) -> Result<&'de [u8], DecodeError> {
        match self.rest.split_at_checked(length) {
            Some((head, rest)) => {
                self.rest = rest;
                Ok(head)
            }
            None => Err(DecodeError::new(
                DecodeErrorKind::UnexpectedEnd { needed: length, remaining: self.rest.len() },
                self.end - before,
            )),
        }
    }
}

impl<'de> Reader<'de> {
    /// The remaining memory budget in bytes.
    #[cfg(any(feature = "inspect", feature = "server"))]
    pub(crate) fn memory(&self) -> usize {
        self.memory
    }

    /// Refunds `bytes` to the memory budget.
    #[cfg(feature = "inspect")]
    pub(crate) fn refund(&mut self, bytes: usize) {
        self.memory = self.memory.saturating_add(bytes);
    }

    /// Same as [`reserve`](Self::reserve), but returns `false` instead of an error.
    #[inline(always)]
    pub(super) fn try_reserve(&mut self, bytes: usize) -> bool {
        let Some(memory) = self.memory.checked_sub(bytes) else { return false };
        self.memory = memory;
        true
    }

    /// Raises the memory limit for a message whose values are much larger than their bytes, but not
    /// beyond `most` bytes. Does nothing if the limit is explicit or already raised.
    #[inline]
    pub(crate) fn raise_limit(&mut self, most: usize) {
        const FACTOR: u32 = 8;
        if self.flags.has(Flags::DEFAULT_LIMIT) {
            self.flags = self.flags.with(Flags::DEFAULT_LIMIT, false);
            self.memory = self.memory.saturating_mul(FACTOR as usize).min(most).max(self.memory);
            let most = most.try_into().unwrap_or(u32::MAX);
            self.limit = self.limit.saturating_mul(FACTOR).min(most).max(self.limit);
        }
    }

    /// Calls `read` with a [raised limit](Self::raise_limit). Afterwards, what `read` has used counts
    /// against the original limit.
    #[inline(always)]
    pub(super) fn with_raised_limit<R>(&mut self, read: impl FnOnce(&mut Self) -> R) -> R {
        let (memory, limit, flags) = (self.memory, self.limit, self.flags);
        self.raise_limit(usize::MAX);
        let raised = self.memory;
        let result = read(self);
        let used = raised.saturating_sub(self.memory);
        (self.memory, self.limit, self.flags) = (memory.saturating_sub(used), limit, flags);
        result
    }

    /// The backing buffer, if the input is shared.
    pub(crate) fn whole(&self) -> Option<&'de Bytes> {
        self.shared
    }

    pub(crate) fn with_shared(self, shared: Option<&'de Bytes>) -> Self {
        Self { shared, ..self }
    }

    /// Advances the cursor to `rest`, a suffix of the remaining input.
    #[inline(always)]
    pub(crate) fn set_rest(&mut self, rest: &'de [u8]) {
        self.rest = rest;
    }

    /// Calls `read` with a copy of the reader, and then copies the new position and memory budget
    /// back. Use this for calls that are not inlined: the address of `self` is never taken, so it
    /// can stay in registers. On error, `self` does not advance.
    #[inline(always)]
    pub(crate) fn with_copy<T>(
        &mut self,
        read: impl FnOnce(&mut Self) -> Result<T, DecodeError>,
    ) -> Result<T, DecodeError> {
        let mut copy = self.clone();
        let value = read(&mut copy)?;
        self.restore(&copy);
        Ok(value)
    }

    /// Calls a hand-written codec and then restores the version, which the codec may have changed
    /// to read an embedded message.
    #[inline(always)]
    pub(super) fn keeping_version<R>(&mut self, read: impl FnOnce(&mut Self) -> R) -> R {
        let version = self.version;
        let flexible = self.flexible;
        let result = read(self);
        self.set_version(version, flexible);
        result
    }

    /// Copies the position and memory budget from `other`, a clone of this reader. The version is
    /// deliberately not copied, so that the compiler knows that the version of `self` is unchanged.
    #[inline(always)]
    pub(crate) fn restore(&mut self, other: &Self) {
        self.rest = other.rest;
        self.memory = other.memory;
    }

    /// Restricts the reader to `part`, which must be the bytes just consumed. Pass the result to
    /// [`leave`](Self::leave) to resume reading after `part`.
    #[inline]
    pub(crate) fn enter(&mut self, part: &'de [u8]) -> Outer<'de> {
        let outer = Outer { rest: self.rest, end: self.end };
        self.end = self.offset();
        self.rest = part;
        outer
    }

    /// Undoes [`enter`](Self::enter). Fails if the entered slice was not fully consumed.
    #[inline]
    pub(crate) fn leave(&mut self, outer: Outer<'de>) -> Result<(), DecodeError> {
        self.finish()?;
        self.rest = outer.rest;
        self.end = outer.end;
        Ok(())
    }

    /// Refunds the memory charged since the snapshot `before` was taken.
    ///
    /// The refund is capped at 16 bytes per input byte consumed. Without the cap, a short input
    /// could trigger large allocations repeatedly and never reach the memory limit.
    pub(crate) fn restore_memory(&mut self, before: &Self) {
        let read = before.rest.len().saturating_sub(self.rest.len());
        let back = before.memory.saturating_sub(self.memory).min(read.saturating_mul(16));
        self.memory = self.memory.saturating_add(back);
    }
}

/// The cursor position saved by `Reader::enter` and restored by `Reader::leave`.
#[derive(Debug)]
pub(crate) struct Outer<'de> {
    rest: &'de [u8],
    end: usize,
}
