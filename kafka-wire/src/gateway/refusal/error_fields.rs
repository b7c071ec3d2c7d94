//! Finds the structs and arrays of a response that have a place for an error.

use crate::roles::Role;
use crate::schema::{DefaultValue, FieldSchema, FieldType, Marks, StructSchema};

/// Whether response elements of type `element` can echo the entries of the request array
/// `request_field`.
///
/// For an array of structs, the two structs must have a field name in common. For an array of
/// scalars, `element` must have a field of that scalar type.
pub(super) fn can_echo(request_field: &FieldSchema, element: &FieldType, version: i16) -> bool {
    let (FieldType::Array(request_element), Some(element)) = (request_field.ty, element.nested())
    else {
        return false;
    };
    let repeated = element.fields.iter().filter(|field| field.is_positional(version));
    let mut repeated = repeated.filter(|field| !is_error(field));
    match request_element {
        FieldType::Struct(request_struct) => repeated.any(|field| {
            request_struct
                .fields
                .iter()
                .any(|request_field| request_field.schema_name == field.schema_name)
        }),
        scalar => repeated.any(|field| field.ty == *scalar),
    }
}

pub(super) fn is_outcome(field: &FieldSchema) -> bool {
    Role::of(field) == Some(Role::Outcome)
}

pub(super) fn is_error(field: &FieldSchema) -> bool {
    matches!(Role::of(field), Some(Role::Outcome | Role::ErrorMessage))
}

pub(super) fn has_default(field: &FieldSchema) -> bool {
    !matches!(field.default, DefaultValue::Unset | DefaultValue::Empty)
        && !field.marks.has(Marks::PLACEHOLDER)
}

pub(super) fn has_null_default(field: &FieldSchema) -> bool {
    match field.default {
        DefaultValue::Null => true,
        DefaultValue::Unset => !field.nullable_versions.is_empty(),
        _ => false,
    }
}

/// Whether a struct itself has an error code.
fn has_error_code(schema: &StructSchema, version: i16) -> bool {
    schema.fields.iter().any(|field| is_outcome(field) && field.versions.contains(version))
}

/// Whether an element has an error code, directly or in a nested value.
pub(super) fn needs_error_code(element: &FieldType, version: i16) -> bool {
    element.nested().is_some_and(|schema| {
        has_error_code(schema, version)
            || schema
                .fields
                .iter()
                .any(|field| field.is_positional(version) && needs_error_code(&field.ty, version))
    })
}

/// Whether a struct has a tagged error code or message, at any depth.
pub(super) fn has_tagged_error(schema: &StructSchema, version: i16) -> bool {
    schema.fields.iter().any(|field| match field.ty.nested() {
        Some(nested) => field.is_positional(version) && has_tagged_error(nested, version),
        None => is_error(field) && field.is_tagged(version),
    })
}
