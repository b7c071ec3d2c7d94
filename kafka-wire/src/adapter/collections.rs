//! Adapters for collections, which are arrays on the wire.

use alloc::vec::Vec;
use core::marker::PhantomData;
use core::ops::Deref;

use super::{Adapter, Specialized};
use crate::codec::AdapterMethods;

mod keys;
pub(crate) mod maps;
mod memory;
mod sets;

pub use maps::AsMap;
pub use sets::AsSet;
use sets::Unchanged;

/// The [`Adapter`] for a `Vec` that converts each element with the adapter `A`. It also serves a type
/// like a `Vec`, such as `SmallVec`; omit `A` if the elements need no adapter.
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
pub struct Each<A = Unchanged>(PhantomData<A>);

impl<A: Adapter<T>, T, List: Deref<Target = [T]> + From<Vec<T>>> Adapter<List> for Each<A> {
    type Wire = Vec<A::Wire>;

    fn to_wire(values: &List) -> Result<Self::Wire, &'static str> {
        values.iter().map(A::to_wire).collect()
    }

    fn from_wire(wire: Self::Wire) -> Result<List, &'static str> {
        collect(wire, A::from_wire)
    }

    fn placeholder() -> List {
        Vec::new().into()
    }

    fn memory(wire: &Self::Wire) -> usize {
        wire.len().saturating_mul(size_of::<T>()).saturating_add(memory::of_each::<A, T>(wire))
    }
}

impl<'de, A, T, List> Specialized<'de, List> for Each<A>
where
    A: Specialized<'de, T>,
    List: Deref<Target = [T]> + From<Vec<T>>,
{
    const SPECIALIZED: AdapterMethods<List, Self::Wire> = AdapterMethods {
        from_wire: |wire| collect(wire, A::SPECIALIZED.from_wire),
        to_wire: |values| values.iter().map(A::SPECIALIZED.to_wire).collect(),
        ..Self::METHODS
    };
}

fn collect<W, T, List: From<Vec<T>>, E>(
    wire: Vec<W>,
    convert: impl Fn(W) -> Result<T, E>,
) -> Result<List, E> {
    wire.into_iter().map(convert).collect::<Result<Vec<T>, E>>().map(List::from)
}
