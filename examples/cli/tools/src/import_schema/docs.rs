//! Preserves user edits when a file is regenerated. Doc comments are carried over to items with the
//! same names. The code generation attributes and the `Uuid` import are kept too.

use std::collections::BTreeMap;
use std::{iter, mem};

use crate::import_schema::schema::KINDS;

/// The attribute that newly generated structs get inside kafka-wire itself. Most APIs are rarely
/// used, so their codecs are compiled only in the crates that use them.
pub(crate) const RARE: &str = "#[kafka(optimize_for = code_size, inline, std_traits)]";

/// The attributes that control code generation. They share one `#[kafka(…)]` on a separate line.
const HOW_COMPILED: [&str; 3] = ["optimize_for = code_size", "inline", "std_traits"];

/// The user edits found in an existing file: doc comments, code generation attributes and the
/// `Uuid` import.
#[derive(Debug, Default)]
pub(crate) struct Docs {
    module: Vec<String>,
    items: BTreeMap<Item, Vec<String>>,
    /// Whether the file has a struct.
    structs: bool,
    how_compiled: Option<String>,
    /// Whether the file imports `Uuid` from the `uuid` crate instead of from kafka-wire.
    pub(crate) needs_uuid_crate: bool,
}

/// Identifies a documented item across regenerations. It uses Kafka's message and struct names,
/// because the Rust names change when name collisions appear or disappear.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Item {
    pub(crate) message: String,
    /// The schema name of the struct that is documented, or that contains the documented field.
    pub(crate) within: String,
    /// The Rust name of the documented field (without `r#`) or module. Empty if the item is the
    /// struct itself.
    pub(crate) field: String,
}

impl Item {
    /// Identifies a row of kafka-wire's API or error code table by its constant, such as `PRODUCE`.
    pub(crate) fn row(constant: &str) -> Self {
        Self { field: constant.to_owned(), ..Self::default() }
    }
}

impl Docs {
    /// Collects the user edits from the text of a Rust file, which must be formatted by rustfmt.
    pub(crate) fn read(text: &str) -> Self {
        let statements: Vec<String> = statements(text).collect();
        let mut docs = Self::default();
        let mut pending = Vec::new();
        let mut attributes = Vec::new();
        let mut place = Item::default();
        for line in &statements {
            if let Some(doc) = line.strip_prefix("//!") {
                docs.module.push(unpad(doc));
            } else if let Some(doc) = line.strip_prefix("///") {
                pending.push(unpad(doc));
            } else if line == "use uuid::Uuid;" {
                docs.needs_uuid_crate = true;
            } else if is_codegen_attribute(line) {
                docs.how_compiled = Some(line.to_owned());
            } else if let Some(keys) = line.strip_prefix("#[kafka(") {
                attributes.push(keys);
            } else if let Some(name) = after(line, "pub struct ") {
                docs.structs = true;
                place.within = schema_name(&attributes).unwrap_or(name).to_owned();
                if is_message(&attributes) {
                    place.message.clone_from(&place.within);
                }
                attributes.clear();
                docs.keep(place.clone(), mem::take(&mut pending));
            } else if let Some(name) = after(line, "pub mod ").or_else(|| after(line, "pub ")) {
                let field = name.trim_start_matches("r#").to_owned();
                attributes.clear();
                docs.keep(Item { field, ..place.clone() }, mem::take(&mut pending));
            } else if let Some(constant) = row(line) {
                docs.keep(Item::row(constant), mem::take(&mut pending));
            }
        }
        docs
    }

    fn keep(&mut self, item: Item, docs: Vec<String>) {
        if !docs.is_empty() {
            self.items.insert(item, docs);
        }
    }

    /// Returns the code generation attribute shared by the existing file's structs, if any. If the
    /// file has no structs yet, returns the default given in `new`.
    pub(crate) fn how_compiled_or<'a>(&'a self, new: Option<&'a str>) -> Option<&'a str> {
        if self.structs { self.how_compiled.as_deref() } else { new }
    }

    /// Formats the existing file's module docs as `//!` lines. Uses the text `other` if the file
    /// has no module docs.
    pub(crate) fn module_or(&self, other: &str) -> String {
        match self.module.as_slice() {
            [] => lines("", "//!", &[other.to_owned()]),
            module => lines("", "//!", module),
        }
    }

    pub(crate) fn of(&self, item: &Item) -> &[String] {
        self.items.get(item).map_or(&[], Vec::as_slice)
    }

    /// Lists the doc comments that regeneration would drop, because their item no longer exists in
    /// the new file, `next`. Each is formatted like `FetchRequest.FetchTopic.topic: By name.`
    pub(crate) fn lost_in(&self, next: &Self) -> Vec<String> {
        let lost = self.items.iter().filter(|(item, _)| !next.items.contains_key(item));
        lost.map(|(Item { message, within, field }, docs)| {
            let own = if message == within { "" } else { within };
            let parts = [message, own, field].into_iter().filter(|part| !part.is_empty());
            let place: Vec<&str> = parts.collect();
            format!("{}: {}", place.join("."), docs.join(" "))
        })
        .collect()
    }
}

/// Returns the trimmed, non-empty lines. Attributes, imports, fields and arrays that rustfmt
/// wrapped are joined into one line.
pub(crate) fn statements(text: &str) -> impl Iterator<Item = String> {
    let mut lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
    iter::from_fn(move || {
        let mut statement = lines.next()?.to_owned();
        let starts = |starts: &[&str]| starts.iter().any(|start| statement.starts_with(start));
        let end = match () {
            // A comment at the end of the line hides where the statement ends.
            () if statement.contains("//") => "",
            () if starts(&["#[kafka("]) => ")]",
            () if starts(&["use ", "pub use ", "pub static "]) => ";",
            () if starts(&["pub "]) && statement.ends_with(':') => ",",
            () => "",
        };
        while !statement.ends_with(end)
            && let Some(line) = lines.next()
        {
            statement.push_str(line);
        }
        Some(statement)
    })
}

pub(crate) fn is_codegen_attribute(line: &str) -> bool {
    let keys = line.strip_circumfix("#[kafka(", ")]");
    keys.is_some_and(|keys| keys.split(", ").all(|key| HOW_COMPILED.contains(&key)))
}

/// Formats `docs` as comment lines, each starting with `indent` and `marker` (`///` or `//!`).
pub(crate) fn lines(indent: &str, marker: &str, docs: &[String]) -> String {
    docs.iter()
        .map(|line| match line.is_empty() {
            true => format!("{indent}{marker}\n"),
            false => format!("{indent}{marker} {line}\n"),
        })
        .collect()
}

fn unpad(doc: &str) -> String {
    doc.trim_prefix(' ').to_owned()
}

/// Extracts the constant name from a row of the API or error code table, such as `PRODUCE` from
/// `0, PRODUCE, "Produce", …`.
fn row(line: &str) -> Option<&str> {
    let (number, rest) = line.split_once(", ")?;
    number.parse::<i16>().ok()?;
    rest.split([',', ';']).next()
}

/// Returns the identifier that follows `keyword` in `line`.
pub(crate) fn after<'l>(line: &'l str, keyword: &str) -> Option<&'l str> {
    let rest = line.strip_prefix(keyword)?;
    let end = rest.find(|c: char| !(c.is_alphanumeric() || c == '_' || c == '#'))?;
    rest.get(..end)
}

/// Whether any attribute declares a message kind, such as `request`.
fn is_message(attributes: &[&str]) -> bool {
    let first = |keys: &&str| keys.split([',', ')']).next().map(str::to_owned);
    let mut firsts = attributes.iter().filter_map(first);
    firsts.any(|key| KINDS.iter().any(|kind| kind.as_str().replace('-', "_") == key))
}

/// Returns the value of the `name = "…"` argument in a struct's `#[kafka(…)]` attributes, if any.
fn schema_name<'a>(attributes: &[&'a str]) -> Option<&'a str> {
    let name = |keys: &&'a str| keys.split_once("name = \"")?.1.split('"').next();
    attributes.iter().find_map(name)
}
