//! Parses a default's text as a Java literal, because Kafka's generator pastes that text into Java
//! code.

use kafka_rules::Primitive;
use kafka_rules::facts::Value;

use super::types::{Type, java_trim};

/// A default's source text and parsed value.
#[derive(Debug, Clone)]
pub struct Written {
    pub text: String,
    /// The parsed value, or an error if Java would interpret the literal in a surprising way.
    pub(super) value: Result<Parsed, String>,
}

/// A parsed default. A literal that does not match the field's type is kept as text.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum Parsed {
    Null,
    Bool(bool),
    /// An integer, with its original digits if it was written in hexadecimal.
    Int(i128, Option<String>),
    Float(f64),
    Text(String),
}

impl Written {
    /// Parses the default of a field of this type.
    pub fn new(text: String, ty: &Type) -> Self {
        let is_int = ty.element.primitive().is_some_and(|ty| ty.range().is_some());
        if let Some(reason) = octal(&text).filter(|_| is_int && !ty.is_array()) {
            return Self { text, value: Err(reason) };
        }
        let element = ty.element.primitive().filter(|_| !ty.is_array());
        let value = match element {
            Some(Primitive::Bool) => Ok(match text.to_ascii_lowercase().as_str() {
                "true" => Parsed::Bool(true),
                "false" => Parsed::Bool(false),
                _ => Parsed::Text(text.clone()),
            }),
            Some(Primitive::Uint32) => uint32(&text),
            Some(integer) if integer.range().is_some() => Ok(int(&text)),
            Some(Primitive::Float64) => Ok(float(&text)),
            Some(Primitive::String) if text != "null" => string(&text),
            Some(Primitive::Uuid) => Ok(Parsed::Text(text.clone())),
            Some(Primitive::Records) if text != "null" => {
                Err(String::from("Kafka ignores a records field's default; remove `default`"))
            }
            _ => Ok(null_or_text(&text)),
        };
        Self { text, value }
    }
}

impl Parsed {
    pub(super) fn as_fact(&self) -> Value<'_> {
        match self {
            Self::Null => Value::Null,
            Self::Bool(value) => Value::Bool(*value),
            Self::Int(value, _) => Value::Int(*value),
            Self::Float(value) => Value::Float(*value),
            Self::Text(text) => Value::Text(text),
        }
    }
}

fn null_or_text(text: &str) -> Parsed {
    match text {
        "null" => Parsed::Null,
        _ => Parsed::Text(text.to_owned()),
    }
}

/// Parses a signed decimal or unsigned hexadecimal integer.
fn int(text: &str) -> Parsed {
    let value = match text.strip_prefix("0x").filter(|digits| !digits.is_empty()) {
        Some(digits) if digits.starts_with(['+', '-']) => None,
        Some(digits) => {
            let value = i128::from_str_radix(digits, 16).ok();
            value.map(|value| Parsed::Int(value, Some(digits.to_owned())))
        }
        None => {
            let value = text.parse().ok();
            value.map(|value| Parsed::Int(value, None))
        }
    };
    value.unwrap_or_else(|| Parsed::Text(text.to_owned()))
}

/// Returns an error for a number with a leading zero. Kafka's generator parses it as decimal but
/// pastes it into Java, which reads it as octal.
fn octal(text: &str) -> Option<String> {
    let digits = text.trim_start_matches(['+', '-']);
    let rest = digits.strip_prefix('0').filter(|rest| !rest.is_empty())?;
    let sign = if text.starts_with('-') { "-" } else { "" };
    let decimal: u64 = rest.parse().ok()?;
    Some(match u64::from_str_radix(rest, 8) {
        Ok(octal) if octal != decimal => format!(
            "\"{text}\" is {sign}{octal} in Java, which reads a leading 0 as octal; write \"{sign}{octal}\", or \"{sign}{decimal}\" if you meant decimal"
        ),
        _ => format!(
            "\"{text}\" has a leading 0, so Java reads it as octal; write \"{sign}{decimal}\""
        ),
    })
}

/// Parses a uint32 default. Rejects hex literals with bit 31 set, which Java reads as negative.
fn uint32(text: &str) -> Result<Parsed, String> {
    match int(text) {
        Parsed::Int(number, Some(_))
            if number > i32::MAX.into() && u32::try_from(number).is_ok() =>
        {
            Err(format!(
                "\"{text}\" is not a valid uint32 default, because Java reads it as negative; write {number}"
            ))
        }
        value => Ok(value),
    }
}

/// Parses a string default. Backslash escapes apply, because Kafka's generator pastes the text into
/// a Java string literal.
fn string(text: &str) -> Result<Parsed, String> {
    let wrong = || {
        format!(
            r#""{text}" contains an invalid or unsupported Java escape; write \\ for a backslash"#
        )
    };
    unescaped(text).map(Parsed::Text).ok_or_else(wrong)
}

/// Replaces Java escape sequences with their characters. Returns `None` for an invalid escape.
/// Octal and Unicode escapes also give `None`, because no schema needs them.
fn unescaped(text: &str) -> Option<String> {
    let mut characters = text.chars();
    let mut plain = String::new();
    while let Some(c) = characters.next() {
        plain.push(match c {
            '\\' => match characters.next()? {
                'b' => '\u{8}',
                'f' => '\u{c}',
                'n' => '\n',
                'r' => '\r',
                's' => ' ',
                't' => '\t',
                itself @ ('"' | '\'' | '\\') => itself,
                _ => return None,
            },
            c => c,
        });
    }
    Some(plain)
}

/// Parses like Java's `Double.parseDouble`, except for its hexadecimal form.
fn float(text: &str) -> Parsed {
    let number = java_trim(text);
    let value = match number.trim_start_matches(['+', '-']) {
        "NaN" | "Infinity" => number.parse().ok(),
        digits if digits.starts_with(|c: char| c.is_ascii_digit() || c == '.') => {
            number.trim_suffix(['d', 'D', 'f', 'F']).parse().ok()
        }
        _ => None,
    };
    value.map_or_else(|| Parsed::Text(text.to_owned()), Parsed::Float)
}
