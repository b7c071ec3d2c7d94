//! Tests custom topic configs, and the effect and validation of some built-in configs.

use kafka_broker::{Broker, Config, ErrorKind, MemoryStore};
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::*;

use crate::support::*;

const DEPTH: &str = "acme.depth";
/// Kafka's numbers for the sources of a value.
const OF_TOPIC: i8 = 1;
const DEFAULT: i8 = 5;

fn with_depth() -> Config {
    config().with_topic_config(DEPTH, "8", str::parse::<u8>)
}

/// Sets a config of `orders`, or deletes it. Returns the error with its text.
async fn alter(broker: &Broker, name: &str, value: Option<&str>) -> (E, String) {
    let config = incremental_alter_configs::AlterableConfig {
        name: name.into(),
        config_operation: value.is_none().into(),
        value: value.map(Into::into),
        ..Default::default()
    };
    let resource = incremental_alter_configs::AlterConfigsResource {
        resource_type: 2,
        resource_name: "orders".into(),
        configs: vec![config],
        ..Default::default()
    };
    let request =
        IncrementalAlterConfigsRequest { resources: vec![resource], ..Default::default() };
    let response = Client::of(&broker.server()).send(&request, 1).await.responses.remove(0);
    (response.error_code, response.error_message.unwrap_or_default().into())
}

/// The depth of `orders` and its source. Clients and the host must agree on it.
async fn depth(broker: &Broker) -> Option<(String, i8)> {
    let resource = describe_configs::DescribeConfigsResource {
        resource_type: 2,
        resource_name: "orders".into(),
        configuration_keys: None,
        ..Default::default()
    };
    let request = DescribeConfigsRequest { resources: vec![resource], ..Default::default() };
    let configs = Client::of(&broker.server()).send(&request, 4).await.results.remove(0).configs;
    let described = configs.into_iter().find(|config| config.name == DEPTH);

    let value = described.as_ref().and_then(|config| config.value.as_deref());
    assert_eq!(broker.topics().await.unwrap()[0].config(DEPTH), value);
    described.map(|config| (config.value.unwrap().into(), config.config_source))
}

#[tokio::test(start_paused = true)]
async fn custom_config_is_validated_altered_and_described() {
    let broker = with_orders(MemoryStore::new(), with_depth()).await;
    assert_eq!(depth(&broker).await, Some(("8".into(), DEFAULT)));
    assert_eq!(alter(&broker, DEPTH, Some(" 3 ")).await.0, E::NONE);

    for (name, text) in [
        (DEPTH, "invalid acme.depth: number too large to fit in target type"),
        ("acme.dept", "unknown config acme.dept; the nearest is acme.depth"),
    ] {
        assert_eq!(alter(&broker, name, Some("300")).await, (E::INVALID_CONFIG, text.into()));
    }
    assert_eq!(depth(&broker).await, Some(("3".into(), OF_TOPIC)));

    assert_eq!(alter(&broker, DEPTH, None).await.0, E::NONE);
    assert_eq!(depth(&broker).await, Some(("8".into(), DEFAULT)));
}

#[tokio::test(start_paused = true)]
async fn panicking_config_validator_rejects_the_value() {
    let config = config().with_topic_config(DEPTH, "8", |value| value[..1].parse::<u8>());
    let broker = with_orders(MemoryStore::new(), config).await;
    assert_eq!(alter(&broker, DEPTH, Some("")).await.0, E::INVALID_CONFIG);
    assert_eq!(alter(&broker, DEPTH, Some("3")).await.0, E::NONE);
}

#[tokio::test(start_paused = true)]
async fn create_topics_validates_and_applies_a_custom_config() {
    let broker = Broker::open(MemoryStore::new(), with_depth()).await.unwrap();
    let error = broker.create_topic("orders", 1, &[(DEPTH, "deep")]).await.unwrap_err();
    assert_eq!(error.kind(), ErrorKind::Refused(E::INVALID_CONFIG));

    let (name, value) = (DEPTH.into(), Some("3".into()));
    let topic = create_topics::CreatableTopic {
        name: "orders".into(),
        num_partitions: 1,
        replication_factor: 1,
        configs: vec![create_topics::CreatableTopicConfig { name, value, ..Default::default() }],
        ..Default::default()
    };
    let request = CreateTopicsRequest { topics: vec![topic], ..Default::default() };
    let created = Client::of(&broker.server()).send(&request, 7).await.topics.remove(0);
    let described =
        created.configs.unwrap().into_iter().find(|config| config.name == DEPTH).unwrap();
    assert_eq!((described.value.as_deref(), described.config_source), (Some("3"), OF_TOPIC));
    assert_eq!(depth(&broker).await, Some(("3".into(), OF_TOPIC)));
}

#[tokio::test(start_paused = true)]
async fn stored_value_survives_a_removed_or_stricter_config_declaration() {
    let store = MemoryStore::new();
    let broker = with_orders(store.clone(), with_depth()).await;
    assert_eq!(alter(&broker, DEPTH, Some("3")).await.0, E::NONE);
    shut_down(broker).await;

    // Small spans make the metadata take snapshots.
    let stricter = config().with_topic_config(DEPTH, "true", str::parse::<bool>);
    for config in [Clock::new().config(1, 200), stricter] {
        let broker = Broker::open(store.clone(), config).await.unwrap();
        for time in 1000..1030 {
            assert_eq!(alter(&broker, "retention.ms", Some(&time.to_string())).await.0, E::NONE);
        }
        assert_eq!(alter(&broker, DEPTH, Some("4")).await.0, E::INVALID_CONFIG);
        assert_eq!(depth(&broker).await, Some(("3".into(), OF_TOPIC)));
        shut_down(broker).await;
    }

    let broker = Broker::open(store, config()).await.unwrap();
    assert_eq!(alter(&broker, DEPTH, None).await.0, E::NONE);
    assert_eq!(depth(&broker).await, None);
}

#[tokio::test(start_paused = true)]
async fn invalid_custom_config_declaration_fails_startup() {
    for (name, default, text) in [
        ("retention.ms", "1", "the topic config retention.ms already exists"),
        (DEPTH, "1", "the topic config acme.depth already exists"),
        ("a=b", "1", "invalid topic config \"a=b\""),
        ("acme.width", "wide", "invalid acme.width: invalid digit"),
    ] {
        let config = with_depth().with_topic_config(name, default, str::parse::<u8>);
        let error = Broker::open(MemoryStore::new(), config).await.unwrap_err();
        assert!(error.kind() == ErrorKind::Config && error.to_string().contains(text), "{error}");
    }
}

#[tokio::test(start_paused = true)]
async fn append_rejects_a_whole_batch_if_a_compacted_topic_would_drop_a_record() {
    let config = config().set("log.cleanup.policy", "compact");
    let broker = Broker::open(MemoryStore::new(), config).await.unwrap();
    broker.create_topic("inherited", 1, &[]).await.unwrap();
    broker.create_topic("both", 1, &[("cleanup.policy", "delete,compact")]).await.unwrap();
    broker.create_topic("plain", 1, &[("cleanup.policy", "delete")]).await.unwrap();

    let records = [kafka_broker::Record::new(Some("".into()), None), value("no key")];
    for topic in ["inherited", "both"] {
        let error = broker.append(topic, 0, &records).await.unwrap_err();
        assert_eq!(error.kind(), ErrorKind::Refused(E::INVALID_RECORD));
        assert!(error.to_string().starts_with("record 1 has no key"), "{error}");
        assert_eq!(broker.append(topic, 0, &records[..1]).await.unwrap(), 0);
    }
    broker.append("plain", 0, &records).await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn listener_prefixed_value_has_kafkas_range() {
    let broker = Broker::open(MemoryStore::new(), config()).await.unwrap();
    let mut client = Client::of(&broker.server());
    for (prefix, value, expected) in [
        ("listener.name.plaintext.", "-1", E::NONE),
        ("listener.name.plaintext.", "x", E::INVALID_REQUEST),
        ("", "-1", E::INVALID_REQUEST),
    ] {
        let name = format!("{prefix}log.cleaner.dedupe.buffer.size");
        let response = client.send(&set_config((4, "1"), &name, value), 1).await;
        assert_eq!(response.responses[0].error_code, expected, "{name}={value}");
    }
}
