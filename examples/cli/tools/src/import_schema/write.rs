//! Generates one Rust file. It contains the messages of one API, or a single message, together with
//! their nested structs.

use std::collections::BTreeSet;

use kafka_rules::tags;
use kafka_wire::{MessageKind, VersionRange};

use crate::import_schema::docs::{self, Docs};
use crate::import_schema::group::Group;
use crate::import_schema::names;
use crate::import_schema::narrow::narrowed;
use crate::import_schema::schema::{Field, Message, Range};
use structs::{Item, Structs};
use types::Types;

mod about;
mod attribute;
mod structs;
mod types;

/// Code generation options.
#[derive(Debug, Clone)]
pub(crate) struct Style {
    /// The Rust path by which generated code refers to kafka-wire: usually `kafka_wire`, or `crate`
    /// inside kafka-wire itself.
    pub(crate) runtime: String,
    /// Whether the code is generated inside kafka-wire itself, which is a `no_std` crate.
    pub(crate) catalogue: bool,
    /// Whether generated string, bytes, records and integer array fields borrow from the decoder's
    /// input.
    pub(crate) borrowed: bool,
    /// Whether to use the schema's `about` text as the doc comment of undocumented items.
    pub(crate) about: bool,
    /// Whether to add `private_tags` to a struct with gaps between its tags. Without it, the derive
    /// rejects the struct.
    pub(crate) private_tags: bool,
}

/// Generates the Rust source for one message file, keeping the existing file's doc comments.
pub(crate) fn file(group: &Group<'_>, style: &Style, docs: &Docs) -> String {
    let as_generated = |message: &&Message| {
        narrowed(message, group).map_or_else(|| (*message).clone(), |narrowed| narrowed.request)
    };
    let messages: Vec<Message> = group.messages.iter().map(as_generated).collect();
    let group = &Group { module: group.module.clone(), messages: messages.iter().collect() };

    let structs = Structs::of(&group.messages);
    let mut types = Types::new(style, &structs);
    let how_compiled = how_compiled(&structs, style, docs);
    let mut body = String::new();
    for message in &group.messages {
        for item in structs.items_of(message) {
            body.push('\n');
            write_struct(&mut body, item, group, how_compiled.as_deref(), &mut types, docs);
        }
    }
    let mut out = docs.module_or(&first_line(group));
    for block in imports(types.imports(), style, docs) {
        out.push('\n');
        out.push_str(&block);
    }
    out + &body
}

/// The code generation attribute that all structs of a file share. A config entry needs
/// `std_traits`, whose `Debug` hides a password.
fn how_compiled(structs: &Structs<'_>, style: &Style, docs: &Docs) -> Option<String> {
    let kept = docs.how_compiled_or(style.catalogue.then_some(docs::RARE));
    match (kept, structs.items.iter().any(Item::is_config_entry)) {
        (Some(kept), true) if !kept.contains("std_traits") => {
            Some(kept.replace(")]", ", std_traits)]"))
        }
        (None, true) => Some(String::from("#[kafka(std_traits)]")),
        _ => kept.map(str::to_owned),
    }
}

fn first_line(group: &Group<'_>) -> String {
    let names: Vec<&str> = group.messages.iter().map(|message| message.name.as_str()).collect();
    let names = names.join(" and ");
    match group.messages.first().and_then(|message| message.api_key) {
        Some(key) => format!("{names}, api key {key}."),
        None => format!("{names}."),
    }
}

/// The two forms of `#[derive(…)]`: first for ordinary structs, then for structs with `std_traits`.
pub(crate) const DERIVES: [&str; 2] =
    ["#[derive(Debug, Clone, PartialEq, KafkaMessage)]", "#[derive(Clone, KafkaMessage)]"];

/// The placeholder doc comment for items that are newly generated inside kafka-wire, where every
/// item must be documented. A test fails until all placeholders are replaced.
pub(crate) const TO_DO: &str = "To be described.";

/// The prefix of the rustdoc-only attribute that lists a built-in field's versions.
pub(crate) const VERSIONS_NOTE: &str = "#[cfg_attr(doc, doc = ";

/// The doc comment for the unknown tagged fields of every built-in struct.
const UNKNOWN_TAGGED_FIELDS: &str = "    /// Tagged fields that this struct does not declare, kept so that encoding writes them back.\n";

fn write_struct(
    out: &mut String,
    item: &Item<'_>,
    group: &Group<'_>,
    how_compiled: Option<&str>,
    types: &mut Types<'_>,
    docs: &Docs,
) {
    match docs.of(&item.documented("")) {
        [] if types.is_catalogue() => out.push_str(&format!("/// {TO_DO}\n")),
        lines => out.push_str(&docs::lines("", "///", lines)),
    }
    let [usual, with_std_traits] = DERIVES;
    let has_std_traits = how_compiled.is_some_and(|attribute| attribute.contains("std_traits"));
    out.push_str(if has_std_traits { with_std_traits } else { usual });
    out.push('\n');
    if let Some(attribute) = how_compiled {
        out.push_str(attribute);
        out.push('\n');
    }
    if let Some(path) = types.path_attribute() {
        out.push_str(&format!("#[kafka(crate = {path})]\n"));
    }
    match item.message {
        Some(message) => {
            let response = group.response_to(message).map(|response| types.response(response));
            for keys in attribute::of_message(message, &item.rust_name, response.as_deref()) {
                attribute::lines(out, "", &keys);
            }
        }
        None => {
            attribute::lines(out, "", &attribute::of_struct(item));
        }
    }
    let tags = item.fields.iter().filter_map(|field| field.tag);
    if types.style.private_tags && tags::first_gap(tags).is_some() {
        out.push_str("#[kafka(private_tags)]\n");
    }
    let lifetime = if types.borrows(&item.rust_name) { "<'a>" } else { "" };
    out.push_str(&format!("pub struct {}{lifetime}", item.rust_name));
    if item.fields.is_empty() && !item.flexible {
        out.push_str(";\n");
        return;
    }
    out.push_str(" {\n");
    let names = names::of_fields(item.fields);
    for (field, name) in item.fields.iter().zip(&names) {
        write_field(out, field, name, item, types, docs);
    }
    if item.flexible {
        let name = names::of_unknown_tagged_fields(&names);
        match docs.of(&item.documented(&name)) {
            [] if types.is_catalogue() => out.push_str(UNKNOWN_TAGGED_FIELDS),
            lines => out.push_str(&docs::lines("    ", "///", lines)),
        }
        out.push_str(&format!("    pub {name}: {},\n", types.unknown_tagged_fields()));
    }
    out.push_str("}\n");
}

fn write_field(
    out: &mut String,
    field: &Field,
    name: &str,
    item: &Item<'_>,
    types: &mut Types<'_>,
    docs: &Docs,
) {
    match (docs.of(&item.documented(name)), &field.about) {
        ([], Some(about)) if types.writes_about() => {
            out.push_str(&docs::lines("    ", "///", &about::lines(about)));
        }
        (lines, Some(about)) if about::is_harmful_copy(lines, about) => {
            out.push_str(&docs::lines("    ", "///", &about::lines(about)));
        }
        ([], _) if types.is_catalogue() => out.push_str(&format!("    /// {TO_DO}\n")),
        (lines, about) => {
            let lines = about::with_current_markers(lines, about.as_deref().unwrap_or_default());
            out.push_str(&docs::lines("    ", "///", &lines));
        }
    }
    if types.is_catalogue() {
        out.extend(versions_note(field, item));
    }

    let versions = item.versions.versions();
    let newest = item.message.and_then(Message::valid).map(|valid| valid.max());
    let keys = attribute::of_field(field, name, versions, newest);
    attribute::lines(out, "    ", &keys);
    let name = names::ident(name);
    let ty = types.of(field, item);
    let line = format!("    pub {name}: {ty},\n");
    match line.len() > attribute::COLUMNS + 1 {
        true => out.push_str(&format!("    pub {name}:\n        {ty},\n")),
        false => out.push_str(&line),
    }
}

/// Generates a `cfg_attr(doc, …)` attribute that documents which versions have the field. Returns
/// `None` if all versions have it.
///
/// A regular doc comment is unsuitable, because it would become part of the schema and the next
/// import would preserve it.
fn versions_note(field: &Field, item: &Item<'_>) -> Option<String> {
    let valid = item.owner.versions.as_ref()?.versions();
    let here = field.versions.versions().intersect(item.versions.versions()).intersect(valid);
    let note = match here {
        _ if here == valid => return None,
        _ if here.is_empty() => "In no valid version.".to_owned(),
        _ if here.max() == valid.max() => format!("Only in versions {}+.", here.min()),
        _ if here.max() == here.min() => format!("Only in version {here}."),
        _ => format!("Only in versions {here}."),
    };
    Some(format!("    {VERSIONS_NOTE}{note:?})]\n"))
}

/// Generates the groups of `use` statements, sorted as rustfmt sorts them.
fn imports(names: &BTreeSet<&'static str>, style: &Style, docs: &Docs) -> Vec<String> {
    let mut std = Vec::new();
    let mut others = Vec::new();
    let mut own = Vec::new();
    let mut runtime = Vec::new();
    for &name in names {
        match name {
            // In a crate with std, it is in the prelude.
            "Vec" if !style.catalogue => {}
            "Vec" => std.push(String::from("use alloc::vec::Vec;\n")),
            "Uuid" if style.catalogue || docs.needs_uuid_crate => {
                others.push(String::from("use uuid::Uuid;\n"))
            }
            "Uuid" => own.push(format!("use {}::uuid::Uuid;\n", style.runtime)),
            name => runtime.push(name),
        }
    }
    own.push(use_line(&style.runtime, &runtime));
    if !matches!(style.runtime.split("::").next(), Some("crate" | "self" | "super")) {
        others.append(&mut own);
    }

    let block = |mut lines: Vec<String>| {
        lines.sort();
        lines.concat()
    };
    [std, others, own].map(block).into_iter().filter(|block| !block.is_empty()).collect()
}

/// Formats an import such as `use kafka_wire::{A, B};`. Wraps lines as rustfmt does, reserving one
/// column for the trailing comma.
fn use_line(path: &str, names: &[&str]) -> String {
    if let [name] = names {
        return format!("use {path}::{name};\n");
    }
    let line = format!("use {path}::{{{}}};\n", names.join(", "));
    if line.len() <= 99 {
        return line;
    }
    let mut out = format!("use {path}::{{\n");
    let mut row = String::from("   ");
    for name in names {
        if row.len() + name.len() + 2 > 99 {
            out.push_str(&row);
            out.push('\n');
            row = String::from("   ");
        }
        row.push_str(&format!(" {name},"));
    }
    out + &row + "\n};\n"
}

/// The unrestricted version range.
fn all() -> Range {
    Range::of(VersionRange::ALL)
}

/// Returns the prefix that disambiguates colliding struct names, such as `Request`.
fn prefix(message: &Message) -> &'static str {
    match message.kind.value {
        Some(MessageKind::Request) => "Request",
        Some(MessageKind::Response) => "Response",
        Some(MessageKind::Header) => "Header",
        Some(MessageKind::Metadata) => "Record",
        Some(MessageKind::CoordinatorKey) => "Key",
        Some(MessageKind::CoordinatorValue) => "Value",
        _ => "Data",
    }
}
