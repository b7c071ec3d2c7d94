//! Detects that the database was restored from a backup, before or after the store opened it.

use std::fs::File;
use std::ops::{Deref, DerefMut};
use std::path::Path;

use rusqlite::Connection;
use rusqlite::config::DbConfig::SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE;

use crate::paths::wal_path;

/// A connection that notices if its write-ahead log (WAL) is deleted, which is the first step of
/// a restore. A later checkpoint would copy old pages into the restored file and corrupt it.
#[derive(Debug)]
pub(crate) struct Database {
    connection: Connection,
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
        Ok(Self { connection, wal })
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

/// Adds a row to the table `restores` if the database is a copy from `VACUUM INTO`. Such a copy is
/// not in WAL mode, so call this before enabling that mode.
///
/// The file's inode would not do, because `cp` keeps it. Nor would the schema version, because
/// `ANALYZE` changes it.
pub(crate) fn record_restore(db: &Connection) -> rusqlite::Result<()> {
    if db.query_row("PRAGMA journal_mode", [], |row| row.get::<_, String>(0))? == "wal" {
        return Ok(());
    }
    db.execute_batch(
        "PRAGMA fullfsync = ON;
        CREATE TABLE IF NOT EXISTS restores (time TEXT NOT NULL);
        INSERT INTO restores VALUES (datetime())",
    )
}

/// Returns how often the database and its ancestors were restored.
pub(crate) fn count_restores(db: &Connection) -> rusqlite::Result<i64> {
    let sql = "SELECT count(*) FROM sqlite_schema WHERE name = 'restores'";
    if !db.query_row(sql, [], |row| row.get::<_, bool>(0))? {
        return Ok(0);
    }
    db.query_row("SELECT count(*) FROM restores", [], |row| row.get(0))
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
