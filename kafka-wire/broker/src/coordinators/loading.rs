//! Loads a coordinator from its log, and reloads it after a failure or a leader change.

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::SeqCst};
use std::time::Duration;

use kafka_coordinator::{Producer, Record, Write};
use kafka_wire::ErrorCode;
use kafka_wire::records::RecordBatch;
use tokio::time::{Instant, sleep};

use crate::error::{BatchReadError, Error, ErrorKind};
use crate::log::journal::Journal;
use crate::metadata::Metadata;
use crate::runtime::locks::{Lock, Rank};
use crate::runtime::sync::{AsyncLock, back_off, start, with_timeout};

/// How long a request waits for its coordinator before failing with a retriable error.
const LOAD_TIMEOUT: Duration = Duration::from_secs(5);
/// The pause between the steps of [`Coordinators::repeat_until_done`].
const STEP_INTERVAL: Duration = Duration::from_millis(20);

/// A kind of coordinator (group, transaction or share), with its settings.
pub(crate) trait CoordinatorKind: Send + Sync + Sized + 'static {
    const TOPIC: &'static str;
    type Service: Clone + Send + Sync + 'static;

    /// Creates an inactive service, which has no coordinator until `load` is called.
    fn service(&self, state_log: &Arc<StateLog>) -> Self::Service;

    /// Loads a coordinator through [`StateLog::replay`], and puts it into the service.
    fn load(
        &self,
        state_log: &StateLog,
        service: &Self::Service,
    ) -> impl Future<Output = Result<(), Error>> + Send;

    fn run(service: &Self::Service) -> impl Future<Output = io::Error> + Send;
    fn resign(service: &Self::Service);
}

/// The partition in which a coordinator keeps its state.
pub(crate) struct StateLog {
    pub(crate) metadata: Arc<Metadata>,
    pub(crate) journal: Arc<Journal>,
    /// The log's generation when the coordinator was loaded. The generation increases whenever the
    /// log fails, so a mismatch means that the coordinator must be reloaded.
    generation: AtomicU64,
}

/// All coordinators of one kind, such as the group coordinators. There is one for each partition of
/// the kind's internal topic.
pub(crate) struct Coordinators<K: CoordinatorKind> {
    pub(crate) kind: Arc<K>,
    pub(super) metadata: Arc<Metadata>,
    slots: Lock<BTreeMap<i32, Arc<Slot<K>>>>,
    /// The journal of each partition, shared by all coordinator kinds that use the topic.
    journals: Arc<Lock<BTreeMap<i32, Arc<Journal>>>>,
}

struct Slot<K: CoordinatorKind> {
    kind: Arc<K>,
    state_log: Arc<StateLog>,
    service: K::Service,
    /// The leader epoch in which the coordinator was loaded, or `None` if it is not active.
    epoch: Lock<Option<i32>>,
    loading: AsyncLock,
    is_supervised: AtomicBool,
}

/// Restarts a coordinator's task if a runtime shuts down and drops it. The timers and pending
/// writes belong to the service, so the new task continues without a reload.
struct SupervisorGuard<K: CoordinatorKind>(Arc<Slot<K>>);

impl StateLog {
    /// Calls `apply` for each stored batch. After the replay, the coordinator can write to the log
    /// until a write fails.
    pub(crate) async fn replay(
        &self,
        apply: impl FnMut(&RecordBatch<'_>) -> Result<(), BatchReadError>,
    ) -> Result<(), Error> {
        let end = self.journal.load(apply).await?;
        self.generation.store(end.generation, SeqCst);
        Ok(())
    }

    /// Queues a coordinator's records for writing. The store call runs in the returned future, so
    /// the caller may hold the service's lock.
    pub(crate) fn store(&self, records: &[Record], producer: Option<Producer>) -> Write {
        let receipt = self.journal.push(records, producer, self.generation.load(SeqCst));
        let journal = Arc::clone(&self.journal);
        Write::later(async move {
            receipt.map_err(io::Error::other)?.wait().await.map_err(io::Error::other)?;
            let end = journal.log.state().end.offset;
            journal.snapshot_if_due(end);
            Ok(())
        })
    }
}

impl<K: CoordinatorKind> Coordinators<K> {
    pub(crate) fn new(metadata: &Arc<Metadata>, kind: K) -> Self {
        Self {
            kind: Arc::new(kind),
            metadata: Arc::clone(metadata),
            slots: Lock::new(Rank::Coordinators, BTreeMap::new()),
            journals: Arc::default(),
        }
    }

    /// Creates coordinators of another kind that share this topic and its journals.
    pub(crate) fn sharing_journals<O: CoordinatorKind>(&self, kind: O) -> Coordinators<O> {
        Coordinators {
            journals: Arc::clone(&self.journals),
            ..Coordinators::new(&self.metadata, kind)
        }
    }

    /// Loads the coordinators of all partitions, which fences their logs.
    pub(crate) async fn load_all(&self) -> Result<(), Error> {
        let count = self.metadata.state().topics.get(K::TOPIC).map_or(0, |topic| topic.count());
        let slots = (0..count).map(|index| self.slot(index)).collect::<Result<Vec<_>, _>>()?;
        let loads: Vec<_> = slots.into_iter().map(|slot| start(slot.load())).collect();
        for load in loads {
            load.finish().await.ok_or(ErrorCode::UNKNOWN_SERVER_ERROR)??;
        }
        Ok(())
    }

    /// Creates the internal topic when it is first needed, as Kafka does.
    pub(crate) async fn ensure_topic(&self) -> Result<(), ErrorCode> {
        if self.metadata.state().topics.get(K::TOPIC).is_ok() {
            return Ok(());
        }
        let create = self.metadata.change(|draft| draft.auto_create_topic(K::TOPIC));
        match with_timeout(LOAD_TIMEOUT, Box::pin(create)).await {
            Some(Ok(Ok(()))) => Ok(()),
            // The write failed, or a client created a topic with a colliding name.
            _ => Err(ErrorCode::COORDINATOR_NOT_AVAILABLE),
        }
    }

    /// The coordinator of a group id or a transactional id.
    pub(crate) async fn of(&self, id: &str) -> Result<K::Service, ErrorCode> {
        self.ensure_topic().await?;
        let index = self.metadata.state().topics.partition_of(K::TOPIC, id);
        self.get(index).await
    }

    /// Returns the coordinator for partition `index` of the internal topic, loading it if
    /// necessary.
    pub(crate) async fn get(&self, index: i32) -> Result<K::Service, ErrorCode> {
        let slot = self.slot(index)?;
        if !slot.is_loaded() {
            // Loading continues even if this request times out.
            if !slot.loading.is_taken() {
                let load = Arc::clone(&slot).load();
                self.metadata.storage.start("coordinator loading", async { drop(load.await) });
            }
            with_timeout(LOAD_TIMEOUT, slot.loading.until_free()).await;
        }
        if slot.is_loaded() {
            Ok(slot.service.clone())
        } else {
            Err(ErrorCode::COORDINATOR_LOAD_IN_PROGRESS)
        }
    }

    /// Returns the indexes of the internal topic's partitions that have a coordinator. All other
    /// partitions contain no state.
    pub(crate) fn indexes(&self) -> Vec<i32> {
        self.slots.lock().keys().copied().collect()
    }

    /// The services of all coordinators, including those that are not loaded.
    pub(crate) fn services(&self) -> Vec<K::Service> {
        self.slots.lock().values().map(|slot| slot.service.clone()).collect()
    }

    /// Calls `step` for each coordinator until it returns 0, the amount of work left. Fails if that
    /// amount does not fall for `stall_timeout`. `task` describes the work for the error message.
    pub(super) async fn repeat_until_done(
        &self,
        task: &str,
        stall_timeout: Duration,
        step: impl Fn(&K::Service) -> usize,
    ) -> Result<(), Error> {
        for service in self.services() {
            let mut fewest = usize::MAX;
            let mut progressed = Instant::now();
            // A failed coordinator is reloaded into the same service.
            while let left @ 1.. = step(&service) {
                if left < fewest {
                    fewest = left;
                    progressed = Instant::now();
                } else if progressed.elapsed() > stall_timeout {
                    let text = format!("cannot {task} because a log is not writable");
                    return Err(Error::new(ErrorKind::Store, text));
                }
                sleep(STEP_INTERVAL).await;
                self.metadata.storage.check_running()?;
            }
        }
        Ok(())
    }

    /// Forces the next request to reload a partition's coordinator.
    pub(crate) fn unload(&self, index: i32) {
        if let Some(slot) = self.slots.lock().get(&index) {
            *slot.epoch.lock() = None;
        }
    }

    /// Resigns a partition's coordinator, calls `push` to queue a write to its log, and loads a new
    /// coordinator, which sees the write only if the log has accepted it.
    pub(crate) async fn reload_after<T>(
        &self,
        index: i32,
        push: impl FnOnce() -> T,
    ) -> Result<T, ErrorCode> {
        let slot = self.slot(index)?;
        let pushed = slot.loading.run(async {
            slot.resign();
            push()
        });
        let pushed = pushed.await;
        // If this load fails, the next request repeats it.
        let _ = self.get(index).await;
        Ok(pushed)
    }

    /// Stops all coordinators. Called when their topic is deleted.
    pub(crate) fn clear(&self) {
        let slots = std::mem::take(&mut *self.slots.lock());
        self.journals.lock().clear();
        slots.values().for_each(|slot| K::resign(&slot.service));
    }

    fn slot(&self, index: i32) -> Result<Arc<Slot<K>>, ErrorCode> {
        let mut slots = self.slots.lock();
        if let Some(slot) = slots.get(&index) {
            slot.ensure_supervised();
            return Ok(Arc::clone(slot));
        }

        let log = self.metadata.state().log(K::TOPIC, index).cloned();
        let log = log.map_err(|_| ErrorCode::COORDINATOR_NOT_AVAILABLE)?;
        let journal = Arc::clone(
            self.journals.lock().entry(index).or_insert_with(|| Arc::new(Journal::new(log))),
        );
        let state_log = Arc::new(StateLog {
            metadata: Arc::clone(&self.metadata),
            journal,
            generation: AtomicU64::new(0),
        });
        let slot = Arc::new(Slot {
            kind: Arc::clone(&self.kind),
            service: self.kind.service(&state_log),
            state_log,
            epoch: Lock::default(),
            loading: AsyncLock::default(),
            is_supervised: AtomicBool::new(false),
        });
        slot.ensure_supervised();
        slots.insert(index, Arc::clone(&slot));
        Ok(slot)
    }
}

impl<K: CoordinatorKind> Slot<K> {
    /// Whether the coordinator was loaded in the log's current leader epoch and generation.
    fn is_loaded(&self) -> bool {
        let epoch = *self.epoch.lock();
        let log = self.state_log.journal.log.state();
        epoch == Some(log.epochs.current())
            && log.generation == self.state_log.generation.load(SeqCst)
    }

    fn resign(&self) {
        *self.epoch.lock() = None;
        K::resign(&self.service);
    }

    async fn load(self: Arc<Self>) -> Result<(), Error> {
        let load = async {
            if self.is_loaded() {
                return Ok(());
            }
            // Resign first, so that the old coordinator cannot write after the new one has read the
            // log.
            self.resign();

            let epoch = self.state_log.journal.log.state().epochs.current();
            self.kind.load(&self.state_log, &self.service).await?;
            *self.epoch.lock() = Some(epoch);
            Ok(())
        };
        self.loading.run(load).await
    }

    /// Spawns the coordinator's task, unless it is running or is no longer needed.
    fn ensure_supervised(self: &Arc<Self>) {
        let storage = &self.state_log.metadata.storage;
        if self.is_supervised.swap(true, SeqCst)
            || self.state_log.journal.log.is_closed()
            || storage.check_running().is_err()
        {
            return;
        }
        let guard = SupervisorGuard(Arc::clone(self));
        storage.spawn("a coordinator", async move { guard.0.supervise().await });
    }

    /// Runs the coordinator's timers and writes, and reloads the coordinator after each failure.
    /// The reload does not wait for a request, because transactions must complete even if none
    /// arrives.
    async fn supervise(self: &Arc<Self>) {
        let monitor = &self.state_log.metadata.storage.monitor;
        let mut failures = 0;
        while !self.state_log.journal.log.is_closed() {
            match Arc::clone(self).load().await {
                Ok(()) => {
                    failures = 0;
                    let error = K::run(&self.service).await;
                    monitor.warn("coordinator failed and will be reloaded", K::TOPIC, error);
                    // Also unload before waiting for the lock, in case this task is dropped there.
                    *self.epoch.lock() = None;
                    self.loading.run(async { *self.epoch.lock() = None }).await;
                }
                Err(error) => monitor.warn("cannot load a coordinator", K::TOPIC, error),
            }
            failures += 1;
            sleep(back_off(failures)).await;
        }
    }
}

impl<K: CoordinatorKind> Drop for SupervisorGuard<K> {
    fn drop(&mut self) {
        let slot = Arc::clone(&self.0);
        slot.is_supervised.store(false, SeqCst);
        self.0.state_log.metadata.storage.restart_task(move || slot.ensure_supervised());
    }
}
