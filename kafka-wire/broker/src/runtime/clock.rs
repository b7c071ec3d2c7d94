//! The broker's clock and id generator. Simulation tests replace both, to make runs deterministic.

use std::sync::Arc;
use std::sync::atomic::{AtomicI64, AtomicU64, Ordering::Relaxed};
use std::time::{Duration, Instant, SystemTime};

use kafka_coordinator::Timestamp;
use kafka_wire::Base64Uuid;
use uuid::Uuid;

/// A simulated time source and a seed for ids.
pub(crate) type Simulated = (Arc<dyn Fn() -> Timestamp + Send + Sync>, u64);

pub(crate) struct Clock {
    started: (Timestamp, Instant),
    simulated: Option<Simulated>,
    /// How far a test has advanced the clock, in milliseconds.
    ahead: AtomicI64,
    ids: AtomicU64,
}

impl Clock {
    pub(crate) fn new(simulated: Option<Simulated>) -> Self {
        let started = (system_time(), Instant::now());
        Self { started, simulated, ahead: AtomicI64::new(0), ids: AtomicU64::new(0) }
    }

    /// Monotonic time, for timers. Unaffected by system clock adjustments.
    pub(crate) fn monotonic(&self) -> Timestamp {
        self.read(|| self.started.0 + milliseconds(self.started.1.elapsed()))
    }

    /// Wall-clock time, comparable with the record timestamps that clients set.
    pub(crate) fn wall(&self) -> Timestamp {
        self.read(system_time)
    }

    pub(crate) fn advance(&self, time: Duration) {
        let later = |ahead: i64| Some(ahead.saturating_add(milliseconds(time)));
        let _ = self.ahead.try_update(Relaxed, Relaxed, later);
    }

    pub(crate) fn new_id(&self) -> Uuid {
        match &self.simulated {
            Some((_, seed)) => Uuid::from_u64_pair(*seed | 1 << 63, self.ids.fetch_add(1, Relaxed)),
            None => random_id(),
        }
    }

    fn read(&self, real: impl FnOnce() -> Timestamp) -> Timestamp {
        let now = self.simulated.as_ref().map_or_else(real, |(time, _)| time());
        now.saturating_add(self.ahead.load(Relaxed))
    }
}

/// Like Kafka's `Uuid.randomUuid`, returns an id whose text has no `-`. A command would mistake an
/// id that starts with one for a flag.
fn random_id() -> Uuid {
    loop {
        let id = Uuid::new_v4();
        if !Base64Uuid(id).to_string().contains('-') {
            return id;
        }
    }
}

fn system_time() -> Timestamp {
    milliseconds(SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default())
}

/// Converts milliseconds to a `Duration`. Negative values become zero.
pub(crate) fn duration(milliseconds: impl Into<i64>) -> Duration {
    Duration::from_millis(milliseconds.into().try_into().unwrap_or_default())
}

pub(crate) fn milliseconds(time: Duration) -> i64 {
    time.as_millis().try_into().unwrap_or(i64::MAX)
}
