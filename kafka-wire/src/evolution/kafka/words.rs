//! Formats versions, types and defaults for reports.

use crate::evolution::range::merged;
use crate::schema::{DefaultValue, FieldSchema, FieldType};
use crate::version::VersionRange;

/// Formats ranges as `version 3` or `versions 0-2, 5`; `None` if they are all empty.
pub(super) fn versions(ranges: impl Iterator<Item = VersionRange>) -> Option<String> {
    let ranges = merged(ranges.collect());
    let texts: Vec<_> = ranges.iter().map(ToString::to_string).collect();
    match ranges.as_slice() {
        [] => None,
        [range] if range.min() == range.max() => Some(format!("version {range}")),
        _ => Some(format!("versions {}", texts.join(", "))),
    }
}

/// Formats a wire type as a Rust type. Structs use their schema name.
pub(super) fn rust(ty: &FieldType) -> String {
    match ty {
        FieldType::Struct(schema) => schema.name.to_owned(),
        FieldType::Array(element) => format!("Vec<{}>", rust(element)),
        other => other.primitive().rust().to_owned(),
    }
}

/// Formats the default as a `default = …` value. Equal defaults produce equal strings, however they
/// were written.
pub(super) fn default(field: &FieldSchema) -> String {
    match (field.default, field.ty) {
        (DefaultValue::Null, _) => "null".to_owned(),
        (DefaultValue::Unset, _) if !field.nullable_versions.is_empty() => "null".to_owned(),
        (DefaultValue::Bool(value), _) => value.to_string(),
        (DefaultValue::Int(value), _) => value.to_string(),
        (DefaultValue::Float(value), _) => value.to_string(),
        (DefaultValue::Text(text), _) if !text.is_empty() => format!("{text:?}"),
        (_, FieldType::Bool) => "false".to_owned(),
        (_, FieldType::Uuid) => "\"AAAAAAAAAAAAAAAAAAAAAA\"".to_owned(),
        (_, number) if number.width() > 0 => "0".to_owned(),
        _ => "empty".to_owned(),
    }
}

/// Formats the field's version and tag attributes, such as `versions = "12+", tagged = 0`.
pub(super) fn placement(field: &FieldSchema) -> String {
    let versions = format!("versions = \"{}\"", field.versions);
    match field.tag {
        None => versions,
        Some(tag) if field.tagged_versions == field.versions => {
            format!("{versions}, tagged = {tag}")
        }
        Some(tag) => {
            format!("{versions}, tagged = {tag}, tagged_versions = \"{}\"", field.tagged_versions)
        }
    }
}

/// Formats the Rust declaration of an inline field, including its attributes. `within` is the
/// enclosing struct's version range.
pub(super) fn declaration(field: &FieldSchema, within: VersionRange) -> String {
    let mut keys = Vec::new();
    if !field.versions.contains_range(within) {
        keys.push(placement(field));
    }
    let is_nullable = !field.nullable_versions.is_empty();
    if is_nullable && !field.nullable_versions.contains_range(field.versions) {
        keys.push(format!("nullable = \"{}\"", field.nullable_versions));
    }
    if field.default != DefaultValue::Unset {
        keys.push(format!("default = {}", default(field)));
    }

    let attribute =
        if keys.is_empty() { String::new() } else { format!("#[kafka({})] ", keys.join(", ")) };
    let ty = if is_nullable { format!("Option<{}>", rust(&field.ty)) } else { rust(&field.ty) };
    format!("{attribute}{}: {ty}", field.name)
}
