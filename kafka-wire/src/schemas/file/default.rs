//! Parses a field's default according to the field's type.

use kafka_rules::defaults::misfit;
use kafka_rules::facts::{Fact, Value};
use kafka_rules::{Primitive, Syntax};

use super::literal::{Parsed, Written};
use super::written::Field;

/// A field's default, in the form used by the derive's `default` attribute.
#[derive(Debug, Clone, PartialEq)]
pub enum Default {
    /// The type's implicit default: zero, `false` or empty.
    Zero,
    Null,
    Empty,
    Bool(bool),
    /// An integer in Rust syntax.
    Int(String),
    Float(f64),
    /// The text of a string or UUID.
    Text(String),
}

/// Returns the field's default, or `None` if it is invalid.
pub fn of(field: &Field) -> Option<Default> {
    // Kafka ignores the declared default of a records field; a nullable one defaults to null.
    let is_records = field.ty.is(Primitive::Records);
    let Some(Written { value, .. }) = field.default.as_ref().filter(|_| !is_records) else {
        return Some(match is_nullable(field) {
            true if is_records => Default::Null,
            true => Default::Empty,
            false => Default::Zero,
        });
    };
    let value = value.as_ref().ok()?;
    let ty = match field.ty.is_array() {
        true => Primitive::Array,
        // If the type is unknown, the default is not checked.
        false => match field.ty.element.primitive() {
            Some(ty) => ty,
            None => return Some(Default::Zero),
        },
    };
    if misfit(ty, &value.as_fact(), Syntax::Json).is_some() && *value != Parsed::Null {
        return None;
    }
    Some(match value {
        Parsed::Null => Default::Null,
        Parsed::Bool(true) => Default::Bool(true),
        Parsed::Bool(false) | Parsed::Int(0, _) => Default::Zero,
        // Always write `i32::MAX` in hexadecimal, so that exporting and reimporting gives the same
        // file.
        Parsed::Int(0x7fff_ffff, _) => Default::Int(String::from("0x7fffffff")),
        Parsed::Int(value, _) => Default::Int(value.to_string()),
        Parsed::Float(value) if value.to_bits() == 0 => Default::Zero,
        Parsed::Float(value) => Default::Float(*value),
        Parsed::Text(text) => Default::Text(text.clone()),
    })
}

/// Converts the field's default for `kafka-rules`.
pub fn fact(field: &Field) -> Fact<Value<'_>> {
    match &field.default {
        Some(_) if field.ty.is(Primitive::Records) => Fact::Unknown,
        Some(Written { value: Ok(value), .. }) => Fact::Is(value.as_fact()),
        Some(_) => Fact::Unknown,
        None => Fact::Absent,
    }
}

/// Returns an error if Kafka's generated Java would misinterpret the default, for example by
/// reading `010` as octal.
pub fn misread(field: &Field) -> Option<&str> {
    field.default.as_ref()?.value.as_ref().err().map(String::as_str)
}

pub fn is_nullable(field: &Field) -> bool {
    !field.nullable_versions.is_none()
}
