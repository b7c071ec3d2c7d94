//! Computes minimum encoded sizes.

use super::{FieldSchema, FieldType, StructSchema};

/// The minimum encoded size of a struct in `version`, in bytes. `flexible` says whether that
/// version is flexible.
#[must_use]
pub(crate) const fn min_size(schema: &StructSchema, version: i16, flexible: bool) -> usize {
    // The byte for the number of tagged fields.
    let mut size = if flexible { 1 } else { 0 };
    let mut rest = schema.fields;
    while let [field, others @ ..] = rest {
        if field.is_positional(version) {
            size += field_size(field, version, flexible);
        }
        rest = others;
    }
    size
}

/// Returns `(size, is_exact)`. A struct's minimum encoded size depends on the version, and `size`
/// is an upper bound on that minimum. The bound covers the flexible versions if `flexible` is set,
/// and the non-flexible versions otherwise. `is_exact` means that the minimum equals `size` in all
/// covered versions.
///
/// For a struct that can encode to zero bytes, `size` is `u32::MAX`, which forces the slow path in
/// `Reader::nullable_count`.
#[must_use]
#[inline]
pub(crate) const fn largest_min_size(schema: &StructSchema, flexible: bool) -> (u32, bool) {
    // The byte for the number of tagged fields.
    let mut size = flexible as u32;
    let mut exact = true;
    let mut has_bytes = flexible;
    let mut rest = schema.fields;
    while let [field, others @ ..] = rest {
        rest = others;
        // A field that is always tagged does not add to the minimum size.
        if field.tag.is_some() && field.tagged_versions.min() <= field.versions.min() {
            continue;
        }
        let always =
            field.tag.is_none() && field.versions.min() == 0 && field.versions.is_open_ended();
        has_bytes |= always;
        #[allow(clippy::cast_possible_truncation, reason = "at most the width of a UUID")]
        let (of_field, is_constant) = match &field.ty {
            FieldType::Struct(schema) => {
                let (size, exact) = largest_min_size(schema, flexible);
                (size, exact && field.nullable_versions.is_empty())
            }
            ty => {
                let follows = field.flexible_versions.is_none();
                (ty.primitive().min_size(flexible && follows) as u32, follows)
            }
        };
        size = size.saturating_add(of_field);
        exact &= always && is_constant;
    }
    if has_bytes { (size, exact) } else { (u32::MAX, false) }
}

impl FieldType {
    /// The minimum encoded size of a non-null value, in bytes.
    #[must_use]
    pub(crate) const fn min_size(&self, version: i16, flexible: bool) -> usize {
        match self {
            Self::Struct(schema) => min_size(schema, version, flexible),
            other => other.primitive().min_size(flexible),
        }
    }
}

const fn field_size(field: &FieldSchema, version: i16, flexible: bool) -> usize {
    match &field.ty {
        FieldType::Struct(_) if field.is_nullable(version) => 1,
        FieldType::String | FieldType::Bytes => {
            field.ty.min_size(version, field.is_compact(version, flexible))
        }
        ty => ty.min_size(version, flexible),
    }
}
