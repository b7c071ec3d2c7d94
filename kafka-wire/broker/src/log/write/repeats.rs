//! Distinguishes a retry from new records under the same sequence numbers, by comparing the batch
//! with its original.
//!
//! The comparison runs outside the driver, so a slow read delays no other producer.

use std::ops::ControlFlow;
use std::sync::Arc;

use bytes::Bytes;
use kafka_coordinator::transactions::is_retry;
use kafka_wire::ErrorCode;
use kafka_wire::records::Compression;
use tokio::sync::SemaphorePermit;

use super::comparison_limit::{Requester, USUAL_ORIGINAL_BYTES};
use super::job::{Acks, Appended, Job, Produced, QueueEntry, Sender};
use crate::error::Error;
use crate::log::PartitionLog;
use crate::log::storage::MAX_COMPARED_BYTES;
use crate::runtime::work::{MAX_INLINE_BYTES, is_light};

/// The error for new records under used sequence numbers that cannot be stored.
pub(super) const REUSED_SEQUENCE: ErrorCode = ErrorCode::UNKNOWN_PRODUCER_ID;

impl PartitionLog {
    /// Acknowledges a retry with the offset of its `original`, which must be durable. Queues any
    /// other batch again.
    pub(super) fn resolve(
        self: &Arc<Self>,
        mut produced: Produced,
        original: Appended,
        sender: Sender,
    ) {
        // The comparison may outlast the request.
        produced.batch.detach();
        let log = Arc::clone(self);
        self.storage.start("a batch comparison", async move {
            match log.compare(&produced, original.offset).await {
                Ok(true) => drop(sender.send(Ok(original))),
                Ok(false) => {
                    produced.arrival.differs_from(original.offset);
                    log.state().enqueue(QueueEntry::Append(Job::Produce(produced), sender));
                    log.drive();
                }
                Err(error) => {
                    log.state().producers.postpone(&produced.batch, log.storage.clock.wall());
                    log.report_dropped((produced.origin.acks != Acks::Required).into(), &error);
                    let _ = sender.send(Err(error));
                }
            }
        });
    }

    /// Whether `produced` retries the batch at `offset`. An original that is deleted or corrupt
    /// matches any batch.
    async fn compare(&self, produced: &Produced, offset: i64) -> Result<bool, Error> {
        let requester = Requester::new(&produced.origin);
        let _connection_turn = requester.acquire(&requester.turns.comparing, 1).await?;
        let _log_turn = requester.acquire(&self.comparisons, 1).await?;
        let (original, _memory) = self.read_original(&requester, offset).await?;

        let batch = produced.batch.clone();
        let light = is_light(&original)
            && batch.compression() == Compression::NONE
            && batch.size() <= MAX_INLINE_BYTES;
        let mut _thread_turn = None;
        if !light {
            _thread_turn = Some(requester.acquire(&requester.turns.decompressing, 1).await?);
        }

        let storage = Arc::clone(&self.storage);
        let compare = move || is_retry(&batch, offset, &original, || storage.limits.decompressor());
        Ok(self.storage.read_work.run(requester.context.peer().ip(), light, compare).await?)
    }

    /// Reads the batch at `offset` within the memory budget. It is empty if it has been deleted.
    async fn read_original(
        &self,
        requester: &Requester,
        offset: i64,
    ) -> Result<(Bytes, SemaphorePermit<'_>), Error> {
        let mut reserved = USUAL_ORIGINAL_BYTES;
        loop {
            let memory = requester.acquire(&self.storage.compared_bytes, reserved).await?;
            let original = self.batch_at(offset).await?.unwrap_or_default();
            let size = u32::try_from(original.len()).unwrap_or(u32::MAX).min(MAX_COMPARED_BYTES);
            if size <= reserved {
                return Ok((original, memory));
            }
            // Read it again, because waiting for more memory while holding some could deadlock.
            reserved = size;
        }
    }

    /// Reads the batch that contains `offset`, unless it has been deleted.
    async fn batch_at(&self, offset: i64) -> Result<Option<Bytes>, Error> {
        if offset < self.state().start.offset {
            return Ok(None);
        }
        match self.measure(offset..offset + 1, |batch| ControlFlow::Break(batch.to_bytes())).await {
            Err(error) if error.code() == ErrorCode::OFFSET_OUT_OF_RANGE => Ok(None),
            result => result,
        }
    }
}
