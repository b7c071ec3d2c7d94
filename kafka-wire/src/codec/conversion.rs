//! What the derive's code does with a field that has `optional` or `with`.
//!
//! Such a field has a Rust value and a wire value. The expansion passes closures that treat the wire value
//! like any other field, and this file converts between the two.

use core::marker::PhantomData;

use super::{FieldReader, FieldWriter, Reader, Writer};
use crate::adapter::Adapter;
use crate::error::{DecodeError, DecodeErrorKind, EncodeError, EncodeErrorKind};
use crate::schema::StructSchema;

/// Why an adapter refuses a value.
type Refusal = &'static str;

/// The conversion of one field, whose wire value is a `W`.
#[derive(Debug)]
pub struct Conversion<W, S = Same> {
    default: WireDefault<W>,
    step: PhantomData<S>,
}

/// The field's default: a function that makes it, and one that tests for it.
#[derive(Debug)]
pub struct WireDefault<W> {
    make: fn() -> W,
    test: fn(&W) -> bool,
}

impl<W> Conversion<W> {
    /// Converts nothing yet.
    #[inline(always)]
    pub fn new(make: fn() -> W, test: fn(&W) -> bool) -> Self {
        Self { default: WireDefault { make, test }, step: PhantomData }
    }

    /// Adds the adapter `A` for a `T`.
    #[inline(always)]
    pub fn with<A, T>(self) -> Conversion<W, With<A, T>> {
        Conversion { default: self.default, step: PhantomData }
    }

    /// Adds the adapter `A` for a `T` that can be null.
    #[inline(always)]
    pub fn with_nullable<A, T>(self) -> Conversion<W, WithNullable<A, T>> {
        Conversion { default: self.default, step: PhantomData }
    }
}

impl<W, S: Step<W>> Conversion<W, S> {
    /// Adds an `Option`, in which `None` means absent.
    #[inline(always)]
    pub fn optional(self) -> Conversion<W, Optional<S>> {
        Conversion { default: self.default, step: PhantomData }
    }

    /// The value if the bytes do not contain the field.
    #[inline(always)]
    pub fn absent(self) -> S::Value {
        S::absent(&self.default)
    }

    /// Whether `value` is the default on the wire.
    #[inline(always)]
    pub fn is_default(self, value: &S::Value) -> bool {
        S::lend(value, &self.default, self.default.test).unwrap_or(false)
    }

    /// Reads field `index` in the walk.
    #[inline(always)]
    pub fn read<'de>(
        self,
        place: &mut S::Value,
        fields: &mut FieldReader<'de>,
        index: u16,
        read: impl FnOnce(&mut W, &mut FieldReader<'de>),
    ) {
        let offset = fields.reader.offset();
        let mut wire = (self.default.make)();
        read(&mut wire, fields);
        if fields.has_failed() {
            return;
        }
        match S::take(wire, &self.default) {
            Ok(value) => *place = value,
            Err(why) => {
                fields.fail(DecodeError::new(DecodeErrorKind::Conversion(why), offset), index)
            }
        }
    }

    /// Writes field `index` in the walk.
    #[inline(always)]
    pub fn write(
        self,
        value: &S::Value,
        fields: &mut FieldWriter,
        index: u16,
        write: impl FnOnce(&W, &mut FieldWriter),
    ) {
        if let Err(why) = S::lend(value, &self.default, |wire| write(wire, fields)) {
            fields.fail(EncodeError::new(EncodeErrorKind::Conversion(why)), index);
        }
    }

    /// Decodes field `index` of `schema` in straight-line code.
    #[inline(always)]
    pub fn decode<'de>(
        self,
        reader: &mut Reader<'de>,
        schema: &'static StructSchema,
        index: u16,
        decode: impl FnOnce(&mut Reader<'de>) -> Result<W, DecodeError>,
    ) -> Result<S::Value, DecodeError> {
        let offset = reader.offset();
        S::take(decode(reader)?, &self.default).map_err(|why| {
            DecodeError::new(DecodeErrorKind::Conversion(why), offset).in_field(schema, index)
        })
    }

    /// Encodes field `index` of `schema` in straight-line code.
    #[inline(always)]
    pub fn encode(
        self,
        value: &S::Value,
        writer: &mut Writer,
        schema: &'static StructSchema,
        index: u16,
        encode: impl FnOnce(&W, &mut Writer) -> Result<(), EncodeError>,
    ) -> Result<(), EncodeError> {
        S::lend(value, &self.default, |wire| encode(wire, writer)).unwrap_or_else(|why| {
            Err(EncodeError::new(EncodeErrorKind::Conversion(why)).in_field(schema, index))
        })
    }
}

/// A step from the wire value `W` to a Rust value.
pub trait Step<W> {
    /// The Rust value.
    type Value;

    /// The value if the bytes do not contain the field.
    fn absent(default: &WireDefault<W>) -> Self::Value;

    /// Converts a decoded value.
    fn take(wire: W, default: &WireDefault<W>) -> Result<Self::Value, Refusal>;

    /// Calls `to` with the wire value for `value`.
    fn lend<R>(
        value: &Self::Value,
        default: &WireDefault<W>,
        to: impl FnOnce(&W) -> R,
    ) -> Result<R, Refusal>;
}

/// The wire value itself.
#[derive(Debug)]
pub struct Same;

impl<W> Step<W> for Same {
    type Value = W;

    #[inline(always)]
    fn absent(default: &WireDefault<W>) -> W {
        (default.make)()
    }

    #[inline(always)]
    fn take(wire: W, _: &WireDefault<W>) -> Result<W, Refusal> {
        Ok(wire)
    }

    #[inline(always)]
    fn lend<R>(value: &W, _: &WireDefault<W>, to: impl FnOnce(&W) -> R) -> Result<R, Refusal> {
        Ok(to(value))
    }
}

/// `with = A` on a `T`.
#[derive(Debug)]
pub struct With<A, T>(PhantomData<(A, T)>);

impl<W, A: Adapter<T, Wire = W>, T> Step<W> for With<A, T> {
    type Value = T;

    #[inline(always)]
    fn absent(default: &WireDefault<W>) -> T {
        A::from_wire((default.make)()).unwrap_or_else(|_| A::placeholder())
    }

    #[inline(always)]
    fn take(wire: W, _: &WireDefault<W>) -> Result<T, Refusal> {
        A::from_wire(wire)
    }

    #[inline(always)]
    fn lend<R>(value: &T, _: &WireDefault<W>, to: impl FnOnce(&W) -> R) -> Result<R, Refusal> {
        Ok(to(&A::to_wire(value)?))
    }
}

/// `with = A` on an `Option<T>`, in which `None` is null.
#[derive(Debug)]
pub struct WithNullable<A, T>(PhantomData<(A, T)>);

impl<W, A: Adapter<T, Wire = W>, T> Step<Option<W>> for WithNullable<A, T> {
    type Value = Option<T>;

    #[inline(always)]
    fn absent(default: &WireDefault<Option<W>>) -> Option<T> {
        (default.make)().map(|wire| A::from_wire(wire).unwrap_or_else(|_| A::placeholder()))
    }

    #[inline(always)]
    fn take(wire: Option<W>, _: &WireDefault<Option<W>>) -> Result<Option<T>, Refusal> {
        wire.map(A::from_wire).transpose()
    }

    #[inline(always)]
    fn lend<R>(
        value: &Option<T>,
        _: &WireDefault<Option<W>>,
        to: impl FnOnce(&Option<W>) -> R,
    ) -> Result<R, Refusal> {
        Ok(to(&value.as_ref().map(A::to_wire).transpose()?))
    }
}

/// `optional` around the step `S`.
#[derive(Debug)]
pub struct Optional<S>(PhantomData<S>);

impl<W, S: Step<W>> Step<W> for Optional<S> {
    type Value = Option<S::Value>;

    #[inline(always)]
    fn absent(_: &WireDefault<W>) -> Self::Value {
        None
    }

    #[inline(always)]
    fn take(wire: W, default: &WireDefault<W>) -> Result<Self::Value, Refusal> {
        let is_default = (default.test)(&wire);
        match S::take(wire, default) {
            // `None` is written as the default, so the default must decode even if the adapter refuses it.
            Err(_) if is_default => Ok(None),
            result => result.map(Some),
        }
    }

    #[inline(always)]
    fn lend<R>(
        value: &Self::Value,
        default: &WireDefault<W>,
        to: impl FnOnce(&W) -> R,
    ) -> Result<R, Refusal> {
        match value {
            Some(value) => S::lend(value, default, to),
            None => Ok(to(&(default.make)())),
        }
    }
}
