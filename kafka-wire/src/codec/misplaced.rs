//! Custom compile errors for types that are valid only in certain positions, such as `Option` and
//! `TaggedFields`. The derive normally recognizes these types by name; the errors here cover the
//! case where a type alias hides the name.

use core::marker::PhantomData;

use super::number::numbers;
use super::{Codec, FieldType, Nullable, Reader, Writer};
use crate::error::{DecodeError, DecodeErrorKind, EncodeError, EncodeErrorKind};
use crate::schema::{DefaultValue, StructSchema};
use crate::tagged::TaggedFields;

/// A wrapper type for trait bounds that can never be satisfied. The failing bound makes rustc print
/// a custom diagnostic, instead of only the generic message for a missing codec.
#[doc(hidden)]
#[derive(Debug)]
pub struct Misplaced<'de, T>(PhantomData<(&'de (), T)>);

/// Produces the compile error for an `Option` hidden by a type alias. Numeric types implement this
/// trait, so that they get a more specific error from the bound on [`Self::Number`].
#[doc(hidden)]
#[diagnostic::on_unimplemented(
    message = "the derive cannot see an `Option` inside a type alias or another type; spell out the `Option` in the field if it is nullable, or remove the `Option`",
    label = "hidden `Option`"
)]
pub trait OptionInField {
    /// The numeric type that remains after unwrapping all nested `Option`s.
    type Number;
}

/// Same as [`OptionInField`], for a nested `Option`, which Kafka cannot represent.
#[doc(hidden)]
#[diagnostic::on_unimplemented(
    message = "this `Option` contains a second `Option` through a type alias, but Kafka has only one null; remove one `Option`",
    label = "hidden `Option`"
)]
pub trait OptionInOption: OptionInField<Number = <Self as OptionInOption>::Same> {
    /// Equal to the supertrait's `Number` type.
    type Same;
}

/// A bound that can never be satisfied. The `Codec` impl for `Option<T>` requires it, to produce a
/// custom compile error when a type alias hides an `Option`.
#[doc(hidden)]
pub trait Disguised<T> {}

/// The counterpart of [`Disguised`] for the `Nullable` impl.
#[doc(hidden)]
pub trait DisguisedInOption<T>: Disguised<T> {}

impl<'de, T: OptionInField<Number: OptionOfNumber>> Disguised<T> for Misplaced<'de, Option<T>> {}
impl<'de, T: OptionInOption<Same: OptionOfNumber>> DisguisedInOption<T>
    for Misplaced<'de, Option<T>>
{
}

/// For nested `Option`s, makes the compile error refer to the inner `Option`.
impl<T: OptionInField> OptionInField for Option<T> {
    type Number = T::Number;
}
impl<T: OptionInOption> OptionInOption for Option<T> {
    type Same = T::Same;
}

/// Never implemented. Reports that a type alias hides `TaggedFields` from the derive.
#[doc(hidden)]
#[diagnostic::on_unimplemented(
    message = "the derive cannot recognize `TaggedFields` through a type alias; write `kafka_wire::TaggedFields` as the type, and remove the field's attributes",
    label = "hidden `TaggedFields`"
)]
pub trait UnknownTaggedFields {}

macro_rules! misplaced {
    ($(
        impl<$de:lifetime $(, $t:ident)* $(; $n:ident)?> $ty:ty
        where $bound:path, $null:path $(, Self: $default:ident)?;
    )+) => {$(
        #[doc(hidden)]
        impl<$de $(, $t)* $(, const $n: usize)?> Codec<$de> for $ty
        where
            Misplaced<$de, $ty>: $bound,
            $(Self: $default,)?
        {
            const TYPE: FieldType = FieldType::Struct(&StructSchema::EMPTY);
            fn decode(reader: &mut Reader<$de>) -> Result<Self, DecodeError> {
                Err(reader.error(DecodeErrorKind::Other(MISPLACED)))
            }
            fn encode(&self, _: &mut Writer) -> Result<(), EncodeError> {
                Err(EncodeError::new(EncodeErrorKind::Other(MISPLACED)))
            }
            fn is_default(&self, _: DefaultValue) -> bool {
                true
            }
        }
        #[doc(hidden)]
        impl<$de $(, $t)* $(, const $n: usize)?> Nullable<$de> for $ty
        where
            Misplaced<$de, $ty>: $null,
            $(Self: $default,)?
        {
        }
    )+};
}

mod libraries;

pub use libraries::{ArrayOfStructs, Milliseconds, NeedsAdapter, OnTheWire, StructOfFields};

const MISPLACED: &str = "type is not valid in this position";

misplaced! {
    impl<'de, T> Option<T> where Disguised<T>, DisguisedInOption<T>;
    impl<'de> TaggedFields where UnknownTaggedFields, UnknownTaggedFields;
}

/// Never implemented. Reports that a number cannot be null.
#[doc(hidden)]
#[diagnostic::on_unimplemented(
    message = "`{T}` is never null in Kafka's protocol; add `#[kafka(none = <value>)]` with the wire value that peers send for `None`, or `#[kafka(optional)]` if `None` means absent (an untagged field also needs the `default` to send for `None`), or remove the `Option`",
    label = "never null",
    note = "also remove `nullable` and `default = null`; if this is a type parameter, use a different type argument"
)]
pub trait NumberInOption<T> {}

/// Never implemented. Reports that a type alias hides an `Option` around a number.
#[doc(hidden)]
#[diagnostic::on_unimplemented(
    message = "an alias hides an `Option`, and `{Self}` is never null; write `{Self}` as the type, or spell out the `Option` and add `none = <value>` or `optional`",
    label = "hidden `Option`",
    note = "`none` takes the wire value that peers send for `None`; with `optional`, `None` means absent"
)]
pub trait OptionOfNumber {}

macro_rules! never_null {
    ($($number:ty)+) => {$(
        #[doc(hidden)]
        impl<'de> Nullable<'de> for $number where Misplaced<'de, $number>: NumberInOption<$number> {}
    )+};
}

numbers!(never_null);

macro_rules! never_optional {
    ($($number:ty)+) => {$(
        #[diagnostic::do_not_recommend]
        impl OptionInField for $number {
            type Number = Self;
        }
        #[diagnostic::do_not_recommend]
        impl OptionInOption for $number {
            type Same = Self;
        }
    )+};
}

numbers!(never_optional);
never_optional! { crate::error_code::ErrorCode crate::api_key::ApiKey }
