//! Runs a few checks on the test cluster and on broken brokers. `tests/interop` runs all checks.

use std::io::{Read, Write};
use std::net::TcpListener;
use std::process::Command;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use kafka_check::{Options, Verdict, Versions};
use kafka_test_cluster::Cluster;
use kafka_test_cluster::kafka_wire::blocking::Client;
use kafka_test_cluster::kafka_wire::messages::{
    CreateTopicsRequest, ListGroupsRequest, MetadataRequest, ProduceRequest,
};
use kafka_test_cluster::kafka_wire::{ApiKey, ErrorCode};

const FIRST_OFFSET: &str = "produce/first_offset_is_zero";

fn check(arguments: &[&str]) -> (Option<i32>, String) {
    let output =
        Command::new(env!("CARGO_BIN_EXE_check")).args(arguments).output().expect("it runs");
    let text = [output.stdout, output.stderr].concat();
    (output.status.code(), String::from_utf8(text).expect("UTF-8"))
}

fn address(cluster: &Cluster) -> String {
    cluster.bootstrap_servers().split(',').next().expect("a node").to_owned()
}

fn cluster() -> Cluster {
    Cluster::start().expect("a cluster")
}

#[test]
fn each_rule_has_its_own_name_and_one_sentence() {
    let rules = kafka_check::rules(&Options::new("")).expect("all rules");
    let names: std::collections::BTreeSet<_> = rules.iter().map(|rule| rule.name()).collect();
    assert!(names.len() == rules.len() && rules.len() >= 200);
    for sentence in rules.iter().map(|rule| rule.sentence()) {
        assert!(sentence.ends_with('.') && !sentence.contains(". "), "{sentence}");
    }
}

#[test]
fn logs_in_and_follows_leaders_and_coordinators() {
    let cluster = Cluster::builder().nodes(3).user("alice", "secret").start().expect("a cluster");
    let only = "transactions/commit_reaches_every_partition";
    let run = |login| check(&[&address(&cluster), "--only", only, "--json", "--sasl-plain", login]);

    let (status, line) = run("alice:secret");
    let line: serde_json::Value = serde_json::from_str(&line).expect("one line of JSON");
    assert_eq!((status, line.get("result")), (Some(0), Some(&"pass".into())), "{line}");
    assert_eq!(run("alice:wrong").0, Some(2));
}

#[test]
fn a_failure_has_the_rule_the_field_and_both_values() {
    let cluster = cluster();
    let _fault = cluster.fault::<ProduceRequest>().always().error(ErrorCode::CORRUPT_MESSAGE);

    let (status, text) = check(&[&address(&cluster), "--only", FIRST_OFFSET, "--verbose"]);
    let expected = "FAIL produce/first_offset_is_zero (v3 to v13)
     The first record of a partition gets offset 0.
     Produce.responses[0].partition_responses[0].error_code: expected NONE, got CORRUPT_MESSAGE";
    assert!(text.starts_with(expected) && text.contains("> Produce v13 {"), "{text}");
    assert_eq!(status, Some(1));
}

#[test]
fn a_known_failure_is_accepted_and_reported_once_it_passes() {
    let cluster = cluster();
    let options = Options::new(&address(&cluster)).only(FIRST_OFFSET).versions(Versions::Newest);
    let options = options.known(&format!("# ours\n\n{FIRST_OFFSET} # later\n"));

    let _once = cluster.fault::<ProduceRequest>().error(ErrorCode::CORRUPT_MESSAGE);
    let failed = kafka_check::run(&options).expect("a broker");
    assert!(failed.is_ok() && !failed.to_string().contains("passes now"), "{failed}");

    let passed = kafka_check::run(&options).expect("a broker");
    assert!(passed.is_ok() && passed.to_string().contains("passes now"), "{passed}");
}

#[test]
fn a_missing_version_or_right_is_a_skip() {
    let cluster = Cluster::builder().max_version(ApiKey::FETCH, 6).start().expect("a cluster");
    let _fault = cluster
        .fault::<CreateTopicsRequest>()
        .always()
        .error(ErrorCode::TOPIC_AUTHORIZATION_FAILED);

    let (status, text) =
        check(&[&address(&cluster), "--only", FIRST_OFFSET, "--only", "fetch/*no_session"]);
    assert!(text.contains("the broker lacks Fetch 7-"), "{text}");
    assert!(text.contains("CreateTopics is refused with TOPIC_AUTHORIZATION_FAILED"), "{text}");
    assert_eq!(status, Some(0));
}

#[test]
fn an_interrupted_run_leaves_nothing() {
    let cluster = cluster();
    let interrupted = AtomicBool::new(false);
    let options =
        Options::new(&address(&cluster)).only("member_can_commit").only("frames/client_id");
    let report = kafka_check::run_with(&options, &interrupted, &mut |outcome| {
        interrupted.fetch_or(outcome.rule.api() == "OffsetCommit", Ordering::Relaxed);
    });
    report.expect("a broker").assert_ok();

    let stream = std::net::TcpStream::connect(address(&cluster)).expect("a connection");
    let mut client = Client::new(stream, None);
    client.negotiate(&Default::default()).expect("versions");
    let topics = client
        .send(&MetadataRequest { topics: None, ..Default::default() })
        .expect("topics")
        .topics;
    assert!(topics.iter().all(|topic| topic.is_internal), "{topics:?}");
    assert_eq!(client.send(&ListGroupsRequest::default()).expect("groups").groups, []);
}

#[test]
fn wrong_usage_and_no_broker_have_status_2() {
    assert_eq!(check(&[]).0, Some(2));
    assert_eq!(check(&["--list", "--only", "no such check"]).0, Some(2));
    assert!(kafka_check::rules(&Options::new("").known("no/such_check")).is_err());

    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = listener.local_addr().expect("an address").to_string();
    std::thread::spawn(move || listener.incoming().for_each(drop));
    assert_eq!(check(&[&address]).0, Some(2));
}

#[test]
fn silence_garbage_and_a_closed_connection_fail_only_their_checks() {
    // It advertises ApiVersions 0, and then treats each connection worse than the last.
    const VERSIONS: &[u8] = b"\0\0\0\x10\0\0\0\x01\0\0\0\0\0\x01\0\x12\0\0\0\0";
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = listener.local_addr().expect("an address").to_string();
    let broker = std::thread::spawn(move || {
        [Some(VERSIONS), Some(b"HTTP/1.1 400".as_slice()), None, Some(b"".as_slice())].map(
            |answer| {
                let (mut stream, _) = listener.accept().expect("a connection");
                let _ = stream.read(&mut [0; 200]);
                answer.map(|answer| stream.write_all(answer).map(|()| stream))
            },
        )
    });

    let options = Options::new(&address).jobs(1).timeout(Duration::from_secs(2));
    let options = options.only("client_id_is_optional").only("lists_itself").only("one_range");
    let report = kafka_check::run(&options).expect("a broker");
    drop(broker.join());

    let expected = ["a frame announces", "closed the connection", "within the time limit"];
    assert_eq!(report.outcomes.len(), expected.len());
    for (outcome, expected) in report.outcomes.iter().zip(expected) {
        let Verdict::Fail(failures) = &outcome.verdict else { panic!("{report}") };
        assert!(failures.iter().all(|failure| failure.text.contains(expected)), "{report}");
    }
}
