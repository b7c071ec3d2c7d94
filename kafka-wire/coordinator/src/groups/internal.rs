//! The operations on [`Groups`] that only `kafka-broker` needs.

use kafka_wire::KafkaString;

use super::Groups;

/// The group id, topic name and index of each partition that a group's members subscribe to, but
/// for which the group has no committed offset.
#[must_use]
pub fn uncommitted_partitions<T>(groups: &Groups<T>) -> Vec<(KafkaString, KafkaString, i32)> {
    let cx = &groups.coordinator.cx;
    let mut found = Vec::new();
    for (id, group) in groups.coordinator.groups.iter().filter(|(_, group)| !group.is_empty()) {
        let names = group.subscribed_topics(cx);
        for topic in names.into_iter().filter_map(|name| cx.topics.named(name)) {
            let places = (0..topic.partitions).map(|index| (topic.name.clone(), index));
            let uncommitted = places.filter(|place| !group.offsets.committed.contains_key(place));
            found.extend(uncommitted.map(|(name, index)| (id.clone(), name, index)));
        }
    }
    found
}
