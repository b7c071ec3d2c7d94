//! Topic metadata exposed to the application.

use std::fmt;
use std::sync::Arc;

use kafka_wire::KafkaString;
use uuid::Uuid;

use super::topics::Topic;
use crate::configs::{Configs, Values};

/// A snapshot of a topic's id, partition count and configs.
#[derive(Clone, PartialEq, Eq)]
pub struct TopicInfo {
    /// The topic's name.
    pub name: KafkaString,
    /// The topic's id. A topic that is deleted and created again has a new id.
    pub id: Uuid,
    /// The number of partitions. Their indexes are `0..partitions`.
    pub partitions: i32,
    set: Values,
    /// The config defaults, shared by all topics.
    defaults: Arc<Values>,
}

impl TopicInfo {
    pub(crate) fn new(topic: &Topic, configs: &Configs) -> Self {
        Self {
            name: topic.name.clone(),
            id: topic.id,
            partitions: topic.count(),
            set: configs.set_on_topic(&topic.name),
            defaults: Arc::clone(&configs.topic_defaults),
        }
    }

    /// Returns the effective value of a config such as `retention.ms`: the topic's override, or
    /// else the default. Returns `None` if there is no such topic config.
    #[must_use]
    pub fn config(&self, name: &str) -> Option<&str> {
        self.set.get(name).or_else(|| self.defaults.get(name)).map(KafkaString::as_str)
    }

    /// The names and values of the configs that are set on the topic itself, sorted by name.
    pub fn configs(&self) -> impl Iterator<Item = (&str, &str)> {
        self.set.iter().map(|(name, value)| (name.as_str(), value.as_str()))
    }
}

/// Omits the default configs.
impl fmt::Debug for TopicInfo {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("TopicInfo")
            .field("name", &self.name)
            .field("id", &self.id)
            .field("partitions", &self.partitions)
            .field("configs", &self.set)
            .finish_non_exhaustive()
    }
}
