//! Splits a request by coordinator, because its group ids or transactional ids may belong to
//! different coordinators.

use std::collections::BTreeMap;

use crate::metadata::state::State;

/// Splits `items` by coordinator. Each item is listed under the partition of the internal `topic`
/// that its id maps to. If there are no items, the result is an empty list for partition 0.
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
