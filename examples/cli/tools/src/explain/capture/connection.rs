//! Detects a connection's protocol and which side is the client.

use std::collections::VecDeque;
use std::mem;
use std::net::SocketAddr;

use bytes::Bytes;
use kafka_wire::explain::Catalogue;

use super::frames::{FrameSplitter, head};
use super::matching::Meaning;
use super::packet::Segment;
use super::request::Request;
use super::stream::{Piece, SegmentEnd, Stamp, Stream};
use super::{Event, EventKind, Frame, Protocol, Sink};

/// Maximum number of TCP payloads to buffer while it is still unknown which endpoint is the client.
const HELD: usize = 16;
const HELD_BYTES: usize = 8 << 10;
/// Number of bytes examined to recognize a request.
const TRIED: usize = 512;

/// A TCP connection in the capture. Its two endpoints are called sides, and have index 0 or 1.
#[derive(Debug)]
pub(super) struct Connection {
    id: usize,
    sides: [Side; 2],
    /// Index of the endpoint that opened the connection, if the capture includes the TCP handshake.
    opener: Option<usize>,
    /// Index of the endpoint that sent the first bytes.
    speaker: Option<usize>,
    state: State,
    /// Whether the next frames may be raw SASL tokens without a header, as after SaslHandshake v0.
    tokens: bool,
    /// The number of bytes that were not captured.
    lost: usize,
}

#[derive(Debug)]
struct Side {
    address: SocketAddr,
    stream: Stream,
    splitter: FrameSplitter,
    has_sent: bool,
}

#[derive(Debug)]
enum State {
    /// No request has been seen yet, so the protocol is unknown. Holds the latest TCP payloads,
    /// each with the index of its sender.
    Unknown(VecDeque<(usize, Piece)>),
    Kafka {
        client: usize,
    },
    Tls,
}

impl Connection {
    pub(super) fn new(id: usize, ends: [SocketAddr; 2]) -> Self {
        let sides = ends.map(|address| Side {
            address,
            stream: Stream::default(),
            splitter: FrameSplitter::default(),
            has_sent: false,
        });
        let state = State::Unknown(VecDeque::new());
        Self { id, sides, opener: None, speaker: None, state, tokens: false, lost: 0 }
    }

    /// Whether a segment opens a new connection on the same ports.
    pub(super) fn is_restarted_by(&self, side: usize, segment: &Segment<'_>) -> bool {
        let own = &self.side(side).stream;
        let other = &self.side(side ^ 1).stream;
        let is_old = own.is_restarted_by(segment) || other.is_entered() && !own.has_start;
        segment.syn && !segment.ack && is_old
    }

    /// Adds a segment to the stream of `side`. See [`Stream::push`].
    pub(super) fn push(
        &mut self,
        side: usize,
        segment: &Segment<'_>,
        packet: &Bytes,
        stamp: Stamp,
    ) -> Option<SegmentEnd> {
        if segment.syn && self.opener.is_none() {
            self.opener = Some(side ^ usize::from(segment.ack));
        }
        self.side_mut(side).stream.push(segment, packet, stamp)
    }

    /// Processes the bytes that endpoint `side` sent, up to `segment_end`. Returns
    /// `false` if some bytes are missing and the caller must wait for them. With `skip_gaps`,
    /// missing bytes count as lost instead.
    pub(super) fn release(
        &mut self,
        side: usize,
        segment_end: SegmentEnd,
        skip_gaps: bool,
        sink: &mut Sink,
    ) -> bool {
        while let Some(piece) = self.side_mut(side).stream.pop(segment_end, skip_gaps) {
            self.take(side, piece, sink);
        }
        let is_done = skip_gaps || self.side(side).stream.has_reached(segment_end);
        if is_done && segment_end.is_last {
            self.cut(side, true, sink);
        }
        is_done
    }

    pub(super) fn close(mut self, sink: &mut Sink) {
        self.decide(true, sink);
        let Some(speaker) = self.speaker else { return };
        let (protocol, client) = match self.state {
            State::Kafka { client } => (Protocol::Kafka, client),
            State::Tls => (Protocol::Tls, speaker),
            State::Unknown(_) => (Protocol::Other, self.opener.unwrap_or(speaker)),
        };
        self.cut(client, true, sink);
        self.cut(client ^ 1, true, sink);
        let late: usize = self.sides.iter().map(|side| side.stream.late).sum();
        if protocol == Protocol::Other {
            self.emit(client, EventKind::Note("not Kafka's protocol".into()), sink);
        }
        if protocol == Protocol::Kafka && self.lost > 0 {
            let text = format!("{} bytes were not captured", self.lost);
            self.emit(client, EventKind::Note(text), sink);
        }
        if protocol == Protocol::Kafka && late > 0 {
            let text =
                format!("{late} bytes arrived too late to be reassembled, and are not shown");
            self.emit(client, EventKind::Fault(text), sink);
        }
        self.emit(client, EventKind::Closed(protocol), sink);
    }

    fn take(&mut self, side: usize, mut piece: Piece, sink: &mut Sink) {
        self.lost += piece.lost;
        self.speaker.get_or_insert(side);
        let sender = self.side_mut(side);
        if !sender.has_sent {
            sender.splitter.is_out_of_sync = !sender.stream.has_start;
            if let Some(length) = proxy_header(&piece.bytes) {
                piece.skip(length);
                let text = format!("a PROXY protocol header of {length} bytes");
                self.emit(side, EventKind::Note(text), sink);
            }
            self.side_mut(side).has_sent = piece.len() > 0;
            if is_tls(&piece.bytes) && matches!(self.state, State::Unknown(_)) {
                self.state = State::Tls;
                let text = "TLS traffic cannot be decoded; capture on a plaintext listener, or \
                            decrypt first";
                self.emit(side, EventKind::Note(text.into()), sink);
            }
        }
        match &mut self.state {
            State::Unknown(buffered) if piece.len() > 0 => {
                buffered.push_back((side, piece));
                self.decide(false, sink);
            }
            State::Kafka { .. } => {
                self.side_mut(side).splitter.push(piece);
                self.cut(side, false, sink);
            }
            _ => {}
        }
    }

    /// Tries to identify the client from the buffered TCP payloads. If that succeeds, splits the
    /// payloads into frames.
    fn decide(&mut self, is_over: bool, sink: &mut Sink) {
        let State::Unknown(buffered) = &mut self.state else { return };
        let mut buffered = mem::take(buffered);
        if let Some(client) =
            client(sink.matching.catalogue, &buffered, self.opener, is_over || is_full(&buffered))
        {
            self.state = State::Kafka { client };
            if self.opener.is_none() {
                let text = "the connection was already open when the capture began";
                self.emit(client, EventKind::Note(text.into()), sink);
            }
            for (side, piece) in buffered {
                self.side_mut(side).splitter.push(piece);
                self.cut(side, false, sink);
            }
            return;
        }
        // A frame's size prefix starts with a zero byte, so most other protocols are not buffered.
        while (is_full(&buffered)
            || buffered.front().is_some_and(|(_, piece)| !piece.bytes.starts_with(&[0])))
            && let Some((side, piece)) = buffered.pop_front()
        {
            self.side_mut(side).splitter.skip(piece);
        }
        self.state = State::Unknown(buffered);
    }

    /// Emits the complete frames that endpoint `side` has sent. If the stream has ended
    /// (`is_over`), also emits the incomplete remainder.
    fn cut(&mut self, side: usize, is_over: bool, sink: &mut Sink) {
        let State::Kafka { client } = self.state else { return };
        let id = self.id;
        loop {
            let begins = |head: &[u8], length| match side == client {
                true => Request::begins(sink.matching.catalogue, head),
                false => sink.matching.begins_response(id, head, length),
            };
            let Some(cut) = self.side_mut(side).splitter.next(is_over, begins) else { return };
            let meaning = match (cut.is_frame, side == client) {
                (false, _) => Meaning::Gap,
                (true, true) => sink.matching.request(id, &cut, &mut self.tokens),
                (true, false) => sink.matching.response(id, &cut, self.tokens),
            };
            let is_entered = self.opener.is_none();
            self.emit(side, EventKind::Frame(Frame { cut, meaning, is_entered }), sink);
        }
    }

    fn emit(&self, side: usize, kind: EventKind, sink: &mut Sink) {
        let from = self.side(side).address;
        let to = self.side(side ^ 1).address;
        sink.events.push_back(Event { from, to, kind });
    }

    fn side(&self, side: usize) -> &Side {
        let [first, second] = &self.sides;
        if side == 0 { first } else { second }
    }

    fn side_mut(&mut self, side: usize) -> &mut Side {
        let [first, second] = &mut self.sides;
        if side == 0 { first } else { second }
    }
}

fn is_full(buffered: &VecDeque<(usize, Piece)>) -> bool {
    buffered.len() > HELD
        || buffered.iter().map(|(_, piece)| piece.bytes.len()).sum::<usize>() > HELD_BYTES
}

/// Identifies which side of the connection is the client, by looking for a request in `buffered`.
///
/// A plausible request header is weak evidence, because a response's correlation id can look like
/// an API key and version. It is enough only if the sender opened the connection, or if `is_due`
/// says that the decision cannot wait.
fn client(
    catalogue: Catalogue,
    buffered: &VecDeque<(usize, Piece)>,
    opener: Option<usize>,
    is_due: bool,
) -> Option<usize> {
    let mut headers = Vec::new();
    for (index, (side, piece)) in buffered.iter().enumerate() {
        if opener == Some(side ^ 1) || !piece.bytes.starts_with(&[0]) {
            continue;
        }
        let pieces =
            buffered.range(index..).filter(|(sender, _)| sender == side).map(|(_, piece)| piece);
        let (bytes, _) = head(pieces, TRIED);
        if !Request::begins(catalogue, &bytes) {
            continue;
        }
        if opener.is_some()
            || Request::has_printable_client_id(&bytes)
            || Request::decodes(catalogue, &bytes)
        {
            return Some(*side);
        }
        headers.push(*side);
    }
    let count = |side: &usize| headers.iter().filter(|sender| *sender == side).count();
    headers.iter().rev().copied().max_by_key(count).filter(|_| is_due)
}

/// Whether the bytes start with a TLS handshake or application data record.
fn is_tls(bytes: &[u8]) -> bool {
    matches!(bytes, [0x16 | 0x17, 3, 0..=4, ..])
}

/// Returns the length of the PROXY protocol header (v1 or v2) that a load balancer prepended, if
/// any.
pub(crate) fn proxy_header(bytes: &[u8]) -> Option<usize> {
    if bytes.starts_with(b"PROXY ") {
        return bytes.iter().take(107).position(|byte| *byte == b'\n').map(|end| end + 1);
    }
    let [_, _, high, low] = *bytes.strip_prefix(b"\r\n\r\n\0\r\nQUIT\n")?.first_chunk()?;
    Some(16 + usize::from(u16::from_be_bytes([high, low])))
}
