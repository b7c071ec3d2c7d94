//! Reads schema files and directories. Each error names its file.

use std::collections::HashSet;
use std::fs;
use std::io;
use std::path::{Path, PathBuf};

/// Maximum schema file size. Kafka's largest is under 20 KB.
const LARGEST_MIB: u64 = 16;

/// Reads the text of a file.
///
/// # Errors
/// If reading fails.
pub fn read(path: &Path) -> io::Result<String> {
    fs::read_to_string(path).map_err(about(path))
}

/// Lists a directory, sorted by name.
///
/// # Errors
/// If reading fails.
pub fn entries(directory: &Path) -> io::Result<Vec<PathBuf>> {
    let entries = fs::read_dir(directory).map_err(about(directory))?;
    let paths = entries.map(|entry| Ok(entry.map_err(about(directory))?.path()));
    let mut paths = paths.collect::<io::Result<Vec<_>>>()?;
    paths.sort();
    Ok(paths)
}

/// Whether the path has a `.json` extension, ignoring case.
#[must_use]
pub fn is_schema(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension.eq_ignore_ascii_case("json"))
}

/// Loads one schema file, or all of them under a directory, using `read`.
///
/// # Errors
/// If reading fails, or a file is too large for a schema.
pub fn texts(
    path: &Path,
    read: impl Fn(&Path) -> io::Result<String>,
) -> io::Result<Vec<(PathBuf, String)>> {
    let mut files = Vec::new();
    match path.is_dir() {
        true => find(path, &mut HashSet::new(), &mut files)?,
        false => files.push(path.into()),
    }
    let text = |path: PathBuf| {
        if fs::metadata(&path).map_err(about(&path))?.len() > LARGEST_MIB << 20 {
            let reason = format!("schema file is too large; the limit is {LARGEST_MIB} MiB");
            return Err(about(&path)(io::Error::new(io::ErrorKind::FileTooLarge, reason)));
        }
        read(&path).map(|text| (path, text))
    };
    files.into_iter().map(text).collect()
}

/// Recursively collects schema files. Visits each directory once, even if several symlinks lead to
/// it.
fn find(directory: &Path, seen: &mut HashSet<PathBuf>, files: &mut Vec<PathBuf>) -> io::Result<()> {
    if !seen.insert(directory.canonicalize().map_err(about(directory))?) {
        return Ok(());
    }
    for path in entries(directory)? {
        if path.is_dir() {
            find(&path, seen, files)?;
        } else if is_schema(&path) {
            files.push(path);
        }
    }
    Ok(())
}

fn about(path: &Path) -> impl Fn(io::Error) -> io::Error {
    move |error| io::Error::new(error.kind(), format!("{}: {error}", path.display()))
}
