//! Reads top-level and nested structs.

use super::{FieldReader, Null};
use crate::codec::{Codec, MethodsOf, Reader, struct_of};
use crate::error::DecodeError;
use crate::schema::StructSchema;

/// A dyn-compatible way to read a struct, so that the message entry points are compiled only once.
pub(in crate::codec) trait ReadFields<'de> {
    fn read_fields(&mut self, fields: &mut FieldReader<'de>);
}

impl<'de, T: Codec<'de>> ReadFields<'de> for T {
    fn read_fields(&mut self, fields: &mut FieldReader<'de>) {
        T::READ_FIELDS(self, fields);
    }
}

/// Reads a top-level struct.
#[inline(always)]
pub(in crate::codec) fn read_root<'de>(
    schema: &'static StructSchema,
    value: &mut dyn ReadFields<'de>,
    reader: &mut Reader<'de>,
) -> Result<(), DecodeError> {
    let mut fields = FieldReader::new(reader.clone());
    value.read_fields(&mut fields);
    reader.restore(fields.finish(schema)?);
    Ok(())
}

/// Implements [`Codec::decode`] for a struct by reading it field by field.
#[inline]
pub(in crate::codec) fn walk<'de, T: Codec<'de>>(
    reader: &mut Reader<'de>,
) -> Result<T, DecodeError> {
    let mut value = T::default();
    read_root(const { struct_of::<T>() }, &mut value, reader)?;
    Ok(value)
}

/// Reads field `index` as a nested struct.
#[inline(always)]
pub(in crate::codec) fn read_struct<'de, T: Codec<'de>>(
    value: &mut T,
    fields: &mut FieldReader<'de>,
    index: u16,
) {
    if fields.error.is_some() {
        return;
    }
    T::READ_FIELDS(value, fields);
    if fields.error.is_some() {
        fields.fail_in_struct(const { struct_of::<T>() }, index);
    }
}

/// Same as [`read_struct`], for an `Option`.
#[inline(always)]
pub(in crate::codec) fn read_nullable_struct<'de, T: Codec<'de>>(
    place: &mut Option<T>,
    fields: &mut FieldReader<'de>,
    index: u16,
    null: Null,
) {
    match fields.reader.is_present(null) {
        Ok(true) => read_struct(place.insert(T::default()), fields, index),
        Ok(false) => *place = None,
        Err(error) => fields.fail(error, index),
    }
}
