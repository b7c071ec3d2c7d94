//! Distinguishes generated files from hand-written ones.
//!
//! Generated files have no marker. A file counts as generated if it contains nothing but doc
//! comments and the kinds of statement that the importer writes. Doc comments are allowed because
//! an import preserves them.

use std::collections::HashSet;
use std::io;
use std::path::{Path, PathBuf};

use crate::import_schema::docs::{after, statements};
use crate::import_schema::index::{MESSAGES_HEAD, SCHEMAS};
use crate::import_schema::write::{DERIVES, VERSIONS_NOTE};
use crate::import_schema::{File, disk, names};

/// Line prefixes that identify kafka-wire's generated tables.
const TABLES: [&str; 4] =
    ["\napis! {", "\nerror_codes! {", "\nmacro_rules! __for_each_message", "\n#[kafka(records)]"];

/// The message modules that are listed in an output directory's existing module index (`mod.rs` or
/// `catalogue.rs`).
#[derive(Debug)]
pub(crate) struct Index {
    folder: PathBuf,
    modules: HashSet<String>,
}

impl Index {
    pub(crate) fn of(directory: &Path) -> io::Result<Self> {
        let mut modules = HashSet::new();
        for (name, keyword) in [("mod.rs", "pub use "), ("catalogue.rs", "pub mod ")] {
            let text = disk::read_if_exists(&directory.join(name))?.unwrap_or_default();
            modules.extend(names_after(&text, keyword));
        }
        Ok(Self { folder: directory.into(), modules })
    }

    /// Whether `file` can be written safely: either it does not exist yet, or the importer
    /// generated the existing file.
    pub(crate) fn may_write(&self, file: &File) -> io::Result<bool> {
        let Some(before) = &file.before else { return Ok(true) };
        if let Some(table) = TABLES.iter().find(|table| file.text.contains(*table)) {
            return Ok(before.contains(table));
        }
        match file.path.ends_with("mod.rs") {
            true => self.is_index(before, &file.text),
            false => self.has_written(&file.path),
        }
    }

    /// Whether the importer generated this message file.
    ///
    /// The code alone is no proof, because hand-written structs look the same. The file must also
    /// be named after its first struct, and must either be exported by the module index or start
    /// with the importer's doc comment.
    pub(crate) fn has_written(&self, path: &Path) -> io::Result<bool> {
        let text = disk::read(path)?;
        let module = path.file_stem().unwrap_or_default().to_string_lossy();
        let Some(first) = text.lines().find_map(|line| after(line, "pub struct ")) else {
            return Ok(false);
        };
        Ok(has_only_messages(&text)
            && is_named_after(&module, first)
            && (self.modules.contains(&names::ident(&module)) || has_first_line(&text, first)))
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
    let line = text.lines().next().and_then(|line| line.strip_prefix("//! ")?.strip_suffix('.'));
    let names = line.and_then(|line| line.split(", api key ").next()).unwrap_or_default();
    let mut names = names.split(" and ");
    names.next().is_some_and(|name| name.eq_ignore_ascii_case(first))
        && names.all(|name| !name.contains(' '))
}
