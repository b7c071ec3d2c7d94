//! Rate-limits the log lines that clients can trigger.

use std::collections::HashMap;
use std::hash::{BuildHasher, Hash};
use std::mem;
use std::net::IpAddr;
use std::sync::Mutex;
use std::time::Duration;

use ::tokio::time::Instant;

use super::peer::network_of;
use super::sync::lock;

const WINDOW: Duration = Duration::from_secs(60);
/// Maximum number of identical log lines per address in one window. Two higher limits apply to all
/// lines of an address, and to all lines in total. With these tiers, one noisy client cannot crowd
/// out other clients at its address, and one address cannot crowd out other addresses.
const EQUAL_LINES: u32 = 10;
const LINES_OF_ADDRESS: u32 = 100;
const ALL_LINES: u32 = 1000;

/// A fixed-window rate limiter for one kind of log line.
#[derive(Debug, Default)]
pub struct LogLimit(Mutex<Window>);

/// A permit to log one line.
#[derive(Debug)]
pub struct Line {
    /// The number of lines suppressed since the last permit, if any.
    pub skipped: Option<u64>,
}

#[derive(Debug, Default)]
struct Window {
    start: Option<Instant>,
    /// Line counts for this window: per address and subject, per address, and in total. Keys are
    /// hashed. Suppressed lines add no entries.
    counts: HashMap<u64, u32>,
    skipped: u64,
}

impl LogLimit {
    /// Returns a permit if a line about the client at `address` may be logged. Lines with the same
    /// `subject` count as identical.
    pub fn admit(&self, address: IpAddr, subject: impl Hash) -> Option<Line> {
        let mut window = lock(&self.0);
        if window.start.is_none_or(|start| start.elapsed() >= WINDOW) {
            window.start = Some(Instant::now());
            window.counts.clear();
        }

        let network = network_of(address);
        let hasher = window.counts.hasher();
        let limits = [
            (hasher.hash_one((0, network, subject)), EQUAL_LINES),
            (hasher.hash_one((1, network)), LINES_OF_ADDRESS),
            (hasher.hash_one(2), ALL_LINES),
        ];
        if limits.iter().any(|(key, limit)| window.counts.get(key) >= Some(limit)) {
            window.skipped += 1;
            return None;
        }

        for (key, _) in limits {
            *window.counts.entry(key).or_default() += 1;
        }
        Some(Line { skipped: Some(mem::take(&mut window.skipped)).filter(|count| *count > 0) })
    }
}

/// Truncates client-supplied text for a log message. The limit fits any valid topic name.
#[must_use]
pub fn truncated(text: &str) -> String {
    truncated_to(250, text)
}

/// Keeps the first `max_chars` characters of `text`, and appends `...` if there were more.
pub(super) fn truncated_to(max_chars: usize, text: &str) -> String {
    let ellipsis = if text.chars().nth(max_chars).is_some() { "..." } else { "" };
    format!("{text:.max_chars$}{ellipsis}")
}
