//! The Fetch request handler, which decides when to respond.

use std::time::Duration;

use kafka_wire::internal::carries_only_fetches;
use kafka_wire::messages::fetch::{FetchRequest, FetchResponse};
use kafka_wire::server::{Answer, Context, Handle, Reply};
use kafka_wire::{ApiVersion, ErrorCode};
use tokio::select;
use tokio::task::consume_budget;
use tokio::time::Instant;

use self::attempt::{FetchAttempt, size};
use super::delegation::quota_size;
use super::fetch_reads::FetchReads;
use super::response_budget::ResponseBudget;
use crate::access::quotas::CONSUMER_BYTE_RATE;
use crate::broker::Broker;
use crate::runtime::clock::duration;
use crate::runtime::distinct::keep_last;

mod attempt;
mod partition;
mod read_replica;

/// How long a fetch of one partition waits for records that exist, unless `max_wait_ms` allows
/// longer. The limit is short because the client's other requests on the connection wait too.
const MAX_CATCH_UP: Duration = Duration::from_secs(4);
/// The same limit for clients that may be KafkaJS. The error makes KafkaJS rejoin its group and
/// forget its position, which can skip records. Its request timeout is 30 seconds.
const MAX_KAFKAJS_CATCH_UP: Duration = Duration::from_secs(25);
/// The Fetch version that KafkaJS uses.
const KAFKAJS_VERSION: ApiVersion = 11;

/// A Fetch request that reads in rounds until it can respond.
struct LongPoll<'a> {
    broker: &'a Broker,
    request: &'a FetchRequest,
    context: &'a Context,
    /// The request's `max_bytes`, capped by the broker limit and the quota.
    max_bytes: i32,
    reads: FetchReads,
}

/// The response that one round has built, and the memory reserved for its records.
struct Round<'a> {
    attempt: FetchAttempt<'a>,
    response: FetchResponse,
    budget: ResponseBudget,
}

impl Handle<FetchRequest> for Broker {
    async fn handle(&self, mut request: FetchRequest, context: &Context) -> Reply<FetchResponse> {
        self.respond_under_lease(context);
        if let Err(error_code) = check_session(&request) {
            return Ok(FetchResponse { error_code, ..Default::default() }.into());
        }
        keep_last(
            &mut request.topics,
            |topic| ((topic.topic.clone(), topic.topic_id), &mut topic.partitions),
            |partition| partition.partition,
        );

        let mut max_bytes = request.max_bytes.min(self.storage().limits.max_fetch_bytes);
        let is_replica = request.replica_id.max(request.replica_state.replica_id) >= 0;
        let quota =
            self.0.meters.quota(&self.state(), context, CONSUMER_BYTE_RATE).filter(|_| !is_replica);
        if let Some(quota) = &quota {
            max_bytes = max_bytes.min(quota.fetch_limit());
        }

        let reads = FetchReads::new(request.max_wait_ms);
        let mut poll = LongPoll { broker: self, request: &request, context, max_bytes, reads };
        let Round { attempt, response, budget } = poll.wait_for_records().await;
        let size = || quota_size(&response, context);
        Ok(match quota.map_or(Ok(0), |quota| quota.charge_fetch(size())) {
            Ok(wait) => budget.keep_for(throttled(response, wait), attempt.bytes),
            Err(wait) => throttled(FetchResponse::default(), wait),
        })
    }
}

/// Sets the throttle time, and pauses the connection for that long.
fn throttled(mut response: FetchResponse, wait_ms: i32) -> Answer<FetchResponse> {
    response.throttle_time_ms = wait_ms;
    Answer::now(response).throttled(duration(wait_ms))
}

impl<'a> LongPoll<'a> {
    /// Long-polls until `min_bytes` are available or `max_wait_ms` expires.
    async fn wait_for_records(&mut self) -> Round<'a> {
        let partitions: usize = self.request.topics.iter().map(|it| it.partitions.len()).sum();
        loop {
            let mut round = self.read(self.reads.deadline).await;
            if partitions == 1 && round.attempt.is_behind {
                drop(round);
                // Boxed to keep the future small for other fetches.
                round = Box::pin(self.catch_up()).await;
            }

            let attempt = &round.attempt;
            let min_bytes = attempt.min_bytes().max(self.reads.may_fill(attempt.bytes).into());
            let missing = min_bytes.saturating_sub(attempt.available);
            let end = self.reads.end(attempt.bytes);
            if missing == 0 || attempt.is_final || self.is_over(end) {
                return round;
            }
            drop(round);
            self.wait(missing, end).await;
        }
    }

    /// Reads the only requested partition until it returns records or is known to have none. Falls
    /// back to an error response if that takes too long.
    ///
    /// An empty response is not an option: brod takes it for a compacted gap and skips a record.
    /// With several partitions, waiting would let a slow partition delay the others.
    async fn catch_up(&mut self) -> Round<'a> {
        // Count from the start of a pending read, so that each retry of a hung read does not block
        // the connection again.
        let since = self.reads.pending_since().unwrap_or_else(Instant::now);
        // KafkaJS has a connection for nothing but fetches. aiokafka and sarama also use its version,
        // but their other requests would wait behind this one.
        let may_be_kafkajs =
            self.context.version() == KAFKAJS_VERSION && carries_only_fetches(self.context);
        let limit = if may_be_kafkajs { MAX_KAFKAJS_CATCH_UP } else { MAX_CATCH_UP };
        let end = self.reads.end(0).max(since + limit);
        while !self.is_over(end) {
            let round = self.read(end).await;
            if !round.attempt.is_behind {
                return round;
            }
            drop(round);
            // Only a pending read is worth waiting for. An append is visible immediately.
            let missing = if self.reads.may_fill(0) { usize::MAX } else { 0 };
            self.wait(missing, end).await;
        }

        // All consumers retry this error. brod exits on `KAFKA_STORAGE_ERROR`, and Java and kcat
        // fail on `REQUEST_TIMED_OUT`.
        let failed = vec![Err(ErrorCode::NOT_LEADER_OR_FOLLOWER)];
        let mut attempt = FetchAttempt::new(self.broker, self.request, self.context, 0);
        let response = attempt.build_response(failed, &mut self.reads);
        Round { attempt, response, budget: ResponseBudget::default() }
    }

    /// Runs one round. Waits for response memory until `end` at the latest.
    async fn read(&mut self, end: Instant) -> Round<'a> {
        let wanted = max_record_bytes(self.request).min(size(self.max_bytes));
        let budget = ResponseBudget::reserve(self.context, wanted, end).await;
        let max_bytes = size(budget.limit(self.max_bytes));
        // If any memory was reserved, return the first batch even if it exceeds the limits
        // (KIP-74).
        self.reads.begin_round(max_bytes.max(budget.has_any().into()));

        let mut attempt = FetchAttempt::new(self.broker, self.request, self.context, max_bytes);
        let started = attempt.start(&mut self.reads);
        self.reads.wait().await;
        let response = attempt.build_response(started, &mut self.reads);
        Round { attempt, response, budget }
    }

    /// Waits until `missing` bytes are appended, a read completes, or the wait is over.
    async fn wait(&mut self, missing: usize, end: Instant) {
        select! {
            biased;
            () = self.reads.wait_for_data(missing, end) => {}
            () = self.context.closed() => {}
        }
        consume_budget().await;
    }

    fn is_over(&self, end: Instant) -> bool {
        self.context.is_closed() || Instant::now() >= end
    }
}

/// Rejects a request that continues a fetch session (KIP-227), because sessions are not supported.
/// A request for a new session is served as a full fetch, so the client keeps sending full fetches.
fn check_session(request: &FetchRequest) -> Result<(), ErrorCode> {
    match request.session_epoch {
        // Epoch 0 ends the named session and asks for a new one; -1 only ends it.
        0 | -1 => Ok(()),
        _ => Err(ErrorCode::FETCH_SESSION_ID_NOT_FOUND),
    }
}

/// Returns the sum of `partition_max_bytes` over all partitions in the request.
fn max_record_bytes(request: &FetchRequest) -> usize {
    let partitions = request.topics.iter().flat_map(|topic| &topic.partitions);
    let limits = partitions.map(|partition| size(partition.partition_max_bytes));
    limits.fold(0, usize::saturating_add)
}
