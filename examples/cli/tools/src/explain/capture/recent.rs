//! A bounded map with two-generation eviction.

use std::collections::HashMap;
use std::hash::Hash;
use std::mem;

/// A map that retains at least the `KEPT` most recent entries, and up to about twice that many.
#[derive(Debug)]
pub(super) struct Recent<K, V, const KEPT: usize> {
    young: HashMap<K, V>,
    old: HashMap<K, V>,
}

impl<K, V, const KEPT: usize> Default for Recent<K, V, KEPT> {
    fn default() -> Self {
        Self { young: HashMap::new(), old: HashMap::new() }
    }
}

impl<K: Eq + Hash, V, const KEPT: usize> Recent<K, V, KEPT> {
    /// Inserts an entry and returns the evicted values.
    pub(super) fn insert(&mut self, key: K, value: V) -> Vec<V> {
        self.old.remove(&key);
        self.young.insert(key, value);
        match self.young.len() > KEPT {
            true => mem::replace(&mut self.old, mem::take(&mut self.young)).into_values().collect(),
            false => Vec::new(),
        }
    }

    pub(super) fn contains(&self, key: &K) -> bool {
        self.young.contains_key(key) || self.old.contains_key(key)
    }

    pub(super) fn remove(&mut self, key: &K) -> Option<V> {
        self.young.remove(key).or_else(|| self.old.remove(key))
    }

    pub(super) fn take_all(&mut self) -> Vec<V> {
        self.old.drain().chain(self.young.drain()).map(|(_, value)| value).collect()
    }
}
