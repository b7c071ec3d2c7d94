//! The state of share groups.

use kafka_coordinator::shares::Progress;

use super::Cluster;

impl Cluster {
    /// The number of a share group's members, if it exists.
    #[must_use]
    pub fn share_group_members(&self, group: &str) -> Option<usize> {
        self.call(self.controls.share_members(group))
    }

    /// How far a share group is in a partition, if it has started there.
    #[must_use]
    pub fn share_progress(&self, group: &str, topic: &str, partition: i32) -> Option<Progress> {
        self.call(self.controls.share_progress(group, topic, partition))
    }
}
