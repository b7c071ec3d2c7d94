//! TCP reassembly for one direction of a connection.

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::{Buf as _, Bytes};

use super::packet::Segment;

/// Maximum distance by which a segment's TCP sequence number can be behind the previous segment's.
/// A number that is further behind is interpreted as a large forward jump that wrapped around.
const FURTHEST_BACK: u32 = 64 << 20;

/// The number and timestamp of a packet.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Stamp {
    /// One-based packet number, as in Wireshark.
    pub(crate) packet: usize,
    pub(crate) time: Option<Duration>,
}

/// A TCP payload: the captured bytes, and the number of uncaptured bytes that follow them.
#[derive(Debug)]
pub(super) struct Piece {
    pub(super) bytes: Bytes,
    pub(super) lost: usize,
    pub(super) stamp: Stamp,
}

/// Where a segment ends in its stream.
#[derive(Debug, Clone, Copy)]
pub(super) struct SegmentEnd {
    end: i64,
    stamp: Stamp,
    /// Whether the segment has the FIN flag, which ends the stream.
    pub(super) is_last: bool,
}

/// The reassembly buffer for one direction of a connection. Positions are byte offsets relative to
/// the first segment seen.
#[derive(Debug, Default)]
pub(super) struct Stream {
    /// The TCP sequence number that corresponds to stream position 0.
    origin: Option<u32>,
    /// The origin that a second SYN-ACK proposed, until the first payload shows which one is in use.
    other_origin: Option<u32>,
    /// The position of the latest segment.
    latest: i64,
    /// The stream positions of the first byte that was passed to the caller, and of the next byte
    /// to pass. `None` until the start of the stream is determined, because an earlier segment may
    /// still arrive.
    passed: Option<(i64, i64)>,
    /// Payloads that `pop` has not returned yet, keyed by stream position and packet number.
    waiting: BTreeMap<(i64, usize), Piece>,
    /// Whether the capture has the start of the connection.
    pub(super) has_start: bool,
    is_ended: bool,
    /// Number of bytes that arrived too late to be reassembled: they belong before the position
    /// where reassembly had already started.
    pub(super) late: usize,
}

impl Stream {
    /// Buffers a TCP segment, whose payload must be a slice of `packet`. Returns the segment's end
    /// position in the stream, or `None` if there is nothing to process.
    pub(super) fn push(
        &mut self,
        segment: &Segment<'_>,
        packet: &Bytes,
        stamp: Stamp,
    ) -> Option<SegmentEnd> {
        self.is_ended |= segment.fin || segment.rst;
        let is_empty = segment.bytes.is_empty() && segment.lost == 0;
        if segment.rst || is_empty && !segment.syn && (!segment.fin || self.origin.is_none()) {
            return None;
        }

        let sequence = segment.sequence.wrapping_add(segment.syn.into());
        // A server can respond to a repeated SYN with a new initial sequence number.
        if self.has_start && self.passed == Some((0, 0)) && self.waiting.is_empty() {
            if segment.syn && is_empty {
                self.other_origin =
                    Some(sequence).filter(|it| self.origin != Some(*it)).or(self.other_origin);
                return None;
            }
            let origins = self.origin.into_iter().chain(self.other_origin.take());
            self.origin = origins.min_by_key(|origin| sequence.wrapping_sub(*origin));
        }

        let start = self.position(sequence);
        if segment.syn && self.passed.is_none() {
            (self.has_start, self.passed) = (true, Some((start, start)));
        }
        // A TCP keep-alive resends one old byte, so one-byte segments do not count as late.
        if let Some((first, _)) = self.passed.filter(|_| segment.bytes.len() > 1) {
            self.late += distance(start, first).min(segment.bytes.len());
        }
        let piece = Piece { bytes: packet.slice_ref(segment.bytes), lost: segment.lost, stamp };
        let end = start + piece.length();
        if !is_empty && self.passed.is_none_or(|(_, next)| next < end) {
            self.waiting.insert((start, stamp.packet), piece);
        }
        (!is_empty || segment.fin).then_some(SegmentEnd { end, stamp, is_last: segment.fin })
    }

    /// Whether the SYN segment `syn` starts a new connection instead of belonging to this stream.
    pub(super) fn is_restarted_by(&self, syn: &Segment<'_>) -> bool {
        self.is_ended || self.origin.is_some_and(|origin| origin != syn.sequence.wrapping_add(1))
    }

    /// Whether the capture began in the middle of this stream.
    pub(super) fn is_entered(&self) -> bool {
        self.origin.is_some() && !self.has_start
    }

    /// Whether `pop` has returned all bytes up to `segment_end`.
    pub(super) fn has_reached(&self, segment_end: SegmentEnd) -> bool {
        self.passed.is_some_and(|(_, next)| next >= segment_end.end)
    }

    /// Returns the next payload in stream order, or `None` once `segment_end` is
    /// reached.
    ///
    /// If the next bytes are missing, also returns `None`, so that the caller can wait for them. If
    /// `skip_gaps` is set, returns a `Piece` that marks those bytes as lost instead.
    pub(super) fn pop(&mut self, segment_end: SegmentEnd, skip_gaps: bool) -> Option<Piece> {
        let upcoming = |waiting: &BTreeMap<(i64, usize), Piece>| {
            waiting.first_key_value().map_or(segment_end.end, |((start, _), _)| *start)
        };
        if skip_gaps {
            self.passed.get_or_insert_with(|| (upcoming(&self.waiting), upcoming(&self.waiting)));
        }
        let (_, next) = self.passed.as_mut().filter(|(_, next)| *next < segment_end.end)?;
        let start = upcoming(&self.waiting).min(segment_end.end);
        let mut piece = match start > *next {
            true if !skip_gaps => return None,
            true => Piece {
                bytes: Bytes::new(),
                lost: distance(*next, start),
                stamp: segment_end.stamp,
            },
            false => self.waiting.pop_first()?.1,
        };
        piece.skip(distance(start, *next));
        *next += piece.length();
        // Drop retransmitted segments.
        while let Some(first) = self.waiting.first_entry()
            && first.key().0 + first.get().length() <= *next
        {
            first.remove();
        }
        // An emptied `BTreeMap` keeps one node allocated, which adds up over many connections.
        if self.waiting.is_empty() {
            self.waiting = BTreeMap::new();
        }
        Some(piece)
    }

    fn position(&mut self, sequence: u32) -> i64 {
        let origin = *self.origin.get_or_insert(sequence);
        let latest = u32::try_from(self.latest & 0xffff_ffff).unwrap_or_default();
        let ahead = sequence.wrapping_sub(origin).wrapping_sub(latest).wrapping_add(FURTHEST_BACK);
        self.latest += i64::from(ahead) - i64::from(FURTHEST_BACK);
        self.latest
    }
}

impl Piece {
    pub(super) fn len(&self) -> usize {
        self.bytes.len() + self.lost
    }

    /// Drops the first `count` bytes, captured or not.
    pub(super) fn skip(&mut self, count: usize) {
        let captured = count.min(self.bytes.len());
        self.bytes.advance(captured);
        self.lost = self.lost.saturating_sub(count - captured);
    }

    fn length(&self) -> i64 {
        i64::try_from(self.len()).unwrap_or(i64::MAX)
    }
}

/// Returns `to - from`, or 0 if that is negative.
fn distance(from: i64, to: i64) -> usize {
    usize::try_from(to - from).unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use std::net::{Ipv4Addr, SocketAddr};

    use bytes::Bytes;

    use super::{Segment, Stamp, Stream};

    /// Returns the bytes in order, with the length of each gap in brackets.
    fn in_order(stream: &mut Stream, segments: &[(u32, &'static str)]) -> String {
        let at = SocketAddr::from((Ipv4Addr::LOCALHOST, 1));
        let push = |(packet, &(sequence, text)): (usize, &(u32, &'static str))| {
            let bytes = Bytes::from(text);
            let (syn, ack, fin, rst) = (false, true, false, false);
            let segment = Segment {
                from: at,
                to: at,
                sequence,
                syn,
                ack,
                fin,
                rst,
                bytes: &bytes,
                lost: 0,
                is_whole: true,
            };
            stream.push(&segment, &bytes, Stamp { packet, time: None })
        };
        let segment_ends: Vec<_> = segments.iter().enumerate().filter_map(push).collect();
        let mut text = String::new();
        for segment_end in segment_ends {
            while let Some(piece) = stream.pop(segment_end, true) {
                text += str::from_utf8(&piece.bytes).expect("text");
                text.extend((piece.lost > 0).then(|| format!("[{}]", piece.lost)));
            }
        }
        text
    }

    #[test]
    fn reassembles_reordered_and_overlapping_segments() {
        let mixed = [(16, "gh"), (12, "cd"), (10, "ab"), (10, "abcd"), (13, "defg"), (17, "hi")];
        for (segments, expected) in [
            (&mixed[..], "abcdefghi"),
            (&[(10, "ab"), (15, "fg")], "ab[3]fg"),
            (&[(u32::MAX - 1, "abc"), (1, "def")], "abcdef"),
            (&[(8, "ab"), (3_000_000_010, "far")], "ab[3000000000]far"),
        ] {
            assert_eq!(in_order(&mut Stream::default(), segments), expected);
        }
    }

    #[test]
    fn counts_bytes_before_the_stream_start_as_late() {
        let mut stream = Stream::default();
        assert_eq!(in_order(&mut stream, &[(13, "def")]), "def");
        assert_eq!(in_order(&mut stream, &[(10, "abcd"), (12, "c"), (16, "g")]), "g");
        assert_eq!(stream.late, 3);
    }
}
