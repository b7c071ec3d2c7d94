//! Limits the memory of re-encoded batches between validation and the write queue.
//!
//! Such a batch can be far larger than its request. If it does not fit in the budget, its records
//! are discarded, and rebuilt from the request once the write queue has capacity for them. Waiting
//! for the budget would let a hung partition block other topics. Rejecting the batch would lose
//! `acks = 0` records, and reorder a non-idempotent producer's records.

use std::sync::Arc;

use kafka_wire::ErrorCode;
use kafka_wire::internal::discard_records;
use kafka_wire::records::ValidatedBatch;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::Instant;

use crate::runtime::sync::BoxFuture;

/// Where the records of a validated batch are until the batch is queued.
pub(super) enum RecordsMemory {
    /// The records share the request's buffer, which the server has counted.
    InRequest,
    Reserved {
        _permit: OwnedSemaphorePermit,
    },
    /// The batch has only its header. The future validates the request's records again.
    Discarded(BoxFuture<'static, Option<ValidatedBatch>>),
}

impl RecordsMemory {
    /// Counts a re-encoded batch against `budget`, or discards its records if it does not fit.
    pub(super) fn reserve(
        budget: &Arc<Semaphore>,
        batch: &mut ValidatedBatch,
        rebuild: impl FnOnce() -> BoxFuture<'static, Option<ValidatedBatch>>,
    ) -> Self {
        if !batch.is_rebuilt() {
            return Self::InRequest;
        }
        let bytes = batch.size().try_into().unwrap_or(u32::MAX);
        if let Ok(permit) = Arc::clone(budget).try_acquire_many_owned(bytes) {
            return Self::Reserved { _permit: permit };
        }
        discard_records(batch);
        Self::Discarded(rebuild())
    }

    /// Returns the complete batch. The caller must have reserved queue capacity for it.
    ///
    /// Extends the request's `deadline` by the time taken, because it limits only store waits.
    pub(super) async fn restore(
        self,
        batch: ValidatedBatch,
        deadline: &mut Option<Instant>,
    ) -> Result<ValidatedBatch, ErrorCode> {
        let Self::Discarded(rebuild) = self else { return Ok(batch) };

        let started_at = Instant::now();
        let rebuilt = rebuild.await;
        *deadline = deadline.map(|deadline| deadline + started_at.elapsed());
        // The same input has passed validation before, so only a panic can make this fail.
        rebuilt.ok_or(ErrorCode::UNKNOWN_SERVER_ERROR)
    }
}
