//! Sends EndQuorumEpoch to the voter binary, from `quorum` and from a client.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

use std::future::pending;
use std::io::{BufRead, BufReader};
use std::process::{Child, Command, ExitCode, Stdio};

use clap::Parser;
use kafka_wire::messages::describe_quorum::{
    Listener, Node, ReplicaState, ResponsePartitionData, ResponseTopicData,
};
use kafka_wire::messages::end_quorum_epoch::{RequestPartitionData, RequestTopicData};
use kafka_wire::messages::{DescribeQuorumRequest, DescribeQuorumResponse, EndQuorumEpochRequest};
use kafka_wire::server::{Context, Handle, Reply, Server};
use kafka_wire::tokio::Client;
use kafka_wire::{ErrorCode, KafkaMessage};
use kafka_wire_cli::quorum;
use tokio::net::{TcpListener, TcpStream};

const TOPIC: &str = "__cluster_metadata";

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Api {
    DescribeQuorum(DescribeQuorumRequest),
}

/// Node 1, which leads epoch 7, and tells `quorum` that voter 2 listens on this port.
struct Leader(u16);

impl Handle<DescribeQuorumRequest> for Leader {
    async fn handle(&self, _: DescribeQuorumRequest, _: &Context) -> Reply<DescribeQuorumResponse> {
        let voter = |replica_id| ReplicaState { replica_id, ..Default::default() };
        let current_voters = vec![voter(1), voter(2)];
        let partitions = vec![ResponsePartitionData {
            leader_id: 1,
            leader_epoch: 7,
            current_voters,
            ..Default::default()
        }];
        let topics =
            vec![ResponseTopicData { topic_name: TOPIC.into(), partitions, ..Default::default() }];
        let listeners =
            vec![Listener { host: "127.0.0.1".into(), port: self.0, ..Default::default() }];
        let nodes = vec![Node { node_id: 2, listeners, ..Default::default() }];
        Ok(DescribeQuorumResponse { topics, nodes, ..Default::default() }.into())
    }
}

struct Running(Child);

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

#[tokio::test]
async fn end_quorum_epoch_sets_the_epoch_and_rejects_wrong_cluster_topic_or_epoch() {
    let mut command = Command::new(env!("CARGO_BIN_EXE_voter"));
    command.args(["--listen=127.0.0.1:0", "--node-id=2", "--cluster-id=c"]).stderr(Stdio::piped());
    let mut voter = Running(command.spawn().unwrap());
    let mut log = BufReader::new(voter.0.stderr.take().unwrap()).lines().map(Result::unwrap);
    let port: u16 = log.next().unwrap().rsplit(':').next().unwrap().parse().unwrap();

    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let bootstrap = format!("--bootstrap={}", listener.local_addr().unwrap());
    tokio::spawn(
        async move { Server::new::<Api, _>(Leader(port)).serve(listener, pending()).await },
    );
    let args = quorum::Args::parse_from([
        "quorum",
        &bootstrap,
        "end-epoch",
        "--yes",
        "--cluster-id=c",
        "--wait=0.1",
    ]);
    // `quorum` exits with an error, because no election follows.
    let code = tokio::task::spawn_blocking(|| quorum::run(args)).await.unwrap();
    assert_eq!(code, ExitCode::FAILURE);

    let mut client = Client::new(TcpStream::connect(("127.0.0.1", port)).await.unwrap(), None);
    for (cluster_id, topic, expected) in [
        ("other", TOPIC, (ErrorCode::INCONSISTENT_CLUSTER_ID, None)),
        ("c", "other", (ErrorCode::INVALID_REQUEST, None)),
        // The voter has learned epoch 7 and its leader from `quorum`.
        ("c", TOPIC, (ErrorCode::NONE, Some((ErrorCode::FENCED_LEADER_EPOCH, 7, 1)))),
    ] {
        let partitions = vec![RequestPartitionData { leader_epoch: 6, ..Default::default() }];
        let topics =
            vec![RequestTopicData { topic_name: topic.into(), partitions, ..Default::default() }];
        let request = EndQuorumEpochRequest {
            cluster_id: Some(cluster_id.into()),
            topics,
            ..Default::default()
        };
        let response = client.send_at(&request, 0).await.unwrap();
        let partition = response.topics.first().map(|topic| &topic.partitions[0]);
        let partition = partition.map(|it| (it.error_code, it.leader_epoch, it.leader_id));
        assert_eq!((response.error_code, partition), expected);
    }
    let line = log.next().unwrap();
    assert!(line.ends_with("the leader resigns leader=1 epoch=7 place=1"), "{line}");
}
