//! CreateTopics.

use kafka_wire::ErrorCode;
use kafka_wire::messages::create_topics::*;
use kafka_wire::server::{Context, Refused};

use super::{duplicate_error, invalid_request, with_default_message};
use crate::access::authorizer::{Operation, Target};
use crate::configs::{ConfigOverrides, Resource, SET};
use crate::metadata::draft::Draft;
use crate::metadata::draft::ReplicaPlacement;
use crate::metadata::state::State;
use crate::metadata::topics::METADATA_TOPIC;
use crate::runtime::distinct::{distinct, repeated};

/// The maximum number of partitions per request, as in Kafka. This also bounds the response, which
/// lists each topic's configs.
const MAX_PARTITIONS: usize = 10_000;

changes!(CreateTopicsRequest => respond);

fn respond(
    state: &mut Draft<'_>,
    request: CreateTopicsRequest,
    context: &Context,
) -> Result<CreateTopicsResponse, Refused> {
    let repeated = repeated(request.topics.iter().map(|topic| &topic.name));
    let counted = request.topics.iter().filter(|topic| {
        !repeated.contains(&topic.name)
            && topic.name != METADATA_TOPIC
            && authorize(state, context, &topic.name).is_ok()
    });
    let layouts = counted.filter_map(|topic| layout(state, topic).ok());
    if layouts.map(|layout| layout.size().0).fold(0, usize::saturating_add) > MAX_PARTITIONS {
        let text = format!("one request may create at most {MAX_PARTITIONS} partitions");
        return Err(Refused::new(ErrorCode::POLICY_VIOLATION, text));
    }

    let topics = distinct(&request.topics, |topic| &topic.name).map(|topic| {
        let created = match repeated.contains(&topic.name) {
            true => Err(duplicate_error()),
            false => create(state, context, topic, request.validate_only),
        };
        let result = created.unwrap_or_else(|refused| {
            let Refused { code: error_code, message: error_message } =
                with_default_message(refused);
            CreatableTopicResult { error_code, error_message, ..Default::default() }
        });
        CreatableTopicResult { name: topic.name.clone(), ..result }
    });
    Ok(CreateTopicsResponse { topics: topics.collect(), ..Default::default() })
}

pub(super) fn authorize(state: &State, context: &Context, name: &str) -> Result<(), ErrorCode> {
    if state.permissions.allows(context, Operation::Create, Target::Cluster) {
        return Ok(());
    }
    state.permissions.check(context, Operation::Create, Target::Topic(name))
}

fn create(
    state: &mut Draft<'_>,
    context: &Context,
    topic: &CreatableTopic,
    validate_only: bool,
) -> Result<CreatableTopicResult, Refused> {
    if topic.name != METADATA_TOPIC {
        authorize(state, context, &topic.name)?;
    }
    state.check_new_name(&topic.name)?;

    let mut overrides = ConfigOverrides::default();
    for config in &topic.configs {
        overrides.change(Resource::Topic, &config.name, SET, config.value.as_deref())?;
    }
    // Kafka reports config errors before partition and replica errors.
    state.configs.check(Resource::Topic, &topic.name, &overrides)?;

    let layout = layout(state, topic)?;
    let (partitions, replicas) = layout.size();
    let topic_id = state.create_topic(&topic.name, layout, &overrides, validate_only)?;
    let result = CreatableTopicResult { topic_id, error_message: None, ..Default::default() };
    if !state.permissions.allows(context, Operation::DescribeConfigs, Target::Topic(&topic.name)) {
        let topic_config_error_code = ErrorCode::TOPIC_AUTHORIZATION_FAILED;
        return Ok(CreatableTopicResult { topic_config_error_code, ..result });
    }
    let configs = state.configs.describe_new(&overrides).map(|config| CreatableTopicConfigs {
        name: config.name,
        value: config.value,
        config_source: config.source,
        ..Default::default()
    });
    Ok(CreatableTopicResult {
        num_partitions: partitions.try_into().unwrap_or(i32::MAX),
        replication_factor: replicas.try_into().unwrap_or(i16::MAX),
        configs: Some(configs.collect()),
        ..result
    })
}

fn layout(state: &Draft<'_>, topic: &CreatableTopic) -> Result<ReplicaPlacement, Refused> {
    if topic.assignments.is_empty() {
        // -1 selects the default. Other negative values are rejected like 0.
        let or = |number: i32, default| {
            if number == -1 { default } else { number.try_into().unwrap_or(0) }
        };
        let (partitions, replicas) = state.default_layout().size();
        let partitions = or(topic.num_partitions, partitions);
        let replicas = or(topic.replication_factor.into(), replicas);
        return Ok(ReplicaPlacement::Count { partitions, replicas });
    }
    if (topic.num_partitions, topic.replication_factor) != (-1, -1) {
        return Err(invalid_request(
            "the partition count and replication factor must be -1 if replicas are assigned \
             manually",
        ));
    }
    let mut assignments: Vec<_> = topic.assignments.iter().collect();
    assignments.sort_by_key(|assignment| assignment.partition_index);
    if !(0..).zip(&assignments).all(|(index, assignment)| assignment.partition_index == index) {
        let text = "assigned partitions must be numbered from 0, without gaps or repeats";
        return Err(Refused::new(ErrorCode::INVALID_REPLICA_ASSIGNMENT, text));
    }
    Ok(ReplicaPlacement::Assigned(
        assignments.iter().map(|assignment| assignment.broker_ids.clone()).collect(),
    ))
}
