//! ElectLeaders.

use kafka_wire::ErrorCode;
use kafka_wire::messages::elect_leaders::*;
use kafka_wire::server::{Context, Refused};

use super::{error_of, invalid_request};
use crate::access::authorizer::{Operation, Target};
use crate::metadata::draft::Draft;
use crate::metadata::partition::NO_LEADER;
use crate::metadata::records::Change;

/// The election type that moves leadership to the preferred replica.
const PREFERRED: i8 = 0;
/// The election type that may elect an out-of-sync replica.
const UNCLEAN: i8 = 1;

changes!(ElectLeadersRequest => respond);

fn respond(
    state: &mut Draft<'_>,
    request: ElectLeadersRequest,
    context: &Context,
) -> Result<ElectLeadersResponse, Refused> {
    state.permissions.check(context, Operation::Alter, Target::Cluster)?;
    if !matches!(request.election_type, PREFERRED | UNCLEAN) {
        return Err(invalid_request("unknown election type; expected preferred or unclean"));
    }
    let is_all_partitions = request.topic_partitions.is_none();
    let requested = request.topic_partitions.unwrap_or_else(|| {
        let topics = state.topics.by_name.values().map(|topic| TopicPartitions {
            topic: topic.name.clone(),
            partitions: (0..).take(topic.partitions.len()).collect(),
            ..Default::default()
        });
        topics.collect()
    });
    let results = requested.into_iter().map(|topic| {
        let results = topic.partitions.iter().map(|index| {
            let refused = error_of(
                elect(state, &topic.topic, *index, request.election_type).map_err(Refused::from),
            );
            PartitionResult {
                partition_id: *index,
                error_code: refused.code,
                error_message: refused.message,
                ..Default::default()
            }
        });
        let results = results.filter(|result| {
            !is_all_partitions || result.error_code != ErrorCode::ELECTION_NOT_NEEDED
        });
        ReplicaElectionResult {
            partition_result: results.collect(),
            topic: topic.topic,
            ..Default::default()
        }
    });
    Ok(ElectLeadersResponse { replica_election_results: results.collect(), ..Default::default() })
}

fn elect(
    state: &mut Draft<'_>,
    topic: &str,
    index: i32,
    election_type: i8,
) -> Result<(), ErrorCode> {
    let partition = state.topics.partition(topic, index)?;
    let preferred = partition.replicas.first().copied().unwrap_or(NO_LEADER);
    match election_type {
        // No replica is running. A running replica is always in sync, so it would already have been
        // elected.
        UNCLEAN if partition.leader == NO_LEADER => Err(ErrorCode::ELIGIBLE_LEADERS_NOT_AVAILABLE),
        PREFERRED if partition.leader != preferred && state.nodes.is_running(preferred) => {
            state.write(Change::Partition(partition.led_by(preferred)));
            Ok(())
        }
        PREFERRED if partition.leader != preferred => {
            Err(ErrorCode::PREFERRED_LEADER_NOT_AVAILABLE)
        }
        _ => Err(ErrorCode::ELECTION_NOT_NEEDED),
    }
}
