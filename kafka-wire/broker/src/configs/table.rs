//! The name, type and default of each config.

use std::sync::LazyLock;

use kafka_coordinator::groups::GroupConfig;

use super::Resource;
use super::kind::Kind::{self, Boolean, Choice, Int, List, Long, Ratio, Text};

#[derive(Debug, Clone, Copy)]
pub(crate) struct Definition {
    pub(crate) name: &'static str,
    pub(crate) kind: Kind,
    pub(crate) default: &'static str,
    /// The broker's config that gives the default.
    pub(crate) of_broker: Option<&'static str>,
    /// Whether it can be set only at the start.
    pub(crate) is_read_only: bool,
}

impl Resource {
    /// The configs of such a resource, sorted by name.
    pub(crate) fn definitions(self) -> &'static [Definition] {
        match self {
            Self::Topic => TOPIC,
            Self::Broker => &ALL_OF_BROKER,
            Self::Logger => LOGGER,
            Self::ClientMetrics => CLIENT_METRICS,
            Self::Group => GROUP,
        }
    }
}

const I32: i64 = i32::MAX as i64;
const POSITIVE: Kind = Int(1, I32);
const CODECS: &[&str] = &["uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"];

/// All of Kafka 4.4's.
#[rustfmt::skip]
const TOPIC: &[Definition] = &[
    config("cleanup.policy", List(&["compact", "delete"]), "delete").or("log.cleanup.policy"),
    config("compression.gzip.level", Int(-1, 9), "-1").or("compression.gzip.level"),
    config("compression.lz4.level", Int(1, 17), "9").or("compression.lz4.level"),
    config("compression.type", Choice(CODECS), "producer").or("compression.type"),
    config("compression.zstd.level", Int(-131_072, 22), "3").or("compression.zstd.level"),
    config("delete.retention.ms", Long(0), "86400000").or("log.cleaner.delete.retention.ms"),
    config("errors.deadletterqueue.group.enable", Boolean, "false"),
    config("file.delete.delay.ms", Long(0), "60000").or("log.segment.delete.delay.ms"),
    config("flush.messages", Long(1), "9223372036854775807").or("log.flush.interval.messages"),
    config("flush.ms", Long(0), "9223372036854775807").or("log.flush.interval.ms"),
    config("follower.replication.throttled.replicas", List(&[]), ""),
    config("index.interval.bytes", Int(0, I32), "4096").or("log.index.interval.bytes"),
    config("leader.replication.throttled.replicas", List(&[]), ""),
    config("local.retention.bytes", Long(-2), "-2").or("log.local.retention.bytes"),
    config("local.retention.ms", Long(-2), "-2").or("log.local.retention.ms"),
    config("max.compaction.lag.ms", Long(1), "9223372036854775807").or("log.cleaner.max.compaction.lag.ms"),
    config("max.decompressed.message.bytes", Int(1, 2_147_483_639), "2147483639"),
    config("max.message.bytes", Int(0, I32), "1048588").or("message.max.bytes"),
    config("message.timestamp.after.max.ms", Long(0), "3600000").or("log.message.timestamp.after.max.ms"),
    config("message.timestamp.before.max.ms", Long(0), "9223372036854775807").or("log.message.timestamp.before.max.ms"),
    config("message.timestamp.type", Choice(&["CreateTime", "LogAppendTime"]), "CreateTime").or("log.message.timestamp.type"),
    config("min.cleanable.dirty.ratio", Ratio, "0.5").or("log.cleaner.min.cleanable.ratio"),
    config("min.compaction.lag.ms", Long(0), "0").or("log.cleaner.min.compaction.lag.ms"),
    config("min.insync.replicas", Int(1, I32), "1").or("min.insync.replicas"),
    config("preallocate", Boolean, "false").or("log.preallocate"),
    config("remote.copy.lag.bytes", Long(-1), "-1"),
    config("remote.copy.lag.ms", Long(-1), "0"),
    config("remote.log.copy.disable", Boolean, "false"),
    config("remote.log.delete.on.disable", Boolean, "false"),
    config("remote.storage.enable", Boolean, "false"),
    config("retention.bytes", Long(-1), "-1").or("log.retention.bytes"),
    config("retention.ms", Long(-1), "604800000").or("log.retention.ms"),
    config("segment.bytes", Int(1_048_576, I32), "1073741824").or("log.segment.bytes"),
    config("segment.index.bytes", Int(4, I32), "10485760").or("log.index.size.max.bytes"),
    config("segment.jitter.ms", Long(0), "0").or("log.roll.jitter.ms"),
    config("segment.ms", Long(1), "604800000").or("log.roll.ms"),
    config("unclean.leader.election.enable", Boolean, "false").or("unclean.leader.election.enable"),
];

/// Those that the cluster honors, and those that tools ask for and setups of Kafka commonly have.
const BROKER: &[Definition] = &[
    fixed("advertised.listeners", List(&[]), ""),
    fixed("allow.everyone.if.no.acl.found", Boolean, "false"),
    fixed("authorizer.class.name", Text, ""),
    fixed("auto.create.topics.enable", Boolean, "true"),
    fixed("auto.leader.rebalance.enable", Boolean, "false"),
    config("background.threads", POSITIVE, "10"),
    fixed("broker.id", Int(-1, I32), "-1"),
    fixed("default.replication.factor", POSITIVE, "1"),
    fixed("delete.topic.enable", Boolean, "true"),
    config("follower.replication.throttled.rate", Long(0), "9223372036854775807"),
    config("leader.replication.throttled.rate", Long(0), "9223372036854775807"),
    fixed("group.share.delivery.count.limit", Int(2, 10), "5"),
    fixed("group.share.heartbeat.interval.ms", POSITIVE, "5000"),
    fixed("group.share.max.share.sessions", POSITIVE, "2000"),
    fixed("group.share.max.size", Int(1, 1000), "200"),
    fixed("group.share.partition.max.record.locks", Int(100, 10_000), "2000"),
    fixed("group.share.record.lock.duration.ms", Int(1000, 3_600_000), "30000"),
    fixed("group.share.session.timeout.ms", POSITIVE, "45000"),
    fixed("share.coordinator.state.topic.num.partitions", Int(1, 10_000), "50"),
    fixed("listeners", List(&[]), ""),
    config("log.cleaner.backoff.ms", Long(0), "15000"),
    config("log.cleaner.dedupe.buffer.size", Long(1), "134217728"),
    config("log.cleaner.threads", Int(0, I32), "1"),
    fixed("log.dirs", List(&[]), "/memory"),
    fixed("log.retention.check.interval.ms", Long(1), "300000"),
    fixed("log.retention.hours", Int(-1, I32), "168"),
    fixed("node.id", Int(-1, I32), "-1"),
    config("num.io.threads", POSITIVE, "8"),
    config("num.network.threads", POSITIVE, "3"),
    fixed("num.partitions", POSITIVE, "1"),
    config("num.replica.fetchers", POSITIVE, "1"),
    fixed("offsets.topic.num.partitions", Int(1, 10_000), "50"),
    fixed("offsets.topic.replication.factor", POSITIVE, "3"),
    fixed("process.roles", List(&["broker", "controller"]), "broker,controller"),
    fixed("producer.id.expiration.check.interval.ms", POSITIVE, "600000"),
    config("producer.id.expiration.ms", POSITIVE, "86400000"),
    config("replica.alter.log.dirs.io.max.bytes.per.second", Long(0), "9223372036854775807"),
    fixed("replica.fetch.max.bytes", Int(0, I32), "1048576"),
    fixed("super.users", Text, ""),
    fixed("transaction.max.timeout.ms", POSITIVE, "900000"),
    fixed("transaction.state.log.min.isr", POSITIVE, "2"),
    fixed("transaction.state.log.num.partitions", Int(1, 10_000), "50"),
    fixed("transaction.state.log.replication.factor", POSITIVE, "3"),
    fixed("transaction.version", Int(0, 2), "2"),
    fixed("transactional.id.expiration.ms", POSITIVE, "604800000"),
];

const LEVELS: &[&str] = &["FATAL", "ERROR", "WARN", "INFO", "DEBUG", "TRACE"];
const LOGGER: &[Definition] = &[config("root", Choice(LEVELS), "INFO")];

const CLIENT_METRICS: &[Definition] = &[
    config("interval.ms", Int(100, 3_600_000), "300000"),
    config("match", List(&[]), ""),
    config("metrics", List(&[]), ""),
];

const GROUP: &[Definition] = &[
    config("consumer.heartbeat.interval.ms", POSITIVE, "5000")
        .or("group.consumer.heartbeat.interval.ms"),
    config("consumer.session.timeout.ms", POSITIVE, "45000")
        .or("group.consumer.session.timeout.ms"),
    config("share.auto.offset.reset", Text, "latest"),
    config("share.delivery.count.limit", Int(2, 10), "5").or("group.share.delivery.count.limit"),
    config("share.heartbeat.interval.ms", POSITIVE, "5000").or("group.share.heartbeat.interval.ms"),
    config(
        "share.isolation.level",
        Choice(&["read_committed", "read_uncommitted"]),
        "read_uncommitted",
    ),
    config("share.partition.max.record.locks", Int(100, 4000), "2000")
        .or("group.share.partition.max.record.locks"),
    config("share.record.lock.duration.ms", Int(1000, 3_600_000), "30000")
        .or("group.share.record.lock.duration.ms"),
    config("share.renew.acknowledge.enable", Boolean, "true"),
    config("share.session.timeout.ms", POSITIVE, "45000").or("group.share.session.timeout.ms"),
];

/// [`BROKER`], the defaults of topics, and the settings of the group coordinator.
static ALL_OF_BROKER: LazyLock<Vec<Definition>> = LazyLock::new(|| {
    let of_topics = TOPIC.iter().filter_map(|of| Some(config(of.of_broker?, of.kind, of.default)));
    let of_groups = GroupConfig::default().entries().into_iter().map(|(name, default)| {
        let kind = if default.parse::<i32>().is_ok() { Int(0, I32) } else { Text };
        fixed(name, kind, default.leak())
    });
    let mut all: Vec<_> = BROKER.iter().copied().chain(of_topics).chain(of_groups).collect();
    all.sort_by_key(|config| config.name);
    all
});

const fn config(name: &'static str, kind: Kind, default: &'static str) -> Definition {
    Definition { name, kind, default, of_broker: None, is_read_only: false }
}

const fn fixed(name: &'static str, kind: Kind, default: &'static str) -> Definition {
    Definition { is_read_only: true, ..config(name, kind, default) }
}

impl Definition {
    const fn or(self, of_broker: &'static str) -> Self {
        Self { of_broker: Some(of_broker), ..self }
    }
}
