//! Creates and finishes writers.

use alloc::vec::Vec;
use core::mem::{self, ManuallyDrop};

use bytes::Bytes;
use kafka_text::{Buffer, lend};

use super::{COUNTED_ROOM, Segments, Target, Writer};
use crate::error::EncodeError;

impl Writer {
    /// Calls `write` with a writer that appends to `buf`.
    ///
    /// # Errors
    /// Returns any error from `write`, leaving `buf` unchanged. If `write` panics, `buf` is left
    /// empty.
    #[inline(always)]
    pub fn append(
        buf: &mut Vec<u8>,
        write: impl FnOnce(&mut Self) -> Result<(), EncodeError>,
    ) -> Result<(), EncodeError> {
        lend(buf, |buf| {
            let mut writer = Self::over(buf, Target::Buffer);
            let result = write(&mut writer);
            (writer.buf.take(), result)
        })
    }

    /// Returns the number of bytes that `write` writes, without keeping them. Uses a 1 KiB scratch
    /// buffer.
    ///
    /// # Errors
    /// Returns any error from `write`.
    pub fn count(
        write: impl FnOnce(&mut Self) -> Result<(), EncodeError>,
    ) -> Result<usize, EncodeError> {
        let mut writer = Self::over(Vec::with_capacity(COUNTED_ROOM).into(), Target::Counter(0));
        let result = write(&mut writer);
        let written = writer.written();
        drop(writer.buf.into_vec());
        result.map(|()| written)
    }

    /// Creates an empty writer without allocating.
    pub(crate) const fn empty() -> Self {
        Self { buf: Buffer::new(), target: Target::Buffer, version: 0, flexible: false }
    }

    /// Switches to segment mode, which keeps large `Bytes` values by reference.
    #[inline(always)]
    pub(crate) fn keep_segments(&mut self) {
        if !matches!(self.target, Target::Segments(_)) {
            self.target = Target::Segments(ManuallyDrop::default());
        }
    }

    /// Frees the buffer and the segments, leaving an empty writer.
    #[inline(never)]
    pub(crate) fn free(&mut self) {
        let Self { buf, target, .. } = mem::replace(self, Self::empty());
        drop(buf.into_vec());
        if let Target::Segments(segments) = target {
            drop(ManuallyDrop::into_inner(segments));
        }
    }

    /// A writer that appends to `buf`.
    #[inline(always)]
    pub(crate) fn over_memory(buf: Buffer) -> Self {
        Self::over(buf, Target::Buffer)
    }

    /// Takes the buffer.
    #[inline(always)]
    pub(crate) fn take_buffer(&mut self) -> Buffer {
        self.buf.take()
    }

    #[inline(always)]
    fn over(buf: Buffer, target: Target) -> Self {
        Self { buf, target, version: 0, flexible: false }
    }
}

/// Operations on a writer that is reused, such as the one in a `SendBuffer`.
impl Writer {
    /// The zero-copy segments, if any were written.
    #[inline(always)]
    pub(crate) fn shared(&self) -> Option<&Segments> {
        match &self.target {
            Target::Segments(segments) => Some(segments),
            Target::Buffer | Target::Counter(_) => None,
        }
    }

    #[inline(always)]
    pub(crate) fn shared_mut(&mut self) -> Option<&mut Segments> {
        match &mut self.target {
            Target::Segments(segments) => Some(segments),
            Target::Buffer | Target::Counter(_) => None,
        }
    }

    /// The buffer's contents in `start..end`, excluding zero-copy segments.
    #[inline(always)]
    pub(crate) fn between(&self, start: usize, end: usize) -> &[u8] {
        self.buf.get(start..end).unwrap_or_default()
    }

    /// Truncates the buffer to `at` bytes, and drops the zero-copy segments after that position. A
    /// segment at exactly `at` is kept. It must belong to an earlier frame, because a new frame
    /// starts with its size prefix and never with a segment.
    #[cold]
    pub(crate) fn rewind(&mut self, at: usize) {
        self.buf.truncate(at);
        let Some(segments) = self.shared_mut() else { return };
        while let Some((_, bytes)) = segments.shared.pop_if(|(position, _)| *position > at) {
            segments.length -= bytes.len();
        }
    }

    /// Removes the first `bytes` bytes of the buffer and the first `count` zero-copy segments,
    /// which must be empty. This shifts all positions.
    pub(crate) fn remove_front(&mut self, bytes: usize, count: usize) {
        self.buf.with_vec(|buf| drop(buf.drain(..bytes)));
        let Some(segments) = self.shared_mut() else { return };
        segments.shared.drain(..count);
        for (position, _) in &mut segments.shared {
            *position -= bytes;
        }
    }

    /// Frees excess capacity of the buffer and of the segment list. Each may keep `kept` bytes.
    pub(crate) fn shrink(&mut self, kept: usize) {
        fn shrink_vec<T>(items: &mut Vec<T>, kept: usize) {
            // A steady queue must not reallocate. Its length doubles between compactions, and `Vec`
            // may reserve twice that.
            items.shrink_to(items.len().saturating_mul(4).max(kept / size_of::<T>()));
        }

        self.buf.with_vec(|buf| shrink_vec(buf, kept));
        if let Some(segments) = self.shared_mut() {
            shrink_vec(&mut segments.shared, kept);
        }
    }

    /// Clears the output, keeping at most `max_capacity` bytes of capacity.
    #[inline(always)]
    pub(crate) fn clear(&mut self, max_capacity: usize) {
        self.buf.truncate(0);
        let shared = self.shared().is_some_and(|segments| !segments.shared.is_empty());
        if shared || self.buf.capacity() > max_capacity {
            self.release(max_capacity);
        }
    }

    #[cold]
    fn release(&mut self, max_capacity: usize) {
        if self.buf.capacity() > max_capacity {
            self.buf.with_vec(|buf| buf.shrink_to(max_capacity));
        }
        if let Some(segments) = self.shared_mut() {
            segments.length = 0;
            segments.shared.clear();
            segments.shared.shrink_to(max_capacity / size_of::<(usize, Bytes)>());
        }
    }
}
