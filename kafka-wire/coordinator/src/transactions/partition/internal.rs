//! The operations on [`PartitionProducers`] that only `kafka-broker` needs.

use kafka_wire::ErrorCode;
use kafka_wire::records::ValidatedBatch;

use super::PartitionProducers;
pub use super::retries::ConnectionId;
use super::staged::Checked;
pub use super::staged::REUSED_SEQUENCE;
use crate::Timestamp;
use crate::transactions::producer::Batch;
use crate::transactions::verification::Verification;

/// A recent batch whose sequence numbers have arrived again.
#[derive(Debug, Clone, Copy)]
pub struct Original {
    /// The offset of the first record.
    pub base_offset: i64,
    /// The highest timestamp.
    pub max_timestamp: Timestamp,
}

/// Makes `producers` treat every batch with the sequence numbers of a recent one as a duplicate, as
/// Kafka does.
pub fn trust_sequences(producers: &mut PartitionProducers) {
    producers.trusts_sequences = true;
}

/// Same as [`PartitionProducers::check`], but distinguishes a retry from a delayed copy on another
/// connection.
///
/// # Errors
/// Same as `check`.
#[inline]
pub fn check_from(
    producers: &mut PartitionProducers,
    connection: ConnectionId,
    batch: &ValidatedBatch,
    base_offset: i64,
    verification: Option<Verification>,
) -> Result<Checked, ErrorCode> {
    producers.check_from(connection, batch, base_offset, verification)
}

/// For a batch that is [`Checked::Repeated`], returns the originals whose records must be compared
/// with it, oldest first. The list is empty if the checksum already shows that it is a retry.
#[must_use]
pub fn originals_to_compare(
    producers: &PartitionProducers,
    batch: &ValidatedBatch,
) -> Vec<Original> {
    let Some(producer) = producers.ahead(batch.producer_id()) else { return Vec::new() };
    let batch = Batch::of(batch, -1);
    if producers.trusts_sequences || producer.originals(&batch).any(|it| it.is_identical(&batch)) {
        return Vec::new();
    }
    let original =
        |it: &Batch| Original { base_offset: it.base_offset, max_timestamp: it.timestamp };
    producer.originals(&batch).map(original).collect()
}

/// Accepts a repeated batch as new, because its records differ from all its originals. The newest
/// original is at `original_offset`. The batch then counts as in flight at `base_offset`.
///
/// # Errors
/// [`REUSED_SEQUENCE`] in a transaction, or if the producer has written after that original.
pub fn check_reuse(
    producers: &mut PartitionProducers,
    batch: &ValidatedBatch,
    base_offset: i64,
    original_offset: i64,
) -> Result<(), ErrorCode> {
    producers.check_reuse(batch, base_offset, original_offset)
}
