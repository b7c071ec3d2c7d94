//! Bounds the total time that one connection loses to failing validator calls.
//!
//! Circuit breakers alone are not enough: a connection would still wait one timeout per topic, and
//! most other failures open no breaker. Each connection therefore has a *wait budget*. It may lose
//! one timeout on a single topic, and about two timeouts on all topics together. After that, it
//! waits for a topic's validation only once a background probe has succeeded.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::time::Duration;

use tokio::time::Instant;
use tracing::warn;
use uuid::Uuid;

use super::breakers::{Admission, EXPIRY};

/// Slack added to `Admission::WaitAtMost`, so that scheduling delays do not time out a fast
/// validator.
const JITTER: Duration = Duration::from_millis(100);

#[derive(Default)]
pub(super) struct WaitBudget {
    topics: BTreeMap<Uuid, Topic>,
    /// The total time spent waiting for failed calls. Each topic contributes at most one timeout,
    /// so that a single broken topic never affects the others.
    lost: Duration,
    /// The time spent waiting for failed calls on topics that appeared to have recovered. When this
    /// reaches half a timeout, a new outage is assumed to have begun.
    lost_again: Duration,
    last_failure: Option<Instant>,
    /// The end time of the last failed call that was added to `lost`. It prevents the time of
    /// overlapping calls from being counted twice.
    charged_until: Option<Instant>,
    has_warned: bool,
}

#[derive(Default)]
struct Topic {
    /// The time spent on failed calls. Successful calls reduce it, so sporadic failures do not add
    /// up.
    lost: Duration,
    /// The duration of the slowest call that succeeded while the wait budget was exhausted. A
    /// failure resets it to `None`.
    latency: Option<Duration>,
    is_probing: bool,
}

impl WaitBudget {
    /// Decides whether the connection waits for this topic's validator call. If this returns
    /// [`Admission::ConnectionProbe`], call [`end_probe`](Self::end_probe) when the probe finishes.
    pub(super) fn admit(&mut self, id: Uuid, timeout: Duration, peer: SocketAddr) -> Admission {
        if self
            .last_failure
            .is_some_and(|failed_at| failed_at.elapsed() >= EXPIRY.max(timeout.saturating_mul(2)))
        {
            *self = Self::default();
        }
        if !self.is_spent(id, timeout) {
            return Admission::Wait;
        }
        if !std::mem::replace(&mut self.has_warned, true) {
            warn!(
                %peer,
                "validator keeps failing; this connection no longer waits for validation of the \
                 failing topics"
            );
        }

        let topic = self.topics.entry(id).or_default();
        if let Some(latency) = topic.latency {
            // The success may have come from the validator's cache, so it does not earn a full timeout.
            return Admission::WaitAtMost(2 * latency + JITTER);
        }
        let was_probing = std::mem::replace(&mut topic.is_probing, true);
        if was_probing { Admission::Reject } else { Admission::ConnectionProbe }
    }

    pub(super) fn end_probe(&mut self, id: Uuid) {
        self.topics.entry(id).and_modify(|topic| topic.is_probing = false);
    }

    pub(super) fn record_success(&mut self, id: Uuid, took: Duration, timeout: Duration) {
        if self.is_spent(id, timeout) {
            let topic = self.topics.entry(id).or_default();
            topic.latency = topic.latency.max(Some(took));
        }
        self.update_lost(id, timeout, |lost| lost.saturating_sub(took));
    }

    pub(super) fn record_failure(
        &mut self,
        id: Uuid,
        admission: Admission,
        took: Duration,
        timeout: Duration,
    ) {
        let now = Instant::now();
        self.last_failure = Some(now);
        self.topics.entry(id).or_default().latency = None;
        match admission {
            Admission::Wait => {
                let charge =
                    self.charged_until.replace(now).map_or(took, |until| took.min(now - until));
                self.update_lost(id, timeout, |lost| lost + charge);
            }
            Admission::WaitAtMost(limit) => self.lost_again += took.min(limit),
            _ => {}
        }
        if self.lost_again >= timeout / 2 {
            // A new outage has begun, so earlier successes no longer justify waiting.
            self.lost_again = Duration::ZERO;
            self.topics.values_mut().for_each(|topic| topic.latency = None);
        }
    }

    fn update_lost(&mut self, id: Uuid, timeout: Duration, update: impl Fn(Duration) -> Duration) {
        let Some(topic) = self.topics.get_mut(&id) else { return };
        self.lost = self.lost.saturating_sub(topic.lost.min(timeout));
        topic.lost = update(topic.lost);
        self.lost += topic.lost.min(timeout);
    }

    /// Whether the wait budget is exhausted, either for this topic or for the whole connection. The
    /// connection's threshold is 1.5 timeouts, because the call that crosses it can add up to one
    /// more full timeout.
    fn is_spent(&self, id: Uuid, timeout: Duration) -> bool {
        self.lost > timeout.saturating_add(timeout / 2)
            || self.topics.get(&id).is_some_and(|topic| topic.lost >= timeout)
    }
}
