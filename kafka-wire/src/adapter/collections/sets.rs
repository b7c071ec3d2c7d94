//! The adapter for sets.

use alloc::collections::BTreeSet;
use alloc::vec::Vec;
#[cfg(feature = "std")]
use core::hash::{BuildHasher, Hash};
use core::marker::PhantomData;
#[cfg(feature = "std")]
use std::collections::HashSet;

use super::{keys, memory};
use crate::adapter::{Adapter, Specialized, general_methods};
use crate::codec::{AdapterMethods, Codec, Collection, Encode, MethodsOf, Writer};
use crate::error::{EncodeError, Rejection};

const DUPLICATE: &str = "set has a duplicate element";
const EQUAL_ON_THE_WIRE: &str = "two elements of the set are equal on the wire";

/// The [`Adapter`] for a `BTreeSet` or `HashSet` as an array. If the elements need an adapter too,
/// name it: `AsSet<AsString>`.
///
/// Elements are encoded in ascending order, so equal sets have equal bytes. Encoding fails if two
/// elements have the same bytes. Decoding accepts any order, and rejects a duplicate.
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

impl<'de, T: Clone + Codec<'de>> Specialized<'de, T> for Unchanged {
    const SPECIALIZED: AdapterMethods<T, T> = AdapterMethods {
        is_exact: T::METHODS.layout.is_exact(T::TYPE),
        borrow: Some(|value| value),
        ..Self::METHODS
    };
}

/// A set type.
trait Set<T>: FromIterator<T> {
    fn len(&self) -> usize;

    fn ascending<'s>(&'s self) -> impl ExactSizeIterator<Item = &'s T>
    where
        T: 's;
}

impl<T: Ord> Set<T> for BTreeSet<T> {
    fn len(&self) -> usize {
        self.len()
    }

    fn ascending<'s>(&'s self) -> impl ExactSizeIterator<Item = &'s T>
    where
        T: 's,
    {
        self.iter()
    }
}

#[cfg(feature = "std")]
impl<T: Ord + Hash, S: BuildHasher + Default> Set<T> for HashSet<T, S> {
    fn len(&self) -> usize {
        self.len()
    }

    fn ascending<'s>(&'s self) -> impl ExactSizeIterator<Item = &'s T>
    where
        T: 's,
    {
        let mut elements: Vec<&T> = self.iter().collect();
        elements.sort_unstable();
        elements.into_iter()
    }
}

macro_rules! sets {
    ($(impl<$($param:ident: [$($bound:tt)+]),+> $set:ty, $memory:path;)+) => {$(
        #[diagnostic::do_not_recommend]
        impl<A: Adapter<T>, $($param: $($bound)+),+> Adapter<$set> for AsSet<A> {
            type Wire = Vec<A::Wire>;

            const METHODS: AdapterMethods<$set, Self::Wire> = AdapterMethods {
                collection: Some(Collection {
                    is_empty: <$set>::is_empty,
                    write: |set, encode, _, writer| convert_and_write(set, A::METHODS, encode, writer),
                }),
                ..general_methods::<Self, $set>()
            };

            fn to_wire(set: &$set) -> Result<Self::Wire, &'static str> {
                set.ascending().map(A::to_wire).collect()
            }

            fn from_wire(wire: Self::Wire) -> Result<$set, &'static str> {
                collect(wire, A::from_wire)
            }

            fn placeholder() -> $set {
                <$set>::default()
            }

            fn memory(wire: &Self::Wire) -> usize {
                $memory(wire.len()).saturating_add(memory::of_each::<A, T>(wire))
            }
        }

        impl<'de, A, $($param: $($bound)+),+> Specialized<'de, $set> for AsSet<A>
        where
            A: Specialized<'de, T, Wire: Codec<'de>>,
        {
            const SPECIALIZED: AdapterMethods<$set, Self::Wire> = AdapterMethods {
                from_wire: |wire| collect(wire, A::SPECIALIZED.from_wire),
                collection: Some(Collection {
                    is_empty: <$set>::is_empty,
                    write: |set, encode, _, writer| write::<A, T, $set>(set, encode, writer),
                }),
                ..Self::METHODS
            };
        }
    )+};
}

sets! { impl<T: [Ord]> BTreeSet<T>, memory::of_tree::<T>; }
#[cfg(feature = "std")]
sets! { impl<T: [Ord + Hash], S: [BuildHasher + Default]> HashSet<T, S>, memory::of_table::<T>; }

fn collect<W, T, S: Set<T>, E: From<&'static str>>(
    wire: Vec<W>,
    convert: impl Fn(W) -> Result<T, E>,
) -> Result<S, E> {
    let count = wire.len();
    // A hash set allocates once only if it knows the count, which an iterator of results hides.
    let elements: Vec<T> = wire.into_iter().map(convert).collect::<Result<_, E>>()?;
    let set = S::from_iter(elements);
    if set.len() == count { Ok(set) } else { Err(DUPLICATE.into()) }
}

/// Writes a set through a `Vec`, for a caller that does not know the codec of the elements.
#[inline(always)]
fn convert_and_write<T, W>(
    set: &impl Set<T>,
    element: AdapterMethods<T, W>,
    encode: Encode<Vec<W>>,
    writer: &mut Writer,
) -> Result<(), EncodeError> {
    let wire: Result<Vec<W>, Rejection> = set.ascending().map(element.to_wire).collect();
    let wire = wire.map_err(EncodeError::rejected)?;
    encode(&wire, writer)?;
    if element.is_exact {
        return Ok(());
    }
    let mut single = Vec::with_capacity(1);
    keys::check_distinct(wire.into_iter(), writer, EQUAL_ON_THE_WIRE, |element, writer| {
        single.clear();
        single.push(element);
        encode(&single, writer)
    })
}

/// Writes a set, without a copy if its elements have a wire type.
fn write<'de, A: Specialized<'de, T, Wire: Codec<'de>>, T, S: Set<T>>(
    set: &S,
    encode: Encode<Vec<A::Wire>>,
    writer: &mut Writer,
) -> Result<(), EncodeError> {
    let Some(borrow) = A::SPECIALIZED.borrow else {
        return convert_and_write(set, A::SPECIALIZED, encode, writer);
    };
    writer.put_length(set.len())?;
    for (index, element) in set.ascending().enumerate() {
        <A::Wire>::ENCODE(borrow(element), writer).map_err(|error| error.at_index(index))?;
    }
    if A::SPECIALIZED.is_exact {
        return Ok(());
    }
    keys::check_distinct(set.ascending().map(borrow), writer, EQUAL_ON_THE_WIRE, <A::Wire>::ENCODE)
}
