//! The operations on [`PartitionProducers`] that only `kafka-broker` needs.

use kafka_wire::ErrorCode;
use kafka_wire::records::ValidatedBatch;

use super::PartitionProducers;
pub use super::retries::ConnectionId;
use super::staged::Checked;
pub use super::staged::REUSED_SEQUENCE;
use crate::transactions::verification::Verification;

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
