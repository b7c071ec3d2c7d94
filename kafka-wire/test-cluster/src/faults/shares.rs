//! Puts an injected error into the partitions of a ShareFetch or a ShareAcknowledge.
//!
//! The broker must still process the request, because the client advances its share session epoch
//! with every request.

use std::collections::BTreeSet;

use kafka_coordinator::shares::PartitionId;
use kafka_wire::ErrorCode as E;
use kafka_wire::internal::served_request;
use kafka_wire::messages::*;
use kafka_wire::server::{Call, Outcome};

/// The errors that ShareFetch and ShareAcknowledge responses report at the top level (KIP-932).
const OF_SESSION: [E; 4] = [
    E::GROUP_AUTHORIZATION_FAILED,
    E::INVALID_SHARE_SESSION_EPOCH,
    E::SHARE_SESSION_LIMIT_REACHED,
    E::SHARE_SESSION_NOT_FOUND,
];

/// Whether the request lists a partition on which `code` can be reported. Returns `None` for a
/// top-level error code, or if the request is not a ShareFetch or ShareAcknowledge.
pub(super) fn has_partition(call: &Call<'_>, code: E) -> Option<bool> {
    if OF_SESSION.contains(&code) {
        return None;
    }
    let fetch = served_request::<ShareFetchRequest>(call).map(|request| match code {
        E::INVALID_RECORD_STATE => !acknowledged(request).is_empty(),
        _ => !request.topics.is_empty(),
    });
    fetch.or_else(|| Some(!served_request::<ShareAcknowledgeRequest>(call)?.topics.is_empty()))
}

/// Responds with the error. Unless `is_after` is set, nothing is acquired or acknowledged.
pub(super) async fn respond(mut call: Call<'_>, code: E, is_after: bool) -> Outcome {
    let acknowledged = served_request(&call).map_or_default(acknowledged);
    if !is_after {
        disarm(&mut call);
    }

    let mut outcome = call.run().await;
    if let Some(response) = outcome.response_mut::<ShareFetchResponse>() {
        for topic in &mut response.responses {
            for partition in &mut topic.partitions {
                let id = (topic.topic_id, partition.partition_index);
                in_fetch(partition, code, acknowledged.contains(&id));
            }
        }
    } else if let Some(response) = outcome.response_mut::<ShareAcknowledgeResponse>() {
        for partition in response.responses.iter_mut().flat_map(|topic| &mut topic.partitions) {
            partition.error_code = code;
            partition.current_leader.leader_id = -1;
            partition.current_leader.leader_epoch = -1;
        }
    }
    outcome
}

/// The partitions for which a ShareFetch request contains acknowledgements.
fn acknowledged(request: &ShareFetchRequest) -> BTreeSet<PartitionId> {
    let ids = request.topics.iter().flat_map(|topic| {
        let partitions = topic
            .partitions
            .iter()
            .filter(|partition| !partition.acknowledgement_batches.is_empty());
        partitions.map(|partition| (topic.topic_id, partition.partition_index))
    });
    ids.collect()
}

fn disarm(call: &mut Call<'_>) {
    if let Some(request) = call.request_mut::<ShareFetchRequest>() {
        request.max_records = 0;
        let partitions = request.topics.iter_mut().flat_map(|topic| &mut topic.partitions);
        partitions.for_each(|partition| partition.acknowledgement_batches.clear());
    } else if let Some(request) = call.request_mut::<ShareAcknowledgeRequest>() {
        let partitions = request.topics.iter_mut().flat_map(|topic| &mut topic.partitions);
        partitions.for_each(|partition| partition.acknowledgement_batches.clear());
    }
}

fn in_fetch(partition: &mut share_fetch::PartitionData, code: E, is_acknowledged: bool) {
    partition.current_leader.leader_id = -1;
    partition.current_leader.leader_epoch = -1;
    if is_acknowledged {
        partition.acknowledge_error_code = code;
    }

    // Only an acknowledgement can find a record in the wrong state.
    if code != E::INVALID_RECORD_STATE {
        partition.error_code = code;
        partition.records = Some(bytes::Bytes::new().into());
        partition.acquired_records.clear();
    }
}
