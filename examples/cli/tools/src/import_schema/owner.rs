//! Distinguishes generated files from hand-written ones.
//!
//! A file is unedited if its code has the recorded checksum. A file without a checksum must contain
//! only the kinds of statement that the importer writes. Its old schema is unknown, so a field that
//! the import would remove or change counts as an edit.

use std::collections::HashSet;
use std::io;
use std::path::{Path, PathBuf};

use crate::import_schema::checksums::Checksums;
use crate::import_schema::code::Code;
use crate::import_schema::docs::{after, statements};
use crate::import_schema::index::{MESSAGES_HEAD, SCHEMAS};
use crate::import_schema::write::{DERIVES, VERSIONS_NOTE};
use crate::import_schema::{File, disk, names};

/// Line prefixes that identify kafka-wire's generated tables.
const TABLES: [&str; 4] =
    ["\napis! {", "\nerror_codes! {", "\nmacro_rules! __for_each_message", "\n#[kafka(records)]"];

/// What an output directory records about its generated files.
#[derive(Debug)]
pub(crate) struct Index {
    folder: PathBuf,
    /// The message modules in the existing module index (`mod.rs` or `catalogue.rs`).
    modules: HashSet<String>,
    pub(crate) checksums: Checksums,
}

impl Index {
    pub(crate) fn of(directory: &Path) -> io::Result<Self> {
        let mut modules = HashSet::new();
        for (name, keyword) in [("mod.rs", "pub use "), ("catalogue.rs", "pub mod ")] {
            let text = disk::read_if_exists(&directory.join(name))?.unwrap_or_default();
            modules.extend(names_after(&text, keyword));
        }
        Ok(Self { folder: directory.into(), modules, checksums: Checksums::read(directory)? })
    }

    /// Describes what writing `file` could destroy. Returns `None` if the file does not exist yet,
    /// or if it is generated and unedited.
    pub(crate) fn edit(&self, file: &File) -> io::Result<Option<String>> {
        let Some(before) = &file.before else { return Ok(None) };
        let unless = |is_unedited: bool| {
            (!is_unedited).then(|| "this file is hand-written, or its code was edited".to_owned())
        };
        if let Some(table) = table(file) {
            return Ok(unless(before.contains(table)));
        }

        let is_index = file.path.ends_with("mod.rs");
        let (old, new) = (Code::of(before), Code::of(&file.text));
        let lost = match self.checksums.matches(&file.path, before) {
            Some(false) => return Ok(unless(old.checksum() == new.checksum())),
            _ if is_index && !self.is_index(before, &file.text)? => return Ok(unless(false)),
            Some(true) => None,
            None if is_index => old.export_lost_in(&new),
            None if !self.looks_generated(&file.path, before) => return Ok(unless(false)),
            None => old.lost_in(&new),
        };
        Ok(lost.map(|name| {
            format!("the import would remove or change `{name}`, which may be an edit")
        }))
    }

    /// Whether this message file is generated and unedited, as far as one can tell without its
    /// schema.
    pub(crate) fn has_written(&self, path: &Path) -> io::Result<bool> {
        let text = disk::read(path)?;
        Ok(self.checksums.matches(path, &text).unwrap_or_else(|| {
            self.looks_generated(path, &text) && Code::of(&text).hand_written_field().is_none()
        }))
    }

    /// The code alone is no proof, because hand-written structs look the same. The file must also
    /// be named after its first struct, and must either be exported by the module index or start
    /// with the importer's doc comment.
    fn looks_generated(&self, path: &Path, text: &str) -> bool {
        let module = path.file_stem().unwrap_or_default().to_string_lossy();
        let Some(first) = text.lines().find_map(|line| after(line, "pub struct ")) else {
            return false;
        };
        has_only_messages(text)
            && is_named_after(&module, first)
            && (self.modules.contains(&names::ident(&module)) || has_first_line(text, first))
    }

    /// Whether the module index `before` can safely be replaced with `text`: it must be a generated
    /// index, and no hand-written module may be dropped.
    fn is_index(&self, before: &str, text: &str) -> io::Result<bool> {
        let is_known = |statement: &String| {
            ["pub mod ", "pub use "].iter().any(|start| statement.starts_with(start))
                && statement.ends_with(';')
                && !statement.contains(" as ")
                || statement.ends_with("::KafkaMessage as _;")
                || statement == "#[rustfmt::skip]"
                || statement.starts_with(SCHEMAS)
        };
        let declared = names_after(before, "pub mod ");
        // An index over a base also re-exports the base's modules.
        let is_over_base = before.contains(SCHEMAS);
        let exports_its_modules =
            declared == self.modules || is_over_base && declared.is_subset(&self.modules);
        if !(before.starts_with("//!")
            && code(before).all(|statement| is_known(&statement))
            && exports_its_modules)
        {
            return Ok(false);
        }
        for dropped in declared.difference(&names_after(text, "pub mod ")) {
            let path = self.folder.join(dropped.trim_start_matches("r#"));
            let file = path.with_extension("rs");
            if path.is_dir() || file.exists() && !self.has_written(&file)? {
                return Ok(false);
            }
        }
        Ok(!self.modules.is_empty() || before.contains(MESSAGES_HEAD))
    }
}

/// If `file` is one of kafka-wire's own tables, returns the text that identifies it.
pub(crate) fn table(file: &File) -> Option<&'static str> {
    TABLES.into_iter().find(|table| file.text.contains(table))
}

fn names_after(text: &str, keyword: &str) -> HashSet<String> {
    text.lines().filter_map(|line| after(line, keyword)).map(str::to_owned).collect()
}

/// Returns the statements of a Rust file, without its doc comments.
fn code(text: &str) -> impl Iterator<Item = String> {
    statements(text).filter(|line| !line.starts_with("///") && !line.starts_with("//!"))
}

fn has_only_messages(text: &str) -> bool {
    let is_known = |statement: String| {
        let is =
            |start: &str, ends: &[char]| statement.starts_with(start) && statement.ends_with(ends);
        DERIVES.contains(&statement.as_str())
            || is("#[kafka(", &[']'])
            || is(VERSIONS_NOTE, &[']'])
            || is("use ", &[';'])
            || is("pub struct ", &['{', ';'])
            || is("pub ", &[','])
            || statement == "}"
    };
    text.starts_with("//!") && text.contains("KafkaMessage)]") && code(text).all(is_known)
}

/// Whether `module` is named after the struct `first`, ignoring case, underscores and suffixes such
/// as `Request`. For example, `fetch` matches `FetchRequest`.
fn is_named_after(module: &str, first: &str) -> bool {
    let letters = |name: &str| name.replace('_', "").to_ascii_lowercase();
    let module = letters(module);
    let first = letters(first);
    let mut bases = ["", "record", "message"].iter().filter_map(|end| module.strip_suffix(end));
    bases.any(|base| {
        let suffix = first.strip_prefix(base);
        matches!(suffix, Some("" | "request" | "response" | "key" | "value" | "message"))
    })
}

/// Whether the file starts with `//! First.`, `//! First, api key 1.` or `//! First and Second…`.
fn has_first_line(text: &str, first: &str) -> bool {
    let line = text.lines().next().and_then(|line| line.strip_circumfix("//! ", '.'));
    let names = line.and_then(|line| line.split(", api key ").next()).unwrap_or_default();
    let mut names = names.split(" and ");
    names.next().is_some_and(|name| name.eq_ignore_ascii_case(first))
        && names.all(|name| !name.contains(' '))
}
