//! Parses the values of keys into their types, and reports wrong ones at their tokens.

use kafka_rules::names::{is_name, pascal_case};
use proc_macro2::{Ident, TokenStream};
use quote::ToTokens;
use syn::parse::{ParseStream, Parser};
use syn::spanned::Spanned;
use syn::{Expr, ExprUnary, Lit, LitInt, Path, Type, UnOp};

use super::list::{Item, Value, advised};
use super::repeated::checked;
use super::tokens::spelled;
use super::{Attr, Key, Place};
use crate::ctxt::Ctxt;
use crate::model::{Entity, Goal, Kind};

/// A key without a value.
pub(super) fn flag(errors: &Ctxt, item: Item) -> Attr<()> {
    if let Value::Is(_) | Value::List(_) = item.value {
        let key = &item.ident;
        let text = match truth(&item.value.to_token_stream()) {
            Some(false) => format!("`{key}` is false where it is not given; remove `{key}`"),
            None if !matches!(
                item.key,
                Key::Kind(_) | Key::Fallback | Key::Requests | Key::Records
            ) =>
            {
                format!(
                    "`{key}` takes no value; write `{key}` alone if it applies, or remove `{key}`"
                )
            }
            _ => format!("`{key}` takes no value; write `{key}` alone"),
        };
        errors.error(&item.value, text);
    }
    if truth(&item.value.to_token_stream()) == Some(false) {
        return Attr { key: item.ident, tokens: item.value.to_token_stream(), value: None };
    }
    let value = (!matches!(item.value, Value::Wrong)).then_some(());
    // On a response, `request = FooRequest` is not meant as a kind, and has its own error.
    let tokens = match (item.key, item.value) {
        (Key::Kind(Kind::Request), Value::Is(tokens)) => tokens,
        _ => TokenStream::new(),
    };
    Attr { key: item.ident, tokens, value }
}

/// Whether the value of a flag says yes or no, in any spelling.
pub(super) fn truth(value: &TokenStream) -> Option<bool> {
    match value.to_string().to_lowercase().trim_matches(['"', '(', ')', ' ']) {
        "true" | "yes" | "on" | "always" | "1" => Some(true),
        "false" | "no" | "off" | "never" | "none" | "0" => Some(false),
        _ => None,
    }
}

pub(super) fn text(errors: &Ctxt, item: Item) -> Attr<String> {
    let of_request = item.place == Place::Struct && item.kind == Some(Kind::Request);
    let example = if of_request { "FooRequest" } else { "TopicData" };
    read(errors, item, |key, tokens| {
        string(tokens).ok_or_else(|| {
            if is_constant(tokens) && !is_name(&tokens.to_string()) {
                return format!(
                    "a schema name stands in quotes, because a macro cannot read a constant; write its text, such as `{key} = \"{example}\"`"
                );
            }
            let mut meant = match literal(tokens) {
                _ if is_word(tokens) => tokens.to_string(),
                Some((_, Lit::Char(letter))) => letter.value().to_string(),
                _ => tokens.to_string(),
            };
            if !is_name(&meant) {
                meant = pascal_case(&meant.replace(|c: char| !c.is_ascii_alphanumeric(), "_"));
            }
            if !is_name(&meant) {
                "TopicData".clone_into(&mut meant);
            }
            if of_request && !meant.ends_with("Request") {
                meant.push_str("Request");
            }
            // `ISR` can be the name itself or a constant.
            let or_constant = match is_constant(tokens) {
                true => {
                    ", or the text of the constant if this is one, because a macro cannot read it"
                }
                false => "",
            };
            format!("a schema name stands in quotes; write `{key} = \"{meant}\"`{or_constant}")
        })
    })
}

/// The name of a topic.
pub(super) fn log(errors: &Ctxt, item: Item) -> Attr<String> {
    let example = kafka_rules::message::topic(item.kind);
    read_as_advised(errors, item, |key, tokens| {
        string(tokens).ok_or_else(|| {
            if is_constant(tokens) {
                return format!(
                    "a topic's name stands in quotes, because a macro cannot read a constant; write it, such as `{key} = \"{example}\"`"
                );
            }
            let text = spelled(tokens);
            let is_topic = text.chars().all(|c| c.is_ascii_alphanumeric() || "._-".contains(c));
            let meant = if is_topic { text } else { example.to_owned() };
            format!("a topic's name stands in quotes; write `{key} = \"{meant}\"`")
        })
    })
}

/// What the value identifies. A word that is none is reported with the field, whose type tells what
/// was meant.
pub(super) fn entity(errors: &Ctxt, item: Item) -> Attr<Entity> {
    let key = item.ident.clone();
    let (tokens, is_joined) = match item.value {
        Value::Is(tokens) => (tokens, true),
        Value::List(group) => (group.into_token_stream(), false),
        Value::None | Value::Wrong => return read(errors, item, |_, _| Err(String::new())),
    };
    let word = string(&tokens).filter(|_| is_joined);
    let value = Entity::ALL.iter().find(|entity| word.as_deref() == Some(entity.as_str())).copied();
    Attr { key, tokens, value }
}

pub(super) fn ty(errors: &Ctxt, item: Item) -> Attr<Type> {
    read_as_advised(errors, item, |key, tokens| {
        syn::parse2(tokens.clone()).map_err(|_| {
            let meant = string(tokens).or_else(|| path_before(tokens));
            let meant = meant.unwrap_or_else(|| errors.response());
            format!("`{key}` is a type, without quotes; write `{key} = {meant}`")
        })
    })
}

pub(super) fn path(errors: &Ctxt, item: Item) -> Attr<Path> {
    read(errors, item, |key, tokens| {
        Path::parse_mod_style.parse2(tokens.clone()).map_err(|_| {
            let meant = string(tokens).unwrap_or_else(|| "path::to::wire".to_owned());
            format!("`{key}` is a path, without quotes; write `{key} = {meant}`")
        })
    })
}

/// The path at the start of tokens that are not a type, such as `messages::FooResponse { … }`.
fn path_before(tokens: &TokenStream) -> Option<String> {
    let path = |input: ParseStream<'_>| {
        let path = Path::parse_mod_style(input)?;
        input.parse::<TokenStream>()?;
        Ok(path)
    };
    let path = path.parse2(tokens.clone()).ok()?;
    Some(spelled(&path.into_token_stream()))
}

/// `speed` or `code_size`
pub(super) fn goal(errors: &Ctxt, item: Item) -> Attr<Goal> {
    read(errors, item, |key, tokens| {
        let text = string(tokens);
        let word = text.clone().unwrap_or_else(|| tokens.to_string());
        match (word.to_lowercase().as_str(), &text) {
            ("speed", None) if word == "speed" => Ok(Goal::Speed),
            ("code_size", None) if word == "code_size" => Ok(Goal::CodeSize),
            ("speed", _) => Err(format!("a goal is a word; write `{key} = speed`")),
            ("code_size", _) => Err(format!("a goal is a word; write `{key} = code_size`")),
            (word, _) if word.contains("size") => {
                Err(format!("a goal is `speed` or `code_size`; write `{key} = code_size`"))
            }
            _ => Err(format!(
                "`{word}` is not what code is optimized for; write `{key} = speed` or `{key} = code_size`"
            )),
        }
    })
}

/// The text of a string literal, inside any groups that a macro added.
pub(crate) fn string(tokens: &TokenStream) -> Option<String> {
    match literal(tokens)? {
        (false, Lit::Str(text)) => Some(text.value()),
        _ => None,
    }
}

/// A literal, and whether a minus precedes it.
pub(super) fn literal(tokens: &TokenStream) -> Option<(bool, Lit)> {
    of(&syn::parse2(tokens.clone()).ok()?)
}

/// Same as [`literal`], for an expression that syn has parsed.
pub(crate) fn of(expr: &Expr) -> Option<(bool, Lit)> {
    match expr {
        Expr::Lit(lit) => Some((false, lit.lit.clone())),
        Expr::Group(group) => of(&group.expr),
        Expr::Paren(paren) => of(&paren.expr),
        Expr::Unary(ExprUnary { op: UnOp::Neg(_), expr, .. }) => match of(expr)? {
            (false, lit @ (Lit::Int(_) | Lit::Float(_))) => Some((true, lit)),
            _ => None,
        },
        _ => None,
    }
}

/// Parses a Rust integer; `None` if it exceeds every type.
pub(crate) fn int(negative: bool, literal: &LitInt) -> Option<i128> {
    let digits = literal.base10_digits();
    // A macro's `$l:literal` can contain the minus.
    let (negative, digits) = match digits.strip_prefix('-') {
        Some(digits) => (!negative, digits),
        None => (negative, digits),
    };
    let number: i128 = digits.parse().ok()?;
    Some(if negative { -number } else { number })
}

/// Parses `key = …`, and reports an error at the value.
pub(super) fn read<T>(
    errors: &Ctxt,
    item: Item,
    read_value: impl FnOnce(&Ident, &TokenStream) -> Result<T, String>,
) -> Attr<T> {
    let key = &item.ident;
    let example = match item.key {
        Key::Entity if !errors.is_at_an_integer() => "entity = \"topicName\"",
        // With these versions, every tag is legal.
        Key::Flexible if item.place == Place::Struct => "flexible = \"0+\"",
        key => key.example(item.place),
    };
    let (tokens, value) = match item.value {
        Value::Is(tokens) => match read_value(key, &tokens) {
            Ok(value) => (tokens, Some(value)),
            Err(text) => {
                errors.error(&tokens, text);
                (tokens, None)
            }
        },
        Value::List(group) => {
            let inside = group.stream();
            let value = if inside.is_empty() || inside.to_string().len() > 40 {
                String::new()
            } else {
                inside.to_string()
            };
            let meant = match item.key {
                _ if value.is_empty() => example.to_owned(),
                Key::Tagged => format!("{key} = {}", errors.suggested_tag()),
                Key::ApiKey => format!("{key} = {}", value.trim_matches('"')),
                Key::Name | Key::Entity if is_word(&inside) => format!("{key} = \"{value}\""),
                _ => format!("{key} = {value}"),
            };
            // The value may be wrong too.
            let wrong = match value.is_empty() {
                true => None,
                false => read_value(key, &inside).err(),
            };
            let advice = wrong.as_deref().and_then(|text| text.split_once("; "));
            let advice = advice.map(|(_, advice)| advice.to_owned());
            let advice = advice.filter(|advice| advice.starts_with(&format!("write `{key} = ")));
            let advice = advice.unwrap_or_else(|| match value.is_empty() {
                true => write_example(item.key, &meant),
                false => format!("write `{meant}`"),
            });
            let advice = checked(errors, advice, item.kind);
            errors.error(&group, format!("the value of `{key}` follows `=`; {advice}"));
            (group.into_token_stream(), None)
        }
        Value::None => {
            let advice = write_example(item.key, example);
            errors.error(key, format!("`{key}` has no value; {advice}"));
            (TokenStream::new(), None)
        }
        Value::Wrong => (TokenStream::new(), None),
    };
    Attr { key: item.ident, tokens, value }
}

/// Same as [`read`]. If the error says exactly what to write, that is the value, so that the checks
/// between types see it in the same run.
pub(super) fn read_as_advised<T>(
    errors: &Ctxt,
    item: Item,
    read_value: impl Fn(&Ident, &TokenStream) -> Result<T, String>,
) -> Attr<T> {
    let (key, count) = (item.key, errors.count());
    let mut attr = read(errors, item, &read_value);
    let found = errors.take_back(count);
    if let [error] = found.as_slice()
        && let Some(Value::Is(tokens)) = advised(&error.text, key, attr.to_change().span())
    {
        attr.value = read_value(&attr.key, &tokens).ok();
    }
    errors.put_back(found);
    attr
}

/// The advice to write a value that nobody knows, with an example.
pub(super) fn write_example(key: Key, example: &str) -> String {
    let is_known = matches!(key, Key::Response | Key::Tagged);
    match is_known || example == key.name() {
        true => format!("write `{example}`"),
        false => format!("write a value, such as `{example}`"),
    }
}

pub(super) fn is_word(tokens: &TokenStream) -> bool {
    syn::parse2::<Ident>(tokens.clone()).is_ok()
}

/// Whether the tokens are the name or the path of a constant.
fn is_constant(tokens: &TokenStream) -> bool {
    let Ok(path) = Path::parse_mod_style.parse2(tokens.clone()) else { return false };
    path.segments.last().is_some_and(|last| {
        let name = last.ident.to_string();
        name.len() > 1 && name.contains(char::is_uppercase) && !name.contains(char::is_lowercase)
    })
}
