//! Lookups in a struct's schema during decoding and encoding.

use super::{FieldSchema, FieldType, StructSchema};

impl StructSchema {
    /// Looks up the field with this tag and its index, even if it is tagged only in some versions.
    /// Starts at field `first`, because tags are mostly in field order.
    #[inline(always)]
    pub(crate) fn field_of_tag(&self, tag: u32, first: u16) -> Option<(u16, &'static FieldSchema)> {
        let has_it = |field: &FieldSchema| field.tag == Some(tag);
        let (before, after) = self.fields.split_at_checked(first.into())?;
        let index = match after.iter().position(has_it) {
            Some(at) => before.len() + at,
            None => before.iter().position(has_it)?,
        };
        Some((index.try_into().ok()?, self.fields.get(index)?))
    }
}

/// The struct schema of `ty`, or an empty one if `ty` is not a struct.
pub(crate) const fn struct_of(ty: &FieldType) -> &'static StructSchema {
    match ty {
        FieldType::Struct(schema) => schema,
        _ => &StructSchema::EMPTY,
    }
}
