//! Describes configs to clients: their values, sources and synonyms.

use std::collections::BTreeSet;

use kafka_wire::KafkaString;

use super::kind::Kind;
use super::overrides::{ConfigOverrides, Entry};
use super::row::{Definition, Mode};
use super::table::{Resource, of_listener};
use super::{CLUSTER_WIDE, Configs, STATIC};

/// The wire value of the config source for a default value.
const DEFAULT: i8 = 5;

/// A name, value and config source. The value is `None` if it is null or sensitive.
type Synonym = (KafkaString, Option<KafkaString>, i8);

#[derive(Debug, Default)]
pub(crate) struct ConfigDescription {
    pub(crate) name: KafkaString,
    pub(crate) value: Option<KafkaString>,
    pub(crate) source: i8,
    /// The value and its fallbacks, highest precedence first.
    pub(crate) synonyms: Vec<Synonym>,
    /// The wire value of the config type, or 0 for an unknown config.
    pub(crate) kind: i8,
    pub(crate) is_read_only: bool,
    pub(crate) is_sensitive: bool,
}

/// Whether a broker config's value must be hidden. Unknown configs are hidden because they may be
/// plugin passwords.
fn is_sensitive(name: &str) -> bool {
    let config = Resource::Broker.find(name).or_else(|| of_listener(name));
    config.is_none_or(|config| config.kind == Kind::Password)
}

impl Configs {
    /// Describes the configs of the resource named `owner`, sorted by config name. Includes only
    /// the names for which `is_requested` returns `true`.
    pub(crate) fn describe(
        &self,
        resource: Resource,
        owner: &str,
        is_requested: impl Fn(&str) -> bool,
    ) -> Vec<ConfigDescription> {
        let overrides = self.overrides(resource, owner);
        let mut names: BTreeSet<&str> = overrides.0.keys().map(KafkaString::as_str).collect();
        if !owner.is_empty() {
            names.extend(
                resource
                    .definitions()
                    .filter(|config| config.is_listed())
                    .map(|config| config.name),
            );
        }
        if resource == Resource::Topic {
            names.extend(self.declared.iter().map(|config| config.name.as_str()));
        }
        if resource == Resource::Broker && !owner.is_empty() {
            let layers = self.layers(owner).into_iter();
            names.extend(
                layers.flat_map(|(overrides, _)| overrides.0.keys().map(KafkaString::as_str)),
            );
        }

        let names = names.into_iter().filter(|name| is_requested(name));
        let described = names.filter_map(|name| match (resource, resource.find(name)) {
            (Resource::Broker, _) => Some(self.describe_broker(owner, name)),
            (Resource::Topic, None) => Some(self.describe_declared(overrides, name)),
            (_, config) => Some(self.describe_other(resource, overrides, config?)),
        });
        described.collect()
    }

    /// Describes a new topic's configs for a CreateTopics response.
    ///
    /// This differs from DescribeConfigs in two ways. First, values are not normalized. Second, if
    /// a value is inherited from a broker config in hours or minutes, the source of that broker
    /// config is reported.
    pub(crate) fn describe_new(
        &self,
        overrides: &ConfigOverrides,
    ) -> impl Iterator<Item = ConfigDescription> {
        let configs = Resource::Topic.definitions();
        let configs =
            configs.filter(|config| config.is_listed() || overrides.0.contains_key(config.name));
        let kafka_configs = configs.map(|config| {
            let overridden =
                overrides.0.get(config.name).map(|entry| (&entry.written, source(Resource::Topic)));
            let inherited = self.of_node(&self.only_node, config.synonyms).next();
            let inherited = inherited.map(|(name, entry, source)| {
                let is_converted = name.ends_with(".hours") || name.ends_with(".minutes");
                (if is_converted { &entry.used } else { &entry.written }, source)
            });
            let (value, source) = match overridden.or(inherited) {
                Some((value, source)) => (Some(value.clone()), source),
                None => (config.default.map(Into::into), DEFAULT),
            };
            ConfigDescription {
                name: config.name.into(),
                value,
                source,
                ..ConfigDescription::default()
            }
        });
        kafka_configs.chain(
            self.declared.iter().map(|config| self.describe_declared(overrides, &config.name)),
        )
    }

    /// Describes a custom topic config. This also works for a stored config that the application no
    /// longer declares.
    fn describe_declared(&self, overrides: &ConfigOverrides, name: &str) -> ConfigDescription {
        let overridden = overrides.0.get(name).map(|entry| (&entry.used, source(Resource::Topic)));
        let default = self.declared(name).map(|config| (&config.default, DEFAULT));
        let layers = overridden.into_iter().chain(default);
        let synonyms: Vec<Synonym> =
            layers.map(|(value, source)| (name.into(), Some(value.clone()), source)).collect();

        let value = synonyms.first().and_then(|(_, value, _)| value.clone());
        let source = first_source(&synonyms);
        let kind = Kind::Text as i8;
        ConfigDescription {
            name: name.into(),
            value,
            source,
            synonyms,
            kind,
            ..ConfigDescription::default()
        }
    }

    fn describe_broker(&self, node: &str, name: &str) -> ConfigDescription {
        let config = Resource::Broker.find(name);
        let general = of_listener(name);
        let kind = config.or(general).map(|config| config.kind);
        let is_sensitive = is_sensitive(name);

        let mut synonyms = match (config.map(|config| config.synonyms), general) {
            (_, Some(general)) => self.synonyms(node, name, &[name, general.name]),
            (None | Some([]), _) => self.synonyms(node, name, &[name]),
            (Some(names), _) => self.synonyms(node, name, names),
        };
        synonyms.retain(|(.., source)| !node.is_empty() || *source == CLUSTER_WIDE);
        if is_sensitive {
            synonyms.iter_mut().for_each(|(_, value, _)| *value = None);
        }

        // A dynamically set synonym hides the static value.
        let hidden = config.filter(|config| {
            let first = self.of_node(node, config.synonyms).next();
            first.is_some_and(|(other, _, source)| other != name && source != STATIC)
        });
        let written = match hidden {
            Some(config) => config.default.map(Into::into),
            None => synonyms.first().and_then(|(_, value, _)| value.clone()),
        };

        // Kafka normalizes only the configs that a node lists by default.
        let parsed = config.filter(|config| config.is_listed() && !node.is_empty());
        let normal = parsed.zip(written.as_ref()).and_then(|(config, text)| config.parse(text));
        ConfigDescription {
            name: name.into(),
            value: normal.map(Into::into).or(written),
            source: first_source(&synonyms),
            synonyms,
            kind: kind.map_or(0, |kind| kind as i8),
            is_read_only: config.is_none_or(|config| config.mode == Mode::ReadOnly),
            is_sensitive,
        }
    }

    fn describe_other(
        &self,
        resource: Resource,
        overrides: &ConfigOverrides,
        config: &Definition,
    ) -> ConfigDescription {
        let name = config.name;
        let mut synonyms = match config.synonyms.first() {
            Some(first) => self.synonyms(&self.only_node, first, config.synonyms),
            None => Vec::new(),
        };

        let overridden = overrides.0.get(name);
        let value = match self.effective(resource, overrides, name) {
            // Kafka normalizes only the configs that it lists by default.
            _ if !config.is_listed() => overridden.map(|entry| entry.written.clone()),
            "" if config.default.is_none() => {
                synonyms.first().and_then(|synonym| synonym.1.clone())
            }
            value => Some(value.into()),
        };
        if resource == Resource::Group && config.synonyms.is_empty() {
            synonyms.push((name.into(), config.default.map(Into::into), DEFAULT));
        }
        if overridden.is_some() {
            synonyms.insert(0, (name.into(), value.clone(), source(resource)));
        }

        let source = first_source(&synonyms);
        let kind = config.kind as i8;
        ConfigDescription {
            name: name.into(),
            value,
            source,
            synonyms,
            kind,
            ..ConfigDescription::default()
        }
    }

    /// Builds the synonym list for the config `name`. The list has the values that the node sets
    /// explicitly for any of `names`, in precedence order, followed by the defaults of `names`. It
    /// starts at the first entry for `name`; earlier entries are omitted.
    fn synonyms(&self, node: &str, name: &str, names: &[&str]) -> Vec<Synonym> {
        let set = self.of_node(node, names).map(|(name, Entry { written, .. }, source)| {
            (KafkaString::from(name), Some(written.clone()), source)
        });
        let configs = names.iter().filter_map(|name| Resource::Broker.find(name));
        let defaults = configs
            .filter(|config| config.mode != Mode::OnlyDynamic)
            .filter_map(|config| Some((config.name.into(), Some(config.default?.into()), DEFAULT)));

        let mut synonyms: Vec<_> =
            set.chain(defaults).skip_while(|(synonym, ..)| synonym != name).collect();
        // A per-node setting overrides the setting for all nodes.
        synonyms.dedup_by(|(name, _, source), (other, _, other_source)| {
            name == other && source == other_source
        });
        synonyms
    }
}

fn first_source(synonyms: &[Synonym]) -> i8 {
    synonyms.first().map_or(DEFAULT, |(.., source)| *source)
}

/// Returns the wire value of the config source for a dynamic config on this resource type.
fn source(resource: Resource) -> i8 {
    match resource {
        Resource::Topic => 1,
        Resource::Broker => super::PER_NODE,
        Resource::Logger => 6,
        Resource::ClientMetrics => 7,
        Resource::Group => 8,
    }
}
