//! A database session, which lasts from opening SlateDB until a failed write, a failover or
//! shutdown.

use std::collections::HashMap;
use std::ops::Range;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use bytes::Bytes;
use kafka_broker::{LogName, StoreError};
use slatedb::config::{CloseOptions, DurabilityLevel, ScanOptions};
use slatedb::{CloseReason, Db, DbIterator, WriteBatch};
use tokio::runtime::Handle;
use tokio::sync::{OwnedMutexGuard, Semaphore};

use super::claim::Claim;
use super::clock::Clock;
use super::compactor::Compactor;
use super::database::Database;
use super::error::store_error;
use super::rows::{self, Head, MARK, Part};
use super::scheduler::Scheduler;

/// The maximum number of concurrent part reads. Each read buffers blocks from every table in its
/// extent.
const READS: usize = 64;

pub struct Session {
    pub db: Db,
    pub epoch: u64,
    pub scheduler: Scheduler,
    pub compactor: Compactor,
    /// Whether the database may contain unreferenced blocks. Garbage collection runs only if this
    /// is set.
    pub has_garbage: AtomicBool,
    pub reads: Semaphore,
    claim: Claim,
    extent_bytes: u64,
    table: Mutex<Table>,
    ended: OnceLock<Ended>,
}

/// Why a session has ended.
enum Ended {
    Fenced,
    /// The session failed with this error message.
    Failed(String),
}

struct Table {
    logs: HashMap<String, Arc<Entry>>,
    /// The last number assigned to a log or extent. The upper 32 bits are SlateDB's epoch, so
    /// numbers increase across sessions.
    last_number: u64,
    /// The extent that receives new blocks. `filled` is its size in bytes.
    extent: u64,
    filled: u64,
}

/// A log's in-memory state.
pub struct Entry {
    pub name: String,
    /// The log's id. A log that is deleted and recreated gets a new id.
    pub number: u64,
    /// The log's durable state.
    head: Mutex<Head>,
    turn: Arc<tokio::sync::Mutex<Writer>>,
}

/// A log's write lock. It is held until the write is durable or the session ends.
pub type Turn = OwnedMutexGuard<Writer>;

/// Who may write to a log.
#[derive(PartialEq)]
pub enum Writer {
    /// Only the handle with this number may write. It comes from the most recent `open`.
    Newest(u64),
    /// No handle may write, because the log was deleted.
    Deleted,
}

impl Session {
    pub async fn start(database: &Database, epoch: u64) -> Result<Arc<Self>, StoreError> {
        let clock = Arc::<Clock>::default();
        let scheduler = Scheduler::default();
        let (db, claim, compactor) = database.open(epoch, &clock, &scheduler).await?;
        let first = db.manifest().writer_epoch() << 32;
        let table = Table { logs: HashMap::new(), last_number: first, extent: first, filled: 0 };
        let session = Self {
            db,
            epoch,
            scheduler,
            compactor,
            has_garbage: AtomicBool::new(true),
            reads: Semaphore::new(READS),
            claim,
            extent_bytes: database.options.generation_bytes,
            table: Mutex::new(table),
            ended: OnceLock::new(),
        };

        let mut heads = session.scan(rows::all_heads(), 4 << 20).await?;
        while let Some(row) = heads.next().await? {
            clock.pass(row.create_ts);
            if row.key != MARK {
                let (name, number, head) = Head::from_row(row)?;
                lock(&session.table).logs.insert(name.clone(), Entry::new(name, number, head));
            }
        }
        Ok(Arc::new(session))
    }

    /// Fails if the session is known to have ended. Sends no request.
    pub fn check(&self) -> Result<(), StoreError> {
        let closed = self.db.subscribe().borrow().close_reason;
        match closed {
            Some(CloseReason::Fenced) => self.end(&StoreError::Fenced),
            Some(_) => self.end(&StoreError::failed("the SlateDB database has closed")),
            None => {}
        }
        match self.ended.get() {
            None => Ok(()),
            Some(Ended::Fenced) => Err(StoreError::Fenced),
            Some(Ended::Failed(why)) => Err(StoreError::failed(why.as_str())),
        }
    }

    /// Ends the session if the bucket shows that a newer session has started.
    pub async fn ask_bucket(&self) -> Result<(), StoreError> {
        if let Some(why) = self.claim.loss().await? {
            self.end(&why);
        }
        Ok(())
    }

    /// Makes all later calls fail, and stops SlateDB's tasks.
    pub fn end(&self, why: &StoreError) {
        let why = match why {
            StoreError::Fenced => Ended::Fenced,
            other => Ended::Failed(other.to_string()),
        };
        self.compactor.stop();
        if self.ended.set(why).is_ok()
            && let Ok(runtime) = Handle::try_current()
        {
            let db = self.db.clone();
            let options = CloseOptions::default().with_flush_type(None);
            runtime.spawn(async move { db.close_with_options(options).await });
        }
    }

    /// Finds a log or adds an empty one. A new log is not stored until its first append.
    pub fn entry(&self, name: &LogName) -> Arc<Entry> {
        let Table { logs, last_number, .. } = &mut *lock(&self.table);
        let entry = logs.entry(name.to_string()).or_insert_with(|| {
            *last_number += 1;
            Entry::new(name.to_string(), *last_number, Head::default())
        });
        Arc::clone(entry)
    }

    pub fn entries(&self) -> Vec<Arc<Entry>> {
        lock(&self.table).logs.values().cloned().collect()
    }

    pub async fn delete(self: &Arc<Self>, name: &LogName) -> Result<(), StoreError> {
        let entry = self.entry(name);
        let mut turn = entry.turn().await;
        self.check()?;
        if *turn == Writer::Deleted {
            return Ok(());
        }

        let is_stored = entry.head().offsets.end > 0;
        let forget = move |session: &Self, turn: &mut Turn| {
            lock(&session.table).logs.remove(&entry.name);
            **turn = Writer::Deleted;
        };
        if !is_stored {
            forget(self, &mut turn);
            return Ok(());
        }

        let mut batch = WriteBatch::new();
        batch.delete(Head::key(name.as_str()));
        batch.put(MARK, []);
        self.commit(turn, batch, true, forget).await
    }

    /// Writes `batch` together with the log's new `head`. Once the write is durable, updates the
    /// head in memory.
    pub async fn update(
        self: &Arc<Self>,
        entry: &Arc<Entry>,
        turn: Turn,
        mut batch: WriteBatch,
        head: Head,
    ) -> Result<(), StoreError> {
        let is_append = head.offsets.end > entry.head().offsets.end;
        batch.put_bytes(Head::key(&entry.name), head.value(entry.number));
        let entry = Arc::clone(entry);
        self.commit(turn, batch, !is_append, move |_, _| *lock(&entry.head) = head).await
    }

    /// Writes `batch`, and then calls `apply`. Both complete even if the caller is cancelled.
    async fn commit(
        self: &Arc<Self>,
        mut turn: Turn,
        batch: WriteBatch,
        leaves_garbage: bool,
        apply: impl FnOnce(&Self, &mut Turn) + Send + 'static,
    ) -> Result<(), StoreError> {
        let session = Arc::clone(self);
        let commit = async move {
            session.write(batch).await?;
            apply(&session, &mut turn);
            session.has_garbage.fetch_or(leaves_garbage, SeqCst);
            Ok(())
        };
        tokio::spawn(commit).await?
    }

    /// Returns once `batch` is durable. A failure ends the session, because only a new session can
    /// tell whether the batch was stored.
    pub async fn write(&self, batch: WriteBatch) -> Result<(), StoreError> {
        let write = async { self.db.write(batch).await?.await_durable().await };
        write.await.map_err(store_error).inspect_err(|error| self.end(error))
    }

    /// Scans a snapshot of the durable rows.
    pub async fn scan(&self, keys: Range<Bytes>, ahead: usize) -> Result<DbIterator, StoreError> {
        let options = ScanOptions::new()
            .with_durability_filter(DurabilityLevel::Remote)
            .with_read_ahead_bytes(ahead.max(1))
            .with_cache_blocks(true);
        self.db.scan_with_options(keys, &options).await.map_err(store_error)
    }

    /// Allocates a part for new blocks. The caller must hold the log's write lock.
    pub fn new_part(&self, offsets: Range<i64>, bytes: u64) -> Part {
        let mut table = lock(&self.table);
        // Writes would stall if an extent that cannot be merged kept receiving tables.
        if table.filled >= self.extent_bytes || self.scheduler.has_failed_to_merge(table.extent) {
            table.begin_extent();
        }
        let number = table.filled;
        table.filled += bytes;
        Part { extent: table.extent, number, offsets, bytes }
    }

    /// Returns the extent that receives new blocks.
    pub fn extent(&self) -> u64 {
        lock(&self.table).extent
    }

    pub fn begin_extent(&self) {
        lock(&self.table).begin_extent();
    }
}

impl Drop for Session {
    fn drop(&mut self) {
        self.end(&StoreError::failed("the store was dropped"));
    }
}

impl Table {
    fn begin_extent(&mut self) {
        self.last_number += 1;
        self.extent = self.last_number;
        self.filled = 0;
    }
}

impl Entry {
    fn new(name: String, number: u64, head: Head) -> Arc<Self> {
        let turn = Arc::new(Writer::Newest(0).into());
        Arc::new(Self { name, number, head: Mutex::new(head), turn })
    }

    pub fn head(&self) -> Head {
        lock(&self.head).clone()
    }

    pub async fn turn(&self) -> Turn {
        Arc::clone(&self.turn).lock_owned().await
    }
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
