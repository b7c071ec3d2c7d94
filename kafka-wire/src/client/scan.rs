//! Finds individual values in an encoded message, using its schema.
//!
//! The scan runs for every partition of a request, so it is compiled separately for each visitor.

mod input;

use core::ops::ControlFlow;

pub(super) use input::{Input, signed};

use crate::schema::{FieldSchema, FieldType, MessageSchema, StructSchema};
use crate::version::ApiVersion;

/// A value found by a scan. Tagged fields are skipped.
pub(super) enum Found<'a> {
    /// The start of an element of an array.
    Element(&'static FieldSchema),
    /// A string or bytes, with its length; `None` for null.
    Length(&'static FieldSchema, Option<usize>),
    /// A fixed-width number or UUID.
    Fixed(&'static FieldSchema, &'a [u8]),
}

/// Scans the message in `input`, calling `visit(struct_schema, value)` for each value. Returns
/// `None` if `visit` breaks or the bytes are malformed.
pub(super) fn scan(
    schema: &'static MessageSchema,
    version: ApiVersion,
    input: Input<'_>,
    visit: impl FnMut(&'static StructSchema, Found<'_>) -> ControlFlow<()>,
) -> Option<()> {
    let flexible = schema.flexible.contains(version);
    Scan { input, version, flexible, visit }.fields(&schema.root)
}

struct Scan<'a, V> {
    input: Input<'a>,
    version: ApiVersion,
    flexible: bool,
    visit: V,
}

impl<V: FnMut(&'static StructSchema, Found<'_>) -> ControlFlow<()>> Scan<'_, V> {
    fn fields(&mut self, schema: &'static StructSchema) -> Option<()> {
        for field in schema.fields {
            if !field.is_positional(self.version) {
                continue;
            }
            match field.ty {
                FieldType::Array(element) => self.elements(schema, field, element)?,
                FieldType::Struct(_)
                    if field.is_nullable(self.version) && self.input.int(1)? < 0 => {}
                _ => self.value(schema, field, &field.ty)?,
            }
        }
        if self.flexible {
            for _ in 0..self.input.uvarint()? {
                let _tag = self.input.uvarint()?;
                let size = self.input.uvarint()?;
                self.input.skip(size)?;
            }
        }
        Some(())
    }

    fn elements(
        &mut self,
        owner: &'static StructSchema,
        field: &'static FieldSchema,
        element: &FieldType,
    ) -> Option<()> {
        for _ in 0..self.length(field, size_of::<i32>())?.unwrap_or(0) {
            (self.visit)(owner, Found::Element(field)).continue_value()?;
            self.value(owner, field, element)?;
        }
        Some(())
    }

    /// Scans a field of `owner`, or one of the field's elements.
    #[inline(always)]
    fn value(
        &mut self,
        owner: &'static StructSchema,
        field: &'static FieldSchema,
        ty: &FieldType,
    ) -> Option<()> {
        let found = match *ty {
            FieldType::Struct(schema) => return self.fields(schema),
            FieldType::Array(element) => return self.elements(owner, field, element),
            _ if ty.width() > 0 => Found::Fixed(field, self.input.take(ty.width())?),
            _ => {
                let is_string = matches!(ty, FieldType::String);
                let width = if is_string { size_of::<i16>() } else { size_of::<i32>() };
                let length = self.length(field, width)?;
                self.input.skip(length.unwrap_or(0))?;
                Found::Length(field, length)
            }
        };
        (self.visit)(owner, found).continue_value()
    }

    /// Reads a length prefix: a varint if compact, and otherwise `width` bytes. Returns
    /// `Some(None)` for null, and `None` if it is malformed.
    #[inline(always)]
    fn length(&mut self, field: &FieldSchema, width: usize) -> Option<Option<usize>> {
        let length = match field.is_compact(self.version, self.flexible) {
            true => self.input.uvarint()?.checked_sub(1),
            false => self.input.int(width)?.try_into().ok(),
        };
        (length.unwrap_or(0) <= self.input.remaining()).then_some(length)
    }
}
