//! Custom topic configs declared by the application.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

use kafka_wire::KafkaString;
use kafka_wire::server::Refused;
use tracing::warn;

use super::kind::trim;
use super::overrides::{Entry, invalid};
use super::table::Resource;
use super::{Configs, check};
use crate::runtime::sync::catch_panic;

/// The maximum number of config names to list in the warning about stored topic configs that are
/// undeclared or invalid.
const MAX_LOGGED_NAMES: usize = 200;

type Check = dyn Fn(&str) -> Result<(), String> + Send + Sync;

#[derive(Clone)]
pub(crate) struct CustomTopicConfig {
    pub(super) name: KafkaString,
    pub(super) default: KafkaString,
    check: Arc<Check>,
}

impl CustomTopicConfig {
    pub(crate) fn new(name: &str, default: &str, check: Arc<Check>) -> Self {
        Self { name: name.into(), default: trim(default).into(), check }
    }

    fn check(&self, value: &str) -> Result<(), Refused> {
        // Any client can choose the value, so a panic must not stop the broker.
        let result = catch_panic(|| (self.check)(value))
            .unwrap_or_else(|_| Err("the config check panicked".into()));
        result.map_err(|reason| invalid(format!("invalid {}: {reason:.1000}", self.name)))
    }
}

impl fmt::Debug for CustomTopicConfig {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}={}", self.name, self.default)
    }
}

impl Configs {
    /// Registers a custom topic config. Must be called during startup.
    pub(crate) fn declare(&mut self, config: &CustomTopicConfig) -> Result<(), Refused> {
        let name = &config.name;
        let is_legal = |byte: u8| byte.is_ascii_alphanumeric() || b"._-".contains(&byte);
        if !(1..=249).contains(&name.len()) || !name.bytes().all(is_legal) {
            let text = format!("invalid topic config {name:?}; write letters, digits, ., _ and -");
            return Err(invalid(text));
        }
        if Resource::Topic.find(name).is_some() || self.declared(name).is_some() {
            return Err(invalid(format!("the topic config {name} already exists")));
        }
        config.check(&config.default)?;
        self.declared.push(config.clone());
        Ok(())
    }

    pub(super) fn declared(&self, name: &str) -> Option<&CustomTopicConfig> {
        self.declared.iter().find(|config| config.name == name)
    }

    /// Validates the name and value of a built-in or custom topic config.
    pub(super) fn check_topic_value(&self, name: &str, entry: &Entry) -> Result<(), Refused> {
        match self.declared(name) {
            Some(config) => config.check(&entry.used),
            None if Resource::Topic.find(name).is_none() => {
                let declared = self.declared.iter().map(|config| config.name.as_str());
                Err(invalid(Resource::Topic.unknown_among(name, declared)))
            }
            None => check::value(Resource::Topic, name, &entry.written),
        }
    }

    /// Warns about stored topic configs that are no longer declared or that fail validation. They
    /// are kept, so that rolling back the application loses nothing.
    pub(crate) fn warn_undeclared(&self) {
        let topics =
            self.dynamic.get(&Resource::Topic).into_iter().flat_map(|by_owner| by_owner.values());
        let stale = topics.flat_map(|overrides| &overrides.0).filter(|(name, entry)| {
            Resource::Topic.find(name).is_none()
                && self.declared(name).is_none_or(|config| config.check(&entry.used).is_err())
        });
        let names: BTreeSet<_> = stale.map(|(name, _)| name.as_str()).collect();
        if !names.is_empty() {
            let configs = Vec::from_iter(names.into_iter().take(MAX_LOGGED_NAMES));
            warn!(?configs, "keeping stored topic configs that are undeclared or invalid");
        }
    }
}
