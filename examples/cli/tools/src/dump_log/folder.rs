//! Searches directories for Kafka files.

use std::collections::HashSet;
use std::io;
use std::path::{Path, PathBuf};

use crate::dump_log::{Kind, file_name};

/// Expands `paths` into a list of files. Directories are searched recursively for Kafka
/// files, in name order. If `only` is set, the search finds only files of that kind.
///
/// Also returns an error for each directory that is unreadable or has no matching files.
pub(crate) fn files(
    paths: &[PathBuf],
    only: Option<Kind>,
) -> (Vec<PathBuf>, Vec<(PathBuf, io::Error)>) {
    let mut files = Vec::new();
    let mut errors = Vec::new();
    for path in paths {
        if !path.is_dir() {
            files.push(path.clone());
            continue;
        }
        let before = files.len() + errors.len();
        let mut left = vec![path.clone()];
        let mut seen = HashSet::new();
        while let Some(path) = left.pop() {
            if path.is_dir() {
                match entries(&path, &mut seen) {
                    Ok(entries) => left.extend(entries.into_iter().rev()),
                    Err(error) => errors.push((path, error)),
                }
            } else if file_name::is_kafka_file(&path)
                && only.is_none_or(|only| file_name::kind(&path) == Some(only))
                && path.is_file()
            {
                files.push(path);
            }
        }
        if files.len() + errors.len() == before {
            errors.push((path.clone(), io::Error::other("no matching Kafka files in directory")));
        }
    }
    (files, errors)
}

/// Returns a directory's entries, sorted by name. Returns an empty list if the directory was
/// already visited, which can happen through a symlink.
fn entries(directory: &Path, seen: &mut HashSet<PathBuf>) -> io::Result<Vec<PathBuf>> {
    if !seen.insert(directory.canonicalize()?) {
        return Ok(Vec::new());
    }
    let entries = directory.read_dir()?.map(|entry| Ok(entry?.path()));
    let mut entries = entries.collect::<io::Result<Vec<_>>>()?;
    entries.sort();
    Ok(entries)
}
