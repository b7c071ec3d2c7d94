//! Reserves disk space for deletions, and returns freed space to the file system.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use fs4::{FileExt, available_space};
use kafka_broker::StoreError;
use rusqlite::Connection;

use crate::paths::{wal_path, with_suffix};

/// The disk space, in bytes, that is kept free. It is enough to delete data and to checkpoint a
/// full write-ahead log (WAL).
const RESERVE: u64 = 32 << 20;
/// The size to which the WAL is truncated after a large commit or a backup has grown it. Its normal
/// size is 16 MiB.
pub(crate) const WAL_BYTES: u32 = 20 << 20;
/// Free disk space counts as low below this size, which is more than one commit normally writes.
const LOW_SPACE: u64 = 1 << 30;
/// How often the store retries a checkpoint that could not complete, for example because a
/// backup was running.
const PAUSE: Duration = Duration::from_secs(1);

/// Tracks free disk space, and keeps a reserve because SQLite needs free space even to delete data.
///
/// Appends to user topics must leave `RESERVE` bytes free. A preallocated ballast file holds a
/// second reserve. If another program fills the disk, that file is deleted to free space.
#[derive(Debug)]
pub(crate) struct Space {
    database: PathBuf,
    wal: PathBuf,
    reserve: PathBuf,
    /// The remaining byte budget for records in the current commit.
    room: AtomicU64,
    is_low: AtomicBool,
}

impl Space {
    pub(crate) fn new(database: &Path) -> Self {
        Self {
            database: database.into(),
            wal: wal_path(database),
            reserve: with_suffix(database, "-reserve"),
            room: AtomicU64::new(0),
            is_low: AtomicBool::new(false),
        }
    }

    /// Deletes the ballast file if the disk is full.
    pub(crate) fn release_if_full(&self) {
        if available_space(&self.reserve).is_ok_and(|free| free < RESERVE / 2) {
            let _ = fs::remove_file(&self.reserve);
        }
    }

    /// Computes the byte budget for records in the next commit.
    pub(crate) fn measure(&self, db: &Connection) -> Result<(), StoreError> {
        let mut available = available_space(&self.database)?;
        let is_held = self.reserve.metadata().is_ok_and(|file| file.len() == RESERVE);
        if available < RESERVE / 2 {
            self.release_if_full();
            available = available_space(&self.database)?;
        } else if !is_held && available >= 3 * RESERVE {
            // Some file systems cannot preallocate. The first reserve still applies there.
            let _ = File::create(&self.reserve).and_then(|file| file.allocate(RESERVE));
            available = available_space(&self.database)?;
        }

        let size = Size::of(db, &self.database)?;
        self.is_low.store(available < size.checkpoint_growth() + LOW_SPACE, Relaxed);

        // A checkpoint needs space to grow the database. While a backup blocks checkpoints, even
        // the broker's internal logs must leave that space free.
        if size.checkpoint_growth() > 0 && available < size.checkpoint_growth() + RESERVE / 4 {
            return Err(StoreError::failed(
                "the disk is full; writes resume once the write-ahead log is checkpointed",
            ));
        }

        // Free pages in the file count as available. Pages that exist only in the WAL count as
        // used.
        let used = (size.pages - u64::from(pragma(db, "PRAGMA freelist_count")?)) * size.page_size;
        self.room.store((available + size.file_bytes).saturating_sub(used + RESERVE), Relaxed);
        Ok(())
    }

    /// Whether free disk space was low at the last commit. If so, call [`tidy`](Self::tidy) after
    /// every commit.
    pub(crate) fn is_low(&self) -> bool {
        self.is_low.load(Relaxed)
    }

    /// Returns whether log `id` may grow by `bytes`. The broker's internal logs may use the
    /// reserve.
    pub(crate) fn admits(&self, db: &Connection, id: i64, bytes: usize) -> rusqlite::Result<bool> {
        // Each byte goes to the write-ahead log first, and then to the database.
        let take = |budget: u64| budget.checked_sub(2 * bytes as u64);
        if self.room.try_update(Relaxed, Relaxed, take).is_ok() {
            return Ok(true);
        }

        // A record log's name ends with its partition number. Only internal topics have snapshots.
        let sql = "SELECT name NOT GLOB '*[0-9]' OR name || '-snapshot' IN (SELECT name FROM logs)
            FROM logs WHERE id = ?";
        db.query_row(sql, [id], |row| row.get(0))
    }

    /// Runs one step of reclaiming disk space. Returns the longest time to wait before the next
    /// step, or `None` if no work remains.
    pub(crate) fn tidy(&self, db: &Connection, is_idle: bool) -> Option<Duration> {
        self.try_tidy(db, is_idle).unwrap_or(Some(PAUSE))
    }

    fn try_tidy(&self, db: &Connection, is_idle: bool) -> Result<Option<Duration>, StoreError> {
        let is_long = || self.wal.metadata().is_ok_and(|file| file.len() > WAL_BYTES.into());
        let checkpoint_growth = Size::of(db, &self.database)?.checkpoint_growth();
        let is_tight = available_space(&self.database)? < checkpoint_growth + RESERVE / 2;

        // SQLite checkpoints only after a commit, and no commit succeeds on a full disk. Shrinking
        // copies pages into the WAL, so postpone it until a checkpoint completes.
        if is_long() || is_tight {
            // Under load, let the next commit truncate the WAL, which keeps the part that will be
            // reused.
            let truncates = is_long() && (is_idle || is_tight);
            if !checkpoint(db, if truncates { "TRUNCATE" } else { "PASSIVE" })? {
                return Ok(Some(PAUSE));
            }
        }
        Ok(if shrink(db)? { Some(Duration::ZERO) } else { is_long().then_some(PAUSE) })
    }
}

/// The size of the database, and of its main file.
struct Size {
    /// The number of pages, including those that exist only in the WAL.
    pages: u64,
    page_size: u64,
    file_bytes: u64,
}

impl Size {
    fn of(db: &Connection, file: &Path) -> Result<Self, StoreError> {
        Ok(Self {
            pages: pragma(db, "PRAGMA page_count")?.into(),
            page_size: pragma(db, "PRAGMA page_size")?.into(),
            file_bytes: file.metadata()?.len(),
        })
    }

    /// Returns how many bytes the next checkpoint will add to the database file.
    fn checkpoint_growth(&self) -> u64 {
        (self.pages * self.page_size).saturating_sub(self.file_bytes)
    }
}

/// Checkpoints the WAL, and returns whether the checkpoint was complete. It does not wait for
/// readers, because that would block all writes.
fn checkpoint(db: &Connection, mode: &str) -> rusqlite::Result<bool> {
    let busy_timeout = db.pragma_query_value(None, "busy_timeout", |row| row.get::<_, u32>(0))?;
    db.pragma_update(None, "busy_timeout", 0)?;
    let counts = db.query_row(&format!("PRAGMA wal_checkpoint({mode})"), [], |row| row.try_into());
    db.pragma_update(None, "busy_timeout", busy_timeout)?;

    let (_, pages, moved): (bool, i64, i64) = counts?;
    Ok(pages >= 0 && moved == pages)
}

/// Shrinks the database file by 1 MiB if more than a quarter of its pages are free, and returns
/// whether it did. With less free space than that, the pages are left for new records, because
/// shrinking has to copy pages.
fn shrink(db: &Connection) -> rusqlite::Result<bool> {
    let is_sparse = || -> rusqlite::Result<bool> {
        let free = pragma(db, "PRAGMA freelist_count")?;
        Ok(free >= 64 && free > pragma(db, "PRAGMA page_count")? / 4)
    };
    if !is_sparse()? || pragma(db, "PRAGMA auto_vacuum")? == 0 {
        return Ok(false);
    }

    db.pragma(None, "incremental_vacuum", 64, |_| Ok(()))?;
    if !is_sparse()? {
        // Only a checkpoint shortens the file.
        db.pragma_query(None, "wal_checkpoint", |_| Ok(()))?;
    }
    Ok(true)
}

fn pragma(db: &Connection, sql: &str) -> rusqlite::Result<u32> {
    db.prepare_cached(sql)?.query_row([], |row| row.get(0))
}
