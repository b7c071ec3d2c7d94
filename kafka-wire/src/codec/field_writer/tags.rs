//! Writes a struct's tagged fields.

use super::FieldWriter;
use crate::codec::field_reader::NO_FIELD;
use crate::codec::{Codec, MethodsOf, Struct, Writer, struct_of};
use crate::error::{EncodeError, EncodeErrorKind};
use crate::schema::StructSchema;
use crate::tagged::TaggedFields;

/// A tag section that is being written.
#[derive(Debug)]
pub struct OpenSection<'a> {
    /// The position in the buffer after the byte reserved for the count.
    start: usize,
    count: usize,
    /// Unknown fields that are still to be written.
    unknown: &'a [(u32, bytes::Bytes)],
}

impl FieldWriter {
    /// Writes the tag section of a struct that declares tagged fields. Non-flexible versions have
    /// no tag section.
    #[inline(always)]
    pub fn tagged_fields<'de, T: Struct<'de>>(&mut self, value: &T) {
        match value.has_tagged_fields() {
            true => value.write_tags(self),
            false => self.no_tagged_fields(),
        }
    }

    /// Begins a struct's tag section. Returns `None` if the version is not flexible.
    #[inline(always)]
    pub(crate) fn begin_tags<'a>(
        &mut self,
        schema: &'static StructSchema,
        unknown: Option<&'a TaggedFields>,
    ) -> Option<OpenSection<'a>> {
        if let Some(unknown) = unknown
            && !unknown.is_empty()
        {
            self.check_unknown(schema, unknown);
        }
        if !self.writer.is_flexible() {
            return None;
        }
        let unknown = unknown.map_or(&[][..], TaggedFields::as_slice);
        self.put_byte(0);
        Some(OpenSection { start: self.writer.encoded(), count: 0, unknown })
    }

    /// Checks that the `unknown` tagged fields can be written: the version must be flexible, and no
    /// unknown tag may collide with a known tag. Stores the error instead of returning it, so that
    /// callers need no stack frame.
    #[cold]
    #[inline(never)]
    fn check_unknown(&mut self, schema: &'static StructSchema, unknown: &TaggedFields) {
        if let Err(error) = self.are_unknown(schema, unknown) {
            self.fail(error, NO_FIELD);
        }
    }

    fn are_unknown(
        &self,
        schema: &'static StructSchema,
        unknown: &TaggedFields,
    ) -> Result<(), EncodeError> {
        if !self.writer.is_flexible() {
            return self.writer.reject_tagged_fields(unknown);
        }
        let version = self.version();
        for (tag, _) in unknown.iter() {
            let known = schema.field_of_tag(tag, 0);
            if known.is_some_and(|(_, field)| field.is_tagged(version)) {
                return Err(EncodeError::in_tag(EncodeErrorKind::TagTaken { tag }, tag));
            }
        }
        Ok(())
    }

    /// Fast path that writes a fixed-width tagged field with a single capacity check. Returns
    /// `false` if the caller must use the slow path.
    #[inline(always)]
    pub(crate) fn put_tagged_number<'de, T: Codec<'de>>(
        &mut self,
        section: &mut OpenSection<'_>,
        tag: u32,
        value: &T,
    ) -> bool {
        let [low, ..] = tag.to_le_bytes();
        let [size, ..] = T::WIDTH.to_le_bytes();
        let is_put = tag < 0x80
            && section.unknown.is_empty()
            && self.writer.put_block(2 + T::WIDTH, |block| {
                block.put_array([low, size]);
                T::TO_BLOCK(value, block);
            });
        if is_put {
            section.count += 1;
        }
        is_put
    }

    /// Begins a tagged field. Its value is whatever is written until [`end_tag`](Self::end_tag).
    #[inline(always)]
    pub(crate) fn begin_tag(&mut self, section: &mut OpenSection<'_>, tag: u32) -> (usize, usize) {
        if !section.unknown.is_empty() {
            self.unknown_below(section, Some(tag));
        }
        section.count += 1;
        let [low, ..] = tag.to_le_bytes();
        // The tag, and a reserved byte for the size.
        if tag >= 0x80 || !self.writer.put_in_room(&[low, 0]) {
            self.begin_any_tag(tag);
        }
        self.writer.place()
    }

    #[cold]
    #[inline(never)]
    fn begin_any_tag(&mut self, tag: u32) {
        self.writer.put_uvarint(tag);
        self.writer.put_array([0]);
    }

    #[inline(always)]
    pub(crate) fn end_tag(&mut self, size: (usize, usize), index: u16) {
        if let Err(error) = self.writer.end_sized(size) {
            self.fail(error, index);
        }
    }

    /// Writes the unknown fields with tags below `tag`, or all remaining ones if it is `None`.
    #[cold]
    #[inline(never)]
    fn unknown_below(&mut self, section: &mut OpenSection<'_>, tag: Option<u32>) {
        while let Some(((other, value), rest)) = section.unknown.split_first()
            && tag.is_none_or(|tag| *other < tag)
        {
            section.count += 1;
            section.unknown = rest;
            if let Err(error) = self.writer.put_tagged_field(*other, value) {
                return self.fail(error, NO_FIELD);
            }
        }
    }

    /// Ends the tag section.
    #[inline(always)]
    pub(crate) fn end_tags(&mut self, mut section: OpenSection<'_>) {
        if !section.unknown.is_empty() {
            self.unknown_below(&mut section, None);
        }
        if let Err(error) = self.writer.end_counted(section.start, section.count) {
            self.fail(error, NO_FIELD);
        }
    }

    /// Writes the nonempty tag section of a struct without known tags.
    #[cold]
    #[inline(never)]
    pub(in crate::codec) fn unknown_section(&mut self, kept: &TaggedFields) {
        if let Err(error) = self.writer.unknown_tagged_fields(kept) {
            self.fail(error, NO_FIELD);
        }
    }

    /// Writes an empty tag section, if the version has one.
    #[inline(always)]
    pub(in crate::codec) fn no_tagged_fields(&mut self) {
        if self.writer.is_flexible() {
            self.put_byte(0);
        }
    }
}

impl Writer {
    /// Writes the tag section of `value`. Straight-line code calls this for structs that
    /// declare tagged fields.
    #[doc(hidden)]
    #[inline(always)]
    pub fn tagged_fields<'de, T: Struct<'de>>(&mut self, value: &T) -> Result<(), EncodeError> {
        if !value.has_tagged_fields() {
            self.no_tagged_fields();
            return Ok(());
        }
        let (rest, result) = write_tags(value, self.take());
        self.restore(rest);
        result
    }
}

/// Writes the tag section of `value`. Takes and returns the writer by value, so that the caller's
/// writer can stay in registers.
#[cold]
#[inline(never)]
fn write_tags<'de, T: Struct<'de>>(value: &T, writer: Writer) -> (Writer, Result<(), EncodeError>) {
    let mut fields = FieldWriter::new(writer);
    fields.guarded(|fields| value.write_tags(fields));
    fields.finish(const { struct_of::<T>() })
}
