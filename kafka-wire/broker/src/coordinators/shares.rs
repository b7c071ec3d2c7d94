//! Connects share coordinators to their logs. Share group membership is stored in
//! `__consumer_offsets`, as for other groups. Partition state is stored in `__share_group_state`.
//! Both topics are partitioned by group id.

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use kafka_coordinator::shares::{
    Exhausted, PartitionId, ShareGroups, ShareHost, SharePartitions, ShareService, ShareSettings,
    ShareState,
};
use kafka_coordinator::transactions::OFFSETS_TOPIC;
use kafka_coordinator::{Record, Timestamp, Usage, Write};
use kafka_wire::records::{Decompressor, RecordBatch};
use kafka_wire::{ErrorCode, KafkaString};
use uuid::Uuid;

use super::groups::GroupCoordinators;
use super::loading::{CoordinatorKind, Coordinators, StateLog};
use crate::error::{BatchReadError, Error};
use crate::metadata::state::State;
use crate::metadata::topics::SHARES_TOPIC;
use crate::metadata::{Metadata, TopicEvent};
use crate::runtime::locks::Lock;

/// The coordinators of share groups.
pub(crate) struct Shares {
    pub(crate) groups: Coordinators<ShareKind<ShareGroups>>,
    pub(crate) partitions: Coordinators<ShareKind<SharePartitions>>,
    /// The running searches for `by_duration` start offsets, by group, duration and partition.
    pub(crate) searching: Lock<BTreeSet<(KafkaString, Timestamp, PartitionId)>>,
    /// The group of each [`Deletion`] in progress.
    deleting: Lock<Vec<KafkaString>>,
    metadata: Arc<Metadata>,
}

/// Keeps members from joining a group until it is dropped.
pub(crate) struct Deletion<'a> {
    shares: &'a Shares,
    group: &'a str,
}

/// Creates the empty state of a share coordinator, which is then filled by replaying the log.
pub(crate) struct ShareKind<S>(Box<dyn Fn() -> S + Send + Sync>);

/// A share state machine and the internal topic that stores it.
pub(crate) trait StoredShareState: ShareState {
    const TOPIC: &'static str;

    /// Called when replay is complete.
    fn loaded(&mut self, _: &State) {}
}

struct BrokerShareHost(Arc<StateLog>);

impl Shares {
    pub(crate) fn new(metadata: &Arc<Metadata>, others: &GroupCoordinators, usage: Usage) -> Self {
        let max_bytes = metadata.storage.limits.max_group_bytes;
        let no_groups = move || ShareGroups::with_usage(&usage, max_bytes);
        Self {
            groups: others.sharing_journals(ShareKind(Box::new(no_groups))),
            partitions: Coordinators::new(metadata, ShareKind(Box::new(SharePartitions::default))),
            searching: Lock::default(),
            deleting: Lock::default(),
            metadata: Arc::clone(metadata),
        }
    }

    /// Whether any share groups can exist. `__share_group_state` is created before the first share
    /// group, so a broker without that topic skips all share group work.
    pub(crate) fn are_in_use(&self) -> bool {
        let state = self.metadata.state();
        [SHARES_TOPIC, OFFSETS_TOPIC].iter().all(|topic| state.topics.get(topic).is_ok())
    }

    pub(crate) async fn load_all(&self) -> Result<(), Error> {
        let groups =
            async { if self.are_in_use() { self.groups.load_all().await } else { Ok(()) } };
        tokio::try_join!(groups, self.partitions.load_all()).map(drop)
    }

    /// The number of members of a share group, if there is one with this id.
    pub(crate) async fn members(&self, id: &str) -> Result<Option<usize>, ErrorCode> {
        if !self.are_in_use() {
            return Ok(None);
        }
        self.groups.of(id).await?.call(|groups, _| groups.members(id)).await
    }

    /// Marks a group as being deleted. Call this and [`is_deleting`](Self::is_deleting) under the lock
    /// of the group's coordinator, together with the check or the change of its members.
    pub(crate) fn begin_deletion<'a>(&'a self, group: &'a str) -> Deletion<'a> {
        self.deleting.lock().push(group.into());
        Deletion { shares: self, group }
    }

    pub(crate) fn is_deleting(&self, group: &KafkaString) -> bool {
        self.deleting.lock().contains(group)
    }

    /// Applies a share group's changed configs to the records that its members have acquired.
    /// Coordinators that are not loaded are skipped, because they have no acquired records.
    pub(crate) fn reconfigure(&self, group: &str) {
        for service in self.partitions.services() {
            let _ = service.with(|partitions, _| {
                partitions.reconfigure(group, &share_settings(&self.metadata.state(), group));
            });
        }
    }

    /// Stops the share coordinators if their internal topic has been deleted.
    pub(crate) fn on_topic_events(&self, events: &[TopicEvent]) {
        for event in events {
            match event {
                TopicEvent::Removed(name) if name == OFFSETS_TOPIC => self.groups.clear(),
                TopicEvent::Removed(name) if name == SHARES_TOPIC => self.partitions.clear(),
                _ => {}
            }
        }
    }

    /// Expires the sessions and locks that are due on the broker's clock.
    pub(crate) async fn fire_timers(&self) {
        self.groups.fire_timers().await;
        self.partitions.fire_timers().await;
    }
}

impl Drop for Deletion<'_> {
    fn drop(&mut self) {
        let mut deleting = self.shares.deleting.lock();
        if let Some(index) = deleting.iter().position(|group| group.as_str() == self.group) {
            deleting.swap_remove(index);
        }
    }
}

impl<S: StoredShareState> Coordinators<ShareKind<S>> {
    async fn fire_timers(&self) {
        for index in self.indexes() {
            let _ = self.get(index).await.and_then(|service| service.with(|_, _| ()));
        }
    }
}

/// The settings of a share group.
pub(crate) fn share_settings(state: &State, group: &str) -> ShareSettings {
    let text = |name| state.configs.of_group(group, name);
    let number = |name| text(name).parse().unwrap_or(i32::MAX);

    let mut settings = ShareSettings::default();
    settings.max_size = state.configs.number("group.share.max.size");
    settings.session_timeout_ms = number("share.session.timeout.ms");
    settings.heartbeat_interval_ms = number("share.heartbeat.interval.ms");
    settings.lock_duration_ms = number("share.record.lock.duration.ms");
    settings.delivery_count_limit =
        number("share.delivery.count.limit").try_into().unwrap_or(i16::MAX);
    settings.max_record_locks = number("share.partition.max.record.locks");
    settings.may_renew = text("share.renew.acknowledge.enable").eq_ignore_ascii_case("true");
    settings
}

/// Registers all current partitions of these topics with a group, and forgets its deleted topics.
pub(crate) fn subscribe(
    partitions: &mut SharePartitions,
    state: &State,
    group: &str,
    topics: BTreeSet<Uuid>,
) {
    forget_deleted(partitions, state, group);
    for id in topics {
        let no_name = KafkaString::new();
        if let Ok(topic) = state.topics.name(&no_name, id).and_then(|name| state.topics.get(name)) {
            partitions.subscribe(group, &topic.for_groups());
        }
    }
}

/// Removes a group's state for deleted topics.
fn forget_deleted(partitions: &mut SharePartitions, state: &State, group: &str) {
    partitions.delete(group, |(topic, index)| state.topics.partition_by_id(topic, index).is_err());
}

impl StoredShareState for ShareGroups {
    const TOPIC: &'static str = OFFSETS_TOPIC;

    fn loaded(&mut self, state: &State) {
        self.resume(state.storage.clock.monotonic(), |group| share_settings(state, group));
    }
}

impl StoredShareState for SharePartitions {
    const TOPIC: &'static str = SHARES_TOPIC;
}

impl<S: StoredShareState> CoordinatorKind for ShareKind<S> {
    const TOPIC: &'static str = S::TOPIC;
    type Service = ShareService<S>;

    fn service(&self, state_log: &Arc<StateLog>) -> ShareService<S> {
        ShareService::new(BrokerShareHost(Arc::clone(state_log)))
    }

    async fn load(&self, state_log: &StateLog, service: &ShareService<S>) -> Result<(), Error> {
        let mut state = self.0();
        state_log.replay(|batch| replay(&mut state, batch)).await?;
        state.loaded(&state_log.metadata.state());
        service.replace(Some(state));
        Ok(())
    }

    async fn run(service: &ShareService<S>) -> io::Error {
        service.run().await
    }

    fn resign(service: &ShareService<S>) {
        service.replace(None);
    }
}

fn replay(state: &mut impl ShareState, batch: &RecordBatch<'_>) -> Result<(), BatchReadError> {
    // Transactional batches contain only offset commits from other group types.
    if batch.is_transactional() {
        return Ok(());
    }
    for record in batch.records(&mut Decompressor::default())? {
        let record = record?;
        let key = Bytes::copy_from_slice(record.key.unwrap_or_default());
        state.replay(&Record { key, value: record.value.map(Bytes::copy_from_slice) })?;
    }
    Ok(())
}

impl ShareHost for BrokerShareHost {
    fn store(&self, records: Vec<Record>) -> Write {
        self.0.store(&records, None)
    }

    fn now(&self) -> Timestamp {
        self.0.metadata.storage.clock.monotonic()
    }

    fn write_timeout(&self) -> Duration {
        self.0.metadata.storage.limits.store_timeout
    }

    fn report_exhausted(&self, Exhausted { group, topic_id, partition, count, .. }: Exhausted) {
        self.0.metadata.storage.monitor.warn_archived(&group, (topic_id, partition), count);
    }
}
