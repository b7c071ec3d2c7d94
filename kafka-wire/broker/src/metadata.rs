//! The metadata log, and the two states that follow from it.
//!
//! A change is decided on the state that is *ahead*, which has all changes on their way to the log.
//! Clients see the *visible* state, which only the log changes. After a failed write, the log wins.

use std::collections::BTreeSet;
use std::sync::{Arc, OnceLock};

use bytes::Bytes;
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
use crate::access::quotas::PRODUCED;
use crate::error::{Error, ErrorKind, Unreadable};
use crate::log::journal::Journal;
use crate::log::storage::Storage;
use crate::log::{Generation, LogOffset, PartitionLog};
use crate::runtime::locks::{Lock, Rank, Shared, SharedLock};
use crate::runtime::sync::{AsyncLock, caught, side_by_side};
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

/// The most topics whose logs are deleted side by side, and which one change then forgets.
const DELETED_TOGETHER: usize = 256;

/// Hears of the topics that were created, grown or deleted, in the order of the log.
type Listener = Box<dyn Fn(&[TopicEvent]) + Send + Sync>;

pub(crate) enum TopicEvent {
    Put(kafka_coordinator::groups::Topic),
    Removed(kafka_wire::KafkaString),
}

pub(crate) struct Metadata {
    pub(crate) storage: Arc<Storage>,
    pub(crate) journal: Arc<Journal>,
    /// Counts the connections and the memory of all servers. It is here because it follows the quotas.
    pub(crate) gate: Gate,
    visible: SharedLock<State>,
    /// The offset up to which `visible` has the log. Whoever holds this makes changes visible.
    published: Lock<i64>,
    /// With the generation of the log from which it was copied; `None` if it must be copied again.
    ahead: Lock<Option<(State, Generation)>>,
    authors: Authors,
    copying: AsyncLock,
    deleting: AsyncLock,
    /// The deleted topics whose logs are gone, unless a late `open` creates one again.
    deleted_once: Lock<BTreeSet<Uuid>>,
    pub(crate) listener: OnceLock<Listener>,
    /// Wakes whoever waits for a change.
    pub(crate) changed: Notify,
}

impl Metadata {
    /// The metadata of a store, which is `empty` until it is loaded.
    pub(crate) fn new(empty: State) -> Arc<Self> {
        let storage = Arc::clone(&empty.storage);
        let log = PartitionLog::new(&storage, LogName::own(METADATA), LogOffset::default(), 0);
        Arc::new(Self {
            gate: Gate::new(storage.limits.server.clone()),
            storage,
            journal: Arc::new(Journal::new(log)),
            visible: SharedLock::new(Rank::Visible, empty),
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

    /// Applies the stored log to `empty`. After a failure, this can be called again.
    pub(crate) async fn load(&self, empty: State) -> Result<(), Error> {
        *self.visible.write() = empty;
        let end = self.journal.load(|batch| self.publish(batch)).await?;
        *self.published.lock() = end.offset;
        Ok(())
    }

    /// What clients see.
    #[track_caller]
    pub(crate) fn state(&self) -> Shared<'_, State> {
        self.visible.read()
    }

    /// Runs `work` while no change becomes visible.
    pub(crate) fn paused<R>(&self, work: impl FnOnce() -> R) -> R {
        let _published = self.published.lock();
        work()
    }

    /// Stores what `decide` writes, all or none, and returns its result when clients can see that.
    /// A result without a write waits too, because it may rest on changes that are not durable yet.
    pub(crate) fn change<R>(
        &self,
        decide: impl FnOnce(&mut Draft<'_>) -> R,
    ) -> impl Future<Output = Result<R, Error>> {
        self.store_change(None, decide)
    }

    /// Same as [`change`](Self::change), and the log names the sender of this request.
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
            // Taken, so that an error or a panic leaves no half of a change behind.
            let lost = || Error::new(ErrorKind::Store, "an earlier change has failed");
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
            "a change is answered before it is visible"
        );
        Ok(result)
    }

    /// Makes all that the log has visible. After a failed write, that may be more than was answered.
    pub(crate) async fn catch_up(&self) -> Result<(), Error> {
        let end = self.journal.log.state().end.offset;
        loop {
            let start = *self.published.lock();
            let read = self.journal.read(start..end, |batch| {
                // Others catch up at the same time.
                let mut published = self.published.lock();
                if batch.base_offset() >= *published {
                    // Half of a change may be visible after a panic, so that is more than one call's failure.
                    caught(|| self.publish(batch)).map_err(|message| {
                        self.storage.stop_after_panic("a change of the metadata", &message)
                    })??;
                    *published = batch.last_offset() + 1;
                }
                Ok(())
            });
            let read = read.await;

            let published = *self.published.lock();
            self.journal.compact_if_due(published);
            match read {
                // Another caller may have been faster, and have trimmed the log under this read.
                Err(_) if published > start => {}
                read => return read,
            }
        }
    }

    /// Removes the logs of deleted topics from the store. After a failure or a crash, the next call
    /// goes on.
    pub(crate) async fn delete_logs(self: Arc<Self>) -> Result<(), Error> {
        if self.deleting.is_taken() {
            return Ok(());
        }
        let delete = async {
            while let Some(topics) = self.next_to_delete() {
                let was_sure = !self.storage.may_open_late();
                let mut ids = Vec::new();
                let mut partitions = Vec::new();
                for topic in topics {
                    let is_journal = is_internal(&topic.name);
                    ids.push(topic.id);
                    partitions.extend(topic.partitions.into_iter().map(|it| (it, is_journal)));
                }
                side_by_side(partitions, |(it, is_journal)| self.delete_logs_of(it, is_journal))
                    .await?;

                if was_sure && !self.storage.may_open_late() {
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

    /// While an `open` may land late, a topic's logs are deleted once. Afterwards they are deleted again.
    fn next_to_delete(&self) -> Option<Vec<Topic>> {
        let is_sure = !self.storage.may_open_late();
        let is_due = |topic: &&Topic| is_sure || !self.deleted_once.lock().contains(&topic.id);
        let state = self.state();
        let due = state.topics.removed.values().filter(is_due).take(DELETED_TOGETHER);
        Some(due.cloned().collect::<Vec<_>>()).filter(|due| !due.is_empty())
    }

    async fn delete_logs_of(&self, partition: Partition, is_journal: bool) -> Result<(), Error> {
        if let Some(log) = partition.log_in_use() {
            // A closed log refuses this when its last write has ended.
            let _ = log.settle().await;
        }
        let name = partition.log_name();
        let snapshots = is_journal.then(|| Journal::snapshots(&name));
        for name in PartitionLog::parts(&name).into_iter().chain(snapshots) {
            self.storage.retry(|| self.storage.delete(&name)).await?;
        }
        Ok(())
    }

    /// Copies the visible state to the one that is ahead, if a write has failed since the last copy.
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
        // Boxed, because every change has this future in its own.
        Box::pin(self.copying.run(copy)).await
    }

    /// Applies a durable batch to the visible state, and tells the logs and the listener.
    fn publish(&self, batch: &RecordBatch<'_>) -> Result<(), Unreadable> {
        // The listener is set after the load, which repeats old changes.
        if self.listener.get().is_some() {
            announce::announce(&self.state(), batch, &self.authors);
        }

        let mut events = Vec::new();
        let mut state = self.visible.write();
        for record in batch.records(&mut Decompressor::default())? {
            let record = record?;
            // A copy, so that what the state keeps of a record does not keep its block.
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
            if matches!(&change, Change::Quota(quota) if quota.key == PRODUCED) {
                let throttles = state.quotas.values().any(|values| values.contains_key(PRODUCED));
                self.gate.__set_small_buffers(throttles);
            }
        }
        drop(state);

        if let Some(listener) = self.listener.get().filter(|_| !events.is_empty()) {
            listener(&events);
        }
        self.changed.notify_waiters();
        Ok(())
    }
}

/// Tells the logs of a change that `state` has, and notes what the coordinators must hear.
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
            // One event stands for all partitions of a topic.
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
                log.skip(record.ranges.iter().map(|it| it.start..it.end));
            }
        }
        Change::RemoveTopic(record) => {
            if let Some(topic) = state.topics.removed.get(&record.topic_id) {
                topic
                    .partitions
                    .iter()
                    .filter_map(|it| it.log_in_use())
                    .for_each(|log| log.close());
                events.push(TopicEvent::Removed(topic.name.clone()));
            }
        }
        _ => {}
    }
}
