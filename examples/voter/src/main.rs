//! Handles EndQuorumEpoch like a KRaft voter (KIP-595), and logs its rank among the leader's
//! preferred successors. It does not run elections.
//!
//! `cargo run -p voter -- --listen 127.0.0.1:9093 --node-id 2 --cluster-id ID`

use std::sync::{Mutex, PoisonError};

use examples_support::service::{Signals, trace_to_stderr};
use kafka_wire::messages::end_quorum_epoch::{ResponsePartitionData, ResponseTopicData};
use kafka_wire::messages::{EndQuorumEpochRequest, EndQuorumEpochResponse};
use kafka_wire::server::{Answer, Context, Handle, Reply, Server};
use kafka_wire::{ErrorCode, KafkaMessage};
use tokio::net::TcpListener;
use tracing::{Level, info};

const TOPIC: &str = "__cluster_metadata";

/// Handles EndQuorumEpoch like a voter in a KRaft quorum.
#[derive(clap::Parser)]
struct Args {
    /// The address to listen on.
    #[arg(long, value_name = "HOST:PORT", default_value = "127.0.0.1:9093")]
    listen: String,
    /// This voter's node id.
    #[arg(long, value_name = "ID")]
    node_id: i32,
    /// The cluster that this voter belongs to.
    #[arg(long, value_name = "ID")]
    cluster_id: String,
}

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Api {
    EndQuorumEpoch(EndQuorumEpochRequest),
}

struct Voter {
    args: Args,
    /// The latest known epoch and its leader id.
    known: Mutex<(i32, i32)>,
}

impl Handle<EndQuorumEpochRequest> for Voter {
    async fn handle(
        &self,
        request: EndQuorumEpochRequest,
        _: &Context,
    ) -> Reply<EndQuorumEpochResponse> {
        if request.cluster_id.is_some_and(|id| id.as_str() != self.args.cluster_id) {
            return Err(ErrorCode::INCONSISTENT_CLUSTER_ID.into());
        }
        // A quorum has exactly one partition.
        let ended = match request.topics.as_slice() {
            [topic] if topic.topic_name == TOPIC => topic.partitions.as_slice(),
            _ => &[],
        };
        let ([ended], Some(0)) = (ended, ended.first().map(|partition| partition.partition_index))
        else {
            return Err(ErrorCode::INVALID_REQUEST.into());
        };

        let mut known = self.known.lock().unwrap_or_else(PoisonError::into_inner);
        let error_code = if ended.leader_epoch < known.0 {
            ErrorCode::FENCED_LEADER_EPOCH
        } else if ended.leader_id < 0 {
            ErrorCode::INVALID_REQUEST
        } else {
            *known = (ended.leader_epoch, ended.leader_id);
            // Version 0 lists successors, and version 1 lists candidates. In Kafka, the first
            // starts an election immediately, and the others back off according to their rank.
            let candidates =
                ended.preferred_candidates.iter().map(|candidate| candidate.candidate_id);
            let mut successors = ended.preferred_successors.iter().copied().chain(candidates);
            let place = successors.position(|id| id == self.args.node_id).map(|index| index + 1);
            info!(
                leader = ended.leader_id,
                epoch = ended.leader_epoch,
                place,
                "the leader resigns"
            );
            ErrorCode::NONE
        };
        let (leader_epoch, leader_id) = *known;
        let partition =
            ResponsePartitionData { error_code, leader_id, leader_epoch, ..Default::default() };
        let topic_name = TOPIC.into();
        let partitions = vec![partition];
        let topics = vec![ResponseTopicData { topic_name, partitions, ..Default::default() }];
        Ok(Answer::now(EndQuorumEpochResponse { topics, ..Default::default() }))
    }
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> std::io::Result<()> {
    let args: Args = examples_support::program::parse();
    let log = trace_to_stderr(Level::INFO);
    let mut signals = Signals::new()?;
    let listener = TcpListener::bind(&args.listen).await?;
    info!("listens on {}", listener.local_addr()?);
    let voter = Voter { args, known: Mutex::new((0, -1)) };
    Server::new::<Api, _>(voter).serve(listener, signals.next()).await;
    log.finish()
}
