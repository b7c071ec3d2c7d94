//! Places an injected error in the response field where Kafka reports it.
//!
//! A [`Refusal`] fails the whole request. Some responses have both a top-level error code and
//! per-item codes, and clients look for each error in only one of those places.

use kafka_wire::gateway::Refusal;
use kafka_wire::internal::served_request;
use kafka_wire::messages::*;
use kafka_wire::server::{Call, Outcome};
use kafka_wire::{ApiKey, ApiVersion, Codec, DecodeOptions, ErrorCode as E, KafkaMessage};

use super::shares;

/// The fetch session errors, which a Fetch response reports at the top level (KIP-227).
const OF_SESSION: [E; 3] = [
    E::FETCH_SESSION_ID_NOT_FOUND,
    E::INVALID_FETCH_SESSION_EPOCH,
    E::FETCH_SESSION_TOPIC_ID_ERROR,
];
/// Errors that every API reports per partition.
const OF_PARTITION: [E; 12] = [
    E::ELECTION_NOT_NEEDED,
    E::ELIGIBLE_LEADERS_NOT_AVAILABLE,
    E::GROUP_SUBSCRIBED_TO_TOPIC,
    E::INVALID_REPLICATION_FACTOR,
    E::INVALID_REPLICA_ASSIGNMENT,
    E::INVALID_TOPIC_EXCEPTION,
    E::NO_REASSIGNMENT_IN_PROGRESS,
    E::PREFERRED_LEADER_NOT_AVAILABLE,
    E::TOPIC_AUTHORIZATION_FAILED,
    E::UNKNOWN_TOPIC_ID,
    E::UNKNOWN_TOPIC_OR_PARTITION,
    E::UNSTABLE_OFFSET_COMMIT,
];
/// The errors that a Metadata response reports per partition, because they concern one replica.
/// Other errors are reported per topic.
const OF_REPLICA: [E; 2] = [E::LISTENER_NOT_FOUND, E::REPLICA_NOT_AVAILABLE];
const OF_MEMBER: [E; 2] = [E::FENCED_INSTANCE_ID, E::UNKNOWN_MEMBER_ID];
const OF_USER: [E; 2] = [E::DUPLICATE_RESOURCE, E::RESOURCE_NOT_FOUND];

/// Whether the response to `call` has somewhere to report `code`. For example, a topic error cannot
/// be reported if a Metadata request lists no topics.
pub(super) fn can_report(call: &Call<'_>, version: ApiVersion, code: E) -> bool {
    if let Some(request) = served_request::<MetadataRequest>(call) {
        // In version 0, an empty list asks for all topics.
        let has_topics =
            version == 0 || request.topics.as_ref().is_none_or(|topics| !topics.is_empty());
        return has_topics || code == E::REBOOTSTRAP_REQUIRED;
    }
    if let Some(has_partition) = shares::has_partition(call, code) {
        return has_partition;
    }
    let fetch = served_request::<FetchRequest>(call);
    fetch.is_none_or(|request| !request.topics.is_empty() || OF_SESSION.contains(&code))
}

/// Responds with an error. If `is_after` is set, the request is processed first.
pub(super) async fn respond(
    mut call: Call<'_>,
    version: ApiVersion,
    code: E,
    is_after: bool,
) -> Outcome {
    // These two APIs are read-only, and their responses need real cluster state.
    if code != E::REBOOTSTRAP_REQUIRED
        && served_request::<MetadataRequest>(&call).is_some()
        && let Some(request) = call.request_mut::<MetadataRequest>()
    {
        request.allow_auto_topic_creation &= is_after;
        return edited(call.run().await, code, in_metadata);
    }
    if OF_PARTITION.contains(&code) && served_request::<OffsetFetchRequest>(&call).is_some() {
        return edited(call.run().await, code, in_offsets);
    }

    if shares::has_partition(&call, code).is_some() {
        return shares::respond(call, code, is_after).await;
    }

    let outcome = per_entry_error(&call, version, code)
        .or_else(|| unguarded_error(&call, version, code))
        .unwrap_or_else(|| Outcome::refuse(code));
    if is_after {
        drop(call.run().await);
    }
    outcome
}

fn edited<R: kafka_wire::Response + 'static>(
    mut outcome: Outcome,
    code: E,
    edit: fn(&mut R, E),
) -> Outcome {
    let Some(response) = outcome.response_mut() else { return Outcome::refuse(code) };
    edit(response, code);
    outcome
}

fn in_metadata(response: &mut MetadataResponse, code: E) {
    for topic in &mut response.topics {
        if OF_REPLICA.contains(&code) && !topic.partitions.is_empty() {
            topic.partitions.iter_mut().for_each(|partition| partition.error_code = code);
        } else {
            topic.error_code = code;
            topic.partitions.clear();
        }
    }
}

fn in_offsets(response: &mut OffsetFetchResponse, code: E) {
    for partition in response.topics.iter_mut().flat_map(|topic| &mut topic.partitions) {
        partition.error_code = code;
        partition.committed_offset = -1;
    }
    let topics = response.groups.iter_mut().flat_map(|group| &mut group.topics);
    for partition in topics.flat_map(|topic| &mut topic.partitions) {
        partition.error_code = code;
        partition.committed_offset = -1;
    }
}

/// Builds a response that reports `code` on each partition, member or user instead of at the top
/// level. Returns `None` if this API and code need no such handling.
fn per_entry_error(call: &Call<'_>, version: ApiVersion, code: E) -> Option<Outcome> {
    if let Some(request) = served_request::<FetchRequest>(call) {
        return (!OF_SESSION.contains(&code)).then(|| fetched(request, code));
    }
    if let Some(request) = served_request::<LeaveGroupRequest>(call) {
        return (OF_MEMBER.contains(&code) && !request.members.is_empty())
            .then(|| left(request, code));
    }
    if OF_USER.contains(&code) {
        return error_response(
            call,
            version,
            code,
            |response: &mut DescribeUserScramCredentialsResponse| {
                response.error_code = E::NONE;
            },
        );
    }
    if !OF_PARTITION.contains(&code) {
        return None;
    }

    let elections = |response: &mut ElectLeadersResponse| response.error_code = E::NONE;
    let reassignments =
        |response: &mut AlterPartitionReassignmentsResponse| response.error_code = E::NONE;
    served_request(call)
        .map(|request| deleted(request, code))
        .or_else(|| error_response(call, version, code, elections))
        .or_else(|| error_response(call, version, code, reassignments))
}

/// Builds Kafka's own error response where [`Outcome::refuse`] would protect the client from it,
/// by listing more partitions or by closing the connection.
fn unguarded_error(call: &Call<'_>, version: ApiVersion, code: E) -> Option<Outcome> {
    match call.api().api_key {
        ApiKey::PRODUCE => error_response(call, version, code, |_: &mut ProduceResponse| {}),
        ApiKey::OFFSET_FETCH if version >= 2 => {
            error_response(call, version, code, |response: &mut OffsetFetchResponse| {
                response.topics.clear();
            })
        }
        ApiKey::ELECT_LEADERS if version == 0 => served_request::<ElectLeadersRequest>(call)
            .filter(|request| request.topic_partitions.is_none())
            .map(|_| Outcome::respond(ElectLeadersResponse::default())),
        ApiKey::DESCRIBE_TOPIC_PARTITIONS => served_request::<DescribeTopicPartitionsRequest>(call)
            .filter(|request| request.topics.is_empty())
            .map(|_| Outcome::respond(DescribeTopicPartitionsResponse::default())),
        _ => None,
    }
}

/// Builds the error response for `code` and applies `edit` to it. Returns `None` if `R` is not the
/// response type of this request.
fn error_response<R>(
    call: &Call<'_>,
    version: ApiVersion,
    code: E,
    edit: fn(&mut R),
) -> Option<Outcome>
where
    R: kafka_wire::Response + KafkaMessage + for<'de> Codec<'de> + Send + 'static,
{
    let api = Some(call.api()).filter(|api| api.api_key == R::API_KEY)?;
    let body = call.body();
    let options = DecodeOptions::new();
    let encoded =
        Refusal::new(code, None).answer(api.schema, api.response, version, &body, &options);

    let mut response = R::from_bytes(&encoded.ok()??, version).ok()?;
    edit(&mut response);
    Some(Outcome::respond(response))
}

fn fetched(request: &FetchRequest, error_code: E) -> Outcome {
    let partition = |partition: &fetch::FetchPartition| fetch::PartitionData {
        partition_index: partition.partition,
        error_code,
        high_watermark: -1,
        records: Some(bytes::Bytes::new().into()),
        ..Default::default()
    };
    let topics = request.topics.iter().map(|topic| fetch::FetchableTopicResponse {
        topic: topic.topic.clone(),
        topic_id: topic.topic_id,
        partitions: topic.partitions.iter().map(partition).collect(),
        ..Default::default()
    });
    Outcome::respond(FetchResponse { responses: topics.collect(), ..Default::default() })
}

fn left(request: &LeaveGroupRequest, error_code: E) -> Outcome {
    let members = request.members.iter().map(|member| leave_group::MemberResponse {
        member_id: member.member_id.clone(),
        group_instance_id: member.group_instance_id.clone(),
        error_code,
        ..Default::default()
    });
    Outcome::respond(LeaveGroupResponse { members: members.collect(), ..Default::default() })
}

fn deleted(request: &OffsetDeleteRequest, error_code: E) -> Outcome {
    let partition = |partition: &offset_delete::OffsetDeleteRequestPartition| {
        let partition_index = partition.partition_index;
        offset_delete::OffsetDeleteResponsePartition { partition_index, error_code }
    };
    let topics = request.topics.iter().map(|topic| offset_delete::OffsetDeleteResponseTopic {
        name: topic.name.clone(),
        partitions: topic.partitions.iter().map(partition).collect(),
    });
    Outcome::respond(OffsetDeleteResponse { topics: topics.collect(), ..Default::default() })
}
