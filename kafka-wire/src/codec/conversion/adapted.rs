//! What only a conversion with an adapter has: a placeholder, and the codec of a newtype.

use alloc::vec::Vec;

use super::Conversion;
use super::steps::{Encode, With};
use crate::codec::unusable_default::UNUSABLE;
use crate::codec::{Reader, Writer, wire_default};
use crate::error::{DecodeError, DecodeErrorKind, EncodeError, EncodeErrorKind};
use crate::schema::FieldType;

impl<W, T> Conversion<W, With<W, T>> {
    /// Lets the placeholder stand in for an implicit default that the adapter rejects.
    #[inline(always)]
    #[must_use]
    pub fn or_placeholder(mut self, encode: Encode<W>, ty: FieldType) -> Self {
        self.step.codec = Some((encode, ty));
        self
    }

    /// Encodes the placeholder, if it stands in for the default.
    #[must_use]
    pub fn encoded_placeholder(self, version: i16, flexible: bool) -> Option<Vec<u8>> {
        if !self.step.needs_placeholder(&self.default) {
            return None;
        }
        let (encode, _) = self.step.codec?;
        let placeholder = self.step.placeholder_on_the_wire()?;
        wire_default::encoded(version, flexible, |writer| encode(&placeholder, writer))
    }

    /// Whether the adapter accepts `wire`.
    #[inline(always)]
    pub fn accepts(self, wire: W) -> bool {
        (self.step.from_wire)(wire).is_ok()
    }

    /// Converts the default of a field that holds the newtype.
    #[inline(always)]
    pub fn build(self, default: W) -> T {
        self.step.or_placeholder(default)
    }

    /// Whether the wire value of `value` passes `test`.
    #[inline(always)]
    pub fn matches(self, value: &T, test: impl FnOnce(&W) -> bool) -> bool {
        (self.step.to_wire)(value).is_ok_and(|wire| test(&wire))
    }

    /// Decodes the newtype's value.
    #[inline(always)]
    pub fn decode_newtype<'de>(
        self,
        reader: &mut Reader<'de>,
        decode: impl FnOnce(&mut Reader<'de>) -> Result<W, DecodeError>,
    ) -> Result<T, DecodeError> {
        if !self.has_usable_default() {
            return Err(reader.error(DecodeErrorKind::Other(UNUSABLE)));
        }
        let offset = reader.offset();
        let wire = decode(reader)?;
        self.convert(wire, reader, offset)
    }

    /// Encodes the newtype's value.
    #[inline(always)]
    pub fn encode_newtype(
        self,
        value: &T,
        writer: &mut Writer,
        encode: Encode<W>,
    ) -> Result<(), EncodeError> {
        if !self.has_usable_default() {
            return Err(EncodeError::new(EncodeErrorKind::Other(UNUSABLE)));
        }
        match writer.guarded(|_| (self.step.to_wire)(value)) {
            Ok(wire) => encode(&wire, writer),
            Err(reason) => Err(EncodeError::new(EncodeErrorKind::Conversion(reason))),
        }
    }

    #[inline(always)]
    fn has_usable_default(&self) -> bool {
        self.step.codec.is_some() || self.accepts_default()
    }
}
