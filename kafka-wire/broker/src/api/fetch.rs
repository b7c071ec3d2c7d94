//! Fetch.

use std::sync::Arc;
use std::time::Duration;

use kafka_wire::messages::fetch::*;
use kafka_wire::server::{Answer, Context, Handle, Reply};
use kafka_wire::{ApiVersion, ErrorCode, KafkaMessage, Records};
use tokio::select;
use tokio::task::consume_budget;
use tokio::time::{Instant, sleep_until, timeout_at};

use super::room::AnswerRoom;
use super::{READ_COMMITTED, for_version};
use crate::access::authorizer::{Operation, Target};
use crate::access::quotas::CONSUMED;
use crate::broker::Broker;
use crate::log::{AppendedBytes, PATIENCE, PartitionLog};
use crate::metadata::state::State;
use crate::runtime::clock::duration;
use crate::runtime::distinct::keep_last;

mod nearest;
mod partition;
mod running;

use partition::{FetchedPartition, Wanted};
use running::{ResponseIndex, Running};

/// The first versions that know `KAFKA_STORAGE_ERROR`, Zstandard, and the new leader (KIP-951).
const STORAGE_ERROR: ApiVersion = 6;
const ZSTD: ApiVersion = 10;
const NEW_LEADER: ApiVersion = 16;

/// The longest wait, whatever a client requests.
const LONGEST: Duration = Duration::from_secs(60);

impl Handle<FetchRequest> for Broker {
    async fn handle(&self, mut request: FetchRequest, context: &Context) -> Reply<FetchResponse> {
        self.answer_under_lease(context);
        if let Err(error_code) = check_session(&request) {
            return Ok(FetchResponse { error_code, ..Default::default() }.into());
        }
        keep_last(
            &mut request.topics,
            |topic| ((topic.topic.clone(), topic.topic_id), &mut topic.partitions),
            |asked| asked.partition,
        );

        request.max_bytes = request.max_bytes.min(self.storage().limits.max_fetch_bytes);
        let is_replica = request.replica_id.max(request.replica_state.replica_id) >= 0;
        let quota = self.0.meters.quota(&self.state(), context, CONSUMED).filter(|_| !is_replica);
        if let Some(quota) = &quota {
            request.max_bytes = request.max_bytes.min(quota.fetch_limit());
        }

        let (response, bytes, room) = wait_for_records(self, &mut request, context).await;
        let size = || response.encoded_len(context.version()).unwrap_or(0);
        if let Some(Err(throttle_time_ms)) = quota.map(|quota| quota.charge_fetch(size())) {
            let withheld = FetchResponse { throttle_time_ms, ..Default::default() };
            return Ok(Answer::now(withheld).throttled(duration(throttle_time_ms)));
        }
        Ok(room.keep_for(Answer::now(response), bytes))
    }
}

/// Waits until there are as many bytes as the client wants, or until its time is up. Returns the
/// response, the bytes of its records, and their memory.
async fn wait_for_records(
    broker: &Broker,
    request: &mut FetchRequest,
    context: &Context,
) -> (FetchResponse, usize, AnswerRoom) {
    let began = Instant::now();
    let end = began + duration(request.max_wait_ms).min(LONGEST);
    let max_bytes = request.max_bytes;
    let most_bytes = most_bytes(request);
    loop {
        let room = AnswerRoom::reserve(context, most_bytes, end).await;
        request.max_bytes = room.limit(max_bytes);
        let min_bytes = min_bytes(request);

        // Counts appended bytes from now on, so that nothing is missed between reading and waiting.
        let fetch = Arc::new(AppendedBytes::new(0));
        let mut read = Attempt::start(broker, request, context, &fetch, room.has_any());
        if !read.running.is_empty() {
            // Boxed, so that other fetches have a small future.
            Box::pin(read.finish(end.max(began + PATIENCE), &fetch)).await;
        }

        let missing = u32::try_from(min_bytes.saturating_sub(read.available)).unwrap_or(u32::MAX);
        if missing == 0 || read.is_final || context.is_closed() || Instant::now() >= end {
            return (read.response, read.bytes, room);
        }
        drop((read, room));
        select! {
            biased;
            _ = fetch.acquire_many(missing) => {}
            () = sleep_until(end) => {}
            () = context.closed() => {}
        }
        consume_budget().await;
    }
}

/// Fetch sessions (KIP-227) are not supported. A client that requests a session gets all partitions
/// without a session, and requests all of them the next time. A client that continues a session gets an
/// error.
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

/// As in Kafka, a fetch never waits for more than it may get in all.
fn min_bytes(request: &FetchRequest) -> usize {
    size(request.min_bytes.min(request.max_bytes))
}

/// The most that a fetch can get, apart from a first batch that exceeds its limits.
fn most_bytes(request: &FetchRequest) -> usize {
    let partitions = request.topics.iter().flat_map(|topic| &topic.partitions);
    let limits = partitions.map(|asked| size(asked.partition_max_bytes));
    limits.fold(0, usize::saturating_add).min(size(request.max_bytes))
}

/// What the partitions have now.
struct Attempt<'a> {
    broker: &'a Broker,
    request: &'a FetchRequest,
    context: &'a Context,
    /// Whether there is memory for records.
    has_room: bool,
    response: FetchResponse,
    /// The partitions that wait for the store, and the most bytes that they may bring.
    running: Running,
    reserved: usize,
    /// The number of record bytes.
    bytes: usize,
    /// The bytes that count towards `min_bytes`.
    available: usize,
    /// Whether waiting adds nothing: the request names no partition, or one has an error or diverges.
    is_final: bool,
}

impl<'a> Attempt<'a> {
    fn start(
        broker: &'a Broker,
        request: &'a FetchRequest,
        context: &'a Context,
        fetch: &Arc<AppendedBytes>,
        has_room: bool,
    ) -> Self {
        let mut read = Self {
            broker,
            request,
            context,
            has_room,
            response: FetchResponse::default(),
            running: Running::default(),
            reserved: 0,
            bytes: 0,
            available: 0,
            is_final: request.topics.iter().all(|topic| topic.partitions.is_empty()),
        };

        for (number, topic) in request.topics.iter().enumerate() {
            let places = topic.partitions.iter().map(|asked| PartitionData {
                partition_index: asked.partition,
                ..Default::default()
            });
            read.response.responses.push(FetchableTopicResponse {
                topic: topic.topic.clone(),
                topic_id: topic.topic_id,
                partitions: places.collect(),
                ..Default::default()
            });
            for (position, asked) in topic.partitions.iter().enumerate() {
                read.start_partition((number, position), topic, asked, fetch);
            }
        }
        read
    }

    fn start_partition(
        &mut self,
        place: ResponseIndex,
        topic: &FetchTopic,
        asked: &FetchPartition,
        fetch: &Arc<AppendedBytes>,
    ) {
        let log = admit(&self.broker.state(), self.context, self.request, topic, asked);
        let log = match log {
            Ok(log) => log,
            Err(code) => return self.put(place, Err(code)),
        };

        let taken = self.bytes + self.reserved;
        let wanted = Wanted {
            offset: asked.fetch_offset,
            last_fetched_epoch: asked.last_fetched_epoch,
            only_committed: self.request.isolation_level == READ_COMMITTED,
            max_bytes: size(asked.partition_max_bytes)
                .min(size(self.request.max_bytes).saturating_sub(taken)),
            min_bytes: min_bytes(self.request).saturating_sub(self.bytes),
            partition_max_bytes: size(asked.partition_max_bytes),
            // The first batch is returned whole, whatever the limits (KIP-74).
            at_least_one: taken == 0 && self.has_room,
            knows_zstd: self.context.version() >= ZSTD,
            preferred: nearest::preferred(
                &self.broker.state(),
                self.context,
                self.request,
                topic,
                asked.partition,
            ),
        };
        match self.running.start(place, log, wanted, fetch) {
            Some(found) => self.put(place, found),
            None => self.reserved += wanted.max_bytes.max(1),
        }
    }

    /// Waits for the store. A partition that is slow holds up the others once, and after that only a
    /// fetch that has nothing else to answer, until its `end`.
    async fn finish(&mut self, mut end: Instant, fetch: &AppendedBytes) {
        let patience = Instant::now() + PATIENCE;
        while self.running.has_fresh()
            && let Ok(Some((place, found))) = timeout_at(patience, self.running.next()).await
        {
            self.put(place, found);
        }

        while self.bytes == 0 && !self.is_final {
            let next = select! {
                biased;
                next = self.running.next() => next,
                // Only a fetch with a minimum starts another attempt for the new records.
                _ = fetch.acquire(), if min_bytes(self.request) > 0 => None,
                () = sleep_until(end) => {
                    end = Instant::now() + PATIENCE;
                    if self.running.has_advanced() { continue } else { None }
                }
                () = self.context.closed() => None,
            };
            let Some((place, found)) = next else { break };
            self.put(place, found);
        }

        for (place, found) in std::mem::take(&mut self.running).give_up() {
            self.put(place, Ok(found));
        }
    }

    fn put(
        &mut self,
        (topic, position): ResponseIndex,
        found: Result<FetchedPartition, ErrorCode>,
    ) {
        let FetchResponse { responses, node_endpoints, .. } = &mut self.response;
        let Some(topic) = responses.get_mut(topic) else { return };
        let Some(data) = topic.partitions.get_mut(position) else { return };
        let partition_index = data.partition_index;

        let code = match found {
            Ok(found) => {
                self.bytes += found.data.records.as_ref().map_or(0, Records::len);
                self.available += found.available;
                self.is_final |= found.is_final;
                *data = PartitionData { partition_index, ..found.data };
                return;
            }
            Err(code) => code,
        };
        self.is_final = true;
        data.error_code = for_version(code, self.context.version() >= STORAGE_ERROR);
        data.high_watermark = -1;
        data.records = Some(Records::default());
        data.aborted_transactions = None;

        // If the leader has changed, the answer says to which node.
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
    }
}

/// Returns the partition's log, with the leader epoch in which this node was found to lead it.
fn admit(
    state: &State,
    context: &Context,
    request: &FetchRequest,
    topic: &FetchTopic,
    asked: &FetchPartition,
) -> Result<(Arc<PartitionLog>, i32), ErrorCode> {
    // A replica needs the right of a broker, and then none on the topic.
    let replica = request.replica_id.max(request.replica_state.replica_id);
    if replica >= 0 {
        let allowed = state.rights.check(context, Operation::ClusterAction, Target::Cluster);
        allowed.or(Err(ErrorCode::TOPIC_AUTHORIZATION_FAILED))?;
    }
    let name = state.topics.name(&topic.topic, topic.topic_id)?;
    if replica < 0 {
        state.rights.check(context, Operation::Read, Target::Topic(name))?;
    }

    let partition = state.topics.partition(name, asked.partition)?;
    let node = nearest::acting_node(state, context, partition);
    partition.check_leader(node, asked.current_leader_epoch)?;
    if replica >= 0 && (replica == partition.leader || !partition.replicas.contains(&replica)) {
        return Err(match asked.current_leader_epoch {
            -1 => ErrorCode::NOT_LEADER_OR_FOLLOWER,
            _ => ErrorCode::UNKNOWN_LEADER_EPOCH,
        });
    }
    Ok((Arc::clone(partition.log(&state.storage)), partition.epoch))
}
