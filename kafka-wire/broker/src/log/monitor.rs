//! Tracks failing logs, and logs failures at a limited rate.

use std::collections::{BTreeMap, HashMap};
use std::fmt::Display;
use std::sync::Arc;
use std::time::Duration;

use kafka_wire::KafkaString;
use kafka_wire::internal::truncated;
use tokio::time::Instant;
use tracing::{error, info, warn};
use uuid::Uuid;

use super::counters::Counters;
use crate::error::{Error, ErrorKind, escape_control_chars};
use crate::runtime::locks::Lock;
use crate::store::LogName;

/// How long a log stays marked as failing after an error. This is also the rate limit window: each
/// message is logged at most `BURST` times per window.
const FAILURE_WINDOW: Duration = Duration::from_secs(60);
const BURST: u32 = 5;

/// The placeholder method name for a failure that did not come from a store call, such as corrupt
/// data.
const NO_METHOD: &str = "";

pub(crate) struct Monitor {
    state: Lock<MonitorState>,
    pub(crate) counters: Arc<Counters>,
}

#[derive(Default)]
struct MonitorState {
    failing: BTreeMap<LogName, Failure>,
    /// The names of the topics that have logs.
    topics: HashMap<Uuid, KafkaString>,
    rates: BTreeMap<&'static str, RateLimiter>,
}

struct Failure {
    method: &'static str,
    error: Error,
    at: Instant,
    logged_at: Option<Instant>,
}

/// A fixed-window rate limiter for one log message.
struct RateLimiter {
    since: Instant,
    logged: u32,
    /// The number of events suppressed since the message was last logged.
    suppressed: u64,
}

impl Monitor {
    pub(super) fn new(counters: Arc<Counters>) -> Self {
        Self { state: Lock::default(), counters }
    }

    pub(crate) fn failing_logs(&self) -> BTreeMap<LogName, Error> {
        let seen = self.state.lock();
        let recent =
            seen.failing.iter().filter(|(_, failure)| failure.at.elapsed() < FAILURE_WINDOW);
        recent.map(|(log, failure)| (log.clone(), failure.error.clone())).collect()
    }

    /// Records the name of the topic `id`, so that errors about its logs can name the topic. Pass
    /// `None` to forget the name once the topic's logs are deleted.
    pub(crate) fn name_topic(&self, id: Uuid, name: Option<&str>) {
        let topics = &mut self.state.lock().topics;
        match name {
            Some(name) => topics.insert(id, name.into()),
            None => topics.remove(&id),
        };
    }

    /// The topic and the partition that a log belongs to.
    pub(crate) fn owner(&self, log: &LogName) -> Option<(KafkaString, i32)> {
        let (id, partition) = log.partition()?;
        Some((self.state.lock().topics.get(&id)?.clone(), partition))
    }

    /// Records a completed store call.
    pub(crate) fn record_call(
        &self,
        method: &'static str,
        log: &LogName,
        time: Duration,
        error: Option<&Error>,
    ) {
        self.counters.count_call(method, time, error.is_some());
        let mut seen = self.state.lock();

        let is_recovered = |failure: &Failure| failure.method == method || method == "delete";
        if let Some(error) = error {
            drop(seen);
            // Do not log fencing here. Either the broker fenced its own handle, or it is about to
            // stop and report the reason.
            if error.kind() != ErrorKind::Fenced {
                self.fail(method, log, error);
            }
        } else if seen.failing.get(log).is_some_and(is_recovered) {
            let was_logged =
                seen.failing.remove(log).is_some_and(|failure| failure.logged_at.is_some());
            drop(seen);
            if was_logged && method != "delete" {
                info!(%log, method, "log recovered");
            }
        }
    }

    /// Records that a log cannot be read or written because its data is corrupt or has a newer
    /// format. Other errors are ignored here; a failed store call is already recorded when it
    /// completes.
    pub(crate) fn failed(&self, log: &LogName, error: &Error) {
        if matches!(error.kind(), ErrorKind::Damaged | ErrorKind::NewerFormat) {
            self.fail(NO_METHOD, log, error);
        }
    }

    /// Logs a rate-limited warning about background work on a topic or log.
    pub(crate) fn warn(&self, message: &'static str, of: &str, error: impl Display) {
        let admitted = self.state.lock().admit(message);
        if let Some(suppressed) = admitted {
            warn!(of, error = %escape_control_chars(error), suppressed, "{message}");
        }
    }

    /// Logs a rate-limited warning that a share group has archived `records` records of a
    /// partition because of its delivery limit.
    pub(crate) fn warn_archived(&self, group: &str, (topic, partition): (Uuid, i32), records: i64) {
        const MESSAGE: &str = "share group archived records that reached the delivery limit";
        let mut seen = self.state.lock();
        let Some(suppressed) = seen.admit(MESSAGE) else { return };
        let topic = seen.topics.get(&topic).cloned();
        drop(seen);
        let group = truncated(group);
        warn!(group, topic = topic.as_deref(), partition, records, suppressed, "{MESSAGE}");
    }

    /// Counts `acks=0` batches that will not be written, and logs a rate-limited warning.
    #[cold]
    pub(crate) fn dropped(&self, topic: &str, partition: i32, batches: usize, cause: &dyn Display) {
        const MESSAGE: &str = "dropped batches that were sent with acks=0";
        self.counters.count_dropped(batches);
        let Some(suppressed) = self.state.lock().admit(MESSAGE) else { return };
        let topic = truncated(topic);
        let cause = escape_control_chars(cause);
        warn!(topic, partition, batches, %cause, suppressed, "{MESSAGE}");
    }

    /// Records a failure, and reports it at most once per minute for each log.
    fn fail(&self, method: &'static str, log: &LogName, error: &Error) {
        const MESSAGE: &str = "log operation failed";
        let mut seen = self.state.lock();
        let at = Instant::now();
        let last = seen.failing.get(log).and_then(|failure| failure.logged_at);
        let is_due = last.is_none_or(|last| at - last >= FAILURE_WINDOW);
        let admitted = if is_due { seen.admit(MESSAGE) } else { None };

        let logged_at = admitted.map(|_| at).or(last);
        seen.failing.insert(log.clone(), Failure { method, error: error.clone(), at, logged_at });
        drop(seen);

        if let Some(suppressed) = admitted {
            let (topic, partition) = self.owner(log).unzip();
            let method = Some(method).filter(|method| *method != NO_METHOD);
            error!(%log, topic = topic.as_deref(), partition, method, %error, suppressed, "{MESSAGE}");
        }
    }
}

impl MonitorState {
    /// Applies the rate limit to `message`. Returns `None` if the message must be suppressed.
    /// Otherwise returns `Some(count)`, where `count` is the number of occurrences suppressed since
    /// the message was last logged, or `None` if nothing was suppressed.
    fn admit(&mut self, message: &'static str) -> Option<Option<u64>> {
        let since = Instant::now();
        let rate =
            self.rates.entry(message).or_insert(RateLimiter { since, logged: 0, suppressed: 0 });
        if since - rate.since >= FAILURE_WINDOW {
            (rate.since, rate.logged) = (since, 0);
        }
        if rate.logged == BURST {
            rate.suppressed += 1;
            return None;
        }
        rate.logged += 1;
        Some(Some(std::mem::take(&mut rate.suppressed)).filter(|count| *count > 0))
    }
}
