//! Tests the broker's log output.

use std::cell::RefCell;
use std::fmt::{self, Write};
use std::future::pending;
use std::sync::Once;

use kafka_broker::{Broker, Config, MemoryStore};
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::*;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::sleep;
use tracing::field::Field;
use tracing::span::{Attributes, Id, Record};
use tracing::{Event, Level, Metadata, Subscriber};

use crate::probe::{Broken, Probe};
use crate::status::Constrained;
use crate::support::*;

mod extensions;
mod reference;
mod security;

const BY: &str = r#"by="User:ANONYMOUS" peer=127.0.0.1:1"#;
const FIRST: (&str, i32) = ("orders", 0);

thread_local! {
    /// The lines of the test on this thread, if it listens.
    static LINES: RefCell<Option<Vec<String>>> = const { RefCell::new(None) };
}

/// Writes events as `tracing-subscriber` does: the message as it is, and fields by `Debug`.
struct Lines;

impl Subscriber for Lines {
    fn enabled(&self, metadata: &Metadata<'_>) -> bool {
        *metadata.level() <= Level::INFO
    }

    fn event(&self, event: &Event<'_>) {
        LINES.with_borrow_mut(|lines| {
            let Some(lines) = lines else { return };
            let mut line = event.metadata().level().to_string();
            event.record(&mut |field: &Field, value: &dyn fmt::Debug| match field.name() {
                "message" => write!(line, " {value:?}").unwrap(),
                name => write!(line, " {name}={value:?}").unwrap(),
            });
            lines.push(line);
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

/// The lines since the last call. The first call starts to listen.
pub(crate) fn lines() -> Vec<String> {
    static LISTEN: Once = Once::new();
    LISTEN.call_once(|| tracing::subscriber::set_global_default(Lines).unwrap());
    let lines = LINES.replace(Some(Vec::new())).unwrap_or_default();
    assert!(!lines.iter().any(|line| line.contains(char::is_control)), "{lines:#?}");
    lines
}

/// Checks the lines since the last call. In a pattern, `…` stands for any text.
#[track_caller]
pub(crate) fn assert_logged(patterns: &[&str]) {
    let matches = |(line, pattern): (&String, &&str)| {
        let mut parts = pattern.split('…');
        let rest = line.strip_prefix(parts.next().unwrap());
        let rest = parts.fold(rest, |rest, part| Some(rest?.split_once(part)?.1));
        rest.is_some_and(|rest| rest.is_empty() || pattern.ends_with('…'))
    };
    let lines = lines();
    assert!(lines.len() == patterns.len() && lines.iter().zip(patterns).all(matches), "{lines:#?}");
}

#[tokio::test(start_paused = true)]
async fn startup_logs_a_summary_but_not_replayed_changes() {
    let store = MemoryStore::new();
    let first = with_orders(store.clone(), config()).await;
    first
        .commit_position("g", &first.topic("orders").await.unwrap(), 0, at_offset(0))
        .await
        .unwrap();

    lines();
    let second = Broker::open(store, config()).await.unwrap();
    first.run(pending::<()>()).await.unwrap_err();
    shut_down(second).await;
    assert_logged(&[
        "INFO lease acquired",
        "INFO previous broker is still running or did not shut down cleanly; waiting for its lease to expire lease=5s",
        "INFO broker started cluster_id=… starts=2 topics=1 partitions=2 groups=1 took=5.3…",
        "ERROR broker stopped error=another broker has taken over…",
        "INFO broker shut down",
    ]);
}

#[tokio::test(start_paused = true)]
async fn overdue_retention_and_its_completion_are_logged() {
    let probe = Probe::default();
    let config = Clock::new().config(1, 1 << 20).set("log.retention.check.interval.ms", 1000);
    let broker = Broker::open(probe.clone(), config).await.unwrap();
    broker.create_topic("orders", 1, &[("retention.ms", "1")]).await.unwrap();
    broker.append("orders", 0, &[value("a")]).await.unwrap();

    lines();
    probe.dials().delay = 10 * SECOND;
    sleep(6 * SECOND).await;
    assert_logged(&["WARN housekeeping is overdue…task=\"retention\" late=3…"]);
    assert_eq!(broker.status().overdue["retention"].as_secs_f64().round(), 4.0);

    probe.dials().delay = std::time::Duration::ZERO;
    sleep(6 * SECOND).await;
    assert_eq!(
        lines().last().unwrap(),
        "INFO overdue housekeeping round finished task=\"retention\""
    );
}

#[tokio::test(start_paused = true)]
async fn startup_warns_once_about_each_advertised_wildcard_address() {
    for (config, endpoints) in [
        (Config::new("0.0.0.0:9092"), &["PLAINTEXT://0.0.0.0:9092"][..]),
        (Config::new("[::]:9092"), &["PLAINTEXT://[::]:9092"]),
        (Config::new("a:1").with_listener("OUTER", "0.0.0.0:2"), &["OUTER://0.0.0.0:2"]),
        (Config::new("127.0.0.1:9092"), &[]),
    ] {
        lines();
        Broker::open(MemoryStore::new(), config).await.unwrap();
        let warnings = Vec::from_iter(lines().into_iter().filter(|it| it.starts_with("WARN")));
        assert_eq!(warnings.len(), endpoints.len(), "{warnings:?}");
        for (warning, endpoint) in warnings.iter().zip(endpoints) {
            assert!(warning.contains(endpoint) && warning.contains("Config::new"), "{warning}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn startup_warns_of_ignored_settings_but_config_check_does_not() {
    let config = config().set("num.network.threads", "5").set("num.io.threads", "5");
    lines();
    config.check().unwrap();
    assert_logged(&[]);

    let _broker = Broker::open(MemoryStore::new(), config).await.unwrap();
    assert_logged(&[
        "WARN these settings have no effect: num.io.threads, num.network.threads",
        "INFO lease acquired",
        "INFO broker started…",
    ]);
}

#[tokio::test(start_paused = true)]
async fn admin_changes_are_logged_without_secrets_but_traffic_is_not() {
    let config = config().set("authorizer.class.name", "any").set("super.users", "User:ANONYMOUS");
    let broker = Broker::open(MemoryStore::new(), config).await.unwrap();
    let mut client = Client::of(&broker.server());
    lines();

    broker.create_topic("orders", 2, &[("retention.ms", "-1")]).await.unwrap();
    client.send(&add_partitions("orders", 5), 3).await;
    client.send(&create_acl("a\nINFO forged"), 3).await;
    let filter = delete_acls::DeleteAclsFilter {
        resource_type_filter: 1,
        resource_name_filter: None,
        pattern_type_filter: 1,
        principal_filter: None,
        host_filter: None,
        operation: 1,
        permission_type: 1,
        ..Default::default()
    };
    client.send(&DeleteAclsRequest { filters: vec![filter], ..Default::default() }, 3).await;
    broker.set_user("b\r\x1b[2J", "secret").await.unwrap();
    let acl = r#"principal="User:alice" host="*" allow=true operation="Read" resource="Topic" name="a\nINFO forged" prefixed=false"#;
    assert_logged(&[
        r#"INFO created a topic topic="orders" id=… partitions=2"#,
        r#"INFO set a config resource=Topic name="orders" config="retention.ms" value="-1""#,
        &format!(r#"INFO added partitions to a topic topic="orders" partitions=5 {BY}"#),
        &format!("INFO created an ACL {acl} {BY}"),
        &format!("INFO deleted an ACL {acl} {BY}"),
        r#"INFO set a password user="b\r\u{1b}[2J" mechanism="SCRAM-SHA-256""#,
        r#"INFO set a password user="b\r\u{1b}[2J" mechanism="SCRAM-SHA-512""#,
    ]);

    for name in ["listener.name.a.plugin.password", "plugin.token\n"] {
        let response = client.send(&set_config((4, "1"), name, "secret"), 1).await;
        assert_eq!(response.responses[0].error_code, E::NONE);
        let set = format!(r#"INFO set a config resource=Broker name="1" config={name:?} {BY}"#);
        let lines = lines();
        assert!(lines.contains(&set) && !lines.concat().contains("secret"), "{lines:#?}");
    }

    client.send(&commit("g", FIRST, 0), 8).await;
    let mut writer = transactional(&mut client, "t").await;
    lines();
    for offset in 0..3 {
        client.send(&metadata("orders"), 12).await;
        assert_eq!(
            client.produce(&produce(FIRST, writer, Some("t"), 1, &["a"])).await.error_code,
            E::NONE
        );
        writer.epoch = client.send(&end("t", writer, true), 5).await.producer_epoch;
        client.fetch(&fetch(FIRST, 99, false)).await;
        client.send(&commit("g", FIRST, offset), 8).await;
        sleep(MINUTE).await;
    }
    client.send(&delete_topic("orders"), 5).await;
    assert_logged(&[
        &format!(r#"INFO deleted a topic topic="orders" id=… {BY}"#),
        &format!(
            r#"INFO deleted a config resource=Topic name="orders" config="retention.ms" {BY}"#
        ),
    ]);
}

#[tokio::test(start_paused = true)]
async fn rebalances_and_timeouts_are_logged() {
    let broker = with_orders(MemoryStore::new(), Clock::new().config(1, 1 << 20)).await;
    let mut client = Client::of(&broker.server());
    client.send(&share_join("s\n", "m", "orders"), 1).await;
    lines();
    client.send(&share_join("s\n", "n", "missing"), 1).await;
    assert_logged(&[r#"INFO group assignment computed group="s\n" members=2"#]);
    sleep(MINUTE).await;
    assert_logged(&[
        r#"INFO a member has timed out group="s\n" member="m""#,
        r#"INFO a member has timed out group="s\n" member="n""#,
    ]);

    let protocol =
        join_group::JoinGroupRequestProtocol { name: "p\n".into(), ..Default::default() };
    let join = JoinGroupRequest {
        group_id: "g\n".into(),
        session_timeout_ms: 10_000,
        rebalance_timeout_ms: 60_000,
        protocol_type: "any".into(),
        protocols: vec![protocol],
        ..Default::default()
    };
    client.send(&join, 3).await;
    client.send(&consumer_join("c\n", "m\n", "orders"), 1).await;
    sleep(MINUTE).await;
    assert_logged(&[
        r#"INFO group rebalance started group="g\n" generation=0 reason="a member has joined""#,
        r#"INFO group generation started group="g\n" generation=1 members=1 protocol="p\n""#,
        r#"INFO group rebalance started group="c\n" epoch=… reason="a member has joined or …"#,
        r#"INFO group assignment computed group="c\n" epoch=… members=1"#,
        r#"INFO a member has timed out group="g\n" member=…"#,
        r#"INFO group rebalance started group="g\n" generation=1 reason="a member has timed out""#,
        r#"INFO group generation started group="g\n" generation=2 members=0"#,
        r#"INFO a member has timed out group="c\n" member="m\n""#,
        r#"INFO group rebalance started group="c\n" epoch=… reason="a member has left or timed out""#,
    ]);

    let writer = transactional(&mut client, "t\n").await;
    client.produce(&produce(FIRST, writer, Some("t\n"), 1, &["a"])).await;
    lines();
    sleep(2 * MINUTE).await;
    assert_logged(&[r#"INFO aborting timed-out transaction transactional_id="t\n""#]);
}

#[tokio::test(start_paused = true)]
async fn retention_and_compaction_are_logged() {
    let probe = Probe::default();
    probe.dials().can_replace = true;
    let broker = Broker::open(probe, Clock::new().config(1, 1 << 20)).await.unwrap();
    broker.create_topic("short", 1, &[("retention.ms", "1000")]).await.unwrap();
    let configs = [("cleanup.policy", "compact"), ("segment.ms", "1000")];
    broker.create_topic("table", 1, &configs).await.unwrap();
    lines();

    let mut record = value("a");
    record.key = Some("key".into());
    for topic in ["short", "table", "table"] {
        broker.append(topic, 0, &[record.clone()]).await.unwrap();
        sleep(2 * SECOND).await;
    }
    sleep(10 * MINUTE).await;
    assert_logged(&[
        r#"INFO compacted a partition topic="table" partition=0 end=1"#,
        r#"INFO deleted old records topic="short" partition=0 start=1"#,
    ]);
}

#[tokio::test(start_paused = true)]
async fn repeated_store_failure_is_logged_once_with_partition_and_causes() {
    let broker = with_orders(Constrained(MemoryStore::new()), config()).await;
    lines();
    for _ in 0..5 {
        broker.append("orders", 1, &[value("a")]).await.unwrap_err();
    }
    assert_logged(&[
        r#"ERROR log operation failed log=…-1 topic="orders" partition=1 method="open" error=…: db error: violates a constraint\nDETAIL: a row"#,
    ]);
}

#[tokio::test(start_paused = true)]
async fn prolonged_store_failures_do_not_flood_the_log() {
    let probe = Probe::default();
    let broker = Broker::open(probe.clone(), Clock::new().config(1, 1 << 20)).await.unwrap();
    broker.create_topic("orders", 40, &[]).await.unwrap();
    let orders = broker.topic("orders").await.unwrap();
    broker.commit_position("g", &orders, 0, at_offset(0)).await.unwrap();
    lines();

    // Each second, every other append succeeds.
    for second in 0..120 {
        probe.dials().broken = (second % 2 == 0).then_some(("", Broken::Fails));
        for partition in 0..40 {
            let _ = broker.append("orders", partition, &[value("a")]).await;
        }
        let _ = broker.commit_position("g", &orders, 0, at_offset(0)).await;
        sleep(SECOND).await;
    }
    let lines = lines();
    assert!(broker.status().store["append"].failures > 2000);
    assert!(lines.len() < 50, "{lines:#?}");
    for text in ["log operation failed", "log recovered", "coordinator failed", " suppressed="] {
        assert!(lines.iter().any(|line| line.contains(text)), "{text}: {lines:#?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_lost_lease_is_logged_once_and_not_for_each_connection() {
    let probe = Probe::default();
    let broker = with_orders(probe.clone(), config()).await;
    lines();
    probe.fail(|_, _| true);
    sleep(5 * MINUTE).await;
    let lost = lines();
    assert_eq!(lost.iter().filter(|line| line.starts_with("WARN lease lost")).count(), 1);
    assert!(lost.len() < 50, "{lost:#?}");

    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let clients = async {
        let mut stream = TcpStream::connect(address).await.unwrap();
        assert_eq!(stream.read(&mut [0]).await.unwrap(), 0);
    };
    broker.server().serve(listener, clients).await;
    assert!(!lines().iter().any(|line| line.contains("closed")));
}

#[tokio::test]
async fn disconnect_lowers_the_connection_count_and_is_not_logged() {
    let broker = with_orders(MemoryStore::new(), config()).await;
    let until_connections = async |count| {
        while broker.status().connections != count {
            tokio::task::yield_now().await;
        }
    };
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    lines();

    let clients = async {
        let mut stream = TcpStream::connect(address).await.unwrap();
        stream.write_all(b"\0\0\0\x20half").await.unwrap();
        until_connections(1).await;
        drop(stream);
        until_connections(0).await;
    };
    broker.server().serve(listener, clients).await;
    assert_logged(&[]);
}
