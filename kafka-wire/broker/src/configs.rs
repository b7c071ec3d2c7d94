//! The configs of topics, brokers and other resources: what is given, and what follows from it.

use std::collections::BTreeMap;
use std::str::FromStr;

use kafka_wire::messages::ConfigRecord;
use kafka_wire::records::{Compression, TimestampType, ValidationOptions};
use kafka_wire::server::Refused;
use kafka_wire::{ErrorCode, KafkaString};

mod kind;
pub(crate) mod offset_reset;
mod table;

use kind::Kind;
pub(crate) use table::Definition;

/// The longest value, in bytes.
const LONGEST: usize = 1000;

/// Kafka's numbers for where a value comes from, besides [`Resource::source`].
const CLUSTER_WIDE: i8 = 3;
const STATIC: i8 = 4;
const DEFAULT: i8 = 5;

/// The operations of IncrementalAlterConfigs.
pub(crate) const SET: i8 = 0;
const DELETE: i8 = 1;
const APPEND: i8 = 2;
const SUBTRACT: i8 = 3;

/// The kinds of things that have configs, with Kafka's numbers.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Resource {
    Topic = 2,
    Broker = 4,
    Logger = 8,
    ClientMetrics = 16,
    Group = 32,
}

/// The configs that were set on one resource.
#[derive(Debug, Clone, Default)]
pub(crate) struct Given(BTreeMap<&'static str, KafkaString>);

/// A value of a config, or of the broker's config that it falls back to.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Value<'a> {
    pub(crate) name: &'static str,
    pub(crate) text: &'a str,
    pub(crate) source: i8,
}

/// What a topic's configs mean for its partitions.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Rules {
    pub(crate) validation: ValidationOptions,
    /// Whether batches are stored with the topic's codec, not the producer's.
    pub(crate) has_codec: bool,
    pub(crate) min_in_sync: usize,
    pub(crate) allows_deletion: bool,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct Configs {
    /// What the cluster was started with, for all nodes (the empty name) and for single ones.
    fixed: BTreeMap<KafkaString, Given>,
    /// What clients have set. The broker with the empty name holds the cluster-wide defaults.
    dynamic: BTreeMap<Resource, BTreeMap<KafkaString, Given>>,
}

static NOTHING: Given = Given(BTreeMap::new());

impl Resource {
    pub(crate) const ALL: [Self; 5] =
        [Self::Topic, Self::Broker, Self::Logger, Self::ClientMetrics, Self::Group];

    pub(crate) fn of(number: i8) -> Result<Self, Refused> {
        let unknown =
            || Refused::new(ErrorCode::INVALID_REQUEST, format!("unknown resource type {number}"));
        Self::ALL.into_iter().find(|resource| *resource as i8 == number).ok_or_else(unknown)
    }

    /// Kafka's number for a value that a client has set on such a resource.
    fn source(self) -> i8 {
        match self {
            Self::Topic => 1,
            Self::Broker => 2,
            Self::Logger => 6,
            Self::ClientMetrics => 7,
            Self::Group => 8,
        }
    }

    fn find(self, name: &str) -> Result<&'static Definition, Refused> {
        let found = self.definitions().iter().find(|config| config.name == name);
        found.ok_or_else(|| invalid(format!("unknown config {name:.100}")))
    }
}

impl Given {
    pub(crate) fn of_topic<'a>(
        configs: impl IntoIterator<Item = (&'a str, &'a str)>,
    ) -> Result<Self, Refused> {
        let mut given = Self::default();
        for (name, value) in configs {
            given.set(Resource::Topic.find(name)?, value)?;
        }
        Ok(given)
    }

    /// Sets a config, removes it, or adds values to a list or removes them.
    pub(crate) fn change(
        &mut self,
        resource: Resource,
        name: &str,
        operation: i8,
        value: Option<&str>,
    ) -> Result<(), Refused> {
        let config = resource.find(name)?;
        let refuse = |text| Err(Refused::new(ErrorCode::INVALID_REQUEST, text));
        match (operation, value) {
            _ if config.is_read_only => {
                refuse(format!("{name} cannot change while the cluster runs"))
            }
            (DELETE, _) => {
                self.0.remove(config.name);
                Ok(())
            }
            (SET, Some(value)) => self.set(config, value),
            (APPEND | SUBTRACT, Some(values))
                if matches!(config.kind, Kind::List(_)) && values.len() <= LONGEST =>
            {
                let old = self.0.get(name).map_or(config.default, |old| old).split(',');
                let mut items: Vec<_> = old.filter(|item| !item.is_empty()).collect();
                for value in values.split(',') {
                    match operation {
                        SUBTRACT => items.retain(|item| *item != value),
                        _ if items.contains(&value) => {}
                        _ => items.push(value),
                    }
                }
                self.set(config, &items.join(","))
            }
            (APPEND | SUBTRACT, Some(_)) => {
                Err(invalid(format!("{name} is not a list, or the value is too long")))
            }
            (SET | APPEND | SUBTRACT, None) => Err(invalid(format!("{name} needs a value"))),
            _ => refuse(format!("unknown operation {operation}")),
        }
    }

    fn set(&mut self, config: &Definition, value: &str) -> Result<(), Refused> {
        let (name, value) = (config.name, value.trim());
        if value.len() > LONGEST || !config.kind.holds(value) {
            return Err(invalid(format!(
                "invalid {name}; write {}, in at most {LONGEST} bytes",
                config.kind
            )));
        }
        self.0.insert(name, value.into());
        Ok(())
    }

    /// The configs in which `new` differs from these, with their new values.
    pub(crate) fn changes_to<'a>(
        &'a self,
        new: &'a Self,
    ) -> impl Iterator<Item = (&'static str, Option<&'a KafkaString>)> {
        let removed = self.0.keys().filter(|name| !new.0.contains_key(*name));
        let set = new.0.iter().filter(|(name, value)| self.0.get(*name) != Some(value));
        removed.map(|name| (*name, None)).chain(set.map(|(name, value)| (*name, Some(value))))
    }

    pub(crate) fn value(&self, name: &'static str, source: i8) -> Option<Value<'_>> {
        self.0.get(name).map(|text| Value { name, text, source })
    }
}

impl Configs {
    /// Sets a broker's config at the start, for the node with this name or for all ("").
    pub(crate) fn fix(&mut self, node: &str, name: &str, value: &str) -> Result<(), Refused> {
        self.fixed.entry(node.into()).or_default().set(Resource::Broker.find(name)?, value)
    }

    pub(crate) fn given(&self, resource: Resource, name: &str) -> &Given {
        self.dynamic.get(&resource).and_then(|all| all.get(name)).unwrap_or(&NOTHING)
    }

    /// Sets or removes a value that has been checked.
    pub(crate) fn apply(&mut self, record: &ConfigRecord) -> Result<(), Refused> {
        let resource = Resource::of(record.resource_type)?;
        let name = resource.find(&record.name)?.name;
        let all = self.dynamic.entry(resource).or_default();
        // Copies, so that a config does not keep the bytes of its request.
        let given = all.entry(record.resource_name.as_str().into()).or_default();
        match &record.value {
            Some(value) => given.0.insert(name, value.as_str().into()),
            None => given.0.remove(name),
        };

        if given.0.is_empty() {
            all.remove(&record.resource_name);
        }
        Ok(())
    }

    /// The resources of one kind on which something is set.
    pub(crate) fn names(&self, resource: Resource) -> Vec<&KafkaString> {
        self.dynamic.get(&resource).map(|all| all.keys().collect()).unwrap_or_default()
    }

    /// All values of a config of a resource that has `given`; the first one counts.
    pub(crate) fn values<'a>(
        &'a self,
        resource: Resource,
        name: &str,
        given: &'a Given,
        config: &Definition,
    ) -> Vec<Value<'a>> {
        let fixed = |node: &str| self.fixed.get(node).unwrap_or(&NOTHING);
        let (node, of_broker) = match resource {
            Resource::Broker => (name, config.name),
            _ => ("", config.of_broker.unwrap_or(config.name)),
        };
        let values = [
            given.value(config.name, resource.source()),
            self.given(Resource::Broker, "").value(of_broker, CLUSTER_WIDE),
            fixed(node).value(of_broker, STATIC).or_else(|| fixed("").value(of_broker, STATIC)),
            Some(Value { name: of_broker, text: config.default, source: DEFAULT }),
        ];
        values.into_iter().flatten().collect()
    }

    /// The cluster-wide default that a client has set for a config.
    pub(crate) fn cluster_wide(&self, config: &Definition) -> Option<Value<'_>> {
        self.given(Resource::Broker, "").value(config.name, CLUSTER_WIDE)
    }

    /// The value of a broker's config for the whole cluster.
    pub(crate) fn text(&self, name: &str) -> &str {
        self.effective(Resource::Broker, &NOTHING, name)
    }

    pub(crate) fn number<N: FromStr + Default>(&self, name: &str) -> N {
        self.text(name).parse().unwrap_or_default()
    }

    /// The value of a group's config.
    pub(crate) fn of_group(&self, group: &str, name: &str) -> &str {
        self.effective(Resource::Group, self.given(Resource::Group, group), name)
    }

    pub(crate) fn is_on(&self, name: &str) -> bool {
        self.text(name).eq_ignore_ascii_case("true")
    }

    pub(crate) fn rules(&self, topic: &Given) -> Rules {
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
            .with_max_batch_size(size("max.message.bytes"));
        let codec = match text("compression.type") {
            "uncompressed" => Some(Compression::NONE),
            codec => Compression::from_name(codec),
        };
        Rules {
            validation: codec.map_or(validation, |codec| validation.with_compression(codec)),
            has_codec: codec.is_some(),
            min_in_sync: size("min.insync.replicas"),
            allows_deletion: text("cleanup.policy") != "compact",
        }
    }

    pub(crate) fn effective<'a>(
        &'a self,
        resource: Resource,
        given: &'a Given,
        name: &str,
    ) -> &'a str {
        let Ok(config) = resource.find(name) else { return "" };
        self.values(resource, "", given, config).first().map_or("", |value| value.text)
    }
}

fn invalid(text: String) -> Refused {
    Refused::new(ErrorCode::INVALID_CONFIG, text)
}
