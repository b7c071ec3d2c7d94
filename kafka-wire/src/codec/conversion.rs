//! Runtime support for fields with the `none`, `optional` or `with` attribute.
//!
//! These fields have different Rust and wire types. Generated code passes closures that read or
//! write the wire type, and this module converts between the two.

use super::{FieldReader, FieldWriter, Reader, WireLayout, Writer, wire_default};
use crate::error::{DecodeError, DecodeErrorKind, EncodeError, EncodeErrorKind};
use crate::schema::{DefaultValue, FieldType, StructSchema};

mod adapted;
mod steps;

use steps::{Optional, Refusal, Same, Sentinel, Step, WireDefault, With, WithNullable};

/// Converts a field between its wire type `W` and its Rust type, using the steps in `S`.
#[derive(Debug)]
pub struct Conversion<W, S = Same> {
    default: WireDefault<W>,
    step: S,
}

impl<W> Conversion<W> {
    /// Creates the identity conversion.
    #[inline(always)]
    pub fn new(make: fn() -> W, test: fn(&W) -> bool) -> Self {
        Self { default: WireDefault { make, test, rejected: None }, step: Same }
    }

    /// Prepares for a default that stands for `None`, on a type with this `layout`. A newtype with an
    /// adapter may reject that value, which is then read and written without the type.
    #[inline(always)]
    #[must_use]
    pub fn bypassing(mut self, layout: WireLayout, ty: FieldType, default: DefaultValue) -> Self {
        if layout.is_adapted && !layout.allows(default, false) {
            self.default.rejected = Some((ty, default));
        }
        self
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
        memory: fn(&W) -> usize,
    ) -> Conversion<W, With<W, T>> {
        let step = With { from_wire, to_wire, placeholder, memory, codec: None };
        Conversion { default: self.default, step }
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
        memory: fn(&W) -> usize,
    ) -> Conversion<Option<W>, WithNullable<W, T>> {
        let step = WithNullable(With { from_wire, to_wire, placeholder, memory, codec: None });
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

    /// Whether the field's default converts to the Rust type.
    #[inline(always)]
    pub fn accepts_default(&self) -> bool {
        self.step.take((self.default.make)(), &self.default).is_ok()
    }

    /// Whether `value` converts to the field's default wire value, or is what an absent field
    /// decodes to.
    #[inline(always)]
    pub fn is_default(self, value: &S::Value) -> bool {
        let test =
            |wire: &W| (self.default.test)(wire) || self.step.is_placeholder(wire, &self.default);
        self.step.lend(value, &self.default, test).unwrap_or(false)
    }

    /// Converts a decoded value, which started at `offset`, within the memory limit.
    #[inline(always)]
    fn convert(
        &self,
        wire: W,
        reader: &mut Reader<'_>,
        offset: usize,
    ) -> Result<S::Value, DecodeError> {
        reader.reserve(self.step.memory(&wire))?;
        let value = self.step.take(wire, &self.default);
        value.map_err(|reason| DecodeError::new(DecodeErrorKind::Conversion(reason), offset))
    }

    /// Consumes the next value if it is a default that `W` rejects. Returns whether it was.
    #[inline(always)]
    fn takes_rejected(&self, reader: &mut Reader<'_>) -> bool {
        self.default.rejected.is_some_and(|(ty, default)| wire_default::take(ty, default, reader))
    }

    /// Writes `value` if it is a `None` whose encoding `W` rejects.
    #[inline(always)]
    fn put_rejected(
        &self,
        value: &S::Value,
        writer: &mut Writer,
    ) -> Option<Result<(), EncodeError>> {
        let (ty, default) = self.default.rejected.filter(|_| S::is_none(value))?;
        Some(wire_default::put(ty, default, writer))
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
        if self.takes_rejected(&mut fields.reader) {
            *place = self.absent();
            return;
        }
        let offset = fields.reader.offset();
        let mut wire = (self.default.make)();
        read(&mut wire, fields);
        if fields.has_failed() {
            return;
        }
        match self.convert(wire, &mut fields.reader, offset) {
            Ok(value) => *place = value,
            Err(error) => fields.fail(error, index),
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
        if let Some(written) = self.put_rejected(value, &mut fields.writer) {
            return written.unwrap_or_else(|error| fields.fail(error, index));
        }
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
        if self.takes_rejected(reader) {
            return Ok(self.absent());
        }
        let offset = reader.offset();
        let wire = decode(reader)?;
        self.convert(wire, reader, offset).map_err(|error| error.in_field(schema, index))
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
        if let Some(written) = self.put_rejected(value, writer) {
            return written.map_err(|error| error.in_field(schema, index));
        }
        let encode =
            |writer: &mut Writer| self.step.lend(value, &self.default, |wire| encode(wire, writer));
        writer.guarded(encode).unwrap_or_else(|reason| {
            Err(EncodeError::new(EncodeErrorKind::Conversion(reason)).in_field(schema, index))
        })
    }
}
