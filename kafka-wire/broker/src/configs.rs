//! Configs of topics, brokers and other resources: explicitly set values and effective values.

use std::collections::BTreeMap;
use std::str::FromStr;
use std::sync::Arc;

use kafka_wire::KafkaString;
use kafka_wire::messages::ConfigRecord;
use kafka_wire::records::{Compression, TimestampType, ValidationOptions};
use kafka_wire::server::Refused;

mod check;
mod declared;
mod describe;
mod effect;
pub(crate) mod features;
mod kafka;
mod kind;
mod limits;
pub(crate) mod offset_reset;
mod overrides;
mod row;
pub(crate) mod safeguards;
mod security;
mod table;
mod values;

pub(crate) use declared::CustomTopicConfig;
pub(crate) use describe::ConfigDescription;
pub(crate) use effect::has_effect;
pub(crate) use limits::set_limit;
use overrides::Entry;
pub(crate) use overrides::{ConfigOverrides, DELETE, MIN_IN_SYNC, SET};
pub(crate) use table::Resource;
pub(crate) use values::Values;

/// The wire value of the config source for a dynamic per-node broker config.
const PER_NODE: i8 = 2;
/// The wire value of the config source for a dynamic cluster-wide broker config.
const CLUSTER_WIDE: i8 = 3;
/// The wire value of the config source for a static broker config.
const STATIC: i8 = 4;

/// The per-partition rules derived from a topic's configs.
#[derive(Debug, Clone, Copy)]
pub(crate) struct TopicRules {
    pub(crate) validation: ValidationOptions,
    /// Whether batches are stored with the topic's codec, not the producer's.
    pub(crate) has_codec: bool,
    pub(crate) min_in_sync: usize,
    pub(crate) allows_deletion: bool,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct Configs {
    /// The static configs from startup, keyed by node id. The entry with an empty key applies to
    /// all nodes.
    fixed: BTreeMap<KafkaString, ConfigOverrides>,
    /// Dynamic configs set by clients, by resource type and name. Cluster-wide defaults are stored
    /// under an empty broker name.
    dynamic: BTreeMap<Resource, BTreeMap<KafkaString, ConfigOverrides>>,
    /// The memory used by `dynamic`.
    bytes: usize,
    /// The id of the cluster's only node, whose per-node configs take effect. Empty if the cluster
    /// has several nodes.
    only_node: KafkaString,
    /// A copy of `Tuning::emulates_kafka`, because config lookups have no access to the storage.
    pub(crate) emulates_kafka: bool,
    /// Custom topic configs declared by the application.
    declared: Vec<CustomTopicConfig>,
    /// The effective default of each topic config.
    pub(crate) topic_defaults: Arc<Values>,
}

/// Returns an error message if `name` is not a recognized static broker config.
pub(crate) fn unknown(name: &str) -> Option<String> {
    let is_known = table::is_foreign(name) || Resource::Broker.find(name).is_some();
    (!is_known).then(|| Resource::Broker.unknown(name))
}

static NO_OVERRIDES: ConfigOverrides = ConfigOverrides(BTreeMap::new());

impl Configs {
    /// Validates and sets a static broker config for `node`, or for all nodes if `node` is empty.
    pub(crate) fn set_static(
        &mut self,
        node: &str,
        name: &str,
        value: &str,
    ) -> Result<(), Refused> {
        if !table::is_foreign(name) {
            check::value(Resource::Broker, name, value)?;
        }
        self.set_static_unchecked(node, name, value);
        Ok(())
    }

    pub(crate) fn set_static_unchecked(&mut self, node: &str, name: &str, value: &str) {
        self.fixed.entry(node.into()).or_default().set(Resource::Broker, name, value);
    }

    /// Completes the setup after all static configs are set. This also creates a cluster-wide
    /// default for `min.insync.replicas`, as Kafka does for a new cluster.
    pub(crate) fn start(&mut self, only_node: Option<i32>) {
        self.only_node = only_node.map_or_default(|id| id.to_string().into());
        let value = self.text(MIN_IN_SYNC).to_owned();
        self.put(Resource::Broker, "", MIN_IN_SYNC, Some(&value));
    }

    pub(crate) fn overrides(&self, resource: Resource, name: &str) -> &ConfigOverrides {
        self.dynamic.get(&resource).and_then(|by_owner| by_owner.get(name)).unwrap_or(&NO_OVERRIDES)
    }

    /// Applies a config record, which sets or removes one dynamic config. The value must already be
    /// validated.
    pub(crate) fn apply(&mut self, record: &ConfigRecord) -> Result<(), Refused> {
        let resource = Resource::of(record.resource_type)?;
        self.put(resource, &record.resource_name, &record.name, record.value.as_deref());
        Ok(())
    }

    fn put(&mut self, resource: Resource, owner: &str, name: &str, value: Option<&str>) {
        let by_owner = self.dynamic.entry(resource).or_default();
        let overrides = by_owner.entry(owner.into()).or_default();
        self.bytes -= overrides.bytes_of(name);
        match value {
            Some(value) => overrides.set(resource, name, value),
            None => drop(overrides.0.remove(name)),
        }
        self.bytes += overrides.bytes_of(name);

        if overrides.0.is_empty() {
            by_owner.remove(owner);
        }
        if resource == Resource::Broker {
            self.update_topic_defaults();
        }
    }

    /// The names of the resources of this type that have dynamic configs.
    pub(crate) fn names(&self, resource: Resource) -> Vec<&KafkaString> {
        self.dynamic.get(&resource).map_or_default(|by_owner| by_owner.keys().collect())
    }

    /// Returns each set of configs that applies to a node, paired with its config source. The set
    /// with the highest precedence comes first.
    fn layers(&self, node: &str) -> [(&ConfigOverrides, i8); 4] {
        let fixed = |node| self.fixed.get(node).unwrap_or(&NO_OVERRIDES);
        let (dynamic, node_static) = match node {
            "" => (&NO_OVERRIDES, &NO_OVERRIDES),
            _ => (self.overrides(Resource::Broker, node), fixed(node)),
        };
        let cluster_wide = self.overrides(Resource::Broker, "");
        [
            (dynamic, PER_NODE),
            (cluster_wide, CLUSTER_WIDE),
            (node_static, STATIC),
            (fixed(""), STATIC),
        ]
    }

    /// Looks up the broker configs `names` for a node. Returns the name, value and source of every
    /// explicit setting, highest precedence first.
    fn of_node<'a, 'n>(
        &'a self,
        node: &str,
        names: &'n [&'n str],
    ) -> impl Iterator<Item = (&'a str, &'a Entry, i8)> + use<'a, 'n> {
        self.layers(node).into_iter().flat_map(move |(overrides, source)| {
            let found = names.iter().filter_map(|name| overrides.0.get_key_value(*name));
            let found = found.filter(move |(name, _)| source == STATIC || !self.is_locked(name));
            found.map(move |(name, entry)| (name.as_str(), entry, source))
        })
    }

    /// The cluster's value for a broker config, if it is explicitly set.
    pub(crate) fn if_set<N: FromStr>(&self, name: &str) -> Option<N> {
        self.of_node(&self.only_node, &[name]).next()?.1.used.parse().ok()
    }

    /// A node's value for a broker config, if it is explicitly set.
    pub(crate) fn set_on(&self, node: &str, name: &str) -> Option<KafkaString> {
        self.of_node(node, &[name]).next().map(|(_, entry, _)| entry.used.clone())
    }

    /// The cluster's effective value for a broker config.
    pub(crate) fn text(&self, name: &str) -> &str {
        self.effective(Resource::Broker, &NO_OVERRIDES, name)
    }

    pub(crate) fn number<N: FromStr + Default>(&self, name: &str) -> N {
        self.text(name).parse().unwrap_or_default()
    }

    pub(crate) fn is_on(&self, name: &str) -> bool {
        self.text(name).eq_ignore_ascii_case("true")
    }

    pub(crate) fn rules(&self, topic: &ConfigOverrides) -> TopicRules {
        let text = |name| self.effective(Resource::Topic, topic, name);
        let size = |name| text(name).parse().unwrap_or(usize::MAX);
        let time = |name| text(name).parse().unwrap_or(i64::MAX);
        let validation = ValidationOptions::new()
            .with_zero_base_offset(true)
            .with_timestamp_type(
                TimestampType::from_name(text("message.timestamp.type")).unwrap_or_default(),
            )
            .with_timestamp_before_max(time("message.timestamp.before.max.ms"))
            .with_timestamp_after_max(time("message.timestamp.after.max.ms"))
            .with_compacted(text("cleanup.policy").contains("compact"))
            .with_max_batch_size(size("max.message.bytes"))
            .with_max_record_size(size("max.decompressed.message.bytes"));
        let codec = match text("compression.type") {
            "uncompressed" => Some(Compression::NONE),
            codec => Compression::from_name(codec),
        };
        TopicRules {
            validation: codec.map_or(validation, |codec| validation.with_compression(codec)),
            has_codec: codec.is_some(),
            min_in_sync: size("min.insync.replicas"),
            allows_deletion: text("cleanup.policy") != "compact",
        }
    }

    /// Whether a topic config is explicitly set, either on the topic or through a broker synonym.
    pub(crate) fn is_set_for_topic(&self, topic: &str, name: &str) -> bool {
        let synonyms = Resource::Topic.find(name).map_or(&[][..], |config| config.synonyms);
        self.overrides(Resource::Topic, topic).0.contains_key(name)
            || self.of_node(&self.only_node, synonyms).next().is_some()
    }

    /// The effective value of a group config.
    pub(crate) fn of_group(&self, group: &str, name: &str) -> &str {
        self.effective(Resource::Group, self.overrides(Resource::Group, group), name)
    }

    /// Returns the normalized value of the config `name` from `overrides`, falling back to its
    /// broker synonyms and then its default. Returns an empty string for a null value.
    pub(crate) fn effective<'a>(
        &'a self,
        resource: Resource,
        overrides: &'a ConfigOverrides,
        name: &str,
    ) -> &'a str {
        let Some(config) = resource.find(name) else { return "" };
        let synonyms = match config.synonyms {
            [] if resource == Resource::Broker => &[config.name],
            synonyms => synonyms,
        };
        let inherited =
            || self.of_node(&self.only_node, synonyms).next().map(|(_, value, _)| value);
        let set = overrides.0.get(name).or_else(inherited);
        set.map(|entry| entry.used.as_str()).or(config.default).unwrap_or_default()
    }
}
