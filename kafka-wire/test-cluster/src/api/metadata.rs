//! Metadata.

use kafka_wire::ErrorCode;
use kafka_wire::messages::metadata::*;
use kafka_wire::server::{Context, Refused};

use crate::acls::{Operation, Target};
use crate::broker::{CLUSTER_ID, State};
use crate::distinct::distinct;
use crate::partition::NO_LEADER;
use crate::topics::{Topic, check_name, is_internal};

answers!(MetadataRequest => answer);

fn answer(
    state: &mut State,
    request: MetadataRequest,
    context: &Context,
) -> Result<MetadataResponse, Refused> {
    // Null requests all topics; in version 0, an empty list does.
    let named =
        request.topics.as_ref().filter(|topics| context.version() > 0 || !topics.is_empty());
    let topics = match named {
        None => {
            let is_visible = |topic: &&Topic| {
                state.acls.check(context, Operation::Describe, Target::Topic(&topic.name)).is_ok()
            };
            let visible = state.topics.by_name.values().filter(is_visible);
            visible.map(|topic| described(state, topic, &request, context)).collect()
        }
        Some(topics) => {
            let topics = distinct(topics, |topic| (&topic.name, topic.topic_id));
            let topics = topics.map(|asked| {
                find(state, asked, &request, context).unwrap_or_else(|error_code| {
                    MetadataResponseTopic {
                        error_code,
                        // A topic requested by id has no name to return; since version 12, it is null.
                        name: asked
                            .name
                            .clone()
                            .or_else(|| (context.version() < 12).then(Default::default)),
                        topic_id: asked.topic_id,
                        ..Default::default()
                    }
                })
            });
            topics.collect()
        }
    };
    let brokers = state.nodes.running().map(|node| MetadataResponseBroker {
        node_id: node.id,
        host: node.host.clone(),
        port: node.port.into(),
        ..Default::default()
    });
    let is_asked = request.include_cluster_authorized_operations;
    Ok(MetadataResponse {
        brokers: brokers.collect(),
        cluster_id: Some(CLUSTER_ID.into()),
        controller_id: state.nodes.controller(),
        topics,
        cluster_authorized_operations: state.acls.operations(context, Target::Cluster, is_asked),
        ..Default::default()
    })
}

fn find(
    state: &mut State,
    asked: &MetadataRequestTopic,
    request: &MetadataRequest,
    context: &Context,
) -> Result<MetadataResponseTopic, ErrorCode> {
    let name = asked.name.clone().unwrap_or_default();
    let name = state.topics.name(&name, asked.topic_id)?.clone();
    state.acls.check(context, Operation::Describe, Target::Topic(&name))?;
    if state.topics.get(&name).is_err() {
        check_name(&name).map_err(|refused| refused.code)?;
        if request.allow_auto_topic_creation && state.configs.is_on("auto.create.topics.enable") {
            super::create_topics::authorize(state, context, &name)?;
            state.create_by_default(&name).map_err(|refused| refused.code)?;
        }
    }
    Ok(described(state, state.topics.get(&name)?, request, context))
}

fn described(
    state: &State,
    topic: &Topic,
    request: &MetadataRequest,
    context: &Context,
) -> MetadataResponseTopic {
    let partitions = (0..).zip(&topic.partitions).map(|(partition_index, partition)| {
        let (isr_nodes, offline_replicas) = state.nodes.in_sync(&partition.replicas);
        MetadataResponsePartition {
            error_code: match partition.leader {
                NO_LEADER => ErrorCode::LEADER_NOT_AVAILABLE,
                _ => ErrorCode::NONE,
            },
            partition_index,
            leader_id: partition.leader,
            leader_epoch: partition.epoch,
            replica_nodes: partition.replicas.clone(),
            isr_nodes,
            offline_replicas,
            ..Default::default()
        }
    });
    let is_asked = request.include_topic_authorized_operations;
    MetadataResponseTopic {
        name: Some(topic.name.clone()),
        topic_id: topic.id,
        is_internal: is_internal(&topic.name),
        partitions: partitions.collect(),
        topic_authorized_operations: state.acls.operations(
            context,
            Target::Topic(&topic.name),
            is_asked,
        ),
        ..Default::default()
    }
}
