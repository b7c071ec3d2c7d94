//! Tests the audit log, and that the reported security settings are in effect.

use std::assert_matches;
use std::future::pending;
use std::net::SocketAddr;

use kafka_broker::{__testing, Broker, MemoryStore};
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::describe_configs::DescribeConfigsResource;
use kafka_wire::messages::*;
use kafka_wire::server::Peer;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::sleep;

use super::{assert_logged, lines};
use crate::support::*;

const NODE: (i8, &str) = (4, "1");

fn client_of(broker: &Broker, principal: &str, address: [u8; 4]) -> Client {
    let (client, far) = Client::pair();
    let server = broker.server();
    let peer = Peer::new((address, 1).into()).with_principal(principal);
    tokio::spawn(async move { server.serve_connection(far, peer).await });
    client
}

async fn described(broker: &Broker, name: &str) -> Option<String> {
    let resources = vec![DescribeConfigsResource {
        resource_type: NODE.0,
        resource_name: NODE.1.into(),
        configuration_keys: Some(vec![name.into()]),
        ..Default::default()
    }];
    let request = DescribeConfigsRequest { resources, ..Default::default() };
    let response = Client::of(&broker.server()).send(&request, 4).await;
    response.results[0].configs[0].value.as_deref().map(String::from)
}

#[tokio::test(start_paused = true)]
async fn denied_request_is_logged_but_filtered_topic_listing_is_not() {
    let broker = with_orders(MemoryStore::new(), config().set("authorizer.class.name", "a")).await;
    let mut client = client_of(&broker, "eve\nINFO", [10, 0, 0, 1]);
    lines();

    client.send(&MetadataRequest { topics: None, ..Default::default() }, 12).await;
    assert_logged(&[]);
    client.send(&delete_topic("a\nb"), 5).await;
    assert_logged(&[
        r#"INFO denied a request principal="User:eve\nINFO" peer=10.0.0.1:1 operation=Describe resource="Topic" name="a\nb" api=DeleteTopics"#,
    ]);
}

#[tokio::test(start_paused = true)]
async fn denial_logging_is_rate_limited_per_client() {
    let broker = with_orders(MemoryStore::new(), config().set("authorizer.class.name", "a")).await;
    let mut eve = client_of(&broker, "eve", [10, 0, 0, 1]);
    lines();

    for _ in 0..30 {
        eve.send(&metadata("orders"), 12).await;
    }
    assert_eq!(lines().len(), 10);
    for number in 0..120 {
        eve.send(&metadata(&format!("t{number}")), 12).await;
    }
    assert_eq!(lines().len(), 90);

    client_of(&broker, "bob", [10, 0, 0, 2]).send(&metadata("orders"), 12).await;
    assert_logged(&[r#"INFO denied a request principal="User:bob"… skipped=30"#]);
    sleep(MINUTE).await;
    eve.send(&metadata(&"x".repeat(5000)), 12).await;
    assert_matches!(&lines()[..], [line] if line.len() < 500);
}

#[tokio::test(start_paused = true)]
async fn client_supplied_text_is_truncated_in_log_lines() {
    let config = Clock::new().config(1, 1 << 20).set("authorizer.class.name", "any");
    let config = config.set("allow.everyone.if.no.acl.found", "true");
    let broker = with_orders(MemoryStore::new(), config).await;
    let long = "é".repeat(400);
    let mut client = client_of(&broker, &long, [10, 0, 0, 1]);
    let protocol =
        join_group::JoinGroupRequestProtocol { name: long.as_str().into(), ..Default::default() };
    let join = JoinGroupRequest {
        group_id: long.as_str().into(),
        session_timeout_ms: 10_000,
        rebalance_timeout_ms: 60_000,
        protocol_type: "any".into(),
        protocols: vec![protocol],
        ..Default::default()
    };
    lines();

    client.send(&join, 3).await;
    client.send(&consumer_join(&format!("{long}c"), &long, "orders"), 1).await;
    client.send(&share_join(&format!("{long}s"), "m", "orders"), 1).await;
    client.send(&set_config(NODE, &long, "value"), 1).await;
    client.send(&create_acl(&long), 3).await;
    broker.set_user(&long, "secret").await.unwrap();
    sleep(MINUTE).await;

    let log = lines().join("\n");
    assert!(!log.contains(&"é".repeat(251)), "{log}");
    for field in ["group", "protocol", "member", "config", "name", "user"] {
        assert!(log.contains(&format!(" {field}=\"{}...\"", "é".repeat(250))), "{field}: {log}");
    }
}

#[tokio::test(start_paused = true)]
async fn concurrent_changes_are_logged_with_the_right_principal() {
    let broker = with_orders(MemoryStore::new(), config()).await;
    let mut ann = client_of(&broker, "ann", [10, 0, 0, 1]);
    let mut bob = client_of(&broker, "bob", [10, 0, 0, 2]);
    let [a, b] = ["a", "b"]
        .map(|name| MetadataRequest { allow_auto_topic_creation: true, ..metadata(name) });
    lines();

    let (_, by_embedder, _) =
        tokio::join!(ann.send(&a, 12), broker.create_topic("c", 1, &[]), bob.send(&b, 12));
    by_embedder.unwrap();
    let mut lines = lines();
    lines.sort();
    let ends =
        [r#"by="User:ann" peer=10.0.0.1:1"#, r#"by="User:bob" peer=10.0.0.2:1"#, "partitions=1"];
    assert!(
        lines.len() == 3 && lines.iter().zip(ends).all(|(it, end)| it.ends_with(end)),
        "{lines:#?}"
    );
}

#[tokio::test(start_paused = true)]
async fn embedder_security_settings_are_described_and_read_only() {
    let jaas = "listener.name.a.plain.sasl.jaas.config";
    let settings =
        [("ssl.client.auth", "required"), ("ssl.key.password", "secret"), (jaas, "secret")];
    let with = settings.iter().fold(config(), |it, (name, value)| it.with_described(name, value));
    let broker = Broker::open(MemoryStore::new(), with).await.unwrap();

    let mut client = Client::of(&broker.server());
    for (name, value) in [
        ("ssl.client.auth", "none"),
        ("listener.name.a.ssl.truststore.location", "new.pem"),
        ("listeners", "PLAINTEXT://:1"),
        ("max.connections.per.ip", "1"),
        (jaas, "x"),
    ] {
        let response = client.send(&set_config(NODE, name, value), 1).await;
        assert_eq!(response.responses[0].error_code, E::INVALID_REQUEST, "{name}");
    }
    assert_eq!(described(&broker, "ssl.client.auth").await.unwrap(), "required");
    assert_eq!(described(&broker, "ssl.key.password").await, None);
    assert_eq!(described(&broker, jaas).await, None);
    assert!(config().with_described("super.users", "User:a").check().is_err());
}

#[tokio::test(start_paused = true)]
async fn startup_warns_of_a_stored_security_setting_until_it_is_deleted() {
    // The nodes of a test cluster store such a setting, as release 0.1.3 does.
    let store = MemoryStore::new();
    let mut lenient = config();
    __testing::add_node(&mut lenient, "localhost", 9092, Vec::new());
    let old = Broker::open(store.clone(), lenient).await.unwrap();
    let mut request = set_config(NODE, "ssl.client.auth", "required");
    let response = Client::of(&old.server().with_listener_name("1")).send(&request, 1).await;
    assert_eq!(response.responses[0].error_code, E::NONE);
    shut_down(old).await;

    for (warns, deletes) in [(true, false), (true, true), (false, false)] {
        lines();
        let broker = Broker::open(store.clone(), config()).await.unwrap();
        let is_warning = |it: &String| it.starts_with("WARN") && it.contains("ssl.client.auth");
        assert_eq!(lines().iter().any(is_warning), warns);
        assert_eq!(described(&broker, "ssl.client.auth").await.unwrap(), "none");
        if deletes {
            request.resources[0].configs[0].config_operation = 1;
            Client::of(&broker.server()).send(&request, 1).await;
        }
        shut_down(broker).await;
    }
}

#[tokio::test]
async fn per_ip_connection_limit_override_is_enforced() {
    async fn is_served(address: SocketAddr) -> Option<TcpStream> {
        let mut stream = TcpStream::connect(address).await.unwrap();
        // ApiVersions in version 0.
        stream.write_all(&[0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, 0, 0]).await.ok()?;
        stream.read_u8().await.ok().map(|_| stream)
    }

    for (overrides, expected) in [("127.0.0.1:2", 2), ("10.0.0.1:2, ::1:2", 0)] {
        let config = config().set("max.connections.per.ip", 0);
        let config = config.set("max.connections.per.ip.overrides", overrides);
        let broker = Broker::open(MemoryStore::new(), config).await.unwrap();
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        tokio::spawn(async move { broker.serve(listener, pending()).await });

        let streams =
            [is_served(address).await, is_served(address).await, is_served(address).await];
        assert_eq!(streams.iter().flatten().count(), expected);
    }
}
