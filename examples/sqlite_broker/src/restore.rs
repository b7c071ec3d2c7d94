//! Detects that the database was restored from a backup, before or after the store opened it.

use std::fs::File;
use std::mem::DropGuard;
use std::ops::{Deref, DerefMut};
use std::path::Path;
use std::sync::Mutex;
use std::time::UNIX_EPOCH;

use kafka_broker::StoreError;
use rusqlite::Connection;
use rusqlite::TransactionBehavior::Immediate;
use rusqlite::config::DbConfig::SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE;

use crate::paths::wal_path;
use crate::progress::{Mark, Progress, is_deleted};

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

/// Adds a row to the table `restores` if the database is a backup, and then renews the progress
/// file. Call this before enabling WAL mode. Until the first append, each call can record the same
/// restore again.
pub(crate) fn record_restore(
    db: &mut Connection,
    path: &Path,
    progress: &mut Progress,
) -> Result<(), StoreError> {
    // A copy from `VACUUM INTO` is not in WAL mode.
    let mode: String = db.query_row("PRAGMA journal_mode", [], |row| row.get(0))?;
    // The write lock keeps another process from appending or renewing the file meanwhile.
    let transaction = db.transaction_with_behavior(Immediate)?;
    let mark = progress.read();
    let is_replaced = |table, file: &Path| -> rusqlite::Result<bool> {
        let stored = select_from(&transaction, table, "max(created_ns)")?;
        let created = creation_time(file);
        Ok(stored.is_some_and(|stored| {
            if [stored, created].contains(&UNKNOWN_TIME) {
                mark.is_none()
            } else {
                stored != created
            }
        }))
    };
    // Release 0.3.0 stored the creation time of the database itself, in the table `file`.
    let is_restored = mode != "wal"
        || is_replaced("progress", &progress.path)?
        || is_replaced("file", path)?
        || mark.map_or(Ok(false), |mark| mark.is_ahead_of(&transaction))?;

    if is_restored {
        transaction.execute_batch(
            "CREATE TABLE IF NOT EXISTS restores (time TEXT NOT NULL);
            INSERT INTO restores VALUES (datetime())",
        )?;
    }
    // Forget the old file first, so that a crash during its renewal does not look like a restore.
    transaction.execute_batch("DROP TABLE IF EXISTS file; DROP TABLE IF EXISTS progress")?;
    transaction.commit()?;

    let mark = if is_restored { mark } else { Some(mark.unwrap_or_default()) };
    Ok(renew_progress(db, progress, mark)?)
}

/// Recreates the progress file, and stores its creation time in the table `progress`. No backup from
/// an earlier run then matches the file, even if a restore overwrites both in place. The inode would
/// not do, because a new file often reuses the inode of the one that it replaces.
pub(crate) fn renew_progress(
    db: &mut Connection,
    progress: &mut Progress,
    mark: Option<Mark>,
) -> rusqlite::Result<()> {
    let transaction = db.transaction_with_behavior(Immediate)?;
    if progress.recreate(mark) {
        let created = creation_time(&progress.path);
        transaction
            .execute("CREATE TABLE IF NOT EXISTS progress (created_ns INTEGER NOT NULL)", [])?;
        transaction
            .execute("REPLACE INTO progress (rowid, created_ns) VALUES (1, ?)", [created])?;
    }
    transaction.commit()
}

/// Returns how often the database and its ancestors were restored.
pub(crate) fn count_restores(db: &Connection) -> rusqlite::Result<i64> {
    Ok(select_from(db, "restores", "count(*)")?.unwrap_or(0))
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
