//! Compares the tables in `docs/broker-reference.md` with what the broker advertises and logs.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;

use kafka_broker::{Broker, MemoryStore};
use kafka_wire::messages::describe_configs::DescribeConfigsResource;
use kafka_wire::messages::*;
use kafka_wire::{ApiKey, ErrorCode};

use super::lines;
use crate::support::*;

const TOPIC: (i8, &str) = (2, "orders");
const NODE: (i8, &str) = (4, "1");
const GROUP: (i8, &str) = (32, "billing");

/// The table describes these configs of a broker in words: the defaults of topics and groups, and the
/// settings of the coordinators.
const IN_WORDS: [&str; 9] = [
    "compression.type",
    "group.*",
    "log.*",
    "max.decompressed.message.bytes",
    "message.max.bytes",
    "min.insync.replicas",
    "offset*",
    "share.*",
    "transaction*",
];

#[tokio::test(start_paused = true)]
async fn documented_apis_match_the_advertised_apis() {
    let broker = Broker::open(MemoryStore::new(), config()).await.unwrap();
    let advertised = Client::of(&broker.server()).send(&ApiVersionsRequest::default(), 0).await;
    let advertised =
        BTreeSet::from_iter(advertised.api_keys.iter().map(|it| ApiKey(it.api_key).to_string()));

    let section = section("APIs");
    let rows = section.lines().filter(|line| line.starts_with("| ")).skip(1);
    let entries = rows.flat_map(|row| row.split('|').nth(2).unwrap().split(','));
    let listed = entries.map(|entry| entry.split_whitespace().next().unwrap().to_owned());
    assert_eq!(BTreeSet::from_iter(listed), advertised);
    assert!(section.contains(&format!("supports {} APIs", advertised.len())));
}

#[tokio::test(start_paused = true)]
async fn documented_topic_and_group_configs_match_those_that_take_effect() {
    let broker = with_orders(MemoryStore::new(), config()).await;
    let mut client = Client::of(&broker.server());

    for (resource, row) in [(TOPIC, "a topic"), (GROUP, "group |")] {
        let mut in_effect = BTreeSet::new();
        for (name, value) in described(&mut client, resource).await {
            lines();
            let response = client.send(&set_config(resource, &name, &value), 1).await;
            if response.responses[0].error_code == ErrorCode::NONE && !has_warned() {
                in_effect.insert(name);
            }
        }
        assert_agree(&listed(row), &in_effect, &[]);
    }
}

#[tokio::test(start_paused = true)]
async fn documented_broker_configs_match_those_that_take_effect() {
    let broker = Broker::open(MemoryStore::new(), config()).await.unwrap();
    let mut configs = described(&mut Client::of(&broker.server()), NODE).await;
    // Kafka does not describe the configs of its authorizer.
    configs.insert("super.users".into(), "User:admin".into());
    configs.insert("authorizer.class.name".into(), "any".into());
    configs.insert("allow.everyone.if.no.acl.found".into(), "true".into());
    // These are described without a value, and take only certain ones.
    let selector = "org.apache.kafka.common.replica.RackAwareReplicaSelector";
    configs.insert("replica.selector.class".into(), selector.into());
    configs.insert("max.connections.per.ip.overrides".into(), "127.0.0.1:5".into());

    let mut in_effect = BTreeSet::new();
    for (name, value) in configs {
        lines();
        let opened = Broker::open(MemoryStore::new(), with_acls(config()).set(&name, value)).await;
        if opened.is_ok() && !has_warned() {
            in_effect.insert(name);
        }
    }

    // A feature's level is given at the start too, but is no config that Kafka describes.
    let mut listed = listed("| the broker");
    listed.retain(|name| name != "transaction.version");
    assert_agree(&listed, &in_effect, &IN_WORDS);
}

fn section(title: &str) -> String {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/broker-reference.md");
    let page = fs::read_to_string(path).unwrap();
    let mut sections = page.split("\n## ");
    sections.find(|it| it.lines().next() == Some(title)).unwrap().to_owned()
}

/// The names of configs in the rows that contain `words`. A name may end with `*`.
fn listed(words: &str) -> Vec<String> {
    let section = section("Configs");
    let rows = section.lines().filter(|line| line.starts_with("| ") && line.contains(words));
    let quoted = rows.flat_map(|row| row.split('`').skip(1).step_by(2));
    quoted.filter(|it| it.contains('.')).map(String::from).collect()
}

/// Each config of a resource, with a value that it can take.
async fn described(client: &mut Client, (kind, name): (i8, &str)) -> BTreeMap<String, String> {
    let resource = DescribeConfigsResource {
        resource_type: kind,
        resource_name: name.into(),
        configuration_keys: None,
        ..Default::default()
    };
    let request = DescribeConfigsRequest { resources: vec![resource], ..Default::default() };
    let configs = client.send(&request, 4).await.results.remove(0).configs;
    let values = configs.iter().map(|it| (&it.name, it.value.as_deref().unwrap_or("1")));
    values.map(|(name, value)| (name.to_string(), value.to_owned())).collect()
}

fn has_warned() -> bool {
    lines().iter().any(|line| line.contains("no effect"))
}

#[track_caller]
fn assert_agree(listed: &[String], in_effect: &BTreeSet<String>, in_words: &[&str]) {
    let matches = |pattern: &str, name: &str| match pattern.strip_suffix('*') {
        Some(start) => name.starts_with(start),
        None => name == pattern,
    };
    let patterns = || listed.iter().map(String::as_str).chain(in_words.iter().copied());

    let ignored = patterns().filter(|pattern| !in_effect.iter().any(|name| matches(pattern, name)));
    assert_eq!(Vec::from_iter(ignored), [""; 0], "these are listed, and have no effect");
    let missing = in_effect.iter().filter(|name| !patterns().any(|it| matches(it, name)));
    assert_eq!(Vec::from_iter(missing), [""; 0], "these take effect, and are not listed");
}
