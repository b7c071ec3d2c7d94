//! The operations on [`PartitionProducers`] that only `kafka-broker` needs.

use super::{Arrival, PartitionProducers};

/// Makes `producers` treat every batch with the sequence numbers of a recent one as a duplicate, as
/// Kafka does.
pub fn trust_sequences(producers: &mut PartitionProducers) {
    producers.trusts_sequences = true;
}

/// States whether the batch's producer is too new to have written to an earlier state of the
/// partition, such as a deleted topic or the log before a restore. It must then start at sequence
/// number 0, unless it may have expired (KAFKA-15591).
#[must_use]
pub fn with_new_producer(arrival: Arrival, is_new_producer: bool) -> Arrival {
    Arrival { is_new_producer, ..arrival }
}
