//! Tests the binary against mock voters with scripted responses.

use std::collections::VecDeque;
use std::io;
use std::process::{Command, Output, Stdio};
use std::sync::{Arc, Mutex};

use examples_support::nodes::{Nodes, answer_frames};
use kafka_wire::frame::SendBuffer;
use kafka_wire::messages::describe_cluster::DescribeClusterBroker;
use kafka_wire::messages::describe_quorum::{
    Listener, Node, ReplicaState, ResponsePartitionData, ResponseTopicData,
};
use kafka_wire::messages::fetch::{
    EpochEndOffset, FetchableTopicResponse, PartitionData, SnapshotId,
};
use kafka_wire::messages::fetch_snapshot::{ResponsePartitionSnapshot, ResponseTopicSnapshot};
use kafka_wire::messages::{
    ApiVersionsRequest, ConfigRecord, DescribeClusterRequest, DescribeClusterResponse,
    DescribeQuorumRequest, DescribeQuorumResponse, EndQuorumEpochRequest, EndQuorumEpochResponse,
    FetchRequest, FetchResponse, FetchSnapshotRequest, FetchSnapshotResponse, NoOpRecord,
    SaslHandshakeRequest, SaslHandshakeResponse,
};
use kafka_wire::records::{BatchOptions, RecordBatchBuilder};
use kafka_wire::requests::{Received, Requests as _};
use kafka_wire::{EncodeError, ErrorCode, KafkaMessage, metadata_record};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpSocket, TcpStream};

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Request {
    ApiVersions(ApiVersionsRequest),
    DescribeCluster(DescribeClusterRequest),
    DescribeQuorum(DescribeQuorumRequest),
    EndQuorumEpoch(EndQuorumEpochRequest),
    Fetch(FetchRequest),
    FetchSnapshot(FetchSnapshotRequest),
}

const HIGH_WATERMARK: i64 = 40;

/// A batch with all records below the high watermark.
fn log() -> Vec<u8> {
    let mut value = Vec::new();
    metadata_record::encode(&NoOpRecord::default(), 0, &mut value).expect("a record");
    let mut batch = RecordBatchBuilder::new(BatchOptions::new()).expect("options");
    for _ in 0..HIGH_WATERMARK {
        batch.append(0, None, Some(&value), &[]).expect("a record");
    }
    batch.build().expect("a batch")
}

/// A response with a whole snapshot, which has the same records as the log.
fn snapshot() -> FetchSnapshotResponse {
    let records = log();
    let partition = ResponsePartitionSnapshot {
        size: records.len().try_into().expect("a small snapshot"),
        unaligned_records: records.into(),
        ..Default::default()
    };
    let topic = ResponseTopicSnapshot { partitions: vec![partition], ..Default::default() };
    FetchSnapshotResponse { topics: vec![topic], ..Default::default() }
}

/// Three voters; the first one leads, and after an election the third one.
struct Quorum {
    ports: [u16; 3],
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    epoch: i32,
    /// The voters' answer to EndQuorumEpoch. After a success, the epoch is one higher.
    error: ErrorCode,
    /// The voters that were asked to end the epoch, with the candidates sent to each.
    asked: Vec<(i32, Vec<i32>)>,
    /// A node that closes its connections.
    gone: Option<i32>,
    /// Whether the nodes are controllers, of which only the leader describes the quorum.
    only_leader_describes: bool,
    /// Answers to Fetch that come before the usual ones.
    script: VecDeque<PartitionData>,
    /// The offset and last epoch of each Fetch.
    fetched: Vec<(i64, i32)>,
    /// How many of the next FetchSnapshot requests get `UNKNOWN_SERVER_ERROR`.
    snapshot_errors: usize,
}

impl Quorum {
    async fn start(error: ErrorCode) -> io::Result<Arc<Self>> {
        Self::start_with(error, None).await
    }

    /// `second` is the port of the second voter, if it is not the one that it listens on.
    async fn start_with(error: ErrorCode, second: Option<u16>) -> io::Result<Arc<Self>> {
        let nodes = Nodes::bind().await?;
        let state = Mutex::new(State { epoch: 7, error, ..State::default() });
        let [first, own, third] = nodes.ports;
        let quorum = Arc::new(Self { ports: [first, second.unwrap_or(own), third], state });
        let serving = Arc::clone(&quorum);
        nodes.serve(move |number, stream| Arc::clone(&serving).serve(number, stream));
        Ok(quorum)
    }

    async fn serve(self: Arc<Self>, number: usize, stream: TcpStream) -> io::Result<()> {
        let node_id = i32::try_from(number + 1).map_err(io::Error::other)?;
        answer_frames(stream, |frame, out| {
            if self.state.lock().expect("no test has panicked").gone == Some(node_id) {
                return Err(io::ErrorKind::ConnectionAborted.into());
            }
            let received = Request::from_frame(frame).map_err(io::Error::other)?;
            self.respond(node_id, received, out).map_err(io::Error::other)
        })
        .await
    }

    fn respond(
        &self,
        node_id: i32,
        received: Received<Request>,
        out: &mut SendBuffer,
    ) -> Result<(), EncodeError> {
        let mut state = self.state.lock().expect("no test has panicked");
        let responder = received.responder;
        match received.request {
            Request::ApiVersions(request) => {
                responder.for_request(&request).encode(&Request::api_versions(), out)
            }
            Request::DescribeCluster(request) => {
                let error_code = match request.endpoint_type {
                    2 => ErrorCode::NONE,
                    _ => ErrorCode::MISMATCHED_ENDPOINT_TYPE,
                };
                let cluster_id = "c\u{1b}[2J".into();
                let brokers =
                    (1..).zip(self.ports).map(|(broker_id, port)| DescribeClusterBroker {
                        broker_id,
                        host: "127.0.0.1".into(),
                        port: port.into(),
                        ..Default::default()
                    });
                let response = DescribeClusterResponse {
                    error_code,
                    cluster_id,
                    controller_id: 1,
                    brokers: brokers.collect(),
                    ..Default::default()
                };
                responder.for_request(&request).encode(&response, out)
            }
            Request::DescribeQuorum(request) => {
                let mut response = self.describe(state.epoch);
                if state.only_leader_describes && (node_id != 1 || state.epoch != 7) {
                    // As in Kafka, the answer names neither the leader nor the nodes.
                    let error_code = ErrorCode::NOT_LEADER_OR_FOLLOWER;
                    response.nodes.clear();
                    for topic in &mut response.topics {
                        topic.partitions =
                            vec![ResponsePartitionData { error_code, ..Default::default() }];
                    }
                }
                responder.for_request(&request).encode(&response, out)
            }
            Request::Fetch(request) => {
                let requested = request.topics.iter().flat_map(|topic| &topic.partitions);
                state.fetched.extend(requested.map(|at| (at.fetch_offset, at.last_fetched_epoch)));
                let partition = match state.epoch {
                    _ if !state.script.is_empty() => state.script.pop_front().expect("an answer"),
                    // The leader resigns, and node 2 goes away with it.
                    7 => {
                        (state.epoch, state.gone) = (8, Some(2));
                        PartitionData {
                            error_code: ErrorCode::NOT_LEADER_OR_FOLLOWER,
                            ..Default::default()
                        }
                    }
                    _ => PartitionData {
                        high_watermark: HIGH_WATERMARK,
                        records: Some(log().into()),
                        ..Default::default()
                    },
                };
                let topic =
                    FetchableTopicResponse { partitions: vec![partition], ..Default::default() };
                let response = FetchResponse { responses: vec![topic], ..Default::default() };
                responder.for_request(&request).encode(&response, out)
            }
            Request::FetchSnapshot(request) => {
                let response = match state.snapshot_errors.checked_sub(1) {
                    Some(left) => {
                        state.snapshot_errors = left;
                        let error_code = ErrorCode::UNKNOWN_SERVER_ERROR;
                        FetchSnapshotResponse { error_code, ..Default::default() }
                    }
                    None => snapshot(),
                };
                responder.for_request(&request).encode(&response, out)
            }
            Request::EndQuorumEpoch(request) => {
                let mut partitions = request.topics.iter().flat_map(|topic| &topic.partitions);
                let partition = partitions.next().expect("one partition");
                let candidates = partition.preferred_candidates.iter();
                state.asked.push((node_id, candidates.map(|c| c.candidate_id).collect()));
                if state.error == ErrorCode::NONE {
                    state.epoch = partition.leader_epoch + 1;
                }
                let response =
                    EndQuorumEpochResponse { error_code: state.error, ..Default::default() };
                responder.for_request(&request).encode(&response, out)
            }
        }
    }

    fn describe(&self, epoch: i32) -> DescribeQuorumResponse {
        let replica = |replica_id, log_end_offset| ReplicaState {
            replica_id,
            log_end_offset,
            ..Default::default()
        };
        let partition = ResponsePartitionData {
            leader_id: if epoch == 7 { 1 } else { 3 },
            leader_epoch: epoch,
            high_watermark: HIGH_WATERMARK,
            current_voters: vec![replica(1, 42), replica(2, 40), replica(3, 41)],
            observers: vec![replica(9, -1)],
            ..Default::default()
        };
        let topic = ResponseTopicData {
            topic_name: "__cluster_metadata".into(),
            partitions: vec![partition],
            ..Default::default()
        };
        let node = |(node_id, port): (i32, &u16)| {
            let name = "CONTROLLER".into();
            let listener =
                Listener { name, host: "127.0.0.1".into(), port: *port, ..Default::default() };
            Node { node_id, listeners: vec![listener], ..Default::default() }
        };
        DescribeQuorumResponse {
            topics: vec![topic],
            nodes: (1..).zip(&self.ports).map(node).collect(),
            ..Default::default()
        }
    }

    /// Runs the program with the last voter as its bootstrap node.
    async fn run(&self, arguments: &[&str]) -> Output {
        let mut command = program();
        let [.., last] = self.ports;
        command.args(["--bootstrap", &format!("127.0.0.1:{last}")]).args(arguments);
        let run = move || command.output().expect("the program runs");
        tokio::task::spawn_blocking(run).await.expect("no panic")
    }
}

fn program() -> Command {
    let mut command = crate::subcommand("quorum");
    command.stdin(Stdio::null());
    command
}

fn text(bytes: Vec<u8>) -> String {
    String::from_utf8(bytes).expect("UTF-8")
}

#[tokio::test(flavor = "multi_thread")]
async fn describe_prints_leader_voters_and_observers() -> io::Result<()> {
    let quorum = Quorum::start(ErrorCode::NONE).await?;
    let output = quorum.run(&["describe"]).await;
    assert_eq!(output.status.code(), Some(0));
    let [one, two, three] = quorum.ports;
    assert_eq!(
        text(output.stdout),
        format!(
            "cluster         c\\u{{1b}}[2J\n\
             leader          1 (epoch 7)\n\
             high watermark  40\n\
             \n\
             NODE  ROLE      LOG END  LAG  DIRECTORY  ADDRESS\n\
             1     leader    42       0    -          127.0.0.1:{one}\n\
             2     voter     40       2    -          127.0.0.1:{two}\n\
             3     voter     41       1    -          127.0.0.1:{three}\n\
             9     observer  ?        ?    -          -\n"
        )
    );
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn end_epoch_lists_each_recipient_as_the_first_candidate() -> io::Result<()> {
    let quorum = Quorum::start(ErrorCode::NONE).await?;
    let output = quorum.run(&["end-epoch", "--yes"]).await;
    assert_eq!(output.status.code(), Some(0));
    assert_eq!(
        text(output.stdout),
        "voter 2: accepted\n\
         voter 3: accepted\n\
         node 3 leads epoch 8 (before: node 1, epoch 7); the voters elected it\n"
    );
    let mut received = std::mem::take(&mut quorum.state.lock().expect("no panic").asked);
    received.sort();
    assert_eq!(received, [(2, vec![2, 3]), (3, vec![3, 2])]);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn end_epoch_sends_the_preferred_order_to_every_voter() -> io::Result<()> {
    let quorum = Quorum::start(ErrorCode::NONE).await?;
    let output = quorum.run(&["end-epoch", "--yes", "--preferred", "3"]).await;
    assert_eq!(output.status.code(), Some(0));
    let mut received = std::mem::take(&mut quorum.state.lock().expect("no panic").asked);
    received.sort();
    assert_eq!(received, [(2, vec![3, 2]), (3, vec![3, 2])]);

    // Node 3 is the leader now.
    let output = quorum.run(&["end-epoch", "--yes", "--preferred", "3"]).await;
    assert_eq!(output.status.code(), Some(2));
    assert_eq!(
        text(output.stderr),
        "quorum: --preferred: node 3 is not an eligible successor; choose from 1, 2\n"
    );
    let output = quorum.run(&["end-epoch", "--yes", "--preferred", "1,1"]).await;
    assert_eq!(output.status.code(), Some(2));
    assert_eq!(text(output.stderr), "quorum: --preferred: node 1 occurs twice; keep one\n");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn end_epoch_fails_immediately_if_all_voters_reject_it() -> io::Result<()> {
    let quorum = Quorum::start(ErrorCode::FENCED_LEADER_EPOCH).await?;
    let output = quorum.run(&["end-epoch", "--yes", "--wait", "3600"]).await;
    assert_eq!(output.status.code(), Some(1));
    assert_eq!(
        text(output.stdout),
        "voter 2: FENCED_LEADER_EPOCH (74)\nvoter 3: FENCED_LEADER_EPOCH (74)\n"
    );
    assert_eq!(
        text(output.stderr),
        "quorum: no voter accepted the request; node 1 still leads epoch 7\n"
    );
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn end_epoch_succeeds_with_one_unreachable_voter() -> io::Result<()> {
    // This socket holds the port of the second voter, and does not listen.
    let held = TcpSocket::new_v4()?;
    held.bind(([127, 0, 0, 1], 0).into())?;
    let gone = held.local_addr()?.port();
    let quorum = Quorum::start_with(ErrorCode::NONE, Some(gone)).await?;
    // On Apple's systems, a connection to that socket would hang instead of being refused.
    if cfg!(target_vendor = "apple") {
        drop(held);
    }
    let output = quorum.run(&["end-epoch", "--yes"]).await;
    assert_eq!(output.status.code(), Some(0));
    let out = text(output.stdout);
    let lines: Vec<_> = out.lines().collect();
    let [gone_voter, voter, outcome] = &*lines else { panic!("{out}") };
    let expected = format!("voter 2: cannot connect to 127.0.0.1:{gone}: ");
    assert!(gone_voter.starts_with(&expected), "{out}");
    assert_eq!(*voter, "voter 3: accepted");
    assert!(outcome.starts_with("node 3 leads epoch 8 "), "{out}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn watch_finds_the_next_leader_without_its_bootstrap_node() -> io::Result<()> {
    let quorum = Quorum::start(ErrorCode::NONE).await?;
    let [_, bootstrap, _] = quorum.ports;
    let arguments = ["--bootstrap", &format!("127.0.0.1:{bootstrap}"), "watch", "--until-now"];
    let mut command = program();
    command.args(arguments);
    let run = move || command.output().expect("the program runs");
    let output = tokio::task::spawn_blocking(run).await.expect("no panic");
    let errors = text(output.stderr);
    assert_eq!(output.status.code(), Some(0), "{errors}");
    assert!(errors.ends_with("quorum: node 3 leads epoch 8\n"), "{errors}");
    let out = text(output.stdout);
    let offsets: Vec<_> = out.lines().filter_map(|line| line.split_whitespace().next()).collect();
    let expected: Vec<_> = (0..HIGH_WATERMARK).map(|offset| offset.to_string()).collect();
    assert_eq!(offsets, expected);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn closed_stdout_is_not_an_error() -> io::Result<()> {
    let quorum = Quorum::start(ErrorCode::NONE).await?;
    let [.., last] = quorum.ports;
    for arguments in [&["describe"][..], &["--json", "describe"], &["end-epoch", "--yes"]] {
        let mut child = program()
            .args(["--bootstrap", &format!("127.0.0.1:{last}")])
            .args(arguments)
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()?;
        drop(child.stdout.take());
        let wait = move || child.wait_with_output();
        let output = tokio::task::spawn_blocking(wait).await.expect("no panic")?;
        assert_eq!((output.status.code(), text(output.stderr).as_str()), (Some(0), ""));
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn end_epoch_requires_yes_without_a_terminal() -> io::Result<()> {
    let quorum = Quorum::start(ErrorCode::NONE).await?;
    let output = quorum.run(&["end-epoch"]).await;
    assert_eq!(output.status.code(), Some(2));
    assert_eq!(text(output.stderr), "quorum: confirmation requires a terminal; add --yes\n");
    assert!(quorum.state.lock().expect("no panic").asked.is_empty());
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn end_epoch_rejects_an_epoch_above_the_current_one() -> io::Result<()> {
    let quorum = Quorum::start(ErrorCode::NONE).await?;
    let output = quorum.run(&["end-epoch", "--yes", "--epoch", "8"]).await;
    assert_eq!(output.status.code(), Some(2));
    assert!(text(output.stderr).contains("--epoch 8 is above the current epoch 7"));
    assert!(quorum.state.lock().expect("no panic").asked.is_empty());
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn describe_works_via_a_follower_and_end_epoch_fails_without_a_new_leader() -> io::Result<()>
{
    let quorum = Quorum::start(ErrorCode::NONE).await?;
    quorum.state.lock().expect("no panic").only_leader_describes = true;
    let output = quorum.run(&["describe"]).await;
    assert!(text(output.stdout).contains("leader          1 (epoch 7)"));
    // These voters know no leader after the request.
    let output = quorum.run(&["end-epoch", "--yes", "--wait", "0.1"]).await;
    let error = text(output.stderr);
    assert_eq!(output.status.code(), Some(1));
    assert!(error.contains("cannot reach a leader") && !error.contains("leads"), "{error}");
    Ok(())
}

/// An answer to Fetch with a batch for each config, given by offset, epoch and name.
fn configs(high_watermark: i64, configs: &[(i64, i32, &str)]) -> PartitionData {
    let batches = configs.iter().flat_map(|&(offset, epoch, name)| {
        let config =
            ConfigRecord { name: name.into(), value: Some("v\u{9b}".into()), ..Default::default() };
        let mut value = Vec::new();
        metadata_record::encode(&config, 0, &mut value).expect("a record");
        let options =
            BatchOptions::new().with_base_offset(offset).with_partition_leader_epoch(epoch);
        let mut batch = RecordBatchBuilder::new(options).expect("options");
        batch.append(0, None, Some(&value), &[]).expect("a record");
        batch.build().expect("a batch")
    });
    let records = Some(batches.collect::<Vec<u8>>().into());
    PartitionData { high_watermark, records, ..Default::default() }
}

#[tokio::test(flavor = "multi_thread")]
async fn watch_resumes_from_the_committed_offset_after_divergence() -> io::Result<()> {
    let quorum = Quorum::start(ErrorCode::NONE).await?;
    let diverging_epoch = EpochEndOffset { epoch: 1, end_offset: 39, ..Default::default() };
    quorum.state.lock().expect("no panic").script = [
        configs(38, &[(37, 1, "a"), (38, 3, "lost")]),
        PartitionData { diverging_epoch, ..Default::default() },
        configs(40, &[(38, 1, "b"), (39, 4, "c")]),
    ]
    .into();
    let out = text(quorum.run(&["watch", "--until-now"]).await.stdout);
    let names = out.split("\"name\":\"").skip(1).filter_map(|rest| rest.split('"').next());
    assert!(names.eq(["a", "b", "c"]), "{out}");
    assert_eq!(quorum.state.lock().expect("no panic").fetched, [(0, 0), (39, 3), (38, 1)]);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn watch_retries_an_interrupted_snapshot_five_times() -> io::Result<()> {
    let run = async |snapshot_errors| {
        let quorum = Quorum::start(ErrorCode::NONE).await?;
        let snapshot_id = SnapshotId { end_offset: HIGH_WATERMARK, epoch: 7, ..Default::default() };
        let script = vec![PartitionData { snapshot_id, ..Default::default() }; 7].into();
        *quorum.state.lock().expect("no panic") =
            State { epoch: 7, script, snapshot_errors, ..State::default() };
        io::Result::Ok(quorum.run(&["watch", "--until-now"]).await)
    };
    let (recovered, failed) = tokio::try_join!(run(5), run(6))?;

    assert_eq!(recovered.status.code(), Some(0), "{}", text(recovered.stderr));
    assert_eq!(text(recovered.stdout).lines().count(), 40);
    let errors = text(failed.stderr);
    assert_eq!(failed.status.code(), Some(1), "{errors}");
    assert_eq!(errors.matches("FetchSnapshot: UNKNOWN_SERVER_ERROR").count(), 6, "{errors}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn watch_hides_secrets_without_show_secrets() -> io::Result<()> {
    let quorum = Quorum::start(ErrorCode::NONE).await?;
    for (flag, value) in [("--json", "(hidden)"), ("--show-secrets", "v\\u009b")] {
        quorum.state.lock().expect("no panic").script =
            [configs(40, &[(39, 1, "a.password")])].into();
        let out = text(quorum.run(&["watch", "--until-now", flag]).await.stdout);
        assert!(out.contains(&format!("\"value\":\"{value}\"")), "{out}");
    }
    Ok(())
}

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Unauthenticated {
    ApiVersions(ApiVersionsRequest),
    SaslHandshake(SaslHandshakeRequest),
}

/// Node 0 wants SASL, and node 1 TLS.
async fn serve_sasl_or_tls(number: usize, mut stream: TcpStream) -> io::Result<()> {
    if number == 1 {
        _ = stream.read(&mut [0; 512]).await?;
        return stream.write_all(b"\x15\x03\x03\x00\x02\x02\x32").await;
    }
    answer_frames(stream, |frame, out| {
        let Received { request, responder, .. } =
            Unauthenticated::from_frame(frame).map_err(io::Error::other)?;
        let written = match request {
            Unauthenticated::ApiVersions(request) => {
                responder.for_request(&request).encode(&Unauthenticated::api_versions(), out)
            }
            Unauthenticated::SaslHandshake(request) => {
                let error_code = ErrorCode::UNSUPPORTED_SASL_MECHANISM;
                let response =
                    SaslHandshakeResponse { error_code, mechanisms: vec!["PLAIN".into()] };
                responder.for_request(&request).encode(&response, out)
            }
        };
        written.map_err(io::Error::other)
    })
    .await
}

#[tokio::test(flavor = "multi_thread")]
async fn reports_that_a_listener_requires_sasl_or_tls() -> io::Result<()> {
    let nodes = Nodes::<2>::bind().await?;
    let ports = nodes.ports;
    nodes.serve(serve_sasl_or_tls);
    for (port, wanted) in
        ports.into_iter().zip(["requires SASL authentication (PLAIN)", "requires TLS"])
    {
        let run = move || {
            program().args(["--bootstrap", &format!("127.0.0.1:{port}"), "describe"]).output()
        };
        let error = text(tokio::task::spawn_blocking(run).await??.stderr);
        assert!(error.contains(wanted), "{error}");
    }
    Ok(())
}

#[test]
fn usage_errors_exit_with_2() {
    for (arguments, line) in [
        (&["describe"][..], "--bootstrap <HOST:PORT>"),
        (&["--bootstrap", "127.0.0.1:1"], "requires a subcommand"),
        (
            &["--bootstrap", "x:1", "--timeout", "0", "describe"],
            "expected a number of seconds above 0",
        ),
        (
            &["--bootstrap", "x:1", "--timeout", "1e18", "describe"],
            "seconds above 0, at most a year",
        ),
        (&["--bootstrap", "nowhere", "describe"], "expected HOST:PORT, such as localhost:9092"),
        (&["--bootstrap", "localhost:1", "describe"], "quorum: cannot connect to localhost:1: "),
    ] {
        let output = program().args(arguments).output().expect("the program runs");
        let error = text(output.stderr);
        assert_eq!(output.status.code(), Some(2), "{error}");
        assert!(error.contains(line), "{error}");
    }
}
