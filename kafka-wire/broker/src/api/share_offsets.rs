//! Describes, alters and deletes the offsets of share groups.

use std::collections::{BTreeMap, BTreeSet};

use kafka_coordinator::shares::{PartitionId, Progress};
use kafka_wire::messages::alter_share_group_offsets::*;
use kafka_wire::messages::delete_share_group_offsets::*;
use kafka_wire::messages::describe_share_group_offsets::*;
use kafka_wire::server::{Context, Refused};
use kafka_wire::{ErrorCode, KafkaString};
use uuid::Uuid;

use super::share_groups::{
    MAX_CONCURRENT_GROUPS, admit, check_empty, check_group_limit, prepare_group,
};
use super::{error_of, with_default_message};
use crate::access::authorizer::Operation::{self, Delete, Describe, Read};
use crate::access::authorizer::Target;
use crate::broker::Broker;
use crate::coordinators::subscribe;
use crate::log::load_all;
use crate::metadata::state::State;
use crate::runtime::distinct::distinct;
use crate::runtime::sync::map_concurrently;

handles!(DescribeShareGroupOffsetsRequest => describe);
handles!(AlterShareGroupOffsetsRequest => alter);
handles!(DeleteShareGroupOffsetsRequest => delete);

async fn describe(
    broker: &Broker,
    request: DescribeShareGroupOffsetsRequest,
    context: &Context,
) -> Result<DescribeShareGroupOffsetsResponse, Refused> {
    let groups: Vec<_> = distinct(&request.groups, |group| &group.group_id).collect();
    let progress = map_concurrently(MAX_CONCURRENT_GROUPS, groups.clone(), |group| {
        progress_of(broker, context, &group.group_id)
    });
    let progress = progress.await;

    // Computing the lag requires each log's end offset.
    let ids: BTreeSet<_> = progress.iter().flatten().flat_map(BTreeMap::keys).collect();
    let logs: Vec<_> = {
        let state = broker.state();
        let partitions =
            ids.into_iter().filter_map(|id| state.topics.partition_by_id(id.0, id.1).ok());
        partitions.map(|partition| partition.log(&state.storage).clone()).collect()
    };
    load_all(logs).await;

    let mut response = DescribeShareGroupOffsetsResponse::default();
    for (group, progress) in groups.into_iter().zip(progress) {
        let (topics, error) = match progress {
            Ok(progress) => (describe_group(broker, group, &progress, context), Refused::default()),
            Err(code) => (Vec::new(), with_default_message(code)),
        };
        response.groups.push(DescribeShareGroupOffsetsResponseGroup {
            group_id: group.group_id.clone(),
            topics,
            error_code: error.code,
            error_message: error.message,
            ..Default::default()
        });
    }
    Ok(response)
}

fn describe_group(
    broker: &Broker,
    group: &DescribeShareGroupOffsetsRequestGroup,
    progress_by_id: &BTreeMap<PartitionId, Option<Progress>>,
    context: &Context,
) -> Vec<DescribeShareGroupOffsetsResponseTopic> {
    // If no topics are requested, return all that the client may describe.
    let state = broker.state();
    let mut requested = BTreeMap::<&KafkaString, BTreeSet<i32>>::new();
    for topic in group.topics.iter().flatten() {
        requested.entry(&topic.topic_name).or_default().extend(&topic.partitions);
    }
    let no_name = KafkaString::new();
    for &(topic, index) in progress_by_id.keys().filter(|_| group.topics.is_none()) {
        let name = state.topics.name(&no_name, topic).ok();
        if let Some(name) = name.filter(|name| topic_id(&state, context, Describe, name).is_ok()) {
            requested.entry(name).or_default().insert(index);
        }
    }

    let topics = requested.into_iter().map(|(name, indexes)| {
        let id = topic_id(&state, context, Describe, name);
        let partitions = indexes.into_iter().map(|index| {
            let progress = id.ok().and_then(|id| *progress_by_id.get(&(id, index))?);
            let end = state.log(name, index).and_then(|log| Ok(log.loaded()?.end.offset)).ok();
            let lag = progress
                .zip(end)
                .map(|(progress, end)| (end - progress.start_offset - progress.finished).max(0));

            // A missing topic is not an error; it just has no offsets.
            let error_code = id.err().filter(|code| *code != ErrorCode::UNKNOWN_TOPIC_OR_PARTITION);
            let error = with_default_message(error_code.unwrap_or_default());
            DescribeShareGroupOffsetsResponsePartition {
                partition_index: index,
                start_offset: progress.map_or(-1, |progress| progress.start_offset),
                leader_epoch: progress.map_or(0, |progress| progress.leader_epoch),
                lag: lag.unwrap_or(-1),
                error_code: error.code,
                error_message: error.message,
                ..Default::default()
            }
        });
        DescribeShareGroupOffsetsResponseTopic {
            topic_name: name.clone(),
            topic_id: id.unwrap_or_default(),
            partitions: partitions.collect(),
            ..Default::default()
        }
    });
    topics.collect()
}

/// Returns a share group's progress in each partition that it tracks. The progress is `None` if the
/// partition has no start offset yet.
async fn progress_of(
    broker: &Broker,
    context: &Context,
    group: &str,
) -> Result<BTreeMap<PartitionId, Option<Progress>>, ErrorCode> {
    admit(broker, context, Describe, group).await?;
    if !broker.0.shares.are_in_use() {
        return Ok(BTreeMap::new());
    }
    let service = broker.0.shares.partitions.of(group).await?;
    let progress = service.call(|partitions, _| {
        let ids = partitions.known_partitions(group).into_iter();
        ids.map(|id| (id, partitions.progress(group, id))).collect()
    });
    progress.await
}

async fn alter(
    broker: &Broker,
    request: AlterShareGroupOffsetsRequest,
    context: &Context,
) -> Result<AlterShareGroupOffsetsResponse, Refused> {
    let group = &request.group_id;
    let groups = admit(broker, context, Read, group).await?;
    prepare_group(broker, group).await?;
    if broker.0.shares.members(group).await?.is_some_and(|members| members > 0) {
        return Err(with_default_message(ErrorCode::NON_EMPTY_GROUP));
    }

    let mut response = AlterShareGroupOffsetsResponse::default();
    let mut starts = BTreeMap::new();
    for topic in &request.topics {
        let state = broker.state();
        let id = topic_id(&state, context, Read, &topic.topic_name);
        let partitions = topic.partitions.iter().map(|partition| {
            let index = partition.partition_index;
            let found =
                id.and_then(|id| state.topics.partition_by_id(id, index).map(|_| (id, index)));
            starts.extend(found.map(|id| (id, partition.start_offset)));

            let error = error_of(found.map_err(Refused::from));
            AlterShareGroupOffsetsResponsePartition {
                partition_index: index,
                error_code: error.code,
                error_message: error.message,
                ..Default::default()
            }
        });
        response.responses.push(AlterShareGroupOffsetsResponseTopic {
            topic_name: topic.topic_name.clone(),
            topic_id: id.unwrap_or_default(),
            partitions: partitions.collect(),
            ..Default::default()
        });
    }
    if starts.is_empty() {
        return Ok(response);
    }

    check_group_limit(broker, &groups, group)?;
    groups.call(|groups, _| groups.create(group)).await??;
    let service = broker.0.shares.partitions.of(group).await?;
    let altered = service.call(|partitions, _| {
        // Register all partitions of these topics. Otherwise the others would count as added later,
        // and start at offset 0, as they do in Kafka.
        let topics = starts.keys().map(|&(topic, _)| topic);
        let topics = topics.filter(|_| !broker.storage().tuning.emulates_kafka).collect();
        subscribe(partitions, &broker.state(), group, topics);
        for (id, offset) in starts {
            match offset {
                // A negative offset falls back to `share.auto.offset.reset`.
                ..0 => partitions.reset(group, id),
                _ => partitions.start_at(group, id, offset),
            }
        }
    });
    altered.await?;
    Ok(response)
}

async fn delete(
    broker: &Broker,
    request: DeleteShareGroupOffsetsRequest,
    context: &Context,
) -> Result<DeleteShareGroupOffsetsResponse, Refused> {
    let group = &request.group_id;
    admit(broker, context, Delete, group).await?;
    check_empty(broker, group).await.map_err(with_default_message)?;

    let service = broker.0.shares.partitions.of(group).await?;
    let responses = service.call(|partitions, _| {
        let state = broker.state();
        let known: BTreeSet<_> =
            partitions.known_partitions(group).into_iter().map(|id| id.0).collect();
        let mut deleted = BTreeSet::new();
        let topics = distinct(&request.topics, |topic| &topic.topic_name).map(|topic| {
            let id = topic_id(&state, context, Read, &topic.topic_name).and_then(|id| {
                known.get(&id).copied().ok_or(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION)
            });
            deleted.extend(id);

            let error = error_of(id.map_err(Refused::from));
            DeleteShareGroupOffsetsResponseTopic {
                topic_name: topic.topic_name.clone(),
                topic_id: id.unwrap_or_default(),
                error_code: error.code,
                error_message: error.message,
                ..Default::default()
            }
        });
        let topics = topics.collect();
        partitions.delete(group, |(topic, _)| deleted.contains(&topic));
        topics
    });
    Ok(DeleteShareGroupOffsetsResponse { responses: responses.await?, ..Default::default() })
}

/// Checks that the client may perform `operation` on a topic, and returns the topic id.
fn topic_id(
    state: &State,
    context: &Context,
    operation: Operation,
    name: &str,
) -> Result<Uuid, ErrorCode> {
    state.permissions.check(context, operation, Target::Topic(name))?;
    Ok(state.topics.get(name)?.id)
}
