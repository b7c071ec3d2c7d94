//! Spreads partitions over the members of a share group.

use std::collections::BTreeMap;

use kafka_wire::KafkaString;
use uuid::Uuid;

use crate::groups::Topic;

/// A member's partitions of each topic.
pub(super) type Assignment = BTreeMap<Uuid, Vec<i32>>;

/// Assigns every partition to at least one member, and gives every member at least one partition of
/// each subscribed topic. Partitions are shared only if members outnumber them.
pub(super) fn assign<'a>(
    topics: impl IntoIterator<Item = (&'a Topic, &'a Vec<&'a KafkaString>)>,
) -> BTreeMap<KafkaString, Assignment> {
    let mut assignments = BTreeMap::<KafkaString, Assignment>::new();
    let mut next_member = 0;
    for (topic, members) in topics {
        // Continue the round-robin across topics, so that the first members are not overloaded.
        let pairs = members.len().max(topic.partitions.try_into().unwrap_or(0));
        let round_robin = members.iter().cycle().skip(next_member % members.len().max(1));
        next_member += pairs;

        for (member, partition) in round_robin.zip((0..topic.partitions).cycle()).take(pairs) {
            let assignment = assignments.entry((*member).clone()).or_default();
            assignment.entry(topic.id).or_default().push(partition);
        }
    }
    assignments
}
