//! Producer state snapshots, which avoid replaying a partition's whole log at startup.

use kafka_wire::messages::ProducerSnapshot;

use super::{COMMITTED, PartitionProducers};

/// An aborted transaction in a partition's log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Aborted {
    /// The id of the transaction's producer.
    pub producer_id: i64,
    /// The offset of the transaction's first record.
    pub first_offset: i64,
    /// The offset of the abort marker.
    pub marker_offset: i64,
}

impl PartitionProducers {
    /// Returns the producer state as of the last durable write, in Kafka's snapshot format. Kafka
    /// keeps only each producer's last batch; this snapshot has an entry for every batch that may
    /// be retried. [`kafka_wire::producer_snapshot`] encodes and decodes it.
    ///
    /// **A snapshot does not include aborted transactions.** Store the result of
    /// [`take_aborted`](Self::take_aborted) atomically with it. Otherwise, `read_committed`
    /// consumers receive aborted records after a restart.
    #[must_use]
    pub fn snapshot(&self) -> ProducerSnapshot {
        let entries = self.by_id.iter().flat_map(|(id, producer)| producer.entries(*id));
        ProducerSnapshot { producer_entries: entries.collect(), ..Default::default() }
    }

    /// Loads a [`snapshot`](Self::snapshot). Afterwards, [`replay`](Self::replay) the log from the
    /// offset at which the snapshot was taken.
    ///
    /// This does not restore the transactions that aborted before that offset. Also load every list
    /// that you stored from [`take_aborted`](Self::take_aborted).
    pub fn restore(&mut self, snapshot: &ProducerSnapshot) {
        for entry in &snapshot.producer_entries {
            self.change(entry.producer_id, |producer| producer.restore(entry));
        }
    }

    /// Removes the transactions whose markers precede `offset`, and returns the aborted
    /// transactions among them. Snapshots do not include aborted transactions, so store the
    /// returned list separately and merge it into the results of [`aborted`](Self::aborted).
    /// **Sort the merged list by `first_offset`**, or some consumers receive aborted records.
    /// Keep each transaction until the log start offset passes its marker.
    ///
    /// `offset` must not exceed the high watermark. Otherwise, the last stable offset can pass a
    /// transaction whose marker is not replicated yet.
    pub fn take_aborted(&mut self, offset: i64) -> Vec<Aborted> {
        let count = self.ended.partition_point(|ended| ended.marker_offset < offset);
        let aborted = self.ended.drain(..count).filter(|ended| ended.producer_id != COMMITTED);
        let aborted = aborted.map(|ended| Aborted {
            producer_id: ended.producer_id,
            first_offset: ended.first_offset,
            marker_offset: ended.marker_offset,
        });
        aborted.collect()
    }
}
