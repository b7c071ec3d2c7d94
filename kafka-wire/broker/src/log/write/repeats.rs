//! Distinguishes a retry from new records under the same sequence numbers, by comparing the batch
//! with its original.
//!
//! The comparison runs outside the driver, so a slow read delays no other producer.

use std::net::Ipv4Addr;
use std::ops::ControlFlow;
use std::sync::Arc;

use bytes::Bytes;
use kafka_coordinator::transactions::is_retry;
use kafka_wire::ErrorCode;
use kafka_wire::records::{Compression, ValidatedBatch};

use super::job::{Appended, Job, Produced, QueueEntry, Sender};
use crate::error::Error;
use crate::log::PartitionLog;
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
        let log = Arc::clone(self);
        self.storage.start("a batch comparison", async move {
            match log.compare(&produced.batch, original.offset).await {
                Ok(true) => drop(sender.send(Ok(original))),
                Ok(false) => {
                    produced.arrival.differs_from(original.offset);
                    log.state().enqueue(QueueEntry::Append(Job::Produce(produced), sender));
                    log.drive();
                }
                Err(error) => {
                    log.state().producers.postpone(&produced.batch, log.storage.clock.wall());
                    let _ = sender.send(Err(error));
                }
            }
        });
    }

    /// Whether `batch` retries the batch at `offset`. An original that is deleted or corrupt matches
    /// any batch.
    async fn compare(&self, batch: &ValidatedBatch, offset: i64) -> Result<bool, Error> {
        let Some(original) = self.batch_at(offset).await? else { return Ok(true) };

        let light = is_light(&original)
            && batch.compression() == Compression::NONE
            && batch.size() <= MAX_INLINE_BYTES;
        let (batch, storage) = (batch.clone(), Arc::clone(&self.storage));
        let compare = move || is_retry(&batch, offset, &original, || storage.limits.decompressor());
        Ok(self.storage.read_work.run(Ipv4Addr::UNSPECIFIED.into(), light, compare).await?)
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
