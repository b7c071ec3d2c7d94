//! Splits one direction of a connection into frames.

use std::collections::VecDeque;
use std::mem;

use super::request::HEAD;
use super::stream::{Piece, Stamp};

/// Maximum frame size. Kafka brokers accept up to 100 MiB.
const LARGEST: usize = 128 << 20;
/// Maximum frame size that is accepted as plausible while searching for the next frame boundary.
const LARGEST_AT_ENTRY: usize = 16 << 20;
/// Maximum number of bytes kept from a run of unframed data.
const KEPT: usize = 1024;
const SIZE: usize = 4;

/// A section of a TCP stream: either one frame or a run of unframed bytes.
#[derive(Debug, Default)]
pub(crate) struct Cut {
    /// The first bytes of this section of the stream. A frame is kept up to the first byte that is
    /// missing from the capture. Unframed data is also limited to `KEPT` bytes.
    pub(crate) bytes: Vec<u8>,
    /// Total size, including uncaptured bytes.
    pub(crate) size: usize,
    /// Number of uncaptured bytes.
    pub(crate) missing: usize,
    /// Whether this is a frame with a known size, as opposed to unframed data.
    pub(crate) is_frame: bool,
    /// The last packet that contributed bytes.
    pub(crate) stamp: Stamp,
}

/// Splits a TCP stream into Kafka frames. After data that is not a frame, it resynchronizes at the
/// next TCP segment that starts with a frame.
#[derive(Debug, Default)]
pub(super) struct FrameSplitter {
    pieces: VecDeque<Piece>,
    current: Cut,
    /// Number of bytes still needed for the current frame.
    left: usize,
    /// Whether frame synchronization is lost, so the next payload may start mid-frame.
    pub(super) is_out_of_sync: bool,
}

impl FrameSplitter {
    pub(super) fn push(&mut self, piece: Piece) {
        self.pieces.push_back(piece);
    }

    /// Consumes `piece` as unframed data, and marks frame synchronization as lost.
    pub(super) fn skip(&mut self, mut piece: Piece) {
        self.is_out_of_sync = true;
        let length = piece.len();
        self.current.take(&mut piece, length, KEPT);
    }

    /// Returns the next frame or run of unframed bytes. If the stream has ended (`is_over`), the
    /// frame may be truncated.
    ///
    /// The `begins` callback decides whether a TCP segment starts a frame, given its first bytes
    /// and its length.
    pub(super) fn next(
        &mut self,
        is_over: bool,
        begins: impl Fn(&[u8], usize) -> bool,
    ) -> Option<Cut> {
        loop {
            while self.pieces.front().is_some_and(|piece| piece.len() == 0) {
                self.pieces.pop_front();
            }
            let has_cut = self.current.size > 0;
            if self.left > 0 {
                match self.pieces.front_mut() {
                    Some(piece) => self.left -= self.current.take(piece, self.left, usize::MAX),
                    None if is_over => {
                        self.current.size += self.left;
                        self.current.missing += mem::take(&mut self.left);
                    }
                    None => return None,
                }
                continue;
            }
            if has_cut && (self.current.is_frame || is_over && self.pieces.is_empty()) {
                return Some(mem::take(&mut self.current));
            }
            let segment = self.pieces.front()?.len();
            let needed = if self.is_out_of_sync { HEAD } else { SIZE };
            let (head, may_grow) = head(self.pieces.iter(), needed);
            if may_grow && !is_over {
                return None;
            }
            let size = head.first_chunk().map(|size| i32::from_be_bytes(*size));
            let size = size.and_then(|size| usize::try_from(size).ok()).filter(|size| {
                match self.is_out_of_sync {
                    true => (SIZE..=LARGEST_AT_ENTRY).contains(size) && begins(&head, segment),
                    false => *size <= LARGEST,
                }
            });
            match size {
                Some(_) if has_cut => return Some(mem::take(&mut self.current)),
                Some(size) => {
                    (self.left, self.current.is_frame, self.is_out_of_sync) =
                        (SIZE + size, true, false);
                }
                None => {
                    let piece = self.pieces.pop_front()?;
                    self.skip(piece);
                }
            }
        }
    }
}

impl Cut {
    /// Moves up to `limit` bytes from the TCP payload `piece` into `self`, and returns how many it
    /// moved. At most `kept` bytes are stored in `self.bytes`; the rest are only counted.
    fn take(&mut self, piece: &mut Piece, limit: usize, kept: usize) -> usize {
        let count = piece.len().min(limit);
        let captured = piece.bytes.len().min(count);
        if self.missing == 0 {
            let capacity = kept.saturating_sub(self.bytes.len());
            self.bytes
                .extend_from_slice(piece.bytes.get(..captured.min(capacity)).unwrap_or_default());
        }
        self.size += count;
        self.missing += count - captured;
        self.stamp = self.stamp.max(piece.stamp);
        piece.skip(count);
        count
    }
}

/// Returns the first `length` bytes of consecutive TCP payloads, or fewer if it reaches bytes that
/// were not captured. The returned flag is `true` if the payloads ran out first, which means that
/// more bytes may still arrive.
pub(super) fn head<'p>(pieces: impl Iterator<Item = &'p Piece>, length: usize) -> (Vec<u8>, bool) {
    let mut head = Vec::new();
    for piece in pieces {
        head.extend(piece.bytes.iter().take(length - head.len()));
        if head.len() == length || piece.lost > 0 {
            return (head, false);
        }
    }
    (head, true)
}
