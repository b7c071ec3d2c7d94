//! What a partition stores, so that a restart need not replay its whole log.

use kafka_wire::messages::ProducerSnapshot;

use super::{COMMITTED, PartitionProducers};

/// An aborted transaction in a partition's log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Aborted {
    /// Its producer.
    pub producer_id: i64,
    /// The offset of its first record.
    pub first_offset: i64,
    /// The offset of its marker.
    pub marker_offset: i64,
}

impl PartitionProducers {
    /// The producers after the durable writes, in Kafka's format. Kafka keeps only the last batch of
    /// each producer; this has an entry for each batch that a producer may send again.
    #[must_use]
    pub fn snapshot(&self) -> ProducerSnapshot {
        let entries = self.by_id.iter().flat_map(|(id, producer)| producer.entries(*id));
        ProducerSnapshot { producer_entries: entries.collect(), ..Default::default() }
    }

    /// Loads what [`snapshot`](Self::snapshot) has returned. Then [`replay`](Self::replay) the log
    /// from where it ended at that time.
    pub fn restore(&mut self, snapshot: &ProducerSnapshot) {
        for entry in &snapshot.producer_entries {
            self.change(entry.producer_id, |producer| producer.restore(entry));
        }
    }

    /// Forgets the transactions whose markers lie before `offset`, and returns the aborted ones. A
    /// snapshot lacks them: store them beside it, and add them to [`aborted`](Self::aborted) yourself.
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
