//! What the consumers of a log share: its reads in flight, and the news of its appends.
//!
//! A read that waits for the store is a task of the log. Those who wait for it get its result. If they
//! have all gone, its blocks still end in the cache, and its error is kept for the next consumer.

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock, Weak};

use tokio::sync::{Notify, Semaphore};
use tokio::task::AbortHandle;
use tokio::time::Instant;

use super::PartitionLog;
use super::wanted::{ReadBatches, Wanted};
use crate::error::Error;
use crate::runtime::sync::{Boxed, catching, poll_once};
use crate::store::LogName;

/// A log with this many reads drops those that nobody waits for, before it starts another.
const CROWDED: usize = 16;

/// A waiting consumer: each appended byte in its partitions adds a permit. It is closed when the
/// consumer must read again whatever was appended.
pub(crate) type AppendedBytes = Semaphore;

#[derive(Default)]
pub(super) struct Readers {
    waiting: Vec<Weak<AppendedBytes>>,
    reads: BTreeMap<ReadId, Arc<SharedRead>>,
}

/// Consumers share a read if they agree in these.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct ReadId {
    offset: i64,
    only_committed: bool,
    log: LogName,
}

/// A read that has been started.
pub(crate) enum Read {
    /// It has not needed to wait.
    Done(Result<ReadBatches, Error>),
    Shared(Arc<SharedRead>),
}

/// A read that has waited for the store. Its task ends when this is dropped.
pub(crate) struct SharedRead {
    pub(crate) id: ReadId,
    pub(crate) began: Instant,
    result: OnceLock<Result<ReadBatches, Error>>,
    /// Wakes in order, so a simulation repeats; tokio's `watch` would wake at random.
    has_ended: Notify,
    task: AbortHandle,
}

impl PartitionLog {
    /// Counts the bytes that are appended from now on, for a consumer that has found this node to lead
    /// the log in `epoch`. Returns where the consumer's records end so far.
    pub(crate) fn watch(
        &self,
        epoch: i32,
        only_committed: bool,
        appended: &Arc<AppendedBytes>,
    ) -> i64 {
        let mut state = self.state();
        // If the leader has moved or the topic has gone since then, the consumer must not sleep.
        match state.epochs.present() == epoch && !state.is_closed() {
            true => state.readers.push(appended),
            false => appended.close(),
        }
        state.visible_end(only_committed)
    }

    /// Opens the log if need be, and reads whole batches.
    pub(crate) async fn read(self: &Arc<Self>, wanted: Wanted) -> Result<ReadBatches, Error> {
        match self.start_read(wanted) {
            Read::Done(result) => result,
            Read::Shared(read) => Ok(read.wait().await.clone()?.limited_to(wanted.max_bytes)),
        }
    }

    /// Same as [`read`](Self::read), without waiting. The read may be that of another consumer, who
    /// wants more or fewer bytes.
    pub(crate) fn start_read(self: &Arc<Self>, wanted: Wanted) -> Read {
        let id = self.read_id(&wanted);
        if let Some(read) = self.state().readers.join(&id) {
            return Read::Shared(read);
        }
        let mut read = Box::pin(Arc::clone(self).read_batches(wanted));
        match poll_once(read.as_mut()) {
            Some(result) => Read::Done(result),
            None => Read::Shared(self.share(id, read)),
        }
    }

    pub(crate) fn read_id(&self, wanted: &Wanted) -> ReadId {
        let Wanted { offset, only_committed, .. } = *wanted;
        ReadId { offset, only_committed, log: self.name.clone() }
    }

    fn share(
        self: &Arc<Self>,
        id: ReadId,
        read: Boxed<'static, Result<ReadBatches, Error>>,
    ) -> Arc<SharedRead> {
        let readers = &mut self.state().readers;
        // Another thread may have been faster.
        if let Some(other) = readers.join(&id) {
            return other;
        }
        if readers.reads.len() >= CROWDED {
            readers.reads.retain(|_, read| Arc::strong_count(read) > 1);
        }

        let shared = Arc::new_cyclic(|shared| SharedRead {
            id: id.clone(),
            began: Instant::now(),
            result: OnceLock::new(),
            has_ended: Notify::new(),
            task: tokio::spawn(Arc::clone(self).finish(read, Weak::clone(shared))).abort_handle(),
        });
        readers.reads.insert(id, Arc::clone(&shared));
        shared
    }

    async fn finish(
        self: Arc<Self>,
        read: Boxed<'static, Result<ReadBatches, Error>>,
        shared: Weak<SharedRead>,
    ) {
        let result = catching(read).await;
        let result =
            result.unwrap_or_else(|why| Err(self.storage.stop_after_panic("a read", &why)));

        // The lock comes first, because `share` holds it until `shared` exists.
        let readers = &mut self.state().readers;
        let Some(shared) = shared.upgrade() else { return };
        let is_awaited = Arc::strong_count(&shared) > 2;
        if result.is_ok() || is_awaited {
            readers.reads.retain(|_, other| !Arc::ptr_eq(other, &shared));
        }
        shared.result.get_or_init(|| result);
        shared.has_ended.notify_waiters();
    }
}

impl Readers {
    /// Tells the waiting consumers of appended bytes.
    pub(super) fn count_appended(&mut self, size: usize) {
        self.waiting.retain(|it| it.upgrade().map(|it| it.add_permits(size)).is_some());
    }

    /// Makes the waiting consumers read again.
    pub(super) fn wake(&mut self) {
        self.waiting.drain(..).filter_map(|it| it.upgrade()).for_each(|it| it.close());
    }

    /// Keeps later consumers from the reads so far, whose blocks the log may no longer have.
    pub(super) fn forget_reads(&mut self) {
        self.reads.clear();
    }

    fn push(&mut self, appended: &Arc<AppendedBytes>) {
        // Only before the vector grows, so that a consumer does not check all others each time.
        if self.waiting.len() == self.waiting.capacity() {
            self.waiting.retain(|it| it.strong_count() > 0);
        }
        self.waiting.push(Arc::downgrade(appended));
    }

    fn join(&mut self, id: &ReadId) -> Option<Arc<SharedRead>> {
        let read = self.reads.get(id)?;
        // An error that was kept is reported once.
        if read.result().is_some() { self.reads.remove(id) } else { Some(Arc::clone(read)) }
    }
}

impl Read {
    /// The result, if the read has ended.
    pub(crate) fn result(&self) -> Option<&Result<ReadBatches, Error>> {
        match self {
            Self::Done(result) => Some(result),
            Self::Shared(read) => read.result(),
        }
    }
}

impl SharedRead {
    /// The result, if the read has ended.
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
}

impl Drop for SharedRead {
    fn drop(&mut self) {
        self.task.abort();
    }
}
