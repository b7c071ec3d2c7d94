//! DescribeQuorum. The response lists every node as a voter and reports an empty metadata log.

use kafka_wire::ErrorCode;
use kafka_wire::messages::describe_quorum::*;
use kafka_wire::server::{Context, Refused};

use crate::access::authorizer::{Operation, Target};
use crate::metadata::state::State;
use crate::metadata::topics::METADATA_TOPIC;

reads!(DescribeQuorumRequest => respond);

fn respond(
    state: &State,
    request: DescribeQuorumRequest,
    context: &Context,
) -> Result<DescribeQuorumResponse, Refused> {
    state.permissions.check(context, Operation::Describe, Target::Cluster)?;
    let is_known = match &request.topics[..] {
        [topic] => {
            topic.topic_name == METADATA_TOPIC
                && topic.partitions.iter().map(|p| p.partition_index).eq([0])
        }
        _ => false,
    };
    let topics = request.topics.iter().map(|topic| {
        let partitions = topic.partitions.iter().map(|partition| match is_known {
            true => quorum(state),
            false => ResponsePartitionData {
                partition_index: partition.partition_index,
                error_code: ErrorCode::UNKNOWN_TOPIC_OR_PARTITION,
                ..Default::default()
            },
        });
        ResponseTopicData {
            topic_name: topic.topic_name.clone(),
            partitions: partitions.collect(),
            ..Default::default()
        }
    });
    let nodes = state.nodes.all.iter().filter(|_| is_known && context.version() >= 2).map(|node| {
        let endpoint = node.endpoint(context);
        let listener = Listener {
            name: endpoint.listener.clone(),
            host: endpoint.host.clone(),
            port: endpoint.port,
            ..Default::default()
        };
        Node { node_id: node.id, listeners: vec![listener], ..Default::default() }
    });
    Ok(DescribeQuorumResponse {
        topics: topics.collect(),
        nodes: nodes.collect(),
        ..Default::default()
    })
}

fn quorum(state: &State) -> ResponsePartitionData {
    let now = state.storage.clock.wall();
    let voters = state.nodes.all.iter().map(|node| {
        let seen = if node.is_running { now } else { -1 };
        ReplicaState {
            replica_id: node.id,
            last_fetch_timestamp: seen,
            last_caught_up_timestamp: seen,
            ..Default::default()
        }
    });
    ResponsePartitionData {
        leader_id: state.nodes.controller(),
        leader_epoch: 1,
        current_voters: voters.collect(),
        ..Default::default()
    }
}
