//! Writes files that differ from the existing ones, or shows the differences.

use std::collections::HashSet;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use examples_support::files::{Changes, remove_leftovers};
use examples_support::program::about;
use examples_support::progress;
use similar::Algorithm;
use similar::udiff::unified_diff;

use crate::import_schema::disk;
use crate::import_schema::docs::Docs;
use crate::import_schema::owner::{self, Index};

/// A generated Rust file.
#[derive(Debug)]
pub struct File {
    /// The file's path.
    pub path: PathBuf,
    /// The newly generated content of the file.
    pub text: String,
    /// The file's current content on disk, or `None` if the file does not exist.
    pub before: Option<String>,
    /// Doc comments of the existing file that the new text drops, because their item was removed or
    /// renamed.
    pub lost_docs: Vec<String>,
}

impl File {
    /// Generates a file's text with `write`, which receives the existing file's doc comments.
    pub(crate) fn new(path: PathBuf, write: impl FnOnce(&Docs) -> String) -> io::Result<Self> {
        Self::new_or_like(path, &[], write)
    }

    /// Like [`new`](Self::new), but if `path` does not exist yet, takes the doc comments from the
    /// first existing file in `models`.
    pub(crate) fn new_or_like(
        path: PathBuf,
        models: &[PathBuf],
        write: impl FnOnce(&Docs) -> String,
    ) -> io::Result<Self> {
        let before = disk::read_if_exists(&path)?;
        let model = models.iter().find(|model| before.is_none() && model.exists());
        let model = model.map(|model| disk::read(model)).transpose()?;
        let docs = before.as_ref().or(model.as_ref()).map_or_default(|text| Docs::read(text));
        let text = write(&docs);
        Ok(Self { lost_docs: docs.lost_in(&Docs::read(&text)), path, text, before })
    }

    /// Whether the generated text differs from the file on disk.
    #[must_use]
    pub fn differs(&self) -> bool {
        self.before.as_deref() != Some(self.text.as_str())
    }

    /// Returns a unified diff from the file on disk to the generated text.
    #[must_use]
    pub fn diff(&self) -> String {
        let path = self.path.display().to_string();
        let before = self.before.as_deref().unwrap_or_default();
        // Unlike `TextDiff`, this function is not generic, so a release build does not optimize it.
        // The algorithm bounds its search, so a very different file does not take quadratic time.
        unified_diff(Algorithm::Myers, before, &self.text, 3, Some((&path, &path)))
    }
}

/// Writes the files whose content has changed, and returns how many there are. Either all of them
/// are written or none is.
///
/// # Errors
/// If a file cannot be written, or would replace hand-written code.
pub fn write(files: &[File]) -> io::Result<usize> {
    let mut changes = Changes::new(false);
    let count = prepare(files, &mut changes)?;
    changes.commit().map(|()| count)
}

/// Adds the files that differ, and the checksums of all files, to `changes`. Returns how many files
/// differ.
pub(crate) fn prepare(files: &[File], changes: &mut Changes) -> io::Result<usize> {
    let count = files.iter().filter(|file| file.differs()).count();
    let bar = progress::steps(count as u64);
    for siblings in files.chunk_by(|one, other| one.path.parent() == other.path.parent()) {
        let Some(directory) = siblings.first().and_then(|file| file.path.parent()) else {
            continue;
        };
        remove_leftovers(directory);
        let mut index = Index::of(directory)?;
        for file in siblings.iter().filter(|file| file.differs()) {
            let edit = index.edit(file)?;
            let written = changes.write(&file.path, &file.text, |_| edit.is_none());
            if let (Err(error), Some(edit)) = (&written, edit)
                && error.kind() == ErrorKind::AlreadyExists
            {
                let hint = "--check shows the differences; move your code to another file, or pass \
                            --force to overwrite it";
                return Err(about(&file.path)(io::Error::other(format!("{edit}; {hint}"))));
            }
            written?;
            bar.inc(1);
        }

        for file in siblings.iter().filter(|file| owner::table(file).is_none()) {
            index.checksums.set(&file.path, &file.text);
        }
        index.checksums.write(changes)?;
    }
    Ok(count)
}

/// The message files in a folder that are not in `known`.
pub(crate) fn left_over(directory: &Path, known: &HashSet<PathBuf>) -> io::Result<Vec<PathBuf>> {
    if !directory.is_dir() {
        return Ok(Vec::new());
    }
    let mut orphaned = Vec::new();
    for path in disk::entries(directory)? {
        if path.extension().is_some_and(|extension| extension == "rs")
            && !known.contains(&path)
            && path.is_file()
            && disk::read(&path)?.contains("KafkaMessage)]")
        {
            orphaned.push(path);
        }
    }
    Ok(orphaned)
}
