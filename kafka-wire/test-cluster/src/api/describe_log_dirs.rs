//! DescribeLogDirs. Each node shows one folder, with the partitions of which it is a replica.

use std::collections::HashSet;

use kafka_wire::messages::describe_log_dirs::*;
use kafka_wire::server::{Context, Refused};

use super::node;
use crate::acls::{Operation, Target};
use crate::broker::State;

answers!(DescribeLogDirsRequest => answer);

fn answer(
    state: &State,
    request: DescribeLogDirsRequest,
    context: &Context,
) -> Result<DescribeLogDirsResponse, Refused> {
    state.acls.check(context, Operation::Describe, Target::Cluster)?;
    let asked = request.topics.iter().flatten();
    let asked: HashSet<_> =
        asked.flat_map(|of| of.partitions.iter().map(move |index| (&of.topic, *index))).collect();
    let (node, number) = (node(context), |bytes: usize| i64::try_from(bytes).unwrap_or(i64::MAX));
    let topics = state.topics.by_name.values().map(|topic| {
        let partitions = (0..).zip(&topic.partitions).filter(|(index, partition)| {
            partition.replicas.contains(&node)
                && (request.topics.is_none() || asked.contains(&(&topic.name, *index)))
        });
        let partitions = partitions.map(|(partition_index, partition)| DescribeLogDirsPartition {
            partition_index,
            partition_size: number(partition.log.bytes),
            ..Default::default()
        });
        DescribeLogDirsTopic {
            name: topic.name.clone(),
            partitions: partitions.collect(),
            ..Default::default()
        }
    });
    let total = state.limits.max_log_bytes;
    let folder = DescribeLogDirsResult {
        log_dir: state.configs.text("log.dirs").into(),
        topics: topics.filter(|topic| !topic.partitions.is_empty()).collect(),
        total_bytes: number(total),
        usable_bytes: number(total.saturating_sub(state.topics.memory.used())),
        ..Default::default()
    };
    Ok(DescribeLogDirsResponse { results: vec![folder], ..Default::default() })
}
