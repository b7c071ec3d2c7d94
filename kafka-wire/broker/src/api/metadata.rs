//! Metadata.

use std::collections::HashMap;
use std::time::Duration;

use kafka_wire::messages::metadata::*;
use kafka_wire::server::{Context, Refused};
use kafka_wire::{ErrorCode, KafkaString};

use crate::authorizer::{Operation, Target};
use crate::broker::Broker;
use crate::distinct::distinct;
use crate::partition::NO_LEADER;
use crate::state::State;
use crate::sync::within;
use crate::topics::{Topic, check_name, is_internal};

/// How long the answer waits for new topics. The topics that exist must not wait for a slow store.
const PATIENCE: Duration = Duration::from_secs(5);

answers!(MetadataRequest => answer);

async fn answer(
    broker: &Broker,
    request: MetadataRequest,
    context: &Context,
) -> Result<MetadataResponse, Refused> {
    let missing = missing(&broker.state(), &request, context);
    let mut refusals = HashMap::new();
    if !missing.is_empty() {
        let create = broker.0.metadata.change(|draft| {
            let results = missing.into_iter().map(|name| (name, draft.create_by_default(name)));
            results.filter_map(|(name, result)| Some((name, result.err()?.code))).collect()
        });
        // After a failure, the topics are unknown, and the client asks again.
        refusals =
            within(PATIENCE, Box::pin(create)).await.and_then(Result::ok).unwrap_or_default();
    }
    Ok(describe(&broker.state(), &request, context, &refusals))
}

/// The topics that the request may create.
fn missing<'a>(
    state: &State,
    request: &'a MetadataRequest,
    context: &Context,
) -> Vec<&'a KafkaString> {
    let by_name = request.topics.iter().flatten().filter(|asked| asked.topic_id.is_nil());
    let unknown = by_name
        .filter_map(|asked| asked.name.as_ref())
        .filter(|name| state.topics.get(name).is_err());
    let is_allowed = |name: &&KafkaString| {
        state.rights.check(context, Operation::Describe, Target::Topic(name)).is_ok()
            && may_create(state, request, context, name).is_ok()
    };
    unknown.filter(is_allowed).collect()
}

fn may_create(
    state: &State,
    request: &MetadataRequest,
    context: &Context,
    name: &str,
) -> Result<(), ErrorCode> {
    check_name(name).map_err(|refused| refused.code)?;
    if !request.allow_auto_topic_creation || !state.configs.is_on("auto.create.topics.enable") {
        return Err(ErrorCode::UNKNOWN_TOPIC_OR_PARTITION);
    }
    super::create_topics::authorize(state, context, name)
}

/// Why topics could not be created.
type Refusals<'a> = HashMap<&'a KafkaString, ErrorCode>;

fn describe(
    state: &State,
    request: &MetadataRequest,
    context: &Context,
    refusals: &Refusals<'_>,
) -> MetadataResponse {
    // Null requests all topics; in version 0, an empty list does.
    let named =
        request.topics.as_ref().filter(|topics| context.version() > 0 || !topics.is_empty());
    let topics = match named {
        None => {
            let is_visible = |topic: &&Topic| {
                state.rights.check(context, Operation::Describe, Target::Topic(&topic.name)).is_ok()
            };
            let visible = state.topics.by_name.values().filter(is_visible);
            visible.map(|topic| described(state, topic, request, context)).collect()
        }
        Some(topics) => {
            // An id counts once, under however many names it comes.
            let topics = distinct(topics, |it| {
                (it.name.as_ref().filter(|_| it.topic_id.is_nil()), it.topic_id)
            });
            let topics = topics.map(|asked| {
                find(state, asked, request, context, refusals).unwrap_or_else(|error_code| {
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
    MetadataResponse {
        brokers: brokers.collect(),
        cluster_id: Some(state.start.cluster_id.clone()),
        controller_id: state.nodes.controller(),
        topics,
        cluster_authorized_operations: state.rights.operations(context, Target::Cluster, is_asked),
        ..Default::default()
    }
}

fn find(
    state: &State,
    asked: &MetadataRequestTopic,
    request: &MetadataRequest,
    context: &Context,
    refusals: &Refusals<'_>,
) -> Result<MetadataResponseTopic, ErrorCode> {
    let name = asked.name.clone().unwrap_or_default();
    let name = state.topics.name(&name, asked.topic_id)?.clone();
    state.rights.check(context, Operation::Describe, Target::Topic(&name))?;
    if state.topics.get(&name).is_err() {
        may_create(state, request, context, &name)?;
        refusals.get(&name).map_or(Ok(()), |code| Err(*code))?;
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
        topic_authorized_operations: state.rights.operations(
            context,
            Target::Topic(&topic.name),
            is_asked,
        ),
        ..Default::default()
    }
}
