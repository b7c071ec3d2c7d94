//! Per-topic circuit breakers for the validator. While a topic's breaker is open, no connection
//! waits for the validation of that topic's batches.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use kafka_wire::KafkaString;
use tokio::time::Instant;
use tracing::{info, warn};
use uuid::Uuid;

use crate::metadata::info::TopicInfo;
use crate::runtime::locks::Lock;

/// The minimum time that a breaker stays open after a timeout.
///
/// One successful probe does not prove that the validator has recovered, because the result may
/// have come from the validator's cache. This delay gives the client time to retry the batch that
/// timed out. Clients retry within a second.
const COOLDOWN: Duration = Duration::from_secs(2);
/// How long a validator failure is remembered if no further call tests the validator, for example
/// because the producers have disconnected.
pub(super) const EXPIRY: Duration = Duration::from_secs(60);

/// The open breakers, by topic id.
#[derive(Default)]
pub(super) struct CircuitBreakers(Lock<BTreeMap<Uuid, Breaker>>);

struct Breaker {
    topic: KafkaString,
    last_timeout: Instant,
    is_probing: bool,
    /// Whether a slow failure has tripped the breaker. Some connection then depends on it, so every
    /// failed probe keeps it open. Otherwise, one producer's failing record must not do that.
    has_slow_failure: bool,
}

/// Whether the validator is called for a batch, and whether the connection waits for the result.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Admission {
    /// The connection waits for the call.
    Wait,
    /// The connection has already lost too much time to failed validator calls, so it waits at most
    /// this long.
    WaitAtMost(Duration),
    /// The topic's breaker is open. The call runs in the background to detect recovery.
    TopicProbe,
    /// The connection has already lost too much time to failed validator calls, so it does not
    /// wait. The call runs in the background to find out whether the validator works for this
    /// topic.
    ConnectionProbe,
    /// The batch is rejected without calling the validator, because a background call (a probe) is
    /// already running.
    Reject,
}

impl CircuitBreakers {
    /// Decides how to handle a batch if the topic's breaker is open. Returns `None` if the breaker
    /// is closed. If this returns [`Admission::TopicProbe`], call [`end_probe`](Self::end_probe)
    /// when the probe finishes.
    pub(super) fn admit(&self, topic: &TopicInfo) -> Option<Admission> {
        let mut breakers = self.0.lock();
        let breaker = breakers.get_mut(&topic.id).filter(|breaker| breaker.is_open())?;
        let was_probing = std::mem::replace(&mut breaker.is_probing, true);
        Some(if was_probing { Admission::Reject } else { Admission::TopicProbe })
    }

    /// Opens the topic's breaker, or keeps it open, after a call timed out or failed slowly.
    pub(super) fn trip(&self, topic: &TopicInfo, took: Duration, is_slow_failure: bool) {
        let last_timeout = Instant::now();
        let mut breakers = self.0.lock();
        if let Some(breaker) = breakers.get_mut(&topic.id).filter(|breaker| breaker.is_open()) {
            breaker.last_timeout = last_timeout;
            breaker.has_slow_failure |= is_slow_failure;
            return;
        }
        breakers.retain(|_, breaker| breaker.is_open());
        let breaker = Breaker {
            topic: topic.name.clone(),
            last_timeout,
            is_probing: false,
            has_slow_failure: is_slow_failure,
        };
        breakers.insert(topic.id, breaker);
        drop(breakers);

        const EFFECT: &str = "rejecting batches for this topic until it recovers";
        let topic = topic.name.as_str();
        if is_slow_failure {
            warn!(topic, ?took, "validator failed slowly; {EFFECT}");
        } else {
            warn!(topic, timeout = ?took, "validator timed out; {EFFECT}");
        }
    }

    pub(super) fn end_probe(&self, topic: &TopicInfo, has_responded: bool) {
        let mut breakers = self.0.lock();
        let Some(breaker) = breakers.get_mut(&topic.id) else { return };
        breaker.is_probing = false;
        if !has_responded && breaker.has_slow_failure {
            breaker.last_timeout = Instant::now();
        } else if has_responded && breaker.last_timeout.elapsed() >= COOLDOWN {
            breakers.remove(&topic.id);
            drop(breakers);
            info!(topic = topic.name.as_str(), "validator is responding again");
        }
    }

    pub(super) fn open_topics(&self) -> BTreeSet<KafkaString> {
        self.0
            .lock()
            .values()
            .filter(|breaker| breaker.is_open())
            .map(|breaker| breaker.topic.clone())
            .collect()
    }
}

impl Breaker {
    fn is_open(&self) -> bool {
        self.is_probing || self.last_timeout.elapsed() < EXPIRY
    }
}
