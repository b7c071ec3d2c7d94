//! Reads a struct's tagged fields.

use super::{FieldReader, NO_FIELD};
use crate::codec::reader::Known;
use crate::codec::{Codec, MethodsOf, Reader, Struct, struct_of};
use crate::error::DecodeError;
use crate::schema::StructSchema;
use crate::tagged::TaggedFields;

impl<'de> FieldReader<'de> {
    /// Reads the tag section of a struct that declares tagged fields. Non-flexible versions have no
    /// tag section.
    #[inline(always)]
    pub fn tagged_fields<T: Struct<'de>>(&mut self, value: &mut T) {
        if self.has_tagged_fields() {
            value.read_tags(self);
        }
    }

    /// Whether a non-empty tag section follows. If the section is empty, this consumes it.
    #[inline(always)]
    pub(in crate::codec) fn has_tagged_fields(&mut self) -> bool {
        self.reader.is_flexible() && !self.reader.no_tagged_fields()
    }

    /// Reads a non-empty tag section, calling `read` with the index of each field that `schema`
    /// declares. Unknown fields are stored in `unknown`, or skipped if it is `None`.
    #[inline(never)]
    pub(in crate::codec) fn section(
        &mut self,
        schema: &'static StructSchema,
        unknown: Option<&mut TaggedFields>,
        read: &mut dyn FnMut(u16, &mut Self),
    ) {
        self.inlined_section(schema, unknown, read);
    }

    /// Same as [`section`](Self::section), without a dynamic call per field.
    #[inline(always)]
    pub(super) fn inlined_section(
        &mut self,
        schema: &'static StructSchema,
        unknown: Option<&mut TaggedFields>,
        read: impl FnMut(u16, &mut Self),
    ) {
        if self.error.is_none()
            && let Err(error) = self.read_section(schema, unknown, read)
        {
            self.fail(error, NO_FIELD);
        }
    }

    #[inline(always)]
    fn read_section(
        &mut self,
        schema: &'static StructSchema,
        mut unknown: Option<&mut TaggedFields>,
        mut read: impl FnMut(u16, &mut Self),
    ) -> Result<(), DecodeError> {
        let mut tags = self.reader.tags()?;
        while let Some(tag) = self.reader.next_tag(&mut tags, schema)? {
            match tag.known {
                Known::Field(index, _) => {
                    let outer = self.reader.enter(tag.value);
                    read(index, self);
                    if self.error.is_some() {
                        return Ok(());
                    }
                    if let Err(error) = self.reader.leave(outer) {
                        self.fail(error, index);
                        return Ok(());
                    }
                }
                Known::Misplaced(offset) => return Err(tag.misplaced(offset)),
                Known::Unknown => {
                    if let Some(kept) = unknown.as_deref_mut() {
                        self.reader.keep_tagged_field(kept, tag.tag, tag.value)?;
                    }
                }
            }
        }
        Ok(())
    }

    /// Reads the non-empty tag section of a struct that declares no tagged fields. Not inlined, so
    /// that reading an empty section needs no stack frame.
    #[cold]
    #[inline(never)]
    pub(in crate::codec) fn unknown_section(&mut self, kept: Option<&mut TaggedFields>) {
        if let Err(error) = self.reader.read_unknown_tagged_fields(kept) {
            self.fail(error, NO_FIELD);
        }
    }
}

impl<'de> Reader<'de> {
    /// Reads a non-empty tag section into `value`. Straight-line code calls this for structs
    /// that declare tagged fields.
    #[doc(hidden)]
    #[inline(always)]
    pub fn tagged_fields<T: Struct<'de>>(&mut self, value: T) -> Result<T, DecodeError> {
        let (value, rest) = read_tags(value, self.clone())?;
        self.restore(&rest);
        Ok(value)
    }

    /// Same as [`tagged_fields`](Self::tagged_fields), for an array element that is already in place.
    #[inline(always)]
    pub(in crate::codec) fn tagged_fields_of<T: Codec<'de>>(
        &mut self,
        element: &mut T,
    ) -> Result<(), DecodeError> {
        self.with_copy(|reader| read_tags_in_place(element, reader))
    }
}

#[cold]
#[inline(never)]
fn read_tags_in_place<'de, T: Codec<'de>>(
    value: &mut T,
    reader: &mut Reader<'de>,
) -> Result<(), DecodeError> {
    let mut fields = FieldReader::new(reader.clone());
    T::READ_TAGS(value, &mut fields);
    reader.restore(fields.finish(const { struct_of::<T>() })?);
    Ok(())
}

/// Reads a tag section into `value`. Takes and returns the reader by value, so that the caller's
/// reader can stay in registers.
#[cold]
#[inline(never)]
fn read_tags<'de, T: Struct<'de>>(
    mut value: T,
    reader: Reader<'de>,
) -> Result<(T, Reader<'de>), DecodeError> {
    let mut fields = FieldReader::new(reader);
    value.read_tags(&mut fields);
    let reader = fields.finish(const { struct_of::<T>() })?;
    Ok((value, reader.clone()))
}
