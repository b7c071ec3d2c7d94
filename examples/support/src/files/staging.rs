//! Keeps unfinished files in a hidden directory, which a later run removes if this one is killed.

use std::fs::{self, File};
use std::io::{self, ErrorKind, Write as _};
use std::path::Path;

use tempfile::{NamedTempFile, TempDir};

const PREFIX: &str = ".kafka-wire-staging-";

/// The file that a running tool keeps locked. It also hides the directory from git.
const LOCK: &str = ".gitignore";

/// A temporary directory next to the files that it replaces, so that a rename can replace them.
#[derive(Debug)]
pub(super) struct Staging {
    /// Declared first, because Windows cannot remove the directory while this file is open.
    _lock: File,
    directory: TempDir,
}

impl Staging {
    pub(super) fn new(parent: &Path) -> io::Result<Self> {
        remove_leftovers(parent);
        let directory = TempDir::with_prefix_in(PREFIX, parent)?;
        let mut lock = File::create_new(directory.path().join(LOCK))?;
        // On a file system without locks, `remove_leftovers` cannot lock the file either.
        _ = lock.lock();
        lock.write_all(b"*\n")?;
        Ok(Self { _lock: lock, directory })
    }

    pub(super) fn file(&self) -> io::Result<NamedTempFile> {
        // Use default permissions instead of tempfile's restrictive ones.
        tempfile::Builder::new().make_in(&self.directory, |path| File::create_new(path))
    }
}

/// Removes the unfinished files that an interrupted tool left in `directory`. The files of a running
/// tool stay. Errors are ignored, because leftovers do not affect the result.
pub fn remove_leftovers(directory: &Path) {
    let entries = fs::read_dir(directory).into_iter().flatten().flatten();
    for entry in entries.filter(|entry| entry.file_name().to_string_lossy().starts_with(PREFIX)) {
        let path = entry.path();
        let lock = File::options().write(true).open(path.join(LOCK));
        match lock.map(|lock| lock.try_lock().is_ok()) {
            Ok(true) => _ = fs::remove_dir_all(path),
            Err(error) if error.kind() == ErrorKind::NotFound => _ = fs::remove_dir(path),
            _ => {}
        }
    }
}
