//! Adds acquired records to a response once it can be sent. Only then do they use up a delivery.

use std::sync::atomic::{AtomicU64, Ordering};

use kafka_coordinator::shares::PartitionId;
use kafka_wire::{ErrorCode, Records};
use tokio::select;

use super::PartitionResults;
use super::acquire::Acquired;
use super::member::{Member, NOT_STORED};

/// The records that one round of a fetch has acquired. If the fetch is cancelled, they stay locked
/// until the session closes or their locks expire, and then keep their previous delivery counts.
pub(super) struct Delivery<'a> {
    /// Distinguishes these locks from the member's other locks.
    pub(super) id: u64,
    member: &'a Member<'a>,
    partitions: Vec<(PartitionId, Acquired)>,
}

impl<'a> Delivery<'a> {
    pub(super) fn new(member: &'a Member<'a>) -> Self {
        static NEXT_ID: AtomicU64 = AtomicU64::new(0);
        Self { id: NEXT_ID.fetch_add(1, Ordering::Relaxed), member, partitions: Vec::new() }
    }

    pub(super) fn add(&mut self, id: PartitionId, acquired: Acquired) {
        self.partitions.push((id, acquired));
    }

    /// Waits until the response can be sent, and adds the records that the member still holds to
    /// `results`. The caller must then respond without another wait.
    ///
    /// The delivery is counted before the response is written, because the client can release the
    /// records as soon as it has read them.
    pub(super) async fn send(mut self, results: &mut PartitionResults) {
        if self.partitions.is_empty() {
            return;
        }
        let ready = select! {
            biased;
            () = self.member.context.closed() => return self.withdraw(),
            ready = self.until_sendable() => ready,
        };
        if ready.and_then(|()| self.fill(results)).is_err() {
            for (id, _) in &self.partitions {
                results.entry(*id).or_default().error_code = NOT_STORED;
            }
            self.withdraw();
        }
    }

    /// Waits for the pending share state writes, once for all partitions, and then for the lease.
    /// Without the lease, the server would hold the response back, and might discard it.
    async fn until_sendable(&self) -> Result<(), ErrorCode> {
        self.member.locks.call(|_, _| ()).await?;
        let has_lease = self.member.broker.storage().lease.confirm().await;
        if has_lease { Ok(()) } else { Err(NOT_STORED) }
    }

    /// Skips each partition in which a lock has ended during the wait, for example because it
    /// expired or the coordinator was reloaded. Another member may have those records by now.
    fn fill(&mut self, results: &mut PartitionResults) -> Result<(), ErrorCode> {
        self.member.locks.with(|locks, _| {
            for (id, acquired) in self.partitions.drain(..) {
                let count = acquired.count();
                if count > 0 && locks.mark_sent(self.member.group(), id, self.id, count) {
                    let data = results.entry(id).or_default();
                    data.records = Some(Records::from(acquired.bytes));
                    data.acquired_records = acquired.ranges;
                }
            }
        })
    }

    fn withdraw(&self) {
        // A coordinator that has resigned has no locks.
        let _ = self.member.locks.with(|locks, _| {
            for (id, _) in &self.partitions {
                locks.withdraw(self.member.group(), *id, self.id);
            }
        });
    }
}
