//! The JSON form of keys and values.

use alloc::format;
use alloc::string::String;
use alloc::vec::Vec;

use base64::engine::Engine;
use base64::engine::general_purpose::STANDARD;
use kafka_rules::uuid::to_base64;
use serde::ser::{Error, Serializer};
use uuid::Uuid;

use crate::base64_uuid::Base64Uuid;
use crate::codec::by_schema::Scalar;
use crate::schema::{FieldSchema, FieldType};

/// How many characters of a value an error shows.
const SHOWN: usize = 40;

/// A field's JSON key: its schema name with a lower-case first letter.
pub(crate) fn key(field: &FieldSchema) -> String {
    let mut key = String::with_capacity(field.schema_name.len());
    write_key(field, &mut key);
    key
}

/// Appends the field's JSON key to `out`.
#[inline(always)]
pub(super) fn write_key(field: &FieldSchema, out: &mut String) {
    match (field.schema_name.as_bytes().first(), field.schema_name.get(1..)) {
        (Some(first @ b'A'..=b'Z'), Some(rest)) => {
            out.push(char::from(first.to_ascii_lowercase()));
            out.push_str(rest);
        }
        _ => out.push_str(field.schema_name),
    }
}

/// Whether `name` is the field's JSON key.
#[inline(always)]
pub(super) fn is_key(field: &FieldSchema, name: &str) -> bool {
    match (field.schema_name.as_bytes(), name.as_bytes()) {
        ([a, schema @ ..], [b, name @ ..]) => a.to_ascii_lowercase() == *b && schema == name,
        _ => false,
    }
}

#[inline(always)]
pub(super) fn serialize_scalar<S: Serializer>(
    value: Scalar<'_>,
    serializer: S,
) -> Result<S::Ok, S::Error> {
    match value {
        Scalar::Null => serializer.serialize_none(),
        Scalar::Bool(value) => serializer.serialize_bool(value),
        Scalar::Int(value) => serializer.serialize_i64(value),
        Scalar::Float(value) if value.is_nan() => serializer.serialize_str("NaN"),
        Scalar::Float(f64::INFINITY) => serializer.serialize_str("Infinity"),
        Scalar::Float(f64::NEG_INFINITY) => serializer.serialize_str("-Infinity"),
        Scalar::Float(value) => serializer.serialize_f64(value),
        Scalar::Uuid(value) => serialize_uuid(value, serializer),
        Scalar::Text(text) => serializer.serialize_str(text),
        Scalar::Bytes(bytes) => serializer.serialize_str(&STANDARD.encode(bytes)),
    }
}

fn serialize_uuid<S: Serializer>(value: Uuid, serializer: S) -> Result<S::Ok, S::Error> {
    /// `from_utf8` checks aligned blocks of 16 bytes at once, and other bytes one by one.
    #[repr(align(16))]
    struct Blocks([u8; 32]);

    let digits = to_base64(value.as_u128());
    let mut blocks = Blocks([0; _]);
    blocks.0.iter_mut().zip(digits).for_each(|(byte, digit)| *byte = digit);
    let text = str::from_utf8(&blocks.0).map_err(Error::custom)?;
    serializer.serialize_str(text.get(..digits.len()).unwrap_or_default())
}

/// Parses the JSON string of a UUID, bytes, records or a float that is not finite. Returns `None` if
/// it does not match `ty`. Bytes are decoded into `buffer`, which must be empty.
pub(super) fn parse_text<'a>(
    ty: &FieldType,
    text: &str,
    buffer: &'a mut Vec<u8>,
) -> Option<Scalar<'a>> {
    Some(match (ty, text) {
        (FieldType::Uuid, _) => Scalar::Uuid(text.parse::<Base64Uuid>().ok()?.0),
        (FieldType::Bytes | FieldType::Records, _) => {
            STANDARD.decode_vec(text, buffer).ok()?;
            Scalar::Bytes(buffer)
        }
        (FieldType::Float64, "NaN") => Scalar::Float(f64::NAN),
        (FieldType::Float64, "Infinity") => Scalar::Float(f64::INFINITY),
        (FieldType::Float64, "-Infinity") => Scalar::Float(f64::NEG_INFINITY),
        _ => return None,
    })
}

/// Whether the number fits this integer type.
#[inline(always)]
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
