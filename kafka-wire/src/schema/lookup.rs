//! Lookups in a struct's schema during decoding and encoding.

use super::{FieldSchema, FieldType, StructSchema};

impl StructSchema {
    /// Returns the field that declares `tag` in any version, together with the field's index. The
    /// search starts at index `first`, because tags usually follow field order.
    #[inline(always)]
    pub(crate) fn field_of_tag(
        &self,
        tag: u32,
        first: usize,
    ) -> Option<(u16, &'static FieldSchema)> {
        let has_tag = |(_, field): &(usize, &FieldSchema)| field.tag == Some(tag);
        let mut later = (first..).zip(self.fields.get(first..)?);
        let (index, field) =
            later.find(has_tag).or_else(|| (0..first).zip(self.fields).find(has_tag))?;
        Some((index.try_into().ok()?, field))
    }
}

/// The struct schema of `ty`, or an empty one if `ty` is not a struct.
pub(crate) const fn struct_of(ty: &FieldType) -> &'static StructSchema {
    match ty {
        FieldType::Struct(schema) => schema,
        _ => &StructSchema::EMPTY,
    }
}
