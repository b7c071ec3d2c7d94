//! One attempt to read the partitions of a Fetch request and build its response.

use std::sync::Arc;

use kafka_wire::messages::fetch::*;
use kafka_wire::records::Compression;
use kafka_wire::server::Context;
use kafka_wire::{ApiVersion, ErrorCode, Records};

use super::{partition, read_replica};
use crate::access::authorizer::{Operation, Target};
use crate::api::fetch_reads::FetchReads;
use crate::api::{READ_COMMITTED, for_version};
use crate::broker::Broker;
use crate::log::single_flight::Read;
use crate::log::{PartitionLog, ReadBatches, ReadRequest};
use crate::metadata::state::State;

/// The first Fetch version that supports `KAFKA_STORAGE_ERROR`.
const STORAGE_ERROR: ApiVersion = 6;
/// The first Fetch version that supports Zstandard compression.
const ZSTD: ApiVersion = 10;
/// The first version whose responses can carry leader hints (KIP-951).
const NEW_LEADER: ApiVersion = 16;

/// One attempt to read all requested partitions.
pub(super) struct FetchAttempt<'a> {
    broker: &'a Broker,
    request: &'a FetchRequest,
    context: &'a Context,
    only_committed: bool,
    /// The request's `max_bytes`, capped by the broker limit, the quota and the available memory.
    budget: usize,
    /// The number of record bytes added to the response so far.
    pub(super) bytes: usize,
    /// Whether any partition has returned a record so far.
    has_records: bool,
    /// The number of bytes that count towards the request's `min_bytes`. This can exceed `bytes`,
    /// because a partition with more data available counts with its full size limit.
    pub(super) available: usize,
    /// Whether to respond without waiting for more data. This is set if the request names no
    /// partitions, or if the client must act on a partition's result, such as an error or a
    /// redirect.
    pub(super) is_final: bool,
    /// Whether a partition returned nothing although it may have visible records: its read is
    /// pending, no memory was available, or the records were appended during this attempt.
    pub(super) is_behind: bool,
}

/// A partition whose read has been started.
pub(super) struct PendingPartition {
    log: Arc<PartitionLog>,
    read: Read,
    /// The partition's end offset as visible to this consumer, taken before the read started.
    end: i64,
    /// The preferred read replica to redirect the client to.
    preferred: Option<i32>,
}

impl<'a> FetchAttempt<'a> {
    pub(super) fn new(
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
            has_records: false,
            available: 0,
            is_final: request.topics.iter().all(|topic| topic.partitions.is_empty()),
            is_behind: false,
        }
    }

    /// Returns the request's `min_bytes`, capped at the response size limit, as in Kafka.
    pub(super) fn min_bytes(&self) -> usize {
        size(self.request.min_bytes).min(self.budget)
    }

    /// Starts a read for each partition, in the order of the request.
    pub(super) fn start(&self, reads: &mut FetchReads) -> Vec<Result<PendingPartition, ErrorCode>> {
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
        let read_request = ReadRequest {
            offset,
            only_committed,
            max_bytes,
            min_bytes: self.min_bytes(),
            omits_exhausted: true,
        };
        let read = reads.start(&log, read_request);
        Ok(PendingPartition { log, read, end, preferred })
    }

    /// Fills the response from the completed reads, in request order, up to its size limit.
    pub(super) fn build_response(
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

        let Some(read) = read else {
            self.is_behind = true;
            return Ok(data);
        };
        let read = read.map_err(|error| error.code())?;
        if let Some(preferred_read_replica) = preferred {
            self.is_final = true;
            return Ok(PartitionData { preferred_read_replica, ..data });
        }

        let limit = size(requested.partition_max_bytes);
        let response_budget = limit.min(self.budget.saturating_sub(self.bytes));
        let mut read = read.limited_to(response_budget);
        let visible_end =
            if self.only_committed { data.last_stable_offset } else { data.high_watermark };

        // Only the first batch may exceed the limits. A batch without new records does not count
        // as the first, because some clients fetch it forever, and would starve other partitions.
        let is_first = self.bytes == 0 || (read.has_records && !self.has_records);
        let is_behind = read.is_behind(requested.fetch_offset..visible_end);
        if is_behind || (read.size() > response_budget && !is_first) {
            read = ReadBatches::none(requested.fetch_offset);
        }
        if self.context.version() < ZSTD
            && read.batches().any(|batch| batch.compression() == Compression::ZSTD)
        {
            return Err(ErrorCode::UNSUPPORTED_COMPRESSION_TYPE);
        }

        self.bytes += read.size();
        self.has_records |= read.has_records;
        self.is_behind |= is_behind;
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

pub(super) fn size(bytes: i32) -> usize {
    usize::try_from(bytes).unwrap_or_default()
}
