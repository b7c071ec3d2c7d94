//! Reads an enum with data: a tag section with at most one field.

use super::{FieldReader, NO_FIELD, Null};
use crate::codec::Codec;
#[cfg(feature = "inspect")]
use crate::codec::Reader;
use crate::error::{DecodeError, Rejection};
use crate::schema::{FieldType, Marks, StructSchema};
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
            let is_present = match variant.ty {
                FieldType::Struct(_) => fields.reader.is_present(Null::Tagged),
                _ => bool::decode(&mut fields.reader),
            };
            match (is_present, known.zip(variant.tag)) {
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

    /// Checks the variant of this enum without decoding its fields. `reader` is at the tag section.
    #[cfg(feature = "inspect")]
    pub(crate) fn check_variant(&'static self, reader: Reader<'_>) -> Result<(), DecodeError> {
        let mut fields = FieldReader::new(reader);
        if fields.has_tagged_fields() {
            self.read_variant(&mut fields, &mut |_, fields| fields.reader.set_rest(&[]));
        }
        fields.finish(self).map(drop)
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
