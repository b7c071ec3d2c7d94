//! Tests topic configs: stored, returned, and honored where the cluster promises to.

use std::collections::BTreeMap;

use kafka_wire::ErrorCode;
use kafka_wire::messages::create_topics::{CreatableTopic, CreatableTopicConfig};
use kafka_wire::messages::describe_configs::DescribeConfigsResource;
use kafka_wire::messages::incremental_alter_configs::{AlterConfigsResource, AlterableConfig};
use kafka_wire::messages::{
    AlterConfigsRequest, CreateTopicsRequest, DescribeConfigsRequest,
    IncrementalAlterConfigsRequest, ListConfigResourcesRequest, alter_configs,
};
use kafka_wire::records::{BatchOptions, Compression, TimestampType};

use crate::support::*;

type Configs = BTreeMap<String, (String, i8)>;

/// Returns the value and source of each config.
async fn described(
    client: &mut Client,
    resource_type: i8,
    name: &str,
    keys: Option<&[&str]>,
) -> Result<Configs, ErrorCode> {
    let keys = keys.map(|keys| keys.iter().map(|key| (*key).into()).collect());
    let resource = DescribeConfigsResource {
        resource_type,
        resource_name: name.into(),
        configuration_keys: keys,
        ..Default::default()
    };
    let request = DescribeConfigsRequest { resources: vec![resource], ..Default::default() };
    let mut results = client.send(&request).await.unwrap().results;
    assert_eq!(results.len(), 1);
    let result = results.remove(0);
    if result.error_code.is_error() {
        return Err(result.error_code);
    }
    let configs = result.configs.into_iter();
    Ok(configs
        .map(|c| (c.name.to_string(), (c.value.unwrap_or_default().to_string(), c.config_source)))
        .collect())
}

/// Alters configs: operation 0 sets a value, 1 removes it, 2 adds to a list, 3 removes from it.
async fn altered(client: &mut Client, changes: &[(&str, i8, Option<&str>)]) -> ErrorCode {
    let configs = changes.iter().map(|(name, config_operation, value)| AlterableConfig {
        name: (*name).into(),
        config_operation: *config_operation,
        value: value.map(Into::into),
        ..Default::default()
    });
    let resource = AlterConfigsResource {
        resource_type: 2,
        resource_name: "orders".into(),
        configs: configs.collect(),
        ..Default::default()
    };
    let request =
        IncrementalAlterConfigsRequest { resources: vec![resource], ..Default::default() };
    client.send(&request).await.unwrap().responses[0].error_code
}

#[tokio::test]
async fn create_topics_and_describe_configs_report_overrides_and_defaults() {
    let cluster = cluster();
    let mut client = client(&cluster).await;
    let config = CreatableTopicConfig {
        name: "segment.ms".into(),
        value: Some("1000".into()),
        ..Default::default()
    };
    let request = CreateTopicsRequest {
        topics: vec![CreatableTopic {
            name: "orders".into(),
            num_partitions: 1,
            replication_factor: 1,
            configs: vec![config],
            ..Default::default()
        }],
        ..Default::default()
    };
    let created = client.send(&request).await.unwrap().topics.remove(0);
    assert_eq!(created.error_code, ErrorCode::NONE);
    let created = created.configs.unwrap();
    assert_eq!(created.len(), 37);
    let overridden: Vec<_> = created.iter().filter(|config| config.config_source == 1).collect();
    assert_eq!((overridden.len(), overridden[0].value.as_deref()), (1, Some("1000")));

    let all_configs = described(&mut client, 2, "orders", None).await.unwrap();
    assert_eq!(all_configs.len(), 37);
    assert_eq!(all_configs["segment.ms"], ("1000".into(), 1));
    assert_eq!(all_configs["cleanup.policy"], ("delete".into(), 5));
    assert_eq!(all_configs["retention.bytes"], ("-1".into(), 5));
    let some = described(&mut client, 2, "orders", Some(&["flush.ms", "nothing"])).await.unwrap();
    assert_eq!(some.keys().collect::<Vec<_>>(), ["flush.ms"]);
    let unknown = described(&mut client, 2, "nobody", None).await;
    assert_eq!(unknown, Err(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION));
    let of_broker = described(&mut client, 4, "1", None).await.unwrap();
    assert_eq!(of_broker["num.partitions"], ("1".into(), 5));
    assert_eq!(described(&mut client, 4, "2", None).await, Err(ErrorCode::INVALID_REQUEST));
    assert_eq!(described(&mut client, 8, "", None).await, Err(ErrorCode::INVALID_REQUEST));
}

#[tokio::test]
async fn incremental_alter_configs_applies_all_changes_or_none() {
    let cluster = cluster();
    let mut client = client(&cluster).await;
    topic(&mut client, "orders").await;
    let long = "x".repeat(1001);
    for (changes, expected) in [
        (
            &[("flush.ms", 0, Some("5")), ("preallocate", 0, Some("maybe"))][..],
            ErrorCode::INVALID_CONFIG,
        ),
        (&[("flush.ms", 0, None)], ErrorCode::INVALID_REQUEST),
        (&[("flush.ms", 2, Some("5"))], ErrorCode::INVALID_CONFIG),
        (&[("flush.ms", 4, Some("5"))], ErrorCode::INVALID_REQUEST),
        (&[("leader.replication.throttled.replicas", 0, Some(&long))], ErrorCode::INVALID_CONFIG),
        (&[("flush.ms", 0, Some("5")), ("flush.ms", 1, None)], ErrorCode::INVALID_REQUEST),
    ] {
        assert_eq!(altered(&mut client, changes).await, expected, "{changes:?}");
        let all_configs = described(&mut client, 2, "orders", None).await.unwrap();
        assert!(all_configs.values().all(|(_, source)| *source != 1), "{changes:?}");
    }
    for (changes, flush, policy) in [
        (
            &[("flush.ms", 0, Some("5")), ("cleanup.policy", 2, Some("compact"))][..],
            "5",
            "delete,compact",
        ),
        (&[("cleanup.policy", 3, Some("delete"))], "5", "compact"),
        (&[("flush.ms", 1, None)], "9223372036854775807", "compact"),
    ] {
        assert_eq!(altered(&mut client, changes).await, ErrorCode::NONE);
        let all_configs = described(&mut client, 2, "orders", None).await.unwrap();
        assert_eq!(
            (&all_configs["flush.ms"].0[..], &all_configs["cleanup.policy"].0[..]),
            (flush, policy)
        );
    }
}

#[tokio::test]
async fn produce_applies_topic_timestamp_compression_and_size_configs() {
    let cluster = cluster();
    let mut client = client(&cluster).await;
    let id = topic(&mut client, "orders").await;
    let records = || batch(BatchOptions::new(), &["a", "b"]);
    let changes = [
        ("message.timestamp.type", 0, Some("LogAppendTime")),
        ("compression.type", 0, Some("gzip")),
        ("max.message.bytes", 0, Some("2000")),
    ];
    assert_eq!(altered(&mut client, &changes).await, ErrorCode::NONE);
    let appended = produced(&mut client, &produce("", id, records())).await;
    let response = client.send(&fetch(id, 0)).await.unwrap();
    let stored = partition(&response).records.clone().unwrap();
    let stored = stored.batches().next().unwrap().unwrap();
    assert_eq!(stored.compression(), Compression::GZIP);
    assert_eq!(stored.timestamp_type(), Some(TimestampType::LogAppendTime));
    assert!(stored.max_timestamp() > 1001);
    assert_eq!(appended.log_append_time_ms, stored.max_timestamp());
    stored.verify_crc().unwrap();

    let large = batch(BatchOptions::new(), &[&"x".repeat(3000)]);
    let rejected = produced(&mut client, &produce("", id, large.clone())).await;
    assert_eq!(rejected.error_code, ErrorCode::MESSAGE_TOO_LARGE);
    let changes = [("max.message.bytes", 1, None), ("compression.type", 0, Some("uncompressed"))];
    assert_eq!(altered(&mut client, &changes).await, ErrorCode::NONE);
    assert_eq!(produced(&mut client, &produce("", id, large)).await.error_code, ErrorCode::NONE);
}

#[tokio::test]
async fn topic_config_falls_back_to_the_dynamic_broker_default() {
    let cluster =
        Cluster::builder().config("message.max.bytes", 3000).topic("orders", 1).start().unwrap();
    let mut client = client(&cluster).await;
    let mut defaults = Configs::from([("min.insync.replicas".into(), ("1".into(), 3))]);
    assert_eq!(described(&mut client, 4, "", None).await, Ok(defaults.clone()));
    let of_node = described(&mut client, 4, "1", None).await.unwrap();
    assert_eq!(
        of_node["advertised.listeners"],
        (format!("PLAINTEXT://{}", cluster.bootstrap_servers()), 4)
    );

    let mut replace = async |name: &str| {
        let config = alter_configs::AlterableConfig {
            name: name.into(),
            value: Some("100".into()),
            ..Default::default()
        };
        let kept = alter_configs::AlterableConfig {
            name: "min.insync.replicas".into(),
            value: Some("1".into()),
            ..Default::default()
        };
        let resource = alter_configs::AlterConfigsResource {
            resource_type: 4,
            configs: vec![config, kept],
            ..Default::default()
        };
        let request = AlterConfigsRequest { resources: vec![resource], ..Default::default() };
        client.send(&request).await.unwrap().responses[0].error_code
    };
    assert_eq!(replace("max.connections").await, ErrorCode::NONE);
    assert_eq!(replace("message.max.bytes").await, ErrorCode::NONE);
    assert_eq!(replace("num.partitions").await, ErrorCode::INVALID_REQUEST);
    defaults.insert("message.max.bytes".into(), ("100".into(), 3));
    assert_eq!(described(&mut client, 4, "", None).await, Ok(defaults));

    let resource = DescribeConfigsResource {
        resource_type: 2,
        resource_name: "orders".into(),
        configuration_keys: Some(vec!["max.message.bytes".into()]),
        ..Default::default()
    };
    let request = DescribeConfigsRequest {
        resources: vec![resource],
        include_synonyms: true,
        ..Default::default()
    };
    let synonyms =
        client.send(&request).await.unwrap().results.remove(0).configs.remove(0).synonyms;
    let synonyms: Vec<_> =
        synonyms.iter().map(|s| (&*s.name, s.value.as_deref().unwrap(), s.source)).collect();
    let name = "message.max.bytes";
    assert_eq!(synonyms, [(name, "100", 3), (name, "3000", 4), (name, "1048588", 5)]);
    let large =
        produce("orders", Default::default(), batch(BatchOptions::new(), &[&"x".repeat(200)]));
    let response = client.send_at(&large, 12).await.unwrap();
    assert_eq!(
        response.responses[0].partition_responses[0].error_code,
        ErrorCode::MESSAGE_TOO_LARGE
    );

    let listed =
        client.send(&ListConfigResourcesRequest::default()).await.unwrap().config_resources;
    let listed: Vec<_> = listed.iter().map(|of| (of.resource_type, &*of.resource_name)).collect();
    assert_eq!(listed, [(2, "orders"), (4, "1"), (8, "1")]);
}
