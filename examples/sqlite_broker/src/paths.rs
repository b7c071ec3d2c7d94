//! Derives the paths of the files next to a database.

use std::path::{Path, PathBuf};

/// Returns the path of the database's write-ahead log (WAL).
pub(crate) fn wal_path(database: &Path) -> PathBuf {
    // SQLite resolves symbolic links before it derives the WAL's path. Some virtual drives cannot
    // canonicalize a path at all.
    let target = database.canonicalize().unwrap_or_else(|_| database.into());
    with_suffix(&target, "-wal")
}

pub(crate) fn with_suffix(path: &Path, suffix: &str) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(suffix);
    name.into()
}
