//! The adapters for maps.

use alloc::collections::BTreeMap;
use alloc::vec::Vec;
#[cfg(feature = "std")]
use core::hash::{BuildHasher, Hash};
use core::marker::PhantomData;
#[cfg(feature = "std")]
use std::collections::HashMap;

use super::{keys, memory};
use crate::adapter::{Adapter, Specialized, general_methods};
use crate::codec::{
    AdapterMethods, Codec, Collection, Encode, FieldWriter, WireLayout, Writer, struct_of,
    write_each,
};
use crate::error::{EncodeError, Rejection};

const DUPLICATE: &str = "map has a duplicate key";
const EQUAL_ON_THE_WIRE: &str = "two keys of the map are equal on the wire";

/// The [`Adapter`] for a `BTreeMap` or `HashMap` as an array of the struct `Entry`.
///
/// `Entry` converts from and into `(key, value)`. For a struct with these two fields,
/// `#[kafka(map_entry)]` generates both conversions. Entries are encoded in ascending key order, so
/// equal maps have equal bytes. Encoding fails if two keys have the same bytes. Decoding accepts any
/// order, and rejects a duplicate key.
#[derive(Debug)]
pub struct AsMap<Entry>(PhantomData<Entry>);

/// Same as [`AsMap`], for a map that keeps its insertion order, such as `IndexMap`. The array has
/// the map's own order.
#[derive(Debug)]
pub struct AsOrderedMap<Entry>(PhantomData<Entry>);

/// The requirements for the entry of a map.
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not an entry for the key `{K}` and the value `{V}`; add `#[kafka(map_entry)]` to a struct with one field of each type, or implement `From` in both directions between it and `({K}, {V})`",
    label = "not an entry of this map"
)]
pub trait EntryOf<K, V>: From<(K, V)> + Into<(K, V)> {}

#[diagnostic::do_not_recommend]
impl<Entry: From<(K, V)> + Into<(K, V)>, K, V> EntryOf<K, V> for Entry {}

/// A struct with `map_entry`, which can be written without being built.
pub trait MapEntry<'de, K, V>: Codec<'de> {
    /// The layout of the key, unless an attribute of its field can lose detail.
    const LAYOUT: Option<WireLayout>;

    /// Writes the struct's fields.
    fn write(key: &K, value: &V, fields: &mut FieldWriter);
}

macro_rules! maps {
    ($(
        impl<$($param:ident),*> $adapter:ident for $map:ty where [$($bound:tt)+]
        { $pairs:expr, $memory:expr }
    )+) => {$(
        impl<Entry: EntryOf<K, V>, K: Clone, V: Clone, $($param),*> Adapter<$map> for $adapter<Entry>
        where
            $($bound)+
        {
            type Wire = Vec<Entry>;

            const METHODS: AdapterMethods<$map, Vec<Entry>> = AdapterMethods {
                collection: Some(Collection {
                    is_empty: |map| map.into_iter().len() == 0,
                    write: |map, encode, writer| {
                        let entries = $pairs(map).map(entry).collect();
                        encode(&entries, writer)?;
                        let to_map = <Self as Adapter<$map>>::from_wire;
                        check_custom_keys(map.into_iter().collect(), entries, to_map, encode, writer)
                    },
                }),
                ..general_methods::<Self, $map>()
            };

            fn to_wire(map: &$map) -> Result<Vec<Entry>, &'static str> {
                Ok($pairs(map).map(entry).collect())
            }

            fn from_wire(entries: Vec<Entry>) -> Result<$map, &'static str> {
                let count = entries.len();
                let map: $map = entries.into_iter().map(Into::<(K, V)>::into).collect();
                if (&map).into_iter().len() == count { Ok(map) } else { Err(DUPLICATE) }
            }

            fn placeholder() -> $map {
                core::iter::empty::<(K, V)>().collect()
            }

            fn memory(entries: &Vec<Entry>) -> usize {
                $memory(entries.len())
            }
        }

        impl<'de, Entry, K: Clone, V: Clone, $($param),*> Specialized<'de, $map> for $adapter<Entry>
        where
            Entry: EntryOf<K, V> + MapEntry<'de, K, V>,
            $($bound)+
        {
            const SPECIALIZED: AdapterMethods<$map, Vec<Entry>> = AdapterMethods {
                collection: Some(Collection {
                    is_empty: |map| map.into_iter().len() == 0,
                    write: |map, encode, writer| {
                        let write = |(key, value), fields: &mut _| Entry::write(key, value, fields);
                        write_each($pairs(map), const { struct_of::<Entry>() }, writer, write)?;
                        match const { has_exact_key::<Entry, K, V>() } {
                            true => Ok(()),
                            false => {
                                let (_, value): (K, V) = Entry::default().into();
                                check_keys(map.into_iter(), &value, encode, writer)
                            }
                        }
                    },
                }),
                ..Self::METHODS
            };
        }
    )+};
}

maps! {
    impl<> AsMap for BTreeMap<K, V> where [K: Ord] { BTreeMap::iter, memory::of_tree::<(K, V)> }

    impl<M> AsOrderedMap for M where [
        M: IntoIterator<Item = (K, V)> + FromIterator<(K, V)>,
        for<'m> &'m M: IntoIterator<Item = (&'m K, &'m V), IntoIter: ExactSizeIterator>,
    ] { <&M>::into_iter, memory::of_indexed::<(K, V)> }
}

#[cfg(feature = "std")]
maps! {
    impl<S> AsMap for HashMap<K, V, S> where [K: Ord + Hash, S: BuildHasher + Default]
    { ascending, memory::of_table::<(K, V)> }
}

#[cfg(feature = "std")]
fn ascending<K: Ord, V, S>(map: &HashMap<K, V, S>) -> impl ExactSizeIterator<Item = (&K, &V)> {
    let mut pairs: Vec<(&K, &V)> = map.iter().collect();
    pairs.sort_unstable_by_key(|(key, _)| *key);
    pairs.into_iter()
}

fn entry<Entry: From<(K, V)>, K: Clone, V: Clone>((key, value): (&K, &V)) -> Entry {
    Entry::from((key.clone(), value.clone()))
}

const fn has_exact_key<'de, Entry: MapEntry<'de, K, V>, K, V>() -> bool {
    match (Entry::LAYOUT, struct_of::<Entry>().fields) {
        (Some(layout), [key, ..]) => layout.is_exact(key.ty),
        _ => false,
    }
}

/// Checks the keys of `entries` with handwritten conversions. These get only values from the map,
/// because they may panic on others.
fn check_custom_keys<Entry: EntryOf<K, V>, K: Clone, V: Clone, M>(
    pairs: Vec<(&K, &V)>,
    entries: Vec<Entry>,
    to_map: fn(Vec<Entry>) -> Result<M, &'static str>,
    encode: Encode<Vec<Entry>>,
    writer: &Writer,
) -> Result<(), EncodeError> {
    let [(key, first), (_, second), ..] = pairs[..] else { return Ok(()) };

    // If one key gives two entries, the conversion takes the key from the value.
    if to_map([(key, first), (key, second)].map(entry).into()).is_ok() {
        let collision = |_| EncodeError::rejected(Rejection::from(EQUAL_ON_THE_WIRE));
        return to_map(entries).map(drop).map_err(collision);
    }

    // The smallest value keeps the check's cost proportional to the map's size.
    let size = |pair| keys::size(writer, |writer| encode(&Vec::from([entry(pair)]), writer));
    let smallest = pairs.iter().min_by_key(|pair| size(**pair)).map_or(first, |(_, value)| value);
    check_keys(pairs.into_iter(), smallest, encode, writer)
}

/// Compares entries that all have the same `value`, because any of their fields may be the key.
fn check_keys<'m, Entry: EntryOf<K, V>, K: Clone + 'm, V: Clone + 'm>(
    pairs: impl ExactSizeIterator<Item = (&'m K, &'m V)>,
    value: &V,
    encode: Encode<Vec<Entry>>,
    writer: &Writer,
) -> Result<(), EncodeError> {
    let mut single = Vec::new();
    keys::check_distinct(pairs, writer, EQUAL_ON_THE_WIRE, |(key, _), writer| {
        single.clear();
        single.push(entry((key, value)));
        encode(&single, writer)
    })
}
