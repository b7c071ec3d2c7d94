//! The Fetch request handler.

use std::sync::Arc;

use kafka_wire::messages::fetch::*;
use kafka_wire::records::Compression;
use kafka_wire::server::{Answer, Context, Handle, Reply};
use kafka_wire::{ApiVersion, ErrorCode, KafkaMessage, Records};
use tokio::select;
use tokio::task::consume_budget;
use tokio::time::Instant;

use super::fetch_reads::FetchReads;
use super::response_budget::ResponseBudget;
use super::{READ_COMMITTED, for_version};
use crate::access::authorizer::{Operation, Target};
use crate::access::quotas::CONSUMER_BYTE_RATE;
use crate::broker::Broker;
use crate::log::single_flight::Read;
use crate::log::{PartitionLog, ReadBatches, ReadRequest};
use crate::metadata::state::State;
use crate::runtime::clock::duration;
use crate::runtime::distinct::keep_last;

mod partition;
mod read_replica;

/// The first Fetch version that supports `KAFKA_STORAGE_ERROR`.
const STORAGE_ERROR: ApiVersion = 6;
/// The first Fetch version that supports Zstandard compression.
const ZSTD: ApiVersion = 10;
/// The first version whose responses can carry leader hints (KIP-951).
const NEW_LEADER: ApiVersion = 16;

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

        let (response, bytes, response_budget) =
            wait_for_records(self, &request, max_bytes, context).await;
        let size = || response.encoded_len(context.version()).unwrap_or(0);
        Ok(match quota.map_or(Ok(0), |quota| quota.charge_fetch(size())) {
            Ok(wait) => response_budget.keep_for(throttled(response, wait), bytes),
            Err(wait) => throttled(FetchResponse::default(), wait),
        })
    }
}

/// Sets the throttle time, and pauses the connection for that long.
fn throttled(mut response: FetchResponse, wait_ms: i32) -> Answer<FetchResponse> {
    response.throttle_time_ms = wait_ms;
    Answer::now(response).throttled(duration(wait_ms))
}

/// Long-polls until `min_bytes` are available or `max_wait_ms` expires. Returns the response, the
/// size of its records in bytes, and the memory reserved for those records.
async fn wait_for_records(
    broker: &Broker,
    request: &FetchRequest,
    max_bytes: i32,
    context: &Context,
) -> (FetchResponse, usize, ResponseBudget) {
    let mut reads = FetchReads::new(request.max_wait_ms);
    let max_record_bytes = max_record_bytes(request).min(size(max_bytes));
    loop {
        let response_budget =
            ResponseBudget::reserve(context, max_record_bytes, reads.deadline).await;
        let budget = size(response_budget.limit(max_bytes));
        // If any memory was reserved, return the first batch even if it exceeds the limits
        // (KIP-74).
        reads.begin_round(budget.max(response_budget.has_any().into()));

        let mut round = FetchAttempt::new(broker, request, context, budget);
        let started = round.start(&mut reads);
        reads.wait().await;
        let response = round.build_response(started, &mut reads);

        let min_bytes = round.min_bytes().max(reads.may_fill(round.bytes).into());
        let missing = min_bytes.saturating_sub(round.available);
        let end = reads.end(round.bytes);
        if missing == 0 || round.is_final || context.is_closed() || Instant::now() >= end {
            return (response, round.bytes, response_budget);
        }
        drop((response, response_budget));
        select! {
            biased;
            () = reads.wait_for_data(missing, end) => {}
            () = context.closed() => {}
        }
        consume_budget().await;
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

fn size(bytes: i32) -> usize {
    usize::try_from(bytes).unwrap_or_default()
}

/// Returns the sum of `partition_max_bytes` over all partitions in the request.
fn max_record_bytes(request: &FetchRequest) -> usize {
    let partitions = request.topics.iter().flat_map(|topic| &topic.partitions);
    let limits = partitions.map(|partition| size(partition.partition_max_bytes));
    limits.fold(0, usize::saturating_add)
}

/// One attempt to read all requested partitions.
struct FetchAttempt<'a> {
    broker: &'a Broker,
    request: &'a FetchRequest,
    context: &'a Context,
    only_committed: bool,
    /// The request's `max_bytes`, capped by the broker limit, the quota and the available memory.
    budget: usize,
    /// The number of record bytes added to the response so far.
    bytes: usize,
    /// The number of bytes that count towards the request's `min_bytes`. This can exceed `bytes`,
    /// because a partition with more data available counts with its full size limit.
    available: usize,
    /// Whether to respond without waiting for more data. This is set if the request names no
    /// partitions, or if the client must act on a partition's result, such as an error or a
    /// redirect.
    is_final: bool,
}

/// A partition whose read has been started.
struct PendingPartition {
    log: Arc<PartitionLog>,
    read: Read,
    /// The partition's end offset as visible to this consumer, taken before the read started.
    end: i64,
    /// The preferred read replica to redirect the client to.
    preferred: Option<i32>,
}

impl<'a> FetchAttempt<'a> {
    fn new(
        broker: &'a Broker,
        request: &'a FetchRequest,
        context: &'a Context,
        budget: usize,
    ) -> Self {
        Self {
            broker,
            request,
            context,
            only_committed: request.isolation_level == READ_COMMITTED,
            budget,
            bytes: 0,
            available: 0,
            is_final: request.topics.iter().all(|topic| topic.partitions.is_empty()),
        }
    }

    /// Returns the request's `min_bytes`, capped at the response size limit, as in Kafka.
    fn min_bytes(&self) -> usize {
        size(self.request.min_bytes).min(self.budget)
    }

    /// Starts a read for each partition, in the order of the request.
    fn start(&self, reads: &mut FetchReads) -> Vec<Result<PendingPartition, ErrorCode>> {
        let topics = self.request.topics.iter();
        let partitions = topics
            .flat_map(|topic| topic.partitions.iter().map(move |partition| (topic, partition)));
        partitions.map(|(topic, partition)| self.start_partition(topic, partition, reads)).collect()
    }

    fn start_partition(
        &self,
        topic: &FetchTopic,
        requested: &FetchPartition,
        reads: &mut FetchReads,
    ) -> Result<PendingPartition, ErrorCode> {
        let Self { broker, request, context, only_committed, .. } = *self;
        let (log, epoch) = admit(&broker.state(), context, request, topic, requested)?;
        let preferred =
            read_replica::preferred(&broker.state(), context, request, topic, requested.partition);
        let end = log.watch(epoch, only_committed, &reads.appended);

        let offset = requested.fetch_offset;
        let is_at_end = offset >= end && log.loaded().is_ok();
        let limit = size(requested.partition_max_bytes);
        let needs_read =
            preferred.is_none() && !is_at_end && !reads.defer_oversized(&log, offset, limit);
        let max_bytes = if needs_read { limit.max(1) } else { 0 };
        let read_request =
            ReadRequest { offset, only_committed, max_bytes, min_bytes: self.min_bytes() };
        let read = reads.start(&log, read_request);
        Ok(PendingPartition { log, read, end, preferred })
    }

    /// Fills the response from the completed reads, in request order, up to its size limit.
    fn build_response(
        &mut self,
        started: Vec<Result<PendingPartition, ErrorCode>>,
        reads: &mut FetchReads,
    ) -> FetchResponse {
        let mut response = FetchResponse::default();
        let mut started = started.into_iter();
        for topic in &self.request.topics {
            let partitions =
                topic.partitions.iter().zip(&mut started).map(|(partition, started)| {
                    let data = started
                        .and_then(|started| self.partition_response(partition, started, reads));
                    data.unwrap_or_else(|code| {
                        self.error_response(
                            topic,
                            partition.partition,
                            code,
                            &mut response.node_endpoints,
                        )
                    })
                });
            response.responses.push(FetchableTopicResponse {
                topic: topic.topic.clone(),
                topic_id: topic.topic_id,
                partitions: partitions.collect(),
                ..Default::default()
            });
        }
        response
    }

    fn partition_response(
        &mut self,
        requested: &FetchPartition,
        PendingPartition { log, read, end, preferred }: PendingPartition,
        reads: &mut FetchReads,
    ) -> Result<PartitionData, ErrorCode> {
        // Take the read result first, so that the reported offsets are at least as new as the
        // records.
        let read = reads.take(read);
        let mut data = partition::without_records(&log, requested, self.only_committed)?;
        if data.diverging_epoch.end_offset >= 0 {
            self.is_final = true;
            return Ok(data);
        }

        // A pending read is not an error; the client simply fetches again.
        let Some(read) = read else { return Ok(data) };
        let read = read.map_err(|error| error.code())?;
        if let Some(preferred_read_replica) = preferred {
            self.is_final = true;
            return Ok(PartitionData { preferred_read_replica, ..data });
        }

        let limit = size(requested.partition_max_bytes);
        let response_budget = limit.min(self.budget.saturating_sub(self.bytes));
        let mut read = read.limited_to(response_budget);
        // Only the first batch of the response may exceed the limits.
        if read.size() > response_budget && self.bytes > 0 {
            read = ReadBatches::none(requested.fetch_offset);
        }
        if self.context.version() < ZSTD
            && read.batches().any(|batch| batch.compression() == Compression::ZSTD)
        {
            return Err(ErrorCode::UNSUPPORTED_COMPRESSION_TYPE);
        }

        self.bytes += read.size();
        // As in Kafka, a partition with more data available counts its full limit toward
        // `min_bytes`.
        self.available += read.size().max(if read.next < end { limit } else { 0 });
        data.aborted_transactions = self.only_committed.then(|| std::mem::take(&mut read.aborted));
        data.records = Some(read.into_records());
        Ok(data)
    }

    fn error_response(
        &mut self,
        topic: &FetchTopic,
        partition_index: i32,
        code: ErrorCode,
        node_endpoints: &mut Vec<NodeEndpoint>,
    ) -> PartitionData {
        self.is_final = true;
        let mut data = PartitionData {
            partition_index,
            error_code: for_version(code, self.context.version() >= STORAGE_ERROR),
            high_watermark: -1,
            records: Some(Records::default()),
            aborted_transactions: None,
            ..Default::default()
        };

        // If the leader has changed, include the new leader in the response.
        let state = self.broker.state();
        let name = state.topics.name(&topic.topic, topic.topic_id);
        if matches!(code, ErrorCode::NOT_LEADER_OR_FOLLOWER | ErrorCode::FENCED_LEADER_EPOCH)
            && self.context.version() >= NEW_LEADER
            && let Ok(partition) =
                name.and_then(|name| state.topics.partition(name, partition_index))
            && let Some(leader) = state.nodes.get(partition.leader)
        {
            data.current_leader.leader_id = leader.id;
            data.current_leader.leader_epoch = partition.epoch;
            if node_endpoints.iter().all(|known| known.node_id != leader.id) {
                let endpoint = leader.endpoint(self.context);
                let host = endpoint.host.clone();
                let port = endpoint.port.into();
                node_endpoints.push(NodeEndpoint {
                    node_id: leader.id,
                    host,
                    port,
                    rack: leader.rack.clone(),
                    ..Default::default()
                });
            }
        }
        data
    }
}

/// Checks that the client may read the partition and that this node may serve it. Returns the
/// partition's log and its leader epoch at the time of the check.
fn admit(
    state: &State,
    context: &Context,
    request: &FetchRequest,
    topic: &FetchTopic,
    requested: &FetchPartition,
) -> Result<(Arc<PartitionLog>, i32), ErrorCode> {
    // Replica fetches require ClusterAction instead of topic permissions.
    let replica = request.replica_id.max(request.replica_state.replica_id);
    if replica >= 0 {
        let allowed = state.permissions.check(context, Operation::ClusterAction, Target::Cluster);
        allowed.or(Err(ErrorCode::TOPIC_AUTHORIZATION_FAILED))?;
    }
    let name = state.topics.name(&topic.topic, topic.topic_id)?;
    if replica < 0 {
        state.permissions.check(context, Operation::Read, Target::Topic(name))?;
    }

    let partition = state.topics.partition(name, requested.partition)?;
    let node = read_replica::acting_node(state, context, partition);
    partition.check_leader(node, requested.current_leader_epoch)?;
    if replica >= 0 && (replica == partition.leader || !partition.replicas.contains(&replica)) {
        return Err(match requested.current_leader_epoch {
            -1 => ErrorCode::NOT_LEADER_OR_FOLLOWER,
            _ => ErrorCode::UNKNOWN_LEADER_EPOCH,
        });
    }
    Ok((Arc::clone(partition.log(&state.storage)), partition.epoch))
}
