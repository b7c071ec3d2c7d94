//! Lists the configs that affect broker behavior. Any other config is only stored and reported by
//! DescribeConfigs, and setting it logs a warning.

use kafka_wire::internal::truncated;
use tracing::warn;

use super::Configs;
use super::overrides::ConfigOverrides;
use super::table::Resource;

/// The broker configs that affect behavior. This list omits the configs that `Config` reads only at
/// startup.
const EFFECTIVE_BROKER_CONFIGS: &[&str] = &[
    "allow.everyone.if.no.acl.found",
    "authorizer.class.name",
    "auto.create.topics.enable",
    "broker.rack",
    "default.replication.factor",
    "delete.topic.enable",
    "fetch.max.bytes",
    "group.share.max.share.sessions",
    "group.share.max.size",
    "log.cleaner.backoff.ms",
    "log.cleaner.dedupe.buffer.size",
    "log.retention.check.interval.ms",
    "num.partitions",
    "producer.id.expiration.check.interval.ms",
    "producer.id.expiration.ms",
    "quota.window.num",
    "quota.window.size.seconds",
    "replica.selector.class",
    "share.coordinator.state.topic.num.partitions",
    "super.users",
    "transaction.state.log.num.partitions",
];

/// The topic configs that affect behavior. The broker configs that supply their defaults take
/// effect too.
const EFFECTIVE_TOPIC_CONFIGS: &[&str] = &[
    "cleanup.policy",
    "compression.type",
    "delete.retention.ms",
    "max.compaction.lag.ms",
    "max.decompressed.message.bytes",
    "max.message.bytes",
    "message.timestamp.after.max.ms",
    "message.timestamp.before.max.ms",
    "message.timestamp.type",
    "min.cleanable.dirty.ratio",
    "min.compaction.lag.ms",
    "min.insync.replicas",
    "retention.bytes",
    "retention.ms",
    "segment.bytes",
    "segment.ms",
];

/// The group configs that affect behavior. The broker configs that supply their defaults and their
/// minimum and maximum values take effect too.
const EFFECTIVE_GROUP_CONFIGS: &[&str] = &[
    "consumer.assignment.interval.ms",
    "consumer.heartbeat.interval.ms",
    "consumer.session.timeout.ms",
    "share.auto.offset.reset",
    "share.delivery.count.limit",
    "share.heartbeat.interval.ms",
    "share.isolation.level",
    "share.partition.max.record.locks",
    "share.record.lock.duration.ms",
    "share.renew.acknowledge.enable",
    "share.session.timeout.ms",
];

/// The maximum number of config names in one warning. A limit is needed because clients can set
/// configs with arbitrary names on a node.
const MAX_LOGGED_NAMES: usize = 200;

impl Configs {
    /// Logs a warning if `new` adds or changes any config that has no effect in this broker.
    pub(crate) fn warn_ineffective(&self, resource: Resource, owner: &str, new: &ConfigOverrides) {
        let is_idle = |name: &&str| match resource {
            Resource::Topic => {
                !EFFECTIVE_TOPIC_CONFIGS.contains(name) && self.declared(name).is_none()
            }
            Resource::Group => !EFFECTIVE_GROUP_CONFIGS.contains(name),
            // Multiple nodes share one broker, which applies only cluster-wide configs.
            Resource::Broker => {
                !(has_effect(name) && (owner.is_empty() || self.only_node == owner))
            }
            Resource::Logger | Resource::ClientMetrics => true,
        };
        let changes = self.overrides(resource, owner).changes_to(new);
        let idle = changes.filter_map(|(name, value)| value.and(Some(name))).filter(is_idle);
        let names =
            idle.take(MAX_LOGGED_NAMES).map(|name| truncated(name).escape_debug().to_string());
        let names = Vec::from_iter(names).join(", ");
        if names.is_empty() {
            return;
        }

        let kind = match resource {
            Resource::Topic => "topic",
            Resource::Group => "group",
            Resource::Broker => "node",
            Resource::Logger => "the loggers of node",
            Resource::ClientMetrics => "the metrics subscription",
        };
        match owner {
            "" => warn!("these cluster-wide settings have no effect: {names}"),
            _ => warn!("these settings of {kind} {:?} have no effect: {names}", truncated(owner)),
        }
    }
}

/// Whether a broker config takes effect.
pub(crate) fn has_effect(name: &str) -> bool {
    let topic_configs =
        EFFECTIVE_TOPIC_CONFIGS.iter().filter_map(|name| Resource::Topic.find(name));
    let group_configs =
        EFFECTIVE_GROUP_CONFIGS.iter().filter_map(|name| Resource::Group.find(name));
    let bounded = [".min.", ".max."].map(|end| name.replacen(end, ".", 1));
    let matches_name =
        |synonym: &&str| *synonym == name || bounded.iter().any(|base_name| base_name == synonym);
    EFFECTIVE_BROKER_CONFIGS.contains(&name)
        || topic_configs.chain(group_configs).any(|config| config.synonyms.iter().any(matches_name))
}
