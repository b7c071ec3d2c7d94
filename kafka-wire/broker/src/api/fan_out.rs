//! Splits requests whose ids may belong to different coordinators.

use std::collections::BTreeMap;

use crate::metadata::state::State;

/// Groups request items by the partition of the internal `topic` that owns their id. An empty
/// request is routed to partition 0.
pub(super) fn by_partition<T>(
    state: &State,
    topic: &str,
    items: Vec<T>,
    id: impl Fn(&T) -> &str,
) -> BTreeMap<i32, Vec<T>> {
    let mut parts = BTreeMap::<i32, Vec<T>>::new();
    for item in items {
        parts.entry(state.topics.partition_of(topic, id(&item))).or_default().push(item);
    }
    if parts.is_empty() {
        parts.insert(0, Vec::new());
    }
    parts
}
