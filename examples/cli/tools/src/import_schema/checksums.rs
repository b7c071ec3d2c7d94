//! Records a checksum of each generated file's code, so that the next import can detect edits.
//!
//! The checksums are in a separate file, which keeps the generated Rust free of markers.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};

use examples_support::files::Changes;

use crate::import_schema::code::Code;
use crate::import_schema::disk;

const NAME: &str = "import-schema.sum";
const HEAD: &str = "# Lets `kafka-wire import-schema` detect your edits. Commit this file.\n";

/// The checksums of one output directory, by file name.
#[derive(Debug)]
pub(crate) struct Checksums {
    path: PathBuf,
    before: String,
    sums: BTreeMap<String, u32>,
}

impl Checksums {
    pub(crate) fn read(directory: &Path) -> io::Result<Self> {
        let path = directory.join(NAME);
        let before = disk::read_if_exists(&path)?.unwrap_or_default();
        let entry = |line: &str| {
            let (sum, name) = line.split_once(' ')?;
            let sum = u32::from_str_radix(sum, 16).ok()?;
            directory.join(name).exists().then(|| (name.to_owned(), sum))
        };
        let sums = before.lines().filter_map(entry).collect();
        Ok(Self { path, before, sums })
    }

    /// Whether `text` has the code that was last generated for `path`. Returns `None` if the file
    /// has no checksum.
    pub(crate) fn matches(&self, path: &Path, text: &str) -> Option<bool> {
        self.sums.get(&name(path)).map(|sum| *sum == Code::of(text).checksum())
    }

    pub(crate) fn set(&mut self, path: &Path, text: &str) {
        self.sums.insert(name(path), Code::of(text).checksum());
    }

    /// Adds the checksum file to `changes`, unless it is up to date.
    pub(crate) fn write(&self, changes: &mut Changes) -> io::Result<()> {
        let lines = self.sums.iter().map(|(name, sum)| format!("{sum:08x} {name}\n"));
        let text = HEAD.to_owned() + &lines.collect::<String>();
        if self.sums.is_empty() || text == self.before {
            return Ok(());
        }
        changes.write(&self.path, text, |_| self.before.contains(HEAD))
    }
}

fn name(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}
