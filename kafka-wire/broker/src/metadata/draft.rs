//! Validates metadata changes and builds their records.

use std::ops::{Deref, Range};

use kafka_coordinator::Record;
use kafka_coordinator::transactions::OFFSETS_TOPIC;
use kafka_wire::ErrorCode;
use kafka_wire::messages::{ConfigRecord, PartitionRecord, RemoveTopicRecord, TopicRecord};
use kafka_wire::server::Refused;
use uuid::Uuid;

use crate::configs::{ConfigOverrides, Resource};
use crate::error::Error;
use crate::log::LogOffset;
use crate::metadata::partition::Partition;
use crate::metadata::records::{
    Change, CompactedRecord, Key, LogStartRecord, RewrittenRecord, SkippedOffsets, SkippedRecord,
};
use crate::metadata::state::State;
use crate::metadata::topics::{
    METADATA_TOPIC, SHARES_TOPIC, TRANSACTIONS_TOPIC, check_name, is_internal,
};

/// The maximum number of partitions in an internal topic. Internal partitions do not count toward
/// `max_partitions`.
const MAX_INTERNAL_PARTITIONS: usize = 10_000;

/// A set of metadata changes that is being built and will be stored atomically. A draft sees all
/// earlier changes, even those that are not durable yet. Clients do not see the draft.
pub(crate) struct Draft<'a> {
    state: &'a mut State,
    records: Result<Vec<Record>, Error>,
}

/// The replica placement for new partitions.
#[derive(Debug)]
pub(crate) enum ReplicaPlacement {
    /// The broker chooses the nodes for `partitions` partitions with `replicas` replicas each.
    Count { partitions: usize, replicas: usize },
    /// An explicit list of replica node ids for each partition.
    Assigned(Vec<Vec<i32>>),
}

impl ReplicaPlacement {
    /// Returns the partition count and replication factor.
    pub(crate) fn size(&self) -> (usize, usize) {
        match self {
            Self::Count { partitions, replicas } => (*partitions, *replicas),
            Self::Assigned(assignments) => {
                (assignments.len(), assignments.first().map_or(0, Vec::len))
            }
        }
    }
}

impl Deref for Draft<'_> {
    type Target = State;

    fn deref(&self) -> &State {
        self.state
    }
}

impl<'a> Draft<'a> {
    pub(crate) fn new(state: &'a mut State) -> Self {
        Self { state, records: Ok(Vec::new()) }
    }

    /// Returns the records, which must be stored atomically.
    pub(crate) fn finish(self) -> Result<Vec<Record>, Error> {
        self.records
    }

    /// Applies an already validated change.
    pub(crate) fn write(&mut self, change: Change) {
        let Ok(records) = &mut self.records else { return };
        if let Err(error) = change.encode(records).and_then(|()| Ok(self.state.apply(&change)?)) {
            self.records = Err(error);
        }
    }

    /// The replica placement that uses the default partition count and replication factor.
    pub(crate) fn default_layout(&self) -> ReplicaPlacement {
        let partitions = self.configs.number("num.partitions");
        ReplicaPlacement::Count {
            partitions,
            replicas: self.configs.number("default.replication.factor"),
        }
    }

    /// Creates a topic and returns its id. With `validate_only`, only checks that the topic could
    /// be created, and returns a nil id.
    pub(crate) fn create_topic(
        &mut self,
        name: &str,
        layout: ReplicaPlacement,
        configs: &ConfigOverrides,
        validate_only: bool,
    ) -> Result<Uuid, Refused> {
        self.check_new_name(name)?;
        self.configs.check(Resource::Topic, name, configs)?;
        self.check_layout(name, &layout)?;
        if validate_only {
            return Ok(Uuid::nil());
        }

        let topic_id = self.storage.clock.new_id();
        self.write(Change::Topic(TopicRecord {
            name: name.into(),
            topic_id,
            ..Default::default()
        }));
        self.set_configs(Resource::Topic, name, configs);
        self.grow_topic(name, layout);
        Ok(topic_id)
    }

    pub(crate) fn check_new_name(&self, name: &str) -> Result<(), Refused> {
        check_name(name)?;
        match self.topics.colliding(name) {
            _ if name == METADATA_TOPIC => Err(Refused::new(
                ErrorCode::INVALID_REQUEST,
                "this name is reserved for Kafka's metadata",
            )),
            Some(existing) if existing == name => {
                let text = format!("topic {name} already exists");
                Err(Refused::new(ErrorCode::TOPIC_ALREADY_EXISTS, text))
            }
            Some(existing) => {
                let text = format!(
                    "topic {name} collides with the existing topic {existing}, because `.` and `_` \
                     are treated as the same character"
                );
                Err(Refused::new(ErrorCode::INVALID_TOPIC_EXCEPTION, text))
            }
            None => Ok(()),
        }
    }

    /// Auto-creates a topic for internal use or for a Metadata request, unless it already exists.
    pub(crate) fn auto_create_topic(&mut self, name: &str) -> Result<(), Refused> {
        if self.topics.get(name).is_ok() {
            return Ok(());
        }
        let count = match name {
            OFFSETS_TOPIC => "offsets.topic.num.partitions",
            TRANSACTIONS_TOPIC => "transaction.state.log.num.partitions",
            SHARES_TOPIC => "share.coordinator.state.topic.num.partitions",
            _ => {
                return self
                    .create_topic(name, self.default_layout(), &ConfigOverrides::default(), false)
                    .map(drop);
            }
        };

        // Replicate to every node, so that any node can be the coordinator.
        let layout = ReplicaPlacement::Count {
            partitions: self.configs.number(count),
            replicas: self.nodes.all.len(),
        };
        self.create_topic(
            name,
            layout,
            &ConfigOverrides::of_topic([("cleanup.policy", "compact")])?,
            false,
        )
        .map(drop)
    }

    pub(crate) fn check_layout(
        &self,
        name: &str,
        layout: &ReplicaPlacement,
    ) -> Result<(), Refused> {
        let (partitions, replicas) = layout.size();
        let nodes = self.nodes.all.len();
        if let ReplicaPlacement::Assigned(assignments) = layout {
            assignments.iter().try_for_each(|replicas| self.nodes.check_replicas(replicas))?;
            if assignments.iter().any(|other| other.len() != replicas) {
                let text = "all partitions need the same number of replicas";
                return Err(Refused::new(ErrorCode::INVALID_REPLICA_ASSIGNMENT, text));
            }
        }

        let remaining = self.storage.limits.max_partitions.saturating_sub(self.topics.partitions);
        if partitions == 0 && replicas > 0 {
            Err(Refused::new(ErrorCode::INVALID_PARTITIONS, "a topic needs at least one partition"))
        } else if !(1..=nodes).contains(&replicas) {
            let text =
                format!("the replication factor must be from 1 to {nodes}, the number of nodes");
            Err(Refused::new(ErrorCode::INVALID_REPLICATION_FACTOR, text))
        } else if partitions > if is_internal(name) { MAX_INTERNAL_PARTITIONS } else { remaining } {
            let text = format!("the partition limit allows only {remaining} more partitions");
            Err(Refused::new(ErrorCode::POLICY_VIOLATION, text))
        } else {
            Ok(())
        }
    }

    /// Resets round-robin placement to the first node, as in a new cluster.
    pub(crate) fn restart_placing(&mut self) {
        self.state.nodes.placed = 0;
    }

    /// Adds partitions using an already validated layout.
    pub(crate) fn grow_topic(&mut self, name: &str, layout: ReplicaPlacement) {
        let Ok((id, first)) = self.topics.get(name).map(|topic| (topic.id, topic.count())) else {
            return;
        };
        let assignments = match layout {
            ReplicaPlacement::Assigned(assignments) => assignments,
            ReplicaPlacement::Count { partitions, replicas } => {
                (0..partitions).map(|_| self.state.nodes.place(replicas)).collect()
            }
        };
        for (index, replicas) in (first..).zip(assignments) {
            let mut partition = Partition::new(id, index);
            partition.leader = self.nodes.leader_among(&replicas);
            partition.replicas = replicas;
            self.write(Change::Partition(partition.record()));
        }
    }

    /// Writes the partition `record` with its replicas and ISR set to `replicas`.
    pub(crate) fn reassign(&mut self, mut record: PartitionRecord, replicas: Vec<i32>) {
        record.isr.clone_from(&replicas);
        record.replicas = replicas;
        self.write(Change::Partition(record));
    }

    /// Deletes a topic and its configs, and returns its id. Its logs and offsets are removed later.
    pub(crate) fn delete_topic(&mut self, name: &str) -> Result<Uuid, ErrorCode> {
        let topic_id = self.topics.get(name)?.id;
        self.write(Change::RemoveTopic(RemoveTopicRecord { topic_id, ..Default::default() }));
        self.set_configs(Resource::Topic, name, &ConfigOverrides::default());
        Ok(topic_id)
    }

    /// Removes a deleted topic's remaining metadata once its logs are gone.
    pub(crate) fn forget_topic(&mut self, id: Uuid) {
        let (Some(topic), Ok(records)) = (self.state.topics.removed.remove(&id), &mut self.records)
        else {
            return;
        };
        for Partition { index, rewritten, skipped, .. } in topic.partitions {
            let keys =
                [Key::Partition(id, index), Key::LogStart(id, index), Key::Compacted(id, index)];
            records.extend(keys.map(Key::tombstone));
            records.extend((rewritten.offset > 0).then(|| Key::Rewritten(id, index).tombstone()));
            records.extend((!skipped.is_empty()).then(|| Key::Skipped(id, index).tombstone()));
        }
        records.extend([Key::Topic(id), Key::Removed(id)].map(Key::tombstone));
    }

    /// Advances the log start offset. A no-op if the partition was deleted or is already at or past
    /// `start`.
    pub(crate) fn set_log_start(&mut self, topic_id: Uuid, partition_id: i32, start: LogOffset) {
        let partition = self.topics.partition_by_id(topic_id, partition_id);
        if partition.is_ok_and(|partition| partition.start.offset < start.offset) {
            self.move_log_start(topic_id, partition_id, start);
        }
    }

    /// Sets the log start offset unconditionally. Only an unclean election moves it backward.
    pub(crate) fn move_log_start(&mut self, topic_id: Uuid, partition_id: i32, start: LogOffset) {
        let LogOffset { offset, position } = start;
        self.write(Change::LogStart(LogStartRecord { topic_id, partition_id, offset, position }));
    }

    /// Records that a compaction is going to rewrite a partition up to `end`.
    pub(crate) fn set_rewritten(&mut self, topic_id: Uuid, partition_id: i32, end: LogOffset) {
        if self.topics.partition_by_id(topic_id, partition_id).is_ok() {
            let LogOffset { offset, position } = end;
            self.write(Change::Rewritten(RewrittenRecord {
                topic_id,
                partition_id,
                offset,
                position,
            }));
        }
    }

    /// Permanently skips corrupt offsets in a partition.
    pub(crate) fn skip(&mut self, topic_id: Uuid, partition_id: i32, offsets: &[Range<i64>]) {
        let Ok(partition) = self.topics.partition_by_id(topic_id, partition_id) else { return };
        let mut ranges = partition.skipped.clone();
        ranges.retain(|earlier| earlier.end > partition.start.offset);
        ranges.extend(
            offsets.iter().map(|range| SkippedOffsets { start: range.start, end: range.end }),
        );
        self.write(Change::Skipped(SkippedRecord { topic_id, partition_id, ranges }));
    }

    /// Records that a partition and its index are compacted up to `clean`. Also records the byte
    /// position that the log start offset, `start`, has after compaction.
    ///
    /// Does nothing if the log start offset has moved in the meantime, because its byte position is
    /// then unknown until the next compaction pass.
    pub(crate) fn set_compacted(
        &mut self,
        topic_id: Uuid,
        index: i32,
        start: LogOffset,
        clean: LogOffset,
    ) {
        let partition = self.topics.partition_by_id(topic_id, index);
        if !partition.is_ok_and(|partition| partition.start.offset == start.offset) {
            return;
        }
        self.move_log_start(topic_id, index, start);

        let LogOffset { offset, position } = clean;
        let record = CompactedRecord {
            topic_id,
            partition_id: index,
            offset,
            position,
            is_index_shrunk: true,
        };
        self.write(Change::Compacted(record));
    }

    /// Replaces all configs of a resource.
    pub(crate) fn set_configs(&mut self, resource: Resource, name: &str, new: &ConfigOverrides) {
        self.configs.warn_ineffective(resource, name, new);
        let old = self.configs.overrides(resource, name).clone();
        for (config, value) in old.changes_to(new) {
            self.write(Change::Config(ConfigRecord {
                resource_type: resource as i8,
                resource_name: name.into(),
                name: config.into(),
                value: value.cloned(),
                ..Default::default()
            }));
        }
    }
}
