//! Adapters that convert with `TryFrom`.

use core::fmt::Display;
use core::marker::PhantomData;
use core::num::NonZero;
use core::ops::RangeInclusive;

use super::{Adapter, Specialized, general_methods};
use crate::codec::AdapterMethods;
use crate::error::Rejection;

const NOT_FOR_THE_WIRE: &str = "value is not valid for the wire type";
const NOT_FOR_THE_FIELD: &str = "value is not valid for the field's type";

/// The [`Adapter`] for any of Rust's integers, or a [`NonZero`] of one, as the Kafka integer `Wire`.
/// For example, `with = AsInt<i64>` encodes a `u64` as an int64.
///
/// A number that does not fit the other type is an error in both directions. The placeholder of a
/// `NonZero` is 1.
#[derive(Debug)]
pub struct AsInt<Wire>(PhantomData<Wire>);

macro_rules! integers {
    ($($integer:ty)+) => {$(
        #[diagnostic::do_not_recommend]
        impl<Wire: TryFrom<$integer> + TryInto<$integer>> Adapter<$integer> for AsInt<Wire> {
            type Wire = Wire;

            const RANGE: RangeInclusive<i64> = range(<$integer>::BITS, <$integer>::MIN != 0);
            const METHODS: AdapterMethods<$integer, Wire> =
                AdapterMethods { is_exact: true, ..general_methods::<Self, $integer>() };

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

        #[diagnostic::do_not_recommend]
        impl<Wire: TryFrom<$integer> + TryInto<$integer>> Adapter<NonZero<$integer>> for AsInt<Wire> {
            type Wire = Wire;

            const RANGE: RangeInclusive<i64> = match <Self as Adapter<$integer>>::RANGE {
                unsigned if *unsigned.start() == 0 => 1..=*unsigned.end(),
                signed => signed,
            };
            const METHODS: AdapterMethods<NonZero<$integer>, Wire> =
                AdapterMethods { is_exact: true, ..general_methods::<Self, NonZero<$integer>>() };

            #[inline]
            fn to_wire(number: &NonZero<$integer>) -> Result<Wire, &'static str> {
                Self::to_wire(&number.get())
            }

            #[inline]
            fn from_wire(number: Wire) -> Result<NonZero<$integer>, &'static str> {
                NonZero::new(<Self as Adapter<$integer>>::from_wire(number)?).ok_or("number is zero")
            }

            #[inline]
            fn placeholder() -> NonZero<$integer> {
                const { NonZero::new(1).expect("1 is not zero") }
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
/// like serde's `try_from` and `into`. The type's `Default` is the placeholder. If the conversion's
/// error implements `Display`, the field's error includes that text.
#[derive(Debug)]
pub struct Converted<Wire>(PhantomData<Wire>);

impl<T: Clone + Default + TryFrom<Wire> + TryInto<Wire>, Wire> Adapter<T> for Converted<Wire> {
    type Wire = Wire;

    #[inline]
    fn to_wire(value: &T) -> Result<Wire, &'static str> {
        value.clone().try_into().map_err(|_| NOT_FOR_THE_WIRE)
    }

    #[inline]
    fn from_wire(wire: Wire) -> Result<T, &'static str> {
        T::try_from(wire).map_err(|_| NOT_FOR_THE_FIELD)
    }

    #[inline]
    fn placeholder() -> T {
        T::default()
    }
}

impl<T, Wire> Specialized<'_, T> for Converted<Wire>
where
    T: Clone + Default + TryFrom<Wire, Error: Display> + TryInto<Wire, Error: Display>,
{
    const SPECIALIZED: AdapterMethods<T, Wire> = AdapterMethods {
        from_wire: |wire| {
            T::try_from(wire).map_err(|reason| Rejection::because(NOT_FOR_THE_FIELD, &reason))
        },
        to_wire: |value| {
            value.clone().try_into().map_err(|reason| Rejection::because(NOT_FOR_THE_WIRE, &reason))
        },
        ..Self::METHODS
    };
}
