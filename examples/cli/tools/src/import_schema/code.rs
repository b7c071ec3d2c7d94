//! The code of a generated file, without its formatting and without the edits that an import keeps.

use std::collections::{BTreeMap, BTreeSet};

use kafka_wire::VersionRange;

use crate::import_schema::docs::{after, is_codegen_attribute, statements};
use crate::import_schema::write::DERIVES;

/// The attributes that change when a schema gains or loses a version.
const VERSIONED: [&str; 7] = [
    "flexible",
    "header_versions",
    "latest_version_unstable",
    "listeners",
    "nullable",
    "tagged_versions",
    "versions",
];

/// The words in the importer's field types, apart from a file's own structs.
const TYPES: &str = "a self bool f64 i8 i16 i32 i64 u8 u16 u32 str ErrorCode IntArray KafkaBytes \
                     KafkaString Option Records RecordsRef SecretBytes TaggedFields Uuid Vec";

/// The normalized code of a Rust file.
#[derive(Debug, Default)]
pub(crate) struct Code {
    /// One path per imported or re-exported name, such as `pub use fetch::FetchRequest`.
    imports: BTreeSet<String>,
    statements: Vec<String>,
}

/// The declaration of a struct or field.
#[derive(Debug, Default)]
struct Declaration {
    /// Empty for a struct.
    ty: String,
    /// The contents of its `#[kafka(…)]` attributes, such as `versions="1+"`.
    attributes: Vec<String>,
}

impl Declaration {
    fn versions(&self) -> Option<VersionRange> {
        let text = self.attributes.iter().find_map(|it| it.strip_prefix("versions="))?;
        text.trim_matches('"').parse().ok()
    }
}

impl Code {
    pub(crate) fn of(text: &str) -> Self {
        let is_doc = |line: &String| line.starts_with("///") || line.starts_with("//!");
        let all: Vec<String> = statements(text).filter(|line| !is_doc(line)).collect();
        // An import gives all structs of a file the same code generation attribute.
        let shared = all.iter().rfind(|line| is_codegen_attribute(line));
        let [usual, with_std_traits] = DERIVES;
        let has_std_traits = shared.is_some_and(|attribute| attribute.contains("std_traits"));

        let mut code = Self::default();
        for statement in all.iter().filter(|statement| Some(*statement) != shared) {
            if statement.starts_with("use ") || statement.starts_with("pub use ") {
                code.imports.extend(paths(statement).filter(|path| !path.ends_with("uuid::Uuid")));
            } else if has_std_traits && statement == with_std_traits {
                code.statements.push(compact(usual));
            } else {
                code.statements.push(compact(statement));
            }
        }
        code
    }

    /// The checksum is stored, so the normalization must never change.
    pub(crate) fn checksum(&self) -> u32 {
        let lines = self.imports.iter().chain(&self.statements).map(String::as_str);
        crc32c::crc32c(lines.collect::<String>().as_bytes())
    }

    /// Returns a field that the importer cannot have generated from any schema.
    pub(crate) fn hand_written_field(&self) -> Option<String> {
        let declarations = self.declarations();
        let is_known = |word: &str| {
            word.is_empty()
                || TYPES.split(' ').any(|known| known == word)
                || declarations.contains_key(word)
        };
        let is_hand_written = |field: &Declaration| {
            let mut words = field.ty.split(|c: char| !c.is_alphanumeric() && c != '_');
            let mut keys = field.attributes.iter().map(|attribute| key(attribute));
            !words.all(is_known)
                || keys.any(|key| matches!(key, "skip" | "with" | "none" | "optional"))
        };
        declarations.iter().find(|(_, field)| is_hand_written(field)).map(|(name, _)| name.clone())
    }

    /// Returns something that the message file `next` removes or changes, other than what a new
    /// schema version changes: version ranges, nullability, and the `ignorable` of a field that is
    /// newer than its message.
    pub(crate) fn lost_in(&self, next: &Self) -> Option<String> {
        let new = next.declarations();
        let is_never_sent = |name: &str| {
            let versions = |name: &str| new.get(name)?.versions();
            let within = name.split_once('.').and_then(|(within, _)| versions(within));
            versions(name).zip(within).is_some_and(|(field, within)| field.min() > within.max())
        };
        let is_kept = |name: &String, old: &Declaration| {
            new.get(name).is_some_and(|new| {
                let has = |it: &String| {
                    new.attributes.contains(it)
                        || VERSIONED.contains(&key(it))
                        || it == "ignorable" && is_never_sent(name)
                };
                (new.ty == old.ty || new.ty == format!("Option<{}>", old.ty))
                    && old.attributes.iter().all(has)
            })
        };
        let lost = self.declarations().into_iter().find(|(name, old)| !is_kept(name, old));
        lost.map(|(name, _)| name)
            .or_else(|| self.imports.difference(&next.imports).next().cloned())
    }

    /// Returns a re-exported item that the module index `next` drops, although its module remains
    /// or is not one of the index's own.
    pub(crate) fn export_lost_in(&self, next: &Self) -> Option<String> {
        let is_lost = |path: &&String| {
            let Some((module, name)) = path.rsplit_once("::") else { return false };
            let remains = next.imports.iter().any(|kept| kept.starts_with(&format!("{module}::")));
            !name.starts_with(char::is_lowercase) && (remains || module.contains("::"))
        };
        self.imports.difference(&next.imports).find(is_lost).cloned()
    }

    /// The structs and fields, by names such as `Topic` and `Topic.name`.
    fn declarations(&self) -> BTreeMap<String, Declaration> {
        let mut all = BTreeMap::new();
        let mut within = "";
        let mut attributes = Vec::new();
        for statement in &self.statements {
            if let Some(list) = statement.strip_prefix("#[kafka(") {
                attributes.extend(list.trim_end_matches(")]").split(',').map(str::to_owned));
            } else if let Some(name) =
                after(statement, "pubstruct").filter(|_| !statement.contains(':'))
            {
                within = name;
                let attributes = std::mem::take(&mut attributes);
                all.insert(name.to_owned(), Declaration { attributes, ty: String::new() });
            } else if let Some((name, ty)) =
                statement.strip_prefix("pub").and_then(|it| it.split_once(':'))
            {
                let (ty, attributes) =
                    (ty.trim_end_matches(',').into(), std::mem::take(&mut attributes));
                all.insert(format!("{within}.{name}"), Declaration { ty, attributes });
            }
        }
        all
    }
}

/// The name of an attribute, such as `versions` for `versions="1+"`.
fn key(attribute: &str) -> &str {
    attribute.split(['=', '(']).next().unwrap_or(attribute)
}

/// Expands `use a::{B, C};` to `use a::B` and `use a::C`, because rustfmt sorts and wraps the names.
fn paths(statement: &str) -> impl Iterator<Item = String> {
    let statement = statement.trim_end_matches([';', '}']);
    let (start, names) = statement.split_once('{').unwrap_or(("", statement));
    let names = names.split(',').map(str::trim).filter(|name| !name.is_empty());
    names.map(move |name| format!("{start}{name}"))
}

/// Removes the whitespace and trailing commas outside string literals.
fn compact(statement: &str) -> String {
    let part = |(index, part): (usize, &str)| match index % 2 {
        0 => part.split_whitespace().collect::<String>().replace(",)", ")").replace(",]", "]"),
        _ => part.to_owned(),
    };
    statement.split('"').enumerate().map(part).collect::<Vec<_>>().join("\"")
}
