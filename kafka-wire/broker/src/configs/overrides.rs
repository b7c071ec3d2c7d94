//! The configs explicitly set on one resource.

use std::collections::{BTreeMap, HashSet};

use kafka_wire::server::Refused;
use kafka_wire::{ErrorCode, KafkaString};

use super::kind::{Kind, trim};
use super::table::Resource;

/// The IncrementalAlterConfigs operation that sets a value.
pub(crate) const SET: i8 = 0;
pub(crate) const DELETE: i8 = 1;
const APPEND: i8 = 2;
const SUBTRACT: i8 = 3;

pub(crate) const MIN_IN_SYNC: &str = "min.insync.replicas";

/// The memory used by one stored config in addition to its name and value, in bytes.
const ENTRY_OVERHEAD: usize = 128;

#[derive(Debug, Clone, Default)]
pub(crate) struct ConfigOverrides(pub(super) BTreeMap<KafkaString, Entry>);

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Entry {
    /// The raw value, as stored in the metadata log.
    pub(super) written: KafkaString,
    /// The normalized value. For a config in hours or minutes, such as `log.retention.hours`, the
    /// value is converted to milliseconds.
    pub(super) used: KafkaString,
}

impl ConfigOverrides {
    /// Collects topic configs. They are validated later, when the topic is created.
    pub(crate) fn of_topic<'a>(
        configs: impl IntoIterator<Item = (&'a str, &'a str)>,
    ) -> Result<Self, Refused> {
        let mut overrides = Self::default();
        for (name, value) in configs {
            overrides.change(Resource::Topic, name, SET, Some(value))?;
        }
        Ok(overrides)
    }

    /// Applies a set, delete, append or subtract operation. `Configs::check` validates the result.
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
                // Kafka does not support append or subtract for group and client metrics configs.
                let has_lists = matches!(resource, Resource::Topic | Resource::Broker);
                let config =
                    resource.find(name).filter(|config| has_lists && config.kind == Kind::List);
                let config = config.ok_or_else(|| {
                    invalid(format!(
                        "cannot append to or subtract from {name:.100}; it can only be set or \
                         deleted"
                    ))
                })?;
                let old = self.0.get(name).map_or(config.default, |old| Some(&old.written));
                let new = edited(resource, old.unwrap_or_default(), operation, values);
                self.set(resource, name, &new);
            }
            (SET | APPEND | SUBTRACT, None) => {
                return Err(invalid(format!("{name:.100} needs a value")));
            }
            _ => {
                let text = format!("unknown config operation {operation}");
                return Err(Refused::new(ErrorCode::INVALID_REQUEST, text));
            }
        }
        Ok(())
    }

    /// Sets a config without validation, so that logs written under other rules still load. The
    /// strings are copied to avoid retaining the request buffer.
    pub(super) fn set(&mut self, resource: Resource, name: &str, written: &str) {
        let normal = resource.find(name).and_then(|config| config.parse(written));
        let used = normal.unwrap_or_else(|| trim(written).into());
        let used = in_milliseconds(name, &used).map_or(used, |time| time.to_string());
        self.0.insert(name.into(), Entry { written: written.into(), used: used.into() });
    }

    /// Returns the changes that turn `self` into `new`, as pairs of config name and new value. The
    /// value is `None` for a removed config.
    pub(crate) fn changes_to<'a>(
        &'a self,
        new: &'a Self,
    ) -> impl Iterator<Item = (&'a str, Option<&'a KafkaString>)> {
        let removed = self.0.keys().filter(|name| !new.0.contains_key(*name));
        // Always include `min.insync.replicas`, because its initial value may not be in the log.
        let set = (new.0.iter())
            .filter(|(name, entry)| self.0.get(*name) != Some(entry) || *name == MIN_IN_SYNC);
        let set = set.map(|(name, entry)| (name.as_str(), Some(&entry.written)));
        removed.map(|name| (name.as_str(), None)).chain(set)
    }

    /// The memory used by one config, or 0 if it is not set.
    pub(super) fn bytes_of(&self, name: &str) -> usize {
        self.0
            .get(name)
            .map_or(0, |entry| ENTRY_OVERHEAD + name.len() + entry.written.len() + entry.used.len())
    }

    pub(super) fn bytes(&self) -> usize {
        self.0.keys().map(|name| self.bytes_of(name)).sum()
    }
}

fn edited(resource: Resource, list: &str, operation: i8, values: &str) -> String {
    let mut items: Vec<_> = list.split(',').filter(|item| !item.is_empty()).collect();
    // As in Kafka, trailing commas do not add empty items.
    let is_all_commas = !values.is_empty() && values.bytes().all(|byte| byte == b',');
    let values = values.trim_end_matches(',').split(',').filter(|_| !is_all_commas);

    if operation == APPEND {
        let mut seen: HashSet<_> = items.iter().copied().collect();
        items.extend(values.filter(|value| match resource {
            // For broker configs, Kafka keeps duplicates among the appended values and then rejects
            // the list.
            Resource::Broker => !seen.contains(value),
            _ => seen.insert(value),
        }));
    } else {
        let mut unwanted: HashSet<_> = values.collect();
        items.retain(|item| !unwanted.remove(item));
    }
    items.join(",")
}

/// Converts a broker-level retention or roll time to milliseconds. Any negative retention means
/// forever.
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
