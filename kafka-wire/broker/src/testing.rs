//! Test hooks for `kafka-test-cluster` and this crate's simulation: multiple nodes in one process,
//! clock control, unclean elections and memory limits.
//!
//! This module is exempt from the compatibility guarantee and may change in any commit.

use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use kafka_coordinator::groups::GroupService;
use kafka_coordinator::shares::Progress;
use kafka_coordinator::transactions::OFFSETS_TOPIC;
use kafka_wire::messages::BrokerRegistrationChangeRecord;
use kafka_wire::sasl::{PasswordMechanism, ScramCredential};
use kafka_wire::{ErrorCode, KafkaString};
use uuid::Uuid;

use crate::broker::Broker;
use crate::configs::{DELETE, Resource, SET};
use crate::error::Error;
use crate::log::PartitionLog;
use crate::metadata::nodes::{Endpoint, Node};
use crate::metadata::partition::NO_LEADER;
use crate::metadata::records::Change;
use crate::metadata::topics::is_internal;
use crate::runtime::sync::BoxFuture;
use crate::settings::Config;
use crate::store::memory::MemoryStore;

pub use crate::runtime::locks::{Lock, Rank};
pub use crate::runtime::work::Work;
pub use crate::settings::Cleaning;

/// The internal topic of the transaction coordinators.
pub const TRANSACTIONS_TOPIC: &str = crate::metadata::topics::TRANSACTIONS_TOPIC;

/// The estimated memory per tracked producer, in bytes.
const PRODUCER_BYTES: usize = 512;

/// Adds a node with per-node settings. Ids are sequential and start at 1. The node's listener must
/// be named after its id. A broker with such nodes is a test cluster, and emulates Kafka.
pub fn add_node(config: &mut Config, host: &str, port: u16, settings: Vec<(String, String)>) {
    let first = config.testing.first_node_id.unwrap_or(1);
    let id = config.testing.nodes.last().map_or(first, |(node, _)| node.id + 1);
    config.testing.nodes.push((Node::new(id, host, port), settings));
    config.testing.tuning.emulates_kafka = true;
}

/// Adds a listener to the most recently added node. The listener's server must be named `ID/NAME`,
/// where `ID` is the node id.
pub fn add_listener(config: &mut Config, name: &str, host: &str, port: u16) {
    if let Some((node, _)) = config.testing.nodes.last_mut() {
        node.named.push(Endpoint { listener: name.into(), host: host.into(), port });
    }
}

/// Sets the id of the first node. Call this before adding nodes.
pub fn first_node_id(config: &mut Config, id: i32) {
    config.testing.first_node_id = Some(id);
}

/// The value of `replica.selector.class` that sends consumers to a replica in their rack.
pub const RACK_SELECTOR: &str = crate::settings::RACK_SELECTOR;

/// Adds a user that exists only in memory.
pub fn add_user(config: &mut Config, name: &str, password: &str, mechanism: PasswordMechanism) {
    let users = &mut config.testing.users;
    if let PasswordMechanism::Scram(hash) = mechanism {
        users
            .scram
            .entry(name.into())
            .or_default()
            .insert(hash.number(), ScramCredential::new(hash, password));
    } else {
        users.passwords.insert(name.into(), password.as_bytes().to_vec().into());
    }
}

/// Sets when time-based retention and compaction run.
pub fn set_cleaning(config: &mut Config, cleaning: Cleaning) {
    config.testing.cleaning = cleaning;
}

/// If `are_late` is set, a Metadata request that auto-creates a topic still reports it as unknown,
/// so the client has to retry.
pub fn set_late_topics(config: &mut Config, are_late: bool) {
    config.testing.has_late_topics = are_late;
}

/// Prepares the broker for a deterministic simulation. `now` replaces the clock, and ids are
/// derived from `seed`, which must differ for each startup.
///
/// Index entries and snapshots are written every `span_bytes` bytes instead of every MiB. The size
/// limits for blocks and writes scale accordingly.
pub fn simulate(
    config: &mut Config,
    now: impl Fn() -> i64 + Send + Sync + 'static,
    seed: u64,
    span_bytes: usize,
) {
    config.testing.simulated = Some((Arc::new(now), seed));
    config.testing.tuning.set_span(span_bytes);
}

/// Sets how many leader epochs each log tracks, so that a test can reach the limit in a few
/// restarts.
pub fn remember_epochs(config: &mut Config, count: usize) {
    config.testing.tuning.epochs = count;
}

/// An in-memory broker with test controls. Calls complete immediately unless another thread is
/// writing.
#[derive(Debug, Clone)]
pub struct Controls {
    /// The broker.
    pub broker: Broker,
    store: MemoryStore,
    max_bytes: usize,
}

/// Describes records evicted to meet a memory limit.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Dropped {
    /// The topic.
    pub topic: KafkaString,
    /// The partition.
    pub partition: i32,
    /// The new log start offset.
    pub start: i64,
}

impl Controls {
    /// Opens a broker on a new in-memory store, with a record memory limit of `max_bytes`.
    ///
    /// # Errors
    /// If a setting is invalid.
    pub fn open(
        config: Config,
        cluster_id: &str,
        max_bytes: usize,
    ) -> BoxFuture<'_, Result<Self, Error>> {
        Box::pin(async move {
            // No other broker can access this store, so no lease is needed.
            let store = MemoryStore::new();
            let mut config = config.with_lease(Duration::ZERO);
            config.cluster_id = Some(cluster_id.into());
            config.testing.memory = Some((store.clone(), max_bytes));
            config.testing.has_small_producer_ids = true;
            config.testing.may_append_to_internal_topics = true;
            config.testing.tuning.verifies_checksums = false;
            config.testing.tuning.store_lends_slices = false;
            config.testing.tuning.compacts_inline = true;
            // Do not write index entries or snapshots based on the block count: store calls are
            // free here, and tests read the internal topics.
            config.testing.tuning.span_blocks = usize::MAX;
            Ok(Self { broker: Broker::open(store.clone(), config).await?, store, max_bytes })
        })
    }

    /// The connection and memory limiter shared by the broker's servers.
    #[must_use]
    pub fn gate(&self) -> kafka_wire::server::Gate {
        self.broker.0.metadata.gate.clone()
    }

    /// The name of the topic with this id.
    #[must_use]
    pub fn topic_name(&self, id: Uuid) -> Option<KafkaString> {
        self.broker.state().topics.name(&KafkaString::new(), id).ok().cloned()
    }

    /// Returns the name and partition count of each non-internal topic, sorted by name.
    #[must_use]
    pub fn topics(&self) -> Vec<(KafkaString, i32)> {
        let state = self.broker.state();
        let topics = state.topics.by_name.values().filter(|topic| !is_internal(&topic.name));
        topics.map(|topic| (topic.name.clone(), topic.count())).collect()
    }

    /// Deletes all topics. This includes internal topics, and therefore all groups and
    /// transactions.
    ///
    /// # Errors
    /// If the broker has stopped.
    pub async fn delete_topics(&self) -> Result<(), Error> {
        let deleted = self.broker.0.metadata.change(|draft| {
            draft.restart_placing();
            let names: Vec<_> = draft.topics.by_name.keys().cloned().collect();
            names.iter().try_for_each(|name| draft.delete_topic(name).map(drop))
        });
        deleted.await??;
        self.broker.0.housekeeping.delete_logs();
        Ok(())
    }

    /// The coordinators of all groups.
    pub async fn all_groups(&self) -> Vec<GroupService> {
        self.load_coordinators().await;
        self.broker.0.groups.services()
    }

    /// The leader of a partition.
    ///
    /// # Errors
    /// If there is no such partition.
    pub fn leader(&self, topic: &str, index: i32) -> Result<Option<i32>, ErrorCode> {
        let leader = self.broker.state().topics.partition(topic, index)?.leader;
        Ok(Some(leader).filter(|id| *id != NO_LEADER))
    }

    /// Returns the partition of an internal topic that owns `id`, creating the topic if needed.
    ///
    /// # Errors
    /// If the topic cannot be created.
    pub async fn partition_of(&self, topic: &str, id: &str) -> Result<i32, Error> {
        self.broker.0.metadata.change(|draft| draft.auto_create_topic(topic)).await??;
        Ok(self.broker.state().topics.partition_of(topic, id))
    }

    /// Starts or stops a node, and elects a leader for each partition that needs one.
    ///
    /// # Errors
    /// If the broker has stopped.
    pub async fn set_running(&self, broker_id: i32, is_running: bool) -> Result<(), Error> {
        let changed = self.broker.0.metadata.change(|draft| {
            let fenced = if is_running { -1 } else { 1 };
            draft.write(Change::Node(BrokerRegistrationChangeRecord {
                broker_id,
                fenced,
                ..Default::default()
            }));

            let orphans = draft
                .topics
                .all_partitions()
                .filter(|partition| !draft.nodes.is_running(partition.leader));
            let elections = orphans.filter_map(|partition| {
                let leader = draft.nodes.leader_among(&partition.replicas);
                (leader != partition.leader).then(|| Change::Partition(partition.led_by(leader)))
            });
            elections.collect::<Vec<_>>().into_iter().for_each(|election| draft.write(election));
        });
        changed.await?;
        self.load_coordinators().await;
        Ok(())
    }

    /// Makes a running node the leader of a partition. If `end` is set, the election is unclean:
    /// the batch that contains `end` and all later batches are lost.
    ///
    /// # Errors
    /// If the partition does not exist or the node is not running.
    pub async fn elect(
        &self,
        topic: &str,
        index: i32,
        node: i32,
        end: Option<i64>,
    ) -> Result<(), Error> {
        let (log, is_running) = {
            let state = self.broker.state();
            (Arc::clone(state.log(topic, index)?), state.nodes.is_running(node))
        };
        if !is_running {
            return Err(ErrorCode::BROKER_NOT_AVAILABLE.into());
        }
        // Never truncate coordinator logs.
        if let Some(end) = end.filter(|_| !is_internal(topic)) {
            log.truncate(self.store.clone(), end.max(0)).await?;
        }

        let start = log.state().start;
        let elected = self.broker.0.metadata.change(|draft| {
            let partition = draft.topics.partition(topic, index)?.clone();
            let mut replicas = partition.replicas.clone();
            if !replicas.contains(&node) {
                replicas.pop();
                replicas.push(node);
            }
            draft.reassign(partition.led_by(node), replicas);
            if start.offset < partition.start.offset {
                draft.move_log_start(partition.topic_id, index, start);
            }
            Ok::<_, ErrorCode>(())
        });
        elected.await??;
        self.load_coordinators().await;
        Ok(())
    }

    /// Moves the clock forward, and fires the timers that are due by then.
    pub fn advance(&self, time: Duration) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let parts = &self.broker.0;
            self.load_coordinators().await;
            parts.shares.fire_timers().await;
            self.broker.storage().clock.advance(time);

            for groups in parts.groups.services() {
                groups.with(|_, _| ());
                groups.flush();
            }
            for transactions in parts.transactions.services() {
                transactions.with(|_, _| ());
                transactions.flush();
            }
            parts.shares.fire_timers().await;
            parts.housekeeping.fire_timers();
            parts.cleaner.fire_timers().await;
        })
    }

    /// Runs a round of compaction and of retention.
    pub fn clean_logs(&self) -> BoxFuture<'_, ()> {
        Box::pin(self.broker.0.cleaner.clean())
    }

    /// Compacts a topic, including its active segments.
    ///
    /// # Errors
    /// If there is no such compacted topic, or its records cannot be read.
    pub fn compact<'a>(&'a self, topic: &'a str) -> BoxFuture<'a, Result<(), Error>> {
        Box::pin(self.broker.0.cleaner.compact_topic(topic))
    }

    /// Returns a group's coordinator, or `None` if `__consumer_offsets` does not exist yet.
    pub fn groups_of<'a>(&'a self, group: &'a str) -> BoxFuture<'a, Option<GroupService>> {
        Box::pin(async move {
            self.broker.state().topics.get(OFFSETS_TOPIC).ok()?;
            self.broker.0.groups.of(group).await.ok()
        })
    }

    /// Like [`groups_of`](Self::groups_of), but waits until the coordinator exists.
    pub async fn until_groups_of(&self, group: &str) -> GroupService {
        loop {
            let changed = self.broker.0.metadata.changed.notified();
            match self.groups_of(group).await {
                Some(groups) => return groups,
                None => changed.await,
            }
        }
    }

    /// Returns all config values of a topic or group. `resource_type` is Kafka's config resource
    /// type.
    #[must_use]
    pub fn configs(
        &self,
        resource_type: i8,
        name: &str,
    ) -> Vec<(KafkaString, Option<KafkaString>)> {
        let Ok(resource) = Resource::of(resource_type) else { return Vec::new() };
        let described = self.broker.state().configs.describe(resource, name, |_| true);
        described.into_iter().map(|config| (config.name, config.value)).collect()
    }

    /// Changes the configs of a topic or group. A value of `None` deletes that config.
    ///
    /// # Errors
    /// If a name or value is invalid, in which case nothing is changed.
    pub async fn set_configs(
        &self,
        resource_type: i8,
        name: &str,
        changes: &[(String, Option<String>)],
    ) -> Result<(), Error> {
        let resource = Resource::of(resource_type)?;
        let changed = self.broker.0.metadata.change(|draft| {
            if resource == Resource::Topic {
                draft.topics.get(name)?;
            }
            let mut overrides = draft.configs.overrides(resource, name).clone();
            for (config, value) in changes {
                let operation = if value.is_some() { SET } else { DELETE };
                overrides.change(resource, config, operation, value.as_deref())?;
            }
            draft.configs.check(resource, name, &overrides)?;
            draft.set_configs(resource, name, &overrides);
            Ok::<_, Error>(())
        });
        changed.await??;

        if resource == Resource::Group {
            self.broker.0.shares.reconfigure(name);
        }
        Ok(())
    }

    /// Returns the id and member count of each share group, sorted by id.
    pub fn share_groups(&self) -> BoxFuture<'_, Vec<(KafkaString, usize)>> {
        Box::pin(async move {
            let coordinators = &self.broker.0.shares.groups;
            let mut listed = Vec::new();
            for index in coordinators.indexes() {
                let Ok(service) = coordinators.get(index).await else { continue };
                let _ = service
                    .with(|groups, _| listed.extend(groups.list().map(|(id, n)| (id.clone(), n))));
            }
            listed.sort();
            listed
        })
    }

    /// Returns a share group's member count, or `None` if the group does not exist.
    pub fn share_members<'a>(&'a self, group: &'a str) -> BoxFuture<'a, Option<usize>> {
        Box::pin(async move { self.broker.0.shares.members(group).await.ok()? })
    }

    /// Returns a share group's progress in a partition, if it has a start offset there.
    pub fn share_progress<'a>(
        &'a self,
        group: &'a str,
        topic: &'a str,
        index: i32,
    ) -> BoxFuture<'a, Option<Progress>> {
        Box::pin(async move {
            self.share_members(group).await?;
            let id = (self.broker.state().topics.get(topic).ok()?.id, index);
            let partitions = self.broker.0.shares.partitions.of(group).await.ok()?;
            partitions.with(|partitions, _| partitions.progress(group, id)).ok()?
        })
    }

    /// The memory used by all records and producer state.
    #[must_use]
    pub fn memory(&self) -> usize {
        self.store.size() + self.broker.storage().producers.load(Relaxed) * PRODUCER_BYTES
    }

    /// Evicts the oldest records to enforce the memory limits. First shrinks each partition that is
    /// larger than `per_partition` bytes. Then shrinks the largest partitions until total memory is
    /// within the limit. Metadata and coordinator state are never evicted.
    pub async fn make_room(&self, per_partition: usize) -> Vec<Dropped> {
        let mut logs = Vec::new();
        for topic in
            self.broker.state().topics.by_name.values().filter(|topic| !is_internal(&topic.name))
        {
            let partitions = topic.partitions.iter();
            let in_use = partitions.filter_map(|partition| {
                Some((partition.index, Arc::clone(partition.log_in_use()?)))
            });
            logs.extend(in_use.map(|(index, log)| (topic.name.clone(), topic.id, index, log)));
        }

        // Evict a little extra, so that the next request does not trigger another eviction.
        let spare = |limit: usize| (limit / 4).min(1 << 20);
        let mut dropped = Vec::new();
        for partition @ (.., log) in &logs {
            let excess = log.state().size().saturating_sub(per_partition);
            if excess > 0 {
                dropped.extend(self.drop_oldest(partition, excess + spare(per_partition)).await);
            }
        }
        while self.memory() > self.max_bytes {
            let largest = logs.iter().max_by_key(|(.., log)| log.state().size());
            let Some(largest) = largest else { break };
            let Some(evicted) = self.drop_oldest(largest, spare(self.max_bytes)).await else {
                // No record is left.
                logs.iter().for_each(|(.., log)| log.expire_producers(i64::MAX));
                break;
            };
            dropped.push(evicted);
        }
        dropped
    }

    fn drop_oldest<'a>(
        &'a self,
        (topic, id, partition, log): &'a (KafkaString, Uuid, i32, Arc<PartitionLog>),
        size: usize,
    ) -> BoxFuture<'a, Option<Dropped>> {
        Box::pin(async move {
            let old = log.state().start;
            let start =
                log.boundary_after(size).await.ok().filter(|start| start.offset > old.offset)?;
            self.broker
                .0
                .metadata
                .change(|draft| draft.set_log_start(*id, *partition, start))
                .await
                .ok()?;
            log.trim().await.ok()?;
            Some(Dropped { topic: topic.clone(), partition: *partition, start: start.offset })
        })
    }

    /// Reloads each group and transaction coordinator whose partition has a new leader.
    fn load_coordinators(&self) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let parts = &self.broker.0;
            for index in parts.groups.indexes() {
                let _ = parts.groups.get(index).await;
            }
            for index in parts.transactions.indexes() {
                let _ = parts.transactions.get(index).await;
            }
        })
    }
}
