//! Suggests the equivalent literal when a default is written as a Rust expression, such as
//! `Some(1)`.

use kafka_rules::Primitive;
use proc_macro2::{TokenStream, TokenTree};
use syn::{Lit, LitInt};

use super::values::{form, none_form};
use crate::diagnostic::Fix;
use crate::keys::Key;

/// `Duration` constructors and their units in milliseconds.
const UNITS: &[(&str, u64)] =
    &[("from_millis", 1), ("from_secs", 1000), ("from_mins", 60_000), ("from_hours", 3_600_000)];

/// Suggests replacing the Rust expression `code` with the equivalent literal. If the expression's
/// value is unknown, the suggestion has a placeholder instead.
pub(crate) fn literal_for_code(key: Key, code: &TokenStream) -> Fix {
    // The field's type is unknown here, so only the expression can show that a UUID is meant.
    let text = code.to_string().to_lowercase();
    let is_uuid = text.contains("uuid") || text.ends_with("16]");
    from_code(key, code).unwrap_or_else(|| match key {
        Key::NoneValue if is_uuid => none_form(Primitive::Uuid),
        _ => form(key),
    })
}

fn from_code(key: Key, code: &TokenStream) -> Option<Fix> {
    use TokenTree::{Group, Ident, Literal, Punct};

    let tokens: Vec<_> = code.clone().into_iter().collect();
    let [receiver @ .., Ident(function), Group(arguments)] = tokens.as_slice() else { return None };
    let arguments = arguments.stream();

    match (receiver, function.to_string().as_str()) {
        ([], "Some") => literal(key, &arguments).or_else(|| from_code(key, &arguments)),
        ([.., Ident(ty), _, _], "from") if ty == "String" || ty == "KafkaString" => {
            literal(key, &arguments)
        }
        ([Literal(text), Punct(_)], "into" | "to_owned" | "to_string") => {
            Some(Fix::Set(key, text.to_string()))
        }
        (_, constructor) => milliseconds(key, constructor, arguments),
    }
}

fn literal(key: Key, tokens: &TokenStream) -> Option<Fix> {
    let value = match syn::parse2(tokens.clone()).ok()? {
        Lit::Int(number) => number.base10_digits().to_owned(),
        Lit::Float(number) => number.base10_digits().to_owned(),
        Lit::Bool(value) => value.value.to_string(),
        Lit::Str(text) => format!("{:?}", text.value()),
        _ => return None,
    };
    Some(Fix::Set(key, value))
}

/// Suggests the millisecond value of a default such as `Duration::from_secs(30)`.
fn milliseconds(key: Key, constructor: &str, arguments: TokenStream) -> Option<Fix> {
    let (_, unit) = UNITS.iter().find(|(name, _)| *name == constructor)?;
    let count: u64 = syn::parse2::<LitInt>(arguments).ok()?.base10_parse().ok()?;
    let set = Fix::Set(key, count.checked_mul(*unit)?.to_string());
    Some(set.when("if the wire value is in milliseconds, as with `Millis`"))
}
