//! The state that all nodes share, and its clock.

use std::pin::pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, SystemTime};

use kafka_coordinator::Timestamp;
use kafka_coordinator::groups::{GroupResponse, Groups};
use kafka_coordinator::transactions::Transactions;
use kafka_wire::records::{Decompressor, RecordsOptions};
use tokio::sync::{Notify, oneshot};
use tokio::time::timeout;

use crate::acls::Acls;
use crate::api::client_quotas::Quotas;
use crate::configs::Configs;
use crate::limits::Limits;
use crate::nodes::Nodes;
use crate::topics::Topics;
use crate::users::Users;
use crate::work::Work;

/// 16 bytes in base64, as in Kafka.
pub(crate) const CLUSTER_ID: &str = "a2Fma2Etd2lyZS1icm9rZQ";

/// What handles the requests of all nodes.
#[derive(Debug, Clone)]
pub(crate) struct Broker(Arc<Shared>);

#[derive(Debug)]
struct Shared {
    state: Mutex<State>,
    work: Work,
    changed: Notify,
}

/// Everything that the cluster knows. One lock suffices, because one thread serves all requests.
#[derive(Debug)]
pub(crate) struct State {
    pub(crate) nodes: Nodes,
    pub(crate) topics: Topics,
    pub(crate) configs: Configs,
    pub(crate) groups: Groups<oneshot::Sender<GroupResponse>>,
    pub(crate) transactions: Transactions<()>,
    pub(crate) acls: Acls,
    pub(crate) users: Users,
    pub(crate) quotas: Quotas,
    pub(crate) limits: Limits,
    /// How far tests have advanced the clock, in milliseconds.
    pub(crate) ahead: i64,
    /// When the partitions next look for producers that have expired.
    pub(crate) next_expiry: Timestamp,
}

impl Broker {
    pub(crate) fn new(state: State) -> Self {
        Self(Arc::new(Shared {
            state: Mutex::new(state),
            work: Work::new(),
            changed: Notify::new(),
        }))
    }

    pub(crate) fn work(&self) -> &Work {
        &self.0.work
    }

    /// The state, for reading it and for changes that the coordinators do not see.
    pub(crate) fn state(&self) -> MutexGuard<'_, State> {
        lock(&self.0.state)
    }

    /// Changes the state, serves the outputs of the coordinators, and wakes timers and waits.
    pub(crate) fn change<R>(&self, change: impl FnOnce(&mut State) -> R) -> R {
        let mut state = self.state();
        let result = change(&mut state);
        state.serve_transactions();
        state.serve_groups();
        state.make_room();
        drop(state);
        self.0.changed.notify_waiters();
        result
    }

    /// Waits until `find` returns something. It runs again after each [`change`](Self::change).
    pub(crate) async fn until<R>(&self, find: impl Fn(&State) -> Option<R>) -> R {
        loop {
            let changed = self.0.changed.notified();
            if let Some(found) = find(&self.state()) {
                return found;
            }
            changed.await;
        }
    }

    /// Fires the timers, for ever.
    pub(crate) async fn keep_time(self) {
        loop {
            let changed = pin!(self.0.changed.notified());
            let left = self.state().until_deadline();
            if timeout(left, changed).await.is_err() {
                self.change(State::advance);
            }
        }
    }
}

impl State {
    /// The cluster's clock.
    pub(crate) fn now(&self) -> Timestamp {
        milliseconds(SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default())
            .saturating_add(self.ahead)
    }

    /// Fires the timers that are due.
    pub(crate) fn advance(&mut self) {
        let now = self.now();
        self.groups.advance(now);
        self.transactions.advance(now);
        if now >= self.next_expiry {
            let interval = self.configs.number("producer.id.expiration.check.interval.ms");
            self.next_expiry = now.saturating_add(interval);
            self.expire_producers(now - self.configs.number::<i64>("producer.id.expiration.ms"));
        }
    }

    pub(crate) fn decompressor(&self) -> Decompressor {
        Decompressor::new(RecordsOptions::new().with_batch_limit(self.limits.max_batch_bytes))
    }

    fn until_deadline(&self) -> Duration {
        let deadlines = [self.groups.deadline(), self.transactions.deadline()];
        duration(deadlines.into_iter().flatten().fold(self.next_expiry, i64::min) - self.now())
    }
}

/// Converts milliseconds; negative means none.
pub(crate) fn duration(milliseconds: impl Into<i64>) -> Duration {
    Duration::from_millis(milliseconds.into().try_into().unwrap_or_default())
}

pub(crate) fn milliseconds(time: Duration) -> i64 {
    time.as_millis().try_into().unwrap_or(i64::MAX)
}

/// Ignores poisoning: a test that panics must not take the cluster's thread with it.
pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
