//! The metadata in memory, and how each record changes it.

use std::collections::BTreeMap;
use std::sync::Arc;

use kafka_wire::messages::{ClientQuotaRecord, ConfigRecord, PartitionRecord};
use kafka_wire::server::{Context, Refused};
use kafka_wire::{ErrorCode, KafkaString};

use crate::access::rights::Permissions;
use crate::access::users::Users;
use crate::configs::{Configs, Resource};
use crate::log::storage::Storage;
use crate::log::{LogOffset, PartitionLog};
use crate::metadata::nodes::Nodes;
use crate::metadata::partition::NO_LEADER;
use crate::metadata::records::{Change, StartRecord};
use crate::metadata::topics::{Topic, Topics};

/// The clients that a quota applies to, as a map from entity type (such as `user`) to name. A name
/// of `None` means the default for that type.
pub(crate) type QuotaEntity = BTreeMap<KafkaString, Option<KafkaString>>;

/// The first producer id of a new cluster.
const FIRST_PRODUCER_ID: i64 = 1000;

#[derive(Clone)]
pub(crate) struct State {
    pub(crate) storage: Arc<Storage>,
    /// The most recent broker startup.
    pub(crate) start: StartRecord,
    /// The lowest producer id that no broker has reserved.
    pub(crate) next_producer_id: i64,
    pub(crate) nodes: Nodes,
    pub(crate) topics: Topics,
    pub(crate) configs: Configs,
    pub(crate) permissions: Permissions,
    pub(crate) users: Users,
    pub(crate) quotas: BTreeMap<QuotaEntity, BTreeMap<KafkaString, f64>>,
}

impl State {
    pub(crate) fn new(
        storage: Arc<Storage>,
        nodes: Nodes,
        configs: Configs,
        permissions: Permissions,
        users: Users,
    ) -> Self {
        Self {
            storage,
            start: StartRecord::default(),
            next_producer_id: FIRST_PRODUCER_ID,
            nodes,
            topics: Topics::default(),
            configs,
            permissions,
            users,
            quotas: BTreeMap::new(),
        }
    }

    /// Returns a partition's log without checking leadership.
    pub(crate) fn log(&self, topic: &str, index: i32) -> Result<&Arc<PartitionLog>, ErrorCode> {
        Ok(self.topics.partition(topic, index)?.log(&self.storage))
    }

    /// Returns a partition's log after checking that this node leads it in the client's `epoch`.
    pub(crate) fn leader_log(
        &self,
        context: &Context,
        topic: &str,
        index: i32,
        epoch: i32,
    ) -> Result<&Arc<PartitionLog>, ErrorCode> {
        let partition = self.topics.partition(topic, index)?;
        partition.check_leader(self.nodes.of(context), epoch)?;
        Ok(partition.log(&self.storage))
    }

    /// Checks that this node is the coordinator for `id` in the given internal topic.
    pub(crate) fn check_coordinator(
        &self,
        context: &Context,
        topic: &str,
        id: &str,
    ) -> Result<(), ErrorCode> {
        match self.topics.coordinator(topic, id) {
            Ok(node) if node == self.nodes.of(context) => Ok(()),
            _ => Err(ErrorCode::NOT_COORDINATOR),
        }
    }

    /// Applies a change to this in-memory state only. Logs and coordinators are notified later,
    /// once the change is durable.
    ///
    /// Fails only if the change has an unknown config resource type.
    pub(crate) fn apply(&mut self, change: &Change) -> Result<(), Refused> {
        match change {
            Change::Start(start) => {
                self.start = start.clone();
                for partition in
                    self.topics.by_name.values_mut().flat_map(|topic| &mut topic.partitions)
                {
                    partition.epoch = partition.epoch.max(start.leader_epoch);
                }
            }
            Change::ProducerIds(ids) => self.next_producer_id = ids.next_producer_id,
            Change::Node(changed) => {
                let nodes = self.nodes.all.iter_mut();
                for node in nodes.filter(|node| node.id == changed.broker_id) {
                    node.is_running = changed.fenced != 1;
                }
            }

            Change::Topic(topic) => {
                let rules =
                    self.configs.rules(self.configs.overrides(Resource::Topic, &topic.name));
                let name = topic.name.as_str().into();
                self.topics.insert(Topic {
                    name,
                    id: topic.topic_id,
                    partitions: Vec::new(),
                    rules,
                });
            }
            Change::Partition(partition) => self.apply_partition(partition),
            Change::LogStart(start) => {
                if let Some(partition) =
                    self.topics.ensure_partition(start.topic_id, start.partition_id)
                {
                    partition.start = LogOffset { offset: start.offset, position: start.position };
                }
            }
            Change::Compacted(end) => {
                if let Some(partition) =
                    self.topics.ensure_partition(end.topic_id, end.partition_id)
                {
                    partition.clean = LogOffset { offset: end.offset, position: end.position };
                    partition.has_long_index = !end.is_index_shrunk;
                }
            }
            Change::Rewritten(end) => {
                if let Some(partition) =
                    self.topics.ensure_partition(end.topic_id, end.partition_id)
                {
                    partition.rewritten = LogOffset { offset: end.offset, position: end.position };
                }
            }
            Change::Skipped(record) => {
                if let Some(partition) =
                    self.topics.ensure_partition(record.topic_id, record.partition_id)
                {
                    partition.skipped.clone_from(&record.ranges);
                }
            }
            Change::RemoveTopic(topic) => self.topics.remove(topic.topic_id),
            Change::Config(config) => self.apply_config(config)?,

            Change::Acl(acl) => self.permissions.acls.insert(acl),
            Change::RemoveAcl(acl) => self.permissions.acls.remove(acl.id),
            Change::Scram(user) => self.users.put_scram(user),
            Change::RemoveScram(user) => self.users.remove_scram(&user.name, user.mechanism),
            Change::Quota(quota) => self.apply_quota(quota),
        }
        Ok(())
    }

    fn apply_partition(&mut self, record: &PartitionRecord) {
        let Some(partition) = self.topics.ensure_partition(record.topic_id, record.partition_id)
        else {
            return;
        };
        partition.replicas.clone_from(&record.replicas);
        partition.leader = record.leader;
        partition.epoch = record.leader_epoch.max(self.start.leader_epoch);

        // A single-node broker leads every partition, even if `node.id` has changed.
        if let [only] = &self.nodes.all[..]
            && record.leader != NO_LEADER
        {
            partition.replicas = vec![only.id];
            partition.leader = only.id;
        }
    }

    fn apply_config(&mut self, record: &ConfigRecord) -> Result<(), Refused> {
        self.configs.apply(record)?;

        let update = |topic: &mut Topic| {
            topic.rules = self.configs.rules(self.configs.overrides(Resource::Topic, &topic.name));
        };
        match Resource::of(record.resource_type)? {
            Resource::Topic => {
                self.topics.by_name.get_mut(&record.resource_name).into_iter().for_each(update)
            }
            Resource::Broker => self.topics.by_name.values_mut().for_each(update),
            _ => {}
        }
        Ok(())
    }

    fn apply_quota(&mut self, record: &ClientQuotaRecord) {
        let parts = record.entity.iter();
        let entity: QuotaEntity =
            parts.map(|part| (part.entity_type.clone(), part.entity_name.clone())).collect();
        let values = self.quotas.entry(entity.clone()).or_default();
        match record.remove {
            true => values.remove(&record.key),
            false => values.insert(record.key.clone(), record.value),
        };
        if values.is_empty() {
            self.quotas.remove(&entity);
        }
    }
}
