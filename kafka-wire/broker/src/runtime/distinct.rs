//! Deduplicates the items of a request.

use std::collections::{HashMap, HashSet};
use std::hash::Hash;

/// Keeps the first item for each key, so that repeating an item in a request cannot amplify the
/// work or the response.
pub(crate) fn distinct<'a, T: 'a, K: Eq + Hash>(
    items: impl IntoIterator<Item = &'a T>,
    key: impl Fn(&'a T) -> K,
) -> impl Iterator<Item = &'a T> {
    let mut seen = HashSet::new();
    items.into_iter().filter(move |item| seen.insert(key(item)))
}

/// The keys that occur more than once.
pub(crate) fn repeated<K: Copy + Eq + Hash>(keys: impl IntoIterator<Item = K>) -> HashSet<K> {
    let mut seen = HashSet::new();
    keys.into_iter().filter(|key| !seen.insert(*key)).collect()
}

/// Removes duplicate partitions from a request and keeps the last entry for each, as Kafka does.
/// Duplicates are also detected when a topic is listed more than once.
///
/// `split` returns a topic's name or id and its partition entries. `index` returns an entry's
/// partition index.
pub(crate) fn keep_last<T, K: Eq + Hash, P>(
    topics: &mut Vec<T>,
    split: impl Fn(&mut T) -> (K, &mut Vec<P>),
    index: impl Fn(&P) -> i32,
) {
    if let [only] = &mut topics[..]
        && split(only).1.is_sorted_by(|a, b| index(a) < index(b))
    {
        return;
    }

    let mut seen = HashMap::<K, HashSet<i32>>::new();
    for topic in topics.iter_mut().rev() {
        let (key, entries) = split(topic);
        let seen = seen.entry(key).or_default();
        entries.reverse();
        entries.retain(|entry| seen.insert(index(entry)));
        entries.reverse();
    }
    topics.retain_mut(|topic| !split(topic).1.is_empty());
}
