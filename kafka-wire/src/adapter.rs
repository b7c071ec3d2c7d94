//! Adapters that convert foreign field types to and from Kafka's wire types.

use alloc::vec::Vec;
use core::marker::PhantomData;
use core::time::Duration;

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
    note = "an adapter converts the type inside the field's `Option`s; for the elements of a `Vec`, write `with = kafka_wire::Each<…>`"
)]
pub trait Adapter<T> {
    /// The type on the wire: any type that a field can have, except an `Option`.
    type Wire;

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

    /// Returns a fallback value, used when [`from_wire`](Self::from_wire) cannot convert the
    /// field's default. The encoder does not treat this fallback as the default value, so if the
    /// field can be absent on the wire, give the field a `none` attribute. The same applies if an
    /// enclosing struct can be absent, because it is tagged or missing from some versions.
    fn placeholder() -> T;
}

/// The [`Adapter`] for a [`Duration`] in milliseconds. `with = Millis` is an int32, like most of Kafka's
/// timeouts, and `with = Millis<i64>` is an int64.
///
/// Encoding truncates to whole milliseconds and fails if the integer overflows. Decoding rejects
/// negative numbers. If the protocol uses -1 for "no value", write `none = -1` on an
/// `Option<Duration>`.
///
/// ```
/// use std::time::Duration;
/// use kafka_wire::{KafkaMessage, Millis};
///
/// #[derive(Debug, PartialEq, KafkaMessage)]
/// #[kafka(data, versions = "0", flexible = "none")]
/// struct Timeouts {
///     #[kafka(with = Millis, default = 30_000)]
///     session: Duration,
///     #[kafka(with = Millis, none = -1)]
///     rebalance: Option<Duration>,
/// }
///
/// let timeouts = Timeouts { session: Duration::from_secs(30), rebalance: None };
/// assert_eq!(Timeouts::default(), timeouts);
/// assert_eq!(Timeouts::from_slice(b"\0\0\x75\x30\xff\xff\xff\xff", 0)?, timeouts);
/// # Ok::<(), kafka_wire::DecodeError>(())
/// ```
#[derive(Debug)]
pub struct Millis<Integer = i32>(PhantomData<Integer>);

impl<Integer: TryFrom<u128> + TryInto<u64>> Adapter<Duration> for Millis<Integer> {
    type Wire = Integer;

    #[inline]
    fn to_wire(duration: &Duration) -> Result<Integer, &'static str> {
        Integer::try_from(duration.as_millis()).map_err(|_| "duration is too long for the field")
    }

    #[inline]
    fn from_wire(millis: Integer) -> Result<Duration, &'static str> {
        millis.try_into().map(Duration::from_millis).map_err(|_| "duration is negative")
    }

    #[inline]
    fn placeholder() -> Duration {
        Duration::ZERO
    }
}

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
}
