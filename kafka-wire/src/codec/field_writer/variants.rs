//! Writes an enum with data: a tag section with at most one field.

use super::FieldWriter;
use crate::codec::field_reader::NO_FIELD;
use crate::error::{EncodeError, Rejection};
use crate::schema::StructSchema;
use crate::tagged::TaggedFields;

#[doc(hidden)]
impl StructSchema {
    /// Writes variant `index` of this enum, or fails unless it `is_in_version`. `write` writes the
    /// variant's fields.
    #[inline(always)]
    pub fn write_variant(
        &'static self,
        index: u16,
        tag: u32,
        is_in_version: bool,
        fields: &mut FieldWriter,
        write: impl FnOnce(&mut FieldWriter),
    ) {
        // An earlier error must not get this variant's path.
        if fields.failed.is_some() {
            return;
        }
        let Some(mut section) = fields.begin_tags(self, None).filter(|_| is_in_version) else {
            return fields.fail_absent(index);
        };
        let size = fields.begin_tag(&mut section, tag);
        // The value `true` of a unit variant, or the marker of a struct that is not null.
        fields.put_byte(1);
        write(fields);
        if fields.failed.is_some() {
            return fields.fail_in_struct(self.payload(index.into()), index);
        }
        fields.end_tag(size, index);
        fields.end_tags(section);
    }

    /// Writes the variant that the fallback of this enum has kept.
    #[cold]
    pub fn write_fallback(&'static self, kept: &TaggedFields, fields: &mut FieldWriter) {
        if kept.len() != 1 {
            let rejection = Rejection::from("the fallback must hold exactly one tagged field");
            return fields.fail(EncodeError::rejected(rejection), NO_FIELD);
        }
        if let Some(section) = fields.begin_tags(self, Some(kept)) {
            fields.end_tags(section);
        }
    }
}
