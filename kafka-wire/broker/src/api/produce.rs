//! The Produce request handler. It returns as soon as every batch is queued, and the response is
//! sent later, when the batches are durable. Pipelined requests therefore stay in order but can
//! share a group commit.
//!
//! A batch passes through `validation` and, if it is transactional, `verification` before it is
//! queued. Each stage records its errors in the `response`.

use std::time::Duration;

use kafka_coordinator::internal::with_new_producer;
use kafka_coordinator::transactions::Arrival;
use kafka_wire::internal::ConnectionHandle;
use kafka_wire::messages::produce::{
    PartitionProduceResponse, ProduceRequest, ProduceResponse, TopicProduceResponse,
};
use kafka_wire::records::TimestampType;
use kafka_wire::server::{Answer, Context, Handle, Reply};
use kafka_wire::{ErrorCode, KafkaMessage};
use tokio::time::Instant;

use super::delegation::quota_size;
use crate::access::authorizer::{Operation, Target};
use crate::access::quotas::PRODUCER_BYTE_RATE;
use crate::broker::Broker;
use crate::log::{Acks, Job, Origin, Produced, Receipt};
use crate::runtime::clock::duration;
use crate::runtime::distinct::keep_last;
use crate::runtime::sync::with_timeout;

mod batch;
mod response;
mod validation;
mod verification;

use batch::{AcceptedBatch, postpone};
use response::{Position, report};
use validation::Validation;
use verification::verify_all;

/// The lower bound on a Produce request's timeout. Shorter timeouts are raised to this value.
const MIN_TIMEOUT_MS: i32 = 1000;
/// Longer Produce timeouts are lowered to this value.
const MAX_TIMEOUT_MS: i32 = 120_000;
/// How long a request outlasts its timeout while a batch without a producer id is being written.
/// An error would make the producer store that batch twice.
const WRITE_GRACE: Duration = Duration::from_secs(5);

/// A batch that is in its log's write queue, waiting to become durable.
struct QueuedBatch {
    position: Position,
    receipt: Receipt,
    has_append_time: bool,
    is_idempotent: bool,
    /// Whether someone is waiting to pass the result to the producer.
    is_awaited: bool,
}

impl Drop for QueuedBatch {
    fn drop(&mut self) {
        // The producer resends a batch whose response was cancelled, which would duplicate it.
        self.receipt.detach_if_queued(self.is_awaited && !self.is_idempotent);
    }
}

/// The API that [`Direct`] serves.
#[derive(Debug, KafkaMessage)]
#[kafka(requests)]
pub(crate) enum ProduceApi {
    Produce(ProduceRequest),
}

/// Serves the requests that reach the broker without passing through a custom handler.
pub(crate) struct Direct(pub(crate) Broker);

impl Handle<ProduceRequest> for Direct {
    fn handle(
        &self,
        request: ProduceRequest,
        context: &Context,
    ) -> impl Future<Output = Reply<ProduceResponse>> + Send {
        self.0.serve_produce(request, context, false)
    }
}

impl Handle<ProduceRequest> for Broker {
    fn handle(
        &self,
        request: ProduceRequest,
        context: &Context,
    ) -> impl Future<Output = Reply<ProduceResponse>> + Send {
        self.serve_produce(request, context, true)
    }
}

impl Broker {
    async fn serve_produce(
        &self,
        mut request: ProduceRequest,
        context: &Context,
        is_delegated: bool,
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

        let timeout_ms = request.timeout_ms.clamp(MIN_TIMEOUT_MS, MAX_TIMEOUT_MS);
        let request_timeout = duration(timeout_ms);
        let validation = Validation { broker: self, request: &request, context, request_timeout };
        let (mut response, mut batches) = validation.run().await;
        response.throttle_time_ms = throttle_time_ms;
        exempt_rejected_producers(self, &request, &response);
        if let Some(rejoins) = self.0.rejoins.get() {
            // Leave time for the write, because some clients wait no longer than their timeout.
            let limit = Instant::now() + request_timeout * 4 / 5;
            for batch in &mut batches {
                Box::pin(rejoins.wait(&batch.topic, batch.index, limit)).await;
            }
        }
        if is_transactional {
            let id = request.transactional_id.as_deref().unwrap_or_default();
            // Boxed to keep the future small for non-transactional requests.
            Box::pin(verify_all(self, id, &mut batches, context)).await;
        }

        let version = context.version();
        let acks = match request.acks {
            0 if context.expects_response() => Acks::IfAwaited,
            0 => Acks::None,
            _ => Acks::Required,
        };
        let mut waiting = Vec::new();
        let mut deadline = None;
        if acks != Acks::Required {
            report_rejected(self, &response);
        }
        for accepted in batches {
            let position = accepted.position;
            let index = accepted.index;
            let connection = ConnectionHandle::of(context);
            let origin = Origin { acks, timeout_ms, connection };
            let arrival = arrival(self, accepted.batch.producer_id(), context, is_delegated);
            match enqueue(accepted, origin, arrival, &mut deadline).await {
                Ok(mut queued) => match queued.receipt.take() {
                    Some(result) => {
                        report(&mut response, position, result, queued.has_append_time, version)
                    }
                    None => waiting.push(queued),
                },
                Err(code) => {
                    if acks != Acks::Required
                        && let Some(topic) = response.responses.get(position.topic)
                    {
                        report_dropped(self, topic, index, code);
                    }
                    report(&mut response, position, Err(code.into()), false, version);
                }
            }
        }
        if waiting.is_empty() {
            return Ok(Answer::now(response).throttled(duration(throttle_time_ms)));
        }

        let deadline = deadline.unwrap_or_else(|| Instant::now() + request_timeout);
        // A handler may drop the `Answer` unread, and acknowledge the batches itself.
        waiting.iter_mut().for_each(|queued| queued.is_awaited = false);
        let answer = Answer::later(async move {
            waiting.iter_mut().for_each(|queued| queued.is_awaited = acks == Acks::Required);
            for mut queued in waiting {
                let QueuedBatch {
                    position, ref mut receipt, has_append_time, is_idempotent, ..
                } = queued;
                let mut result = receipt.wait_until(deadline).await;
                if result.is_none() && acks == Acks::None {
                    // An error would close the connection and lose its later requests. Waiting
                    // longer would hold their request memory, which other topics need.
                    continue;
                } else if result.is_none() && !is_idempotent && !receipt.abandon_if_queued() {
                    result = receipt.wait_until(deadline + WRITE_GRACE).await;
                }
                // After a timeout, the batch may still be written, as in Kafka.
                let result = result.unwrap_or_else(|| Err(ErrorCode::REQUEST_TIMED_OUT.into()));
                report(&mut response, position, result, has_append_time, version);
            }
            Ok(response)
        });
        Ok(answer.throttled(duration(throttle_time_ms)))
    }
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

fn arrival(broker: &Broker, producer_id: i64, context: &Context, is_delegated: bool) -> Arrival {
    if broker.storage().tuning.emulates_kafka {
        return Arrival::new(0);
    }
    // Only a custom handler can fail a first batch unnoticed. Otherwise Kafka's rule loses nothing.
    let is_new = is_delegated && broker.0.transactions.kind.producer_ids.is_new(producer_id);
    with_new_producer(Arrival::new(context.peer().port()), is_new)
}

/// Lets a producer whose first batch is invalid start at any sequence number, as aiokafka then does.
fn exempt_rejected_producers(
    broker: &Broker,
    request: &ProduceRequest,
    response: &ProduceResponse,
) {
    let sent = request.topic_data.iter().flat_map(|topic| &topic.partition_data);
    let results = response.responses.iter().flat_map(|topic| &topic.partition_responses);
    for (data, PartitionProduceResponse { error_code, .. }) in sent.zip(results) {
        if error_code.is_error()
            && !error_code.is_retriable()
            && let Some(Ok(batch)) = data.records.as_ref().and_then(|it| it.batches().next())
            && batch.base_sequence() == 0
        {
            broker.0.transactions.kind.producer_ids.exempt(batch.producer_id());
        }
    }
}

/// Counts the `acks=0` batches that validation has rejected.
fn report_rejected(broker: &Broker, response: &ProduceResponse) {
    for topic in &response.responses {
        for rejected in topic.partition_responses.iter().filter(|it| it.error_code.is_error()) {
            report_dropped(broker, topic, rejected.index, rejected.error_code);
        }
    }
}

fn report_dropped(broker: &Broker, topic: &TopicProduceResponse, partition: i32, code: ErrorCode) {
    let name = broker.state().topics.name(&topic.name, topic.topic_id).cloned().unwrap_or_default();
    broker.storage().monitor.dropped(&name, partition, 1, &code);
}

/// Waits for write queue capacity (backpressure), then starts the write. Sets `deadline` the first
/// time the request has to wait.
async fn enqueue(
    accepted: AcceptedBatch,
    origin: Origin,
    arrival: Arrival,
    deadline: &mut Option<Instant>,
) -> Result<QueuedBatch, ErrorCode> {
    let AcceptedBatch { position, log, batch, size, memory, verified, .. } = accepted;
    let verification = verified?;

    let mut capacity = log.try_reserve_queue(size);
    if capacity.is_none() {
        let left = *deadline.get_or_insert_with(|| Instant::now() + duration(origin.timeout_ms))
            - Instant::now();
        capacity = with_timeout(left, Box::pin(log.reserve_queue(size))).await.flatten();
    }
    let capacity = capacity.ok_or_else(|| postpone(&log, &batch))?;
    let batch = memory.restore(batch, deadline).await?;

    let has_append_time = batch.timestamp_type() == TimestampType::LogAppendTime;
    let is_idempotent = batch.producer_id() >= 0;
    let is_awaited = origin.acks == Acks::Required;
    let produced = Produced { batch, verification, capacity, origin, arrival, is_abandoned: false };
    let receipt = log.push(Job::Produce(produced));
    log.drive();
    Ok(QueuedBatch { position, receipt, has_append_time, is_idempotent, is_awaited })
}
