//! Tests the settings of brokers and groups: synonyms, racks, and what takes effect.

use kafka_wire::ErrorCode;
use kafka_wire::messages::describe_configs::{DescribeConfigsResource, DescribeConfigsResult};
use kafka_wire::messages::incremental_alter_configs::{AlterConfigsResource, AlterableConfig};
use kafka_wire::messages::{
    ConsumerGroupHeartbeatRequest, DescribeConfigsRequest, FetchRequest, FindCoordinatorRequest,
    IncrementalAlterConfigsRequest,
};
use kafka_wire::records::BatchOptions;

use crate::support::*;

const NODE: (i8, &str) = (4, "1");
const ALL_NODES: (i8, &str) = (4, "");

/// Sets each `NAME=VALUE` among the words of `changes`, appends each `NAME+=VALUE`, and deletes each
/// `NAME`. Returns the error's number.
pub(crate) async fn alter(
    client: &mut Client,
    (resource_type, name): (i8, &str),
    changes: &str,
) -> i16 {
    let configs = changes.split(' ').map(|change| match change.split_once('=') {
        Some((name, value)) => AlterableConfig {
            name: name.trim_end_matches('+').into(),
            config_operation: if name.ends_with('+') { 2 } else { 0 },
            value: Some(value.into()),
            ..Default::default()
        },
        None => AlterableConfig { name: change.into(), config_operation: 1, ..Default::default() },
    });
    let resources = vec![AlterConfigsResource {
        resource_type,
        resource_name: name.into(),
        configs: configs.collect(),
        ..Default::default()
    }];
    let request = IncrementalAlterConfigsRequest { resources, ..Default::default() };
    client.send(&request).await.unwrap().responses[0].error_code.0
}

async fn describe(client: &mut Client, topics: &[String]) -> Vec<DescribeConfigsResult> {
    let resources = topics.iter().map(|name| DescribeConfigsResource {
        resource_type: 2,
        resource_name: name.as_str().into(),
        configuration_keys: None,
        ..Default::default()
    });
    let request = DescribeConfigsRequest { resources: resources.collect(), ..Default::default() };
    client.send(&request).await.unwrap().results
}

#[tokio::test]
async fn describe_configs_normalizes_values_and_resolves_broker_synonyms() {
    let configs = [("cleanup.policy", "compact, delete"), ("min.cleanable.dirty.ratio", "0.10")];
    let builder = Cluster::builder().config("log.retention.hours", 1).config("log.roll.hours", 2);
    let cluster = builder.topic_with("orders", 1, &configs).start().unwrap();

    let described = describe(&mut client(&cluster).await, &["orders".into()]).await.remove(0);
    for (name, value) in [
        ("cleanup.policy", "compact,delete"),
        ("min.cleanable.dirty.ratio", "0.1"),
        ("retention.ms", "3600000"),
        ("segment.ms", "7200000"),
    ] {
        let config = described.configs.iter().find(|config| config.name == name).unwrap();
        assert_eq!(config.value.as_deref(), Some(value));
    }
}

/// The codes are Kafka's. Each change that is accepted counts for those after it.
#[tokio::test]
async fn config_changes_are_validated_against_the_effective_values() {
    let cluster = cluster();
    let mut client = client(&cluster).await;
    for (resource, changes, code) in [
        (NODE, "ssl.keystore.type=JKS", 42),
        (NODE, "listener.name.plaintext.ssl.keystore.type=JKS", 0),
        (ALL_NODES, "listener.name.plaintext.num.partitions=5", 42),
        (ALL_NODES, "listener.name.plaintext.max.connections=0", 42),
        (NODE, "listener.name.plaintext.num.network.threads=50", 42),
        (NODE, "listener.name.plaintext.background.threads=2", 0),
        (NODE, "log.cleanup.policy=delete,delete", 42),
        (NODE, "log.cleanup.policy+=compact,compact", 42),
        (NODE, "log.cleanup.policy+=delete,delete", 0),
        (NODE, "min.insync.replicas", 40),
        (ALL_NODES, "min.insync.replicas", 40),
        (NODE, "log.cleaner.threads=2 log.cleaner.dedupe.buffer.size=2000000", 42),
        (NODE, "max.connections.per.ip=0", 42),
        (NODE, "max.connections.per.ip.overrides=127.0.0.1:x", 42),
        (NODE, "max.connections.per.ip=0 max.connections.per.ip.overrides=127.0.0.1:5,::1:7", 0),
        (NODE, "max.connections.per.ip.overrides", 42),
        (NODE, "log.local.retention.ms=-1", 42),
        (NODE, "log.local.retention.ms=5000", 0),
        (NODE, "log.remote.copy.lag.ms=5001", 42),
        (ALL_NODES, "log.retention.ms=4999", 42),
        (ALL_NODES, "log.roll.ms=0", 42),
        (NODE, "log.roll.ms=60000", 0),
        (ALL_NODES, "log.roll.ms=0", 0),
        (NODE, "log.roll.ms", 42),
        (NODE, "log.cleaner.min.compaction.lag.ms=100 log.cleaner.max.compaction.lag.ms=1", 0),
        (NODE, "config.providers=,", 0),
        ((16, "metrics"), "interval.ms=1 match=,", 40),
        ((16, "metrics"), "match=, unknown=1", 42),
    ] {
        assert_eq!(alter(&mut client, resource, changes).await, code, "{resource:?} {changes}");
    }
}

#[tokio::test]
async fn invalid_startup_config_does_not_block_altering_another_config() {
    let cluster = Cluster::builder().config("log.cleaner.dedupe.buffer.size", 200).start().unwrap();
    assert_eq!(alter(&mut client(&cluster).await, NODE, "message.max.bytes=100").await, 0);
}

#[tokio::test]
async fn group_and_listener_overrides_are_described_verbatim_with_synonyms() {
    let cluster = cluster();
    let mut client = client(&cluster).await;
    for (resource, name, value, fallback) in [
        (
            (32, "g"),
            "share.assignor.offload.enable",
            "False",
            "group.share.assignor.offload.enable",
        ),
        (NODE, "listener.name.other.max.connections", "+5000", "max.connections"),
    ] {
        assert_eq!(alter(&mut client, resource, &format!("{name}={value}")).await, 0);

        let resources = vec![DescribeConfigsResource {
            resource_type: resource.0,
            resource_name: resource.1.into(),
            configuration_keys: Some(vec![name.into()]),
            ..Default::default()
        }];
        let request =
            DescribeConfigsRequest { resources, include_synonyms: true, ..Default::default() };
        let config = client.send(&request).await.unwrap().results.remove(0).configs.remove(0);
        assert_eq!(config.value.as_deref(), Some(value));
        // A limit is there twice: as it is in force, and with Kafka's default.
        let mut names = Vec::from_iter(config.synonyms.iter().map(|it| &*it.name));
        names.dedup();
        assert_eq!(names, [name, fallback]);
    }
}

#[test]
fn misspelled_config_name_gets_a_suggestion() {
    let error = Cluster::builder().config("num.partition", 3).start().unwrap_err();
    assert_eq!(error.to_string(), "unknown config num.partition; the nearest is num.partitions");
}

#[tokio::test]
async fn describe_configs_rejects_excess_repeats_but_allows_many_distinct_topics() {
    let names: Vec<_> = (0..1001).map(|number| format!("t{number}")).collect();
    let builder = names.iter().fold(Cluster::builder(), |builder, name| builder.topic(name, 1));
    let cluster = builder.start().unwrap();

    let requested = [vec!["t0".into(); 1000], names].concat();
    let results = describe(&mut client(&cluster).await, &requested).await;
    assert_eq!(results[1].configs.len(), 37);
    assert_eq!(results[999].error_code, ErrorCode::INVALID_REQUEST);
    assert!(results[1001..].iter().all(|result| result.configs.len() == 37));
}

#[tokio::test]
async fn group_config_overrides_the_heartbeat_interval() {
    let cluster = Cluster::builder().topic("orders", 1).start().unwrap();
    let mut client = client(&cluster).await;
    assert_eq!(alter(&mut client, (32, "slow"), "consumer.heartbeat.interval.ms=7000").await, 0);
    assert_eq!(alter(&mut client, (32, "slow"), "consumer.heartbeat.interval.ms=10").await, 40);

    for (group, interval) in [("slow", 7000), ("other", 5000)] {
        let find =
            FindCoordinatorRequest { coordinator_keys: vec![group.into()], ..Default::default() };
        client.send(&find).await.unwrap();
        let join = ConsumerGroupHeartbeatRequest {
            group_id: group.into(),
            member_id: "member".into(),
            rebalance_timeout_ms: 1000,
            subscribed_topic_names: Some(vec!["orders".into()]),
            topic_partitions: Some(Vec::new()),
            ..Default::default()
        };
        assert_eq!(client.send(&join).await.unwrap().heartbeat_interval_ms, interval);
    }
}

#[tokio::test]
async fn fetch_redirects_to_a_live_replica_in_the_clients_rack() {
    let builder = Cluster::builder().nodes(3).racks(&["a", "b", "c"]);
    let cluster = builder.topic("orders", 1).start().unwrap();
    cluster.move_leader("orders", 0, 1);
    let mut leader = client_of(&cluster, 1).await;
    let id = topic(&mut leader, "orders").await;
    produced(&mut leader, &produce("", id, batch(BatchOptions::new(), &["x"]))).await;

    let read = async |node, rack: &str| {
        let request = FetchRequest { rack_id: rack.into(), ..fetch(id, 0) };
        let response = client_of(&cluster, node).await.send(&request).await.unwrap();
        (partition(&response).preferred_read_replica, values(partition(&response)).len())
    };
    assert_eq!(read(1, "b").await, (2, 0));
    assert_eq!(read(2, "b").await, (-1, 1));
    assert_eq!(read(1, "a").await, (-1, 1));
    assert_eq!(read(1, "elsewhere").await, (-1, 1));

    cluster.stop_node(2);
    assert_eq!(read(1, "b").await, (-1, 1));
}
