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

/// The name of the cooperative sticky assignor. With this assignor, librdkafka copies each member's
/// user data into the assignment. That copy is safe to drop when the group is upgraded to the
/// consumer protocol.
const COOPERATIVE_STICKY: &str = "cooperative-sticky";

/// The subscription in a consumer's JoinGroup request.
pub(super) struct Subscription {
    pub(super) topics: Vec<KafkaString>,
    pub(super) rack_id: Option<KafkaString>,
    /// The partitions that the consumer still owns. An eager consumer revokes all of them before
    /// joining.
    pub(super) owned: BTreeSet<Partition>,
}

impl Subscription {
    /// Decodes a subscription. Returns `None` if the metadata is malformed.
    pub(super) fn read(topics: &Topics, metadata: &[u8]) -> Option<Self> {
        let read: ConsumerProtocolSubscription = read(metadata)?;
        let owned = read.owned_partitions.iter();
        Some(Self {
            owned: owned
                .flat_map(|topic| resolve(topics, &topic.topic, &topic.partitions))
                .collect(),
            rack_id: read.rack_id.filter(|rack| !rack.is_empty()),
            topics: read.topics,
        })
    }
}

/// Decodes an assignment. Returns `None` if it is malformed or has assignor-specific user data.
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
    let partitions = assigned.flat_map(|topic| resolve(topics, &topic.topic, &topic.partitions));
    let has_data = read.user_data.is_some_and(|data| !data.is_empty());
    (!has_data || assignor == COOPERATIVE_STICKY).then(|| partitions.collect())
}

/// Encodes an assignment for a classic consumer. It uses the same version as `metadata`, the
/// subscription that this consumer sent.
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

    // Encoding fails only for a topic name too long for any subscription, and then leaves the bytes
    // empty.
    let version = version::<ConsumerProtocolAssignment>(metadata);
    let mut bytes = Vec::new();
    _ = version_prefixed::encode(&assignment, version.unwrap_or(0), &mut bytes);
    bytes.into()
}

/// Decodes a version-prefixed message. Strings are copied, so they do not keep `bytes` alive.
fn read<'de, M: KafkaMessage + Codec<'de>>(bytes: &'de [u8]) -> Option<M> {
    let mut reader = Reader::new(bytes.get(size_of::<ApiVersion>()..)?, &DecodeOptions::new());
    M::read(&mut reader, version::<M>(bytes)?).ok()
}

/// Reads the version prefix of a message. An unknown newer version is treated as the latest known
/// version, which is safe because newer versions only append fields.
fn version<M: KafkaMessage>(bytes: &[u8]) -> Option<ApiVersion> {
    let version = ApiVersion::from_be_bytes(*bytes.first_chunk()?);
    (version >= 0).then(|| version.min(M::SCHEMA.versions.max()))
}

/// Converts a topic name and partition indexes to `Partition`s, which identify the topic by id.
/// Yields nothing if the topic does not exist.
fn resolve(topics: &Topics, name: &str, indexes: &[i32]) -> impl Iterator<Item = Partition> {
    let topic = topics.named(name).map(|topic| topic.id);
    indexes.iter().filter_map(move |&index| Some(Partition { topic: topic?, index }))
}
