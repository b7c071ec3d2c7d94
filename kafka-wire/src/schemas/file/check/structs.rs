//! Rules for the structs of a message and their names.

use std::collections::{HashMap, HashSet};
use std::hash::Hash;

use crate::schema::MessageKind;
use kafka_rules::names::{are_distinct, not_a_name, not_a_struct_name, snake_case};
use kafka_rules::{Key, Syntax, Verdict, between, tags};

use super::super::error::{At, Errors};
use super::super::written::{Common, Field, Message};
use super::{facts, fields};

pub(super) fn check(message: &Message, errors: &Errors) {
    let mut checker =
        Checker { message, errors, common: message.common_by_name(), inline: HashMap::new() };
    checker.common();
    checker.collect(&message.fields);
    for common in &message.common {
        checker.collect(&common.fields);
    }
    checker.fields(&message.fields, true, false);
    for common in &message.common {
        checker.fields(&common.fields, false, true);
    }
}

struct Checker<'m> {
    message: &'m Message,
    errors: &'m Errors,
    common: Common<'m>,
    /// The line on which each inline struct is declared, by name.
    inline: HashMap<&'m str, usize>,
}

impl<'m> Checker<'m> {
    fn common(&self) {
        let mut names = HashSet::new();
        for common in &self.message.common {
            let at = common.place.of("name");
            let name = &common.name;
            if let Some(text) = not_a_name(name).or_else(|| not_a_struct_name(name, Syntax::Json)) {
                self.errors.at(&at, text);
            }
            if !names.insert(&common.name) {
                self.errors.at(&at, format!("struct {} is already defined", common.name));
            }
            self.own_name(&at, &common.name);
            let versions = common.versions.versions();
            if let Some(verdict) = between::no_version(versions, Syntax::Json) {
                facts::report(&verdict, &common.place, self.errors);
            }
        }
    }

    /// Rejects a struct name that collides with the message's Java class, such as
    /// `FetchRequestData`.
    fn own_name(&self, at: &At, name: &str) {
        let class = match self.message.kind.value {
            Some(MessageKind::Request | MessageKind::Response | MessageKind::Header) => {
                format!("{}Data", self.message.name)
            }
            _ => self.message.name.clone(),
        };
        if name == class {
            self.errors.at(
                at,
                format!(
                    "struct {name} has the same name as the message's class; rename the struct"
                ),
            );
        }
    }

    /// Collects inline struct declarations and reports duplicate names.
    fn collect(&mut self, fields: &'m [Field]) {
        for field in fields {
            let (Some(name), Some(nested)) = (field.ty.nested(), &field.fields) else { continue };
            let at = field.place.of("type");
            self.own_name(&at, name);
            if self.common.contains_key(name) {
                let reason =
                    format!("{name} is already defined in commonStructs; remove `fields` here");
                self.errors.at(&field.place.of("fields"), reason);
            } else if let Some(line) = self.inline.insert(name, at.line) {
                let reason =
                    format!("{name} is already defined on line {line}; move it to commonStructs");
                self.errors.at(&at, reason);
            }
            self.collect(nested);
        }
    }

    fn fields(&self, fields: &[Field], is_message: bool, within_common: bool) {
        self.together(fields);
        let parent = facts::parent(self.message, is_message, fields);
        for field in fields {
            fields::check(&parent, field, self.errors);
            let Some(name) = field.ty.nested() else { continue };
            match &field.fields {
                Some(nested) => {
                    if within_common {
                        let reason = "a common struct cannot declare a struct inline; move the nested struct to commonStructs";
                        self.errors.at(&field.place.of("fields"), reason);
                    }
                    self.fields(nested, false, within_common);
                }
                None if self.common.contains_key(name) => {}
                None => {
                    let reason = match self.inline.get(name) {
                        Some(line) => format!(
                            "{name} is declared inside a field on line {line}, so only that field can use it; move it to commonStructs"
                        ),
                        None => format!(
                            "unknown type {name}; write `fields` for a struct, or add it to commonStructs"
                        ),
                    };
                    self.errors.at(&field.place.of("type"), reason);
                }
            }
        }
    }

    /// Checks that names and tags are distinct.
    fn together(&self, fields: &[Field]) {
        let names = fields.iter().map(|field| field.name.as_str()).enumerate();
        let names = with_few_repeats(names, |(_, name)| snake_case(name));
        let at =
            |i: usize, key: Key| fields.get(i).map(|field| field.place.of(key.name(Syntax::Json)));
        are_distinct(
            names,
            Syntax::Json,
            |_| None,
            |i, text| {
                if let Some(at) = at(i, Key::Name) {
                    self.errors.at(&at, text);
                }
            },
        );
        let declared_tags = fields.iter().enumerate().filter(|(_, field)| field.tag.is_some());
        let declared_tags = declared_tags.map(|(i, field)| (i, field.tag.filter(|tag| *tag >= 0)));
        let declared_tags: Vec<_> = with_few_repeats(declared_tags, |(_, tag)| *tag).collect();
        let name = |i: usize| fields.get(i).map_or("", |field| field.name.as_str());
        let mut free = facts::free_tags(fields);
        let free_tag = |_| free.next().unwrap_or_default();
        let report = |i, verdict: Verdict| {
            if let Some(at) = at(i, verdict.at.key()) {
                self.errors.at(&at, verdict.text);
            }
        };
        if self.errors.is_strict() {
            return tags::of_struct(Syntax::Json, &declared_tags, name, free_tag, report);
        }
        tags::are_distinct(Syntax::Json, &declared_tags, name, free_tag, report);
        if let Some(gap) = tags::first_gap(declared_tags.iter().filter_map(|(_, tag)| *tag))
            && let Some((i, _)) = declared_tags.iter().find(|(_, tag)| *tag > Some(gap))
            && let Some(at) = at(*i, Key::Tag)
        {
            let note = format!(
                "tag {gap} is skipped, which Kafka's generator does not allow; treating the higher tags as private tags"
            );
            self.errors.note(&at, note);
        }
    }
}

/// Filters `items`, keeping the first item with each key and at most 20 duplicates in total.
/// Reporting a duplicate scans all items, so this cap avoids quadratic time.
fn with_few_repeats<T, K: Eq + Hash>(
    items: impl Iterator<Item = T>,
    key: impl Fn(&T) -> K,
) -> impl Iterator<Item = T> {
    let mut seen = HashSet::new();
    let mut repeats = 0..20;
    items.filter(move |item| seen.insert(key(item)) || repeats.next().is_some())
}
