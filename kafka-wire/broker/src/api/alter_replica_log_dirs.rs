//! AlterReplicaLogDirs. Each node has a single log directory, so replicas never move.

use std::collections::BTreeMap;

use kafka_wire::ErrorCode;
use kafka_wire::messages::alter_replica_log_dirs::*;
use kafka_wire::server::{Context, Refused};

use crate::access::authorizer::{Operation, Target};
use crate::metadata::state::State;

reads!(AlterReplicaLogDirsRequest => respond);

fn respond(
    state: &State,
    request: AlterReplicaLogDirsRequest,
    context: &Context,
) -> Result<AlterReplicaLogDirsResponse, Refused> {
    let allowed = state.permissions.check(context, Operation::Alter, Target::Cluster);

    // If a partition is listed under several directories, the last one wins.
    let mut topics = BTreeMap::<_, BTreeMap<_, _>>::new();
    for log_dir in &request.dirs {
        let is_known = log_dir.path == state.configs.text("log.dirs");
        for topic in &log_dir.topics {
            let moves = topic.partitions.iter().map(|index| (*index, is_known));
            topics.entry(&topic.name).or_default().extend(moves);
        }
    }

    let results = topics.into_iter().map(|(name, moves)| {
        let partitions = moves.into_iter().map(|(partition_index, is_known)| {
            let moved =
                allowed.and_then(|()| check(state, context, name, partition_index, is_known));
            let error_code = ErrorCode::of(&moved);
            AlterReplicaLogDirPartitionResult { partition_index, error_code, ..Default::default() }
        });
        AlterReplicaLogDirTopicResult {
            topic_name: name.clone(),
            partitions: partitions.collect(),
            ..Default::default()
        }
    });
    Ok(AlterReplicaLogDirsResponse { results: results.collect(), ..Default::default() })
}

fn check(
    state: &State,
    context: &Context,
    topic: &str,
    index: i32,
    is_dir_known: bool,
) -> Result<(), ErrorCode> {
    if !is_dir_known {
        return Err(ErrorCode::LOG_DIR_NOT_FOUND);
    }
    match state.topics.partition(topic, index)?.replicas.contains(&state.nodes.of(context)) {
        true => Ok(()),
        false => Err(ErrorCode::REPLICA_NOT_AVAILABLE),
    }
}
