//! Effective topic config values, as exposed to the application.

use std::collections::BTreeMap;
use std::sync::Arc;

use kafka_wire::KafkaString;

use super::table::Resource;
use super::{Configs, NO_OVERRIDES};

/// Normalized config values, by name.
pub(crate) type Values = BTreeMap<KafkaString, KafkaString>;

impl Configs {
    /// Returns the normalized values of the configs that are explicitly set on a topic.
    pub(crate) fn set_on_topic(&self, topic: &str) -> Values {
        let overrides = self.overrides(Resource::Topic, topic).0.iter();
        overrides.map(|(name, entry)| (name.clone(), entry.used.clone())).collect()
    }

    /// Recomputes the effective topic config defaults.
    pub(super) fn update_topic_defaults(&mut self) {
        let names = Resource::Topic
            .definitions()
            .filter(|config| config.is_listed())
            .map(|config| config.name);
        let value = |name| self.effective(Resource::Topic, &NO_OVERRIDES, name).into();
        let declared =
            self.declared.iter().map(|config| (config.name.clone(), config.default.clone()));
        let defaults = names.map(|name| (name.into(), value(name))).chain(declared);
        self.topic_defaults = Arc::new(defaults.collect());
    }
}
