//! A batch on its way from validation to its log's write queue.

use std::sync::Arc;

use kafka_coordinator::transactions::Verification;
use kafka_wire::records::ValidatedBatch;
use kafka_wire::{ErrorCode, KafkaString};

use super::response::Position;
use crate::api::rebuilt_batches::RecordsMemory;
use crate::log::PartitionLog;
use crate::validator::calls::Call;

/// A validated batch that is not queued yet.
pub(super) struct AcceptedBatch {
    pub(super) position: Position,
    pub(super) topic: KafkaString,
    pub(super) index: i32,
    pub(super) log: Arc<PartitionLog>,
    /// The batch, which may have only its header until `memory` restores it.
    pub(super) batch: ValidatedBatch,
    /// The size of the complete batch.
    pub(super) size: usize,
    pub(super) memory: RecordsMemory,
    /// The result of verification by the transaction coordinator.
    pub(super) verified: Result<Option<Verification>, ErrorCode>,
    /// The pending call to the application's validator.
    pub(super) call: Option<Call>,
}

/// Rejects a batch with a retriable error, and prevents the producer's later batches from
/// overtaking it.
pub(super) fn postpone(log: &PartitionLog, batch: &ValidatedBatch) -> ErrorCode {
    log.with_producers(|producers| producers.postpone(batch, log.storage.clock.wall()));
    ErrorCode::REQUEST_TIMED_OUT
}
