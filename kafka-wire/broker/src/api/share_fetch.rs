//! ShareFetch and ShareAcknowledge.

use std::collections::BTreeMap;

use kafka_coordinator::shares::{PartitionId, Wish};
use kafka_wire::messages::share_acknowledge::{self as acknowledge, AcknowledgementBatch};
use kafka_wire::messages::share_fetch::{NodeEndpoint, PartitionData, ShareFetchableTopicResponse};
use kafka_wire::messages::*;
use kafka_wire::server::{Answer, Context, Handle, Refused, Reply};
use kafka_wire::{ErrorCode, Records};
use tokio::select;
use tokio::task::consume_budget;
use tokio::time::Instant;

use super::delegation::quota_size;
use super::fetch_reads::FetchReads;
use super::response_budget::ResponseBudget;
use super::{invalid_request, with_default_message};
use crate::access::quotas::{CONSUMER_BYTE_RATE, Quota};
use crate::broker::Broker;
use crate::coordinators::share_sessions::{CLOSE, OPEN};
use crate::metadata::state::State;
use crate::runtime::clock::duration;

mod acquire;
mod delivery;
mod member;
mod start;

use acquire::Acquisition;
use delivery::Delivery;
use member::{Acknowledgements, Member};

/// The `record_limit` acquire mode, in which a member never gets more records than it requested
/// (KIP-1206).
const RECORD_LIMIT: i8 = 1;

/// The response data for each partition.
type PartitionResults = BTreeMap<PartitionId, PartitionData>;

impl Handle<ShareFetchRequest> for Broker {
    async fn handle(
        &self,
        request: ShareFetchRequest,
        context: &Context,
    ) -> Reply<ShareFetchResponse> {
        self.respond_under_lease(context);
        let (response, budget) = fetch(self, request, context).await?;
        let bytes = record_bytes(&response);
        let pause = duration(response.throttle_time_ms);
        Ok(budget.keep_for(Answer::now(response).throttled(pause), bytes))
    }
}

handles!(ShareAcknowledgeRequest => acknowledge);

async fn fetch(
    broker: &Broker,
    mut request: ShareFetchRequest,
    context: &Context,
) -> Result<(ShareFetchResponse, ResponseBudget), Refused> {
    let member = Member::admit(broker, context, &request.group_id, &request.member_id).await?;
    let limits = [request.max_wait_ms, request.min_bytes, request.max_bytes, request.max_records];
    if request.is_renew_ack && limits != [0; 4] {
        return Err(invalid_request(
            "a request that renews acquisition locks cannot also fetch records",
        ));
    }

    let mut results = PartitionResults::new();
    let mut acknowledgements = Acknowledgements::new();
    for topic in &request.topics {
        for partition in &topic.partitions {
            let id = (topic.topic_id, partition.partition_index);
            results.entry(id).or_default();
            for batch in &partition.acknowledgement_batches {
                acknowledgements.entry(id).or_default().push(AcknowledgementBatch {
                    first_offset: batch.first_offset,
                    last_offset: batch.last_offset,
                    acknowledge_types: batch.acknowledge_types.clone(),
                    ..Default::default()
                });
            }
        }
    }
    let partitions = enter_session(&member, &request, &mut results, !acknowledgements.is_empty())?;

    for (id, code) in member.acknowledge(acknowledgements, request.is_renew_ack).await {
        let data = results.entry(id).or_default();
        let error = with_default_message(code);
        data.acknowledge_error_code = error.code;
        data.acknowledge_error_message = error.message;
    }

    // A member that is over its quota can still acknowledge.
    let quota = broker.0.meters.quota(&broker.state(), context, CONSUMER_BYTE_RATE);
    request.max_bytes = request.max_bytes.min(broker.storage().limits.max_fetch_bytes);
    let mut budget = ResponseBudget::default();
    if request.share_session_epoch == CLOSE {
        broker.0.share_sessions.close(member.session());
    } else if !request.is_renew_ack && !partitions.is_empty() {
        budget =
            wait_for_records(&member, &request, &partitions, quota.as_ref(), &mut results).await;
    }

    let has_records =
        |id: &&_| results.get(*id).is_some_and(|data| !data.acquired_records.is_empty());
    if let Some(first) = partitions.iter().find(has_records) {
        broker.0.share_sessions.set_served(member.session(), *first);
    }

    let (responses, node_endpoints) = by_topic(&broker.state(), context, results);
    let mut response = ShareFetchResponse {
        acquisition_lock_timeout_ms: member.settings.lock_duration_ms,
        responses,
        node_endpoints,
        ..Default::default()
    };
    if let Some(quota) = quota {
        let bytes = quota_size(&response, context);
        response.throttle_time_ms = quota.charge_share_fetch(bytes, record_bytes(&response));
    }
    Ok((response, budget))
}

fn record_bytes(response: &ShareFetchResponse) -> usize {
    let partitions = response.responses.iter().flat_map(|topic| &topic.partitions);
    partitions.flat_map(|data| &data.records).map(Records::len).sum()
}

async fn acknowledge(
    broker: &Broker,
    request: ShareAcknowledgeRequest,
    context: &Context,
) -> Result<ShareAcknowledgeResponse, Refused> {
    let member = Member::admit(broker, context, &request.group_id, &request.member_id).await?;
    broker.0.share_sessions.next(member.session(), request.share_session_epoch).map_err(
        |code| {
            // Only a fetch opens a session.
            let is_opening = request.share_session_epoch == OPEN;
            with_default_message(if is_opening {
                ErrorCode::INVALID_SHARE_SESSION_EPOCH
            } else {
                code
            })
        },
    )?;

    let mut acknowledgements = Acknowledgements::new();
    for topic in request.topics {
        for partition in topic.partitions {
            let id = (topic.topic_id, partition.partition_index);
            acknowledgements.entry(id).or_default().extend(partition.acknowledgement_batches);
        }
    }
    let codes = member.acknowledge(acknowledgements, request.is_renew_ack).await;
    if request.share_session_epoch == CLOSE {
        broker.0.share_sessions.close(member.session());
    }

    let results = codes
        .into_iter()
        .map(|(id, error_code)| (id, PartitionData { error_code, ..Default::default() }));
    let (topics, nodes) = by_topic(&broker.state(), context, results.collect());
    let nodes = nodes.into_iter().map(|NodeEndpoint { node_id, host, port, .. }| {
        acknowledge::NodeEndpoint { node_id, host, port, ..Default::default() }
    });
    Ok(ShareAcknowledgeResponse {
        acquisition_lock_timeout_ms: member.settings.lock_duration_ms,
        responses: topics.into_iter().map(acknowledged).collect(),
        node_endpoints: nodes.collect(),
        ..Default::default()
    })
}

/// Opens or continues the member's share session, and returns the session's partitions. Partitions
/// that do not exist are never added, so the session cannot grow without limit.
fn enter_session(
    member: &Member<'_>,
    request: &ShareFetchRequest,
    results: &mut PartitionResults,
    acknowledges: bool,
) -> Result<Vec<PartitionId>, Refused> {
    let broker = member.broker;
    let key = member.session();
    let sessions = &broker.0.share_sessions;
    let entered = match request.share_session_epoch {
        OPEN if acknowledges => {
            return Err(invalid_request(
                "a request that opens a share session cannot acknowledge records",
            ));
        }
        OPEN => {
            let limit = broker.state().configs.number("group.share.max.share.sessions");
            sessions.open(member.context, key, member.locks.clone(), limit)
        }
        epoch => sessions.next(key, epoch),
    };
    entered.map_err(with_default_message)?;
    if request.share_session_epoch == CLOSE {
        return Ok(Vec::new());
    }

    let mut added = Vec::new();
    for (&id, data) in results {
        match member.find(id) {
            Ok(()) => added.push(id),
            Err(code) => data.error_code = code,
        }
    }
    let changed = sessions.change_partitions(key, |partitions| {
        partitions.extend(added);
        for topic in &request.forgotten_topics_data {
            for index in &topic.partitions {
                partitions.remove(&(topic.topic_id, *index));
            }
        }
    });
    Ok(changed?)
}

/// Acquires records. If none are available, waits until records are appended or released, or the
/// request times out.
async fn wait_for_records(
    member: &Member<'_>,
    request: &ShareFetchRequest,
    partitions: &[PartitionId],
    quota: Option<&Quota<'_>>,
    results: &mut PartitionResults,
) -> ResponseBudget {
    let mut reads = FetchReads::new(request.max_wait_ms);
    let size = |bytes| usize::try_from(bytes).unwrap_or(0);
    loop {
        let allowed = request.max_bytes.min(quota.map_or(i32::MAX, Quota::share_fetch_limit));
        let wanted_bytes =
            size(allowed).min(partitions.len().saturating_mul(acquire::MAX_READ_BYTES));
        let budget = ResponseBudget::reserve(member.context, wanted_bytes, reads.deadline).await;
        let max_bytes = size(budget.limit(allowed));
        reads.begin_round(max_bytes);
        let ends =
            acquire(member, request, partitions, quota, max_bytes, &mut reads, results).await;

        let is_reportable =
            |data: &PartitionData| data.error_code.is_error() || !data.acquired_records.is_empty();
        let end = reads.end(0);
        let is_done = member.context.is_closed() || Instant::now() >= end;
        let wants_records = request.max_records > 0 && allowed > 0;
        if is_done || !wants_records || results.values().any(is_reportable) {
            return budget;
        }
        drop(budget);
        let has_records = member.locks.wait_until(|locks| {
            ends.iter().any(|&(id, end)| {
                locks
                    .next_offset(member.group(), id, &member.settings)
                    .is_some_and(|next| next < end)
            })
        });
        select! {
            biased;
            () = member.context.closed() => return ResponseBudget::default(),
            () = has_records => {}
            () = reads.wait_for_data(1, end) => {}
        }
        consume_budget().await;
    }
}

/// Acquires the records that are available now and adds them to `results`. Returns the end offset
/// of each partition that is worth another try if the response is still empty.
async fn acquire(
    member: &Member<'_>,
    request: &ShareFetchRequest,
    partitions: &[PartitionId],
    quota: Option<&Quota<'_>>,
    mut max_bytes: usize,
    reads: &mut FetchReads,
    results: &mut PartitionResults,
) -> Vec<(PartitionId, i64)> {
    let mut delivery = Delivery::new(member);
    let mut wish = Wish::default();
    wish.response_id = Some(delivery.id);
    let (_, (_, member_id)) = member.session();
    wish.member = member_id.clone();
    wish.max_records = request.max_records;
    wish.batch_size = request.batch_size;
    wish.is_exact = request.share_acquire_mode == RECORD_LIMIT;

    let mut opened = member.open(partitions, reads).await;
    start::start(member, &mut opened, reads.deadline).await;

    let mut ends = Vec::new();
    for (id, partition) in opened {
        let found = match partition {
            Ok(partition) => {
                acquire::acquire(member, &partition, &wish, quota, max_bytes, reads).await
            }
            Err(code) => Err(code),
        };
        match found {
            Err(code) => results.entry(id).or_default().error_code = code,
            Ok(Acquisition { end, acquired }) => {
                ends.push((id, end));
                let Some(acquired) = acquired else { continue };
                let count = acquired.count().try_into().unwrap_or(i32::MAX);
                wish.max_records = wish.max_records.saturating_sub(count);
                max_bytes = max_bytes.saturating_sub(acquired.bytes.len());
                delivery.add(id, acquired);
            }
        }
    }
    delivery.send(results).await;
    ends
}

/// Groups partition results by topic, adding leader hints for partitions that have moved.
fn by_topic(
    state: &State,
    context: &Context,
    results: PartitionResults,
) -> (Vec<ShareFetchableTopicResponse>, Vec<NodeEndpoint>) {
    let mut topics: Vec<ShareFetchableTopicResponse> = Vec::new();
    let mut nodes = BTreeMap::new();
    for ((topic_id, index), mut data) in results {
        data.partition_index = index;
        data.error_message = with_default_message(data.error_code).message;
        if [data.error_code, data.acknowledge_error_code]
            .contains(&ErrorCode::NOT_LEADER_OR_FOLLOWER)
        {
            let partition = state.topics.partition_by_id(topic_id, index).ok();
            let leader = partition
                .and_then(|partition| Some((state.nodes.get(partition.leader)?, partition.epoch)));
            data.current_leader.leader_id = leader.map_or(-1, |(node, _)| node.id);
            data.current_leader.leader_epoch = leader.map_or(-1, |(_, epoch)| epoch);
            nodes.extend(leader.map(|(node, _)| (node.id, node)));
        }

        match topics.last_mut() {
            Some(topic) if topic.topic_id == topic_id => topic.partitions.push(data),
            _ => topics.push(ShareFetchableTopicResponse {
                topic_id,
                partitions: vec![data],
                ..Default::default()
            }),
        }
    }

    let nodes = nodes.into_values().map(|node| NodeEndpoint {
        node_id: node.id,
        host: node.endpoint(context).host.clone(),
        port: node.endpoint(context).port.into(),
        ..Default::default()
    });
    (topics, nodes.collect())
}

/// Converts a topic's results to the ShareAcknowledge response type.
fn acknowledged(topic: ShareFetchableTopicResponse) -> acknowledge::ShareAcknowledgeTopicResponse {
    let partitions = topic.partitions.into_iter().map(|data| acknowledge::PartitionData {
        partition_index: data.partition_index,
        error_code: data.error_code,
        error_message: data.error_message,
        current_leader: acknowledge::LeaderIdAndEpoch {
            leader_id: data.current_leader.leader_id,
            leader_epoch: data.current_leader.leader_epoch,
            ..Default::default()
        },
        ..Default::default()
    });
    acknowledge::ShareAcknowledgeTopicResponse {
        topic_id: topic.topic_id,
        partitions: partitions.collect(),
        ..Default::default()
    }
}
