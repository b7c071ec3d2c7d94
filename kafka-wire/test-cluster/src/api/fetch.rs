//! Fetch.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;

use kafka_wire::messages::fetch::*;
use kafka_wire::records::{Batches, Compression};
use kafka_wire::server::{Context, Handle, Reply};
use kafka_wire::{ErrorCode, Records};
use tokio::select;
use tokio::task::consume_budget;
use tokio::time::{Instant, sleep_until};

use super::node;
use crate::acls::{Operation, Target};
use crate::broker::{Broker, State, duration};
use crate::partition::{Fetch, Partition};

/// The longest wait and the largest answer, whatever a client requests.
const LONGEST: Duration = Duration::from_secs(60);
const LARGEST: usize = 64 << 20;
/// How many offsets after its records a fetch lists aborted transactions for. Kafka lists them up to
/// the next entry of its index, which has one for every 4 KiB: that is 60 of the smallest batches.
const ABORTED_BEYOND: i64 = 60;

impl Handle<FetchRequest> for Broker {
    /// Waits until there are as many bytes as the client wants, or until its time is up.
    async fn handle(&self, request: FetchRequest, context: &Context) -> Reply<FetchResponse> {
        if let Err(error_code) = check_session(&request) {
            return Ok(FetchResponse { error_code, ..Default::default() }.into());
        }
        let end = Instant::now() + duration(request.max_wait_ms).min(LONGEST);
        let min_bytes = usize::try_from(request.min_bytes).unwrap_or_default();
        loop {
            // Counts appended bytes from now on, so that nothing is missed between reading and waiting.
            let fetch = Arc::new(Fetch::new(0));
            let read = Read::new(&mut self.state(), &request, context, &fetch);
            let missing = u32::try_from(min_bytes.saturating_sub(read.bytes)).unwrap_or(u32::MAX);
            if missing == 0 || read.is_final || context.is_closed() || Instant::now() >= end {
                return Ok(read.response.into());
            }
            drop(read);
            select! {
                _ = fetch.acquire_many(missing) => {}
                () = sleep_until(end) => {}
                () = context.closed() => {}
            }
            consume_budget().await;
        }
    }
}

/// Fetch sessions (KIP-227) are not supported. A client that requests a session gets all partitions
/// without a session, and requests all of them the next time. A client that names a session gets an
/// error.
fn check_session(request: &FetchRequest) -> Result<(), ErrorCode> {
    match (request.session_id, request.session_epoch) {
        // -1 also ends a session; nothing to do.
        (0, 0) | (_, -1) => Ok(()),
        (0, _) => Err(ErrorCode::INVALID_FETCH_SESSION_EPOCH),
        _ => Err(ErrorCode::FETCH_SESSION_ID_NOT_FOUND),
    }
}

/// What the partitions have now.
struct Read<'a> {
    request: &'a FetchRequest,
    context: &'a Context,
    response: FetchResponse,
    /// The number of record bytes.
    bytes: usize,
    /// Whether waiting adds nothing: the request names no partition, a partition has an error or
    /// diverges, or there is more than the request's limits allow.
    is_final: bool,
}

impl<'a> Read<'a> {
    fn new(
        state: &mut State,
        request: &'a FetchRequest,
        context: &'a Context,
        fetch: &Arc<Fetch>,
    ) -> Self {
        let is_final = request.topics.iter().all(|topic| topic.partitions.is_empty());
        let mut read =
            Self { request, context, response: FetchResponse::default(), bytes: 0, is_final };
        // A client may name a topic several times with different partitions.
        let mut seen = HashSet::new();
        for topic in &request.topics {
            let mut is_new = |index: i32| seen.insert((&topic.topic, topic.topic_id, index));
            let new = topic.partitions.iter().filter(|asked| is_new(asked.partition));
            let partitions = new.map(|asked| {
                let data = read.partition(state, topic, asked, fetch);
                let data = data.unwrap_or_else(|error| read.failed(state, error, topic, asked));
                PartitionData { partition_index: asked.partition, ..data }
            });
            let (partitions, topic_id) = (partitions.collect(), topic.topic_id);
            let topic = FetchableTopicResponse {
                topic: topic.topic.clone(),
                topic_id,
                partitions,
                ..Default::default()
            };
            read.response.responses.push(topic);
        }
        read
    }

    fn partition(
        &mut self,
        state: &mut State,
        topic: &FetchTopic,
        asked: &FetchPartition,
        fetch: &Arc<Fetch>,
    ) -> Result<PartitionData, ErrorCode> {
        let name = state.topics.name(&topic.topic, topic.topic_id)?.clone();
        state.acls.check(self.context, Operation::Read, Target::Topic(&name))?;
        let partition = state.topics.led_by(
            node(self.context),
            &name,
            asked.partition,
            asked.current_leader_epoch,
        )?;
        let mut data = PartitionData {
            high_watermark: partition.log.end,
            last_stable_offset: partition.log.last_stable_offset(),
            log_start_offset: partition.log.start,
            aborted_transactions: (self.request.isolation_level == 1).then(Vec::new),
            records: Some(Records::default()),
            ..Default::default()
        };
        if let Some(diverging_epoch) = divergence(partition, asked)? {
            self.is_final = true;
            return Ok(PartitionData { diverging_epoch, ..data });
        }
        partition.wait(fetch);
        let log = &mut partition.log;
        let size = |bytes| usize::try_from(bytes).unwrap_or_default().min(LARGEST);
        let most = size(asked.partition_max_bytes)
            .min(size(self.request.max_bytes).saturating_sub(self.bytes));
        let offsets = asked.fetch_offset..log.visible_end(self.request.isolation_level);
        // The first batch is returned whole, whatever the limits (KIP-74).
        let (bytes, has_more) = log.read(offsets, most, self.bytes == 0);
        let batches = || Batches::new(&bytes).flatten();
        if self.context.version() < 10
            && batches().any(|batch| batch.compression() == Compression::ZSTD)
        {
            return Err(ErrorCode::UNSUPPORTED_COMPRESSION_TYPE);
        }
        if let Some(aborted) = &mut data.aborted_transactions
            && let Some(last) = batches().last()
        {
            let end = last.last_offset() + 1 + ABORTED_BEYOND;
            *aborted = log.producers.aborted(asked.fetch_offset..end);
        }
        self.bytes += bytes.len();
        self.is_final |= has_more;
        Ok(PartitionData { records: Some(bytes.into()), ..data })
    }

    /// The answer for a partition with an error. If its leader has changed, it says to which node
    /// (KIP-951).
    fn failed(
        &mut self,
        state: &State,
        error_code: ErrorCode,
        topic: &FetchTopic,
        asked: &FetchPartition,
    ) -> PartitionData {
        self.is_final = true;
        let records = Some(Records::default());
        let mut data = PartitionData {
            error_code,
            high_watermark: -1,
            records,
            aborted_transactions: None,
            ..Default::default()
        };
        let name = state.topics.name(&topic.topic, topic.topic_id);
        if matches!(error_code, ErrorCode::NOT_LEADER_OR_FOLLOWER | ErrorCode::FENCED_LEADER_EPOCH)
            && self.context.version() >= 16
            && let Ok(partition) =
                name.and_then(|name| state.topics.partition(name, asked.partition))
            && let Some(leader) = state.nodes.get(partition.leader)
        {
            (data.current_leader.leader_id, data.current_leader.leader_epoch) =
                (leader.id, partition.epoch);
            let endpoints = &mut self.response.node_endpoints;
            if endpoints.iter().all(|known| known.node_id != leader.id) {
                let (host, port) = (leader.host.clone(), leader.port.into());
                endpoints.push(NodeEndpoint {
                    node_id: leader.id,
                    host,
                    port,
                    ..Default::default()
                });
            }
        }
        data
    }
}

/// Checks the client's position. If the log has lost records that the client has read, returns where
/// the two part (KIP-595).
fn divergence(
    partition: &Partition,
    asked: &FetchPartition,
) -> Result<Option<EpochEndOffset>, ErrorCode> {
    if asked.last_fetched_epoch >= 0 && asked.fetch_offset >= partition.log.start {
        let end = partition.end_of_epoch(asked.last_fetched_epoch);
        let (epoch, end_offset) = end.ok_or(ErrorCode::OFFSET_OUT_OF_RANGE)?;
        if epoch < asked.last_fetched_epoch || end_offset < asked.fetch_offset {
            return Ok(Some(EpochEndOffset { epoch, end_offset, ..Default::default() }));
        }
    }
    match (partition.log.start..=partition.log.end).contains(&asked.fetch_offset) {
        true => Ok(None),
        false => Err(ErrorCode::OFFSET_OUT_OF_RANGE),
    }
}
