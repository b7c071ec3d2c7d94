//! The trait that converts foreign field types to and from Kafka's wire types.

use core::ops::RangeInclusive;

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
/// use std::net::{IpAddr, Ipv4Addr};
/// use kafka_wire::{Adapter, KafkaMessage, KafkaString};
///
/// struct AsText;
///
/// impl Adapter<IpAddr> for AsText {
///     type Wire = KafkaString;
///
///     fn to_wire(address: &IpAddr) -> Result<KafkaString, &'static str> {
///         Ok(address.to_string().into())
///     }
///     fn from_wire(text: KafkaString) -> Result<IpAddr, &'static str> {
///         text.parse().map_err(|_| "not an IP address")
///     }
///     fn placeholder() -> IpAddr {
///         Ipv4Addr::UNSPECIFIED.into()
///     }
/// }
///
/// #[derive(Debug, KafkaMessage)]
/// #[kafka(data, versions = "0", flexible = "none")]
/// struct Node {
///     #[kafka(with = AsText)]
///     host: IpAddr,
/// }
///
/// assert!(Node::from_slice(b"\0\x03::1", 0)?.host.is_loopback());
/// let error = Node::from_slice(b"\0\x02me", 0).unwrap_err();
/// assert_eq!(error.to_string(), "Node.host: not an IP address (offset 0, version 0)");
/// # Ok::<(), kafka_wire::DecodeError>(())
/// ```
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not an adapter for `{T}`; implement `kafka_wire::Adapter<{T}>` for it, or name another adapter in `with` (for a `Vec`, `kafka_wire::Each<{Self}>` converts each element)",
    label = "no matching adapter",
    note = "an adapter converts the type inside the field's `Option`s; for the elements of a `Vec`, write `with = kafka_wire::Each<…>`; on a newtype, `with` on the struct converts the struct, and `with` on its field converts the field"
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
    /// rejects zero or empty. This value then counts as the field's default: it needs no tag, a
    /// version without the field drops it, and a server sends it in error responses.
    fn placeholder() -> T;

    /// The bytes that [`from_wire`](Self::from_wire) allocates for `wire`. Decoding charges them
    /// against the [memory limit](crate::DecodeOptions::memory_limit) first.
    #[inline(always)]
    fn memory(wire: &Self::Wire) -> usize {
        let _ = wire;
        0
    }
}
