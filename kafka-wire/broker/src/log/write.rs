//! A log's write queue: reserves capacity, enqueues jobs, and returns receipts for their results.

use std::fmt::Display;
use std::sync::Arc;

use tokio::sync::oneshot::error::TryRecvError;
use tokio::sync::{Semaphore, oneshot};
use tokio::time::{Instant, timeout_at};

use super::PartitionLog;
use crate::error::Error;

mod backlog;
mod comparison_limit;
mod driver;
mod group_commit;
mod job;
mod repeats;
mod staging;

pub(super) use backlog::Backlog;
pub(super) use comparison_limit::MAX_COMPARISONS_PER_LOG;
pub(super) use job::QueueEntry;
pub(crate) use job::{Acks, Appended, Job, Origin, Produced};
use job::{Maintenance, QueuePermits, Sender};

/// The memory that a queued batch uses besides its own bytes: its entry, the queue's spare capacity,
/// and its result channel.
const BATCH_OVERHEAD: usize = 2 * size_of::<QueueEntry>() + 128;

/// A handle for awaiting the result of a queued operation.
pub(crate) struct Receipt {
    pub(crate) log: Arc<PartitionLog>,
    result: oneshot::Receiver<Result<Appended, Error>>,
    /// The log's `enqueued` count just after the operation was queued.
    number: u64,
}

impl PartitionLog {
    /// Reserves queue capacity for a batch of `size` bytes if it is available immediately.
    pub(crate) fn try_reserve_queue(&self, size: usize) -> Option<QueuePermits> {
        let [(per_log, log_permits), (global, global_permits)] = self.permits(size);
        Some([
            per_log.try_acquire_many_owned(log_permits).ok()?,
            global.try_acquire_many_owned(global_permits).ok()?,
        ])
    }

    /// Reserves queue capacity for a batch of `size` bytes, waiting if necessary.
    pub(crate) async fn reserve_queue(&self, size: usize) -> Option<QueuePermits> {
        let [(per_log, log_permits), (global, global_permits)] = self.permits(size);
        Some([
            per_log.acquire_many_owned(log_permits).await.ok()?,
            global.acquire_many_owned(global_permits).await.ok()?,
        ])
    }

    fn permits(&self, size: usize) -> [(Arc<Semaphore>, u32); 2] {
        let size = size.saturating_add(BATCH_OVERHEAD);
        let limits = &self.storage.limits;
        let bounds = [
            (&self.queue_capacity, limits.max_waiting_bytes_per_log),
            (&self.storage.queue_capacity, limits.max_waiting_bytes),
        ];
        // A batch that exceeds a limit takes all permits, so it waits for an empty queue.
        bounds.map(|(capacity, limit)| {
            (Arc::clone(capacity), size.min(limit).try_into().unwrap_or(u32::MAX))
        })
    }

    /// Enqueues a job, which fixes its order in the log. This does not call the store, so the
    /// caller may hold a lock. Call [`drive`](Self::drive) or [`Receipt::wait`] to start the write.
    pub(crate) fn push(self: &Arc<Self>, job: Job) -> Receipt {
        self.enqueue(|sender| QueueEntry::Append(job, sender))
    }

    /// Waits for queue capacity, and then writes a batch of the application's records. An empty
    /// `batch` only waits for the earlier writes.
    pub(crate) async fn append(self: &Arc<Self>, batch: Vec<u8>) -> Result<Appended, Error> {
        if batch.is_empty() {
            return self.push(Job::Barrier { unless_failed_since: None }).wait().await;
        }
        let mut capacity = self.try_reserve_queue(batch.len());
        if capacity.is_none() {
            capacity = self.reserve_queue(batch.len()).await;
        }
        self.push(Job::Append { batch, unless_failed_since: None, capacity }).wait().await
    }

    /// Counts and logs `acks=0` batches that this log will not write.
    pub(crate) fn report_dropped(&self, batches: usize, cause: &dyn Display) {
        if batches > 0 {
            let monitor = &self.storage.monitor;
            let (topic, partition) = monitor.owner(&self.name).unwrap_or_default();
            monitor.dropped(&topic, partition, batches, cause);
        }
    }

    /// Waits until the log is open and earlier writes have completed. Returns the log end offset
    /// and generation.
    pub(crate) async fn settle(self: &Arc<Self>) -> Result<Appended, Error> {
        self.run_maintenance(Box::new(|_, _| Box::pin(async { Ok(()) }))).await
    }

    pub(super) async fn run_maintenance(
        self: &Arc<Self>,
        work: Maintenance,
    ) -> Result<Appended, Error> {
        self.enqueue(|sender| QueueEntry::Maintenance(work, sender)).wait().await
    }

    /// Runs a maintenance operation ahead of all queued writes, so that it is not rejected if one
    /// of them fails.
    pub(super) async fn run_maintenance_first(
        self: &Arc<Self>,
        work: Maintenance,
    ) -> Result<Appended, Error> {
        let (sender, result) = oneshot::channel();
        self.state().queue.push_front(QueueEntry::Maintenance(work, sender));
        Receipt { log: Arc::clone(self), result, number: 0 }.wait().await
    }

    fn enqueue(self: &Arc<Self>, entry: impl FnOnce(Sender) -> QueueEntry) -> Receipt {
        let (sender, result) = oneshot::channel();
        let number = self.state().enqueue(entry(sender));
        Receipt { log: Arc::clone(self), result, number }
    }
}

impl Receipt {
    /// Takes the result if it is ready.
    pub(crate) fn take(&mut self) -> Option<Result<Appended, Error>> {
        match self.result.try_recv() {
            Ok(result) => Some(result),
            Err(TryRecvError::Empty) => None,
            Err(TryRecvError::Closed) => Some(Err(self.driver_error())),
        }
    }

    pub(crate) async fn wait(mut self) -> Result<Appended, Error> {
        self.log.drive();
        (&mut self.result).await.unwrap_or_else(|_| Err(self.driver_error()))
    }

    /// Like `wait`, but returns `None` at `deadline`.
    pub(crate) async fn wait_until(
        &mut self,
        deadline: Instant,
    ) -> Option<Result<Appended, Error>> {
        self.log.drive();
        let result = timeout_at(deadline, &mut self.result).await.ok()?;
        Some(result.unwrap_or_else(|_| Err(self.driver_error())))
    }

    /// If the batch is still queued, tells the driver to discard it, and returns `true`.
    pub(crate) fn abandon_if_queued(&self) -> bool {
        self.if_queued(|produced| produced.is_abandoned = true)
    }

    /// If the batch is still queued, copies it out of its request, and optionally abandons it. Call
    /// this when the request ends, because the queue's budget covers only the batch.
    pub(crate) fn detach_if_queued(&self, is_abandoned: bool) {
        if !self.result.is_terminated() {
            self.if_queued(|produced| {
                produced.is_abandoned |= is_abandoned;
                produced.batch.detach();
            });
        }
    }

    /// Calls `change` if the job is a batch that is still queued, and returns whether it is.
    fn if_queued(&self, change: impl FnOnce(&mut Produced)) -> bool {
        let mut state = self.log.state();
        // Count from the back, because maintenance at the front may have skipped the queue.
        let later = usize::try_from(state.enqueued - self.number).unwrap_or(usize::MAX);
        let Some(QueueEntry::Append(Job::Produce(produced), _)) =
            state.queue.iter_mut().nth_back(later)
        else {
            return false;
        };
        change(produced);
        true
    }

    /// The error for an operation whose driver panicked or was dropped.
    fn driver_error(&self) -> Error {
        self.log.storage.check_running().err().unwrap_or_else(Error::task_dropped)
    }
}
