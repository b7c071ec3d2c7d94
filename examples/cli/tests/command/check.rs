//! Runs the checks on the test cluster, on unusual brokers and on broken brokers.

use std::assert_matches;
use std::io::{Read, Write};
use std::net::TcpListener;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use kafka_check::{Options, Report, Verdict, Versions};
use kafka_test_cluster::Cluster;
use kafka_test_cluster::kafka_wire::blocking::Client;
use kafka_test_cluster::kafka_wire::messages::{
    CreatePartitionsRequest, CreateTopicsRequest, DeleteGroupsRequest, DeleteRecordsRequest,
    DeleteTopicsRequest, FetchRequest, IncrementalAlterConfigsRequest, InitProducerIdRequest,
    JoinGroupRequest, ListGroupsRequest, MetadataRequest, ProduceRequest, SyncGroupRequest,
};
use kafka_test_cluster::kafka_wire::{ApiKey, ErrorCode};

const FIRST_OFFSET: &str = "produce/first_offset_is_zero";

fn check(arguments: &[&str]) -> (Option<i32>, String) {
    let output = crate::subcommand("check").args(arguments).output().expect("it runs");
    let text = [output.stdout, output.stderr].concat();
    (output.status.code(), String::from_utf8(text).expect("UTF-8"))
}

fn address(cluster: &Cluster) -> String {
    cluster.bootstrap_servers().split(',').next().expect("a node").to_owned()
}

fn cluster() -> Cluster {
    Cluster::start().expect("a cluster")
}

/// Runs the checks that match these patterns, in their newest version.
fn run(cluster: &Cluster, patterns: &[&str]) -> Report {
    kafka_check::run(&options(cluster, patterns)).expect("a broker")
}

fn options(cluster: &Cluster, patterns: &[&str]) -> Options {
    let options = Options::new(&address(cluster)).versions(Versions::Newest);
    patterns.iter().fold(options.timeout(Duration::from_secs(120)), |all, each| all.only(each))
}

#[track_caller]
fn assert_all_pass(report: &Report) {
    for outcome in &report.outcomes {
        let passes = match &outcome.verdict {
            Verdict::Skip(reason) => reason.ends_with("without this compression codec"),
            verdict => matches!(verdict, Verdict::Pass),
        };
        assert!(passes && outcome.leftovers.is_empty(), "{report:#}");
    }
}

/// `tests/interop` runs the versions between the ends.
#[test]
fn test_cluster_passes_every_check() {
    let cluster = cluster();
    let options = options(&cluster, &[]).versions(Versions::Ends);
    assert_all_pass(&kafka_check::run(&options).expect("a broker"));
}

#[test]
fn checks_pass_with_non_default_broker_configs() {
    // The timeouts are just below those that the checks prefer, so that a busy machine misses none.
    let builder = Cluster::builder()
        .config("group.max.session.timeout.ms", 44_000)
        .config("transaction.max.timeout.ms", 59_000)
        .config("message.max.bytes", 900)
        .config("log.cleanup.policy", "compact")
        .config("log.message.timestamp.type", "LogAppendTime");
    let patterns =
        ["static_members/", "transactions/*timeout", "is_described", "corners/", "deletion"];
    assert_all_pass(&run(&builder.start().expect("a cluster"), &patterns));

    let builder = Cluster::builder().config("group.min.session.timeout.ms", 100_000);
    assert_all_pass(&run(&builder.start().expect("a cluster"), &["static_members/"]));
}

#[test]
fn check_rejoins_the_group_after_unknown_member_id() {
    let cluster = cluster();
    let with_id = cluster.fault::<JoinGroupRequest>().when(|join| !join.member_id.is_empty());
    let fault = with_id.times(2).error(ErrorCode::UNKNOWN_MEMBER_ID);

    assert_all_pass(&run(&cluster, &["classic_groups/stable_member_is_alive"]));
    assert_eq!(fault.fired(), 2);
}

#[test]
fn rebalance_in_progress_is_retried_in_group_setup_but_fails_a_sync_check() {
    let cluster = cluster();
    let disturb = || cluster.fault::<SyncGroupRequest>().error(ErrorCode::REBALANCE_IN_PROGRESS);

    let fault = disturb();
    assert_all_pass(&run(&cluster, &["classic_groups/stable_member_is_alive"]));
    assert_eq!(fault.fired(), 1);

    let _fault = disturb();
    assert!(!run(&cluster, &["classic_groups/leader_gets_its_assignment"]).is_ok());
}

#[test]
fn setup_sends_init_producer_id_to_each_node_before_checks() {
    let cluster = Cluster::builder().nodes(2).start().expect("a cluster");
    assert_all_pass(&run(&cluster, &["idempotence/new_epoch"]));

    let requests = cluster.requests::<InitProducerIdRequest>();
    let clients = requests.iter().map(|each| (each.node, each.client_id.as_deref()));
    let first: Vec<_> = clients.take_while(|(_, id)| *id == Some("kafka-check-setup")).collect();
    assert_matches!(first[..], [(1, _), (2, _)] | [(2, _), (1, _)]);
}

#[test]
fn join_group_may_take_longer_than_the_timeout_flag() {
    let builder = Cluster::builder().config("group.initial.rebalance.delay.ms", 3000);
    let text = check_with_short_timeout(&builder.start().expect("a cluster"), "first_member_leads");
    assert!(!text.contains("no response to JoinGroup"), "{text}");
}

#[test]
fn non_blocking_fetch_check_times_out_at_the_timeout_flag() {
    let cluster = cluster();
    let _fault = cluster.fault::<FetchRequest>().silence();
    let text = check_with_short_timeout(&cluster, "fetch_of_nothing");
    assert!(text.contains("within the time limit of 1s"), "{text}");
}

/// What a run with a time limit of a second prints. On a busy machine, any request may miss that limit.
fn check_with_short_timeout(cluster: &Cluster, pattern: &str) -> String {
    check(&[&address(cluster), "--only", pattern, "--versions", "newest", "--timeout", "1"]).1
}

#[test]
fn checks_send_invalid_admin_changes_as_validate_only() {
    // An existing topic is the check's own, so a broker may do with it what it likes.
    fn is_harmless(code: ErrorCode) -> bool {
        matches!(code, ErrorCode::NONE | ErrorCode::TOPIC_ALREADY_EXISTS)
    }

    let cluster = cluster();
    let real = cluster.fault::<CreateTopicsRequest>().when(|create| !create.validate_only);
    let creations = real.always().edit(|response| {
        assert!(response.topics.iter().all(|topic| is_harmless(topic.error_code)), "{response:?}");
    });
    let real = cluster.fault::<CreatePartitionsRequest>().when(|grow| !grow.validate_only);
    let growths = real.always().edit(|response| {
        assert!(response.results.iter().all(|each| is_harmless(each.error_code)), "{response:?}");
    });
    let real = cluster.fault::<IncrementalAlterConfigsRequest>().when(|alter| !alter.validate_only);
    let changes = real.always().edit(|response| {
        assert!(response.responses.iter().all(|each| is_harmless(each.error_code)), "{response:?}");
    });

    assert_all_pass(&run(&cluster, &["topics/", "configs/", "existence"]));
    assert!([creations, growths, changes].iter().all(|fault| fault.fired() > 0));
}

#[test]
fn delete_records_is_retried_once_after_a_timeout() {
    for (timeouts, passes) in [(1, true), (2, false)] {
        let cluster = cluster();
        let deletions = cluster.fault::<DeleteRecordsRequest>().times(timeouts);
        let fault = deletions.error(ErrorCode::REQUEST_TIMED_OUT);

        let report = run(&cluster, &["deleted_batch_is_remembered"]);
        assert_eq!(report.is_ok(), passes, "{report}");
        assert_eq!(fault.fired(), timeouts);
    }
}

#[test]
fn list_groups_checks_wait_only_while_the_group_completes_its_rebalance() {
    for (check, state, passes) in [
        ("group_admin/group_is_listed", "CompletingRebalance", true),
        ("group_admin/states_select_groups", "CompletingRebalance", true),
        ("group_admin/group_is_listed", "PreparingRebalance", false),
    ] {
        let cluster = cluster();
        let stale = cluster.fault::<ListGroupsRequest>().times(3).edit(move |response| {
            response.groups.iter_mut().for_each(|group| group.group_state = state.into());
        });

        let report = run(&cluster, &[check]);
        assert_eq!(report.is_ok(), passes, "{report}");
        assert!(!passes || stale.fired() == 3, "{check} did not wait");
    }
}

#[test]
fn undeletable_topic_is_reported_as_a_leftover() {
    let cluster = cluster();
    let deletions = cluster.fault::<DeleteTopicsRequest>().always();
    let _fault = deletions.error(ErrorCode::TOPIC_DELETION_DISABLED);

    let report = run(&cluster, &[FIRST_OFFSET, "topics/zero_partitions"]);
    let left: Vec<_> = report.outcomes.iter().flat_map(|each| each.leftovers.clone()).collect();
    assert_eq!(left, cluster.topics().into_keys().collect::<Vec<_>>());
    assert_eq!(left.len(), 1);
}

#[test]
fn undeletable_group_is_reported_as_a_leftover_only_if_it_exists() {
    let cluster = cluster();
    let denied = ErrorCode::GROUP_AUTHORIZATION_FAILED;
    let leftovers = || {
        let report = run(&cluster, &["group_admin/group_is_listed"]);
        report.outcomes.iter().flat_map(|each| &each.leftovers).count()
    };

    let _deletions = cluster.fault::<DeleteGroupsRequest>().always().error(denied);
    assert_eq!(leftovers(), 1);

    let _joins = cluster.fault::<JoinGroupRequest>().always().error(denied);
    assert_eq!(leftovers(), 0);
}

#[test]
fn report_ends_with_failure_causes_and_counts_per_area() {
    let cluster = cluster();
    let _writes = cluster.fault::<ProduceRequest>().always().error(ErrorCode::REQUEST_TIMED_OUT);
    let patterns =
        [FIRST_OFFSET, "acks_1", "fetch/records_are", "fetch/*inside", "latest_is", "lists_itself"];

    let text = run(&cluster, &patterns).to_string();
    let failure = "Produce.responses[0].partition_responses[0].error_code: expected NONE, got REQUEST_TIMED_OUT";
    let end = format!(
        "Failures by cause
   3 {failure}
     Setup failed while writing records. Blocked checks:
       fetch: records_are_not_null, offset_may_lie_inside_a_batch
       log_offsets: latest_is_the_next_offset
   2 {failure} (produce/first_offset_is_zero and 1 more)

5 of the failed checks timed out. If the broker is only slow, raise --timeout or lower --jobs.

area                pass  fail blocked known  skip
api_versions           1     0       0     0     0
produce                0     2       0     0     0
fetch                  0     0       2     0     0
log_offsets            0     0       1     0     0
all                    1     2       3     0     0"
    );
    assert!(text.ends_with(&end) && text.matches("FAIL ").count() == 2, "{text}");
}

#[test]
fn kafka_flag_skips_rules_of_newer_releases() {
    let cluster = cluster();
    let _writes = cluster.fault::<ProduceRequest>().always().error(ErrorCode::CORRUPT_MESSAGE);
    let check_as_release = |release| {
        check(&[&address(&cluster), "--only", "future_timestamp_is_refused", "--kafka", release])
    };

    let (status, text) = check_as_release("3.5.2");
    assert!(
        status == Some(0) && text.contains(": the rule applies only since Kafka 3.6"),
        "{text}"
    );
    for release in ["3.6", "3.10", "4.0"] {
        let (status, text) = check_as_release(release);
        assert!(status == Some(1) && text.contains("required since Kafka 3.6"), "{text}");
    }
    assert_eq!(check_as_release("latest").0, Some(2));
}

#[test]
fn junit_distinguishes_failed_blocked_and_skipped_checks() {
    let cluster = cluster();
    let _writes = cluster.fault::<ProduceRequest>().always().error(ErrorCode::CORRUPT_MESSAGE);
    let _names = cluster.fault::<MetadataRequest>().always().edit(|response| {
        response.cluster_id = Some("<&\u{ffff}".into());
    });
    let file = format!("{}/check-{}.xml", env!("CARGO_TARGET_TMPDIR"), std::process::id());

    let address = address(&cluster);
    let mut arguments = vec![&*address, "--versions", "newest", "--kafka", "2.8", "--junit", &file];
    for only in [FIRST_OFFSET, "future_timestamp", "latest_is", "describe_cluster", "lists_itself"]
    {
        arguments.extend(["--only", only]);
    }
    assert_eq!(check(&arguments).0, Some(1));

    let xml = std::fs::read_to_string(&file).expect("a report");
    std::fs::remove_file(&file).expect("a report");
    for part in [
        r#"<testsuites name="kafka-wire check" tests="5" failures="2" errors="1" skipped="1">"#,
        r#"<testsuite name="produce" tests="2" failures="1" errors="0" skipped="1">"#,
        r#"<testcase classname="api_versions" name="api_versions/lists_itself"></testcase>"#,
        r#"<error message="setup failed while writing records: Produce."#,
        r#"<failure message="DescribeCluster.cluster_id: expected &quot;&lt;&amp;\u{ffff}&quot;"#,
    ] {
        assert!(xml.contains(part), "{part} in {xml}");
    }
    assert_eq!(check(&[&address, "--junit", &format!("{file}/no/folder")]).0, Some(2));
}

#[test]
fn rules_have_unique_names_and_one_sentence_descriptions() {
    let rules = kafka_check::rules(&Options::new("")).expect("all rules");
    let names: std::collections::BTreeSet<_> = rules.iter().map(|rule| rule.name()).collect();
    assert!(names.len() == rules.len() && rules.len() >= 200);
    for sentence in rules.iter().map(|rule| rule.sentence()) {
        assert!(sentence.ends_with('.') && !sentence.contains(". "), "{sentence}");
    }
}

#[test]
fn check_passes_on_three_sasl_nodes_and_wrong_password_exits_with_2() {
    let cluster = Cluster::builder().nodes(3).user("alice", "secret").start().expect("a cluster");
    let only = "transactions/commit_reaches_every_partition";
    let run = |login| check(&[&address(&cluster), "--only", only, "--json", "--sasl-plain", login]);

    let (status, line) = run("alice:secret");
    let line: serde_json::Value = serde_json::from_str(&line).expect("one line of JSON");
    assert_eq!((status, line.get("result")), (Some(0), Some(&"pass".into())), "{line}");
    assert_eq!(run("alice:wrong").0, Some(2));
}

#[test]
fn failure_shows_rule_field_and_expected_and_actual_values() {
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
fn check_listed_as_known_failure_may_fail_and_is_reported_when_it_passes() {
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
fn skips_checks_on_unsupported_version_or_missing_permission() {
    let cluster = Cluster::builder().max_version(ApiKey::FETCH, 6).start().expect("a cluster");
    let _fault = cluster
        .fault::<CreateTopicsRequest>()
        .always()
        .error(ErrorCode::TOPIC_AUTHORIZATION_FAILED);

    let (status, text) =
        check(&[&address(&cluster), "--only", FIRST_OFFSET, "--only", "fetch/*no_session"]);
    assert!(text.contains("the broker does not support Fetch 7-"), "{text}");
    assert!(text.contains("CreateTopics is rejected with TOPIC_AUTHORIZATION_FAILED"), "{text}");
    assert_eq!(status, Some(0));
}

#[test]
fn interrupted_run_deletes_its_topics_and_groups() {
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
fn usage_error_or_unreachable_broker_exits_with_2() {
    assert_eq!(check(&[]).0, Some(2));
    assert_eq!(check(&["--list", "--only", "no such check"]).0, Some(2));
    assert!(kafka_check::rules(&Options::new("").known("no/such_check")).is_err());

    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = listener.local_addr().expect("an address").to_string();
    std::thread::spawn(move || listener.incoming().for_each(drop));
    assert_eq!(check(&[&address]).0, Some(2));
}

#[test]
fn timeout_bad_frame_or_disconnect_fails_only_its_check() {
    // It advertises ApiVersions 0, and then treats each connection worse than the last.
    const VERSIONS: &[u8] = b"\0\0\0\x10\0\0\0\x01\0\0\0\0\0\x01\0\x12\0\0\0\0";
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port");
    let address = listener.local_addr().expect("an address").to_string();
    let broker = std::thread::spawn(move || {
        [Some(VERSIONS), Some(b"HTTP/1.1 400".as_slice()), None, Some(b"".as_slice())].map(
            |response| {
                let (mut stream, _) = listener.accept().expect("a connection");
                let _ = stream.read(&mut [0; 200]);
                response.map(|response| stream.write_all(response).map(|()| stream))
            },
        )
    });

    let options = Options::new(&address).jobs(1).timeout(Duration::from_secs(2));
    let options = options.only("client_id_is_optional").only("lists_itself").only("one_range");
    let report = kafka_check::run(&options).expect("a broker");
    drop(broker.join());

    let expected = ["invalid frame size", "closed the connection", "within the time limit"];
    assert_eq!(report.outcomes.len(), expected.len());
    for (outcome, expected) in report.outcomes.iter().zip(expected) {
        let Verdict::Fail(failures) = &outcome.verdict else { panic!("{report}") };
        assert!(failures.iter().all(|failure| failure.text.contains(expected)), "{report}");
    }
}
