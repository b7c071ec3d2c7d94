//! Validates the batches of a Produce request: first as Kafka does, and then with the application's
//! validator.

use std::sync::Arc;
use std::time::Duration;

use kafka_wire::internal::PlainRecords;
use kafka_wire::messages::produce::*;
use kafka_wire::records::ValidationError;
use kafka_wire::server::Context;
use kafka_wire::{ErrorCode, KafkaString};

use super::batch::{AcceptedBatch, postpone};
use super::response::{
    Position, error_response, failed, limit_record_errors, partition_response_at,
};
use crate::access::authorizer::{Operation, Target};
use crate::api::rebuilt_batches::RecordsMemory;
use crate::broker::Broker;
use crate::log::PartitionLog;
use crate::metadata::info::TopicInfo;
use crate::metadata::state::State;
use crate::metadata::topics::is_internal;
use crate::runtime::work::is_light;
use crate::validator::{BatchError, ProducedBatch};

/// The state that the validation of one request shares across its partitions.
pub(super) struct Validation<'a> {
    pub(super) broker: &'a Broker,
    pub(super) request: &'a ProduceRequest,
    pub(super) context: &'a Context,
    pub(super) request_timeout: Duration,
}

/// The validation result for one partition.
#[allow(clippy::large_enum_variant, reason = "a box would add an allocation to every batch")]
enum ValidationOutcome {
    Accepted(AcceptedBatch),
    /// The records violate the batch format or the topic's configs.
    Invalid(ValidationError),
    /// The client may not write to this partition on this node.
    Failed(ErrorCode),
}

impl Validation<'_> {
    /// Validates the records for every partition in the request. Returns the valid batches, and a
    /// response in which the rejected partitions already have their errors.
    pub(super) async fn run(&self) -> (ProduceResponse, Vec<AcceptedBatch>) {
        let Self { broker, request, context, .. } = *self;
        let mut response = ProduceResponse::default();
        let mut batches = Vec::with_capacity(1);
        // Recompression and per-record errors can use far more memory than the request, so limit
        // them.
        let mut capacity =
            context.memory_limit().max(broker.storage().limits.max_waiting_bytes_per_log);
        response.responses.reserve_exact(request.topic_data.len());
        for (topic_number, topic) in request.topic_data.iter().enumerate() {
            let mut partition_responses = Vec::with_capacity(topic.partition_data.len());
            let mut info = None;
            for (number, data) in topic.partition_data.iter().enumerate() {
                let index = data.index;
                let position = Position { topic: topic_number, partition: number };
                let outcome = self.validate(topic, data, position, &mut info).await;
                let partition_response = match outcome {
                    // This batch exceeds the remaining memory budget. The client will retry it
                    // without the batches that were accepted.
                    ValidationOutcome::Accepted(accepted)
                        if accepted.size > capacity && !batches.is_empty() =>
                    {
                        error_response(index, postpone(&accepted.log, &accepted.batch))
                    }
                    ValidationOutcome::Accepted(accepted) => {
                        capacity = capacity.saturating_sub(accepted.size);
                        batches.push(accepted);
                        PartitionProduceResponse { index, ..Default::default() }
                    }
                    ValidationOutcome::Invalid(error) => {
                        limit_record_errors(error.to_response(index), &mut capacity)
                    }
                    ValidationOutcome::Failed(code) => {
                        failed(&broker.state(), context, code, topic, index, &mut response)
                    }
                };
                partition_responses.push(partition_response);
            }
            let name = topic.name.clone();
            let topic_id = topic.topic_id;
            response.responses.push(TopicProduceResponse {
                name,
                topic_id,
                partition_responses,
                ..Default::default()
            });
        }
        if broker.0.validator.is_some() {
            // Boxed to keep the future small when there is no validator.
            batches = Box::pin(keep_accepted(batches, &mut response, capacity)).await;
        }
        (response, batches)
    }

    /// Validates one partition's records. `info` caches the validator's `TopicInfo` across the
    /// partitions of a topic.
    async fn validate(
        &self,
        topic: &TopicProduceData,
        data: &PartitionProduceData,
        position: Position,
        info: &mut Option<Arc<TopicInfo>>,
    ) -> ValidationOutcome {
        let Self { broker, request, context, .. } = *self;
        let index = data.index;
        let admitted = {
            let state = broker.state();
            self.admit(&state, topic, index).and_then(|(name, log)| {
                let topic = state.topics.get(name)?;
                let validator = broker.0.validator.as_ref().map(|calls| {
                    // The topic may have grown or been created again since the last partition.
                    info.take_if(|info| info.id != topic.id || info.partitions <= index);
                    let new = || Arc::new(TopicInfo::new(topic, &state.configs));
                    (calls, Arc::clone(info.get_or_insert_with(new)))
                });
                Ok((name.clone(), Arc::clone(log), topic.rules, validator))
            })
        };
        let (topic, log, rules, validator) = match admitted {
            Ok(admitted) => admitted,
            Err(code) => return ValidationOutcome::Failed(code),
        };

        let records = data.records.clone().unwrap_or_default();
        let version = context.version();
        let now = broker.storage().clock.wall();
        let mut decompressor = broker.storage().limits.produce_decompressor();
        // Compressing with the topic's codec is expensive even if the input is uncompressed.
        let light = !rules.has_codec && is_light(records.as_bytes());
        let options = rules.validation;
        let reads = validator.is_some();
        let validate = move || match reads {
            true => PlainRecords::validate(&options, &records, version, now, &mut decompressor)
                .map(|(batch, plain_records)| (batch, Some(plain_records))),
            false => Ok((options.validate(&records, version, now, &mut decompressor)?, None)),
        };
        let address = context.peer().ip();
        let (mut batch, plain_records) = match broker.0.work.run(address, light, validate).await {
            Ok(Ok(validated)) => validated,
            Ok(Err(error)) => return ValidationOutcome::Invalid(error),
            Err(code) => return ValidationOutcome::Failed(code),
        };

        let size = batch.size();
        let memory = RecordsMemory::reserve(&broker.storage().rebuilt_capacity, &mut batch, || {
            let broker = broker.clone();
            let records = data.records.clone().unwrap_or_default();
            let mut decompressor = broker.storage().limits.produce_decompressor();
            let validate = move || options.validate(&records, version, now, &mut decompressor);
            Box::pin(async move { broker.0.work.run(address, light, validate).await.ok()?.ok() })
        });

        let call = validator.zip(plain_records).map(|((calls, topic), records)| {
            let batch = ProducedBatch { topic, partition: index, records };
            // Leave half of the timeout for writing the request's other batches.
            calls.start(batch, context, request.acks, self.request_timeout / 2)
        });
        ValidationOutcome::Accepted(AcceptedBatch {
            position,
            topic,
            index,
            log,
            batch,
            size,
            memory,
            verified: Ok(None),
            call,
        })
    }

    /// Runs the checks for one partition that do not depend on its records, such as authorization
    /// and leadership. Returns the topic name and the partition's log.
    fn admit<'a>(
        &self,
        state: &'a State,
        topic: &'a TopicProduceData,
        index: i32,
    ) -> Result<(&'a KafkaString, &'a Arc<PartitionLog>), ErrorCode> {
        let Self { request, context, .. } = *self;
        let name = state.topics.name(&topic.name, topic.topic_id)?;
        state.permissions.check(context, Operation::Write, Target::Topic(name))?;
        let partition = state.topics.partition(name, index)?;
        if !(-1..=1).contains(&request.acks) {
            return Err(ErrorCode::INVALID_REQUIRED_ACKS);
        } else if is_internal(name) {
            return Err(ErrorCode::INVALID_TOPIC_EXCEPTION);
        }
        partition.check_leader(state.nodes.of(context), -1)?;

        let in_sync = partition.replicas.iter().filter(|id| state.nodes.is_running(**id)).count();
        let is_short = in_sync < partition.replicas.len()
            && in_sync < state.topics.get(name)?.rules.min_in_sync;
        if request.acks == -1 && is_short {
            return Err(ErrorCode::NOT_ENOUGH_REPLICAS);
        }
        Ok((name, partition.log(&state.storage)))
    }
}

/// Waits for the application's validator. Returns the accepted batches, and adds errors to the
/// response for the rest.
async fn keep_accepted(
    batches: Vec<AcceptedBatch>,
    response: &mut ProduceResponse,
    mut capacity: usize,
) -> Vec<AcceptedBatch> {
    let mut accepted = Vec::with_capacity(batches.len());
    for mut candidate in batches {
        let result = match candidate.call.take() {
            Some(call) => call.result().await,
            None => Ok(()),
        };
        let Err(error) = result else {
            accepted.push(candidate);
            continue;
        };

        if error.code.is_retriable() {
            postpone(&candidate.log, &candidate.batch);
        }
        if let Some(partition_response) = partition_response_at(response, candidate.position) {
            *partition_response =
                limit_record_errors(validator_error_response(error, &candidate), &mut capacity);
        }
    }
    accepted
}

fn validator_error_response(
    error: BatchError,
    accepted: &AcceptedBatch,
) -> PartitionProduceResponse {
    let record_errors = error.records.into_iter().filter_map(|(index, message)| {
        let batch_index =
            i32::try_from(index).ok().filter(|index| *index < accepted.batch.records_count())?;
        let batch_index_error_message = Some(message);
        Some(BatchIndexAndErrorMessage {
            batch_index,
            batch_index_error_message,
            ..Default::default()
        })
    });
    PartitionProduceResponse {
        record_errors: record_errors.collect(),
        error_message: Some(error.message),
        ..error_response(accepted.index, error.code)
    }
}
