//! Finds Kafka's frames in captured packets, while they arrive.
//!
//! `file.rs` reads the file, `packet.rs` parses the headers of a packet, `stream.rs` puts the segments
//! of one direction in order, `frames.rs` cuts frames out of them, `connection.rs` tells the client
//! from the server, and `matching.rs` matches responses to requests.
//!
//! All segments pass through one queue. A segment that lacks bytes before it holds up the queue until
//! they come or the wait is given up, so a response never overtakes its request.

mod connection;
pub(crate) mod file;
mod frames;
mod matching;
mod packet;
mod recent;
mod request;
mod stream;

use std::collections::{HashMap, VecDeque};
use std::net::SocketAddr;
use std::time::Duration;

use bytes::Bytes;

use connection::Connection;
pub(crate) use connection::proxy_header;
use frames::Cut;
use matching::Matching;
pub(crate) use matching::Meaning;
pub(crate) use packet::{Link, Segment};
use recent::Recent;
pub(crate) use request::{Request, removal};
use stream::{Reach, Stamp};

/// The memory for packets that wait for missing bytes.
const WINDOW: usize = 32 << 20;
/// The memory of a waiting packet beside its bytes, and of a connection that waits to be closed.
const PACKET_COST: usize = 400;
const CONNECTION_COST: usize = 2_000;
/// How long to wait for missing bytes while packets arrive from a pipe.
const PATIENCE: Duration = Duration::from_secs(1);
/// The number of connections that are always followed.
const CONNECTIONS: usize = 10_000;

/// A packet of a capture.
#[derive(Debug)]
pub(crate) struct Packet {
    /// The time since 1970, if the capture has times.
    pub(crate) time: Option<Duration>,
    pub(crate) link: Link,
    pub(crate) bytes: Bytes,
}

/// Something that a connection carried, or that is known about it.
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
    /// Captured bytes that cannot be shown.
    Fault(String),
    /// The end of a connection that carried bytes.
    Closed(Protocol),
}

/// A frame of a connection, or bytes in its place.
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
    /// TLS, whatever it encrypts.
    Tls,
    Other,
}

/// Turns packets into events.
#[derive(Debug, Default)]
pub(crate) struct Capture {
    pub(crate) packets: usize,
    /// The latest connection between two addresses, the lower one first.
    latest: Recent<[SocketAddr; 2], usize, CONNECTIONS>,
    /// The connections by the number of their first packet.
    connections: HashMap<usize, Connection>,
    queue: VecDeque<Queued>,
    /// The sum of the costs in the queue.
    cost: usize,
    /// How long the input has kept the program waiting so far.
    waited: Duration,
    is_over: bool,
    sink: Sink,
}

/// What all connections share.
#[derive(Debug, Default)]
struct Sink {
    matching: Matching,
    events: VecDeque<Event>,
}

#[derive(Debug)]
struct Queued {
    connection: usize,
    /// The side that sent a segment, and how far that reaches; `None` closes the connection.
    segment: Option<(usize, Reach)>,
    cost: usize,
    deadline: Duration,
}

impl Capture {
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
        let idle = self.latest.insert(ends, id);
        self.close(idle);
        let connection = self.connections.entry(id).or_insert_with(|| Connection::new(id, ends));
        let stamp = Stamp { packet: self.packets, time: packet.time };
        if let Some(reach) = connection.push(side, &segment, &packet.bytes, stamp) {
            self.enqueue(id, Some((side, reach)), packet.bytes.len() + PACKET_COST);
        }
    }

    /// Notes that the input kept the program waiting.
    pub(crate) fn wait(&mut self, time: Duration) {
        self.waited += time;
    }

    /// Notes that no more packets come.
    pub(crate) fn end(&mut self) {
        self.is_over = true;
        let open = self.latest.take_all();
        self.close(open);
    }

    /// Returns the next event that is certain.
    pub(crate) fn next(&mut self) -> Option<Event> {
        while self.sink.events.is_empty() {
            let first = self.queue.front()?;
            let gives_up = self.is_over || self.cost > WINDOW || first.deadline <= self.waited;
            match first.segment {
                Some((side, reach)) => {
                    let connection = self.connections.get_mut(&first.connection)?;
                    if !connection.release(side, reach, gives_up, &mut self.sink) {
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

    /// Queues the end of connections, in the order in which they began.
    fn close(&mut self, mut ids: Vec<usize>) {
        ids.sort_unstable();
        for id in ids {
            self.enqueue(id, None, CONNECTION_COST);
        }
    }

    fn enqueue(&mut self, connection: usize, segment: Option<(usize, Reach)>, cost: usize) {
        self.cost += cost;
        self.queue.push_back(Queued {
            connection,
            segment,
            cost,
            deadline: self.waited + PATIENCE,
        });
    }
}
