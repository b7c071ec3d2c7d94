//! The Produce request handler. It returns as soon as every batch is queued, and the response is
//! sent later, when the batches are durable. Pipelined requests therefore stay in order but can
//! share a group commit.

use std::sync::Arc;
use std::time::Duration;

use kafka_coordinator::Producer;
use kafka_coordinator::transactions::{Protocol, Verification, Write, produce_error};
use kafka_wire::internal::PlainRecords;
use kafka_wire::messages::produce::*;
use kafka_wire::records::{TimestampType, ValidatedBatch, ValidationError};
use kafka_wire::server::{Answer, Context, Handle, Reply};
use kafka_wire::{ApiVersion, ErrorCode, KafkaString};
use tokio::time::{Instant, timeout_at};

use super::delegation::quota_size;
use super::rebuilt_batches::RecordsMemory;
use super::transactions::verify;
use super::{for_version, with_default_message};
use crate::access::authorizer::{Operation, Target};
use crate::access::quotas::PRODUCER_BYTE_RATE;
use crate::broker::Broker;
use crate::error::Error;
use crate::log::{Appended, Job, PartitionLog, Receipt, load_all_for_write};
use crate::metadata::info::TopicInfo;
use crate::metadata::state::State;
use crate::metadata::topics::is_internal;
use crate::runtime::clock::duration;
use crate::runtime::distinct::keep_last;
use crate::runtime::sync::with_timeout;
use crate::runtime::work::is_light;
use crate::validator::calls::Call;
use crate::validator::{BatchError, ProducedBatch};

/// The first Produce version that supports `KAFKA_STORAGE_ERROR`.
const STORAGE_ERROR: ApiVersion = 4;
/// The first version whose responses can carry leader hints (KIP-951).
const NEW_LEADER: ApiVersion = 10;

/// The lower bound on a Produce request's timeout. Shorter timeouts are raised to this value.
const MIN_TIMEOUT: Duration = Duration::from_secs(1);
/// Longer Produce timeouts are lowered to this value.
const MAX_TIMEOUT: Duration = Duration::from_secs(120);

/// The minimum number of bytes that each per-record error counts against a request's memory budget.
/// This covers the error's message and its encoded form.
const RECORD_ERROR_BYTES: usize = 256;

/// A validated batch that is not queued yet.
struct AcceptedBatch {
    /// The positions of the topic and partition in the request and response arrays.
    place: (usize, usize),
    topic: KafkaString,
    index: i32,
    log: Arc<PartitionLog>,
    /// The batch, which may have only its header until `memory` restores it.
    batch: ValidatedBatch,
    /// The size of the complete batch.
    size: usize,
    memory: RecordsMemory,
    /// The result of verification by the transaction coordinator.
    verified: Result<Option<Verification>, ErrorCode>,
    /// The pending call to the application's validator.
    call: Option<Call>,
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

/// A batch that is in its log's write queue, waiting to become durable.
struct QueuedBatch {
    place: (usize, usize),
    receipt: Receipt,
    has_append_time: bool,
}

impl Handle<ProduceRequest> for Broker {
    async fn handle(
        &self,
        mut request: ProduceRequest,
        context: &Context,
    ) -> Reply<ProduceResponse> {
        self.respond_under_lease(context);
        let quota = self.0.meters.quota(&self.state(), context, PRODUCER_BYTE_RATE);
        let size = || quota_size(&request, context);
        let throttle_time_ms = quota.map_or(0, |quota| quota.charge_produce(size()));

        let is_transactional = authorize_transaction(self, &request, context)?;
        if !matches!(&request.topic_data[..], [only] if only.partition_data.len() == 1) {
            keep_last(
                &mut request.topic_data,
                |topic| ((topic.name.clone(), topic.topic_id), &mut topic.partition_data),
                |data| data.index,
            );
        }

        let (mut response, mut batches) = self.validate_all(&request, context).await;
        response.throttle_time_ms = throttle_time_ms;
        if is_transactional {
            let id = request.transactional_id.as_deref().unwrap_or_default();
            // Boxed to keep the future small for non-transactional requests.
            Box::pin(self.verify_all(id, &mut batches, context)).await;
        }

        let request_timeout = request_timeout(&request);
        let version = context.version();
        let mut waiting = Vec::new();
        let mut deadline = None;
        for accepted in batches {
            let place = accepted.place;
            match enqueue(accepted, request_timeout, &mut deadline).await {
                Ok(mut queued) => match queued.receipt.take() {
                    Some(result) => {
                        report(&mut response, place, result, queued.has_append_time, version)
                    }
                    None => waiting.push(queued),
                },
                Err(code) => report(&mut response, place, Err(code.into()), false, version),
            }
        }
        if waiting.is_empty() {
            return Ok(Answer::now(response).throttled(duration(throttle_time_ms)));
        }

        let deadline = deadline.unwrap_or_else(|| Instant::now() + request_timeout);
        let acks = request.acks;
        let answer = Answer::later(async move {
            for QueuedBatch { place, receipt, has_append_time } in waiting {
                // After a timeout, the batch stays queued and may still be written, as in Kafka.
                let result = match timeout_at(deadline, receipt.wait()).await {
                    Ok(result) => result,
                    // An error would close the connection and lose its later requests. Waiting
                    // longer would hold their request memory, which other topics need.
                    Err(_) if acks == 0 => continue,
                    Err(_) => Err(ErrorCode::REQUEST_TIMED_OUT.into()),
                };
                report(&mut response, place, result, has_append_time, version);
            }
            Ok(response)
        });
        Ok(answer.throttled(duration(throttle_time_ms)))
    }
}

fn request_timeout(request: &ProduceRequest) -> Duration {
    duration(request.timeout_ms).clamp(MIN_TIMEOUT, MAX_TIMEOUT)
}

/// Returns whether the request contains a transactional batch. If it does, also checks that the
/// client is authorized to use the transactional id.
fn authorize_transaction(
    broker: &Broker,
    request: &ProduceRequest,
    context: &Context,
) -> Result<bool, ErrorCode> {
    let partitions = request.topic_data.iter().flat_map(|topic| &topic.partition_data);
    let mut first_batches =
        partitions.filter_map(|data| data.records.as_ref()?.batches().next()?.ok());
    if !first_batches.any(|batch| batch.is_transactional()) {
        return Ok(false);
    }
    let id = request
        .transactional_id
        .as_ref()
        .ok_or(ErrorCode::TRANSACTIONAL_ID_AUTHORIZATION_FAILED)?;
    broker.state().permissions.check(context, Operation::Write, Target::Transaction(id))?;
    Ok(true)
}

impl Broker {
    /// Validates the records for every partition in the request. Returns the valid batches, and a
    /// response in which the rejected partitions already have their errors.
    async fn validate_all(
        &self,
        request: &ProduceRequest,
        context: &Context,
    ) -> (ProduceResponse, Vec<AcceptedBatch>) {
        let mut response = ProduceResponse::default();
        let mut batches = Vec::with_capacity(1);
        // Recompression and per-record errors can use far more memory than the request, so limit
        // them.
        let mut capacity =
            context.memory_limit().max(self.storage().limits.max_waiting_bytes_per_log);
        response.responses.reserve_exact(request.topic_data.len());
        for (topic_number, topic) in request.topic_data.iter().enumerate() {
            let mut partition_responses = Vec::with_capacity(topic.partition_data.len());
            let mut info = None;
            for (number, data) in topic.partition_data.iter().enumerate() {
                let index = data.index;
                let place = (topic_number, number);
                let outcome = self.validate(request, context, topic, data, place, &mut info).await;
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
                        failed(&self.state(), context, code, topic, index, &mut response)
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
        if self.0.validator.is_some() {
            // Boxed to keep the future small when there is no validator.
            batches = Box::pin(keep_accepted(batches, &mut response, capacity)).await;
        }
        (response, batches)
    }

    /// Validates one partition's records. `info` caches the validator's `TopicInfo` across the
    /// partitions of a topic.
    async fn validate(
        &self,
        request: &ProduceRequest,
        context: &Context,
        topic: &TopicProduceData,
        data: &PartitionProduceData,
        place: (usize, usize),
        info: &mut Option<Arc<TopicInfo>>,
    ) -> ValidationOutcome {
        let index = data.index;
        let admitted = {
            let state = self.state();
            admit(&state, request, context, topic, index).and_then(|(name, log)| {
                let topic = state.topics.get(name)?;
                let validator = self.0.validator.as_ref().map(|calls| {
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
        let now = self.storage().clock.wall();
        let mut decompressor = self.storage().limits.produce_decompressor();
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
        let (mut batch, plain_records) = match self.0.work.run(address, light, validate).await {
            Ok(Ok(validated)) => validated,
            Ok(Err(error)) => return ValidationOutcome::Invalid(error),
            Err(code) => return ValidationOutcome::Failed(code),
        };

        let size = batch.size();
        let memory = RecordsMemory::reserve(&self.storage().rebuilt_capacity, &mut batch, || {
            let broker = self.clone();
            let records = data.records.clone().unwrap_or_default();
            let mut decompressor = self.storage().limits.produce_decompressor();
            let validate = move || options.validate(&records, version, now, &mut decompressor);
            Box::pin(async move { broker.0.work.run(address, light, validate).await.ok()?.ok() })
        });

        let call = validator.zip(plain_records).map(|((calls, topic), records)| {
            let batch = ProducedBatch { topic, partition: index, records };
            // Leave half of the timeout for writing the request's other batches.
            calls.start(batch, context, request.acks, request_timeout(request) / 2)
        });
        ValidationOutcome::Accepted(AcceptedBatch {
            place,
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

    /// Asks the transaction coordinator to verify transactional batches. Only a transaction's first
    /// write to a partition needs verification. Stores each result in the batch's `verified` field.
    async fn verify_all(
        &self,
        transactional_id: &str,
        batches: &mut [AcceptedBatch],
        context: &Context,
    ) {
        let mut batches: Vec<_> =
            batches.iter_mut().filter(|accepted| accepted.batch.is_transactional()).collect();
        load_all_for_write(
            batches.iter().map(|accepted| Arc::clone(&accepted.log)).collect::<Vec<_>>(),
        )
        .await;

        let protocol = Protocol::of_produce(context.version());
        let now = self.storage().clock.wall();
        for accepted in &mut batches {
            let is_loaded = accepted.log.loaded().map(drop);
            accepted.verified = accepted.log.with_producers(|producers| {
                if let Err(code) = is_loaded {
                    producers.postpone(&accepted.batch, now);
                    return Err(code);
                }
                producers.verification(&accepted.batch, protocol, now)
            });
        }

        batches.retain(|accepted| matches!(accepted.verified, Ok(Some(_))));
        let writes = batches.iter().map(|AcceptedBatch { topic, index, batch, .. }| {
            let producer = Producer { id: batch.producer_id(), epoch: batch.producer_epoch() };
            Write { transactional_id, producer, topic, partition: *index, protocol }
        });
        let writes: Vec<_> = writes.collect();
        let results = verify(self, &writes).await;

        for (accepted, result) in batches.into_iter().zip(results) {
            if let Err(code) = result {
                let code = produce_error(code, context.version());
                if code.is_retriable() {
                    postpone(&accepted.log, &accepted.batch);
                }
                accepted.verified = Err(code);
            }
        }
    }
}

/// Runs the checks for one partition that do not depend on its records, such as authorization and
/// leadership. Returns the topic name and the partition's log.
fn admit<'a>(
    state: &'a State,
    request: &ProduceRequest,
    context: &Context,
    topic: &'a TopicProduceData,
    index: i32,
) -> Result<(&'a KafkaString, &'a Arc<PartitionLog>), ErrorCode> {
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
    let is_short =
        in_sync < partition.replicas.len() && in_sync < state.topics.get(name)?.rules.min_in_sync;
    if request.acks == -1 && is_short {
        return Err(ErrorCode::NOT_ENOUGH_REPLICAS);
    }
    Ok((name, partition.log(&state.storage)))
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
        if let Some(partition_response) = partition_response_at(response, candidate.place) {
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

/// Waits for write queue capacity (backpressure), then starts the write. Sets `deadline` the first
/// time the request has to wait.
async fn enqueue(
    accepted: AcceptedBatch,
    request_timeout: Duration,
    deadline: &mut Option<Instant>,
) -> Result<QueuedBatch, ErrorCode> {
    let AcceptedBatch { place, log, batch, size, memory, verified, .. } = accepted;
    let verification = verified?;

    let mut capacity = log.try_reserve_queue(size);
    if capacity.is_none() {
        let left =
            *deadline.get_or_insert_with(|| Instant::now() + request_timeout) - Instant::now();
        capacity = with_timeout(left, Box::pin(log.reserve_queue(size))).await.flatten();
    }
    let capacity = capacity.ok_or_else(|| postpone(&log, &batch))?;
    let batch = memory.restore(batch, deadline).await?;

    let has_append_time = batch.timestamp_type() == TimestampType::LogAppendTime;
    let receipt = log.push(Job::Produce { batch, verification, capacity });
    log.drive();
    Ok(QueuedBatch { place, receipt, has_append_time })
}

/// Rejects a batch with a retriable error, and prevents the producer's later batches from
/// overtaking it.
fn postpone(log: &PartitionLog, batch: &ValidatedBatch) -> ErrorCode {
    log.with_producers(|producers| producers.postpone(batch, log.storage.clock.wall()));
    ErrorCode::REQUEST_TIMED_OUT
}

fn partition_response_at(
    response: &mut ProduceResponse,
    (topic, partition): (usize, usize),
) -> Option<&mut PartitionProduceResponse> {
    response.responses.get_mut(topic)?.partition_responses.get_mut(partition)
}

fn report(
    response: &mut ProduceResponse,
    place: (usize, usize),
    result: Result<Appended, Error>,
    has_append_time: bool,
    version: ApiVersion,
) {
    let Some(partition_response) = partition_response_at(response, place) else { return };
    match result {
        Ok(appended) => {
            partition_response.base_offset = appended.offset;
            partition_response.log_start_offset = appended.log_start;
            // For a duplicate, Kafka returns the original timestamp regardless of the timestamp
            // type.
            let has_time = has_append_time || appended.is_duplicate;
            partition_response.log_append_time_ms =
                if has_time { appended.max_timestamp } else { -1 };
        }
        Err(error) => {
            *partition_response = error_response(
                partition_response.index,
                for_version(error.code(), version >= STORAGE_ERROR),
            )
        }
    }
}

/// Drops the per-record errors that do not fit in the `capacity` memory budget.
fn limit_record_errors(
    mut partition_response: PartitionProduceResponse,
    capacity: &mut usize,
) -> PartitionProduceResponse {
    partition_response.record_errors.retain(|error| {
        let text = error.batch_index_error_message.as_deref().map_or(0, str::len);
        capacity
            .checked_sub(RECORD_ERROR_BYTES.max(2 * text))
            .map(|left| *capacity = left)
            .is_some()
    });
    partition_response.record_errors.shrink_to_fit();
    partition_response
}

fn error_response(index: i32, error_code: ErrorCode) -> PartitionProduceResponse {
    let error_message = with_default_message(error_code).message;
    PartitionProduceResponse {
        index,
        error_code,
        error_message,
        base_offset: -1,
        ..Default::default()
    }
}

/// Builds the response for a partition that was rejected before its records were validated. If
/// another node is the partition's leader, the response includes a leader hint.
fn failed(
    state: &State,
    context: &Context,
    error_code: ErrorCode,
    topic: &TopicProduceData,
    index: i32,
    response: &mut ProduceResponse,
) -> PartitionProduceResponse {
    let mut partition_response = error_response(index, error_code);
    let name = state.topics.name(&topic.name, topic.topic_id);
    if error_code == ErrorCode::NOT_LEADER_OR_FOLLOWER
        && context.version() >= NEW_LEADER
        && let Ok(partition) = name.and_then(|name| state.topics.partition(name, index))
        && let Some(leader) = state.nodes.get(partition.leader)
    {
        partition_response.current_leader.leader_id = leader.id;
        partition_response.current_leader.leader_epoch = partition.epoch;
        if response.node_endpoints.iter().all(|known| known.node_id != leader.id) {
            let endpoint = leader.endpoint(context);
            let host = endpoint.host.clone();
            let port = endpoint.port.into();
            response.node_endpoints.push(NodeEndpoint {
                node_id: leader.id,
                host,
                port,
                rack: leader.rack.clone(),
                ..Default::default()
            });
        }
    }
    partition_response
}
