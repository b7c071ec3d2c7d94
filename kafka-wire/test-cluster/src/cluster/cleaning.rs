//! Runs retention and compaction when a test calls for them.

use super::{Cluster, expect};

impl Cluster {
    /// Does now what Kafka's retention and its cleaner would do by the topics' configs and the
    /// cluster's [clock](Self::advance).
    ///
    /// Retention deletes whole segments. Compaction leaves out the active segment, and waits for
    /// `min.cleanable.dirty.ratio`; [`compact`](Self::compact) does neither.
    pub fn clean_logs(&self) {
        self.call(self.controls.clean_logs());
    }

    /// Compacts all records of a topic, except those that `min.compaction.lag.ms` or an open
    /// transaction holds back.
    ///
    /// As in Kafka, a tombstone survives its first compaction. Another one removes it after
    /// `delete.retention.ms`.
    ///
    /// # Panics
    /// If the topic is internal, or its `cleanup.policy` lacks `compact`.
    #[track_caller]
    pub fn compact(&self, topic: &str) {
        expect(self.call(self.controls.compact(topic)), format_args!("compact {topic}"));
    }
}
