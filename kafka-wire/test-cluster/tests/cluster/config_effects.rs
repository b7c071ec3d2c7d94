//! Checks that every config either takes effect, or is logged as having no effect when it is set.
//!
//! A config takes effect if a [`Scenario`] of the cluster gives different results with and without it.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::{Mutex, Once};

use kafka_coordinator::groups::GroupConfig;
use kafka_coordinator::transactions::TransactionConfig;
use kafka_wire::messages::DescribeConfigsRequest;
use kafka_wire::messages::describe_configs::DescribeConfigsResource;
use tracing::field::Field;
use tracing::span::{Attributes, Id, Record};
use tracing::{Event, Level, Metadata, Subscriber};

use crate::quotas::set_quota;
use crate::settings::alter;
use crate::support::*;

mod scenarios;

use scenarios::Scenario::{self, *};
use scenarios::{GROUP, PLAIN, TABLE};

type Resource = (i8, &'static str);

const NODE: Resource = (4, "1");
const ALL_NODES: Resource = (4, "");

/// A config, a value that its scenario notices, and the broker's config that it falls back to.
type Effect = (&'static str, &'static str, Scenario, Option<&'static str>);

#[rustfmt::skip]
const OF_TOPICS: &[Effect] = &[
    ("cleanup.policy", "compact", Writes, Some("log.cleanup.policy")),
    ("compression.type", "gzip", Writes, Some("compression.type")),
    ("delete.retention.ms", "9000000000", Cleaning, Some("log.cleaner.delete.retention.ms")),
    ("max.compaction.lag.ms", "1", Cleaning, Some("log.cleaner.max.compaction.lag.ms")),
    ("max.decompressed.message.bytes", "1000", Writes, Some("max.decompressed.message.bytes")),
    ("max.message.bytes", "1000", Writes, Some("message.max.bytes")),
    ("message.timestamp.after.max.ms", "1", Writes, Some("log.message.timestamp.after.max.ms")),
    ("message.timestamp.before.max.ms", "1", Writes, Some("log.message.timestamp.before.max.ms")),
    ("message.timestamp.type", "LogAppendTime", Writes, Some("log.message.timestamp.type")),
    ("min.cleanable.dirty.ratio", "1", Cleaning, Some("log.cleaner.min.cleanable.ratio")),
    ("min.compaction.lag.ms", "9000000000", Cleaning, Some("log.cleaner.min.compaction.lag.ms")),
    ("min.insync.replicas", "2", Writes, Some("min.insync.replicas")),
    ("retention.bytes", "1", Cleaning, Some("log.retention.bytes")),
    ("retention.ms", "1", Cleaning, Some("log.retention.ms")),
    ("segment.bytes", "1048576", Cleaning, Some("log.segment.bytes")),
    ("segment.ms", "1", Cleaning, Some("log.roll.ms")),
];

#[rustfmt::skip]
const OF_GROUPS: &[Effect] = &[
    ("consumer.assignment.interval.ms", "0", Consumers, Some("group.consumer.assignment.interval.ms")),
    ("consumer.heartbeat.interval.ms", "6000", Consumers, Some("group.consumer.heartbeat.interval.ms")),
    ("consumer.session.timeout.ms", "60000", Consumers, Some("group.consumer.session.timeout.ms")),
    ("share.auto.offset.reset", "earliest", Shares, None),
    ("share.delivery.count.limit", "2", Shares, Some("group.share.delivery.count.limit")),
    ("share.heartbeat.interval.ms", "6000", Shares, Some("group.share.heartbeat.interval.ms")),
    ("share.isolation.level", "read_committed", Shares, None),
    ("share.partition.max.record.locks", "100", Shares, Some("group.share.partition.max.record.locks")),
    ("share.record.lock.duration.ms", "60000", Shares, Some("group.share.record.lock.duration.ms")),
    ("share.renew.acknowledge.enable", "false", Shares, None),
    ("share.session.timeout.ms", "60000", Shares, Some("group.share.session.timeout.ms")),
];

#[rustfmt::skip]
const OF_BROKERS: &[(&str, &str, Scenario)] = &[
    ("authorizer.class.name", "acls", Topics),
    ("auto.create.topics.enable", "false", Topics),
    ("broker.rack", "north", Topics),
    ("default.replication.factor", "1", Topics),
    ("delete.topic.enable", "false", Topics),
    ("group.consumer.max.assignment.interval.ms", "16000", Bounds),
    ("group.consumer.max.heartbeat.interval.ms", "16000", Bounds),
    ("group.consumer.max.session.timeout.ms", "61000", Bounds),
    ("group.consumer.min.assignment.interval.ms", "5", Bounds),
    ("group.consumer.min.heartbeat.interval.ms", "4000", Bounds),
    ("group.consumer.min.session.timeout.ms", "44000", Bounds),
    ("group.share.max.delivery.count.limit", "11", Bounds),
    ("group.share.max.heartbeat.interval.ms", "16000", Bounds),
    ("group.share.max.partition.max.record.locks", "5000", Bounds),
    ("group.share.max.record.lock.duration.ms", "61000", Bounds),
    ("group.share.max.session.timeout.ms", "61000", Bounds),
    ("group.share.max.share.sessions", "1", Shares),
    ("group.share.max.size", "1", Shares),
    ("group.share.min.delivery.count.limit", "3", Bounds),
    ("group.share.min.heartbeat.interval.ms", "4000", Bounds),
    ("group.share.min.partition.max.record.locks", "200", Bounds),
    ("group.share.min.record.lock.duration.ms", "14000", Bounds),
    ("group.share.min.session.timeout.ms", "44000", Bounds),
    ("log.cleaner.backoff.ms", "9000000000", Cleaning),
    ("log.retention.check.interval.ms", "9000000000", Cleaning),
    ("log.retention.hours", "1", Cleaning),
    ("log.retention.minutes", "1", Cleaning),
    ("log.roll.hours", "1", Cleaning),
    ("num.partitions", "2", Topics),
    ("producer.id.expiration.ms", "2000000000", Writes),
    ("quota.window.num", "1000000", Writes),
    ("quota.window.size.seconds", "1000000", Writes),
    ("share.coordinator.state.topic.num.partitions", "2", Topics),
    ("transaction.state.log.num.partitions", "2", Topics),
];

/// What needs more than a scenario, and has tests of its own. So have the settings of the coordinators.
const TESTED_ELSEWHERE: &[&str] = &[
    "connection.failed.authentication.delay.ms",
    "connections.max.idle.ms",
    "fetch.max.bytes",
    "log.cleaner.dedupe.buffer.size",
    "max.connections",
    "max.connections.per.ip",
    "queued.max.request.bytes",
    "replica.selector.class",
    "sasl.server.max.receive.size",
    "socket.request.max.bytes",
];

/// The warnings of all tests.
static WARNINGS: Mutex<Vec<String>> = Mutex::new(Vec::new());

struct KeepWarnings;

impl Subscriber for KeepWarnings {
    fn enabled(&self, metadata: &Metadata<'_>) -> bool {
        *metadata.level() == Level::WARN
    }

    fn event(&self, event: &Event<'_>) {
        event.record(&mut |_: &Field, value: &dyn fmt::Debug| {
            WARNINGS.lock().unwrap().push(format!("{value:?}"));
        });
    }

    fn new_span(&self, _: &Attributes<'_>) -> Id {
        Id::from_u64(1)
    }

    fn record(&self, _: &Id, _: &Record<'_>) {}
    fn record_follows_from(&self, _: &Id, _: &Id) {}
    fn enter(&self, _: &Id) {}
    fn exit(&self, _: &Id) {}
}

/// The names in the warnings that contain `text`, and that came while `action` ran.
async fn warned_configs(text: &str, action: impl Future<Output = ()>) -> BTreeSet<String> {
    static LISTEN: Once = Once::new();
    LISTEN.call_once(|| tracing::subscriber::set_global_default(KeepWarnings).unwrap());

    let before = WARNINGS.lock().unwrap().len();
    action.await;
    let warnings = WARNINGS.lock().unwrap();
    let lists = warnings[before..].iter().filter(|it| it.contains(text));
    let lists = lists.filter_map(|warning| warning.split_once("no effect: "));
    lists.flat_map(|(_, names)| names.split(", ").map(String::from)).collect()
}

/// Each config of a resource with a legal value, and whether a client may set it.
async fn table(resource: Resource) -> BTreeMap<String, (String, bool)> {
    let cluster = Cluster::builder().topic("walked", 1).start().unwrap();
    let resources = vec![DescribeConfigsResource {
        resource_type: resource.0,
        resource_name: resource.1.into(),
        configuration_keys: None,
        ..Default::default()
    }];
    let request = DescribeConfigsRequest { resources, ..Default::default() };
    let configs = client(&cluster).await.send(&request).await.unwrap().results.remove(0).configs;
    assert!(!configs.is_empty());

    let rows = configs.iter().map(|config| {
        let made_up = match &*config.name {
            "replica.selector.class" => "org.apache.kafka.common.replica.RackAwareReplicaSelector",
            _ if config.config_type == 1 => "true",
            _ => "1",
        };
        let value = config.value.as_deref().unwrap_or(made_up);
        (config.name.to_string(), (value.to_owned(), !config.read_only))
    });
    rows.collect()
}

fn is_of_a_coordinator(name: &str, value: &str) -> bool {
    GroupConfig::default().set(name, value).unwrap()
        || TransactionConfig::default().set(name, value).unwrap()
}

/// The broker's configs that a scenario must notice.
fn of_brokers() -> Vec<(&'static str, &'static str, Scenario)> {
    let own = OF_TOPICS.iter().chain(OF_GROUPS);
    let fallbacks = own.filter_map(|&(_, value, scenario, name)| Some((name?, value, scenario)));
    fallbacks.chain(OF_BROKERS.iter().copied()).collect()
}

#[tokio::test]
async fn startup_warns_of_each_ignored_config() {
    let configs = table(NODE).await;
    let builder =
        configs.iter().fold(Cluster::builder(), |it, (name, row)| it.config(name, &row.0));
    let ignored =
        warned_configs("ssl.provider", async { drop(builder.log_cleaning().start().unwrap()) })
            .await;

    let effective = of_brokers();
    for (name, (value, _)) in &configs {
        let has_effect = effective.iter().any(|it| it.0 == name)
            || TESTED_ELSEWHERE.contains(&name.as_str())
            || is_of_a_coordinator(name, value);
        assert_eq!(ignored.contains(name), !has_effect, "whether {name} is named");
    }
}

#[tokio::test]
async fn alter_configs_warns_of_each_ignored_config() {
    let of = |effects: &[Effect]| effects.iter().map(|it| it.0).collect::<Vec<_>>();
    let of_node =
        of_brokers().iter().map(|it| it.0).chain(["log.cleaner.dedupe.buffer.size"]).collect();
    for (resource, owner, effective) in [
        ((2, "walked"), "topic \"walked\"", of(OF_TOPICS)),
        ((32, "walked"), "group \"walked\"", of(OF_GROUPS)),
        ((16, "walked"), "subscription \"walked\"", Vec::new()),
        ((8, "1"), "loggers of node \"1\"", Vec::new()),
        (NODE, "of node \"1\"", of_node),
    ] {
        let configs = table(resource).await;
        let cluster = Cluster::builder().topic("walked", 1).log_cleaning().start().unwrap();
        let mut client = client(&cluster).await;

        let mut accepted = 0;
        for (name, (value, _)) in configs.iter().filter(|(_, (_, is_dynamic))| *is_dynamic) {
            let mut code = 0;
            let change = format!("{name}={value}");
            let ignored =
                warned_configs(owner, async { code = alter(&mut client, resource, &change).await })
                    .await;
            if code == 0 {
                accepted += 1;
                let has_effect = effective.contains(&name.as_str());
                assert_eq!(ignored.contains(name), !has_effect, "whether {name} is named");
            }
        }
        assert!(accepted > configs.len() / 6, "only {accepted} configs of {owner} were accepted");
    }
}

#[tokio::test]
async fn warns_of_ignored_new_topic_configs_node_configs_and_quotas() {
    let builder = Cluster::builder().nodes(2).topic_with("flushed", 1, &[("flush.ms", "1")]);
    let mut cluster = None;
    let ignored = warned_configs("flushed", async { cluster = builder.start().ok() }).await;
    assert_eq!(Vec::from_iter(ignored), ["flush.ms"]);

    let cluster = cluster.unwrap();
    let change = async {
        assert_eq!(alter(&mut client_of(&cluster, 2).await, (4, "2"), "log.roll.ms=9").await, 0);
    };
    assert!(warned_configs("node \"2\"", change).await.contains("log.roll.ms"));

    for (kind, key, is_warned_of) in [
        ("user", "producer_byte_rate", false),
        ("user", "consumer_byte_rate", false),
        ("user", "request_percentage", true),
        ("user", "controller_mutation_rate", true),
        ("ip", "connection_creation_rate", true),
    ] {
        let ignored = warned_configs("quota", set_quota(&cluster, &[(kind, None)], key, 1e6)).await;
        assert_eq!(ignored.contains(key), is_warned_of, "{key}");
    }
}

#[tokio::test]
async fn each_supported_config_changes_observable_behavior() {
    let mut baseline = BTreeMap::new();
    for scenario in [Writes, Cleaning, Topics, Consumers, Shares, Bounds] {
        baseline.insert(scenario, scenario.run(None, &[]).await);
        assert_eq!(
            scenario.run(None, &[]).await,
            baseline[&scenario],
            "{scenario:?} does not repeat"
        );
    }

    let dynamic = table(NODE).await;
    for (name, value, scenario) in of_brokers() {
        assert_ne!(
            scenario.run(Some((name, value)), &[]).await,
            baseline[&scenario],
            "{name} at the start"
        );
        if dynamic[name].1 {
            let change = format!("{name}={value}");
            assert_ne!(
                scenario.run(None, &[(ALL_NODES, &change)]).await,
                baseline[&scenario],
                "{change}"
            );
        }
    }

    for (effects, resources) in [(OF_TOPICS, &[PLAIN, TABLE][..]), (OF_GROUPS, &[GROUP])] {
        for &(name, value, scenario, _) in effects {
            let change = format!("{name}={value}");
            let changes: Vec<_> = resources.iter().map(|it| (*it, change.as_str())).collect();
            assert_ne!(scenario.run(None, &changes).await, baseline[&scenario], "{change}");
        }
    }
}
