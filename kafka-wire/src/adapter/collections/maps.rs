//! The adapters for maps.

use alloc::borrow::Cow;
use alloc::collections::BTreeMap;
use alloc::vec::Vec;
#[cfg(feature = "std")]
use core::hash::{BuildHasher, Hash};
use core::marker::PhantomData;
#[cfg(feature = "std")]
use std::collections::HashMap;

use super::{keys, memory};
use crate::KafkaMessage;
use crate::adapter::{Adapter, Specialized, general_methods};
use crate::codec::{
    AdapterMethods, Codec, Collection, Encode, FieldWriter, ReadBack, Reader, WireLayout, Writer,
    struct_of, wire_default, write_each,
};
use crate::error::{EncodeError, Rejection};
use crate::options::DecodeOptions;

const DUPLICATE: &str = "map has a duplicate key";
const EQUAL_ON_THE_WIRE: &str = "two keys of the map are equal on the wire";

/// The [`Adapter`] for a `BTreeMap` or `HashMap` as an array of structs with the fields `Key` and
/// `Value`.
///
/// Entries are encoded in ascending key order, so equal maps have equal bytes. Encoding fails if two
/// keys have the same bytes. Decoding accepts any order, and rejects a duplicate key.
///
/// For other names, an `Option` or field attributes, name your own struct `Entry`, which converts
/// from and into `(key, value)`. For a struct with these two fields, `#[kafka(map_entry)]` generates
/// both conversions.
///
/// With handwritten conversions, the encoder decodes the entries and converts them back to compare
/// their keys. That conversion must accept the default of a field that the version lacks. Decoding
/// is impossible in a struct with lifetime or type parameters, so there the encoder compares the
/// keys before the adapters of the entry's fields apply.
#[derive(Debug)]
pub struct AsMap<Entry = Plain>(PhantomData<Entry>);

/// Same as [`AsMap`], for a map that keeps its insertion order, such as `IndexMap`. The array has
/// the map's own order.
#[derive(Debug)]
pub struct AsOrderedMap<Entry = Plain>(PhantomData<Entry>);

/// Selects [`PlainMapEntry`], with the map's key and value.
#[derive(Debug)]
pub struct Plain;

// The tools recognize this name, also in an export, and do not take the struct for a config entry.
/// An entry of a map.
#[derive(Debug, KafkaMessage)]
#[kafka(map_entry)]
pub struct PlainMapEntry<K, V> {
    key: K,
    value: V,
}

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
                    write: |map, encode, read_back, writer| {
                        let entries: Vec<Entry> = $pairs(map).map(entry).collect();
                        let start = writer.written();
                        encode(&entries, writer)?;
                        if entries.len() < 2 {
                            return Ok(());
                        }
                        // Only the conversion knows which fields are the key.
                        let decoded = as_decoded(&entries, encode, read_back, writer, start);
                        let entries = decoded.unwrap_or(entries);
                        let collision = |_| EncodeError::rejected(Rejection::from(EQUAL_ON_THE_WIRE));
                        <Self as Adapter<$map>>::from_wire(entries).map(drop).map_err(collision)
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
                    write: |map, encode, _, writer| {
                        let write = |(key, value), fields: &mut _| Entry::write(key, value, fields);
                        write_each($pairs(map), const { struct_of::<Entry>() }, writer, write)?;
                        match const { has_exact_key::<Entry, K, V>() } {
                            true => Ok(()),
                            false => check_keys(map.into_iter(), encode, writer),
                        }
                    },
                }),
                ..Self::METHODS
            };
        }

        #[diagnostic::do_not_recommend]
        impl<K: Clone, V: Clone, $($param),*> Adapter<$map> for $adapter<Plain>
        where
            $($bound)+
        {
            type Wire = Vec<PlainMapEntry<K, V>>;

            const METHODS: AdapterMethods<$map, Self::Wire> = $adapter::<PlainMapEntry<K, V>>::METHODS;

            fn to_wire(map: &$map) -> Result<Self::Wire, &'static str> {
                $adapter::<PlainMapEntry<K, V>>::to_wire(map)
            }

            fn from_wire(entries: Self::Wire) -> Result<$map, &'static str> {
                $adapter::<PlainMapEntry<K, V>>::from_wire(entries)
            }

            fn placeholder() -> $map {
                $adapter::<PlainMapEntry<K, V>>::placeholder()
            }

            fn memory(entries: &Self::Wire) -> usize {
                $memory(entries.len())
            }
        }

        impl<'de, K: Clone, V: Clone, $($param),*> Specialized<'de, $map> for $adapter<Plain>
        where
            PlainMapEntry<K, V>: MapEntry<'de, K, V>,
            $($bound)+
        {
            const SPECIALIZED: AdapterMethods<$map, Self::Wire> =
                <$adapter<PlainMapEntry<K, V>> as Specialized<'de, $map>>::SPECIALIZED;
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

/// Returns `wire` as a reader gets it. `writer` has just written it, from position `start` on.
fn as_decoded<W>(
    wire: &W,
    encode: Encode<W>,
    read_back: ReadBack<W>,
    writer: &Writer,
    start: usize,
) -> Option<W> {
    let decode = read_back?;
    let (version, flexible) = (writer.version(), writer.is_flexible());
    let encode_again = || wire_default::encoded(version, flexible, |scratch| encode(wire, scratch));
    // If every map encoded again, each level of nested maps would double the work.
    let bytes = match writer.as_slice() {
        Some(all) => Cow::Borrowed(all.get(start..)?),
        None => Cow::Owned(encode_again()?),
    };
    decode(&mut Reader::new(&bytes, &DecodeOptions::UNLIMITED).at_version(version, flexible))
}

/// Compares the keys of a `map_entry` struct, as entries that all have the default value.
fn check_keys<'m, Entry: EntryOf<K, V> + Default, K: Clone + 'm, V: Clone + 'm>(
    pairs: impl ExactSizeIterator<Item = (&'m K, &'m V)>,
    encode: Encode<Vec<Entry>>,
    writer: &Writer,
) -> Result<(), EncodeError> {
    let (_, value): (K, V) = Entry::default().into();
    let mut single = Vec::new();
    keys::check_distinct(pairs, writer, EQUAL_ON_THE_WIRE, |(key, _), writer| {
        single.clear();
        single.push(entry((key, &value)));
        encode(&single, writer)
    })
}
