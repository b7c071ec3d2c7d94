//! Preserves a write-ahead log (WAL) whose database file is gone.

use std::fs;
use std::io;
use std::path::Path;

use tracing::warn;

use crate::paths::{wal_path, with_suffix};

/// Renames the WAL of an empty database file. SQLite would delete it, but after a crash it holds
/// the only copy of the latest records. Call this before the first statement on a connection.
pub(crate) fn keep_orphaned_wal(database: &Path) -> io::Result<()> {
    // Check the WAL first, because another process that creates the database fills the file before
    // it starts a WAL. SQLite treats a one-byte file as empty.
    let wal = wal_path(database);
    if !fs::metadata(&wal).is_ok_and(|wal| wal.len() > 0) || database.metadata()?.len() > 1 {
        return Ok(());
    }

    let mut names = (1..).map(|number: u32| with_suffix(&wal, &format!(".orphan-{number}")));
    let kept = names.find(|name| !name.exists()).unwrap_or_default();
    fs::rename(wal, &kept)?;
    warn!(
        "{} was missing or empty, but had a write-ahead log; moved the log to {}. It may hold \
         records of the previous database; delete it if you meant to start over",
        database.display(),
        kept.display()
    );
    Ok(())
}
