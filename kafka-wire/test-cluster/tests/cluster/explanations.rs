//! Tests diagnostics: the transcript, wait timeouts, panics, and inspection of the cluster's
//! contents.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::time::Duration;

use kafka_test_cluster::{Limits, Record};
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::*;
use kafka_wire::records::BatchOptions;

use crate::support::*;

const HOUR: Duration = Duration::from_hours(1);

#[track_caller]
fn assert_in_order(text: &str, parts: &[&str]) {
    let mut rest = text;
    for part in parts {
        rest = rest.split_once(part).unwrap_or_else(|| panic!("no {part:?} in\n{text}")).1;
    }
}

/// A connection's line follows its last answer.
async fn until_closed(cluster: &Cluster) -> String {
    while !cluster.transcript().contains("closed: ") {
        tokio::time::sleep(Duration::from_millis(1)).await;
    }
    cluster.transcript()
}

#[tokio::test]
async fn the_transcript_has_requests_codes_faults_and_closed_connections() {
    let cluster = Cluster::builder().topic("orders", 1).start().unwrap();
    let mut client = client(&cluster).await;
    let id = topic(&mut client, "orders").await;
    let request = produce("orders", id, batch(BatchOptions::new(), &["a"]));
    cluster.fault::<ProduceRequest>().error(E::NOT_ENOUGH_REPLICAS);
    produced(&mut client, &request).await;
    let beat = HeartbeatRequest { group_id: "two\nlines".into(), ..Default::default() };
    let code = client.send(&beat).await.unwrap().error_code;
    cluster.fault::<FetchRequest>().close();
    client.send(&fetch(id, 0)).await.unwrap_err();
    drop(client);

    assert_in_order(
        &until_closed(&cluster).await,
        &[
            "node 1 tests@127.0.0.1:",
            "Metadata v13 topic=orders -> ok\n",
            "Produce v13 topic=orders -> NOT_ENOUGH_REPLICAS (19) [fault 1: error",
            &format!("Heartbeat v4 group=two\\nlines -> {code}\n"),
            "topic=orders -> no answer [fault 2: close]\n",
            "node 1 tests@",
            "closed: a fault has fired\n",
        ],
    );
}

#[tokio::test]
async fn transcript_shows_failed_authentication_without_the_password() {
    let cluster = Cluster::builder().user("alice", "right").start().unwrap();
    let mut client = client(&cluster).await;
    let handshake = SaslHandshakeRequest { mechanism: "PLAIN".into() };
    client.send(&handshake).await.unwrap();
    let login =
        SaslAuthenticateRequest { auth_bytes: "\0alice\0hunter2".into(), ..Default::default() };
    client.send(&login).await.unwrap();
    drop(client);

    let transcript = until_closed(&cluster).await;
    assert_in_order(&transcript, &["-> SASL_AUTHENTICATION_FAILED", "closed: "]);
    assert!(!transcript.contains("hunter2") && !transcript.contains("has left"), "{transcript}");
}

#[test]
fn transcript_reports_evicted_records_and_keeps_at_most_4096_lines() {
    let mut limits = Limits::default();
    limits.max_partition_bytes = 1000;
    let cluster = Cluster::builder().limits(limits).topic("orders", 1).start().unwrap();
    (0..5).for_each(|_| _ = cluster.append("orders", 0, [[0; 500]]));
    assert_in_order(&cluster.transcript(), &["orders-0 has dropped its records before offset"]);

    (0..4100).for_each(|_| cluster.advance(Duration::ZERO));
    assert_eq!(cluster.transcript().lines().count(), 4096);
}

#[tokio::test]
async fn a_fault_that_cannot_fire_gets_a_warning() {
    let cluster = Cluster::builder().topic("orders", 1).start().unwrap();
    topic(&mut client(&cluster).await, "orders").await;
    for (fault, warning) in [
        (cluster.fault::<MetadataRequest>().node(0).close(), "there is no node 0"),
        (cluster.fault::<FetchRequest>().group("a").close(), "a Fetch request names no group"),
        (cluster.fault::<VoteRequest>().close(), "the cluster does not serve Vote"),
    ] {
        let error = fault.wait(1).timeout(Duration::ZERO).await.unwrap_err().to_string();
        assert_in_order(&error, &[": close for ", warning, "Metadata v13 topic=orders"]);
        assert_in_order(&cluster.transcript(), &["warning: ", warning]);
    }

    let misspelled = cluster.fault::<FetchRequest>().topic("order").close();
    let error = misspelled.wait(1).timeout(Duration::ZERO).await.unwrap_err().to_string();
    assert_in_order(&error, &["there is no topic order\n"]);
}

#[tokio::test]
async fn panic_in_a_fault_closure_fails_the_test() {
    let cluster = cluster();
    cluster.fault::<MetadataRequest>().respond(|_| panic!("an assertion"));
    client(&cluster).await.send(&MetadataRequest::default()).await.unwrap_err();

    let panic = catch_unwind(AssertUnwindSafe(|| drop(cluster))).unwrap_err();
    assert_in_order(panic.downcast_ref::<String>().unwrap(), &["explanations.rs", "an assertion"]);
}

#[tokio::test]
async fn crashed_node_stays_in_metadata_until_its_timeout() {
    let cluster = Cluster::builder().nodes(2).topic("orders", 1).start().unwrap();
    let mut client = client_of(&cluster, 2).await;
    let mut listed = async || client.send(&MetadataRequest::default()).await.unwrap().brokers.len();

    // A node that is back in time keeps what it leads.
    cluster.crash_node(1, HOUR);
    assert!(std::net::TcpStream::connect(cluster.address(1)).is_err());
    cluster.start_node(1);
    cluster.advance(HOUR);
    assert_eq!((listed().await, cluster.leader("orders", 0)), (2, Some(1)));

    cluster.crash_node(1, HOUR);
    cluster.advance(HOUR / 2);
    assert_eq!((listed().await, cluster.leader("orders", 0)), (2, Some(1)));
    cluster.advance(HOUR / 2);
    assert_eq!((listed().await, cluster.leader("orders", 0)), (1, Some(2)));

    // The clock also runs by itself.
    cluster.start_node(1);
    cluster.crash_node(1, Duration::from_millis(1));
    while listed().await == 2 {}
}

#[tokio::test]
async fn wait_for_records_returns_records_from_all_partitions() {
    let cluster = cluster();
    let error = cluster.wait_for_records("orders", 2).timeout(Duration::ZERO).await.unwrap_err();
    assert_eq!(error.to_string(), "waited 0ns for 2 records in orders; it does not exist");

    let wait = cluster.wait_for_records("orders", 2).into_future();
    cluster.create_topic("orders", 2);
    cluster.append_records("orders", 1, [Record::tombstone("gone")]);
    cluster.append_records("orders", 0, [Record::new("a").with_header("h", "v").with_timestamp(7)]);

    let records = wait.await.unwrap();
    assert_eq!(records, cluster.all_records("orders"));
    assert_eq!(records[0].timestamp, 7);
    assert_eq!(records[0].headers, [("h".into(), Some("v".into()))]);
    assert_eq!((&records[1].key, &records[1].value), (&Some("gone".into()), &None));
}

#[tokio::test]
async fn assignment_lists_group_members_and_their_partitions() {
    let cluster = Cluster::builder().topic("orders", 2).start().unwrap();
    assert_eq!(cluster.assignment("group"), []);
    let join = ConsumerGroupHeartbeatRequest {
        group_id: "group".into(),
        member_id: "one".into(),
        rebalance_timeout_ms: 60_000,
        subscribed_topic_names: Some(vec!["orders".into()]),
        topic_partitions: Some(Vec::new()),
        ..Default::default()
    };
    assert_eq!(cluster.group_coordinator("group"), Some(1));
    assert_eq!(client(&cluster).await.send(&join).await.unwrap().error_code, E::NONE);

    let [member] = &cluster.assignment("group")[..] else { panic!("not one member") };
    assert_eq!((&*member.id, &*member.client_id), ("one", "tests"));
    assert_eq!(member.partitions, [("orders".into(), 0), ("orders".into(), 1)]);
}

#[tokio::test]
async fn a_closure_for_a_struct_that_is_not_served_gets_a_warning() {
    #[derive(kafka_wire::KafkaMessage)]
    #[kafka(request, api_key = 3, versions = "0", flexible = "none", response = Found)]
    struct LookupRequest {}
    #[derive(kafka_wire::KafkaMessage)]
    #[kafka(response, api_key = 3, versions = "0", flexible = "none")]
    struct Found {}
    #[derive(kafka_wire::KafkaMessage)]
    #[kafka(request, api_key = 3, versions = "0-13", flexible = "9+", response = MetadataResponse)]
    struct MixedRequest {}

    let cluster = Cluster::builder().topic("orders", 1).start().unwrap();
    let mut client = client(&cluster).await;
    let works = cluster
        .fault::<MixedRequest>()
        .edit(|response| response.topics[0].topic_id = uuid::Uuid::max());
    assert!(topic(&mut client, "orders").await.is_max());
    assert_eq!(works.fired(), 1);
    assert!(!cluster.transcript().contains("warning"));

    for (fault, served) in [
        (cluster.fault::<LookupRequest>().when(|_| true).close(), "MetadataRequest"),
        (cluster.fault::<LookupRequest>().respond(|_| Found {}), "MetadataRequest"),
        (cluster.fault::<LookupRequest>().edit(|_| {}), "MetadataResponse"),
    ] {
        topic(&mut client, "orders").await;
        let error = fault.wait(1).timeout(Duration::ZERO).await.unwrap_err().to_string();
        assert_in_order(&error, &["it can never fire: its closure takes ", served]);
    }
}
