//! The definition of one config.

use super::kind::{Kind, Rule};

/// When and where a config can be set.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Mode {
    /// Can be set only at startup.
    ReadOnly,
    Dynamic,
    /// Can be set dynamically per node, but not cluster-wide.
    PerNode,
    /// Kafka accepts the config only dynamically, not at startup.
    OnlyDynamic,
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct Definition {
    pub(crate) name: &'static str,
    pub(crate) kind: Kind,
    pub(crate) rule: Rule,
    pub(crate) mode: Mode,
    pub(crate) default: Option<&'static str>,
    /// The broker configs that can supply this config's value, highest precedence first.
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

    /// Whether DescribeConfigs lists this config even when it is not set.
    pub(crate) fn is_listed(&self) -> bool {
        !self.is_internal && self.mode != Mode::OnlyDynamic
    }

    /// Normalizes a value as Kafka does. Returns `None` if it is invalid.
    pub(super) fn parse(&self, written: &str) -> Option<String> {
        self.kind.parse(self.rule, written)
    }
}
