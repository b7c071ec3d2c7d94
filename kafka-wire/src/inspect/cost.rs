//! Estimates the memory of dynamic values.

use super::value::Value;
use crate::codec::by_schema::Scalar;
use crate::schema::{DefaultValue, FieldSchema, FieldType, StructSchema};
use crate::tagged::TaggedFields;

/// Estimates the memory that a struct value uses, in bytes, excluding the [`Value`] that holds it.
/// A nested struct is counted even if it is nullable, because a Rust struct would store it inline.
pub(super) fn struct_value(schema: &StructSchema) -> usize {
    schema.fields.iter().map(|field| size_of::<Value>() + default_value(field)).sum()
}

fn default_value(field: &FieldSchema) -> usize {
    match (field.ty, field.default) {
        (FieldType::Struct(schema), _) => struct_value(schema),
        (_, DefaultValue::Text(text)) => text.len(),
        _ => 0,
    }
}

/// The memory that one array element of type `ty` uses.
pub(super) fn element(ty: &FieldType) -> usize {
    size_of::<Value>()
        + match ty {
            FieldType::Struct(schema) => struct_value(schema),
            _ => 0,
        }
}

/// The heap memory that a string or byte string uses; 0 for other scalars.
pub(super) fn scalar(scalar: Scalar<'_>) -> usize {
    match scalar {
        Scalar::Text(text) => text.len(),
        Scalar::Bytes(bytes) => bytes.len(),
        _ => 0,
    }
}

/// The memory overhead per unknown tagged field, excluding its value. Allows for the vector
/// doubling its capacity.
pub(super) const UNKNOWN_TAG: usize =
    4 * size_of::<(u32, bytes::Bytes)>() + size_of::<TaggedFields>();
