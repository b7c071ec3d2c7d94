//! Shows the frames of a capture, each as soon as it is complete.

mod shown;

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::mpsc::{RecvTimeoutError, TryRecvError};
use std::time::{Duration, Instant};

use kafka_wire::ApiKey;
use kafka_wire::inspect::{Content, Role, Tree};

use self::shown::Shown;
use crate::explain::capture::{Capture, Event, EventKind, Frame, Meaning, Protocol};
use crate::explain::input::Packets;
use crate::explain::output::Output;
use crate::explain::view::Scope;
use crate::schemas::HINT;

/// How often to check queued frames while no packets arrive.
const TICK: Duration = Duration::from_millis(100);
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
    capture_options: &'r CaptureOptions,
    scope: Scope,
    out: &'r mut Output,
    connections: BTreeMap<Protocol, usize>,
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
    let connections = BTreeMap::new();
    let mut capture = Capture::new(scope.catalogue);
    let mut report =
        Report { capture_options, scope, out, connections, has_frames: false, is_whole: true };
    let mut unread_links = BTreeSet::new();
    loop {
        let packet = match packets.receiver.try_recv() {
            Ok(packet) => Ok(packet),
            Err(TryRecvError::Disconnected) => break,
            Err(TryRecvError::Empty) if packets.is_live => {
                report.out.flush()?;
                let since = Instant::now();
                let packet = packets.receiver.recv_timeout(TICK);
                capture.wait(since.elapsed());
                packet
            }
            Err(TryRecvError::Empty) => packets.receiver.recv().map_err(RecvTimeoutError::from),
        };
        if let Ok(packet) = packet {
            capture.push(&packet);
            if !packet.link.is_read() && unread_links.insert(packet.link) {
                let text = format!("{} is not supported; {LINKS}", packet.link);
                report.out.error(&format!("packet {}", capture.packets), &text)?;
            }
        }
        report.events(&mut capture)?;
    }
    capture.end();
    report.events(&mut capture)?;
    let Report { out, connections, has_frames, is_whole, .. } = report;
    if capture_options.list {
        out.line("")?;
    }
    out.line(&summary(capture.packets, &connections))?;
    if !has_frames && unread_links.is_empty() {
        out.error("", &format!("the packets contain no Kafka frames; {HINT}"))?;
    }
    let error = packets.finish()?;
    error.iter().try_for_each(|error| out.error("", error))?;
    Ok(is_whole && has_frames && error.is_none())
}

impl Report<'_> {
    fn events(&mut self, capture: &mut Capture) -> io::Result<()> {
        while let Some(Event { from, to, kind }) = capture.next() {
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
