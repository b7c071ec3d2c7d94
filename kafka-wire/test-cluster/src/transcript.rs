//! The cluster's event log: requests, closed connections and actions taken by the test.

use std::collections::VecDeque;
use std::fmt;
use std::net::SocketAddr;
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use kafka_wire::{ApiKey, ApiVersion, ErrorCode, KafkaString};

use crate::sync::lock;

/// Maximum number of retained entries.
pub(crate) const ENTRIES: usize = 4096;
/// Client-supplied names are truncated to this many bytes.
const NAME_BYTES: usize = 255;
/// How many recent entries are searched to find the client id of a connection that has closed.
const LOOK_BACK: usize = 256;

/// A callback that receives each line as it is logged.
pub(crate) type Sink = Box<dyn Fn(&str) + Send + Sync>;

#[derive(Clone)]
pub(crate) struct Transcript(Arc<Shared>);

struct Shared {
    start: Instant,
    sink: Option<Sink>,
    entries: Mutex<Entries>,
}

#[derive(Default)]
struct Entries {
    latest: VecDeque<Entry>,
    next: u64,
}

#[derive(Clone)]
pub(crate) struct Entry {
    pub(crate) number: u64,
    /// Real time since startup.
    pub(crate) time: Duration,
    pub(crate) event: Event,
}

#[derive(Clone)]
pub(crate) enum Event {
    Request(Connection, Exchange),
    /// A connection has closed, for this reason.
    Closed(Connection, String),
    Note(String),
}

#[derive(Clone)]
pub(crate) struct Connection {
    pub(crate) node: i32,
    pub(crate) peer: SocketAddr,
    pub(crate) client_id: KafkaString,
}

/// A summary of a request and its response. It holds only names and codes, never secrets.
#[derive(Clone)]
pub(crate) struct Exchange {
    pub(crate) api: ApiKey,
    pub(crate) version: ApiVersion,
    pub(crate) subjects: Vec<(Subject, KafkaString)>,
    pub(crate) faults: Vec<Arc<str>>,
    /// The distinct error codes in the response, or `None` if there is no response.
    pub(crate) errors: Option<Vec<ErrorCode>>,
}

/// The kind of resource that a name in a request refers to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Subject {
    Topic,
    Group,
    TransactionalId,
}

impl Transcript {
    pub(crate) fn new(sink: Option<Sink>) -> Self {
        Self(Arc::new(Shared { start: Instant::now(), sink, entries: Mutex::default() }))
    }

    /// Records a newly received request and returns its entry number. The log callback is not
    /// called until the entry is updated.
    pub(crate) fn begin(&self, connection: Connection, exchange: Exchange) -> u64 {
        self.push(Event::Request(connection, exchange))
    }

    pub(crate) fn update(&self, number: u64, change: impl FnOnce(&mut Exchange)) {
        let mut entries = lock(&self.0.entries);
        let first = entries.latest.front().map_or(0, |entry| entry.number);
        let index = number.checked_sub(first).and_then(|index| usize::try_from(index).ok());
        let Some(entry) = index.and_then(|index| entries.latest.get_mut(index)) else { return };

        if let Event::Request(_, exchange) = &mut entry.event {
            change(exchange);
        }
        if let Some(sink) = &self.0.sink {
            let line = entry.to_string();
            drop(entries);
            sink(&line);
        }
    }

    pub(crate) fn closed(&self, node: i32, peer: SocketAddr, reason: String) {
        let peer_client_id = |entry: &Entry| match &entry.event {
            Event::Request(from, _) if from.peer == peer => Some(from.client_id.clone()),
            _ => None,
        };
        let client_id =
            lock(&self.0.entries).latest.iter().rev().take(LOOK_BACK).find_map(peer_client_id);

        let connection = Connection { node, peer, client_id: client_id.unwrap_or_default() };
        self.add(Event::Closed(connection, reason));
    }

    pub(crate) fn note(&self, text: impl fmt::Display) {
        self.add(Event::Note(text.to_string()));
    }

    /// The last `count` entries that match `is_wanted`, oldest first.
    pub(crate) fn last(&self, count: usize, is_wanted: impl Fn(&Entry) -> bool) -> Vec<Entry> {
        let entries = lock(&self.0.entries);
        let wanted = entries.latest.iter().rev().filter(|entry| is_wanted(entry));
        let mut last: Vec<_> = wanted.take(count).cloned().collect();
        last.reverse();
        last
    }

    /// Formats the entries that [`last`](Self::last) returns, one per line.
    pub(crate) fn lines(&self, count: usize, is_wanted: impl Fn(&Entry) -> bool) -> String {
        self.last(count, is_wanted).iter().map(|entry| format!("{entry}\n")).collect()
    }

    #[cfg(feature = "control")]
    pub(crate) fn clear(&self) {
        lock(&self.0.entries).latest.clear();
    }

    fn add(&self, event: Event) {
        let number = self.push(event);
        self.update(number, |_| ());
    }

    fn push(&self, event: Event) -> u64 {
        let time = self.0.start.elapsed();
        let mut entries = lock(&self.0.entries);
        let number = entries.next;
        entries.next += 1;

        if entries.latest.len() == ENTRIES {
            entries.latest.pop_front();
        }
        entries.latest.push_back(Entry { number, time, event });
        number
    }
}

impl fmt::Debug for Transcript {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Transcript").finish_non_exhaustive()
    }
}

impl Entry {
    pub(crate) fn exchange(&self) -> Option<&Exchange> {
        let Event::Request(_, exchange) = &self.event else { return None };
        Some(exchange)
    }
}

#[cfg(feature = "control")]
impl Exchange {
    /// Whether the response contains an error, or a fault fired and there is no response yet.
    pub(crate) fn has_failed(&self) -> bool {
        self.errors.as_ref().map_or(!self.faults.is_empty(), |errors| !errors.is_empty())
    }
}

impl fmt::Display for Entry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:8.3}s ", self.time.as_secs_f64())?;
        match &self.event {
            Event::Request(connection, exchange) => write!(f, "{connection} {exchange}"),
            Event::Closed(connection, reason) => write!(f, "{connection} closed: {}", Line(reason)),
            Event::Note(text) => Line(text).fmt(f),
        }
    }
}

impl fmt::Display for Connection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "node {} {}@{}", self.node, Line(&self.client_id), self.peer)
    }
}

impl fmt::Display for Exchange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} v{}", api_name(self.api), self.version)?;
        for (subject, name) in &self.subjects {
            write!(f, " {}={}", subject.name(), Line(name))?;
        }

        match self.errors.as_deref() {
            None => f.write_str(" -> no answer")?,
            Some([]) => f.write_str(" -> ok")?,
            Some([first, others @ ..]) => {
                write!(f, " -> {first}")?;
                others.iter().try_for_each(|code| write!(f, ", {code}"))?;
            }
        }
        self.faults.iter().try_for_each(|fault| write!(f, " [{fault}]"))
    }
}

impl Subject {
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Topic => "topic",
            Self::Group => "group",
            Self::TransactionalId => "transactional_id",
        }
    }
}

/// Text with its control characters escaped, so that a client cannot forge a line.
struct Line<'a>(&'a str);

impl fmt::Display for Line<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.chars().try_for_each(|character| match character.is_control() {
            true => character.escape_default().fmt(f),
            false => fmt::Write::write_char(f, character),
        })
    }
}

pub(crate) fn api_name(api: ApiKey) -> String {
    api.name().map_or_else(|| format!("API {}", api.0), Into::into)
}

/// Returns a truncated copy of a name, which does not keep the request's buffer alive.
pub(crate) fn kept(name: &str) -> KafkaString {
    let start = (0..=name.len().min(NAME_BYTES)).rev().find_map(|end| name.get(..end));
    start.unwrap_or_default().into()
}
