//! What only a conversion with an adapter has: a placeholder, and the codec of a newtype.

use alloc::vec::Vec;
use core::sync::atomic::AtomicUsize;

use super::Conversion;
use super::steps::{Step, With};
use crate::codec::unusable_default::UNUSABLE;
use crate::codec::{Reader, WireLayout, Writer, verdict, wire_default};
use crate::error::{DecodeError, DecodeErrorKind, EncodeError, EncodeErrorKind};
use crate::schema::FieldType;

impl<W, T> Conversion<W, With<W, T>> {
    /// Same as [`absent`](Self::absent), for a field without an explicit default. `rejected`
    /// remembers that the adapter needs its placeholder.
    #[inline(always)]
    pub fn absent_or_placeholder(self, rejected: &AtomicUsize) -> T {
        let adapter = &self.step.adapter;
        // LLVM folds the conversion of a constant number, but not the lookup.
        if const { !core::mem::needs_drop::<W>() } {
            return self.absent();
        }
        let key = (adapter.from_wire as usize).wrapping_add((self.default.make as usize) << 1);
        verdict::unless_failed(rejected, key, || (adapter.from_wire)((self.default.make)()).ok())
            .unwrap_or_else(adapter.placeholder)
    }

    /// Whether `value` has the bytes of `absent`, as a value of `ty`.
    pub fn encodes_like(self, value: &T, absent: T, ty: FieldType) -> bool {
        let to_wire = |value| (self.step.adapter.to_wire)(value).ok();
        !self.step.has_elements(value)
            && to_wire(value).zip(to_wire(&absent)).is_some_and(|(value, absent)| {
                wire_default::have_same_bytes(ty, self.step.encode, [&value, &absent])
            })
    }

    /// Encodes the adapter's placeholder if it rejects the default, or else the `wire` type's placeholder.
    #[must_use]
    pub fn encoded_placeholder(
        self,
        wire: WireLayout,
        version: i16,
        flexible: bool,
    ) -> Option<Vec<u8>> {
        if self.accepts_default() {
            return wire.declared.placeholder.0?(version, flexible);
        }
        let With { adapter, encode, .. } = self.step;
        let placeholder = (adapter.to_wire)(&(adapter.placeholder)()).ok()?;
        wire_default::encoded(version, flexible, |writer| encode(&placeholder, writer))
    }

    /// Whether the adapter accepts `wire`.
    #[inline(always)]
    pub fn accepts(self, wire: W) -> bool {
        (self.step.adapter.from_wire)(wire).is_ok()
    }

    /// Converts the default of a field that holds the newtype.
    #[inline(always)]
    pub fn build(self, default: W) -> T {
        self.step.or_placeholder(default)
    }

    /// Whether the wire value of `value` passes `test`.
    #[inline(always)]
    pub fn matches(self, value: &T, test: impl FnOnce(&W) -> bool) -> bool {
        !self.step.has_elements(value)
            && (self.step.adapter.to_wire)(value).is_ok_and(|wire| test(&wire))
    }

    /// Decodes the newtype's value. Fails unless the newtype's own default `is_usable`.
    #[inline(always)]
    pub fn decode_newtype<'de>(
        self,
        is_usable: bool,
        reader: &mut Reader<'de>,
        decode: impl FnOnce(&mut Reader<'de>) -> Result<W, DecodeError>,
    ) -> Result<T, DecodeError> {
        if !is_usable {
            return Err(reader.error(DecodeErrorKind::Other(UNUSABLE)));
        }
        let offset = reader.offset();
        let wire = decode(reader)?;
        self.convert(wire, reader, offset)
    }

    /// Encodes the newtype's value. Fails unless the newtype's own default `is_usable`.
    #[inline(always)]
    pub fn encode_newtype(
        self,
        is_usable: bool,
        value: &T,
        writer: &mut Writer,
    ) -> Result<(), EncodeError> {
        if !is_usable {
            return Err(EncodeError::new(EncodeErrorKind::Other(UNUSABLE)));
        }
        if self.step.has_elements(value) {
            return self.step.write_elements(value, writer);
        }
        let wire = writer.guarded(|_| (self.step.adapter.to_wire)(value));
        (self.step.encode)(&wire.map_err(EncodeError::rejected)?, writer)
    }
}
