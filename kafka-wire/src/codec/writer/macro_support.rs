//! Writer methods that generated code calls for adjacent fixed-width fields and tag sections.

use bytes::Bytes;

use super::Writer;
use super::cold::{put_any_uvarint, too_large};
use crate::codec::BlockMut;
use crate::error::{EncodeError, EncodeErrorKind, PathSegment};
use crate::schema::StructSchema;
use crate::tagged::TaggedFields;

#[doc(hidden)]
impl Writer {
    /// Encodes a field whose length encoding overrides the message's, such as the request header's
    /// client id. `compact` selects varint length prefixes. `schema` and `index` identify the
    /// field.
    #[inline(always)]
    pub fn in_own_lengths(
        &mut self,
        compact: bool,
        schema: &'static StructSchema,
        index: u16,
        encode: impl FnOnce(&mut Self) -> Result<(), EncodeError>,
    ) -> Result<(), EncodeError> {
        let version = self.version;
        self.flexible = compact;
        let result = encode(self);
        self.set_version(version, true);
        result.map_err(|error| error.in_field(schema, index))
    }

    /// Writes a block of adjacent fixed-width fields, `WIDTH` bytes in total. `fill` encodes the
    /// fields.
    #[inline(always)]
    pub fn block<const WIDTH: usize>(&mut self, fill: impl FnOnce(&mut BlockMut<'_>)) {
        // Reserve first, so that no field occupies a register while the buffer grows.
        self.reserve(WIDTH);
        let mut bytes = [0; WIDTH];
        fill(&mut BlockMut::new(&mut bytes));
        let is_put = self.put_in_room(&bytes);
        debug_assert!(is_put);
    }

    /// Skips field `index` of `schema`, which this version does not have. Fails if `is_default` is
    /// false, because the value would be lost.
    // With `&self`, rustc would prefer a method of this name in a user's trait with a blanket impl.
    #[inline(always)]
    pub fn absent(
        &mut self,
        is_default: bool,
        schema: &'static StructSchema,
        index: u16,
    ) -> Result<(), EncodeError> {
        match is_default {
            true => Ok(()),
            false => Err(EncodeError::not_in_version().in_field(schema, index)),
        }
    }

    /// Writes an empty tag section.
    #[inline(always)]
    pub(in crate::codec) fn no_tagged_fields(&mut self) {
        self.put_array([0]);
    }

    /// Writes the tag section of a struct without known tags, in a flexible version.
    #[inline(always)]
    pub(in crate::codec) fn unknown_tagged_fields(
        &mut self,
        fields: &TaggedFields,
    ) -> Result<(), EncodeError> {
        if fields.is_empty() {
            self.no_tagged_fields();
            return Ok(());
        }
        self.with_moved(|writer| put_unknown(writer, fields))
    }

    /// Writes a tag section with only unknown fields.
    fn put_unknown_tagged_fields(&mut self, fields: &TaggedFields) -> Result<(), EncodeError> {
        let Ok(count) = u32::try_from(fields.len()) else { return Err(too_large(fields.len())) };
        self.put_uvarint(count);
        for (tag, value) in fields.as_slice() {
            self.put_tagged_field(*tag, value)?;
        }
        Ok(())
    }

    /// Writes a tagged field: tag, size and value.
    pub(in crate::codec) fn put_tagged_field(
        &mut self,
        tag: u32,
        value: &Bytes,
    ) -> Result<(), EncodeError> {
        if tag > i32::MAX.cast_unsigned() {
            return Err(EncodeError::in_tag(EncodeErrorKind::TagTooLarge { tag }, tag));
        }
        let Ok(length) = i32::try_from(value.len()) else {
            return Err(too_large(value.len()).inside(PathSegment::UnknownTag(tag)));
        };
        // Out of line, because unknown tags are rare.
        put_any_uvarint(self, tag.into());
        put_any_uvarint(self, length.cast_unsigned().into());
        self.put_shared(value);
        Ok(())
    }

    /// Rejects unknown tagged fields in a version without tag sections.
    pub(in crate::codec) fn reject_tagged_fields(
        &self,
        unknown: &TaggedFields,
    ) -> Result<(), EncodeError> {
        match unknown.iter().next() {
            None => Ok(()),
            Some((tag, _)) => {
                Err(EncodeError::in_tag(EncodeErrorKind::TagsNotFlexible { tag }, tag))
            }
        }
    }
}

#[cold]
#[inline(never)]
fn put_unknown(writer: &mut Writer, fields: &TaggedFields) -> Result<(), EncodeError> {
    match writer.flexible {
        true => writer.put_unknown_tagged_fields(fields),
        false => writer.reject_tagged_fields(fields),
    }
}
