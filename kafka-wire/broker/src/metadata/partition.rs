//! A partition: its leader, its replicas and its log.

use std::cmp::Ordering;
use std::sync::{Arc, OnceLock};

use kafka_wire::ErrorCode;
use kafka_wire::messages::PartitionRecord;
use uuid::Uuid;

use crate::log::storage::Storage;
use crate::log::{LogOffset, PartitionLog};
use crate::metadata::records::SkippedOffsets;
use crate::store::LogName;

/// The leader of a partition whose replicas are all stopped.
pub(crate) const NO_LEADER: i32 = -1;

#[derive(Clone)]
pub(crate) struct Partition {
    pub(crate) topic_id: Uuid,
    pub(crate) index: i32,
    /// The nodes that can lead it; the first one is preferred.
    pub(crate) replicas: Vec<i32>,
    pub(crate) leader: i32,
    pub(crate) epoch: i32,
    /// Where its records start, as the metadata has it.
    pub(crate) start: LogOffset,
    /// Where its compacted part ends.
    pub(crate) clean: LogOffset,
    /// Whether that part still has the index from before its compaction.
    pub(crate) has_long_index: bool,
    /// How far a compaction has begun to rewrite it.
    pub(crate) rewritten: LogOffset,
    /// The damaged offsets that have been given up.
    pub(crate) skipped: Vec<SkippedOffsets>,
    log: OnceLock<Arc<PartitionLog>>,
}

impl Partition {
    pub(crate) fn new(topic_id: Uuid, index: i32) -> Self {
        Self {
            topic_id,
            index,
            replicas: Vec::new(),
            leader: NO_LEADER,
            epoch: 0,
            start: LogOffset::default(),
            clean: LogOffset::default(),
            has_long_index: false,
            rewritten: LogOffset::default(),
            skipped: Vec::new(),
            log: OnceLock::new(),
        }
    }

    /// Checks that `node` leads the partition, in the epoch that the client knows; -1 is any epoch.
    pub(crate) fn check_leader(&self, node: i32, epoch: i32) -> Result<(), ErrorCode> {
        let is_checked = epoch != -1 && self.replicas.contains(&node);
        match epoch.cmp(&self.epoch) {
            Ordering::Less if is_checked => Err(ErrorCode::FENCED_LEADER_EPOCH),
            Ordering::Greater if is_checked => Err(ErrorCode::UNKNOWN_LEADER_EPOCH),
            _ if node == self.leader => Ok(()),
            _ => Err(ErrorCode::NOT_LEADER_OR_FOLLOWER),
        }
    }

    pub(crate) fn log_name(&self) -> LogName {
        LogName::own(&format!("{}-{}", self.topic_id.simple(), self.index))
    }

    /// The log. Ask only the visible metadata for it, never a draft.
    pub(crate) fn log(&self, storage: &Arc<Storage>) -> &Arc<PartitionLog> {
        self.log.get_or_init(|| {
            let log = PartitionLog::new(storage, self.log_name(), self.start, self.epoch);
            log.set_clean(self.clean);
            log.set_rewritten(self.rewritten);
            log.skip(self.skipped.iter().map(|it| it.start..it.end));
            log
        })
    }

    /// The log, if anybody has asked for it.
    pub(crate) fn log_in_use(&self) -> Option<&Arc<PartitionLog>> {
        self.log.get()
    }

    /// The record of this partition as it is.
    pub(crate) fn record(&self) -> PartitionRecord {
        PartitionRecord {
            partition_id: self.index,
            topic_id: self.topic_id,
            replicas: self.replicas.clone(),
            isr: self.replicas.clone(),
            leader: self.leader,
            leader_epoch: self.epoch,
            partition_epoch: self.epoch,
            ..Default::default()
        }
    }

    /// The record of this partition under `leader`, in a new epoch.
    pub(crate) fn led_by(&self, leader: i32) -> PartitionRecord {
        PartitionRecord { leader, leader_epoch: self.epoch + 1, ..self.record() }
    }
}
