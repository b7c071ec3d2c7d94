//! Config resource types and their config definitions.

use kafka_wire::ErrorCode;
use kafka_wire::server::Refused;

use super::kafka;
use super::kind::Kind::{Boolean, Int, List, Long, Text};
use super::kind::MAX;
use super::kind::Rule::{self, Any, In, OneOf, SetOf};
use super::row::Mode::{Dynamic, ReadOnly};
use super::row::{Definition, row};

/// A config resource type. The discriminants are the wire values.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Resource {
    Topic = 2,
    Broker = 4,
    Logger = 8,
    ClientMetrics = 16,
    Group = 32,
}

const INTERNAL_PARTITIONS: Rule = In(&[(1, 10_000)]);

/// Broker config definitions that extend or replace Kafka's, sorted by name. They supply this
/// broker's defaults, and range checks that Kafka performs outside its config table.
#[rustfmt::skip]
static BROKER_OVERRIDES: &[Definition] = &[
    row("allow.everyone.if.no.acl.found", Boolean, Any, ReadOnly, Some("false")).internal(),
    row("auto.leader.rebalance.enable", Boolean, Any, ReadOnly, Some("false")),
    row("default.replication.factor", Int, In(&[(1, MAX)]), ReadOnly, Some("1")),
    row("log.cleaner.dedupe.buffer.size", Long, In(&[(1, MAX)]), Dynamic, Some("134217728")),
    row("log.dirs", List, Any, ReadOnly, Some("/memory")),
    row("offsets.topic.num.partitions", Int, INTERNAL_PARTITIONS, ReadOnly, Some("50")),
    row("process.roles", List, SetOf(&["broker", "controller"]), ReadOnly, Some("broker,controller")),
    row("share.coordinator.state.topic.num.partitions", Int, INTERNAL_PARTITIONS, ReadOnly, Some("50")),
    row("super.users", Text, Any, ReadOnly, None).internal(),
    row("transaction.state.log.num.partitions", Int, INTERNAL_PARTITIONS, ReadOnly, Some("50")),
    row("transaction.version", Int, In(&[(0, 2)]), ReadOnly, Some("2")).internal(),
];

const LEVELS: &[&str] = &["FATAL", "ERROR", "WARN", "INFO", "DEBUG", "TRACE"];
static LOGGER: &[Definition] = &[row("root", Text, OneOf(LEVELS), Dynamic, Some("INFO"))];

/// The prefix of per-listener configs.
pub(super) const LISTENER: &str = "listener.name.";

/// Name prefixes of the configs that are accepted at startup without validation. These configs
/// belong to a listener, a plugin or an older Kafka version.
const UNCHECKED_PREFIXES: [&str; 6] = [
    "config.providers.",
    "group.share.enable",
    "inter.broker.protocol.version",
    LISTENER,
    "log.message.format.version",
    "zookeeper.",
];

impl Resource {
    pub(crate) const ALL: [Self; 5] =
        [Self::Topic, Self::Broker, Self::Logger, Self::ClientMetrics, Self::Group];

    pub(crate) fn of(number: i8) -> Result<Self, Refused> {
        let unknown =
            || Refused::new(ErrorCode::INVALID_REQUEST, format!("unknown resource type {number}"));
        Self::ALL.into_iter().find(|resource| *resource as i8 == number).ok_or_else(unknown)
    }

    /// The config definitions for this resource type.
    pub(super) fn definitions(self) -> impl Iterator<Item = &'static Definition> {
        let (custom_configs, kafka_configs) = self.tables();
        custom_configs.iter().chain(
            kafka_configs
                .iter()
                .filter(move |config| search(custom_configs, config.name).is_none()),
        )
    }

    pub(super) fn find(self, name: &str) -> Option<&'static Definition> {
        let (custom_configs, kafka_configs) = self.tables();
        search(custom_configs, name).or_else(|| search(kafka_configs, name))
    }

    /// Builds the error message for an unknown config, suggesting the closest known name.
    pub(super) fn unknown(self, name: &str) -> String {
        self.unknown_among(name, [].into_iter())
    }

    /// Builds the error message for an unknown config. The suggested name can be a built-in config
    /// or one of the names in `extra_names`.
    pub(super) fn unknown_among<'a>(
        self,
        name: &str,
        extra_names: impl Iterator<Item = &'a str>,
    ) -> String {
        let name = format!("{name:.100}");
        let normalized = name.to_lowercase().replace(['_', '-'], ".");
        let known = self.definitions().map(|config| -> &'a str { config.name }).chain(extra_names);
        let distances = known.map(|known| (strsim::levenshtein(&normalized, known), known));
        match distances.min().filter(|(distance, _)| *distance <= name.len() / 2) {
            Some((_, nearest)) => format!("unknown config {name}; the nearest is {nearest}"),
            None => format!("unknown config {name}"),
        }
    }

    fn tables(self) -> (&'static [Definition], &'static [Definition]) {
        match self {
            Self::Topic => (&[], kafka::TOPIC),
            Self::Broker => (BROKER_OVERRIDES, kafka::BROKER),
            Self::Logger => (LOGGER, &[]),
            Self::ClientMetrics => (&[], kafka::CLIENT_METRICS),
            Self::Group => (&[], kafka::GROUP),
        }
    }
}

/// Whether this name is allowed in `server.properties` despite having no definition.
pub(super) fn is_foreign(name: &str) -> bool {
    UNCHECKED_PREFIXES.iter().any(|start| name.starts_with(start))
}

/// Removes the prefix from a name of the form `listener.name.LISTENER.CONFIG`.
pub(super) fn without_listener(name: &str) -> &str {
    let listener_and_name = name.strip_prefix(LISTENER).and_then(|rest| rest.split_once('.'));
    listener_and_name.map_or(name, |(_, name)| name)
}

/// For a name of the form `listener.name.LISTENER.CONFIG`, returns Kafka's definition of `CONFIG`.
/// The stricter ranges in `BROKER_OVERRIDES` apply only to the name without a prefix.
pub(super) fn of_listener(name: &str) -> Option<&'static Definition> {
    let (_, config) = name.strip_prefix(LISTENER)?.split_once('.')?;
    search(kafka::BROKER, config)
}

fn search(table: &'static [Definition], name: &str) -> Option<&'static Definition> {
    table.get(table.binary_search_by_key(&name, |config| config.name).ok()?)
}
