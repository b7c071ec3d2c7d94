//! Splits the list in `#[kafka(…)]` into attributes and the tokens of their values.

use proc_macro2::{Delimiter, Ident, TokenStream, TokenTree};
use quote::ToTokens;
use syn::parse::{ParseStream, Parser};
use syn::{LitStr, Token, Type, token};

use super::literal;
use crate::diagnostic::{Diagnostics, Fix};
use crate::hints;
use crate::keys::{Key, Place};

/// One attribute in `#[kafka(…)]`, with its value still unparsed.
pub(crate) struct Entry {
    pub(crate) key: Key,
    pub(crate) ident: Ident,
    pub(super) form: Form,
    /// The tokens after `=`, or between the parentheses.
    pub(crate) value: TokenStream,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Form {
    /// `key`
    Flag,
    /// `key = …`
    Assignment,
    /// `key(…)`
    List,
}

impl Entry {
    /// Whether the attribute has no value.
    pub(crate) fn is_flag(&self) -> bool {
        self.form == Form::Flag
    }

    /// Returns the tokens of the attribute's value, or of its name if it has no value.
    pub(crate) fn value_or_key(&self) -> TokenStream {
        if self.value.is_empty() { self.ident.to_token_stream() } else { self.value.clone() }
    }
}

/// The entries in the attributes of one item, field or variant.
#[derive(Default)]
pub(super) struct Entries {
    pub(super) known: Vec<Entry>,
    /// Each unknown attribute, and its value without quotes.
    unknown: Vec<(Ident, Option<String>)>,
}

impl Entries {
    pub(super) fn report_unknown(&self, place: Place, errors: &mut Diagnostics) {
        let find = |bound: fn(&str) -> bool| {
            let (ident, value) =
                self.unknown.iter().find(|(ident, _)| bound(&ident.to_string()))?;
            Some((ident, value.as_deref()?))
        };
        let range = find(hints::is_first_version).zip(find(hints::is_last_version));

        for (ident, value) in &self.unknown {
            match range {
                Some(((first, since), (last, until))) if ident == first => {
                    let fix = hints::since_and_until(since, until);
                    errors
                        .report(ident, format!("unknown attributes `{first}` and `{last}`"))
                        .fix(fix);
                }
                Some((_, (last, _))) if ident == last => {}
                _ => {
                    let (problem, fixes) =
                        hints::unknown_key(&ident.to_string(), value.as_deref(), place);
                    errors.report(ident, problem).fixes(fixes);
                }
            }
        }
    }
}

/// Splits `list` into attributes and appends them to `entries`. Reports any syntax errors.
pub(super) fn split(list: TokenStream, entries: &mut Entries, errors: &mut Diagnostics) {
    let parser = |input: ParseStream<'_>| {
        while !input.is_empty() {
            if is_at_json(input) {
                let rest: TokenStream = input.parse()?;
                let fixes = hints::pasted_json(&json_entries(rest.clone()));
                errors
                    .report(rest, "expected attribute syntax, found Kafka's JSON schema syntax")
                    .fixes(fixes);
                break;
            }

            match input.parse()? {
                TokenTree::Ident(ident) => entry(ident, input, entries, errors)?,
                // A fragment from a macro, such as `$m:meta`.
                TokenTree::Group(group) if group.delimiter() == Delimiter::None => {
                    split(group.stream(), entries, errors);
                }
                TokenTree::Punct(comma) if comma.as_char() == ',' => {
                    errors.report(comma, "unexpected comma").fix(Fix::manual("remove it"));
                    continue;
                }
                token => {
                    errors.report(token, "expected an attribute name");
                    skip_to_comma(input)?;
                }
            }
            input.parse::<Option<Token![,]>>()?;
        }
        Ok(())
    };
    if let Err(error) = parser.parse2(list.clone()) {
        errors.report(list, error.to_string());
    }
}

/// Parses what follows the attribute `ident`, up to the next comma.
fn entry(
    ident: Ident,
    input: ParseStream<'_>,
    entries: &mut Entries,
    errors: &mut Diagnostics,
) -> syn::Result<()> {
    let (form, value) = if input.peek(Token![=]) && !input.peek(Token![=>]) {
        input.parse::<Token![=]>()?;
        (Form::Assignment, value(input, ident == "response" || ident == "with")?)
    } else if input.peek(token::Paren) {
        (Form::List, input.parse::<proc_macro2::Group>()?.stream())
    } else {
        (Form::Flag, TokenStream::new())
    };
    // In other derives, a conversion attribute can have arbitrary code as its value, so skip the
    // rest.
    if form == Form::Assignment && hints::is_conversion(&ident.to_string()) {
        skip_to_comma(input)?;
    }
    if !is_at_comma(input) {
        let expected = if form == Form::Flag { "expected `=` or `,`" } else { "expected `,`" };
        errors.report(input.parse::<TokenTree>()?, expected);
        return skip_to_comma(input);
    }

    match Key::named(&ident.to_string(), form != Form::Flag) {
        Some(key) => entries.known.push(Entry { key, ident, form, value }),
        None => {
            entries.unknown.push((ident, (form != Form::Flag).then(|| literal::unquoted(&value))))
        }
    }
    Ok(())
}

/// Whether the next entry looks like pasted JSON: it is in braces, or its name is quoted or
/// followed by a colon.
fn is_at_json(input: ParseStream<'_>) -> bool {
    let has_colon = input.peek2(Token![:]) && !input.peek2(Token![::]);
    input.peek(token::Brace) || has_colon || input.peek(LitStr) && input.peek2(Token![=])
}

/// Splits pasted JSON into pairs of an unquoted name and a value.
fn json_entries(tokens: TokenStream) -> Vec<(String, String)> {
    let tokens: Vec<_> = tokens.into_iter().collect();
    let entries =
        tokens.split(|token| matches!(token, TokenTree::Punct(sign) if sign.as_char() == ','));
    let unquoted = |name: &TokenTree| literal::unquoted(&name.clone().into());
    let parsed = entries.flat_map(|entry| match entry {
        [] => Vec::new(),
        [TokenTree::Group(braces), ..] => json_entries(braces.stream()),
        [name, TokenTree::Punct(_), value @ ..] | [name, value @ ..] => {
            vec![(unquoted(name), literal::written(&value.iter().cloned().collect()))]
        }
    });
    parsed.collect()
}

/// Consumes the tokens of an attribute's value. The value ends at a comma, at a semicolon, or at an
/// identifier that cannot be part of it.
fn value(input: ParseStream<'_>, is_type: bool) -> syn::Result<TokenStream> {
    // A type can contain commas and several words.
    if is_type && input.fork().parse::<Type>().is_ok() {
        return input.parse::<Type>().map(Type::into_token_stream);
    }
    let mut tokens = Vec::new();
    while !is_at_comma(input) && !input.peek(Token![;]) {
        let is_whole = !matches!(tokens.last(), None | Some(TokenTree::Punct(_)));
        if is_whole && input.cursor().ident().is_some() {
            break;
        }
        tokens.push(input.parse()?);
    }
    Ok(tokens.into_iter().collect())
}

fn is_at_comma(input: ParseStream<'_>) -> bool {
    input.is_empty() || input.peek(Token![,])
}

fn skip_to_comma(input: ParseStream<'_>) -> syn::Result<()> {
    while !is_at_comma(input) {
        input.parse::<TokenTree>()?;
    }
    Ok(())
}
