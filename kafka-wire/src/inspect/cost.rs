//! Estimates the memory of dynamic values.

use super::value::Value;
use crate::codec::by_schema::Scalar;
use crate::options::{DecodeOptions, Flags};
use crate::schema::{DefaultValue, FieldSchema, FieldType, MessageSchema, StructSchema};
use crate::tagged::TaggedFields;

impl DecodeOptions {
    /// The options for decoding `length` bytes into a tree, a dynamic value or JSON.
    pub(crate) fn by_schema(&self, schema: &MessageSchema, length: usize) -> Self {
        if !self.flags.has(Flags::DEFAULT_LIMIT) {
            return *self;
        }
        // An enum raises the limit of derived code eightfold. It can also be a single byte, whose
        // dynamic value has a slot of less than 3 * 16 bytes for each variant.
        let variants = if schema.is_built_in() { None } else { most_variants(&schema.root) };
        let factor = variants.map_or(6, |variants| 6 * 8 + 3 * variants);
        self.with_memory_limit(self.memory_limit(length).saturating_mul(factor))
    }
}

/// The number of variants of the largest enum in a struct; `None` if it has no enum.
fn most_variants(schema: &StructSchema) -> Option<usize> {
    let nested = schema.fields.iter().filter_map(|field| most_variants(field.ty.nested()?));
    nested.chain(schema.is_enum().then_some(schema.fields.len())).max()
}

/// Estimates the memory that a struct value uses, in bytes, excluding the [`Value`] that holds it.
/// A nested struct is counted even if it is nullable, because a Rust struct would store it inline.
/// An enum's variants are not, because at most one is present.
pub(super) fn struct_value(schema: &StructSchema) -> usize {
    if schema.is_enum() {
        return schema.fields.len() * size_of::<Value>();
    }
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
