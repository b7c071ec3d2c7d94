//! The broker's counters. They are separate from the broker, so that a process can keep them when it
//! reopens its store.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use kafka_wire::internal::Meter;

const METHODS: [&str; 7] = ["append", "read", "open", "delete", "offsets", "trim", "replace"];

/// Call statistics for one store method.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct CallStatus {
    /// The number of completed calls.
    pub calls: u64,
    /// The number of calls that failed, panicked or timed out.
    pub failures: u64,
    /// The total duration of all completed calls.
    pub time: Duration,
}

/// The counters of one or more brokers.
#[derive(Debug, Default)]
pub struct Counters {
    /// The requests of all servers.
    pub(crate) meter: Arc<Meter>,
    /// The store calls, in the order of `METHODS`.
    calls: [CallCounters; METHODS.len()],
    dropped_batches: AtomicU64,
}

#[derive(Debug, Default)]
struct CallCounters {
    calls: AtomicU64,
    failures: AtomicU64,
    nanoseconds: AtomicU64,
}

impl Counters {
    /// The number of `acks=0` batches that were rejected or discarded.
    #[must_use]
    pub fn dropped_batches(&self) -> u64 {
        self.dropped_batches.load(Relaxed)
    }

    pub(super) fn count_dropped(&self, batches: usize) {
        self.dropped_batches.fetch_add(batches as u64, Relaxed);
    }

    pub(crate) fn calls(&self) -> BTreeMap<&'static str, CallStatus> {
        let statuses = self.calls.iter().map(|counters| CallStatus {
            calls: counters.calls.load(Relaxed),
            failures: counters.failures.load(Relaxed),
            time: Duration::from_nanos(counters.nanoseconds.load(Relaxed)),
        });
        METHODS.into_iter().zip(statuses).collect()
    }

    pub(super) fn count_call(&self, method: &str, time: Duration, has_failed: bool) {
        let mut all = METHODS.iter().zip(&self.calls);
        if let Some((_, counters)) = all.find(|(name, _)| **name == method) {
            counters.calls.fetch_add(1, Relaxed);
            counters.failures.fetch_add(has_failed.into(), Relaxed);
            counters.nanoseconds.fetch_add(time.as_nanos().try_into().unwrap_or(0), Relaxed);
        }
    }
}
