//! Splits the list in `#[kafka(…)]` into keys and the tokens of their values.

use proc_macro2::{Delimiter, Ident, TokenStream, TokenTree};
use quote::ToTokens;
use syn::parse::{ParseStream, Parser};
use syn::{LitStr, Token, Type, token};

use super::literal;
use crate::diagnostic::{Diagnostics, Fix};
use crate::hints;
use crate::keys::{Key, Place};

/// A key as it is written.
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
    /// Whether the key stands alone.
    pub(crate) fn is_flag(&self) -> bool {
        self.form == Form::Flag
    }

    /// The tokens of the value, or the key if it has no value.
    pub(crate) fn value_or_key(&self) -> TokenStream {
        if self.value.is_empty() { self.ident.to_token_stream() } else { self.value.clone() }
    }
}

/// Appends the entries with a known key to `entries`, and reports everything else.
pub(super) fn split(
    list: TokenStream,
    place: Place,
    entries: &mut Vec<Entry>,
    errors: &mut Diagnostics,
) {
    let parser = |input: ParseStream<'_>| {
        if input.peek(token::Brace) || input.peek(LitStr) && input.peek2(Token![:]) {
            errors
                .report(input.parse::<TokenStream>()?, "these are the keys of Kafka's JSON schemas")
                .fix(Fix::manual("convert the schema file with `import_schema`"));
        }
        while !input.is_empty() {
            match input.parse()? {
                TokenTree::Ident(ident) => entries.extend(entry(ident, input, place, errors)?),
                // A fragment from a macro, such as `$m:meta`.
                TokenTree::Group(group) if group.delimiter() == Delimiter::None => {
                    split(group.stream(), place, entries, errors);
                }
                TokenTree::Punct(comma) if comma.as_char() == ',' => {
                    errors.report(comma, "unexpected comma").fix(Fix::manual("remove it"));
                    continue;
                }
                token => {
                    errors.report(token, "expected a key");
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

/// Parses what follows the key `ident`, up to the next comma.
fn entry(
    ident: Ident,
    input: ParseStream<'_>,
    place: Place,
    errors: &mut Diagnostics,
) -> syn::Result<Option<Entry>> {
    let (form, value) = if input.peek(Token![=]) && !input.peek(Token![=>]) {
        input.parse::<Token![=]>()?;
        (Form::Assignment, value(input, ident == "response")?)
    } else if input.peek(token::Paren) {
        (Form::List, input.parse::<proc_macro2::Group>()?.stream())
    } else {
        (Form::Flag, TokenStream::new())
    };
    if !is_at_comma(input) {
        let expected = if form == Form::Flag { "expected `=` or `,`" } else { "expected `,`" };
        errors.report(input.parse::<TokenTree>()?, expected);
        skip_to_comma(input)?;
        return Ok(None);
    }
    let name = ident.to_string();
    let Some(key) = Key::named(&name, form != Form::Flag) else {
        let text = (form != Form::Flag).then(|| literal::unquoted(&value));
        let (problem, fixes) = hints::unknown_key(&name, text.as_deref(), place);
        errors.report(ident, problem).fixes(fixes);
        return Ok(None);
    };
    Ok(Some(Entry { key, ident, form, value }))
}

/// Takes the tokens of a value. It ends at a comma, a semicolon, or a word that cannot continue it.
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
