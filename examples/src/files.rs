//! The one way in which the programs write and remove the user's files.
//!
//! [`Changes`] writes each file under a temporary name, and renames them only when all are complete.
//! It refuses to touch a file that the program did not write, unless forced, and never touches an input.

use std::collections::HashSet;
use std::fs::{self, File};
use std::io::{self, BufWriter, ErrorKind, Read as _, Write};
use std::path::{Path, PathBuf};

use tempfile::{NamedTempFile, TempPath};

use crate::program::about;

/// How many bytes of an existing file decide whose it is.
const HEAD: u64 = 1 << 20;

/// Files to write and to remove. Nothing changes before [`commit`](Self::commit).
///
/// The `is_ours` of each method gets the first MiB of an existing file, and says whether the program
/// wrote it. Every error names its file.
#[derive(Debug, Default)]
pub struct Changes {
    force: bool,
    inputs: HashSet<PathBuf>,
    written: Vec<(TempPath, PathBuf)>,
    removed: Vec<PathBuf>,
    /// The folders that were created, parents first.
    folders: Vec<PathBuf>,
}

impl Changes {
    /// With `force`, files that the program did not write are replaced and removed too.
    pub fn new(force: bool) -> Self {
        let mut changes = Self::default();
        changes.force = force;
        changes
    }

    /// Protects a file that the program reads, under any path that leads to it.
    pub fn input(&mut self, path: impl AsRef<Path>) {
        self.inputs.extend(fs::canonicalize(path));
    }

    /// Checks that a file may be replaced or removed.
    ///
    /// # Errors
    /// If it is an input, somebody else's, or read-only.
    pub fn check(&self, path: &Path, is_ours: impl FnOnce(&[u8]) -> bool) -> io::Result<()> {
        let check = || {
            match fs::metadata(path) {
                Err(error) if error.kind() == ErrorKind::NotFound => return Ok(()),
                Ok(metadata) if is_stream(&metadata) => return Ok(()),
                metadata => _ = metadata?,
            }
            if self.inputs.contains(&fs::canonicalize(path)?) {
                return Err(io::Error::other("this file is an input; write to another one"));
            }
            // Opened for writing, because a rename would ignore the file's permissions.
            let file = File::options().read(true).write(true).open(path)?;
            let mut head = Vec::new();
            file.take(HEAD).read_to_end(&mut head)?;
            if self.force || head.is_empty() || is_ours(&head) {
                return Ok(());
            }
            let reason = "this program did not write the file; move it away, or pass --force";
            Err(io::Error::new(ErrorKind::AlreadyExists, reason))
        };
        check().map_err(about(path))
    }

    /// Prepares a file with this content.
    ///
    /// # Errors
    /// Same as [`write_with`](Self::write_with).
    pub fn write(
        &mut self,
        path: &Path,
        content: impl AsRef<[u8]>,
        is_ours: impl FnOnce(&[u8]) -> bool,
    ) -> io::Result<()> {
        self.write_with(path, is_ours, |out| out.write_all(content.as_ref()))
    }

    /// Prepares a file with what `fill` writes, and creates its folder. The file keeps its permissions,
    /// and a link to it stays a link. A device or pipe is written at once.
    ///
    /// # Errors
    /// If [`check`](Self::check) or a write fails.
    pub fn write_with<T>(
        &mut self,
        path: &Path,
        is_ours: impl FnOnce(&[u8]) -> bool,
        fill: impl FnOnce(&mut dyn Write) -> io::Result<T>,
    ) -> io::Result<T> {
        self.check(path, is_ours)?;
        self.prepare(path, fill).map_err(about(path))
    }

    fn prepare<T>(
        &mut self,
        path: &Path,
        fill: impl FnOnce(&mut dyn Write) -> io::Result<T>,
    ) -> io::Result<T> {
        let write = |file: &File| {
            let mut out = BufWriter::new(file);
            let result = fill(&mut out)?;
            out.flush().map(|()| result)
        };
        let existing = fs::metadata(path).ok();
        if existing.as_ref().is_some_and(is_stream) {
            return write(&File::options().write(true).open(path)?);
        }
        let path = fs::canonicalize(path).or_else(|_| std::path::absolute(path))?;
        let (file, temporary) = self.temporary_beside(&path)?.into_parts();
        if let Some(existing) = &existing {
            file.set_permissions(existing.permissions())?;
        }
        let result = write(&file)?;
        if existing.is_some() {
            // Otherwise a crash after the rename could leave neither the old content nor the new.
            file.sync_all()?;
        }
        self.written.push((temporary, path));
        Ok(result)
    }

    /// Prepares the removal of a file.
    ///
    /// # Errors
    /// If [`check`](Self::check) fails, or the folder is read-only.
    pub fn remove(&mut self, path: &Path, is_ours: impl FnOnce(&[u8]) -> bool) -> io::Result<()> {
        self.check(path, is_ours)?;
        // Shows now that the folder can be changed.
        self.temporary_beside(&std::path::absolute(path)?).map_err(about(path))?;
        self.removed.push(path.into());
        Ok(())
    }

    fn temporary_beside(&mut self, path: &Path) -> io::Result<NamedTempFile> {
        let folder = path.parent().ok_or(ErrorKind::IsADirectory)?;
        let missing: Vec<&Path> = folder.ancestors().take_while(|it| !it.exists()).collect();
        self.folders.extend(missing.into_iter().rev().map(PathBuf::from));
        fs::create_dir_all(folder)?;
        // Unlike tempfile's own, this file has the usual permissions.
        tempfile::Builder::new().make_in(folder, |path| File::create_new(path))
    }

    /// Gives the files their names, and removes the others.
    ///
    /// # Errors
    /// If a rename fails although its folder could be written a moment before. Each file is then
    /// whole, with its old content or the new.
    pub fn commit(mut self) -> io::Result<()> {
        for (temporary, path) in self.written.drain(..) {
            temporary.persist(&path).map_err(|failed| about(&path)(failed.error))?;
        }
        self.folders.clear();
        self.removed.iter().try_for_each(|path| fs::remove_file(path).map_err(about(path)))
    }
}

impl Drop for Changes {
    fn drop(&mut self) {
        self.written.clear();
        for folder in self.folders.iter().rev() {
            let _ = fs::remove_dir(folder);
        }
    }
}

fn is_stream(metadata: &fs::Metadata) -> bool {
    !metadata.is_file() && !metadata.is_dir()
}

/// Whether a file is an HTML page of the crate `pages`, which starts all its pages alike.
pub fn is_page(head: &[u8]) -> bool {
    const START: &str = "<!DOCTYPE html><html lang=\"en\"><head><meta charset=\"utf-8\">\
        <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"><title>";
    let head = String::from_utf8_lossy(head);
    let after_title = head.strip_prefix(START).and_then(|rest| rest.split_once("</title>"));
    after_title.is_some_and(|(_, rest)| {
        rest.starts_with("<link rel=\"stylesheet\" href=\"pages.css\">")
            || rest.strip_prefix("<style>").is_some_and(|style| is_style(style.as_bytes()))
    })
}

/// Whether a file is the style sheet of the crate `pages`, by the names of its colors.
pub fn is_style(head: &[u8]) -> bool {
    let head = String::from_utf8_lossy(head);
    ["--ground:", "--frame:", "--tagged:"].iter().all(|color| head.contains(color))
}

#[cfg(test)]
#[allow(clippy::unwrap_used, reason = "what is missing fails the test")]
mod tests {
    use super::*;

    fn ours(head: &[u8]) -> bool {
        head.starts_with(b"ours")
    }

    /// A folder with the files `ours` and `theirs`, which contain their names.
    fn folder() -> tempfile::TempDir {
        let folder = tempfile::tempdir().unwrap();
        for name in ["ours", "theirs"] {
            fs::write(folder.path().join(name), name).unwrap();
        }
        folder
    }

    fn contents(folder: &Path) -> Vec<String> {
        let paths = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
        let mut contents: Vec<_> = paths.map(|path| fs::read_to_string(path).unwrap()).collect();
        contents.sort();
        contents
    }

    #[test]
    fn a_failed_write_changes_nothing() {
        let folder = folder();
        let at = |name| folder.path().join(name);
        let mut changes = Changes::new(true);
        changes.write(&at("ours"), "ours, new", ours).unwrap();
        changes.remove(&at("theirs"), ours).unwrap();
        let full = |out: &mut dyn Write| {
            out.write_all(b"half").and_then(|()| Err(io::Error::other("full")))
        };
        let failed: io::Result<()> = changes.write_with(&at("a/b/new"), ours, full);
        assert!(failed.unwrap_err().to_string().ends_with("new: full"));
        drop(changes);
        assert_eq!(contents(folder.path()), ["ours", "theirs"]);
    }

    #[test]
    fn a_foreign_file_needs_force_and_an_input_stays() {
        let folder = folder();
        let at = |name| folder.path().join(name);
        let mut changes = Changes::new(false);
        assert!(
            changes.write(&at("theirs"), "x", ours).unwrap_err().to_string().contains("--force")
        );
        assert!(changes.remove(&at("theirs"), ours).is_err());
        changes.write(&at("ours"), "ours, new", ours).unwrap();
        changes.commit().unwrap();
        assert_eq!(contents(folder.path()), ["ours, new", "theirs"]);

        let mut changes = Changes::new(true);
        changes.input(at("./ours"));
        assert!(
            changes.write(&at("ours"), "x", ours).unwrap_err().to_string().contains("an input")
        );
        changes.remove(&at("theirs"), ours).unwrap();
        changes.commit().unwrap();
        assert_eq!(contents(folder.path()), ["ours, new"]);
    }

    #[cfg(unix)]
    #[test]
    fn links_and_permissions_stay() {
        use std::os::unix::fs::{PermissionsExt as _, symlink};
        let folder = folder();
        let file = folder.path().join("ours");
        let link = folder.path().join("link");
        fs::set_permissions(&file, fs::Permissions::from_mode(0o640)).unwrap();
        symlink(&file, &link).unwrap();
        let mut changes = Changes::new(false);
        changes.write(&link, "ours, new", ours).unwrap();
        changes.commit().unwrap();
        assert!(link.is_symlink());
        assert_eq!(fs::read_to_string(&file).unwrap(), "ours, new");
        assert_eq!(fs::metadata(&file).unwrap().permissions().mode() & 0o777, 0o640);
    }
}
