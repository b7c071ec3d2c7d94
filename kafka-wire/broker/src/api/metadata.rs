//! Metadata.

use std::collections::HashMap;
use std::time::Duration;

use kafka_wire::messages::metadata::*;
use kafka_wire::server::{Context, Refused};
use kafka_wire::{ApiVersion, ErrorCode, KafkaString};

use super::create_topics::authorize;
use super::invalid_request;
use crate::access::authorizer::{Operation, Target};
use crate::broker::Broker;
use crate::metadata::partition::NO_LEADER;
use crate::metadata::state::State;
use crate::metadata::topics::{Topic, check_name, is_internal};
use crate::runtime::distinct::distinct;
use crate::runtime::sync::with_timeout;

/// The timeout for automatic topic creation, so that a slow store does not block metadata for
/// existing topics.
const AUTO_CREATE_TIMEOUT: Duration = Duration::from_secs(5);

/// The first Metadata version that can look up a topic by id. Versions 10 and 11 have the topic id
/// field, but do not support the lookup.
const BY_ID: ApiVersion = 12;

handles!(MetadataRequest => respond);

async fn respond(
    broker: &Broker,
    mut request: MetadataRequest,
    context: &Context,
) -> Result<MetadataResponse, Refused> {
    if let Some(topics) = &mut request.topics {
        let has_ids = topics.iter().any(|topic| !topic.topic_id.is_nil());
        if context.version() < BY_ID && (has_ids || topics.iter().any(|topic| topic.name.is_none()))
        {
            return Err(invalid_request("this version supports topic lookup only by name"));
        }
        // As in Kafka, names are ignored if any topic is requested by id.
        if has_ids {
            topics.retain(|topic| !topic.topic_id.is_nil());
            topics.iter_mut().for_each(|topic| topic.name = None);
        }
    }

    let missing = missing(&broker.state(), &request, context);
    let mut creation_errors = HashMap::new();
    if !missing.is_empty() {
        let create = broker.0.metadata.change_for(context, |draft| {
            let results = missing.into_iter().map(|name| (name, draft.auto_create_topic(name)));
            let errors = results.filter_map(|(name, result)| match result {
                Ok(()) if !broker.0.has_late_topics => None,
                Ok(()) => Some((name, ErrorCode::UNKNOWN_TOPIC_OR_PARTITION)),
                Err(refused) => Some((name, refused.code)),
            });
            errors.collect()
        });
        // On failure, the topics are reported as unknown and the client retries.
        creation_errors = with_timeout(AUTO_CREATE_TIMEOUT, Box::pin(create))
            .await
            .and_then(Result::ok)
            .unwrap_or_default();
    }
    Ok(describe(&broker.state(), &request, context, &creation_errors))
}

/// Returns the requested topics that do not exist and that this request is allowed to auto-create.
fn missing<'a>(
    state: &State,
    request: &'a MetadataRequest,
    context: &Context,
) -> Vec<&'a KafkaString> {
    let by_name = request.topics.iter().flatten().filter(|topic| topic.topic_id.is_nil());
    let unknown = by_name
        .filter_map(|topic| topic.name.as_ref())
        .filter(|name| state.topics.get(name).is_err());
    let is_allowed = |name: &&KafkaString| {
        state.permissions.allows(context, Operation::Describe, Target::Topic(name))
            && is_creating(state, request)
            && authorize(state, context, name).is_ok()
            && check_name(name).is_ok()
    };
    unknown.filter(is_allowed).collect()
}

fn is_creating(state: &State, request: &MetadataRequest) -> bool {
    request.allow_auto_topic_creation && state.configs.is_on("auto.create.topics.enable")
}

/// Error codes from automatic topic creation, by topic name.
type CreationErrors<'a> = HashMap<&'a KafkaString, ErrorCode>;

fn describe(
    state: &State,
    request: &MetadataRequest,
    context: &Context,
    creation_errors: &CreationErrors<'_>,
) -> MetadataResponse {
    // Null requests all topics; in version 0, an empty list does.
    let requested =
        request.topics.as_ref().filter(|topics| context.version() > 0 || !topics.is_empty());
    let topics = match requested {
        None => {
            let is_visible = |topic: &&Topic| {
                state.permissions.allows(context, Operation::Describe, Target::Topic(&topic.name))
            };
            let visible = state.topics.by_name.values().filter(is_visible);
            visible.map(|topic| described(state, topic, request, context)).collect()
        }
        Some(topics) => {
            let topics = distinct(topics, |topic| (&topic.name, topic.topic_id)).map(|topic| {
                find(state, topic, request, context, creation_errors).unwrap_or_else(|error_code| {
                    MetadataResponseTopic {
                        error_code,
                        name: topic.name.clone(),
                        topic_id: topic.topic_id,
                        ..Default::default()
                    }
                })
            });
            topics.collect()
        }
    };
    let brokers = state.nodes.running().map(|node| MetadataResponseBroker {
        node_id: node.id,
        host: node.endpoint(context).host.clone(),
        port: node.endpoint(context).port.into(),
        rack: node.rack.clone(),
        ..Default::default()
    });
    let is_requested = request.include_cluster_authorized_operations;
    MetadataResponse {
        brokers: brokers.collect(),
        cluster_id: Some(state.start.cluster_id.clone()),
        controller_id: state.nodes.controller(),
        topics,
        cluster_authorized_operations: state.permissions.operations(
            context,
            Target::Cluster,
            is_requested,
        ),
        ..Default::default()
    }
}

fn find(
    state: &State,
    requested: &MetadataRequestTopic,
    request: &MetadataRequest,
    context: &Context,
    creation_errors: &CreationErrors<'_>,
) -> Result<MetadataResponseTopic, ErrorCode> {
    let name = requested.name.clone().unwrap_or_default();
    let name = state.topics.name(&name, requested.topic_id)?.clone();
    state.permissions.check(context, Operation::Describe, Target::Topic(&name))?;
    let error_code = match (creation_errors.get(&name), state.topics.get(&name)) {
        (Some(code), _) => *code,
        (None, Ok(topic)) => return Ok(described(state, topic, request, context)),
        (None, Err(unknown)) => {
            if is_creating(state, request) {
                authorize(state, context, &name)?;
            }
            check_name(&name).map_or_else(|refused| refused.code, |()| unknown)
        }
    };

    // A client with Describe permission gets its authorized operations even if the topic does not
    // exist.
    let is_requested = request.include_topic_authorized_operations;
    Ok(MetadataResponseTopic {
        error_code,
        is_internal: is_internal(&name),
        topic_authorized_operations: state.permissions.operations(
            context,
            Target::Topic(&name),
            is_requested,
        ),
        name: Some(name),
        ..Default::default()
    })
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
    let is_requested = request.include_topic_authorized_operations;
    MetadataResponseTopic {
        name: Some(topic.name.clone()),
        topic_id: topic.id,
        is_internal: is_internal(&topic.name),
        partitions: partitions.collect(),
        topic_authorized_operations: state.permissions.operations(
            context,
            Target::Topic(&topic.name),
            is_requested,
        ),
        ..Default::default()
    }
}
