//! Zero-copy segments, interleaved with the writer's buffer.

use alloc::vec::Vec;
use core::mem;

use bytes::Bytes;

use super::LONG;

/// Large byte strings and their positions in the buffer.
pub(crate) struct Segments {
    /// Each zero-copy segment, with the buffer position at which it is inserted.
    pub(crate) shared: Vec<(usize, Bytes)>,
    /// The total size of `shared` in bytes.
    pub(crate) length: usize,
    /// The minimum size of a zero-copy segment. Shorter values are copied.
    pub(super) min_length: usize,
    /// The likely final length of the buffer. When it grows, it grows to at least this size.
    pub(super) expected: usize,
}

impl Default for Segments {
    fn default() -> Self {
        Self { shared: Vec::new(), length: 0, min_length: LONG, expected: 0 }
    }
}

impl Segments {
    /// Inserts `bytes` at `position` in the buffer, by reference. Out of line, so that the code to
    /// grow the list is not duplicated for every bytes field.
    #[inline(never)]
    pub(super) fn push(&mut self, position: usize, bytes: &Bytes) {
        self.length += bytes.len();
        self.shared.push((position, bytes.clone()));
    }

    /// Splits `buf` at the segment positions, and moves all pieces out in output order.
    pub(super) fn interleave(&mut self, buf: Bytes) -> Vec<Bytes> {
        self.length = 0;
        let mut rest = buf;
        let mut segments = Vec::with_capacity(2 * self.shared.len() + 1);
        let mut split = 0;
        for (at, shared) in mem::take(&mut self.shared) {
            if at > split {
                segments.push(rest.split_to(at - split));
                split = at;
            }
            segments.push(shared);
        }
        if !rest.is_empty() || segments.is_empty() {
            segments.push(rest);
        }
        segments
    }
}
