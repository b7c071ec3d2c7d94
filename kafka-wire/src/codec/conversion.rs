//! Runtime support for fields with the `none`, `optional` or `with` attribute.
//!
//! These fields have different Rust and wire types. Generated code passes closures that read or
//! write the wire type, and this module converts between the two.

use super::{FieldReader, FieldWriter, OpenSection, Reader, Writer, wire_default};
use crate::error::{DecodeError, EncodeError};
use crate::schema::{DefaultValue, FieldType, StructSchema};

mod adapted;
mod methods;
mod steps;

pub(crate) use methods::{AdapterMethods, Collection, Encode, ReadBack};
use steps::{Optional, Same, Sentinel, Step, WireDefault, With, WithNullable};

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

    /// Adds a step that converts with an adapter. The functions are the wire type's codec.
    #[inline(always)]
    pub fn with<T>(
        self,
        adapter: AdapterMethods<T, W>,
        encode: Encode<W>,
        read_back: ReadBack<W>,
    ) -> Conversion<W, With<W, T>> {
        Conversion { default: self.default, step: With { adapter, encode, read_back } }
    }
}

impl<W> Conversion<Option<W>> {
    /// Same as [`with`](Self::with), for a field that can be null.
    #[inline(always)]
    pub fn with_nullable<T>(
        self,
        adapter: AdapterMethods<T, W>,
        encode: Encode<W>,
        read_back: ReadBack<W>,
    ) -> Conversion<Option<W>, WithNullable<W, T>> {
        Conversion {
            default: self.default,
            step: WithNullable(With { adapter, encode, read_back }),
        }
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

    /// Prepares for a default that stands for `None`. If a newtype's adapter `is_rejecting` it, the
    /// default is read and written without the newtype.
    #[inline(always)]
    #[must_use]
    pub fn bypassing(mut self, is_rejecting: bool, ty: FieldType, default: DefaultValue) -> Self {
        self.default.rejected = is_rejecting.then_some((ty, default));
        self
    }

    /// Whether `wire` survives a round trip to the Rust type and back. Both conversions must
    /// succeed, and `test` must return the same result for the round-tripped value as for `wire`.
    pub fn holds(self, wire: W, test: impl Fn(&W) -> bool) -> bool {
        let before = test(&wire);
        let Ok(value) = self.step.take(wire, &self.default) else { return false };
        self.step.lend(&value, &self.default, test).is_ok_and(|after| after == before)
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

    /// Whether `value` converts to the field's default wire value.
    #[inline(always)]
    pub fn is_default(self, value: &S::Value) -> bool {
        !self.step.has_elements(value)
            && self.step.lend(value, &self.default, self.default.test).unwrap_or(false)
    }

    /// Same as [`is_default`](Self::is_default), but returns `false` instead of running a conversion
    /// that may be expensive. `width` is the wire type's width.
    #[inline(always)]
    pub fn is_plainly_default(self, value: &S::Value, width: usize) -> bool {
        (width > 0 || self.step.is_collection()) && self.is_default(value)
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
        self.step.take(wire, &self.default).map_err(|reason| DecodeError::rejected(reason, offset))
    }

    /// Consumes the next value if it is a default that `W` rejects. Returns whether it was.
    #[inline(always)]
    fn takes_rejected(&self, reader: &mut Reader<'_>) -> bool {
        self.default.rejected.is_some_and(|(ty, default)| wire_default::take(ty, default, reader))
    }

    /// Writes `value` if it needs no `W`: a set or map with elements, or a `None` that `W` rejects.
    #[inline(always)]
    fn put_directly(
        &self,
        value: &S::Value,
        writer: &mut Writer,
    ) -> Option<Result<(), EncodeError>> {
        if self.step.has_elements(value) {
            return Some(self.step.write_elements(value, writer));
        }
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
        if let Some(written) = self.put_directly(value, &mut fields.writer) {
            return written.unwrap_or_else(|error| fields.fail(error, index));
        }
        if let Err(reason) = self.step.lend(value, &self.default, |wire| write(wire, fields)) {
            fields.fail(EncodeError::rejected(reason), index);
        }
    }

    /// Same as [`write`](Self::write) for a tagged field, which is omitted if it has its default.
    /// The value is converted only once.
    #[inline(always)]
    pub fn write_tag<'s>(
        self,
        value: &S::Value,
        section: &mut OpenSection<'s>,
        tag: u32,
        fields: &mut FieldWriter,
        index: u16,
        write: impl FnOnce(&W, &mut OpenSection<'s>, &mut FieldWriter),
    ) {
        if self.step.has_elements(value) {
            let size = fields.begin_tag(section, tag);
            if let Err(error) = self.step.write_elements(value, &mut fields.writer) {
                return fields.fail(error, index);
            }
            return fields.end_tag(size, index);
        }
        if S::is_none(value) {
            return;
        }
        let write = |wire: &W| {
            if S::HAS_NONE || !(self.default.test)(wire) {
                write(wire, section, fields);
            }
        };
        if let Err(reason) = self.step.lend(value, &self.default, write) {
            fields.fail(EncodeError::rejected(reason), index);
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
        if let Some(written) = self.put_directly(value, writer) {
            return written.map_err(|error| error.in_field(schema, index));
        }
        let encode =
            |writer: &mut Writer| self.step.lend(value, &self.default, |wire| encode(wire, writer));
        let written = writer.guarded(encode);
        written.unwrap_or_else(|reason| Err(EncodeError::rejected(reason).in_field(schema, index)))
    }
}
