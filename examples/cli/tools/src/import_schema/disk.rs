//! Reads files; each error names its file.

use std::io;
use std::path::Path;

pub(crate) use examples_support::text::read;
pub(crate) use kafka_wire::schemas::disk::{entries, texts};

/// Reads a file, if it exists.
pub(crate) fn read_if_exists(path: &Path) -> io::Result<Option<String>> {
    match read(path) {
        Ok(text) => Ok(Some(text)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error),
    }
}
