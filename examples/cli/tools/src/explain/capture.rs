//! Extracts Kafka frames from a stream of captured packets.
//!
//! `file.rs` reads the file, `packet.rs` parses packet headers, `stream.rs` reassembles each TCP
//! direction, `frames.rs` splits it into frames, `connection.rs` identifies the client and the
//! server, and `matching.rs` matches responses to requests.
//!
//! The TCP segments of all connections pass through one queue. If earlier bytes of a segment's
//! stream are missing, the segment blocks the queue until they arrive or the wait expires. This
//! ensures that a response never overtakes its request.

mod connection;
pub(crate) mod file;
mod frames;
mod matching;
mod packet;
mod request;
mod stream;

use std::collections::{HashMap, VecDeque};
use std::net::SocketAddr;
use std::time::Duration;

use bytes::Bytes;
use hashlink::LinkedHashMap;
use kafka_wire::explain::Catalogue;

use connection::Connection;
pub(crate) use connection::proxy_header;
use frames::Cut;
use matching::Matching;
pub(crate) use matching::Meaning;
pub(crate) use packet::{Link, Segment};
pub(crate) use request::{Request, removal};
use stream::{SegmentEnd, Stamp};

/// Memory budget for packets that are queued while missing TCP bytes are awaited. Once it is
/// exceeded, the missing bytes count as lost.
const WINDOW: usize = 32 << 20;
/// Estimated memory overhead of a queued packet. `CONNECTION_COST` is the same estimate for a
/// queued connection close.
const PACKET_COST: usize = 400;
const CONNECTION_COST: usize = 2_000;
/// How long to wait for missing TCP bytes before they count as lost. Applies only when packets
/// arrive from a pipe.
const GAP_TIMEOUT: Duration = Duration::from_secs(1);
/// Maximum number of connections to track. The least recently active one is evicted first.
const CONNECTIONS: usize = 10_000;

/// A packet of a capture.
#[derive(Debug)]
pub(crate) struct Packet {
    /// Time since the Unix epoch, if the capture has timestamps.
    pub(crate) time: Option<Duration>,
    pub(crate) link: Link,
    pub(crate) bytes: Bytes,
}

/// A frame, diagnostic or close event on a connection.
#[derive(Debug)]
pub(crate) struct Event {
    pub(crate) from: SocketAddr,
    pub(crate) to: SocketAddr,
    pub(crate) kind: EventKind,
}

#[derive(Debug)]
pub(crate) enum EventKind {
    Frame(Frame),
    Note(String),
    /// An error message about captured bytes that cannot be shown.
    Fault(String),
    /// The connection has closed. Emitted only for connections that carried data.
    Closed(Protocol),
}

/// A frame, or a run of unframed bytes.
#[derive(Debug)]
pub(crate) struct Frame {
    pub(crate) cut: Cut,
    pub(crate) meaning: Meaning,
    /// Whether the connection was already open when the capture began.
    pub(crate) is_entered: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Protocol {
    Kafka,
    /// TLS, with an unknown inner protocol.
    Tls,
    Other,
}

/// Reassembles captured packets into frames and connection events.
#[derive(Debug, Default)]
pub(crate) struct Capture {
    pub(crate) packets: usize,
    /// The id of the latest connection between each pair of addresses. The lower address comes
    /// first in the key, and the least recently active connection first in the map.
    latest: LinkedHashMap<[SocketAddr; 2], usize>,
    /// Connections, keyed by the number of their first packet.
    connections: HashMap<usize, Connection>,
    queue: VecDeque<Queued>,
    /// Estimated memory use of `queue`, in bytes.
    cost: usize,
    /// Total time spent waiting for input.
    waited: Duration,
    is_over: bool,
    sink: Sink,
}

/// State shared by all connections.
#[derive(Debug, Default)]
struct Sink {
    matching: Matching,
    events: VecDeque<Event>,
}

#[derive(Debug)]
struct Queued {
    connection: usize,
    /// The index (0 or 1) of the endpoint that sent the TCP segment, and the segment's end position
    /// in its stream. `None` if this queue entry is a connection close.
    segment: Option<(usize, SegmentEnd)>,
    cost: usize,
    deadline: Duration,
}

impl Capture {
    pub(crate) fn new(catalogue: Catalogue) -> Self {
        let mut capture = Self::default();
        capture.sink.matching.catalogue = catalogue;
        capture
    }

    pub(crate) fn push(&mut self, packet: &Packet) {
        self.packets += 1;
        let Some(segment) = Segment::read(packet.link, &packet.bytes) else { return };
        let ends = [segment.from.min(segment.to), segment.from.max(segment.to)];
        let side = usize::from(segment.from > segment.to);
        let mut id = self.latest.remove(&ends).unwrap_or(self.packets);
        if self.connections.get(&id).is_some_and(|open| open.is_restarted_by(side, &segment)) {
            self.enqueue(id, None, CONNECTION_COST);
            id = self.packets;
        }
        self.latest.insert(ends, id);
        if self.latest.len() > CONNECTIONS
            && let Some((_, idle)) = self.latest.pop_front()
        {
            self.enqueue(idle, None, CONNECTION_COST);
        }
        let connection = self.connections.entry(id).or_insert_with(|| Connection::new(id, ends));
        let stamp = Stamp { packet: self.packets, time: packet.time };
        if let Some(segment_end) = connection.push(side, &segment, &packet.bytes, stamp) {
            self.enqueue(id, Some((side, segment_end)), packet.bytes.len() + PACKET_COST);
        }
    }

    /// Records time spent waiting for input.
    pub(crate) fn wait(&mut self, time: Duration) {
        self.waited += time;
    }

    /// Signals the end of the input.
    pub(crate) fn end(&mut self) {
        self.is_over = true;
        let mut open: Vec<usize> = self.latest.drain().map(|(_, id)| id).collect();
        open.sort_unstable();
        for id in open {
            self.enqueue(id, None, CONNECTION_COST);
        }
    }

    /// Returns the next event, or `None` if no event is ready yet.
    pub(crate) fn next(&mut self) -> Option<Event> {
        while self.sink.events.is_empty() {
            let first = self.queue.front()?;
            let skip_gaps = self.is_over || self.cost > WINDOW || first.deadline <= self.waited;
            match first.segment {
                Some((side, segment_end)) => {
                    let connection = self.connections.get_mut(&first.connection)?;
                    if !connection.release(side, segment_end, skip_gaps, &mut self.sink) {
                        break;
                    }
                }
                None => self.connections.remove(&first.connection)?.close(&mut self.sink),
            }
            self.cost -= first.cost;
            self.queue.pop_front();
        }
        self.sink.events.pop_front()
    }

    fn enqueue(&mut self, connection: usize, segment: Option<(usize, SegmentEnd)>, cost: usize) {
        self.cost += cost;
        self.queue.push_back(Queued {
            connection,
            segment,
            cost,
            deadline: self.waited + GAP_TIMEOUT,
        });
    }
}
