//! Runs retention and compaction on demand.

use super::{Cluster, expect};

impl Cluster {
    /// Runs retention and compaction now, as Kafka would given the topic configs and the cluster's
    /// [clock](Self::advance).
    ///
    /// Retention deletes whole segments. Compaction skips the active segment and honors
    /// `min.cleanable.dirty.ratio`; use [`compact`](Self::compact) to ignore both restrictions.
    pub fn clean_logs(&self) {
        self.call(self.controls.clean_logs());
    }

    /// Compacts all records of a topic, except those that `min.compaction.lag.ms` or an open
    /// transaction holds back.
    ///
    /// As in Kafka, a tombstone survives its first compaction. A later compaction removes it once
    /// `delete.retention.ms` has passed.
    ///
    /// # Panics
    /// Panics if the topic is internal, or if its `cleanup.policy` does not include `compact`.
    #[track_caller]
    pub fn compact(&self, topic: &str) {
        expect(self.call(self.controls.compact(topic)), format_args!("compact {topic}"));
    }
}
