//! The metadata log, and the two in-memory states derived from it.
//!
//! Changes are validated against the *ahead* state, which includes pending writes. Clients see the
//! *visible* state, which is updated only from the log. After a failed write, the log is the source
//! of truth.

use std::collections::BTreeSet;
use std::sync::{Arc, OnceLock};

use bytes::Bytes;
use kafka_wire::internal::{Revocations, set_small_buffers};
use kafka_wire::logs::LogRecords;
use kafka_wire::records::{Decompressor, RecordBatch};
use kafka_wire::server::{Context, Gate};
use tokio::sync::Notify;
use uuid::Uuid;

use self::announce::Authors;
use self::draft::Draft;
use self::partition::Partition;
use self::records::{Change, Key};
use self::state::State;
use self::topics::{Topic, is_internal};
use crate::access::quotas::PRODUCER_BYTE_RATE;
use crate::error::{BatchReadError, Error, ErrorKind};
use crate::log::journal::Journal;
use crate::log::storage::Storage;
use crate::log::{Generation, LogOffset, PartitionLog};
use crate::runtime::locks::{Lock, Rank, RankedRwLock, Shared};
use crate::runtime::sync::{AsyncLock, catch_panic, run_concurrently};
use crate::store::{LogName, METADATA};

mod announce;
pub(crate) mod draft;
pub(crate) mod info;
pub(crate) mod nodes;
pub(crate) mod ownership;
pub(crate) mod partition;
pub(crate) mod producer_ids;
pub(crate) mod records;
pub(crate) mod state;
pub(crate) mod topics;
pub(crate) mod users;

/// The maximum number of deleted topics cleaned up together. Their logs are removed concurrently,
/// and a single metadata change then records the removal.
const DELETE_BATCH_SIZE: usize = 256;

/// A callback for topic creation, expansion and deletion, invoked in log order.
type TopicListener = Box<dyn Fn(&[TopicEvent]) + Send + Sync>;

pub(crate) enum TopicEvent {
    Put(kafka_coordinator::groups::Topic),
    Removed(kafka_wire::KafkaString),
}

pub(crate) struct Metadata {
    pub(crate) storage: Arc<Storage>,
    pub(crate) journal: Arc<Journal>,
    /// Connection and memory accounting for all servers. It lives here because quota changes
    /// reconfigure it.
    pub(crate) gate: Gate,
    /// Closes the connections of deleted users on all servers.
    pub(crate) revocations: Arc<Revocations>,
    visible: RankedRwLock<State>,
    /// The metadata log offset up to which changes have been applied to `visible`. This lock is
    /// held while changes are applied.
    published: Lock<i64>,
    /// A copy of `visible` plus the changes that are still being written. It is paired with the
    /// log's generation (failure count) at the time of the copy. `None` if a new copy is needed.
    ahead: Lock<Option<(State, Generation)>>,
    authors: Authors,
    copying: AsyncLock,
    deleting: AsyncLock,
    /// The deleted topics whose logs were removed once and must be removed again. An earlier `open`
    /// call with an unknown outcome could still complete and recreate those logs.
    deleted_once: Lock<BTreeSet<Uuid>>,
    pub(crate) listener: OnceLock<TopicListener>,
    /// Notified whenever a change becomes visible.
    pub(crate) changed: Notify,
}

impl Metadata {
    /// Creates the metadata with the initial state `empty`. Call `load` to populate it.
    pub(crate) fn new(empty: State) -> Arc<Self> {
        let storage = Arc::clone(&empty.storage);
        let log =
            PartitionLog::new(&storage, LogName::new_unchecked(METADATA), LogOffset::default(), 0);
        Arc::new(Self {
            gate: Gate::new(storage.limits.server.clone()),
            revocations: Arc::default(),
            storage,
            journal: Arc::new(Journal::new(log)),
            visible: RankedRwLock::new(Rank::Visible, empty),
            published: Lock::new(Rank::Published, 0),
            ahead: Lock::new(Rank::Ahead, None),
            authors: Authors::default(),
            copying: AsyncLock::default(),
            deleting: AsyncLock::default(),
            deleted_once: Lock::default(),
            listener: OnceLock::new(),
            changed: Notify::new(),
        })
    }

    /// Rebuilds the visible state by replaying the metadata log on top of the initial state
    /// `empty`. After a failure, this can be called again.
    pub(crate) async fn load(&self, empty: State) -> Result<(), Error> {
        *self.visible.write() = empty;
        let replay = |batch: &RecordBatch<'_>| {
            self.publish(batch)?;
            users::infer_origins(&mut self.visible.write().users, batch);
            Ok(())
        };
        let end = self.journal.load(replay).await?;
        *self.published.lock() = end.offset;

        let users = &mut self.visible.write().users;
        users.is_bootstrapped |= !users.scram.is_empty();
        Ok(())
    }

    /// Locks the client-visible state for reading.
    #[track_caller]
    pub(crate) fn state(&self) -> Shared<'_, State> {
        self.visible.read()
    }

    /// Runs `work`, and prevents metadata changes from becoming visible until it returns.
    pub(crate) fn paused<R>(&self, work: impl FnOnce() -> R) -> R {
        let _published = self.published.lock();
        work()
    }

    /// Calls `decide` to make metadata changes, and stores them atomically. Returns the result of
    /// `decide` once the changes are visible to clients.
    ///
    /// This waits even if `decide` changes nothing, because its result may depend on earlier
    /// changes that are still being written.
    pub(crate) fn change<R>(
        &self,
        decide: impl FnOnce(&mut Draft<'_>) -> R,
    ) -> impl Future<Output = Result<R, Error>> {
        self.store_change(None, decide)
    }

    /// Like [`change`](Self::change), but attributes the change to the client in the audit log.
    pub(crate) fn change_for<R>(
        &self,
        context: &Context,
        decide: impl FnOnce(&mut Draft<'_>) -> R,
    ) -> impl Future<Output = Result<R, Error>> {
        self.store_change(Some(context), decide)
    }

    async fn store_change<R>(
        &self,
        context: Option<&Context>,
        decide: impl FnOnce(&mut Draft<'_>) -> R,
    ) -> Result<R, Error> {
        self.refresh().await?;
        let (result, receipt) = {
            let mut ahead = self.ahead.lock();
            // Take the state, so that an error or panic cannot leave a partial change behind.
            let lost = || Error::new(ErrorKind::Store, "an earlier metadata change failed");
            let (mut state, generation) = ahead.take().ok_or_else(lost)?;

            let mut draft = Draft::new(&mut state);
            let result = decide(&mut draft);
            let records = draft.finish()?;
            if let Some(context) = context {
                self.authors.note(&records, context);
            }
            let receipt = self.journal.push(&records, None, generation)?;
            *ahead = Some((state, generation));
            (result, receipt)
        };

        let stored = receipt.wait().await?;
        self.catch_up().await?;
        assert!(
            *self.published.lock() >= stored.offset,
            "a metadata change was acknowledged before it became visible"
        );
        Ok(result)
    }

    /// Applies all stored metadata changes to the visible state. This can include a change whose
    /// write reported a failure but was stored anyway.
    pub(crate) async fn catch_up(&self) -> Result<(), Error> {
        let end = self.journal.log.state().end.offset;
        loop {
            let start = *self.published.lock();
            let read = self.journal.read(start..end, |batch| {
                // Other tasks may be catching up concurrently.
                let mut published = self.published.lock();
                if batch.base_offset() >= *published {
                    // A panic may leave a partial change visible, so it must stop the broker.
                    catch_panic(|| self.publish(batch)).map_err(|message| {
                        self.storage.stop_after_panic("a metadata change", &message)
                    })??;
                    *published = batch.last_offset() + 1;
                }
                Ok(())
            });
            let read = read.await;

            let published = *self.published.lock();
            self.journal.snapshot_if_due(published);
            match read {
                // Another caller may have caught up first and trimmed the log during this read.
                Err(_) if published > start => {}
                read => return read,
            }
        }
    }

    /// Removes the logs of deleted topics from the store. The next call resumes after a failure or
    /// crash.
    pub(crate) async fn delete_logs(self: Arc<Self>) -> Result<(), Error> {
        if self.deleting.is_taken() {
            return Ok(());
        }
        let delete = async {
            while let Some(topics) = self.next_to_delete() {
                let was_settled = !self.storage.may_open_late();
                let mut ids = Vec::new();
                let mut partitions = Vec::new();
                for topic in topics {
                    let is_journal = is_internal(&topic.name);
                    ids.push(topic.id);
                    partitions.extend(
                        topic.partitions.into_iter().map(|partition| (partition, is_journal)),
                    );
                }
                run_concurrently(partitions, |(partition, is_journal)| {
                    self.delete_logs_of(partition, is_journal)
                })
                .await?;

                if was_settled && !self.storage.may_open_late() {
                    self.change(|draft| ids.iter().for_each(|id| draft.forget_topic(*id))).await?;
                    self.deleted_once.lock().retain(|id| !ids.contains(id));
                } else {
                    self.deleted_once.lock().extend(ids);
                }
            }
            Ok(())
        };
        self.deleting.run(delete).await
    }

    /// Returns the next batch of deleted topics whose logs should be removed. Topics in
    /// `deleted_once` are skipped until no delayed `open` call can recreate their logs.
    fn next_to_delete(&self) -> Option<Vec<Topic>> {
        let is_settled = !self.storage.may_open_late();
        let is_due = |topic: &&Topic| is_settled || !self.deleted_once.lock().contains(&topic.id);
        let state = self.state();
        let due = state.topics.removed.values().filter(is_due).take(DELETE_BATCH_SIZE);
        Some(due.cloned().collect::<Vec<_>>()).filter(|due| !due.is_empty())
    }

    async fn delete_logs_of(&self, partition: Partition, is_journal: bool) -> Result<(), Error> {
        if let Some(log) = partition.log_in_use() {
            // Wait for the last write to finish. The log is closed, so an error is expected.
            let _ = log.settle().await;
        }
        let name = partition.log_name();
        let snapshots = is_journal.then(|| Journal::snapshots(&name));
        for name in PartitionLog::parts(&name).into_iter().chain(snapshots) {
            self.storage.retry(|| self.storage.delete(&name)).await?;
        }
        Ok(())
    }

    /// Replaces `ahead` with a fresh copy of the visible state if a metadata write has failed since
    /// the last copy.
    async fn refresh(&self) -> Result<(), Error> {
        let is_fresh = || {
            let generation = self.journal.log.state().generation;
            self.ahead.lock().as_ref().is_some_and(|(_, copied)| *copied == generation)
        };
        if is_fresh() {
            return Ok(());
        }

        let copy = async {
            if !is_fresh() {
                let generation = self.journal.log.settle().await?.generation;
                self.catch_up().await?;
                self.authors.forget_lost();
                let state = self.state().clone();
                *self.ahead.lock() = Some((state, generation));
            }
            Ok(())
        };
        // Boxed, because this future is embedded in the future of every change.
        Box::pin(self.copying.run(copy)).await
    }

    /// Applies a durable batch to the visible state, and notifies the logs and the listener.
    fn publish(&self, batch: &RecordBatch<'_>) -> Result<(), BatchReadError> {
        // Do not log changes replayed at startup. The listener is set only after loading.
        if self.listener.get().is_some() {
            announce::announce(&self.state(), batch, &self.authors);
        }

        let mut events = Vec::new();
        let mut deleted_users = BTreeSet::new();
        let mut state = self.visible.write();
        for record in batch.records(&mut Decompressor::default())? {
            let record = record?;
            // Copy, so that the state does not keep the whole block alive.
            let Some(value) = record.value.map(Bytes::copy_from_slice) else {
                if let Some(id) = Key::removed_topic(record.key.unwrap_or_default()) {
                    state.topics.removed.remove(&id);
                    self.storage.monitor.name_topic(id, None);
                }
                continue;
            };
            let change = Change::from_bytes(None, Some(&value))?.record;
            state.apply(&change)?;
            take_effect(&state, &change, &mut events);
            if let Change::RemoveScram(removed) = &change {
                deleted_users.insert(removed.name.clone());
            }
            if matches!(&change, Change::Quota(quota) if quota.key == PRODUCER_BYTE_RATE) {
                let throttles =
                    state.quotas.values().any(|values| values.contains_key(PRODUCER_BYTE_RATE));
                set_small_buffers(&self.gate, throttles);
            }
        }
        deleted_users.retain(|name| !state.users.scram.contains_key(name));
        drop(state);

        if !deleted_users.is_empty() {
            self.revocations.revoke(deleted_users);
        }
        if let Some(listener) = self.listener.get().filter(|_| !events.is_empty()) {
            listener(&events);
        }
        self.changed.notify_waiters();
        Ok(())
    }
}

/// Propagates an applied change to the logs, and collects events for the coordinators.
fn take_effect(state: &State, change: &Change, events: &mut Vec<TopicEvent>) {
    let log = |id: Uuid, index: i32| state.topics.partition_by_id(id, index).ok()?.log_in_use();
    match change {
        Change::Topic(topic) => state.storage.monitor.name_topic(topic.topic_id, Some(&topic.name)),
        Change::Partition(record) => {
            if let Some(log) = log(record.topic_id, record.partition_id) {
                log.begin_epoch(record.leader_epoch);
            }

            let name = state.topics.name_of(record.topic_id);
            let topic = name.and_then(|name| state.topics.get(name).ok());
            // Coalesce the partitions of a topic into one event.
            events
                .pop_if(|last| matches!(last, TopicEvent::Put(last) if last.id == record.topic_id));
            events.extend(topic.map(|topic| TopicEvent::Put(topic.for_groups())));
        }
        Change::LogStart(record) => {
            let start = LogOffset { offset: record.offset, position: record.position };
            if let Some(log) = log(record.topic_id, record.partition_id) {
                log.set_start(start);
            }
        }
        Change::Compacted(record) => {
            let clean = LogOffset { offset: record.offset, position: record.position };
            if let Some(log) = log(record.topic_id, record.partition_id) {
                log.set_clean(clean);
            }
        }
        Change::Rewritten(record) => {
            if let Some(log) = log(record.topic_id, record.partition_id) {
                log.set_rewritten(LogOffset { offset: record.offset, position: record.position });
            }
        }
        Change::Skipped(record) => {
            if let Some(log) = log(record.topic_id, record.partition_id) {
                log.skip(record.ranges.iter().map(|range| range.start..range.end));
            }
        }
        Change::RemoveTopic(record) => {
            if let Some(topic) = state.topics.removed.get(&record.topic_id) {
                topic
                    .partitions
                    .iter()
                    .filter_map(|partition| partition.log_in_use())
                    .for_each(|log| log.close());
                events.push(TopicEvent::Removed(topic.name.clone()));
            }
        }
        _ => {}
    }
}
