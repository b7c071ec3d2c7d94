//! Derives the paths of the files next to a database.

use std::path::{Path, PathBuf};

/// Returns the path of the database's write-ahead log (WAL).
pub(crate) fn wal_path(database: &Path) -> PathBuf {
    with_suffix(&resolve(database), "-wal")
}

/// Returns the path of the progress file. Its suffix has no hyphen, because the file must survive
/// the `rm broker.db-*` of a restore.
pub(crate) fn progress_path(database: &Path) -> PathBuf {
    with_suffix(&resolve(database), ".progress")
}

pub(crate) fn with_suffix(path: &Path, suffix: &str) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(suffix);
    name.into()
}

/// Resolves symbolic links, as SQLite does. Some virtual drives cannot canonicalize a path at all.
fn resolve(database: &Path) -> PathBuf {
    database.canonicalize().unwrap_or_else(|_| database.into())
}
