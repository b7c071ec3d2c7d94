//! DescribeLogDirs. Each node reports one log directory that contains all its replicas.

use std::collections::HashSet;
use std::sync::Arc;

use kafka_wire::messages::describe_log_dirs::*;
use kafka_wire::server::{Context, Refused};

use crate::access::authorizer::{Operation, Target};
use crate::broker::Broker;
use crate::log::load_all;
use crate::metadata::partition::Partition;
use crate::metadata::topics::Topic;

handles!(DescribeLogDirsRequest => respond);

async fn respond(
    broker: &Broker,
    request: DescribeLogDirsRequest,
    context: &Context,
) -> Result<DescribeLogDirsResponse, Refused> {
    let requested = request.topics.iter().flatten();
    let requested: HashSet<_> = requested
        .flat_map(|topic| topic.partitions.iter().map(move |index| (&topic.topic, *index)))
        .collect();
    let node = broker.state().nodes.of(context);
    let is_shown = |topic: &Topic, partition: &Partition| {
        partition.replicas.contains(&node)
            && (request.topics.is_none() || requested.contains(&(&topic.name, partition.index)))
    };

    let logs: Vec<_> = {
        let state = broker.state();
        state.permissions.check(context, Operation::Describe, Target::Cluster)?;
        let topics = state.topics.by_name.values();
        let shown = topics.flat_map(|topic| {
            topic.partitions.iter().filter(move |partition| is_shown(topic, partition))
        });
        shown.map(|partition| Arc::clone(partition.log(&state.storage))).collect()
    };
    // A log that fails to open is reported as empty.
    load_all(logs).await;

    let state = broker.state();
    let number = |bytes: usize| i64::try_from(bytes).unwrap_or(i64::MAX);
    let topics = state.topics.by_name.values().map(|topic| {
        let partitions = topic.partitions.iter().filter(|partition| is_shown(topic, partition));
        let partitions = partitions.map(|partition| DescribeLogDirsPartition {
            partition_index: partition.index,
            partition_size: number(partition.log(&state.storage).state().size()),
            ..Default::default()
        });
        DescribeLogDirsTopic {
            name: topic.name.clone(),
            partitions: partitions.collect(),
            ..Default::default()
        }
    });

    // Stores do not report their capacity, so it is known only for the test cluster.
    let disk_space = |(store, total): &(crate::store::memory::MemoryStore, usize)| {
        (number(*total), number(total.saturating_sub(store.size())))
    };
    let (total_bytes, usable_bytes) = broker.0.memory.as_ref().map_or((-1, -1), disk_space);
    let log_dir = DescribeLogDirsResult {
        log_dir: state.configs.text("log.dirs").into(),
        topics: topics.filter(|topic| !topic.partitions.is_empty()).collect(),
        total_bytes,
        usable_bytes,
        ..Default::default()
    };
    Ok(DescribeLogDirsResponse { results: vec![log_dir], ..Default::default() })
}
