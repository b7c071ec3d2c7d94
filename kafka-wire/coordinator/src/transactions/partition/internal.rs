//! The operations on [`PartitionProducers`] that only `kafka-broker` needs.

use super::PartitionProducers;

/// Makes `producers` treat every batch with the sequence numbers of a recent one as a duplicate, as
/// Kafka does.
pub fn trust_sequences(producers: &mut PartitionProducers) {
    producers.trusts_sequences = true;
}
