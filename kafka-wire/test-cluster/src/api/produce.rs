//! Produce.

use kafka_coordinator::Producer;
use kafka_coordinator::transactions::{Protocol, Verification, Write};
use kafka_wire::messages::produce::*;
use kafka_wire::records::{TimestampType, ValidatedBatch};
use kafka_wire::server::{Context, Handle, Reply};
use kafka_wire::{ErrorCode, KafkaString};

use super::{explained, node};
use crate::acls::{Operation, Target};
use crate::broker::{Broker, State};
use crate::topics::is_internal;
use crate::work::is_light;

impl Handle<ProduceRequest> for Broker {
    async fn handle(&self, request: ProduceRequest, context: &Context) -> Reply<ProduceResponse> {
        let partitions = request.topic_data.iter().flat_map(|topic| &topic.partition_data);
        let mut first_batches =
            partitions.filter_map(|data| data.records.as_ref()?.batches().next()?.ok());
        if first_batches.any(|batch| batch.is_transactional()) {
            let id = request
                .transactional_id
                .as_ref()
                .ok_or(ErrorCode::TRANSACTIONAL_ID_AUTHORIZATION_FAILED)?;
            self.state().acls.check(context, Operation::Write, Target::Transaction(id))?;
        }
        let mut response = ProduceResponse::default();
        for topic in &request.topic_data {
            let mut partition_responses = Vec::with_capacity(topic.partition_data.len());
            for data in &topic.partition_data {
                partition_responses.push(
                    match self.produce(&request, context, topic, data).await {
                        Ok(answer) => answer,
                        Err(error) => {
                            failed(&self.state(), context, error, topic, data.index, &mut response)
                        }
                    },
                );
            }
            let (name, topic_id) = (topic.name.clone(), topic.topic_id);
            response.responses.push(TopicProduceResponse {
                name,
                topic_id,
                partition_responses,
                ..Default::default()
            });
        }
        Ok(response.into())
    }
}

impl Broker {
    async fn produce(
        &self,
        request: &ProduceRequest,
        context: &Context,
        topic: &TopicProduceData,
        data: &PartitionProduceData,
    ) -> Result<PartitionProduceResponse, ErrorCode> {
        let (records, index, version) =
            (data.records.clone().unwrap_or_default(), data.index, context.version());
        let (name, light, validate) = {
            let state = self.state();
            let name = admit(&state, request, context, topic, index)?;
            let (rules, now, mut decompressor) =
                (state.topics.get(&name)?.rules, state.now(), state.decompressor());
            // The topic's own codec is expensive even for uncompressed records.
            let light = !rules.has_codec && is_light(records.as_bytes());
            (name, light, move || {
                rules.validation.validate(&records, version, now, &mut decompressor)
            })
        };
        let mut batch = match self.work().run(context.peer().ip(), light, validate).await? {
            Ok(batch) => batch,
            Err(invalid) => return Ok(invalid.to_response(index)),
        };
        let (is_transactional, id) =
            (batch.is_transactional(), request.transactional_id.as_deref().unwrap_or_default());
        let mut append = |state: &mut State| {
            let verification = verify(state, context, id, &name, index, &batch)?;
            append(state, context, &name, index, &mut batch, verification)
        };
        if is_transactional { self.change(append) } else { append(&mut self.state()) }
    }
}

/// Makes the checks that do not need the records, and returns the topic's name.
fn admit(
    state: &State,
    request: &ProduceRequest,
    context: &Context,
    topic: &TopicProduceData,
    index: i32,
) -> Result<KafkaString, ErrorCode> {
    let name = state.topics.name(&topic.name, topic.topic_id)?;
    state.acls.check(context, Operation::Write, Target::Topic(name))?;
    let partition = state.topics.partition(name, index)?;
    if !(-1..=1).contains(&request.acks) {
        return Err(ErrorCode::INVALID_REQUIRED_ACKS);
    } else if is_internal(name) {
        return Err(ErrorCode::INVALID_TOPIC_EXCEPTION);
    }
    partition.check_leader(node(context), -1)?;
    let in_sync = partition.replicas.iter().filter(|id| state.nodes.is_running(**id)).count();
    let is_short =
        in_sync < partition.replicas.len() && in_sync < state.topics.get(name)?.rules.min_in_sync;
    if request.acks == -1 && is_short {
        return Err(ErrorCode::NOT_ENOUGH_REPLICAS);
    }
    Ok(name.clone())
}

/// Asks the coordinator if the batch would open a transaction in its partition.
fn verify(
    state: &mut State,
    context: &Context,
    transactional_id: &str,
    topic: &str,
    partition: i32,
    batch: &ValidatedBatch,
) -> Result<Option<Verification>, ErrorCode> {
    if !batch.is_transactional() {
        return Ok(None);
    }
    let (protocol, now) = (Protocol::of_produce(context.version()), state.now());
    let producers = &mut state.topics.partition_mut(topic, partition)?.log.producers;
    let verification = producers.verification(batch, protocol, now)?;
    if verification.is_some() {
        let producer = Producer { id: batch.producer_id(), epoch: batch.producer_epoch() };
        let write = Write { transactional_id, producer, topic, partition, protocol };
        if let Err(error) = state.verify(&write, context.version() >= 11) {
            // The partition remembers the attempt. This expires nothing, and counts its memory.
            state.topics.partition_mut(topic, partition)?.log.expire_producers(i64::MIN);
            return Err(error);
        }
    }
    Ok(verification)
}

fn append(
    state: &mut State,
    context: &Context,
    topic: &str,
    index: i32,
    batch: &mut ValidatedBatch,
    verification: Option<Verification>,
) -> Result<PartitionProduceResponse, ErrorCode> {
    // The leader may have moved during the validation.
    let partition = state.topics.led_by(node(context), topic, index, -1)?;
    batch.set_partition_leader_epoch(partition.epoch);
    let base_offset = partition.log.append(batch, verification)?;
    partition.appended(batch.size());
    let log_start_offset = partition.log.start;
    state.make_room();
    let is_stamped = batch.timestamp_type() == TimestampType::LogAppendTime;
    let log_append_time_ms = if is_stamped { batch.max_timestamp() } else { -1 };
    Ok(PartitionProduceResponse {
        index,
        base_offset,
        log_start_offset,
        log_append_time_ms,
        ..Default::default()
    })
}

/// The answer for a partition with an error. If another node leads it, it says which (KIP-951).
fn failed(
    state: &State,
    context: &Context,
    error_code: ErrorCode,
    topic: &TopicProduceData,
    index: i32,
    response: &mut ProduceResponse,
) -> PartitionProduceResponse {
    let error_message = explained(error_code).message;
    let mut answer = PartitionProduceResponse {
        index,
        error_code,
        error_message,
        base_offset: -1,
        ..Default::default()
    };
    let partition = state
        .topics
        .name(&topic.name, topic.topic_id)
        .and_then(|name| state.topics.partition(name, index));
    if error_code == ErrorCode::NOT_LEADER_OR_FOLLOWER
        && context.version() >= 10
        && let Ok(partition) = partition
        && let Some(leader) = state.nodes.get(partition.leader)
    {
        (answer.current_leader.leader_id, answer.current_leader.leader_epoch) =
            (leader.id, partition.epoch);
        if response.node_endpoints.iter().all(|known| known.node_id != leader.id) {
            let (host, port) = (leader.host.clone(), leader.port.into());
            response.node_endpoints.push(NodeEndpoint {
                node_id: leader.id,
                host,
                port,
                ..Default::default()
            });
        }
    }
    answer
}
