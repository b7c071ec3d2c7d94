//! Estimates the memory of values built from tree rows.

use super::node::Content;
use super::value::Value;
use crate::schema::{DefaultValue, FieldSchema, FieldType, StructSchema};
use crate::tagged::TaggedFields;

/// A function that estimates the extra memory, in bytes, needed to convert a value to another form,
/// such as JSON.
pub(crate) type Cost = fn(Made<'_>) -> usize;

/// The part of a decoded value whose memory cost is being estimated.
#[derive(Debug, Clone, Copy)]
#[cfg_attr(not(feature = "json"), allow(dead_code, reason = "only JSON is made of values"))]
pub(crate) enum Made<'a> {
    /// A struct, with its schema and the message version.
    Struct(&'static StructSchema, i16),
    /// An array with this many elements.
    Array(usize),
    /// A scalar, with its type and content.
    Scalar(FieldType, Content<'a>),
    /// A tagged field, without its value.
    TaggedField(&'static FieldSchema),
    /// An unknown tagged field, with the total length of the enclosing fields' names in bytes.
    UnknownTag(usize),
}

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
pub(super) fn scalar(content: Content<'_>) -> usize {
    match content {
        Content::Text(text) => text.len(),
        Content::Bytes(bytes) => bytes.len(),
        _ => 0,
    }
}

/// The memory overhead per unknown tagged field, excluding its value. Allows for the vector
/// doubling its capacity.
pub(super) const UNKNOWN_TAG: usize =
    4 * size_of::<(u32, bytes::Bytes)>() + size_of::<TaggedFields>();
