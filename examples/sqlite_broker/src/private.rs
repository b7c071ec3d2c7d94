//! Keeps a new database private to its owner, because it holds all records and SCRAM keys. SQLite
//! gives the write-ahead log the same mode.

use std::fs::OpenOptions;
use std::path::Path;

use rusqlite::{Connection, OpenFlags};

#[cfg(unix)]
const MODE: u32 = 0o600;

/// Opens the database, and creates a missing file. SQLite would let every user read it.
pub(crate) fn open_or_create(path: &Path) -> rusqlite::Result<Connection> {
    let flags = OpenFlags::default() - OpenFlags::SQLITE_OPEN_CREATE;
    // Never open an existing file here, because closing it would release SQLite's locks.
    Connection::open_with_flags(path, flags).or_else(|_| {
        if !path.exists() {
            // The second open reports any failure.
            let _ = creating().open(path);
        }
        Connection::open_with_flags(path, flags)
    })
}

/// Returns options that open a file for writing, and create a private one if it is missing.
pub(crate) fn creating() -> OpenOptions {
    let mut options = OpenOptions::new();
    options.write(true).create(true).truncate(false);
    #[cfg(unix)]
    std::os::unix::fs::OpenOptionsExt::mode(&mut options, MODE);
    options
}

/// Restricts a file that already existed but is about to become a new database.
#[cfg(unix)]
pub(crate) fn restrict(path: &Path) {
    use std::os::unix::fs::PermissionsExt;

    if let Err(error) = std::fs::set_permissions(path, PermissionsExt::from_mode(MODE)) {
        tracing::warn!(%error, "cannot restrict {} to its owner", path.display());
    }
}

#[cfg(not(unix))]
pub(crate) fn restrict(_: &Path) {}
