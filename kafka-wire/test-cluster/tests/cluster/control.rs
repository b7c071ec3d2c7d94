//! The control server, as a test in another language sees it.

use std::io::{Read, Write};
use std::net::TcpStream;

use kafka_test_cluster::{Builder, Control};
use kafka_wire::ErrorCode as E;
use kafka_wire::messages::*;
use serde_json::{Value, json};

use crate::support::*;

fn builder() -> Builder {
    Cluster::builder().nodes(2).topic("orders", 2).control(Control::new("127.0.0.1:0"))
}

fn address(cluster: &Cluster) -> &str {
    cluster.control_url().unwrap().strip_prefix("http://").unwrap()
}

/// Returns the status and the body.
fn send(cluster: &Cluster, route: &str, headers: &str, body: &str) -> (u16, String) {
    let mut stream = TcpStream::connect(address(cluster)).unwrap();
    let head = format!("{route} HTTP/1.1\r\n{headers}\r\nConnection: close\r\n\r\n");
    stream.write_all((head + body).as_bytes()).unwrap();

    let mut response = String::new();
    stream.read_to_string(&mut response).unwrap();
    (response[9..12].parse().unwrap(), response.split_once("\r\n\r\n").unwrap().1.into())
}

fn call(cluster: &Cluster, route: &str, body: &str) -> (u16, String) {
    let headers = format!("Host: {}\r\nContent-Length: {}", address(cluster), body.len());
    send(cluster, route, &headers, body)
}

/// With HTTP/1.0, a long answer comes without chunks.
fn get(cluster: &Cluster, path: &str) -> Value {
    let mut stream = TcpStream::connect(address(cluster)).unwrap();
    write!(stream, "GET {path} HTTP/1.0\r\nHost: localhost\r\n\r\n").unwrap();
    let response = std::io::read_to_string(stream).unwrap();
    serde_json::from_str(response.split_once("\r\n\r\n").unwrap().1).unwrap()
}

/// The offsets of the records that a path returns.
fn offsets(cluster: &Cluster, path: &str) -> Vec<i64> {
    let records = get(cluster, path);
    records.as_array().unwrap().iter().map(|record| record["offset"].as_i64().unwrap()).collect()
}

#[track_caller]
fn expect(cluster: &Cluster, route: &str, body: &str, status: u16, part: &str) -> String {
    let (found, text) = call(cluster, route, body);
    assert!(found == status && text.contains(part), "{route} {body}: {found} {text}");
    text
}

#[tokio::test]
async fn injects_faults_and_lists_requests() {
    let cluster = builder().start().unwrap();
    let mut client = client(&cluster).await;
    let request = fetch(topic(&mut client, "orders").await, 0);
    let fault = r#"{"api": "Fetch", "error": "OFFSET_OUT_OF_RANGE", "times": 1}"#;
    expect(&cluster, "POST /faults", fault, 200, r#""id":1"#);
    expect(&cluster, "POST /faults/1/wait", r#"{"timeout_ms": 0}"#, 408, "it has fired 0");

    for code in [E::OFFSET_OUT_OF_RANGE, E::NONE] {
        assert_eq!(partition(&client.send(&request).await.unwrap()).error_code, code);
    }
    expect(&cluster, "POST /faults/1/wait", "", 200, r#""fired":1"#);
    let listed = expect(&cluster, "GET /requests?api=Fetch", "", 200, r#"["OFFSET_OUT_OF_RANGE"]"#);
    assert_eq!(listed.matches(r#""topics":["orders"]"#).count(), 2);
    expect(&cluster, "GET /requests/3", "", 200, r#""errorCode":1"#);
    expect(&cluster, "POST /faults", r#"{"node": 0, "close": true}"#, 200, "there is no node 0");
}

#[tokio::test]
async fn http_endpoints_modify_and_reset_nodes_records_and_groups() {
    let cluster = builder().start().unwrap();
    let ok = |route, body, part| expect(&cluster, route, body, 200, part);
    let records =
        r#"{"records": [{"key": "k", "headers": [{"key": "h"}]}, {"value": {"base64": "/w=="}}]}"#;
    ok("POST /topics/orders/records", records, r#"{"offset":0}"#);
    ok("GET /topics/orders/records?partition=0", "", r#""value":{"base64":"/w=="}"#);
    ok("POST /topics/orders/wait", r#"{"records": 2}"#, r#""key":"k""#);
    ok("POST /topics", r#"{"name": "other"}"#, "{}");

    ok("POST /groups/a%20b/coordinator", r#"{"node": 1}"#, r#"{"node":1}"#);
    let partitions = vec![offset_commit::OffsetCommitRequestPartition {
        committed_offset: 1,
        ..Default::default()
    }];
    let topic = offset_commit::OffsetCommitRequestTopic {
        name: "orders".into(),
        partitions,
        ..Default::default()
    };
    let commit =
        OffsetCommitRequest { group_id: "a b".into(), topics: vec![topic], ..Default::default() };
    client(&cluster).await.send_at(&commit, 8).await.unwrap();
    ok("GET /groups", "", r#""lag":1"#);
    ok("POST /groups/a%20b/wait", r#"{"topic": "orders", "offset": 1}"#, r#"{"offset":1}"#);

    ok("POST /topics/orders/leader", r#"{"partition": 0, "node": 2}"#, "{}");
    ok("POST /nodes/2/crash", "", "{}");
    assert_eq!(cluster.leader("orders", 0), Some(2));
    ok("POST /clock", r#"{"advance_ms": 60000}"#, "{}");
    assert_eq!(cluster.leader("orders", 0), Some(1));
    ok("POST /nodes/1/stop", "", "{}");
    ok("POST /faults", r#"{"always": true, "close": true}"#, "id");

    ok("POST /reset", "", "{}");
    for route in ["GET /groups", "GET /faults", "GET /requests"] {
        assert_eq!(call(&cluster, route, ""), (200, "[]\n".into()));
    }
    assert_eq!(cluster.topics(), [("orders".into(), 2)].into());
    assert_eq!(cluster.all_records("orders"), []);
    assert_eq!([0, 1].map(|index| cluster.leader("orders", index)), [Some(1), Some(2)]);
    client_of(&cluster, 2).await;
    assert_eq!(cluster.committed_offset("a b", "orders", 0), None);
}

#[test]
fn invalid_request_gets_400_with_a_suggestion() {
    let cluster = builder().start().unwrap();
    for (route, body, part) in [
        ("POST /faults", r#"{"api": "Fech", "close": true}"#, "the nearest is `Fetch`"),
        ("POST /faults", r#"{"error": "OFFSET_OUT_OF_RANG"}"#, "is `OFFSET_OUT_OF_RANGE`"),
        ("POST /faults", r#"{"close": true, "time": 1}"#, "the nearest is `times`"),
        ("POST /faults", r#"{"close": true, "times": -1}"#, "times: -1 is out of range"),
        ("POST /faults", r#"{"close": true, "silence": true}"#, "give one of"),
        ("POST /clock", "{}", "`advance_ms` is missing"),
        ("POST /clock", "{", "not JSON"),
        ("POST /nodes/3/stop", "", "the ids are 1 to 2"),
        ("GET /topics/order/records", "", "the nearest is `orders`"),
        ("GET /topics/orders/records?partition=2", "", "orders has 0 to 1"),
        ("GET /topics/orders/records?offset=2", "", "offset needs a partition"),
        ("POST /topics/orders/configs", r#"{"configs": {"retention.m": 1}}"#, "is retention.ms"),
        ("POST /topics/orders/configs", r#"{"configs": {"retention.ms": []}}"#, "expected a"),
        ("POST /topics/orders/compact", "", "no compacted topic"),
        ("GET /share-groups/workers", "", "unknown share group"),
    ] {
        expect(&cluster, route, body, 400, part);
    }
    expect(&cluster, "POST /fault", "", 404, "the nearest is `POST /faults`");
    expect(&cluster, "POST /faults", &" ".repeat((1 << 20) + 1), 413, "1 MiB");
    assert_eq!(call(&cluster, "GET /faults", "").1, "[]\n");
}

#[test]
fn rejects_unauthenticated_and_cross_origin_requests() {
    // This fails before it listens.
    let error = builder().control(Control::new("0.0.0.0:0")).start().unwrap_err();
    assert!(error.to_string().contains("needs a token"), "{error}");

    let cluster = builder().control(Control::new("127.0.0.1:0").token("tiger")).start().unwrap();
    for (headers, status) in [
        ("Host: localhost:1\r\nAuthorization: Bearer tiger", 200),
        ("Host: [::1]\r\nOrigin: http://[::1]\r\nAuthorization: Basic OnRpZ2Vy", 200),
        ("Host: localhost\r\nSec-Fetch-Site: none\r\nAuthorization: Bearer tiger", 200),
        ("Host: localhost\r\nReferer: http://localhost/\r\nAuthorization: Bearer tiger", 200),
        ("Host: localhost\r\nSec-Fetch-Site: cross-site\r\nAuthorization: Bearer tiger", 403),
        ("Host: localhost\r\nSec-Fetch-Site: same-site\r\nAuthorization: Bearer tiger", 403),
        ("Host: localhost\r\nReferer: http://localhost:1/\r\nAuthorization: Bearer tiger", 403),
        ("Host: localhost", 401),
        ("Host: localhost\r\nAuthorization: Bearer tige", 401),
        ("Host: site.example\r\nAuthorization: Bearer tiger", 403),
        ("Host: localhost\r\nOrigin: http://localhost:1\r\nAuthorization: Bearer tiger", 403),
        ("Host: localhost\r\nOrigin: null\r\nAuthorization: Bearer tiger", 403),
    ] {
        assert_eq!(send(&cluster, "GET /nodes", headers, "").0, status, "{headers}");
    }
}

#[tokio::test]
async fn html_pages_escape_text_and_hide_secrets() {
    let cluster = builder().user("alice", "hunter2").start().unwrap();
    let mut client = Client::new(stream(&cluster, 1).await, Some("<b>".into()));
    client.negotiate(&hello()).await.unwrap();
    client.send(&SaslHandshakeRequest { mechanism: "PLAIN".into() }).await.unwrap();
    let auth_bytes = "\0alice\0hunter2".into();
    client.send(&SaslAuthenticateRequest { auth_bytes, ..Default::default() }).await.unwrap();

    expect(&cluster, "GET /", "", 200, "&lt;b&gt;@127.0.0.1");
    expect(&cluster, "GET /requests/2", "", 200, r#""authBytes":"(hidden)""#);
    let page = expect(&cluster, "GET /frames/2", "", 200, "SaslAuthenticateResponse");
    let digits: String = page.chars().filter(char::is_ascii_alphanumeric).collect();
    assert!(
        !page.contains("<b>") && !page.contains("hunter") && !digits.contains("68756e"),
        "{page}"
    );
}

#[test]
fn records_endpoint_returns_one_page_or_all_records() {
    let cluster = builder().start().unwrap();
    for _ in 0..50 {
        cluster.append("orders", 0, vec!["x".repeat(1000); 10]);
    }
    cluster.append("orders", 1, ["last"]);

    let page = |query: &str| offsets(&cluster, &format!("/topics/orders/records{query}"));
    assert_eq!(page(""), Vec::from_iter((0..500).chain([0])));
    assert_eq!(page("?partition=0&offset=15&limit=100&committed=true"), Vec::from_iter(15..115));
    assert_eq!(page("?partition=0&offset=498&limit=100"), [498, 499]);
    assert_eq!(page("?partition=0&offset=501"), [0; 0]);
    assert_eq!(page("?limit=2"), [0, 1]);
}

#[test]
fn sets_topic_configs_and_triggers_compaction_and_retention() {
    let cluster = builder().start().unwrap();
    let ok = |route, body, part| expect(&cluster, route, body, 200, part);
    ok("POST /topics", r#"{"name": "state", "configs": {"cleanup.policy": "compact"}}"#, "{}");
    cluster.append_keyed("state", 0, [("a", "1"), ("a", "2"), ("b", "3")]);
    ok("POST /topics/state/compact", "", "{}");
    assert_eq!(offsets(&cluster, "/topics/state/records"), [1, 2]);

    let configs = r#"{"configs": {"cleanup.policy": null, "retention.ms": 1000}}"#;
    ok("POST /topics/state/configs", configs, r#""retention.ms":"1000""#);
    assert_eq!(get(&cluster, "/topics/state/configs")["cleanup.policy"], "delete");
    ok("POST /clock", r#"{"advance_ms": 2000}"#, "{}");
    ok("POST /clean", "", "{}");
    assert_eq!(offsets(&cluster, "/topics/state/records"), [0; 0]);
}

#[tokio::test]
async fn reports_share_group_members_and_progress() {
    let cluster = builder().nodes(1).start().unwrap();
    cluster.append("orders", 0, ["a", "b", "c"]);
    let configs = r#"{"configs": {"share.auto.offset.reset": "earliest"}}"#;
    expect(&cluster, "POST /groups/workers/configs", configs, 200, "earliest");
    assert_eq!(get(&cluster, "/share-groups"), json!([]));

    cluster.group_coordinator("workers").unwrap();
    let mut client = client(&cluster).await;
    let join = ShareGroupHeartbeatRequest {
        group_id: "workers".into(),
        member_id: "one".into(),
        subscribed_topic_names: Some(vec!["orders".into()]),
        ..Default::default()
    };
    client.send(&join).await.unwrap();
    let topics = vec![share_fetch::FetchTopic {
        topic_id: topic(&mut client, "orders").await,
        partitions: vec![share_fetch::FetchPartition::default()],
        ..Default::default()
    }];
    let fetch = ShareFetchRequest {
        group_id: Some("workers".into()),
        member_id: Some("one".into()),
        max_records: 10,
        batch_size: 10,
        topics,
        ..Default::default()
    };
    client.send(&fetch).await.unwrap();

    let group = get(&cluster, "/share-groups/workers");
    assert_eq!(get(&cluster, "/share-groups"), json!([group]));
    assert_eq!(group["members"], 1);
    let first = &group["partitions"][0];
    assert_eq!([&first["start_offset"], &first["acquired"], &first["lag"]], [0, 3, 3]);
    expect(&cluster, "GET /", "", 200, "<td>workers</td><td>1</td><td>3</td>");
}

#[tokio::test]
async fn status_page_shows_nodes_and_faults_and_filters_failed_requests() {
    let cluster = builder().start().unwrap();
    cluster.stop_node(2);
    cluster.fault::<FetchRequest>().times(3).error(E::OFFSET_OUT_OF_RANGE);
    let mut client = client(&cluster).await;
    let request = fetch(topic(&mut client, "orders").await, 0);
    client.send(&request).await.unwrap();

    for part in ["Failed requests: 1", ">stopped<", "(1) for Fetch</td><td>1</td><td>2</td>"] {
        expect(&cluster, "GET /", "", 200, part);
    }
    let failed = expect(&cluster, "GET /?failed=true", "", 200, "-&gt; OFFSET_OUT_OF_RANGE");
    assert!(!failed.contains("Metadata"), "{failed}");
    assert_eq!(get(&cluster, "/requests?failed=true").as_array().unwrap().len(), 1);
}

#[tokio::test]
async fn recorded_requests_redact_sensitive_config_values() {
    let cluster = builder().start().unwrap();
    let configs = [("vendor.token", "hunter2"), ("log.retention.ms", "86400000")];
    let configs = configs.map(|(name, value)| incremental_alter_configs::AlterableConfig {
        name: name.into(),
        value: Some(value.into()),
        ..Default::default()
    });
    let resources = vec![incremental_alter_configs::AlterConfigsResource {
        resource_type: 4,
        resource_name: "1".into(),
        configs: configs.into(),
        ..Default::default()
    }];
    let request = IncrementalAlterConfigsRequest { resources, ..Default::default() };
    client(&cluster).await.send(&request).await.unwrap();

    let shown = &get(&cluster, "/requests/1")["request"]["resources"][0]["configs"];
    assert_eq!([&shown[0]["value"], &shown[1]["value"]], ["(hidden)", "86400000"]);
    let page = expect(&cluster, "GET /frames/1", "", 200, "86400000");
    let digits: String = page.chars().filter(char::is_ascii_alphanumeric).collect();
    assert!(!page.contains("hunter") && !digits.contains("756e74"), "{page}");
}
