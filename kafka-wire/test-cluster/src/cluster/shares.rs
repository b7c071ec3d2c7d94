//! The state of share groups.

use kafka_coordinator::shares::Progress;

use super::Cluster;

impl Cluster {
    /// Returns a share group's member count, or `None` if the group does not exist.
    #[must_use]
    pub fn share_group_members(&self, group: &str) -> Option<usize> {
        self.call(self.controls.share_members(group))
    }

    /// Returns a share group's progress in a partition, or `None` if it has not started there.
    #[must_use]
    pub fn share_progress(&self, group: &str, topic: &str, partition: i32) -> Option<Progress> {
        self.call(self.controls.share_progress(group, topic, partition))
    }
}
