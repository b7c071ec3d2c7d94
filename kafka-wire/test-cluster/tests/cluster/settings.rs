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
async fn values_are_normalized_and_come_from_synonyms() {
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

#[test]
fn a_misspelt_name_gets_the_nearest() {
    let error = Cluster::builder().config("num.partition", 3).start().unwrap_err();
    assert_eq!(error.to_string(), "unknown config num.partition; the nearest is num.partitions");
}

#[tokio::test]
async fn all_topics_are_described_but_repeats_are_bounded() {
    let names: Vec<_> = (0..1001).map(|number| format!("t{number}")).collect();
    let builder = names.iter().fold(Cluster::builder(), |builder, name| builder.topic(name, 1));
    let cluster = builder.start().unwrap();

    let asked = [vec!["t0".into(); 1000], names].concat();
    let results = describe(&mut client(&cluster).await, &asked).await;
    assert_eq!(results[1].configs.len(), 37);
    assert_eq!(results[999].error_code, ErrorCode::INVALID_REQUEST);
    assert!(results[1001..].iter().all(|result| result.configs.len() == 37));
}

#[tokio::test]
async fn a_group_has_its_own_heartbeat_interval() {
    let cluster = Cluster::builder().topic("orders", 1).start().unwrap();
    let mut client = client(&cluster).await;
    for (value, code) in [("7000", ErrorCode::NONE), ("10", ErrorCode::INVALID_CONFIG)] {
        let config = AlterableConfig {
            name: "consumer.heartbeat.interval.ms".into(),
            value: Some(value.into()),
            ..Default::default()
        };
        let resources = vec![AlterConfigsResource {
            resource_type: 32,
            resource_name: "slow".into(),
            configs: vec![config],
            ..Default::default()
        }];
        let request = IncrementalAlterConfigsRequest { resources, ..Default::default() };
        assert_eq!(client.send(&request).await.unwrap().responses[0].error_code, code);
    }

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
async fn a_consumer_reads_from_the_replica_in_its_rack() {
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
