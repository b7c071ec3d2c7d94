//! Shows the frames of a capture, each as soon as it is complete.

mod shown;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::mpsc::{TryRecvError, sync_channel};
use std::time::{Duration, Instant};
use std::{io, thread};

use kafka_wire::ApiKey;
use kafka_wire::inspect::{Content, Role, Tree};

use self::shown::Shown;
use crate::explain::capture::{Capture, Event, EventKind, Frame, Link, Meaning, Packet, Protocol};
use crate::explain::input::{Ending, Packets, ReadPackets};
use crate::explain::output::Output;
use crate::explain::view::Scope;
use crate::schemas::HINT;

/// How often to check queued frames while no packets arrive.
const TICK: Duration = Duration::from_millis(100);
/// Maximum number of packets to read ahead from a pipe.
const AHEAD: usize = 64;
const LINKS: &str = "use Ethernet, raw IP, loopback, Linux cooked, PKTAP or NFLOG";

/// Which parts of a capture to show.
#[derive(Debug)]
pub(crate) struct CaptureOptions {
    /// The APIs to show. An empty list selects all APIs.
    pub(crate) only: Vec<ApiKey>,
    /// Show one line per frame, without its tree.
    pub(crate) list: bool,
}

/// Prints capture events and accumulates the summary.
struct Report<'r> {
    capture: Capture,
    capture_options: &'r CaptureOptions,
    scope: Scope,
    out: &'r mut Output,
    connections: BTreeMap<Protocol, usize>,
    /// The unsupported link types that have been reported.
    unread_links: BTreeSet<Link>,
    has_frames: bool,
    is_whole: bool,
}

/// Shows the Kafka frames in `packets`. Returns `true` if there is at least one frame and all
/// frames decode.
pub(crate) fn show(
    packets: Packets,
    capture_options: &CaptureOptions,
    scope: Scope,
    out: &mut Output,
) -> io::Result<bool> {
    let mut report = Report {
        capture: Capture::new(scope.catalogue),
        capture_options,
        scope,
        out,
        connections: BTreeMap::new(),
        unread_links: BTreeSet::new(),
        has_frames: false,
        is_whole: true,
    };
    let ending = match packets.is_live {
        true => report.follow(packets.read)?,
        false => report.read_file(packets.read)?,
    };
    report.capture.end();
    report.events()?;
    let Report { capture, out, connections, unread_links, has_frames, is_whole, .. } = report;
    if capture_options.list {
        out.line("")?;
    }
    out.line(&summary(capture.packets, &connections))?;
    if !has_frames && unread_links.is_empty() {
        out.error("", &format!("the packets contain no Kafka frames; {HINT}"))?;
    }
    let error = ending?;
    error.iter().try_for_each(|error| out.error("", error))?;
    Ok(is_whole && has_frames && error.is_none())
}

impl Report<'_> {
    /// Shows the packets of a file. Handing them over from a thread would cost more than reading.
    fn read_file(&mut self, read: ReadPackets) -> io::Result<Ending> {
        let mut shown = Ok(());
        let ending = read(&mut |packet| {
            shown = self.packet(&packet);
            shown.is_ok()
        });
        shown.map(|()| ending)
    }

    /// Shows the packets of a pipe. A thread reads them, so that a wait can time out.
    fn follow(&mut self, read: ReadPackets) -> io::Result<Ending> {
        let (sender, receiver) = sync_channel(AHEAD);
        let thread = thread::Builder::new()
            .spawn(move || read(&mut |packet| sender.send(packet).is_ok()))?;
        loop {
            let packet = match receiver.try_recv() {
                Ok(packet) => Some(packet),
                Err(TryRecvError::Disconnected) => break,
                Err(TryRecvError::Empty) => {
                    self.out.flush()?;
                    let since = Instant::now();
                    let packet = receiver.recv_timeout(TICK);
                    self.capture.wait(since.elapsed());
                    packet.ok()
                }
            };
            match packet {
                Some(packet) => self.packet(&packet)?,
                None => self.events()?,
            }
        }
        Ok(thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
    }

    fn packet(&mut self, packet: &Packet) -> io::Result<()> {
        self.capture.push(packet);
        if !packet.link.is_read() && self.unread_links.insert(packet.link) {
            let text = format!("{} is not supported; {LINKS}", packet.link);
            self.out.error(&format!("packet {}", self.capture.packets), &text)?;
        }
        self.events()
    }

    fn events(&mut self) -> io::Result<()> {
        while let Some(Event { from, to, kind }) = self.capture.next() {
            match kind {
                EventKind::Frame(frame) => {
                    self.has_frames = true;
                    learn_topics(&frame, &mut self.scope);
                    let shown = Shown { frame: &frame, from, to, scope: &self.scope };
                    if shown.is_wanted(&self.capture_options.only) {
                        self.is_whole &= shown.show(self.capture_options.list, self.out)?;
                    }
                }
                EventKind::Note(text) => self.out.line(&format!("{from} → {to}: {text}"))?,
                EventKind::Fault(text) => {
                    self.is_whole = false;
                    self.out.error(&format!("{from} → {to}"), &text)?;
                }
                EventKind::Closed(protocol) => *self.connections.entry(protocol).or_default() += 1,
            }
        }
        Ok(())
    }
}

/// The summary line, such as `24 packets, 3 connections: 2 Kafka, 1 TLS`.
fn summary(packets: usize, connections: &BTreeMap<Protocol, usize>) -> String {
    let name = |protocol| match protocol {
        Protocol::Kafka => "Kafka",
        Protocol::Tls => "TLS",
        Protocol::Other => "other",
    };
    let counts = connections.iter().map(|(kind, count)| format!("{count} {}", name(*kind)));
    let counts = counts.collect::<Vec<_>>().join(", ");
    let total: usize = connections.values().sum();
    let connection = if total == 1 { "connection" } else { "connections" };
    let colon = if counts.is_empty() { "" } else { ": " };
    format!("{packets} packets, {total} {connection}{colon}{counts}")
}

/// If `frame` is a response that lists topic ids with their names, records those pairs in `scope`.
fn learn_topics(frame: &Frame, scope: &mut Scope) {
    let Meaning::Response { request, .. } = &frame.meaning else { return };
    let topic_apis = [ApiKey::METADATA, ApiKey::CREATE_TOPICS, ApiKey::DESCRIBE_TOPIC_PARTITIONS];
    if !topic_apis.contains(&request.api_key) {
        return;
    }
    let Some(schema) = scope.catalogue.response(request.api_key) else { return };
    let tree = Tree::response_frame(schema, &frame.cut.bytes, request.version, &scope.options);
    let mut name = None;
    for node in tree.nodes() {
        match (node.role(), node.content()) {
            (Role::Field(field), Content::Text(text)) if field.schema_name == "Name" => {
                name = Some((node.depth(), text));
            }
            (Role::Field(field), Content::Uuid(id)) if field.schema_name == "TopicId" => {
                if let Some((_, name)) = name.filter(|(depth, _)| *depth == node.depth()) {
                    scope.context.add_topic(id, name);
                }
            }
            _ => {}
        }
    }
}
