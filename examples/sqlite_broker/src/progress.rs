//! The file `DATABASE.progress`, which names the last durable append. A database that is behind this
//! file was restored. So was one that does not know the file's creation time.
//!
//! The file is written after each commit and may lag behind, so it needs no fsync per commit.

use std::fs::{self, File};
use std::io::{self, Seek, Write};
use std::path::{Path, PathBuf};

use rusqlite::Connection;
use tracing::warn;

use crate::paths::progress_path;
use crate::private;

/// A log's state after an append. Commits are totally ordered, so a database that has this append
/// has all earlier writes too.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Mark {
    pub(crate) log: i64,
    pub(crate) epoch: i64,
    pub(crate) end_offset: i64,
}

#[derive(Debug)]
pub(crate) struct Progress {
    pub(crate) path: PathBuf,
    /// `None` until the first write has succeeded.
    file: Option<File>,
    has_warned: bool,
}

impl Mark {
    /// Whether `db` is missing the append. If `db` has assigned the log's id but has no such row,
    /// the log was deleted after the append.
    pub(crate) fn is_ahead_of(self, db: &Connection) -> rusqlite::Result<bool> {
        let sql = "SELECT ?1 > coalesce((SELECT seq FROM sqlite_sequence WHERE name = 'logs'), 0)
            OR EXISTS (SELECT 1 FROM logs WHERE id = ?1 AND (epoch < ?2 OR end_offset < ?3))";
        db.query_row(sql, [self.log, self.epoch, self.end_offset], |row| row.get(0))
    }

    /// Encodes the fields and a checksum, which reveals a torn write or a file of zeros.
    fn encode(self) -> [[u8; 8]; 4] {
        let Self { log, epoch, end_offset } = self;
        [log, epoch, end_offset, !(log ^ epoch ^ end_offset)].map(i64::to_be_bytes)
    }

    fn decode(bytes: &[u8]) -> Option<Self> {
        let [log, epoch, end_offset] = bytes.as_chunks().0.first_chunk()?.map(i64::from_be_bytes);
        let mark = Self { log, epoch, end_offset };
        bytes.starts_with(mark.encode().as_flattened()).then_some(mark)
    }
}

impl Progress {
    pub(crate) fn new(database: &Path) -> Self {
        Self { path: progress_path(database), file: None, has_warned: false }
    }

    /// Returns `None` if the file is missing or invalid.
    pub(crate) fn read(&self) -> Option<Mark> {
        Mark::decode(&fs::read(&self.path).ok()?)
    }

    /// Records an append that is already durable.
    pub(crate) fn record(&mut self, mark: Mark) {
        self.write_or_warn(mark.encode().as_flattened());
    }

    /// Replaces the file with a new one, and returns whether that has succeeded.
    pub(crate) fn recreate(&mut self, mark: Option<Mark>) -> bool {
        let _ = fs::remove_file(&self.path);
        self.write_or_warn(mark.map(Mark::encode).as_slice().as_flattened().as_flattened())
    }

    /// A failure loses no data, so it is only logged.
    fn write_or_warn(&mut self, bytes: &[u8]) -> bool {
        let written = self.write(bytes);
        if let Err(error) = &written
            && !std::mem::replace(&mut self.has_warned, true)
        {
            let path = self.path.display();
            warn!(%error, "cannot write {path}; after restoring a backup, start with --restored");
        }
        written.is_ok()
    }

    fn write(&mut self, bytes: &[u8]) -> io::Result<()> {
        // Another process may have recreated the file, and then failed to take over.
        if let Some(file) = self.file.as_mut().filter(|file| !is_deleted(file)) {
            file.rewind()?;
            return file.write_all(bytes);
        }

        // Sync the first write, so that a power cut can neither remove the file nor bring back a
        // mark from before a restore.
        let mut file = private::creating().open(&self.path)?;
        file.write_all(bytes)?;
        file.sync_all()?;
        // Windows and some file systems cannot sync a directory. SQLite ignores that too.
        let _ = self.path.parent().map(|directory| File::open(directory)?.sync_all());
        self.file = Some(file);
        Ok(())
    }
}

#[cfg(unix)]
pub(crate) fn is_deleted(file: &File) -> bool {
    use std::os::unix::fs::MetadataExt;
    file.metadata().is_ok_and(|file| file.nlink() == 0)
}

/// Windows cannot delete a file that SQLite has open.
#[cfg(not(unix))]
pub(crate) fn is_deleted(_: &File) -> bool {
    false
}
