//! The configs that were set on one resource.

use std::collections::{BTreeMap, HashSet};

use kafka_wire::server::Refused;
use kafka_wire::{ErrorCode, KafkaString};

use super::kind::{Kind, trim};
use super::table::Resource;

/// The operations of IncrementalAlterConfigs.
pub(crate) const SET: i8 = 0;
pub(crate) const DELETE: i8 = 1;
const APPEND: i8 = 2;
const SUBTRACT: i8 = 3;

pub(crate) const MIN_IN_SYNC: &str = "min.insync.replicas";

/// The memory of an entry besides its texts.
const ENTRY: usize = 128;

#[derive(Debug, Clone, Default)]
pub(crate) struct Given(pub(super) BTreeMap<KafkaString, Entry>);

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Entry {
    /// What the log stores.
    pub(super) written: KafkaString,
    /// In its normal form, and in milliseconds if it stands for a config that has them.
    pub(super) used: KafkaString,
}

impl Given {
    /// Checks nothing; creating the topic does.
    pub(crate) fn of_topic<'a>(
        configs: impl IntoIterator<Item = (&'a str, &'a str)>,
    ) -> Result<Self, Refused> {
        let mut given = Self::default();
        for (name, value) in configs {
            given.change(Resource::Topic, name, SET, Some(value))?;
        }
        Ok(given)
    }

    /// Sets a config, removes it, or adds values to a list or removes them. `Configs::check` judges the
    /// result.
    pub(crate) fn change(
        &mut self,
        resource: Resource,
        name: &str,
        operation: i8,
        value: Option<&str>,
    ) -> Result<(), Refused> {
        match (operation, value) {
            (DELETE, _) => drop(self.0.remove(name)),
            (SET, Some(value)) => self.set(resource, name, value),
            (APPEND | SUBTRACT, Some(values)) => {
                // Kafka edits no lists of groups or of clients' metrics.
                let has_lists = matches!(resource, Resource::Topic | Resource::Broker);
                let config = resource.find(name).filter(|it| has_lists && it.kind == Kind::List);
                let config = config
                    .ok_or_else(|| invalid(format!("{name:.100} can only be set or deleted")))?;
                let old = self.0.get(name).map_or(config.default, |old| Some(&old.written));
                let new = edited(resource, old.unwrap_or_default(), operation, values);
                self.set(resource, name, &new);
            }
            (SET | APPEND | SUBTRACT, None) => {
                return Err(invalid(format!("{name:.100} needs a value")));
            }
            _ => {
                let text = format!("unknown operation {operation}");
                return Err(Refused::new(ErrorCode::INVALID_REQUEST, text));
            }
        }
        Ok(())
    }

    /// Takes any name and value, so that a log opens whichever rules it was written under. It copies
    /// them, so that a config does not keep the bytes of its request.
    pub(super) fn set(&mut self, resource: Resource, name: &str, written: &str) {
        let normal = resource.find(name).and_then(|config| config.parse(written));
        let used = normal.unwrap_or_else(|| trim(written).into());
        let used = in_milliseconds(name, &used).map_or(used, |time| time.to_string());
        self.0.insert(name.into(), Entry { written: written.into(), used: used.into() });
    }

    /// The configs in which `new` differs from these, with their new values.
    pub(crate) fn changes_to<'a>(
        &'a self,
        new: &'a Self,
    ) -> impl Iterator<Item = (&'a str, Option<&'a KafkaString>)> {
        let removed = self.0.keys().filter(|name| !new.0.contains_key(*name));
        // The log may lack the cluster's first value of this one.
        let set = (new.0.iter())
            .filter(|(name, entry)| self.0.get(*name) != Some(entry) || *name == MIN_IN_SYNC);
        let set = set.map(|(name, entry)| (name.as_str(), Some(&entry.written)));
        removed.map(|name| (name.as_str(), None)).chain(set)
    }

    /// The memory of one config, or 0 if it is not set.
    pub(super) fn bytes_of(&self, name: &str) -> usize {
        self.0.get(name).map_or(0, |it| ENTRY + name.len() + it.written.len() + it.used.len())
    }

    pub(super) fn bytes(&self) -> usize {
        self.0.keys().map(|name| self.bytes_of(name)).sum()
    }
}

fn edited(resource: Resource, list: &str, operation: i8, values: &str) -> String {
    let mut items: Vec<_> = list.split(',').filter(|item| !item.is_empty()).collect();
    // As in Kafka, commas at the end add no empty items.
    let is_all_commas = !values.is_empty() && values.bytes().all(|byte| byte == b',');
    let values = values.trim_end_matches(',').split(',').filter(|_| !is_all_commas);

    if operation == APPEND {
        let mut known: HashSet<_> = items.iter().copied().collect();
        items.extend(values.filter(|value| match resource {
            // Kafka keeps a repeated new value in a broker's list, and then refuses that list.
            Resource::Broker => !known.contains(value),
            _ => known.insert(value),
        }));
    } else {
        let mut unwanted: HashSet<_> = values.collect();
        items.retain(|item| !unwanted.remove(item));
    }
    items.join(",")
}

/// The value of a broker's config that gives a topic a time. Any negative retention means forever.
fn in_milliseconds(name: &str, number: &str) -> Option<i64> {
    let unit = match name {
        "log.retention.hours" | "log.roll.hours" | "log.roll.jitter.hours" => 3_600_000,
        "log.retention.minutes" => 60_000,
        "log.retention.ms" => 1,
        _ => return None,
    };
    Some(number.parse::<i64>().ok()?.saturating_mul(unit).max(-1))
}

pub(super) fn invalid(text: impl Into<KafkaString>) -> Refused {
    Refused::new(ErrorCode::INVALID_CONFIG, text.into())
}
