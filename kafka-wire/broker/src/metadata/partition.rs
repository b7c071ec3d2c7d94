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

/// The leader id reported when a partition has no running replica.
pub(crate) const NO_LEADER: i32 = -1;

#[derive(Clone)]
pub(crate) struct Partition {
    pub(crate) topic_id: Uuid,
    pub(crate) index: i32,
    /// The replica nodes. The first is the preferred leader.
    pub(crate) replicas: Vec<i32>,
    pub(crate) leader: i32,
    pub(crate) epoch: i32,
    /// The log start offset recorded in the metadata.
    pub(crate) start: LogOffset,
    /// The end of the compacted range.
    pub(crate) clean: LogOffset,
    /// Whether the index still needs to be shrunk for the range that is already compacted.
    pub(crate) has_long_index: bool,
    /// The end of the range that compaction has started to rewrite.
    pub(crate) rewritten: LogOffset,
    /// The offset ranges skipped because of corruption.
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

    /// Checks that `node` is the leader and that `epoch`, the client's leader epoch, is current. An
    /// `epoch` of -1 skips the epoch check.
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
        LogName::new_unchecked(&format!("{}-{}", self.topic_id.simple(), self.index))
    }

    /// Returns the log, creating it on first use. Call this only on the visible metadata, never on
    /// a draft.
    pub(crate) fn log(&self, storage: &Arc<Storage>) -> &Arc<PartitionLog> {
        self.log.get_or_init(|| {
            let log = PartitionLog::new(storage, self.log_name(), self.start, self.epoch);
            log.set_clean(self.clean);
            log.set_rewritten(self.rewritten);
            log.skip(self.skipped.iter().map(|range| range.start..range.end));
            log
        })
    }

    /// Returns the log if it has been used since startup.
    pub(crate) fn log_in_use(&self) -> Option<&Arc<PartitionLog>> {
        self.log.get()
    }

    /// Builds a metadata record from the partition's current state.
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

    /// Builds a metadata record that makes `leader` the leader in a new epoch.
    pub(crate) fn led_by(&self, leader: i32) -> PartitionRecord {
        PartitionRecord { leader, leader_epoch: self.epoch + 1, ..self.record() }
    }
}
