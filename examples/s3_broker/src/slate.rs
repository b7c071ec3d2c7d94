//! The newer of the two S3 stores (format 2). All logs share one SlateDB database, whose
//! write-ahead log batches their appends.
//!
//! SlateDB has no range delete, so blocks are grouped into [extents](rows) that are dropped as a
//! whole. A trim, replace or delete changes only the rows that reference blocks, and the [sweep]
//! garbage-collects unreferenced extents.

mod claim;
mod clock;
mod compactor;
mod database;
mod error;
mod failures;
mod log;
mod rows;
mod scheduler;
mod session;
mod split;
mod sweep;

use std::fmt;
use std::sync::Arc;
use std::time::{Duration, Instant};

use kafka_broker::{LogName, Store, StoreError};
use object_store::ObjectStore;
use object_store::path::Path;
use tokio::sync::Mutex;
use url::Url;

use self::database::Database;
pub use self::database::Options;
pub use self::log::SlateLog;
use self::session::Session;
use crate::bucket::Bucket;
use crate::identity::Location;
use crate::{prefix, private};

/// How long shutdown waits for the bucket. Acknowledged writes are durable even if this times out.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(5);

/// A store that keeps all of a broker's logs in one SlateDB, under one prefix.
///
/// Fencing applies to the whole store: opening any log with a higher epoch fences the previous
/// owner from all logs.
#[derive(Clone)]
pub struct SlateStore {
    database: Database,
    location: Location,
    /// The current database session. The lock is held while starting a session or checking its
    /// ownership.
    slot: Arc<Mutex<Slot>>,
}

#[derive(Default)]
struct Slot {
    session: Option<Arc<Session>>,
    /// When the most recently completed ownership check began.
    checked: Option<Instant>,
}

impl SlateStore {
    /// Connects to `s3://bucket/prefix` using the `AWS_*` environment variables, or opens
    /// `file:///directory`. On Unix, only its owner can read a new local store.
    ///
    /// # Errors
    /// Fails for any other URL, for a malformed endpoint or key, and in the same cases as
    /// [`new`](Self::new).
    pub async fn connect(url: &Url, options: Options) -> Result<Self, StoreError> {
        let (Bucket { objects, prefix }, _) = Bucket::connect(url)?;
        private::create_directory(url, "").await?;
        let store = Self::new(objects, prefix, options).await?;
        // This directory gets all the data, and protects it if the store's directory existed.
        private::create_directory(url, database::FOLDER).await?;
        Ok(Self { location: Location::of(url), ..store })
    }

    /// Creates a store under `prefix` in `objects`.
    ///
    /// # Errors
    /// - The object store rejects writes or deletes, or does not support conditional writes.
    /// - The prefix uses a different format, or its oldest objects are missing.
    /// - The prefix is new and contains a character that needs percent-encoding, such as `ü`,
    ///   `~` or `%`.
    pub async fn new(
        objects: Arc<dyn ObjectStore>,
        prefix: Path,
        options: Options,
    ) -> Result<Self, StoreError> {
        let bucket = Bucket { objects, prefix };
        let has_if_match = prefix::probe(&bucket).await?;
        prefix::mark_for_slate(&bucket).await?;
        let location = Location::Objects(bucket.prefix.to_string());
        Ok(Self {
            database: Database { bucket, options, has_if_match },
            location,
            slot: Arc::default(),
        })
    }

    /// Returns the current database session if it belongs to `epoch` and is still valid. Otherwise
    /// starts a new session, unless a higher epoch owns the store.
    async fn session(&self, epoch: u64) -> Result<Arc<Session>, StoreError> {
        let called = Instant::now();
        let mut slot = Arc::clone(&self.slot).lock_owned().await;
        match slot.session.clone() {
            Some(last) if last.epoch > epoch => return Err(StoreError::Fenced),
            Some(last) if last.epoch < epoch => last.end(&StoreError::Fenced),
            Some(last) => {
                // Only the bucket can reveal a newer owner. Calls that waited together share one
                // check (single-flight).
                if last.check().is_ok() && slot.checked.is_none_or(|checked| checked <= called) {
                    let began = Instant::now();
                    last.ask_bucket().await?;
                    slot.checked = Some(began);
                }
                if last.check().is_ok() {
                    return Ok(last);
                }
            }
            None => {}
        }

        // Spawn a task, because cancelling a partial startup would leave SlateDB's tasks running.
        let database = self.database.clone();
        let start = async move {
            let session = Session::start(&database, epoch).await?;
            tokio::spawn(sweep::run(Arc::downgrade(&session)));
            Ok(Arc::clone(slot.session.insert(session)))
        };
        tokio::spawn(start).await?
    }
}

impl Store for SlateStore {
    type Log = SlateLog;

    async fn open(&self, name: &LogName, epoch: u64) -> Result<SlateLog, StoreError> {
        SlateLog::open(self.session(epoch).await?, name).await
    }

    async fn delete(&self, name: &LogName) -> Result<(), StoreError> {
        let epoch = self.slot.lock().await.session.as_ref().map(|last| last.epoch);
        let epoch = epoch.ok_or_else(|| {
            StoreError::failed("cannot delete a log without owning the store; open a log first")
        })?;
        self.session(epoch).await?.delete(name).await
    }

    async fn identity(&self) -> Result<String, StoreError> {
        self.location.identity(&self.database.bucket, prefix::MARKER).await
    }

    /// Flushes the memtable, so that the next startup has nothing to replay.
    async fn close(&self) {
        let close = async {
            if let Some(session) = self.slot.lock().await.session.take() {
                let _ = tokio::join!(session.db.close(), session.compactor.close());
            }
        };
        if tokio::time::timeout(CLOSE_TIMEOUT, close).await.is_err() {
            tracing::warn!(
                "flushing SlateDB at shutdown timed out; the next startup will replay the newest \
                 writes"
            );
        }
    }
}

impl fmt::Debug for SlateStore {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let prefix = &self.database.bucket.prefix;
        f.debug_struct("SlateStore").field("prefix", prefix).finish_non_exhaustive()
    }
}
