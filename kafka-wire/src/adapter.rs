//! The trait that converts foreign field types to and from Kafka's wire types.

use core::ops::RangeInclusive;

use crate::codec::AdapterMethods;

pub(crate) mod bytes;
pub(crate) mod collections;
pub(crate) mod numbers;
pub(crate) mod text;
pub(crate) mod time;

/// Converts a field of type `T` to and from a Kafka wire type: `#[kafka(with = MyAdapter)]`.
///
/// The field has the type [`Wire`](Self::Wire) in the schema, in JSON and in the tools, so write
/// its `default` as a value of `Wire`. An `Option` around `T` has [its usual
/// meanings](macro@crate::KafkaMessage#null-absent-and-sentinel-values). The adapter is never
/// called with the `Option` itself or with the `none` sentinel.
///
/// ```
/// use std::net::Ipv4Addr;
/// use kafka_wire::{Adapter, KafkaMessage};
///
/// struct AsUnicast;
///
/// impl Adapter<Ipv4Addr> for AsUnicast {
///     type Wire = u32;
///
///     fn to_wire(address: &Ipv4Addr) -> Result<u32, &'static str> {
///         Self::from_wire(address.to_bits()).map(Ipv4Addr::to_bits)
///     }
///     fn from_wire(bits: u32) -> Result<Ipv4Addr, &'static str> {
///         let address = Ipv4Addr::from_bits(bits);
///         if address.is_multicast() { Err("a multicast address") } else { Ok(address) }
///     }
///     fn placeholder() -> Ipv4Addr {
///         Ipv4Addr::UNSPECIFIED
///     }
/// }
///
/// #[derive(Debug, KafkaMessage)]
/// #[kafka(data, versions = "0", flexible = "none")]
/// struct Node {
///     #[kafka(with = AsUnicast)]
///     host: Ipv4Addr,
/// }
///
/// assert!(Node::from_slice(&[127, 0, 0, 1], 0)?.host.is_loopback());
/// let error = Node::from_slice(&[224, 0, 0, 1], 0).unwrap_err();
/// assert_eq!(error.to_string(), "Node.host: a multicast address (offset 0, version 0)");
/// # Ok::<(), kafka_wire::DecodeError>(())
/// ```
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not an adapter for `{T}`; name another adapter in `with`, or write your own: a type that implements `kafka_wire::Adapter<{T}>`",
    label = "no matching adapter",
    note = "an adapter converts the type inside the field's `Option`s; for the elements of a `Vec`, write `with = kafka_wire::Each<…>`; on a newtype, `with` on the struct converts the struct, and `with` on its field converts the field",
    note = "`AsInt` converts integers and `NonZero`, `Millis` a `Duration`, `EpochMillis` a `SystemTime`, `AsString` addresses and shared strings, `AsBytes` a `[u8; N]`, `AsSet` a set of `Ord + Clone` elements, and `AsMap` a map"
)]
pub trait Adapter<T> {
    /// The type on the wire: any type that a field can have, except an `Option`.
    type Wire;

    /// If `Wire` is an integer, a range that includes every number that
    /// [`from_wire`](Self::from_wire) accepts. A `default` outside it is a compile error.
    const RANGE: RangeInclusive<i64> = i64::MIN..=i64::MAX;

    /// Converts a value for encoding.
    ///
    /// # Errors
    /// If `Wire` cannot hold the value. Encoding then fails with this text and the field's path.
    fn to_wire(value: &T) -> Result<Self::Wire, &'static str>;

    /// Converts a decoded value.
    ///
    /// # Errors
    /// If `T` cannot hold the value. Decoding then fails with this text and the field's path.
    fn from_wire(wire: Self::Wire) -> Result<T, &'static str>;

    /// Returns the value of an absent field that has no `default`, if [`from_wire`](Self::from_wire)
    /// rejects zero or empty. A version without the field drops this value, a server sends it in
    /// error responses, and the exported schema states it. A tagged field or struct that holds this
    /// value is always sent.
    fn placeholder() -> T;

    /// The bytes that [`from_wire`](Self::from_wire) allocates for `wire`. Decoding charges them
    /// against the [memory limit](crate::DecodeOptions::memory_limit) first.
    #[inline(always)]
    fn memory(wire: &Self::Wire) -> usize {
        let _ = wire;
        0
    }

    /// The functions that generated code calls.
    #[doc(hidden)]
    const METHODS: AdapterMethods<T, Self::Wire> = general_methods::<Self, T>();
}

/// A ready adapter that does better if `T` has more than [`Adapter`] requires. For example, it keeps
/// the reason for a rejection if the error implements `Display`. Generated code finds this impl
/// through `Known`, where the types are concrete.
pub trait Specialized<'de, T>: Adapter<T> {
    const SPECIALIZED: AdapterMethods<T, Self::Wire>;
}

/// The table of an adapter's documented functions.
const fn general_methods<A: Adapter<T> + ?Sized, T>() -> AdapterMethods<T, A::Wire> {
    AdapterMethods {
        from_wire: |wire| Ok(A::from_wire(wire)?),
        to_wire: |value| Ok(A::to_wire(value)?),
        placeholder: A::placeholder,
        memory: A::memory,
        is_exact: false,
        borrow: None,
        collection: None,
    }
}
