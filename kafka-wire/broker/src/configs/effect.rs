//! Which of a broker's configs change what it does. The others are only stored and described.

use super::table::Resource;

/// Besides those that `Config` reads only at the start.
const OF_BROKER: &[&str] = &[
    "allow.everyone.if.no.acl.found",
    "authorizer.class.name",
    "auto.create.topics.enable",
    "broker.rack",
    "default.replication.factor",
    "delete.topic.enable",
    "group.share.max.share.sessions",
    "group.share.max.size",
    "log.cleaner.backoff.ms",
    "log.cleaner.dedupe.buffer.size",
    "log.retention.check.interval.ms",
    "num.partitions",
    "producer.id.expiration.check.interval.ms",
    "producer.id.expiration.ms",
    "replica.selector.class",
    "share.coordinator.state.topic.num.partitions",
    "super.users",
    "transaction.state.log.num.partitions",
];

/// The configs of topics. Their synonyms take effect through them.
const OF_TOPICS: &[&str] = &[
    "cleanup.policy",
    "compression.type",
    "delete.retention.ms",
    "max.compaction.lag.ms",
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

/// The configs of groups. Their synonyms take effect through them, and so do their bounds.
const OF_GROUPS: &[&str] = &[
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

pub(crate) fn has_effect(name: &str) -> bool {
    let of_topics = OF_TOPICS.iter().filter_map(|name| Resource::Topic.find(name));
    let of_groups = OF_GROUPS.iter().filter_map(|name| Resource::Group.find(name));
    let bounded = [".min.", ".max."].map(|end| name.replacen(end, ".", 1));
    let gives = |synonym: &&str| *synonym == name || bounded.iter().any(|it| it == synonym);
    OF_BROKER.contains(&name) || of_topics.chain(of_groups).any(|it| it.synonyms.iter().any(gives))
}
