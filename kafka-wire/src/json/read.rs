//! Converts JSON into a value.

use alloc::vec::Vec;

use serde_json::Value as Json;

use super::scalar::{expected, found, found_text, is_key, keys, scalar};
use super::{Error, unknown_tagged_fields};
use crate::error::{EncodeError, EncodeErrorKind, PathSegment};
use crate::inspect::{StructValue, Value};
use crate::schema::{FieldSchema, FieldType, MessageSchema, StructSchema};
use crate::version::ApiVersion;

/// Converts JSON into the value of a message in `version`, including unknown tagged fields.
///
/// The JSON may omit only tagged fields and fields that do not exist in `version`. Omitted fields
/// get their defaults.
///
/// # Errors
/// If the message does not have `version`, or if `json` does not match the schema.
pub fn read(
    schema: &'static MessageSchema,
    json: &super::Json,
    version: ApiVersion,
) -> Result<StructValue, Error> {
    let read = || {
        if !schema.versions.contains(version) {
            let kind = EncodeErrorKind::UnsupportedVersion { versions: schema.versions };
            return Err(EncodeError::new(kind).into());
        }
        let mut value = structure(&schema.root, &json.value, version)?;
        unknown_tagged_fields::put(&json.unknown_tagged_fields, &mut value)?;
        Ok(value)
    };
    read().map_err(|error: Error| error.in_message(schema, version))
}

fn structure(
    schema: &'static StructSchema,
    json: &Json,
    version: ApiVersion,
) -> Result<StructValue, Error> {
    let Json::Object(object) = json else {
        return Err(Error::unexpected(expected(&FieldType::Struct(schema), false), found(json)));
    };
    let mut value = StructValue::new(schema);
    let mut missing = schema.fields.iter().filter(|field| field.is_positional(version)).count();
    for (name, json) in object {
        let Some((field, place)) = value.fields_mut().find(|(field, _)| is_key(field, name)) else {
            return Err(Error::unexpected(keys(schema.fields), found_text(name)));
        };
        *place = self::field(field, json, version)
            .map_err(|error| error.inside(PathSegment::Field(field)))?;
        if field.optional && field.is_tagged(version) {
            value.keep_present(field.schema_name);
        }
        missing -= usize::from(field.is_positional(version));
    }
    if missing == 0 {
        return Ok(value);
    }
    let is_present = |field: &FieldSchema| object.keys().any(|name| is_key(field, name));
    match schema.fields.iter().find(|field| field.is_positional(version) && !is_present(field)) {
        None => Ok(value),
        Some(field) => {
            let expected = expected(&field.ty, is_ever_nullable(field));
            let missing = Error::unexpected(expected, "no such key");
            Err(missing.inside(PathSegment::Field(field)))
        }
    }
}

fn field(field: &FieldSchema, json: &Json, version: ApiVersion) -> Result<Value, Error> {
    value(&field.ty, json, version, is_ever_nullable(field))
}

fn value(ty: &FieldType, json: &Json, version: ApiVersion, nullable: bool) -> Result<Value, Error> {
    match (ty, json) {
        (_, Json::Null) if nullable => Ok(Value::Null),
        (FieldType::Struct(schema), Json::Object(_)) => {
            structure(schema, json, version).map(Value::Struct)
        }
        (FieldType::Array(element), Json::Array(elements)) => {
            let mut array = Vec::with_capacity(elements.len());
            for (index, json) in elements.iter().enumerate() {
                let value = value(element, json, version, false);
                array.push(value.map_err(|error| error.inside(PathSegment::Index(index)))?);
            }
            Ok(Value::Array(array))
        }
        _ => scalar(ty, json).ok_or_else(|| Error::unexpected(expected(ty, nullable), found(json))),
    }
}

/// Whether the field is nullable in any version. The encoder later checks the specific version.
fn is_ever_nullable(field: &FieldSchema) -> bool {
    !field.nullable_versions.is_empty()
}
