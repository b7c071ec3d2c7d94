//! Estimates the memory usage of a JSON value before building it.

use alloc::string::String;

use serde_json::Value as Json;

use super::UnknownTaggedField;
use crate::inspect::{Content, Made};
use crate::schema::{FieldSchema, FieldType};

/// The estimated size in bytes of a `BTreeMap` node, which holds up to eleven keys.
const NODE: usize = 12 * (size_of::<String>() + size_of::<Json>()) + 64;

/// Estimates the heap memory that a decoded value needs once converted to JSON. The estimate
/// excludes the inline size of the [`Json`] value.
pub(super) fn cost(made: Made<'_>) -> usize {
    match made {
        Made::Struct(schema, version) => {
            let fields = schema.fields.iter().filter(|field| field.is_positional(version));
            let (keys, names) = fields.fold((0usize, 0), |(keys, names), field| {
                (keys + 1, names + field.schema_name.len())
            });
            nodes(keys) * NODE + names
        }
        Made::TaggedField(field) => tagged_field(field),
        Made::Array(count) => count.saturating_mul(size_of::<Json>()),
        Made::Scalar(FieldType::Uuid, _) => 22,
        Made::Scalar(_, Content::Text(text)) => text.len(),
        Made::Scalar(_, Content::Bytes(bytes)) => bytes.len().div_ceil(3).saturating_mul(4),
        Made::Scalar(_, Content::Float(value)) if !value.is_finite() => "-Infinity".len(),
        Made::Scalar(..) => 0,
        // Allow for the `Vec` doubling its capacity.
        Made::UnknownTag(path) => 4 * size_of::<UnknownTaggedField>() + path,
    }
}

/// The maximum number of `BTreeMap` nodes needed for `keys` keys. Nodes may be only half full.
fn nodes(keys: usize) -> usize {
    if keys <= 11 { keys.min(1) } else { keys.div_ceil(5) }
}

/// The worst-case memory cost of adding a tagged field to a JSON object: its key and a new map
/// node.
fn tagged_field(field: &FieldSchema) -> usize {
    NODE + field.schema_name.len()
}
