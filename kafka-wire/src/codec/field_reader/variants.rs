//! Reads an enum with data: a tag section with at most one field.

use super::{FieldReader, NO_FIELD, Null};
#[cfg(feature = "inspect")]
use crate::codec::Known;
use crate::codec::{Codec, Reader};
use crate::error::{DecodeError, Rejection};
use crate::schema::{FieldSchema, FieldType, Marks, StructSchema};
use crate::tagged::TaggedFields;

#[doc(hidden)]
impl StructSchema {
    /// Reads the non-empty tag section of this enum. For a known variant, calls `read` with its index
    /// and a cursor at its fields. Returns an unknown variant if the enum has a fallback.
    #[inline(never)]
    pub fn read_variant<'de>(
        &'static self,
        fields: &mut FieldReader<'de>,
        read: &mut dyn FnMut(u16, &mut FieldReader<'de>),
    ) -> Option<TaggedFields> {
        let offset = fields.reader.offset();
        let mut unknown = TaggedFields::new();
        let mut known = None;
        fields.inlined_section(self, Some(&mut unknown), |index, fields| {
            let Some(variant) = self.fields.get(usize::from(index)) else { return };
            match (is_present(variant, &mut fields.reader), known.zip(variant.tag)) {
                (Err(error), _) => fields.fail(error, index),
                // A writer may send a tagged field that has its default.
                (Ok(false), _) => {}
                (Ok(true), Some(tags)) => fields.fail(several(tags, offset), NO_FIELD),
                (Ok(true), None) => {
                    known = variant.tag;
                    read(index, fields);
                    if fields.has_failed() {
                        fields.fail_in_struct(self.payload(index.into()), index);
                    }
                }
            }
        });

        let (first, _) = unknown.iter().next()?;
        let error = match known.or_else(|| unknown.iter().nth(1).map(|(tag, _)| tag)) {
            Some(other) => several((first.min(other), first.max(other)), offset),
            None if self.marks.has(Marks::FALLBACK) => return Some(unknown),
            None => unknown_variant(first, offset),
        };
        fields.fail(error, NO_FIELD);
        None
    }
}

#[cfg(feature = "inspect")]
impl StructSchema {
    /// Rejects the variants that [`read_variant`](Self::read_variant) rejects. `reader` is at the
    /// tag section of this enum, which must be well-formed.
    pub(crate) fn check_variant(&'static self, mut reader: Reader<'_>) -> Result<(), DecodeError> {
        if !reader.is_flexible() {
            return Ok(());
        }
        let offset = reader.offset();
        let mut tags = reader.tags()?;
        let (mut first, mut is_known) = (None, true);
        while let Some(tag) = reader.next_tag(&mut tags, self)? {
            match tag.known {
                Known::Field(_, variant) if !is_present(variant, &mut reader.part(tag.value))? => {
                    continue;
                }
                known => is_known = matches!(known, Known::Field(..)),
            }
            if let Some(first) = first.replace(tag.tag) {
                return Err(several((first, tag.tag), offset));
            }
        }
        match first.filter(|_| !is_known && !self.marks.has(Marks::FALLBACK)) {
            Some(tag) => Err(unknown_variant(tag, offset)),
            None => Ok(()),
        }
    }
}

/// Reads whether a variant's tag holds that variant, and not `false` or null.
#[inline]
fn is_present(variant: &FieldSchema, reader: &mut Reader<'_>) -> Result<bool, DecodeError> {
    match variant.ty {
        FieldType::Struct(_) => reader.is_present(Null::Tagged),
        _ => bool::decode(reader),
    }
}

#[cold]
fn unknown_variant(tag: u32, offset: usize) -> DecodeError {
    DecodeError::rejected(Rejection::because("unknown variant", &format_args!("tag {tag}")), offset)
}

#[cold]
fn several((first, second): (u32, u32), offset: usize) -> DecodeError {
    let tags = format_args!("tags {first} and {second}");
    DecodeError::rejected(Rejection::because("more than one variant", &tags), offset)
}
