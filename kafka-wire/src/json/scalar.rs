//! The JSON form of keys and values.

use alloc::format;
use alloc::string::{String, ToString};
use alloc::vec::Vec;

use base64::engine::Engine;
use base64::engine::general_purpose::STANDARD;
use serde_json::Value as Json;
use uuid::Uuid;

use crate::base64_uuid::Base64Uuid;
use crate::inspect::Value;
use crate::schema::{FieldSchema, FieldType};

/// How many characters of a value an error shows.
const SHOWN: usize = 40;

/// A field's JSON key: its schema name with a lower-case first letter.
pub(crate) fn key(field: &FieldSchema) -> String {
    let mut key = String::from(field.schema_name);
    if let Some(first) = key.get_mut(..1) {
        first.make_ascii_lowercase();
    }
    key
}

/// Whether `name` is the field's JSON key.
pub(super) fn is_key(field: &FieldSchema, name: &str) -> bool {
    match (field.schema_name.as_bytes(), name.as_bytes()) {
        ([a, schema @ ..], [b, name @ ..]) => a.to_ascii_lowercase() == *b && schema == name,
        _ => false,
    }
}

/// Converts bytes or records to a padded base64 string.
pub(super) fn bytes(value: &[u8]) -> Json {
    STANDARD.encode(value).into()
}

pub(super) fn uuid(value: Uuid) -> Json {
    Base64Uuid(value).to_string().into()
}

pub(super) fn float(value: f64) -> Json {
    match value {
        value if value.is_nan() => "NaN".into(),
        f64::INFINITY => "Infinity".into(),
        f64::NEG_INFINITY => "-Infinity".into(),
        value => value.into(),
    }
}

/// Parses `json` as a scalar of type `ty`. Returns `None` if it does not match.
pub(super) fn scalar(ty: &FieldType, json: &Json) -> Option<Value> {
    Some(match (ty, json) {
        (FieldType::Bool, Json::Bool(value)) => Value::Bool(*value),
        (FieldType::Float64, Json::Number(number)) if number.is_f64() => {
            Value::Float(number.as_f64()?)
        }
        (FieldType::Float64, Json::String(text)) => Value::Float(match text.as_str() {
            "NaN" => f64::NAN,
            "Infinity" => f64::INFINITY,
            "-Infinity" => f64::NEG_INFINITY,
            _ => return None,
        }),
        (FieldType::Uuid, Json::String(text)) => Value::Uuid(text.parse::<Base64Uuid>().ok()?.0),
        (FieldType::String, Json::String(text)) => Value::Text(text.clone()),
        (FieldType::Bytes | FieldType::Records, Json::String(text)) => {
            Value::Bytes(STANDARD.decode(text).ok()?)
        }
        (ty, Json::Number(number)) => Value::Int(number.as_i64().filter(|value| fits(ty, *value))?),
        _ => return None,
    })
}

/// Whether the number fits this integer type.
pub(super) fn fits(ty: &FieldType, value: i64) -> bool {
    ty.primitive().range().is_some_and(|(min, max)| (min..=max).contains(&value))
}

/// Describes the JSON that `ty` accepts, for an error message.
pub(super) fn expected(ty: &FieldType, nullable: bool) -> String {
    let words = match ty {
        FieldType::Bool => "true or false".into(),
        FieldType::Float64 => concat!(
            "a float64 with a fraction or an exponent, ",
            r#""NaN", "Infinity" or "-Infinity""#
        )
        .into(),
        FieldType::Uuid => "a uuid, 16 bytes in URL-safe base64".into(),
        FieldType::String => "a string".into(),
        FieldType::Bytes | FieldType::Records => "base64 with padding".into(),
        FieldType::Struct(schema) => format!("an object of type {}", schema.name),
        FieldType::Array(element) => format!("an array of {element}"),
        number => {
            let (min, max) = number.primitive().range().unwrap_or_default();
            let article = if min == 0 { "a" } else { "an" };
            format!("{article} {number}, {min} to {max}")
        }
    };
    if nullable { words + ", or null" } else { words }
}

/// Summarizes a JSON value for an error message.
pub(super) fn found(json: &Json) -> String {
    match json {
        Json::Array(elements) => format!("an array of length {}", elements.len()),
        Json::Object(_) => "an object".into(),
        Json::String(text) => found_text(text),
        number => number.to_string(),
    }
}

/// Quotes `text` for an error message, truncating it if it is long. Control characters are escaped
/// so that they cannot reach a terminal.
pub(super) fn found_text(text: &str) -> String {
    match text.char_indices().nth(SHOWN) {
        Some((end, _)) => {
            let start = text.get(..end).unwrap_or_default();
            format!("{start:?}… of {} bytes", text.len())
        }
        None => format!("{text:?}"),
    }
}

/// Lists the JSON keys of `fields` for an error message.
pub(super) fn keys(fields: &[FieldSchema]) -> String {
    let keys: Vec<String> = fields.iter().map(|field| format!("`{}`", key(field))).collect();
    match keys.is_empty() {
        true => "no keys".into(),
        false => format!("the keys {}", keys.join(", ")),
    }
}
