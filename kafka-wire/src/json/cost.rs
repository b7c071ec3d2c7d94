//! Estimates the heap memory of a `serde_json::Value` before it is built.

use alloc::string::String;

use serde_json::Value as Json;

use crate::codec::by_schema::Scalar;
use crate::schema::{FieldSchema, StructSchema};

/// The estimated size in bytes of a `BTreeMap` node, which holds up to eleven keys.
const NODE: usize = 12 * (size_of::<String>() + size_of::<Json>()) + 64;

/// The memory of an object with the struct's inline fields, excluding their values.
pub(super) fn object(schema: &StructSchema, version: i16) -> usize {
    let fields = schema.fields.iter().filter(|field| field.is_positional(version));
    let (keys, names) = fields
        .fold((0usize, 0), |(keys, names), field| (keys + 1, names + field.schema_name.len()));
    nodes(keys) * NODE + names
}

/// The maximum number of `BTreeMap` nodes needed for `keys` keys. Nodes may be only half full.
fn nodes(keys: usize) -> usize {
    if keys <= 11 { keys.min(1) } else { keys.div_ceil(5) }
}

/// The worst-case memory cost of adding a tagged field to a JSON object: its key and a new map
/// node.
pub(super) fn tagged_field(field: &FieldSchema) -> usize {
    NODE + field.schema_name.len()
}

pub(super) fn array(count: usize) -> usize {
    count.saturating_mul(size_of::<Json>())
}

pub(super) fn scalar(scalar: Scalar<'_>) -> usize {
    match scalar {
        Scalar::Uuid(_) => 22,
        Scalar::Text(text) => text.len(),
        // The base64 text exists twice while the serializer copies it.
        Scalar::Bytes(bytes) => bytes.len().div_ceil(3).saturating_mul(2 * 4),
        Scalar::Float(value) if !value.is_finite() => "-Infinity".len(),
        Scalar::Null | Scalar::Bool(_) | Scalar::Int(_) | Scalar::Float(_) => 0,
    }
}
