//! A partition: its leader, its epochs, its log, and the fetches that wait for more.

use std::cmp::Ordering;
use std::sync::{Arc, Weak};

use kafka_wire::ErrorCode;
use tokio::sync::Semaphore;

use crate::log::Log;

/// A waiting fetch: each appended byte in its partitions adds a permit. It is closed when it must
/// read again whatever was appended.
pub(crate) type Fetch = Semaphore;

/// The leader of a partition whose replicas are all stopped.
pub(crate) const NO_LEADER: i32 = -1;

#[derive(Debug)]
pub(crate) struct Partition {
    pub(crate) log: Log,
    /// The nodes that can lead it; the first one is preferred.
    pub(crate) replicas: Vec<i32>,
    pub(crate) leader: i32,
    pub(crate) epoch: i32,
    /// Each leader epoch that has records, and the present one, with its first offset.
    epochs: Vec<(i32, i64)>,
    fetches: Vec<Weak<Fetch>>,
}

impl Partition {
    pub(crate) fn new(log: Log, replicas: Vec<i32>, leader: i32) -> Self {
        Self { log, replicas, leader, epoch: 0, epochs: vec![(0, 0)], fetches: Vec::new() }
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

    /// Starts a new epoch at the end of the log.
    pub(crate) fn elect(&mut self, leader: i32) {
        (self.leader, self.epoch) = (leader, self.epoch + 1);
        self.epochs.retain(|(_, start)| *start < self.log.end);
        self.epochs.push((self.epoch, self.log.end));
        self.end_fetches();
    }

    /// The newest epoch up to `epoch` that the log has, and the offset after it (KIP-279).
    pub(crate) fn end_of_epoch(&self, epoch: i32) -> Option<(i32, i64)> {
        if epoch == self.epoch {
            return Some((epoch, self.log.end));
        }
        let (_, end) = self.epochs.iter().find(|(later, _)| *later > epoch && epoch >= 0)?;
        let found = self.epochs.iter().rfind(|(earlier, _)| *earlier <= epoch);
        Some((found.map_or(epoch, |(found, _)| *found), *end))
    }

    /// The epoch in which `offset` was or will be written.
    pub(crate) fn epoch_at(&self, offset: i64) -> i32 {
        self.epochs.iter().rfind(|(_, start)| *start <= offset).map_or(-1, |(epoch, _)| *epoch)
    }

    /// Counts appended bytes from now on for `fetch`.
    pub(crate) fn wait(&mut self, fetch: &Arc<Fetch>) {
        // Only before the vector grows, so that a fetch does not check all others each time.
        if self.fetches.len() == self.fetches.capacity() {
            self.fetches.retain(|fetch| fetch.strong_count() > 0);
        }
        self.fetches.push(Arc::downgrade(fetch));
    }

    /// Tells the waiting fetches of appended bytes.
    pub(crate) fn appended(&mut self, size: usize) {
        self.fetches.retain(|fetch| fetch.upgrade().map(|fetch| fetch.add_permits(size)).is_some());
    }

    /// Makes the waiting fetches read again.
    pub(crate) fn end_fetches(&mut self) {
        self.fetches.drain(..).filter_map(|fetch| fetch.upgrade()).for_each(|fetch| fetch.close());
    }
}

impl Drop for Partition {
    fn drop(&mut self) {
        self.end_fetches();
    }
}
