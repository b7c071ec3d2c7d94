//! Imports the schemas of a release on top of an earlier base release. The generated module defines
//! the messages that changed, and re-exports the rest from the base.

use std::collections::{BTreeSet, HashMap, HashSet};

use kafka_wire::internal::Markers;
use kafka_wire::schemas::{OwnedMessage, OwnedStruct};
use kafka_wire::{MessageKind, evolution, messages};

use crate::import_schema::group::Group;
use crate::import_schema::schema::Message;
use crate::import_schema::write::Style;
use crate::import_schema::{Schemas, logs};

/// The earlier release given with `--base`. Unchanged messages are re-exported from it.
#[derive(Debug)]
pub(crate) struct Base {
    pub(crate) schemas: Schemas,
    /// The path of the module with the base's messages; `None` for the built-in messages.
    pub(crate) module: Option<String>,
}

/// The message files that are re-exported from the base release.
#[derive(Debug)]
pub(crate) struct Inherited<'m> {
    /// The Rust path of the module that contains the base release's messages.
    pub(crate) from: String,
    pub(crate) groups: Vec<Group<'m>>,
}

impl Base {
    /// Finds the message files that are unchanged since the base release, so that they can be
    /// re-exported. Moves them out of `groups`, which lists the files of the `newer` release.
    pub(crate) fn inherit<'m>(
        &self,
        newer: &Schemas,
        groups: &mut Vec<Group<'m>>,
        style: &Style,
    ) -> Inherited<'m> {
        let old = resolved(&self.schemas);
        let new = resolved(newer);
        let of_runtime = format!("{}::messages", style.runtime);
        let from = self.module.clone().unwrap_or_else(|| of_runtime.clone());
        // The base directory may be any release, but the built-in messages are always the same.
        // Headers are never re-exported from them.
        let is_exported = |message: &OwnedMessage| {
            let built_in = messages::schema(message.name()).map(OwnedMessage::from);
            from != of_runtime
                || message.kind == MessageKind::Header
                || built_in.is_some_and(|built_in| is_same(&built_in, message))
        };
        let is_unchanged = |(before, now): (&&Message, &&Message)| {
            let pair = old.get(&before.name).zip(new.get(&now.name));
            logs::of(before) == logs::of(now)
                && pair.is_some_and(|(old, new)| is_same(old, new) && is_exported(new))
        };
        let base = super::group::all(self.schemas.active());
        let base: HashMap<&str, _> =
            base.iter().map(|group| (group.module.as_str(), &group.messages)).collect();
        let is_inherited = |group: &mut Group<'_>| {
            base.get(group.module.as_str()).is_some_and(|before| {
                before.len() == group.messages.len()
                    && before.iter().zip(&group.messages).all(is_unchanged)
            })
        };

        let mut same: Vec<_> = groups.extract_if(.., is_inherited).collect();
        if from.starts_with(&of_runtime) {
            // kafka-wire has the headers at its root.
            same.retain(|group| {
                group.messages.iter().all(|message| message.kind.value != Some(MessageKind::Header))
            });
        }
        Inherited { from, groups: same }
    }

    /// Returns the names of the messages that exist in the base release but not in `newer`.
    pub(crate) fn missing_in(&self, newer: &Schemas) -> Vec<&str> {
        let kept: HashSet<&str> = newer.active().map(|message| message.name.as_str()).collect();
        let names = self.schemas.active().map(|message| message.name.as_str());
        names.filter(|name| !kept.contains(name)).collect()
    }
}

/// Whether two schemas have the same meaning, including an export's markers.
fn is_same(old: &OwnedMessage, new: &OwnedMessage) -> bool {
    evolution::compare(old, new).is_empty() && marked(&old.root) == marked(&new.root)
}

/// Lists the markers inside a struct, with the names of their struct and field.
fn marked(schema: &OwnedStruct) -> BTreeSet<(&str, &str, Markers)> {
    let mut found = BTreeSet::new();
    for field in &schema.fields {
        let (_, markers) = Markers::split(&field.docs);
        if markers != Markers::default() {
            found.insert((&*schema.name, &*field.schema_name, markers));
        }
        found.extend(field.ty.nested().into_iter().flat_map(|nested| marked(nested)));
    }
    found
}

/// Resolves the valid messages and indexes them by name.
fn resolved(schemas: &Schemas) -> HashMap<String, OwnedMessage> {
    schemas.own.messages().into_iter().map(|message| (message.name().to_owned(), message)).collect()
}
