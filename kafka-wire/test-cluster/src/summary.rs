//! Summarizes requests and responses for the transcript.
//!
//! Produce, Fetch and Metadata are frequent or large, so they are accessed as typed structs. All
//! other APIs are inspected through their schemas.

use kafka_broker::__testing::Controls;
use kafka_wire::internal::{Roles, served_request};
use kafka_wire::messages::{
    FetchRequest, FetchResponse, MetadataResponse, ProduceRequest, ProduceResponse,
};
use kafka_wire::server::{Call, Outcome};
use kafka_wire::{ApiVersion, ErrorCode, KafkaString, MessageSchema};
use uuid::Uuid;

use crate::faults::Names;
use crate::transcript::{Subject, kept};

/// The maximum number of topic names, group ids and transactional ids that the transcript shows per
/// request.
const SUBJECTS: usize = 8;
/// The maximum number of message bytes to inspect through the schema. A limit is needed because the
/// decoded field tree is many times larger than the message.
const MOST_BYTES: usize = 256 << 10;

pub(crate) fn subjects(
    call: &Call<'_>,
    version: ApiVersion,
    controls: &Controls,
) -> Vec<(Subject, KafkaString)> {
    let topic = |name: &str, id: Uuid| match id.is_nil() {
        true => (Subject::Topic, kept(name)),
        false => (Subject::Topic, controls.topic_name(id).unwrap_or_else(|| id.to_string().into())),
    };
    if let Some(request) = served_request::<ProduceRequest>(call) {
        let topics = request.topic_data.iter().take(SUBJECTS);
        return topics.map(|entry| topic(&entry.name, entry.topic_id)).collect();
    }
    if let Some(request) = served_request::<FetchRequest>(call) {
        let topics = request.topics.iter().take(SUBJECTS);
        return topics.map(|entry| topic(&entry.topic, entry.topic_id)).collect();
    }
    if call.frame().len() > MOST_BYTES {
        return Vec::new();
    }

    let names = Names::of(call, version, controls);
    let by_kind = [
        (Subject::Group, &names.groups),
        (Subject::TransactionalId, &names.transactional_ids),
        (Subject::Topic, &names.topics),
    ];
    let subjects = by_kind
        .into_iter()
        .flat_map(|(kind, names)| names.iter().map(move |name| (kind, kept(name))));
    subjects.take(SUBJECTS).collect()
}

/// The distinct error codes in a response, or `None` if the connection is closed instead.
pub(crate) fn errors(
    outcome: &Outcome,
    schema: &'static MessageSchema,
    version: ApiVersion,
) -> Option<Vec<ErrorCode>> {
    let mut codes = Vec::new();
    let mut add = |code: ErrorCode| {
        if code.is_error() && !codes.contains(&code) {
            codes.push(code);
        }
    };

    if let Some(response) = outcome.response::<ProduceResponse>() {
        let partitions = response.responses.iter().flat_map(|topic| &topic.partition_responses);
        partitions.for_each(|partition| add(partition.error_code));
    } else if let Some(response) = outcome.response::<FetchResponse>() {
        add(response.error_code);
        let partitions = response.responses.iter().flat_map(|topic| &topic.partitions);
        partitions.for_each(|partition| add(partition.error_code));
    } else if let Some(response) = outcome.response::<MetadataResponse>() {
        add(response.error_code);
        for topic in &response.topics {
            add(topic.error_code);
            topic.partitions.iter().for_each(|partition| add(partition.error_code));
        }
    } else if let Some(refused) = outcome.refused() {
        add(refused.code);
    } else {
        let body = outcome.body(version)?;
        // A hook can respond with malformed bytes.
        _ = Roles::new(schema, version).for_each_error_code(&body, version, &mut |_, it| add(it));
    }
    Some(codes)
}
