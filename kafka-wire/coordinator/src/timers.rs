//! Timestamps and a keyed timer queue.

use std::collections::{BTreeMap, HashMap};
use std::hash::Hash;

/// Milliseconds since the Unix epoch, as in Kafka's records.
pub type Timestamp = i64;

/// A timer queue with at most one deadline per key. Timers with equal deadlines fire in the order
/// in which they were set.
#[derive(Debug)]
pub(crate) struct Timers<K> {
    queue: BTreeMap<(Timestamp, u64), K>,
    places: HashMap<K, (Timestamp, u64)>,
    count: u64,
}

impl<K> Default for Timers<K> {
    fn default() -> Self {
        Self { queue: BTreeMap::new(), places: HashMap::new(), count: 0 }
    }
}

impl<K: Clone + Eq + Hash> Timers<K> {
    /// Sets or replaces the deadline of `key`.
    pub(crate) fn set(&mut self, key: K, deadline: Timestamp) {
        self.count += 1;
        let queue_key = (deadline, self.count);
        if let Some(old) = self.places.insert(key.clone(), queue_key) {
            self.queue.remove(&old);
        }
        self.queue.insert(queue_key, key);
    }

    pub(crate) fn cancel(&mut self, key: &K) {
        if let Some(queue_key) = self.places.remove(key) {
            self.queue.remove(&queue_key);
        }
    }

    pub(crate) fn is_set(&self, key: &K) -> bool {
        self.places.contains_key(key)
    }

    /// The earliest deadline.
    pub(crate) fn deadline(&self) -> Option<Timestamp> {
        self.queue.first_key_value().map(|((deadline, _), _)| *deadline)
    }

    /// Removes the earliest timer if it is due at `now`.
    pub(crate) fn pop(&mut self, now: Timestamp) -> Option<(Timestamp, K)> {
        let first = self.queue.first_entry().filter(|first| first.key().0 <= now)?;
        let ((deadline, _), key) = first.remove_entry();
        self.places.remove(&key);
        Some((deadline, key))
    }
}
