//! Runtime support for fields with the `none`, `optional` or `with` attribute.
//!
//! These fields have different Rust and wire types. Generated code passes closures that read or
//! write the wire type, and this module converts between the two.

use super::{FieldReader, FieldWriter, Reader, Writer};
use crate::error::{DecodeError, DecodeErrorKind, EncodeError, EncodeErrorKind};
use crate::schema::StructSchema;

/// Why an adapter rejected a value.
type Refusal = &'static str;

/// Converts a field between its wire type `W` and its Rust type, using the steps in `S`.
#[derive(Debug)]
pub struct Conversion<W, S = Same> {
    default: WireDefault<W>,
    step: S,
}

/// Functions that build and recognize a field's default wire value.
#[derive(Debug)]
pub struct WireDefault<W> {
    make: fn() -> W,
    test: fn(&W) -> bool,
}

impl<W> Conversion<W> {
    /// Creates the identity conversion.
    #[inline(always)]
    pub fn new(make: fn() -> W, test: fn(&W) -> bool) -> Self {
        Self { default: WireDefault { make, test }, step: Same }
    }

    /// Adds a step that converts with an adapter's functions. The functions are passed as values
    /// instead of through a trait bound. With a bound, rustc would repeat the error for a wrong
    /// adapter at every later call.
    #[inline(always)]
    pub fn with<T>(
        self,
        from_wire: fn(W) -> Result<T, Refusal>,
        to_wire: fn(&T) -> Result<W, Refusal>,
        placeholder: fn() -> T,
    ) -> Conversion<W, With<W, T>> {
        Conversion { default: self.default, step: With { from_wire, to_wire, placeholder } }
    }
}

impl<W> Conversion<Option<W>> {
    /// Same as [`with`](Self::with), for a field that can be null.
    #[inline(always)]
    pub fn with_nullable<T>(
        self,
        from_wire: fn(W) -> Result<T, Refusal>,
        to_wire: fn(&T) -> Result<W, Refusal>,
        placeholder: fn() -> T,
    ) -> Conversion<Option<W>, WithNullable<W, T>> {
        let step = WithNullable(With { from_wire, to_wire, placeholder });
        Conversion { default: self.default, step }
    }
}

impl<W, S: Step<W>> Conversion<W, S> {
    /// Wraps the converted value in an `Option`; `None` means the field is absent.
    #[inline(always)]
    pub fn optional(self) -> Conversion<W, Optional<S>> {
        Conversion { default: self.default, step: Optional(self.step) }
    }

    /// Wraps the converted value in an `Option`; `None` maps to the field's default wire value.
    #[inline(always)]
    pub fn sentinel(self) -> Conversion<W, Sentinel<S>> {
        Conversion { default: self.default, step: Sentinel(self.step) }
    }

    /// Whether `wire` survives a round trip to the Rust type and back. Both conversions must
    /// succeed, and `test` must return the same result for the round-tripped value as for `wire`.
    pub fn holds(self, wire: W, test: impl Fn(&W) -> bool) -> bool {
        let before = test(&wire);
        let Ok(value) = self.step.take(wire, &self.default) else { return false };
        self.step.lend(&value, &self.default, test) == Ok(before)
    }

    /// Returns the Rust value for a field that is absent from the encoded message.
    #[inline(always)]
    pub fn absent(self) -> S::Value {
        self.step.absent(&self.default)
    }

    /// Whether `value` converts to the field's default wire value.
    #[inline(always)]
    pub fn is_default(self, value: &S::Value) -> bool {
        self.step.lend(value, &self.default, self.default.test).unwrap_or(false)
    }

    /// Reads the wire value of field `index` with `read`, and stores the converted value in
    /// `place`.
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
        match self.step.take(wire, &self.default) {
            Ok(value) => *place = value,
            Err(reason) => {
                fields.fail(DecodeError::new(DecodeErrorKind::Conversion(reason), offset), index)
            }
        }
    }

    /// Converts `value` and writes it as field `index` with `write`.
    #[inline(always)]
    pub fn write(
        self,
        value: &S::Value,
        fields: &mut FieldWriter,
        index: u16,
        write: impl FnOnce(&W, &mut FieldWriter),
    ) {
        if let Err(reason) = self.step.lend(value, &self.default, |wire| write(wire, fields)) {
            fields.fail(EncodeError::new(EncodeErrorKind::Conversion(reason)), index);
        }
    }

    /// Decodes and converts field `index` of `schema` in the straight-line code for flexible
    /// versions.
    #[inline(always)]
    pub fn decode<'de>(
        self,
        reader: &mut Reader<'de>,
        schema: &'static StructSchema,
        index: u16,
        decode: impl FnOnce(&mut Reader<'de>) -> Result<W, DecodeError>,
    ) -> Result<S::Value, DecodeError> {
        let offset = reader.offset();
        self.step.take(decode(reader)?, &self.default).map_err(|reason| {
            DecodeError::new(DecodeErrorKind::Conversion(reason), offset).in_field(schema, index)
        })
    }

    /// Converts and encodes field `index` of `schema` in the straight-line code for flexible
    /// versions.
    #[inline(always)]
    pub fn encode(
        self,
        value: &S::Value,
        writer: &mut Writer,
        schema: &'static StructSchema,
        index: u16,
        encode: impl FnOnce(&W, &mut Writer) -> Result<(), EncodeError>,
    ) -> Result<(), EncodeError> {
        self.step.lend(value, &self.default, |wire| encode(wire, writer)).unwrap_or_else(|reason| {
            Err(EncodeError::new(EncodeErrorKind::Conversion(reason)).in_field(schema, index))
        })
    }
}

/// A composable two-way conversion between the wire type `W` and a Rust type.
pub trait Step<W> {
    /// The Rust type that this step produces.
    type Value;

    /// Returns the Rust value for a field that is absent from the encoded message.
    fn absent(&self, default: &WireDefault<W>) -> Self::Value;

    /// Converts a decoded value.
    fn take(&self, wire: W, default: &WireDefault<W>) -> Result<Self::Value, Refusal>;

    /// Converts `value` to its wire value and passes that to the callback `to`.
    fn lend<R>(
        &self,
        value: &Self::Value,
        default: &WireDefault<W>,
        to: impl FnOnce(&W) -> R,
    ) -> Result<R, Refusal>;
}

/// The identity step: the Rust type is the wire type.
#[derive(Debug)]
pub struct Same;

impl<W> Step<W> for Same {
    type Value = W;

    #[inline(always)]
    fn absent(&self, default: &WireDefault<W>) -> W {
        (default.make)()
    }

    #[inline(always)]
    fn take(&self, wire: W, _: &WireDefault<W>) -> Result<W, Refusal> {
        Ok(wire)
    }

    #[inline(always)]
    fn lend<R>(
        &self,
        value: &W,
        _: &WireDefault<W>,
        to: impl FnOnce(&W) -> R,
    ) -> Result<R, Refusal> {
        Ok(to(value))
    }
}

/// The step for the `with` attribute: converts between `W` and `T` using an adapter's functions.
#[derive(Debug)]
pub struct With<W, T> {
    from_wire: fn(W) -> Result<T, Refusal>,
    to_wire: fn(&T) -> Result<W, Refusal>,
    placeholder: fn() -> T,
}

impl<W, T> With<W, T> {
    #[inline(always)]
    fn or_placeholder(&self, default: W) -> T {
        (self.from_wire)(default).unwrap_or_else(|_| (self.placeholder)())
    }
}

impl<W, T> Step<W> for With<W, T> {
    type Value = T;

    #[inline(always)]
    fn absent(&self, default: &WireDefault<W>) -> T {
        self.or_placeholder((default.make)())
    }

    #[inline(always)]
    fn take(&self, wire: W, _: &WireDefault<W>) -> Result<T, Refusal> {
        (self.from_wire)(wire)
    }

    #[inline(always)]
    fn lend<R>(
        &self,
        value: &T,
        _: &WireDefault<W>,
        to: impl FnOnce(&W) -> R,
    ) -> Result<R, Refusal> {
        Ok(to(&(self.to_wire)(value)?))
    }
}

/// The step for the `with` attribute on a nullable field. Null maps to `None`.
#[derive(Debug)]
pub struct WithNullable<W, T>(With<W, T>);

impl<W, T> Step<Option<W>> for WithNullable<W, T> {
    type Value = Option<T>;

    #[inline(always)]
    fn absent(&self, default: &WireDefault<Option<W>>) -> Option<T> {
        (default.make)().map(|wire| self.0.or_placeholder(wire))
    }

    #[inline(always)]
    fn take(&self, wire: Option<W>, _: &WireDefault<Option<W>>) -> Result<Option<T>, Refusal> {
        wire.map(self.0.from_wire).transpose()
    }

    #[inline(always)]
    fn lend<R>(
        &self,
        value: &Option<T>,
        _: &WireDefault<Option<W>>,
        to: impl FnOnce(&Option<W>) -> R,
    ) -> Result<R, Refusal> {
        Ok(to(&value.as_ref().map(self.0.to_wire).transpose()?))
    }
}

/// The step for the `optional` attribute: wraps `S` and maps an absent field to `None`.
#[derive(Debug)]
pub struct Optional<S>(S);

impl<W, S: Step<W>> Step<W> for Optional<S> {
    type Value = Option<S::Value>;

    #[inline(always)]
    fn absent(&self, _: &WireDefault<W>) -> Self::Value {
        None
    }

    #[inline(always)]
    fn take(&self, wire: W, default: &WireDefault<W>) -> Result<Self::Value, Refusal> {
        let is_default = (default.test)(&wire);
        match self.0.take(wire, default) {
            // `None` is written as the default, so the default must decode even if the adapter
            // rejects it.
            Err(_) if is_default => Ok(None),
            result => result.map(Some),
        }
    }

    #[inline(always)]
    fn lend<R>(
        &self,
        value: &Self::Value,
        default: &WireDefault<W>,
        to: impl FnOnce(&W) -> R,
    ) -> Result<R, Refusal> {
        match value {
            Some(value) => self.0.lend(value, default, to),
            None => Ok(to(&(default.make)())),
        }
    }
}

/// The step for the `none` attribute: maps the sentinel value to `None`, and passes all other
/// values to `S`.
#[derive(Debug)]
pub struct Sentinel<S>(S);

impl<W, S: Step<W>> Step<W> for Sentinel<S> {
    type Value = Option<S::Value>;

    #[inline(always)]
    fn absent(&self, _: &WireDefault<W>) -> Self::Value {
        None
    }

    #[inline(always)]
    fn take(&self, wire: W, default: &WireDefault<W>) -> Result<Self::Value, Refusal> {
        match (default.test)(&wire) {
            true => Ok(None),
            false => self.0.take(wire, default).map(Some),
        }
    }

    #[inline(always)]
    fn lend<R>(
        &self,
        value: &Self::Value,
        default: &WireDefault<W>,
        to: impl FnOnce(&W) -> R,
    ) -> Result<R, Refusal> {
        let Some(value) = value else { return Ok(to(&(default.make)())) };
        self.0.lend(value, default, |wire| match (default.test)(wire) {
            true => Err("`Some` contains the value reserved for `None`"),
            false => Ok(to(wire)),
        })?
    }
}
