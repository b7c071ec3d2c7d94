//! The facts about one config.

use super::kind::{Kind, Rule};

/// When and where a config can be set.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Mode {
    /// Only at the start.
    ReadOnly,
    Dynamic,
    /// A client can set it for one node, but not for all.
    PerNode,
    /// Kafka takes it only from clients.
    OnlyDynamic,
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct Definition {
    pub(crate) name: &'static str,
    pub(crate) kind: Kind,
    pub(crate) rule: Rule,
    pub(crate) mode: Mode,
    pub(crate) default: Option<&'static str>,
    /// The broker's configs that give its value; an earlier one wins.
    pub(crate) synonyms: &'static [&'static str],
    is_internal: bool,
}

pub(super) const fn row(
    name: &'static str,
    kind: Kind,
    rule: Rule,
    mode: Mode,
    default: Option<&'static str>,
) -> Definition {
    Definition { name, kind, rule, mode, default, synonyms: &[], is_internal: false }
}

impl Definition {
    pub(super) const fn or(self, synonyms: &'static [&'static str]) -> Self {
        Self { synonyms, ..self }
    }

    pub(super) const fn internal(self) -> Self {
        Self { is_internal: true, ..self }
    }

    /// Whether clients see it although nobody has set it.
    pub(crate) fn is_listed(&self) -> bool {
        !self.is_internal && self.mode != Mode::OnlyDynamic
    }

    /// The value as Kafka shows it after parsing, if it is legal.
    pub(super) fn parse(&self, written: &str) -> Option<String> {
        self.kind.parse(self.rule, written)
    }
}
