//! Adapters that convert with `TryFrom`.

use core::marker::PhantomData;
use core::ops::RangeInclusive;

use super::Adapter;

/// The [`Adapter`] for any of Rust's integers as the Kafka integer `Wire`. For example,
/// `with = AsInt<i64>` encodes a `u64` as an int64.
///
/// A number that does not fit the other type is an error in both directions.
#[derive(Debug)]
pub struct AsInt<Wire>(PhantomData<Wire>);

macro_rules! integers {
    ($($integer:ty)+) => {$(
        impl<Wire: TryFrom<$integer> + TryInto<$integer>> Adapter<$integer> for AsInt<Wire> {
            type Wire = Wire;

            const RANGE: RangeInclusive<i64> = range(<$integer>::BITS, <$integer>::MIN != 0);

            #[inline]
            fn to_wire(number: &$integer) -> Result<Wire, &'static str> {
                Wire::try_from(*number).map_err(|_| "number is out of range for the wire type")
            }

            #[inline]
            fn from_wire(number: Wire) -> Result<$integer, &'static str> {
                number.try_into().map_err(|_| "number is out of range for the field's type")
            }

            #[inline]
            fn placeholder() -> $integer {
                0
            }
        }
    )+};
}

integers! { u8 u16 u32 u64 u128 usize i8 i16 i32 i64 i128 isize }

/// The int64 values that an integer type of this size can hold.
const fn range(bits: u32, is_signed: bool) -> RangeInclusive<i64> {
    let magnitude = if is_signed { bits - 1 } else { bits };
    let max = i64::MAX >> 63_u32.saturating_sub(magnitude);
    RangeInclusive::new(if is_signed { -max - 1 } else { 0 }, max)
}

/// The [`Adapter`] for your own type that converts to and from `Wire` with `TryFrom` or `From`,
/// like serde's `try_from` and `into`. The type's `Default` is the placeholder.
#[derive(Debug)]
pub struct Converted<Wire>(PhantomData<Wire>);

impl<T: Clone + Default + TryFrom<Wire> + TryInto<Wire>, Wire> Adapter<T> for Converted<Wire> {
    type Wire = Wire;

    #[inline]
    fn to_wire(value: &T) -> Result<Wire, &'static str> {
        value.clone().try_into().map_err(|_| "value is not valid for the wire type")
    }

    #[inline]
    fn from_wire(wire: Wire) -> Result<T, &'static str> {
        T::try_from(wire).map_err(|_| "value is not valid for the field's type")
    }

    #[inline]
    fn placeholder() -> T {
        T::default()
    }
}
