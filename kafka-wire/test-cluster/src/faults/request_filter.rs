//! A fault's request filters, and diagnostics for filters that cannot match.

use std::fmt;

use kafka_wire::{ApiKey, KafkaString};

use super::names::{Fields, Kind, Names};
use crate::cluster_state::ClusterState;
use crate::transcript::api_name;

#[derive(Debug, Default)]
pub(super) struct RequestFilter {
    pub(super) api: Option<ApiKey>,
    pub(super) node: Option<i32>,
    pub(super) topic: Option<KafkaString>,
    pub(super) partition: Option<i32>,
    pub(super) group: Option<KafkaString>,
    pub(super) transactional_id: Option<KafkaString>,
}

impl RequestFilter {
    /// Whether a request with API key `key`, sent to node `id`, matches the filter. `names` is
    /// expensive, so it is called only if the API and the node match.
    pub(super) fn selects<'a>(&self, key: ApiKey, id: i32, names: impl Fn() -> &'a Names) -> bool {
        let Self { api, node, topic, partition, group, transactional_id } = self;
        let is_partition = |index: i32, (topic_name, partition_index): &(KafkaString, i64)| {
            *partition_index == i64::from(index)
                && topic.as_ref().is_none_or(|topic| topic == topic_name)
        };

        api.is_none_or(|api| api == key)
            && node.is_none_or(|node| node == id)
            && topic.as_ref().is_none_or(|topic| names().topics.contains(topic))
            && partition.is_none_or(|index| {
                names().partitions.iter().any(|entry| is_partition(index, entry))
            })
            && group.as_ref().is_none_or(|group| names().groups.contains(group))
            && transactional_id.as_ref().is_none_or(|id| names().transactional_ids.contains(id))
    }

    /// Returns the reason if these filters can never match a request.
    pub(super) fn why_never_matches(&self, cluster_state: &ClusterState) -> Option<String> {
        if let Some(Err(unknown)) = self.node.map(|node| cluster_state.check_node(node)) {
            return Some(unknown);
        }
        if let Some(index @ ..0) = self.partition {
            return Some(format!("there is no partition {index}; the first is 0"));
        }

        let key = self.api?;
        let Some(api) = cluster_state.apis.iter().find(|api| api.api_key == key) else {
            return Some(format!("the cluster does not serve {}", api_name(key)));
        };
        let selectors = [
            (self.topic.is_some(), Kind::Topic, "topic"),
            (self.partition.is_some(), Kind::Partition, "partition"),
            (self.group.is_some(), Kind::Group, "group"),
            (self.transactional_id.is_some(), Kind::TransactionalId, "transactional id"),
        ];
        let versions = api.versions.min()..=api.versions.max();
        let fields = Vec::from_iter(versions.map(|version| Fields::of(api.schema, version)));
        let is_missing = |(is_set, kind, _): &(bool, Kind, &str)| {
            *is_set && !fields.iter().any(|fields| fields.have(*kind))
        };
        let (.., name) = selectors.into_iter().find(is_missing)?;
        Some(format!("a {} request names no {name}", api_name(key)))
    }

    /// Returns a message if the filter names a topic or partition that does not exist yet.
    pub(super) fn missing(&self, cluster_state: &ClusterState) -> Option<String> {
        let topic = self.topic.as_ref()?;
        if cluster_state.controls.leader(topic, 0).is_err() {
            return Some(format!("there is no topic {topic}"));
        }
        let index =
            self.partition.filter(|index| cluster_state.controls.leader(topic, *index).is_err())?;
        Some(format!("{topic} has no partition {index}"))
    }
}

impl fmt::Display for RequestFilter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.api.map_or_else(|| "any request".into(), api_name))?;
        let selectors = [
            ("node", self.node.map(|node| node.to_string())),
            ("topic", self.topic.as_deref().map(Into::into)),
            ("partition", self.partition.map(|index| index.to_string())),
            ("group", self.group.as_deref().map(Into::into)),
            ("transactional_id", self.transactional_id.as_deref().map(Into::into)),
        ];
        let mut present = selectors.into_iter().filter_map(|(name, value)| Some((name, value?)));
        present.try_for_each(|(name, value)| write!(f, " {name}={value}"))
    }
}
