//! Finds Kafka's files in folders.

use std::collections::HashSet;
use std::io;
use std::path::{Path, PathBuf};

use crate::{Kind, file_name};

/// Replaces each folder by Kafka's files in and below it, sorted by name; with `only`, by those of that
/// kind. Also returns the folders that cannot be read or have no such file.
pub(crate) fn files(
    given: &[PathBuf],
    only: Option<Kind>,
) -> (Vec<PathBuf>, Vec<(PathBuf, io::Error)>) {
    let mut files = Vec::new();
    let mut errors = Vec::new();
    for path in given {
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
            } else if file_name::is_kafkas(&path)
                && only.is_none_or(|only| file_name::kind(&path) == Some(only))
                && path.is_file()
            {
                files.push(path);
            }
        }
        if files.len() + errors.len() == before {
            errors.push((path.clone(), io::Error::other("the folder has no such files of Kafka")));
        }
    }
    (files, errors)
}

/// The sorted entries of a folder; none if a link has led here before.
fn entries(folder: &Path, seen: &mut HashSet<PathBuf>) -> io::Result<Vec<PathBuf>> {
    if !seen.insert(folder.canonicalize()?) {
        return Ok(Vec::new());
    }
    let entries = folder.read_dir()?.map(|entry| Ok(entry?.path()));
    let mut entries = entries.collect::<io::Result<Vec<_>>>()?;
    entries.sort();
    Ok(entries)
}
