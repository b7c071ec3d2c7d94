//! Finds individual values in an encoded message, using its schema.
//!
//! The scan reads from a [`Buf`] to avoid copying a request's records.

use bytes::Buf;

use crate::codec::Codec;
use crate::frame::{SIZE_LENGTH, SendBuffer};
use crate::message::Request;
use crate::schema::{FieldSchema, FieldType, MessageSchema, StructSchema};
use crate::version::ApiVersion;

/// A value found by a scan. Tagged fields are skipped.
pub(super) enum Found {
    /// The start of an element of an array.
    Element(&'static FieldSchema),
    /// A string or bytes, with its length; `None` for null.
    Length(&'static FieldSchema, Option<usize>),
    /// A fixed-width number or UUID, with its bytes read as a big-endian unsigned integer.
    Fixed(&'static FieldSchema, u128),
}

/// Scans an encoded message, calling `found(struct_schema, value)` for each value. Returns `None`
/// if the bytes are malformed.
pub(super) fn scan(
    schema: &'static MessageSchema,
    version: ApiVersion,
    bytes: &mut dyn Buf,
    found: &mut dyn FnMut(&'static StructSchema, Found),
) -> Option<()> {
    let flexible = schema.flexible.contains(version);
    Scan { bytes, version, flexible, found }.fields(&schema.root)
}

/// Encodes `request` and [scans](scan) it. Returns `None` if it cannot be encoded in `version`.
pub(super) fn scan_request<'de, M: Request + Codec<'de>>(
    request: &M,
    version: ApiVersion,
    found: &mut dyn FnMut(&'static StructSchema, Found),
) -> Option<()> {
    let mut bytes = SendBuffer::new();
    bytes.put_frame(|writer| request.write(writer, version)).ok()?;
    bytes.advance(SIZE_LENGTH);
    scan(M::SCHEMA, version, &mut bytes, found)
}

struct Scan<'a> {
    bytes: &'a mut dyn Buf,
    version: ApiVersion,
    flexible: bool,
    found: &'a mut dyn FnMut(&'static StructSchema, Found),
}

impl Scan<'_> {
    fn fields(&mut self, schema: &'static StructSchema) -> Option<()> {
        for field in schema.fields {
            if field.is_positional(self.version) {
                self.value(schema, field, &field.ty)?;
            }
        }
        if self.flexible {
            for _ in 0..self.uvarint()? {
                let _tag = self.uvarint()?;
                let size = self.uvarint()?;
                self.skip(size)?;
            }
        }
        Some(())
    }

    /// Scans a field of `owner`, or one of the field's elements.
    fn value(
        &mut self,
        owner: &'static StructSchema,
        field: &'static FieldSchema,
        ty: &FieldType,
    ) -> Option<()> {
        match *ty {
            FieldType::Struct(schema) => {
                let is_element = matches!(field.ty, FieldType::Array(_));
                let has_marker = !is_element && field.is_nullable(self.version);
                if !has_marker || self.bytes.try_get_i8().ok()? >= 0 {
                    self.fields(schema)?;
                }
            }
            FieldType::Array(element) => {
                for _ in 0..self.length(field, size_of::<i32>())?.unwrap_or(0) {
                    (self.found)(owner, Found::Element(field));
                    self.value(owner, field, element)?;
                }
            }
            _ if ty.width() > 0 => {
                let mut bytes = [0; size_of::<u128>()];
                let start = bytes.len().checked_sub(ty.width())?;
                self.bytes.try_copy_to_slice(bytes.get_mut(start..)?).ok()?;
                (self.found)(owner, Found::Fixed(field, u128::from_be_bytes(bytes)));
            }
            _ => {
                let is_string = matches!(ty, FieldType::String);
                let width = if is_string { size_of::<i16>() } else { size_of::<i32>() };
                let length = self.length(field, width)?;
                self.skip(length.unwrap_or(0))?;
                (self.found)(owner, Found::Length(field, length));
            }
        }
        Some(())
    }

    /// Reads a length prefix: a varint if compact, and otherwise `width` bytes. Returns
    /// `Some(None)` for null, and `None` if it is malformed.
    fn length(&mut self, field: &FieldSchema, width: usize) -> Option<Option<usize>> {
        let length = match field.is_compact(self.version, self.flexible) {
            true => self.uvarint()?.checked_sub(1),
            false => self.bytes.try_get_int(width).ok()?.try_into().ok(),
        };
        (length.unwrap_or(0) <= self.bytes.remaining()).then_some(length)
    }

    fn uvarint(&mut self) -> Option<usize> {
        let mut value = 0;
        for shift in (0..u32::BITS).step_by(7) {
            let byte = self.bytes.try_get_u8().ok()?;
            value |= usize::from(byte & 0x7f) << shift;
            if byte < 0x80 {
                return Some(value);
            }
        }
        None
    }

    fn skip(&mut self, length: usize) -> Option<()> {
        (length <= self.bytes.remaining()).then(|| self.bytes.advance(length))
    }
}
