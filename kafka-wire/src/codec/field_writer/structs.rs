//! Writes structs and arrays of structs.

#![allow(clippy::ptr_arg, reason = "the signatures are those of `Methods`")]

use alloc::vec::Vec;

use super::FieldWriter;
use crate::codec::field_reader::{NO_FIELD, Null};
use crate::codec::{Codec, Field, MethodsOf, Writer, struct_of};
use crate::error::EncodeError;
use crate::schema::StructSchema;

/// A dyn-compatible way to write a struct, so that the message entry points are compiled only once.
/// `'de` is needed only to select the `Codec<'de>` impl.
pub(crate) trait WriteFields<'de> {
    fn write_fields(&self, fields: &mut FieldWriter);
}

impl<'de, T: Codec<'de>> WriteFields<'de> for T {
    fn write_fields(&self, fields: &mut FieldWriter) {
        T::WRITE_FIELDS(self, fields);
    }
}

/// Implements [`Codec::encode`] for a struct by writing it field by field.
#[inline(always)]
pub(in crate::codec) fn walk<'de, T: Codec<'de>>(
    value: &T,
    writer: &mut Writer,
) -> Result<(), EncodeError> {
    write_root(const { struct_of::<T>() }, value, writer)
}

/// Writes a top-level struct.
#[inline(never)]
pub(in crate::codec) fn write_root(
    schema: &'static StructSchema,
    value: &dyn WriteFields<'_>,
    writer: &mut Writer,
) -> Result<(), EncodeError> {
    let mut fields = FieldWriter::new(writer.take());
    fields.guarded(|fields| value.write_fields(fields));
    let (rest, result) = fields.finish(schema);
    writer.restore(rest);
    result
}

/// Writes field `index` as a nested struct.
#[inline(always)]
pub(in crate::codec) fn write_struct<'de, T: Codec<'de>>(
    value: &T,
    fields: &mut FieldWriter,
    index: u16,
) {
    if fields.failed.is_some() {
        return;
    }
    T::WRITE_FIELDS(value, fields);
    if fields.failed.is_some() {
        fields.fail_in_struct(const { struct_of::<T>() }, index);
    }
}

/// Same as [`write_struct`], for an `Option`.
#[inline(always)]
pub(in crate::codec) fn write_nullable_struct<'de, T: Codec<'de>>(
    value: &Option<T>,
    fields: &mut FieldWriter,
    index: u16,
    null: Null,
) {
    match (value, null) {
        (Some(value), Null::Never) => value.write(fields, index),
        (Some(value), _) => {
            fields.put_byte(1);
            value.write(fields, index);
        }
        (None, Null::Here) => fields.put_byte(0xff),
        (None, Null::Tagged) => fields.put_byte(0),
        (None, Null::Never) => fields.fail_null(index),
    }
}

/// Writes field `index` as an array of structs.
#[inline(always)]
pub(in crate::codec) fn write_array<'de, T: Codec<'de>>(
    elements: &Vec<T>,
    fields: &mut FieldWriter,
    index: u16,
) {
    fields.put_count(elements.len(), index);
    if !elements.is_empty() {
        write_elements(elements, fields, index);
    }
}

/// Writes field `index` as a nullable array of structs or variable-width values.
#[inline(always)]
pub(in crate::codec) fn write_nullable_array<'de, T: Codec<'de>>(
    value: &Option<Vec<T>>,
    fields: &mut FieldWriter,
    index: u16,
    null: Null,
) {
    match value {
        Some(elements) => elements.write(fields, index),
        None if null == Null::Never => fields.fail_null(index),
        None if fields.writer.put_null_in_room(false) => {}
        None if fields.writer.is_flexible() => fields.put_byte(0),
        None => fields.put_any(&[0xff; 4]),
    }
}

#[inline(always)]
fn write_elements<'de, T: Codec<'de>>(elements: &[T], fields: &mut FieldWriter, index: u16) {
    if fields.failed.is_some() {
        return;
    }
    let mut rest = elements;
    while let [element, others @ ..] = rest {
        T::WRITE_FIELDS(element, fields);
        if fields.failed.is_some() {
            let at = elements.len() - rest.len();
            return fields.fail_in_element(const { struct_of::<T>() }, at, index);
        }
        rest = others;
    }
}

/// Writes structs, for a caller with a `Writer` instead of a `FieldWriter`.
#[inline(never)]
pub(in crate::codec) fn write_walked_elements<'de, T: Codec<'de>>(
    elements: &[T],
    writer: &mut Writer,
) -> Result<(), EncodeError> {
    let mut fields = FieldWriter::new(writer.take());
    fields.guarded(|fields| write_elements(elements, fields, NO_FIELD));
    writer.restore(fields.writer);
    match fields.failed {
        None => Ok(()),
        Some((error, _)) => Err(error),
    }
}

/// Writes an array of structs that `write` takes apart, such as the entries of a map.
#[inline(always)]
pub(crate) fn write_each<T>(
    elements: impl ExactSizeIterator<Item = T>,
    schema: &'static StructSchema,
    writer: &mut Writer,
    write: impl Fn(T, &mut FieldWriter),
) -> Result<(), EncodeError> {
    writer.put_length(elements.len())?;
    let mut fields = FieldWriter::new(writer.take());
    fields.guarded(|fields| {
        for (at, element) in elements.enumerate() {
            write(element, fields);
            if fields.failed.is_some() {
                return fields.fail_in_element(schema, at, NO_FIELD);
            }
        }
    });
    writer.restore(fields.writer);
    fields.failed.map_or(Ok(()), |(error, _)| Err(error))
}
