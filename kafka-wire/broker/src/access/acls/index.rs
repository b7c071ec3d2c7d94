//! An index for looking up ACLs by resource and principal without a full scan.

use std::collections::BTreeMap;

use kafka_wire::KafkaString;
use uuid::Uuid;

use super::hosts::Hosts;

/// What an ACL allows or denies.
#[derive(Debug, Clone)]
pub(super) struct AclRule {
    pub(super) hosts: Hosts,
    pub(super) operation: i8,
    pub(super) is_allowed: bool,
}

/// The rules for one resource name, keyed by principal and ACL id.
pub(super) type Principals = BTreeMap<KafkaString, BTreeMap<Uuid, AclRule>>;

/// The ACLs for one resource type and pattern type.
#[derive(Debug, Clone, Default)]
pub(crate) struct Index {
    names: BTreeMap<KafkaString, Principals>,
    /// Counts the rules by the length of their resource name, so that a prefix lookup tries only
    /// the lengths that are in use.
    lengths: BTreeMap<usize, usize>,
}

impl Index {
    pub(super) fn insert(
        &mut self,
        name: KafkaString,
        principal: KafkaString,
        id: Uuid,
        rule: AclRule,
    ) {
        *self.lengths.entry(name.len()).or_default() += 1;
        self.names.entry(name).or_default().entry(principal).or_default().insert(id, rule);
    }

    pub(super) fn remove(&mut self, name: &str, principal: &str, id: Uuid) {
        let Some(principals) = self.names.get_mut(name) else { return };
        if principals
            .get_mut(principal)
            .is_some_and(|rules| rules.remove(&id).is_some() && rules.is_empty())
        {
            principals.remove(principal);
        }
        if principals.is_empty() {
            self.names.remove(name);
        }

        match self.lengths.get_mut(&name.len()) {
            Some(count) if *count > 1 => *count -= 1,
            _ => drop(self.lengths.remove(&name.len())),
        }
    }

    pub(super) fn get(&self, name: &str) -> Option<&Principals> {
        self.names.get(name)
    }

    /// The rules for every prefix of `name`.
    pub(super) fn prefixes_of(&self, name: &str) -> impl Iterator<Item = &Principals> {
        self.lengths.range(..=name.len()).filter_map(|(length, _)| self.get(name.get(..*length)?))
    }
}
