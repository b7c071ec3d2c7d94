//! Keeps room on the disk for deletions, and gives back what they free.

use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};
use std::time::Duration;

use fs4::{FileExt, available_space};
use kafka_broker::StoreError;
use rusqlite::Connection;

/// Enough for a deletion, and for SQLite to move a whole write-ahead log into the database.
const RESERVE: u64 = 32 << 20;
/// The write-ahead log usually has 16 MiB. It grows during a large commit or a backup, and is then cut.
pub(crate) const WAL_BYTES: u32 = 20 << 20;
/// How soon an idle store looks whether a backup has ended.
const PAUSE: Duration = Duration::from_secs(1);

/// A deletion is a write too. So records leave one reserve free, and a file holds a second one for
/// the day when another program fills the disk.
#[derive(Debug)]
pub(crate) struct Space {
    database: PathBuf,
    wal: PathBuf,
    reserve: PathBuf,
    /// The bytes that records may still take in this commit.
    room: AtomicU64,
}

impl Space {
    pub(crate) fn new(database: &Path) -> Self {
        let beside = |path: &Path, suffix| {
            let mut name = path.as_os_str().to_owned();
            name.push(suffix);
            PathBuf::from(name)
        };
        // SQLite follows a symbolic link before it names the write-ahead log.
        let target = database.canonicalize().unwrap_or_else(|_| database.into());
        Self {
            database: database.into(),
            wal: beside(&target, "-wal"),
            reserve: beside(database, "-reserve"),
            room: AtomicU64::new(0),
        }
    }

    /// Removes the reserve's file if the disk is full.
    pub(crate) fn release_if_full(&self) {
        if available_space(&self.reserve).is_ok_and(|free| free < RESERVE / 2) {
            let _ = fs::remove_file(&self.reserve);
        }
    }

    /// Finds the room for the records of the next commit.
    pub(crate) fn measure(&self, db: &Connection) -> Result<(), StoreError> {
        self.release_if_full();
        let is_held = self.reserve.metadata().is_ok_and(|file| file.len() == RESERVE);
        if !is_held && available_space(&self.database)? >= 3 * RESERVE {
            // Some file systems cannot allocate. The first reserve holds there too.
            let _ = File::create(&self.reserve).and_then(|file| file.allocate(RESERVE));
        }

        // The write-ahead log can be emptied only into a database that has room to grow. While a backup
        // holds that up, even the broker's own logs must leave this room.
        let owed = self.owed(db)?;
        if owed > 0 && available_space(&self.database)? < owed + RESERVE / 4 {
            return Err(StoreError::failed(
                "the disk is full until the write-ahead log is emptied",
            ));
        }

        // Free pages in the file are room. Pages that only the write-ahead log has still need theirs.
        let pages = pragma(db, "PRAGMA page_count")? - pragma(db, "PRAGMA freelist_count")?;
        let used = u64::from(pages) * u64::from(pragma(db, "PRAGMA page_size")?);
        let total = available_space(&self.database)? + self.database.metadata()?.len();
        self.room.store(total.saturating_sub(used + RESERVE), Relaxed);
        Ok(())
    }

    /// Whether the log `id` may grow by `bytes`. The broker's own logs may use the reserve.
    pub(crate) fn admits(&self, db: &Connection, id: i64, bytes: usize) -> rusqlite::Result<bool> {
        // Each byte goes to the write-ahead log first, and then to the database.
        let take = |room: u64| room.checked_sub(2 * bytes as u64);
        if self.room.fetch_update(Relaxed, Relaxed, take).is_ok() {
            return Ok(true);
        }

        // The name of a partition's records ends with its number. Only internal topics have snapshots.
        let sql = "SELECT name NOT GLOB '*[0-9]' OR name || '-snapshot' IN (SELECT name FROM logs)
            FROM logs WHERE id = ?";
        db.query_row(sql, [id], |row| row.get(0))
    }

    /// Gives some space back. Returns how soon to go on, unless a commit comes first.
    pub(crate) fn tidy(&self, db: &Connection, is_idle: bool) -> Option<Duration> {
        self.try_tidy(db, is_idle).unwrap_or(Some(PAUSE))
    }

    fn try_tidy(&self, db: &Connection, is_idle: bool) -> Result<Option<Duration>, StoreError> {
        let is_long = || self.wal.metadata().is_ok_and(|file| file.len() > WAL_BYTES.into());
        let is_tight = available_space(&self.database)? < self.owed(db)? + RESERVE / 2;

        // SQLite makes checkpoints only after a commit, and on a full disk none succeeds. Shrinking
        // copies pages into the write-ahead log, so it waits for as long as that cannot be emptied.
        if is_long() || is_tight {
            // Under load, the next commit cuts the file, and keeps the part that it will need.
            let truncates = is_long() && (is_idle || is_tight);
            if !checkpoint(db, if truncates { "TRUNCATE" } else { "PASSIVE" })? {
                return Ok(Some(PAUSE));
            }
        }
        Ok(if shrink(db)? { Some(Duration::ZERO) } else { is_long().then_some(PAUSE) })
    }

    /// The bytes by which the next checkpoint lengthens the database.
    fn owed(&self, db: &Connection) -> Result<u64, StoreError> {
        let pages = u64::from(pragma(db, "PRAGMA page_count")?);
        let bytes = pages * u64::from(pragma(db, "PRAGMA page_size")?);
        Ok(bytes.saturating_sub(self.database.metadata()?.len()))
    }
}

/// Moves the write-ahead log into the database, and returns whether all of it is there. It waits for
/// no reader, because all writes would wait too.
fn checkpoint(db: &Connection, mode: &str) -> rusqlite::Result<bool> {
    let patience = db.pragma_query_value(None, "busy_timeout", |row| row.get::<_, u32>(0))?;
    db.pragma_update(None, "busy_timeout", 0)?;
    let counts = db.query_row(&format!("PRAGMA wal_checkpoint({mode})"), [], |row| row.try_into());
    db.pragma_update(None, "busy_timeout", patience)?;

    let (_, pages, moved): (bool, i64, i64) = counts?;
    Ok(pages >= 0 && moved == pages)
}

/// Cuts 1 MiB off the database if over a quarter of it is free, and returns whether it has. Less
/// than that is left to new records, because shrinking copies pages.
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
