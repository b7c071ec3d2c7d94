//! Adapters for collections, which are arrays on the wire.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;
#[cfg(feature = "std")]
use core::hash::{BuildHasher, Hash};
use core::marker::PhantomData;
#[cfg(feature = "std")]
use std::collections::{HashMap, HashSet};

use super::Adapter;

const DUPLICATE_ELEMENT: &str = "set has a duplicate element";
const DUPLICATE_KEY: &str = "map has a duplicate key";

/// The [`Adapter`] for a `Vec` that converts each element with the adapter `A`.
///
/// If an element fails to convert, the error names the field but not the element's index.
///
/// ```
/// use std::time::Duration;
/// use kafka_wire::{Each, KafkaMessage, Millis};
///
/// #[derive(KafkaMessage)]
/// #[kafka(data, versions = "0", flexible = "none")]
/// struct Retries {
///     #[kafka(with = Each<Millis>)]
///     pauses: Vec<Duration>,
/// }
///
/// let retries = Retries::from_slice(b"\0\0\0\x01\0\0\x03\xe8", 0)?;
/// assert_eq!(retries.pauses, [Duration::from_secs(1)]);
/// # Ok::<(), kafka_wire::DecodeError>(())
/// ```
#[derive(Debug)]
pub struct Each<A>(PhantomData<A>);

impl<A: Adapter<T>, T> Adapter<Vec<T>> for Each<A> {
    type Wire = Vec<A::Wire>;

    fn to_wire(values: &Vec<T>) -> Result<Self::Wire, &'static str> {
        values.iter().map(A::to_wire).collect()
    }

    fn from_wire(wire: Self::Wire) -> Result<Vec<T>, &'static str> {
        wire.into_iter().map(A::from_wire).collect()
    }

    fn placeholder() -> Vec<T> {
        Vec::new()
    }

    fn memory(wire: &Self::Wire) -> usize {
        wire.len().saturating_mul(size_of::<T>()).saturating_add(memory_of_each::<A, T>(wire))
    }
}

/// The [`Adapter`] for a `BTreeSet` or `HashSet` as an array. If the elements need an adapter too,
/// name it: `AsSet<AsString>`.
///
/// Elements are encoded in ascending order, so equal sets have equal bytes. Decoding accepts any
/// order, and rejects a duplicate.
#[derive(Debug)]
pub struct AsSet<A = Unchanged>(PhantomData<A>);

/// The adapter for elements that already have a wire type.
#[derive(Debug)]
pub struct Unchanged;

impl<T: Clone + Default> Adapter<T> for Unchanged {
    type Wire = T;

    fn to_wire(value: &T) -> Result<T, &'static str> {
        Ok(value.clone())
    }

    fn from_wire(wire: T) -> Result<T, &'static str> {
        Ok(wire)
    }

    fn placeholder() -> T {
        T::default()
    }
}

impl<A: Adapter<T, Wire: PartialEq>, T: Ord> Adapter<BTreeSet<T>> for AsSet<A> {
    type Wire = Vec<A::Wire>;

    fn to_wire(set: &BTreeSet<T>) -> Result<Self::Wire, &'static str> {
        distinct::<A, T>(set.iter().collect())
    }

    fn from_wire(wire: Self::Wire) -> Result<BTreeSet<T>, &'static str> {
        let mut set = BTreeSet::new();
        for element in wire {
            if !set.insert(A::from_wire(element)?) {
                return Err(DUPLICATE_ELEMENT);
            }
        }
        Ok(set)
    }

    fn placeholder() -> BTreeSet<T> {
        BTreeSet::new()
    }

    fn memory(wire: &Self::Wire) -> usize {
        tree_memory::<T>(wire.len()).saturating_add(memory_of_each::<A, T>(wire))
    }
}

#[cfg(feature = "std")]
impl<A, T, S> Adapter<HashSet<T, S>> for AsSet<A>
where
    A: Adapter<T, Wire: PartialEq>,
    T: Ord + Hash,
    S: BuildHasher + Default,
{
    type Wire = Vec<A::Wire>;

    fn to_wire(set: &HashSet<T, S>) -> Result<Self::Wire, &'static str> {
        let mut elements: Vec<&T> = set.iter().collect();
        elements.sort_unstable();
        distinct::<A, T>(elements)
    }

    fn from_wire(wire: Self::Wire) -> Result<HashSet<T, S>, &'static str> {
        let mut set = HashSet::with_capacity_and_hasher(wire.len(), S::default());
        for element in wire {
            if !set.insert(A::from_wire(element)?) {
                return Err(DUPLICATE_ELEMENT);
            }
        }
        Ok(set)
    }

    fn placeholder() -> HashSet<T, S> {
        HashSet::default()
    }

    fn memory(wire: &Self::Wire) -> usize {
        table_memory::<T>(wire.len()).saturating_add(memory_of_each::<A, T>(wire))
    }
}

/// Converts sorted elements. Fails if a lossy adapter, such as `Millis`, makes two of them equal.
fn distinct<A: Adapter<T, Wire: PartialEq>, T>(
    sorted: Vec<&T>,
) -> Result<Vec<A::Wire>, &'static str> {
    let wire: Vec<_> = sorted.into_iter().map(A::to_wire).collect::<Result<_, _>>()?;
    match wire.array_windows().any(|[a, b]| a == b) {
        true => Err(DUPLICATE_ELEMENT),
        false => Ok(wire),
    }
}

/// The [`Adapter`] for a `BTreeMap` or `HashMap` as an array of the struct `Entry`.
///
/// `Entry` converts from and into `(key, value)`. For a struct with these two fields,
/// `#[kafka(map_entry)]` generates both conversions. Entries are encoded in ascending key order, so
/// equal maps have equal bytes. Decoding accepts any order, and rejects a duplicate key.
#[derive(Debug)]
pub struct AsMap<Entry>(PhantomData<Entry>);

impl<Entry, K, V> Adapter<BTreeMap<K, V>> for AsMap<Entry>
where
    Entry: From<(K, V)> + Into<(K, V)>,
    K: Ord + Clone,
    V: Clone,
{
    type Wire = Vec<Entry>;

    fn to_wire(map: &BTreeMap<K, V>) -> Result<Vec<Entry>, &'static str> {
        Ok(map.iter().map(entry).collect())
    }

    fn from_wire(entries: Vec<Entry>) -> Result<BTreeMap<K, V>, &'static str> {
        let mut map = BTreeMap::new();
        for (key, value) in entries.into_iter().map(Into::into) {
            if map.insert(key, value).is_some() {
                return Err(DUPLICATE_KEY);
            }
        }
        Ok(map)
    }

    fn placeholder() -> BTreeMap<K, V> {
        BTreeMap::new()
    }

    fn memory(entries: &Vec<Entry>) -> usize {
        tree_memory::<(K, V)>(entries.len())
    }
}

#[cfg(feature = "std")]
impl<Entry, K, V, S> Adapter<HashMap<K, V, S>> for AsMap<Entry>
where
    Entry: From<(K, V)> + Into<(K, V)>,
    K: Ord + Hash + Clone,
    V: Clone,
    S: BuildHasher + Default,
{
    type Wire = Vec<Entry>;

    fn to_wire(map: &HashMap<K, V, S>) -> Result<Vec<Entry>, &'static str> {
        let mut pairs: Vec<(&K, &V)> = map.iter().collect();
        pairs.sort_unstable_by_key(|(key, _)| *key);
        Ok(pairs.into_iter().map(entry).collect())
    }

    fn from_wire(entries: Vec<Entry>) -> Result<HashMap<K, V, S>, &'static str> {
        let mut map = HashMap::with_capacity_and_hasher(entries.len(), S::default());
        for (key, value) in entries.into_iter().map(Into::into) {
            if map.insert(key, value).is_some() {
                return Err(DUPLICATE_KEY);
            }
        }
        Ok(map)
    }

    fn placeholder() -> HashMap<K, V, S> {
        HashMap::default()
    }

    fn memory(entries: &Vec<Entry>) -> usize {
        table_memory::<(K, V)>(entries.len())
    }
}

fn entry<Entry: From<(K, V)>, K: Clone, V: Clone>((key, value): (&K, &V)) -> Entry {
    Entry::from((key.clone(), value.clone()))
}

fn memory_of_each<A: Adapter<T>, T>(wire: &[A::Wire]) -> usize {
    wire.iter().map(A::memory).fold(0, usize::saturating_add)
}

/// An upper bound for a B-tree of `count` elements. A node has 11 slots, of which all but the root
/// fill at least 5. At most every fifth node also has 12 pointers to children.
fn tree_memory<T>(count: usize) -> usize {
    let nodes = count.div_ceil(5);
    let children = (count / 12).min(nodes.div_ceil(5)) * 12 * size_of::<usize>();
    nodes.saturating_mul(11 * size_of::<T>() + 24).saturating_add(children)
}

/// An upper bound for a hash table of `count` elements. The number of buckets is a power of two, at
/// most 7/8 of them are full, and each has a control byte.
#[cfg(feature = "std")]
fn table_memory<T>(count: usize) -> usize {
    if count == 0 {
        return 0;
    }
    let buckets = (count + count / 7 + 1).next_power_of_two().max(4);
    buckets.saturating_mul(size_of::<T>() + 1).saturating_add(48)
}
