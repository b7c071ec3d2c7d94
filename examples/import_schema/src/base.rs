//! A release over a base: its module defines what changed, and re-exports the rest.

use std::collections::{HashMap, HashSet};

use kafka_wire::MessageKind;

use crate::Schemas;
use crate::docs::Docs;
use crate::group::Group;
use crate::write::{self, Style};

/// The earlier release.
#[derive(Debug)]
pub(crate) struct Base {
    pub(crate) schemas: Schemas,
    /// The path of the module with its messages, if not the catalogue.
    pub(crate) module: Option<String>,
}

/// The files that a module takes from the base.
#[derive(Debug)]
pub(crate) struct Inherited<'m> {
    /// The path of the base's module.
    pub(crate) from: String,
    pub(crate) groups: Vec<Group<'m>>,
}

impl Base {
    /// Moves the groups whose Rust is the same as in the base out of `groups`.
    pub(crate) fn inherit<'m>(&self, groups: &mut Vec<Group<'m>>, style: &Style) -> Inherited<'m> {
        let bare = Style { about: false, ..style.clone() };
        let rust = |group: &Group<'_>| write::file(group, &bare, &Docs::default());
        let base = crate::group::all(self.schemas.living());
        let base: HashMap<&str, _> = base.iter().map(|it| (it.module.as_str(), rust(it))).collect();
        let is_same = |group: &mut Group<'_>| base.get(group.module.as_str()) == Some(&rust(group));
        let mut same: Vec<_> = groups.extract_if(.., is_same).collect();
        let of_runtime = format!("{}::messages", style.runtime);
        let from = self.module.clone().unwrap_or_else(|| of_runtime.clone());
        if from.starts_with(&of_runtime) {
            // kafka-wire has the headers at its root.
            same.retain(|it| {
                it.messages.iter().all(|it| it.kind.value != Some(MessageKind::Header))
            });
        }
        Inherited { from, groups: same }
    }

    /// The names of the base's messages that `newer` lacks.
    pub(crate) fn missing_in(&self, newer: &Schemas) -> Vec<&str> {
        let kept: HashSet<&str> = newer.living().map(|message| message.name.as_str()).collect();
        let names = self.schemas.living().map(|message| message.name.as_str());
        names.filter(|name| !kept.contains(name)).collect()
    }
}
