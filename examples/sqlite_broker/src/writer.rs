//! Group commit: writes that arrive during a commit share the next commit and its fsync.

use std::sync::Arc;
use std::time::Duration;

use kafka_broker::StoreError;
use rusqlite::{Connection, TransactionBehavior};
use tokio::sync::{mpsc, oneshot};
use tokio::task::{JoinError, spawn_blocking};
use tokio::time::{Instant, timeout_at};
use tracing::error;

use crate::progress::{Mark, Progress};
use crate::restore::Database;
use crate::space::Space;

/// The maximum number of writes per commit.
const MAX_WRITES: usize = 256;
/// How long after a commit space reclamation may start, unless free disk space is low. All commits
/// in this period share one check.
const TIDY_DELAY: Duration = Duration::from_millis(100);

/// The write queue. It is bounded because each log has at most one write in flight.
#[derive(Debug, Clone)]
pub(crate) struct Writer(mpsc::UnboundedSender<(Write, CommitSender)>);

/// Returns a mark if it has appended to a log.
type Write = Box<dyn FnOnce(&Connection) -> rusqlite::Result<Option<Mark>> + Send + Sync>;
/// Sends the commit result to the caller of [`Writer::write`].
type CommitSender = oneshot::Sender<Result<(), StoreError>>;

impl Writer {
    /// Starts the task that owns `db`. The task ends when the last clone of the writer is dropped.
    pub(crate) fn spawn(db: Database, progress: Progress, space: Arc<Space>) -> Self {
        let (writes, queue) = mpsc::unbounded_channel();
        tokio::spawn(run(db, progress, space, queue));
        Self(writes)
    }

    /// Queues `work` for the next group commit. It runs after all previously queued writes,
    /// including writes whose callers were cancelled.
    ///
    /// If `work` returns `Err`, every write in that commit fails. To reject only this write, return
    /// the error inside `Ok`.
    pub(crate) async fn write<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Connection) -> rusqlite::Result<T> + Send + Sync + 'static,
    ) -> Result<T, StoreError> {
        self.submit(work, |_| None).await
    }

    /// Like [`write`](Self::write), but also records the append in the progress file.
    pub(crate) async fn append(
        &self,
        work: impl FnOnce(&Connection) -> rusqlite::Result<Result<Mark, StoreError>>
        + Send
        + Sync
        + 'static,
    ) -> Result<(), StoreError> {
        self.submit(work, |appended| appended.as_ref().ok().copied()).await?.map(drop)
    }

    async fn submit<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Connection) -> rusqlite::Result<T> + Send + Sync + 'static,
        mark_of: fn(&T) -> Option<Mark>,
    ) -> Result<T, StoreError> {
        let (result, worked) = oneshot::channel();
        let (commit_sender, committed) = oneshot::channel();
        let write: Write = Box::new(move |db| {
            let value = work(db)?;
            let mark = mark_of(&value);
            let _ = result.send(value);
            Ok(mark)
        });
        self.0.send((write, commit_sender))?;

        committed.await??;
        Ok(worked.await?)
    }
}

/// Commits the queued writes. Between commits, this shrinks the files incrementally.
async fn run(
    mut db: Database,
    mut progress: Progress,
    space: Arc<Space>,
    mut queue: mpsc::UnboundedReceiver<(Write, CommitSender)>,
) -> Result<(), JoinError> {
    let mut tidy_at: Option<Instant> = None;
    loop {
        let mut waiting = Vec::new();
        let received = queue.recv_many(&mut waiting, MAX_WRITES);
        let count = match tidy_at {
            Some(deadline) => timeout_at(deadline, received).await.ok(),
            None => Some(received.await),
        };
        if count == Some(0) {
            return Ok(());
        }

        if db.has_lost_wal() {
            drop(db);
            reject_all(waiting, queue).await;
            return Ok(());
        }

        let is_idle = waiting.is_empty();
        if !is_idle {
            (db, progress) = group_commit(db, progress, Arc::clone(&space), waiting).await?;
        }

        let due = *tidy_at.get_or_insert_with(|| Instant::now() + TIDY_DELAY);
        if due <= Instant::now() || space.is_low() {
            let space = Arc::clone(&space);
            let pause;
            (pause, db) = spawn_blocking(move || (space.tidy(&db, is_idle), db)).await?;
            tidy_at = pause.map(|pause| Instant::now() + pause);
        }
    }
}

/// Fails all writes as fenced. This stops the broker without making its process reopen a file that
/// may still be being copied.
async fn reject_all(
    waiting: Vec<(Write, CommitSender)>,
    mut queue: mpsc::UnboundedReceiver<(Write, CommitSender)>,
) {
    error!("the write-ahead log was deleted; restart the broker once the restore has finished");
    let reject = |(_, caller): (Write, CommitSender)| drop(caller.send(Err(StoreError::Fenced)));
    waiting.into_iter().for_each(reject);
    while let Some(write) = queue.recv().await {
        reject(write);
    }
}

/// Commits on a blocking thread, and reports the result to each caller.
async fn group_commit(
    mut db: Database,
    mut progress: Progress,
    space: Arc<Space>,
    waiting: Vec<(Write, CommitSender)>,
) -> Result<(Database, Progress), JoinError> {
    let (writes, callers): (Vec<Write>, Vec<CommitSender>) = waiting.into_iter().unzip();
    let work = move || (commit(&mut db, &mut progress, &space, writes), db, progress);
    let (committed, db, progress) = spawn_blocking(work).await?;

    // Waking the callers from this task is cheaper than waking them from the blocking thread.
    let committed = committed.map_err(|error| error.to_string());
    for caller in callers {
        // The broker may have stopped waiting.
        let _ = caller.send(committed.clone().map_err(StoreError::failed));
    }
    Ok((db, progress))
}

/// Runs `writes` in one transaction, which takes the write lock up front.
fn commit(
    db: &mut Connection,
    progress: &mut Progress,
    space: &Space,
    writes: Vec<Write>,
) -> Result<(), StoreError> {
    let transaction = db.transaction_with_behavior(TransactionBehavior::Immediate)?;
    space.measure(&transaction)?;
    let mut last = None;
    for write in writes {
        last = write(&transaction)?.or(last);
    }
    transaction.commit()?;

    if let Some(mark) = last {
        progress.record(mark);
    }
    Ok(())
}
