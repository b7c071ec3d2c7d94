//! Tests that the broker rejects the settings that would be unsafe to ignore.

use kafka_broker::__testing::add_node;
use kafka_broker::{Broker, ErrorKind, MemoryStore};
use kafka_wire::ErrorCode as E;

use crate::support::*;

const UNSAFE: [(&str, &str); 18] = [
    ("listeners", "PLAINTEXT://:1, sasl_ssl://:2"),
    ("advertised.listeners", "SSL://a:1"),
    ("listener.security.protocol.map", "OUTSIDE:SASL_PLAINTEXT"),
    ("listener.security.protocol.map", "PLAINTEXT:SSL"),
    ("sasl.enabled.mechanisms", "SCRAM-SHA-512"),
    ("ssl.client.auth", "required"),
    ("ssl.keystore.password", "secret"),
    ("listener.name.a.plain.sasl.jaas.config", "secret"),
    ("listener.name.a.principal.builder.class", "Mine"),
    ("connections.max.reauth.ms", "1000"),
    ("super.users", "User:admin"),
    ("allow.everyone.if.no.acl.found", "false"),
    ("alter.config.policy.class.name", "Mine"),
    ("create.topic.policy.class.name", "Mine"),
    ("client.quota.callback.class", "Mine"),
    ("security.providers", "Mine"),
    ("log.cleaner.enable", "False"),
    ("log.cleaner.threads", "0"),
];

#[test]
fn rejects_a_setting_that_is_unsafe_to_ignore_except_in_a_test_cluster() {
    for (name, value) in UNSAFE {
        let mut config = config().set(name, value);
        let error = config.check().expect_err(name);
        assert_eq!(error.kind(), ErrorKind::Config);
        let text = error.to_string();
        assert!(text.starts_with(&format!("{name} would have no effect; ")), "{text}");
        assert!(!text.contains("secret"), "{text}");

        add_node(&mut config, "localhost", 9092, Vec::new());
        config.check().unwrap();
    }
}

#[test]
fn accepts_a_setting_that_is_applied_or_safe_to_ignore() {
    for (name, value) in [
        ("listeners", "PLAINTEXT://ssl:9092,CONTROLLER://:9093"),
        ("listener.security.protocol.map", "CONTROLLER:PLAINTEXT,SSL:SSL,SASL_SSL:SASL_SSL"),
        ("listener.name.ssl.max.connections", "5"),
        ("ssl.client.auth", "none"),
        ("ssl.keystore.location", ""),
        ("sasl.mechanism.inter.broker.protocol", "PLAIN"),
        ("sasl.server.max.receive.size", "1000"),
        ("allow.everyone.if.no.acl.found", "true"),
        ("log.cleaner.enable", "true"),
        ("log.cleaner.threads", "2"),
        ("num.io.threads", "8"),
    ] {
        config().set(name, value).check().expect(name);
    }
    config().set("log.cleaner.enable", false).set("log.cleaner.enable", true).check().unwrap();
}

#[test]
fn accepts_a_setting_that_the_application_applies_itself() {
    let secure = "SASL_SSL://:9093";
    config().set("listeners", secure).with_described("listeners", "SSL://:1").check().unwrap();
    config().with_described("listeners", secure).set("listeners", secure).check().unwrap();

    // The application's listeners do not change with a later setting.
    let plaintext = config().with_described("listeners", "PLAINTEXT://:9092");
    plaintext.set("listeners", secure).check().unwrap_err();
}

#[test]
fn described_value_cannot_replace_a_setting_that_takes_effect() {
    for (name, value) in [
        ("authorizer.class.name", "any"),
        ("log.retention.ms", "60000"),
        ("max.connections", "10"),
        ("offsets.retention.minutes", "10"),
    ] {
        let error = config().set(name, value).with_described(name, value).check().unwrap_err();
        assert!(error.to_string().contains("the broker applies"), "{name}: {error}");
    }
}

#[tokio::test(start_paused = true)]
async fn rejects_a_dead_letter_topic_but_starts_with_a_stored_one() {
    const TOPIC: &str = "errors.deadletterqueue.topic.name";
    async fn set(broker: &Broker, name: &str, value: &str) -> E {
        let request = set_config((32, "workers"), name, value);
        Client::of(&broker.server()).send(&request, 1).await.responses[0].error_code
    }

    let store = MemoryStore::new();
    let mut test_cluster = config();
    add_node(&mut test_cluster, "localhost", 9092, Vec::new());
    let broker = Broker::open(store.clone(), test_cluster).await.unwrap();
    assert_eq!(set(&broker, TOPIC, "dlq.jobs").await, E::NONE);
    shut_down(broker).await;

    let broker = Broker::open(store, config()).await.unwrap();
    assert_eq!(set(&broker, "share.auto.offset.reset", "earliest").await, E::NONE);
    assert_eq!(set(&broker, TOPIC, "dlq.other").await, E::INVALID_CONFIG);
    assert_eq!(set(&broker, TOPIC, "").await, E::NONE);
}
