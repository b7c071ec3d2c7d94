//! The protocol that consumers embed in JoinGroup and SyncGroup: subscriptions and assignments.

use std::collections::BTreeSet;

use kafka_wire::messages::consumer_protocol_assignment::TopicPartition;
use kafka_wire::messages::{ConsumerProtocolAssignment, ConsumerProtocolSubscription};
use kafka_wire::{
    ApiVersion, Codec, DecodeOptions, KafkaBytes, KafkaMessage, KafkaString, Reader,
    version_prefixed,
};
use uuid::Uuid;

use super::assignor::Partition;
use super::topics::Topics;

/// The protocol type of consumers.
pub(super) const CONSUMER: &str = "consumer";

/// With this assignor, librdkafka copies each member's data into its assignment, where nobody needs it.
const COOPERATIVE_STICKY: &str = "cooperative-sticky";

/// What a consumer says in its JoinGroup.
pub(super) struct Subscription {
    pub(super) topics: Vec<KafkaString>,
    pub(super) rack_id: Option<KafkaString>,
    /// What it still reads. An eager consumer gives up everything before it joins.
    pub(super) owned: BTreeSet<Partition>,
}

impl Subscription {
    /// Returns `None` if the metadata is malformed.
    pub(super) fn read(topics: &Topics, metadata: &[u8]) -> Option<Self> {
        let read: ConsumerProtocolSubscription = read(metadata)?;
        let owned = read.owned_partitions.iter();
        Some(Self {
            owned: owned.flat_map(|one| resolve(topics, &one.topic, &one.partitions)).collect(),
            rack_id: read.rack_id.filter(|rack| !rack.is_empty()),
            topics: read.topics,
        })
    }
}

/// Returns `None` if the assignment is malformed, or has data that only its own assignor knows.
pub(super) fn read_assignment(
    topics: &Topics,
    assignor: &str,
    bytes: &[u8],
) -> Option<BTreeSet<Partition>> {
    // The leader has left the member out, or has not assigned yet.
    if bytes.is_empty() {
        return Some(BTreeSet::new());
    }

    let read: ConsumerProtocolAssignment = read(bytes)?;
    let assigned = read.assigned_partitions.iter();
    let partitions = assigned.flat_map(|one| resolve(topics, &one.topic, &one.partitions));
    let has_data = read.user_data.is_some_and(|data| !data.is_empty());
    (!has_data || assignor == COOPERATIVE_STICKY).then(|| partitions.collect())
}

/// Encodes an assignment in the version of the consumer's own `metadata`.
pub(super) fn write_assignment(
    topics: &Topics,
    metadata: &[u8],
    partitions: Vec<(Uuid, Vec<i32>)>,
) -> KafkaBytes {
    let named = partitions.into_iter().filter_map(|(id, partitions)| {
        Some(TopicPartition { topic: topics.with_id(id)?.name.clone(), partitions })
    });
    let assignment =
        ConsumerProtocolAssignment { assigned_partitions: named.collect(), user_data: None };

    // Only a name that no subscription can hold is too long. The bytes then stay empty.
    let version = version::<ConsumerProtocolAssignment>(metadata);
    let mut bytes = Vec::new();
    _ = version_prefixed::encode(&assignment, version.unwrap_or(0), &mut bytes);
    bytes.into()
}

/// Copies the texts, so that they do not keep `bytes` alive.
fn read<'de, M: KafkaMessage + Codec<'de>>(bytes: &'de [u8]) -> Option<M> {
    let mut reader = Reader::new(bytes.get(size_of::<ApiVersion>()..)?, &DecodeOptions::new());
    M::read(&mut reader, version::<M>(bytes)?).ok()
}

/// A newer version starts like the newest one that is known.
fn version<M: KafkaMessage>(bytes: &[u8]) -> Option<ApiVersion> {
    let version = ApiVersion::from_be_bytes(*bytes.first_chunk()?);
    (version >= 0).then(|| version.min(M::SCHEMA.versions.max()))
}

/// A topic that does not exist has no partitions.
fn resolve(topics: &Topics, name: &str, indexes: &[i32]) -> impl Iterator<Item = Partition> {
    let topic = topics.named(name).map(|topic| topic.id);
    indexes.iter().filter_map(move |&index| Some(Partition { topic: topic?, index }))
}
