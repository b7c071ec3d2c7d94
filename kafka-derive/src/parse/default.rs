//! Parses `default = …` and `none = …`. Validation checks the value against the field's type.

use proc_macro2::TokenStream;
use syn::parse::Parser;
use syn::{Ident, Lit, LitFloat, LitInt, Path};

use super::literal;
use super::values::Value;
use crate::diagnostic::Fix;
use crate::hints;
use crate::keys::Key;
use crate::lints::allow_qualified;
use crate::model::DefaultLiteral;

/// An error message and the suggested spellings of the value.
type Mistake = (&'static str, Vec<String>);

const NOT_A_DEFAULT: &str =
    "expected a literal, `null`, `empty`, or a path such as `ErrorCode::NONE`";
const SUFFIX: &str = "the number cannot have a suffix, because the field determines its type";

pub(super) fn parse(Value { key, tokens, errors, .. }: Value<'_>) -> Option<DefaultLiteral> {
    let parsed = match literal::in_tokens(tokens) {
        Some((_, Lit::Str(text))) => Ok(DefaultLiteral::Text(text.value())),
        Some((_, Lit::Bool(value))) => Ok(DefaultLiteral::Bool(value.value)),
        Some((negative, Lit::Int(digits))) => integer(negative, &digits),
        Some((negative, Lit::Float(digits))) => float(negative, &digits),
        // Validation rejects null here, so a spelling suggestion would only lead to a second error.
        _ if key == Key::NoneValue
            && hints::default_word(&literal::unquoted(tokens)) == Some("null") =>
        {
            Ok(DefaultLiteral::Null)
        }
        _ => word(tokens),
    };
    let report = |(problem, values): Mistake| {
        let error = errors.report(tokens, problem);
        match values.is_empty() {
            true => error.fixes([hints::literal_for_code(key, tokens)]),
            false => error.fixes(values.into_iter().map(|value| Fix::Set(key, value))),
        };
    };
    parsed.map_err(report).ok()
}

fn integer(negative: bool, literal: &LitInt) -> Result<DefaultLiteral, Mistake> {
    let number = literal::integer(negative, literal)
        .ok_or(("this number is out of range for int64", Vec::new()))?;
    let text = literal.to_string();
    let digits = text.trim_start_matches('-');
    let is_decimal = digits.chars().all(|c| matches!(c, '0'..='9' | '_'));
    let problem = if !literal.suffix().is_empty() {
        SUFFIX
    } else if negative && text.starts_with("0x") {
        "Kafka's schemas do not allow a sign before `0x`"
    } else if is_decimal && digits.len() > 1 && digits.starts_with('0') {
        let octal = hints::octal(&format!("{}{digits}", if negative { "-" } else { "" }));
        let values = octal.filter(|octal| *octal != number).into_iter().chain([number]);
        let problem = "Kafka's schemas read a leading 0 as octal, and Rust does not";
        return Err((problem, values.map(|value| value.to_string()).collect()));
    } else {
        return Ok(DefaultLiteral::Int(number));
    };
    // In `0X10` and `0x1p3`, what Rust reads as a suffix is part of the number.
    let is_value_clear =
        literal.suffix().is_empty() || literal.suffix().starts_with(['i', 'u', 'f']);
    Err((problem, is_value_clear.then(|| number.to_string()).into_iter().collect()))
}

fn float(negative: bool, literal: &LitFloat) -> Result<DefaultLiteral, Mistake> {
    let number = literal.base10_parse::<f64>().ok().filter(|number| number.is_finite());
    let number = number.ok_or(("this number is out of range for float64", Vec::new()))?;
    let number = if negative { -number } else { number };
    match literal.suffix() {
        "" => Ok(DefaultLiteral::Float(number)),
        _ => Err((SUFFIX, vec![format!("{number:?}")])),
    }
}

fn word(tokens: &TokenStream) -> Result<DefaultLiteral, Mistake> {
    let word = literal::unquoted(tokens);
    Ok(match word.as_str() {
        "null" => DefaultLiteral::Null,
        "empty" => DefaultLiteral::Empty,
        "NaN" => DefaultLiteral::Float(f64::NAN),
        "Infinity" => DefaultLiteral::Float(f64::INFINITY),
        "-Infinity" => DefaultLiteral::Float(f64::NEG_INFINITY),
        _ => match hints::default_word(&word) {
            Some(value) => {
                return Err((
                    "this spelling of the value is not supported in `#[kafka(…)]`",
                    vec![value.to_owned()],
                ));
            }
            None if is_constant(tokens) => {
                return Err((
                    "a constant must be written as a path",
                    vec![format!("self::{word}"), format!("Self::{word}")],
                ));
            }
            None => DefaultLiteral::Named(path(tokens).ok_or((NOT_A_DEFAULT, Vec::new()))?),
        },
    })
}

/// Whether the value is a single upper-case identifier.
fn is_constant(tokens: &TokenStream) -> bool {
    syn::parse2::<Ident>(tokens.clone())
        .is_ok_and(|word| !word.to_string().contains(char::is_lowercase))
}

/// Parses a path with at least two segments. A single word is rejected, because it is probably a
/// typo or an unquoted string.
fn path(tokens: &TokenStream) -> Option<Path> {
    Path::parse_mod_style
        .parse2(allow_qualified(tokens.clone()))
        .ok()
        .filter(|path| path.segments.len() > 1)
}
