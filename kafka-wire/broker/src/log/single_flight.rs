//! Single-flight reads and append notifications for the consumers of a log.
//!
//! A read that has to wait for the store runs as a task owned by the log, and all waiters share its
//! result. If every waiter is cancelled, the read still fills the cache, and any error is saved for
//! the next consumer.

use std::collections::{BTreeMap, VecDeque};
use std::ops::Range;
use std::sync::{Arc, OnceLock, Weak};

use tokio::sync::{Notify, Semaphore};
use tokio::task::AbortHandle;
use tokio::time::Instant;

use super::PartitionLog;
use super::read_request::{ReadBatches, ReadRequest};
use crate::error::Error;
use crate::runtime::sync::{BoxFuture, catch_panic_async, poll_once};
use crate::store::LogName;

/// The number of shared reads at which a log starts pruning them. At this limit, starting another
/// read cancels all reads that no consumer is waiting for.
const READ_PRUNE_THRESHOLD: usize = 16;
/// The number of oversized batches (batches that exceeded a read's size limit) that a log
/// remembers. It remembers several, because its consumers may be at different offsets.
const MAX_OVERSIZED: usize = 16;

/// A semaphore that wakes a waiting consumer when enough data has arrived. Each byte appended to
/// one of the consumer's partitions adds a permit. Closing the semaphore forces the consumer to
/// read again, regardless of how much was appended.
pub(crate) type AppendedBytes = Semaphore;

#[derive(Default)]
pub(super) struct Readers {
    waiting: Vec<Weak<AppendedBytes>>,
    reads: BTreeMap<ReadId, Arc<SharedRead>>,
    /// The known oversized batches, most recently read first.
    oversized: VecDeque<OversizedBatch>,
}

/// A batch that exceeded the byte limit of the read that returned it.
#[derive(Clone, PartialEq)]
pub(crate) struct OversizedBatch {
    pub(crate) offsets: Range<i64>,
    pub(crate) size: usize,
}

/// Identifies a read for deduplication (single-flight). Consumers whose requests have the same id
/// share one read.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ReadId {
    offset: i64,
    only_committed: bool,
    log: LogName,
}

/// A read that has been started.
pub(crate) enum Read {
    /// The read completed immediately.
    Done(Result<ReadBatches, Error>),
    Shared(Arc<SharedRead>),
}

/// A read that had to wait for the store. Dropping it aborts its task.
pub(crate) struct SharedRead {
    pub(crate) id: ReadId,
    pub(crate) began: Instant,
    result: OnceLock<Result<ReadBatches, Error>>,
    /// Signals that the read has completed. `Notify` wakes waiters in order, which keeps
    /// simulations deterministic; tokio's `watch` wakes them in random order.
    has_ended: Notify,
    task: OnceLock<AbortHandle>,
}

/// Completes a shared read. If a runtime shuts down and drops this task, the read fails.
struct ReadTask {
    log: Arc<PartitionLog>,
    shared: Weak<SharedRead>,
}

impl PartitionLog {
    /// Registers a consumer's `appended` semaphore to be notified of future appends. Returns the
    /// end offset that is currently visible to the consumer.
    ///
    /// `epoch` is the leader epoch in which the consumer found this node to be the leader. If the
    /// epoch has changed since then, the consumer is woken immediately.
    pub(crate) fn watch(
        &self,
        epoch: i32,
        only_committed: bool,
        appended: &Arc<AppendedBytes>,
    ) -> i64 {
        let mut state = self.state();
        // The consumer must not sleep if the leader has since changed or the topic was deleted.
        match state.epochs.current() == epoch && !state.is_closed() {
            true => state.readers.push(appended),
            false => appended.close(),
        }
        state.visible_end(only_committed)
    }

    /// Reads whole batches, opening the log if necessary.
    pub(crate) async fn read(
        self: &Arc<Self>,
        read_request: ReadRequest,
    ) -> Result<ReadBatches, Error> {
        match self.start_read(read_request) {
            Read::Done(result) => result,
            Read::Shared(read) => Ok(read.wait().await.clone()?.limited_to(read_request.max_bytes)),
        }
    }

    /// Like [`read`](Self::read), but does not wait. May join another consumer's read, which can
    /// have a different size limit.
    pub(crate) fn start_read(self: &Arc<Self>, read_request: ReadRequest) -> Read {
        let id = self.read_id(&read_request);
        if let Some(read) = self.state().readers.join(&id) {
            return Read::Shared(read);
        }
        let mut read = Box::pin(Arc::clone(self).read_batches(read_request));
        match poll_once(read.as_mut()) {
            Some(result) => Read::Done(result),
            None => Read::Shared(self.share(id, read)),
        }
    }

    /// Looks up a batch that exceeded the size limit of an earlier read. Returns the batch that
    /// contains `offset` or, failing that, the batch that ends at `offset`.
    pub(crate) fn oversized_batch(&self, offset: i64) -> Option<OversizedBatch> {
        let oversized = &self.state().readers.oversized;
        let containing = oversized.iter().find(|batch| batch.offsets.contains(&offset));
        containing.or_else(|| oversized.iter().find(|batch| batch.offsets.end == offset)).cloned()
    }

    pub(crate) fn read_id(&self, read_request: &ReadRequest) -> ReadId {
        let ReadRequest { offset, only_committed, .. } = *read_request;
        ReadId { offset, only_committed, log: self.name.clone() }
    }

    fn share(
        self: &Arc<Self>,
        id: ReadId,
        read: BoxFuture<'static, Result<ReadBatches, Error>>,
    ) -> Arc<SharedRead> {
        let mut state = self.state();
        let readers = &mut state.readers;
        // Another thread may have started the same read.
        if let Some(other) = readers.join(&id) {
            return other;
        }
        if readers.reads.len() >= READ_PRUNE_THRESHOLD {
            readers.reads.retain(|_, read| Arc::strong_count(read) > 1);
        }

        let shared = Arc::new(SharedRead {
            id: id.clone(),
            began: Instant::now(),
            result: OnceLock::new(),
            has_ended: Notify::new(),
            task: OnceLock::new(),
        });
        readers.reads.insert(id, Arc::clone(&shared));
        // Unlock first, because a runtime that is shutting down drops the task inside `spawn`.
        drop(state);

        let task = ReadTask { log: Arc::clone(self), shared: Arc::downgrade(&shared) };
        shared.task.get_or_init(|| tokio::spawn(task.run(read)).abort_handle());
        shared
    }
}

impl ReadTask {
    async fn run(mut self, read: BoxFuture<'static, Result<ReadBatches, Error>>) {
        let result = catch_panic_async(read).await;
        let result = result
            .unwrap_or_else(|message| Err(self.log.storage.stop_after_panic("a read", &message)));

        let readers = &mut self.log.state().readers;
        let Some(shared) = std::mem::take(&mut self.shared).upgrade() else { return };
        let is_awaited = Arc::strong_count(&shared) > 2;
        if result.is_ok() || is_awaited {
            readers.remove(&shared);
        }
        shared.complete(result);
    }
}

impl Drop for ReadTask {
    fn drop(&mut self) {
        if let Some(shared) = self.shared.upgrade() {
            // The store has not failed, so do not save the error for the next consumer.
            self.log.state().readers.remove(&shared);
            shared.complete(Err(Error::task_dropped()));
        }
    }
}

impl Readers {
    /// Notifies waiting consumers that `size` bytes were appended.
    pub(super) fn count_appended(&mut self, size: usize) {
        self.waiting
            .retain(|waiter| waiter.upgrade().map(|appended| appended.add_permits(size)).is_some());
    }

    /// Makes the waiting consumers read again.
    pub(super) fn wake(&mut self) {
        self.waiting
            .drain(..)
            .filter_map(|waiter| waiter.upgrade())
            .for_each(|appended| appended.close());
    }

    /// Prevents consumers from joining existing reads, whose blocks may be stale.
    pub(super) fn forget_reads(&mut self) {
        self.reads.clear();
        self.oversized.clear();
    }

    pub(super) fn record_oversized(&mut self, offsets: Range<i64>, size: usize) {
        let batch = OversizedBatch { offsets, size };
        self.oversized.retain(|other| *other != batch);
        self.oversized.truncate(MAX_OVERSIZED - 1);
        self.oversized.push_front(batch);
    }

    fn push(&mut self, appended: &Arc<AppendedBytes>) {
        // Prune only when the vector is full, to amortize the scan.
        if self.waiting.len() == self.waiting.capacity() {
            self.waiting.retain(|waiter| waiter.strong_count() > 0);
        }
        self.waiting.push(Arc::downgrade(appended));
    }

    fn remove(&mut self, read: &Arc<SharedRead>) {
        self.reads.retain(|_, other| !Arc::ptr_eq(other, read));
    }

    fn join(&mut self, id: &ReadId) -> Option<Arc<SharedRead>> {
        let read = self.reads.get(id)?;
        // A saved error is reported only once.
        if read.result().is_some() { self.reads.remove(id) } else { Some(Arc::clone(read)) }
    }
}

impl Read {
    /// The result, if the read has completed.
    pub(crate) fn result(&self) -> Option<&Result<ReadBatches, Error>> {
        match self {
            Self::Done(result) => Some(result),
            Self::Shared(read) => read.result(),
        }
    }
}

impl SharedRead {
    /// The result, if the read has completed.
    pub(crate) fn result(&self) -> Option<&Result<ReadBatches, Error>> {
        self.result.get()
    }

    pub(crate) async fn wait(&self) -> &Result<ReadBatches, Error> {
        loop {
            let has_ended = self.has_ended.notified();
            match self.result() {
                Some(result) => return result,
                None => has_ended.await,
            }
        }
    }

    fn complete(&self, result: Result<ReadBatches, Error>) {
        self.result.get_or_init(|| result);
        self.has_ended.notify_waiters();
    }
}

impl Drop for SharedRead {
    fn drop(&mut self) {
        if let Some(task) = self.task.get() {
            task.abort();
        }
    }
}
