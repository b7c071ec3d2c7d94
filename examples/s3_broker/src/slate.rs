//! The store of format 2: all logs in one SlateDB, whose write-ahead log gathers their appends.
//!
//! SlateDB cannot delete a range of keys. So blocks are kept in [extents](rows), which are
//! dropped whole. A trim, a replacement or a deletion changes only the rows that point to blocks,
//! and the [sweep] finds the extents that nothing points to.

mod claim;
mod clock;
mod database;
mod log;
mod rows;
mod scheduler;
mod session;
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
use crate::prefix;

/// How long a stop waits for the bucket. All that was acknowledged is durable without that.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(5);

/// All logs of a broker in one SlateDB, below one prefix.
///
/// The logs have one fence: an open in a higher epoch takes all of them from the earlier owner.
#[derive(Clone)]
pub struct SlateStore {
    database: Database,
    /// Locked while a session starts, or while its claim is checked.
    slot: Arc<Mutex<Slot>>,
}

#[derive(Default)]
struct Slot {
    session: Option<Arc<Session>>,
    /// When the last check of the session's claim began, if that check has ended.
    checked: Option<Instant>,
}

impl SlateStore {
    /// Connects to `s3://bucket/prefix` with the `AWS_*` variables, or opens `file:///folder`.
    ///
    /// # Errors
    /// If the URL is neither. Otherwise the same as [`new`](Self::new).
    pub async fn connect(url: &Url, options: Options) -> Result<Self, StoreError> {
        let (Bucket { objects, prefix }, _) = Bucket::connect(url)?;
        Self::new(objects, prefix, options).await
    }

    /// Keeps the logs in `objects`, below `prefix`.
    ///
    /// # Errors
    /// If the object store refuses puts or deletions, or has no conditional writes. If the prefix has
    /// another format, or has lost its oldest objects. If a new prefix has a character that SlateDB
    /// would percent-encode, such as `ü`, `~` or `%`.
    pub async fn new(
        objects: Arc<dyn ObjectStore>,
        prefix: Path,
        options: Options,
    ) -> Result<Self, StoreError> {
        let bucket = Bucket { objects, prefix };
        let has_if_match = prefix::probe(&bucket).await?;
        prefix::mark_for_slate(&bucket).await?;
        Ok(Self { database: Database { bucket, options, has_if_match }, slot: Arc::default() })
    }

    /// Returns the running session of `epoch`, or starts one.
    async fn session(&self, epoch: u64) -> Result<Arc<Session>, StoreError> {
        let called = Instant::now();
        let mut slot = Arc::clone(&self.slot).lock_owned().await;
        match slot.session.clone() {
            Some(last) if last.epoch > epoch => return Err(StoreError::Fenced),
            Some(last) if last.epoch < epoch => last.end(&StoreError::Fenced),
            Some(last) => {
                // Only the bucket knows of a newer owner. Calls that have waited together ask once.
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

        // A task, because a start that is dropped halfway would leave SlateDB's tasks running.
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
        let epoch =
            epoch.ok_or_else(|| StoreError::failed("open a log first, to own the store"))?;
        self.session(epoch).await?.delete(name).await
    }

    /// Writes the memtable, so that the next start replays nothing.
    async fn close(&self) {
        let close = async {
            if let Some(session) = self.slot.lock().await.session.take() {
                let _ = session.db.close().await;
            }
        };
        if tokio::time::timeout(CLOSE_TIMEOUT, close).await.is_err() {
            tracing::warn!("the bucket does not answer; the next start replays the newest writes");
        }
    }
}

impl fmt::Debug for SlateStore {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let prefix = &self.database.bucket.prefix;
        f.debug_struct("SlateStore").field("prefix", prefix).finish_non_exhaustive()
    }
}
