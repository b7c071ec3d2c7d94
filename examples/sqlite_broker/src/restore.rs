//! Detects that the database was restored from a backup, before or after the store opened it.

use std::fs::File;
use std::mem::DropGuard;
use std::ops::{Deref, DerefMut};
use std::path::Path;
use std::sync::Mutex;
use std::time::UNIX_EPOCH;

use kafka_broker::StoreError;
use rusqlite::Connection;
use rusqlite::config::DbConfig::SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE;

use crate::paths::wal_path;
use crate::progress::{Mark, Progress};

/// The creation time on a file system that does not report one.
const UNKNOWN_TIME: i64 = 0;

/// A connection that notices if its write-ahead log (WAL) is deleted, which is the first step of
/// a restore. A later checkpoint would copy old pages into the restored file and corrupt it.
#[derive(Debug)]
pub(crate) struct Database {
    connection: DropGuard<Connection, fn(Connection)>,
    /// `None` if the file system does not report deletions.
    wal: Option<File>,
}

impl Database {
    /// Wraps a `connection` to `path` that is in WAL mode.
    pub(crate) fn new(connection: Connection, path: &Path) -> rusqlite::Result<Self> {
        // The first read creates the WAL.
        connection.query_row("PRAGMA user_version", [], |_| Ok(()))?;
        // SQLite holds no locks on the WAL, so closing this descriptor releases none.
        let wal = File::open(wal_path(path)).ok().filter(|wal| !is_deleted(wal));
        Ok(Self { connection: DropGuard::new(connection, close), wal })
    }

    /// Whether the connection must no longer be used.
    pub(crate) fn has_lost_wal(&self) -> bool {
        self.wal.as_ref().is_some_and(is_deleted)
    }
}

impl Deref for Database {
    type Target = Connection;

    fn deref(&self) -> &Connection {
        &self.connection
    }
}

impl DerefMut for Database {
    fn deref_mut(&mut self) -> &mut Connection {
        &mut self.connection
    }
}

impl Drop for Database {
    fn drop(&mut self) {
        if self.has_lost_wal() {
            let _ = self.connection.set_db_config(SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, true);
        }
    }
}

/// Closes one connection at a time. Only the last one checkpoints the WAL, and two that close
/// concurrently would each leave that to the other.
fn close(connection: Connection) {
    static CLOSING: Mutex<()> = Mutex::new(());
    let _turn = CLOSING.lock();
    drop(connection);
}

/// Adds a row to the table `restores` if the database is a backup. Call this before enabling WAL
/// mode. Until the first append, each call can record the same restore again.
pub(crate) fn record_restore(
    db: &Connection,
    path: &Path,
    progress: &mut Progress,
) -> Result<(), StoreError> {
    // Read the mark first, because the database of a running broker only advances.
    let mark = progress.read();
    // A copy from another place has that file's creation time, and the mark here says nothing about
    // it. A renamed database has no progress file either, but keeps its creation time.
    let is_foreign = stored_creation_time(db)?.is_some_and(|stored| {
        let created = creation_time(path);
        if [stored, created].contains(&UNKNOWN_TIME) { mark.is_none() } else { stored != created }
    });
    let was_rewound = is_foreign || mark.map_or(Ok(false), |mark| mark.is_ahead_of(db))?;
    // A copy from `VACUUM INTO` is not in WAL mode.
    let mode: String = db.query_row("PRAGMA journal_mode", [], |row| row.get(0))?;

    if was_rewound || mode != "wal" {
        db.execute_batch(
            "CREATE TABLE IF NOT EXISTS restores (time TEXT NOT NULL);
            INSERT INTO restores VALUES (datetime())",
        )?;
    } else if mark.is_none() {
        progress.record(Mark::default());
    }
    Ok(record_creation_time(db, path)?)
}

/// Stores the database file's creation time in the table `file`, which a copy inherits. The inode
/// would not do, because a copy often reuses the inode of the file that it replaces.
pub(crate) fn record_creation_time(db: &Connection, path: &Path) -> rusqlite::Result<()> {
    let created = creation_time(path);
    if stored_creation_time(db)? != Some(created) {
        db.execute("CREATE TABLE IF NOT EXISTS file (created_ns INTEGER NOT NULL)", [])?;
        db.execute("REPLACE INTO file (rowid, created_ns) VALUES (1, ?)", [created])?;
    }
    Ok(())
}

/// Returns how often the database and its ancestors were restored.
pub(crate) fn count_restores(db: &Connection) -> rusqlite::Result<i64> {
    Ok(select_from(db, "restores", "count(*)")?.unwrap_or(0))
}

/// Returns `None` if only releases without a progress file have opened the database.
fn stored_creation_time(db: &Connection) -> rusqlite::Result<Option<i64>> {
    select_from(db, "file", "max(created_ns)")
}

fn creation_time(path: &Path) -> i64 {
    let created = path.metadata().and_then(|file| file.created()).ok();
    let nanos = created.and_then(|time| time.duration_since(UNIX_EPOCH).ok());
    nanos.and_then(|it| it.as_nanos().try_into().ok()).unwrap_or(UNKNOWN_TIME)
}

/// Computes an `aggregate` over a `table` that may not exist.
fn select_from(db: &Connection, table: &str, aggregate: &str) -> rusqlite::Result<Option<i64>> {
    if !db.table_exists(None, table)? {
        return Ok(None);
    }
    db.query_row(&format!("SELECT {aggregate} FROM {table}"), [], |row| row.get(0))
}

#[cfg(unix)]
fn is_deleted(file: &File) -> bool {
    use std::os::unix::fs::MetadataExt;
    file.metadata().is_ok_and(|file| file.nlink() == 0)
}

/// Windows cannot delete a file that SQLite has open.
#[cfg(not(unix))]
fn is_deleted(_: &File) -> bool {
    false
}
