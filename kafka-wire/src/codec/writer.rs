//! The cursor for encoding into a buffer, a counter, or segments.

use alloc::boxed::Box;
use core::fmt;
use core::mem::ManuallyDrop;

use bytes::Bytes;
use kafka_text::{Buffer, Text};

mod cold;
mod entry;
mod lengths;
mod macro_support;
mod output;
mod scratch;
mod segments;
mod unwind;

pub(crate) use segments::Segments;

use cold::grow;
pub(in crate::codec) use cold::put_any_length;
pub(in crate::codec) use unwind::free_on_panic;

use super::BlockMut;
use crate::debug::Length;

/// A segment writer keeps a reference to a `Bytes` value of at least this size, instead of copying
/// it.
const LONG: usize = 1024;

/// The minimum spare capacity after the buffer grows, in bytes. It keeps the few fields after a
/// large value from doubling the buffer.
const SPARE_CAPACITY: usize = 128;

/// The size of a counting writer's scratch buffer. When the buffer is full, its length is added to
/// the count, and the buffer is cleared and reused.
const COUNTED_ROOM: usize = 1024;

/// Maximum size of a block of adjacent fixed-width fields, in bytes: five UUIDs.
const BLOCK: usize = 80;

/// A cursor to which a [`Codec`](crate::Codec) writes, front to back, in one pass.
///
/// The writer tracks the message version and whether it is flexible. It has three modes: appending
/// to a buffer, only counting bytes, or producing segments so that large byte strings are not
/// copied.
///
/// ```
/// use kafka_wire::Writer;
///
/// let mut buf = b"so far".to_vec();
/// Writer::append(&mut buf, |writer| {
///     writer.put_uvarint(300);
///     writer.put_array(7i16.to_be_bytes());
///     Ok(())
/// })?;
/// assert_eq!(buf, b"so far\xac\x02\0\x07");
/// # Ok::<(), kafka_wire::EncodeError>(())
/// ```
pub struct Writer {
    /// The output buffer. It is not freed on drop, because a destructor would prevent the compiler
    /// from keeping the writer in registers. The function that creates a writer must take the
    /// buffer and any segments back out to free them.
    ///
    /// Only the slow path grows the buffer. A write within its capacity is one check, one store,
    /// and one addition.
    buf: Buffer,
    target: Target,
    version: i16,
    flexible: bool,
}

enum Target {
    Buffer,
    /// Only counts bytes. Holds the total so far, excluding those in the scratch buffer.
    Counter(usize),
    Segments(ManuallyDrop<Box<Segments>>),
}

/// The `Debug` output omits the bytes, which may contain a secret.
impl fmt::Debug for Writer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Writer")
            .field("buffered", &Length(self.buf.len()))
            .field("version", &self.version)
            .field("flexible", &self.flexible)
            .finish_non_exhaustive()
    }
}

impl Writer {
    /// The message version being encoded.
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

    /// Changes the version.
    #[inline]
    pub fn set_version(&mut self, version: i16, flexible: bool) {
        self.version = version;
        self.flexible = flexible;
    }

    /// The number of bytes written, including the buffer's earlier content.
    #[must_use]
    #[inline]
    pub fn written(&self) -> usize {
        self.buf.len()
            + match &self.target {
                Target::Buffer => 0,
                Target::Counter(counted) => *counted,
                Target::Segments(segments) => segments.length,
            }
    }

    /// Writes `N` bytes.
    #[inline(always)]
    pub fn put_array<const N: usize>(&mut self, bytes: [u8; N]) {
        self.put_slice(&bytes);
    }

    /// Writes `bytes`.
    #[inline(always)]
    pub fn put_slice(&mut self, bytes: &[u8]) {
        self.reserve(bytes.len());
        let is_put = self.put_in_room(bytes);
        debug_assert!(is_put);
    }

    /// Reserves capacity for `length` more bytes. LLVM merges this capacity check with the next
    /// write's.
    #[inline(always)]
    fn reserve(&mut self, length: usize) {
        if !self.has_room(length) {
            self.with_moved(|writer| grow(writer, length));
        }
    }

    /// Writes `bytes`, followed by a string without a length prefix.
    #[inline(always)]
    pub(crate) fn put_array_and_text<const N: usize>(&mut self, bytes: [u8; N], text: &Text) {
        if !text.append_inline(&mut self.buf, |_| bytes) {
            self.put_array(bytes);
            self.put_slice(text.as_str().as_bytes());
        }
    }

    /// Whether `length` bytes can be written without growing the buffer.
    #[inline(always)]
    pub(super) fn has_room(&self, length: usize) -> bool {
        length <= self.buf.room()
    }

    /// Writes `bytes` if they fit in the spare capacity. Returns whether they were written.
    #[inline(always)]
    pub(super) fn put_in_room(&mut self, bytes: &[u8]) -> bool {
        self.buf.append(bytes)
    }

    /// Appends `size` bytes per element, filled in by `fill`. Writes nothing and returns `false` if
    /// they exceed the spare capacity or `fill` returns `false`.
    #[inline(always)]
    pub(super) fn put_each_in_room<T>(
        &mut self,
        elements: &[T],
        size: usize,
        fill: impl FnMut(&T, &mut [u8]) -> bool,
    ) -> bool {
        self.buf.append_each(elements, size, fill)
    }

    /// Appends `width` bytes, filled in by `fill`, if they fit in the spare capacity. With a
    /// constant `width`, this compiles to a few stores.
    #[inline(always)]
    pub(super) fn put_block(&mut self, width: usize, fill: impl FnOnce(&mut BlockMut<'_>)) -> bool {
        let mut bytes = [0; BLOCK];
        let Some(bytes) = bytes.get_mut(..width) else { return false };
        fill(&mut BlockMut::new(bytes));
        self.put_in_room(bytes)
    }

    /// For a counting writer, the number of bytes counted in addition to those in its buffer.
    #[inline(always)]
    pub(super) fn counted(&mut self) -> Option<&mut usize> {
        match &mut self.target {
            Target::Counter(counted) => Some(counted),
            Target::Buffer | Target::Segments(_) => None,
        }
    }

    /// Reserves `length` bytes and calls `write`, which must either fill them all and return
    /// `true`, or write nothing and return `false`.
    ///
    /// A writer that only counts bytes calls `check` instead, which must predict the result of
    /// `write`.
    #[inline(always)]
    pub(super) fn put_run(
        &mut self,
        length: usize,
        check: impl FnOnce() -> bool,
        write: impl FnOnce(&mut Self) -> bool,
    ) -> bool {
        if let Some(counted) = self.counted() {
            let fixed = check();
            if fixed {
                *counted += length;
            }
            return fixed;
        }
        self.reserve(length);
        write(self)
    }

    /// Writes `bytes`. When writing segments, values of at least 1024 bytes are not copied.
    #[inline(always)]
    pub fn put_shared(&mut self, bytes: &Bytes) {
        match &mut self.target {
            Target::Segments(segments) if bytes.len() >= segments.min_length => {
                segments.push(self.buf.len(), bytes);
            }
            _ => self.put_bytes(bytes),
        }
    }

    /// Writes `bytes`. A counting writer counts them without copying.
    #[inline(always)]
    pub(crate) fn put_bytes(&mut self, bytes: &[u8]) {
        match &mut self.target {
            Target::Counter(counted) => *counted += bytes.len(),
            _ => self.put_slice(bytes),
        }
    }

    /// Moves the writer into a temporary, calls `write` on it, and moves it back. Use this for
    /// calls that are not inlined: the address of `self` is never taken, so it can stay in
    /// registers.
    #[inline(always)]
    pub(super) fn with_moved<R>(&mut self, write: impl FnOnce(&mut Self) -> R) -> R {
        let mut own = self.take();
        let result = write(&mut own);
        self.restore(own);
        result
    }

    /// Calls a hand-written codec and then restores the version, which the codec may have changed
    /// to write an embedded message.
    #[inline(always)]
    pub(super) fn keeping_version<R>(&mut self, write: impl FnOnce(&mut Self) -> R) -> R {
        let version = self.version;
        let flexible = self.flexible;
        let result = self.guarded(write);
        self.set_version(version, flexible);
        result
    }

    /// Takes the writer and leaves an empty one, like `mem::take`.
    #[inline(always)]
    pub(crate) fn take(&mut self) -> Self {
        Self {
            buf: self.buf.take(),
            target: core::mem::replace(&mut self.target, Target::Buffer),
            version: self.version,
            flexible: self.flexible,
        }
    }

    /// Restores the state of a writer taken with [`take`](Self::take). The version is deliberately
    /// not copied, so that the compiler knows that the version of `self` is unchanged.
    #[inline(always)]
    pub(crate) fn restore(&mut self, other: Self) {
        self.buf = other.buf;
        self.target = other.target;
    }

    /// The buffer's length, excluding zero-copy segments.
    #[inline]
    pub(crate) fn encoded(&self) -> usize {
        self.buf.len()
    }

    /// The buffer's contents from position `start` on, excluding zero-copy segments.
    pub(crate) fn encoded_since(&self, start: usize) -> &[u8] {
        self.buf.get(start..).unwrap_or_default()
    }

    /// Returns the whole output, or `None` if the writer counts bytes or produces segments.
    pub(crate) fn as_slice(&self) -> Option<&[u8]> {
        matches!(self.target, Target::Buffer).then(|| self.encoded_since(0))
    }

    /// Overwrites already written bytes, starting at buffer position `at`.
    #[inline(always)]
    pub(crate) fn patch(&mut self, at: usize, bytes: &[u8]) {
        if let Some(place) = self.buf.get_mut(at..at + bytes.len()) {
            place.copy_from_slice(bytes);
        }
    }
}
