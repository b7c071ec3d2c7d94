//! Tag sections: the count, then a tag, a size and a value for each field (KIP-482).

use super::Reader;
use super::errors::too_many_tags;
use crate::error::{DecodeError, DecodeErrorKind, PathSegment};
use crate::schema::{FieldSchema, StructSchema};
use crate::tagged::TaggedFields;

/// Iteration state for reading a tag section.
#[derive(Debug)]
pub(crate) struct Tags {
    /// The number of fields that are still to be read.
    // With two `u32` fields, LLVM packs both into one register and unpacks them for each tag.
    left: usize,
    /// The lowest tag that can follow, because tags must ascend.
    lowest: u32,
    /// The index of the schema field at which the next tag lookup starts. It points just after the
    /// previous match, because tags are usually in the same order as the fields.
    next: usize,
}

/// A tagged field whose value has not been decoded yet.
#[derive(Debug)]
pub(crate) struct Tag<'de> {
    pub(crate) tag: u32,
    pub(crate) value: &'de [u8],
    pub(crate) known: Known,
}

/// The result of looking up a tag in a struct's schema for the current version.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Known {
    /// The field that has the tag, and its index.
    #[cfg_attr(
        not(any(feature = "inspect", feature = "gateway")),
        allow(dead_code, reason = "typed code needs only the index")
    )]
    Field(u16, &'static FieldSchema),
    /// No field declares the tag. With `keep_misplaced_tags`, this also covers tags that are
    /// declared only for other versions.
    Unknown,
    /// The schema defines the tag, but only for other versions. Holds the tag's byte offset, for
    /// the error message.
    Misplaced(usize),
}

impl<'de> Reader<'de> {
    /// Consumes an empty tag section. Returns `false` if the section is not empty.
    #[doc(hidden)]
    #[inline(always)]
    pub fn no_tagged_fields(&mut self) -> bool {
        match self.rest {
            [0, rest @ ..] => {
                self.rest = rest;
                true
            }
            _ => false,
        }
    }

    /// Begins a tag section: reads the number of its fields.
    #[inline(always)]
    pub(crate) fn tags(&mut self) -> Result<Tags, DecodeError> {
        let before = self.rest.len();
        match self.uvarint() {
            // Each tagged field takes at least two bytes.
            Ok(count) if count as usize <= self.rest.len() / 2 => Ok(Tags::new(count)),
            Ok(count) => Err(too_many_tags(count, self.rest.len(), self.end - before)),
            Err(error) => Err(error.inside(PathSegment::TaggedFields)),
        }
    }

    /// Reads the next tagged field and looks it up in `schema`. Returns `None` at the end of the
    /// section.
    #[inline(always)]
    pub(crate) fn next_tag(
        &mut self,
        tags: &mut Tags,
        schema: &'static StructSchema,
    ) -> Result<Option<Tag<'de>>, DecodeError> {
        if tags.left == 0 {
            return Ok(None);
        }
        tags.left -= 1;
        let offset = self.offset();
        let (tag, value) = self.tagged_field(tags.lowest)?;
        // Tags are at most `i32::MAX`.
        tags.lowest = tag + 1;
        let known = match schema.field_of_tag(tag, tags.next) {
            Some((index, field)) if field.is_tagged(self.version) => {
                tags.next = usize::from(index) + 1;
                Known::Field(index, field)
            }
            Some(_) if !self.keeps_misplaced_tags() => Known::Misplaced(offset),
            _ => Known::Unknown,
        };
        Ok(Some(Tag { tag, value, known }))
    }

    /// Reads a tag, which must be at least `lowest`, and its size and value.
    #[inline(always)]
    fn tagged_field(&mut self, lowest: u32) -> Result<(u32, &'de [u8]), DecodeError> {
        // Nearly every tag and size takes one byte.
        if let [tag @ ..0x80, size @ ..0x80, ref rest @ ..] = *self.rest
            && lowest <= tag.into()
            && let Some((value, rest)) = rest.split_at_checked(size.into())
        {
            self.rest = rest;
            return Ok((tag.into(), value));
        }
        self.any_tagged_field(lowest.checked_sub(1))
    }

    #[cold]
    #[inline(never)]
    fn any_tagged_field(&mut self, previous: Option<u32>) -> Result<(u32, &'de [u8]), DecodeError> {
        let tag = match self.tag(previous) {
            Ok(tag) => tag,
            Err(error) => return Err(error.inside(PathSegment::TaggedFields)),
        };
        match self.tagged_value() {
            Ok(value) => Ok((tag, value)),
            Err(error) => Err(error.inside(PathSegment::UnknownTag(tag))),
        }
    }

    #[inline(always)]
    fn tag(&mut self, previous: Option<u32>) -> Result<u32, DecodeError> {
        let before = self.offset();
        let tag = self.uvarint()?;
        if let Some(previous) = previous.filter(|&previous| tag <= previous) {
            return Err(DecodeError::new(DecodeErrorKind::TagOrder { tag, previous }, before));
        }
        if tag > i32::MAX.cast_unsigned() {
            return Err(DecodeError::new(DecodeErrorKind::TagTooLarge { tag }, before));
        }
        Ok(tag)
    }

    /// Reads a tagged field's size-prefixed value.
    #[inline(always)]
    fn tagged_value(&mut self) -> Result<&'de [u8], DecodeError> {
        let before = self.rest.len();
        let length = self.uvarint()? as usize;
        self.take_from(length, before)
    }

    /// Reads a tag section of a struct without known tags.
    #[cold]
    #[inline(never)]
    pub(crate) fn read_unknown_tagged_fields(
        &mut self,
        mut kept: Option<&mut TaggedFields>,
    ) -> Result<(), DecodeError> {
        let mut tags = self.tags()?;
        while let Some(Tag { tag, value, .. }) = self.next_tag(&mut tags, &StructSchema::EMPTY)? {
            if let Some(kept) = kept.as_deref_mut() {
                self.keep_tagged_field(kept, tag, value)?;
            }
        }
        Ok(())
    }

    /// Stores an unknown tagged field in `fields`, charging it against the memory limit.
    pub(crate) fn keep_tagged_field(
        &mut self,
        fields: &mut TaggedFields,
        tag: u32,
        value: &'de [u8],
    ) -> Result<(), DecodeError> {
        self.reserve(fields.growth())
            .and_then(|()| self.share(value))
            .map(|value| fields.push_last(tag, value))
            .map_err(|error| error.inside(PathSegment::UnknownTag(tag)))
    }
}

impl Tags {
    pub(crate) fn new(count: u32) -> Self {
        Self { left: count as usize, lowest: 0, next: 0 }
    }

    /// The number of fields that are still to be read.
    #[cfg(feature = "inspect")]
    pub(crate) fn left(&self) -> usize {
        self.left
    }
}

impl Tag<'_> {
    /// Builds the error for a tag that the schema declares only for other versions. `offset` is the
    /// tag's position in the input.
    #[cold]
    pub(crate) fn misplaced(&self, offset: usize) -> DecodeError {
        DecodeError::new(DecodeErrorKind::MisplacedTag { tag: self.tag }, offset)
            .inside(PathSegment::UnknownTag(self.tag))
    }
}
