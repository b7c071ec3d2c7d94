//! Forwards SlateDB's warnings and errors from the `log` crate to the broker's log.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use log::{Level, LevelFilter, Log, Metadata, Record};
use tokio::time::Instant;

/// Each of SlateDB's log statements is forwarded at most once in this period.
const PERIOD: Duration = Duration::from_secs(60);

/// Parts of the messages that a healthy broker causes. They are logged at the debug level.
const ROUTINE: [&str; 5] = [
    // Producers are faster than the bucket. SlateDB warns again if that lasts for 30 seconds.
    "applying backpressure",
    // A reader still holds a buffer, which is freed a moment later.
    "outstanding references to wal id",
    // A restarted compactor discards a job that is outdated or that the scheduler has postponed.
    "compaction destination is lesser",
    "compaction validation failed",
    // The broker reports a failover itself.
    "error=Fenced",
];

/// Installs the logger. Other applications of the library choose their own.
pub fn forward_slatedb() {
    static FORWARDER: Forwarder = Forwarder(Mutex::new(BTreeMap::new()));
    if log::set_logger(&FORWARDER).is_ok() {
        log::set_max_level(LevelFilter::Warn);
    }
}

struct Forwarder(Mutex<BTreeMap<Statement, RateLimit>>);

/// The file and line of a log statement.
type Statement = (Option<&'static str>, Option<u32>);

#[derive(Default)]
struct RateLimit {
    logged_at: Option<Instant>,
    suppressed: u64,
}

impl Log for Forwarder {
    fn enabled(&self, metadata: &Metadata<'_>) -> bool {
        metadata.level() <= Level::Warn && metadata.target().starts_with("slatedb")
    }

    fn log(&self, record: &Record<'_>) {
        if !self.enabled(record.metadata()) {
            return;
        }
        let message = record.args().to_string();
        if ROUTINE.iter().any(|part| message.contains(part)) {
            return tracing::debug!("SlateDB: {message}");
        }

        let mut limits = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let limit = limits.entry((record.file_static(), record.line())).or_default();
        let Some(suppressed) = limit.admit() else { return };
        drop(limits);

        let suppressed = (suppressed > 0).then_some(suppressed);
        match record.level() {
            Level::Error => tracing::error!(suppressed, "SlateDB: {message}"),
            _ => tracing::warn!(suppressed, "SlateDB: {message}"),
        }
    }

    fn flush(&self) {}
}

impl RateLimit {
    /// Returns `None` if the message must be suppressed, or else how many were since the last one.
    fn admit(&mut self) -> Option<u64> {
        if self.logged_at.is_some_and(|at| at.elapsed() < PERIOD) {
            self.suppressed += 1;
            return None;
        }
        self.logged_at = Some(Instant::now());
        Some(std::mem::take(&mut self.suppressed))
    }
}
