//! The `acks=0` batches that a failure has left unwritten. Their producers never retry, so the log
//! keeps them, and writes them before any later batch.
//!
//! These batches have left the write queue, and their requests have completed. A log that keeps
//! failing therefore blocks no connection, and takes no queue capacity from other logs.

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use kafka_wire::records::{RecordBatch, RecordBatchMut};
use tokio::sync::OwnedSemaphorePermit;
use tokio::time::Instant;

use crate::error::Error;
use crate::log::PartitionLog;

/// How long a batch is kept while its log fails. This is Java's default `delivery.timeout.ms`.
const MAX_AGE: Duration = Duration::from_secs(120);

/// The memory that a kept batch uses besides its own bytes: its entry, the spare capacity of the
/// backlog, and the allocator's bookkeeping.
const BATCH_OVERHEAD: usize = 2 * size_of::<KeptBatch>() + 16;

#[derive(Default)]
pub(in crate::log) struct Backlog {
    batches: VecDeque<KeptBatch>,
    bytes: usize,
}

struct KeptBatch {
    /// A copy of the batch, because the original keeps its whole request in memory.
    bytes: Vec<u8>,
    /// The batch's offset in the last append, if it was part of that append.
    offset: Option<i64>,
    kept_at: Instant,
    _capacity: OwnedSemaphorePermit,
}

impl Backlog {
    pub(super) fn is_empty(&self) -> bool {
        self.batches.is_empty()
    }

    /// Keeps a batch, or counts it as dropped if it exceeds a memory limit. `offset` is its offset
    /// in a failed append, which may still have been stored.
    pub(super) fn keep(&mut self, log: &PartitionLog, bytes: Vec<u8>, offset: Option<i64>) {
        let storage = &log.storage;
        let limits = &storage.limits;
        let memory = bytes.len() + BATCH_OVERHEAD;
        let fits = self.is_empty() || self.bytes + memory <= limits.max_waiting_bytes_per_log;
        let permits = memory.min(limits.max_waiting_bytes).try_into().unwrap_or(u32::MAX);
        match Arc::clone(&storage.backlog_capacity).try_acquire_many_owned(permits) {
            Ok(_capacity) if fits => {
                self.bytes += memory;
                let kept_at = Instant::now();
                self.batches.push_back(KeptBatch { bytes, offset, kept_at, _capacity });
            }
            _ => log.report_dropped(1, &"writes are failing, and no memory is left to keep them"),
        }
    }

    /// Assigns offsets from `offset` to the oldest batches, and returns them. They have at most
    /// `max_bytes`, unless a single batch is larger.
    pub(super) fn assign(
        &mut self,
        mut offset: i64,
        epoch: i32,
        max_bytes: usize,
    ) -> Vec<RecordBatch<'_>> {
        let mut assigned = Vec::new();
        let mut total = 0;
        for kept in &mut self.batches {
            total += kept.bytes.len();
            kept.offset = (assigned.is_empty() || total <= max_bytes).then_some(offset);
            if kept.offset.is_some() {
                const VALID: &str = "a kept batch has been validated";
                let mut batch = RecordBatchMut::from_slice(&mut kept.bytes).expect(VALID);
                batch.set_base_offset(offset);
                batch.set_partition_leader_epoch(epoch);
                offset = batch.as_batch().last_offset() + 1;
                assigned.push(RecordBatch::from_slice(&kept.bytes).expect(VALID));
            }
        }
        assigned
    }

    /// Removes the batches that a log with this end offset contains. No other batch can have their
    /// offsets, because appends are atomic and the backlog is written first.
    pub(super) fn remove_stored(&mut self, end: i64) {
        self.remove_while(|kept| kept.offset.is_some_and(|offset| offset < end));
    }

    pub(super) fn drop_expired(&mut self, log: &PartitionLog) {
        let expired = self.remove_while(|kept| kept.kept_at.elapsed() >= MAX_AGE);
        log.report_dropped(expired, &"writes have been failing for two minutes");
    }

    pub(super) fn drop_all(&mut self, log: &PartitionLog, cause: &Error) {
        log.report_dropped(self.remove_while(|_| true), cause);
    }

    /// Removes batches from the front, and returns their number.
    fn remove_while(&mut self, condition: impl Fn(&KeptBatch) -> bool) -> usize {
        let before = self.batches.len();
        while let Some(kept) = self.batches.pop_front_if(|kept| condition(kept)) {
            self.bytes -= kept.bytes.len() + BATCH_OVERHEAD;
            if self.is_empty() {
                self.batches.shrink_to_fit();
            }
        }
        before - self.batches.len()
    }
}
