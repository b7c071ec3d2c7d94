//! Adapters for collections, which are arrays on the wire.

use alloc::vec::Vec;
use core::marker::PhantomData;

use super::{Adapter, Specialized};
use crate::codec::AdapterMethods;

mod keys;
pub(crate) mod maps;
mod memory;
mod sets;

pub use maps::AsMap;
pub use sets::AsSet;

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
        wire.len().saturating_mul(size_of::<T>()).saturating_add(memory::of_each::<A, T>(wire))
    }
}

impl<'de, A: Specialized<'de, T>, T> Specialized<'de, Vec<T>> for Each<A> {
    const SPECIALIZED: AdapterMethods<Vec<T>, Self::Wire> = AdapterMethods {
        from_wire: |wire| wire.into_iter().map(A::SPECIALIZED.from_wire).collect(),
        to_wire: |values| values.iter().map(A::SPECIALIZED.to_wire).collect(),
        ..Self::METHODS
    };
}
