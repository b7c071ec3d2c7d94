//! The topics that a consumer group subscribes to, and their metadata hash as Kafka computes it.

use std::collections::BTreeMap;

use kafka_wire::KafkaString;
use twox_hash::XxHash3_64;

use crate::groups::topics::Topics;

/// The maximum number of subscription changes to apply to the topic list incrementally. With more
/// changes, rebuilding the list is cheaper.
const MAX_PATCHES: usize = 64;

/// The subscribed topics, maintained incrementally so that the cost of a change is independent of
/// group size.
#[derive(Debug, Default)]
pub(super) struct SubscribedTopics {
    /// For each topic name, the number of distinct subscriptions and patterns that include it.
    counts: BTreeMap<KafkaString, usize>,
    /// The sorted names of the subscribed topics that exist. `fingerprints` holds the hashes of
    /// these topics, in the same order.
    existing: Vec<KafkaString>,
    fingerprints: Vec<[u8; 8]>,
    /// The value of `Topics::changes` when `existing` and `fingerprints` were built, or `None` if
    /// they must be rebuilt.
    listed_at: Option<u64>,
    /// The topic names subscribed or unsubscribed since `existing` was last updated.
    patches: Vec<KafkaString>,
}

impl SubscribedTopics {
    pub(super) fn contains(&self, name: &KafkaString) -> bool {
        self.counts.contains_key(name)
    }

    /// The subscribed topic names in sorted order, including names of topics that do not exist.
    pub(super) fn names(&self) -> impl Iterator<Item = &KafkaString> {
        self.counts.keys()
    }

    pub(super) fn add(&mut self, names: &[KafkaString]) {
        for name in names {
            let count = self.counts.entry(name.clone()).or_default();
            *count += 1;
            if *count == 1 {
                self.patch(name);
            }
        }
    }

    pub(super) fn remove(&mut self, names: &[KafkaString]) {
        for name in names {
            if decrement(&mut self.counts, name) {
                self.patch(name);
            }
        }
    }

    fn patch(&mut self, name: &KafkaString) {
        if self.patches.len() < MAX_PATCHES {
            self.patches.push(name.clone());
        } else {
            self.listed_at = None;
        }
    }

    /// Returns the metadata hash of the subscribed topics that exist, or 0 if none of them exists.
    pub(super) fn hash(&mut self, topics: &Topics) -> i64 {
        if self.listed_at.replace(topics.changes) != Some(topics.changes) {
            let found = |name: &KafkaString| Some((name.clone(), topics.fingerprint(name)?));
            (self.existing, self.fingerprints) = self.counts.keys().filter_map(found).unzip();
            self.patches.clear();
        }

        for name in std::mem::take(&mut self.patches) {
            let wanted = topics.fingerprint(&name).filter(|_| self.contains(&name));
            match (self.existing.binary_search(&name), wanted) {
                (Err(at), Some(fingerprint)) => {
                    self.existing.insert(at, name);
                    self.fingerprints.insert(at, fingerprint);
                }
                (Ok(at), None) => {
                    self.existing.remove(at);
                    self.fingerprints.remove(at);
                }
                _ => {}
            }
        }

        let bytes = self.fingerprints.as_flattened();
        if bytes.is_empty() { 0 } else { XxHash3_64::oneshot(bytes).cast_signed() }
    }
}

/// Decrements a reference count. Returns whether it reached zero.
pub(super) fn decrement<K: Ord>(counts: &mut BTreeMap<K, usize>, key: &K) -> bool {
    match counts.get_mut(key) {
        Some(count) if *count > 1 => {
            *count -= 1;
            false
        }
        _ => counts.remove(key).is_some(),
    }
}
