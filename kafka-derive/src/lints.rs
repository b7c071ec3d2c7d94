//! Keeps `unused_qualifications` from firing in generated code.
//!
//! An unconditional `#[allow]` is an error in a crate that forbids the lint. rustc does not lint paths that a
//! macro generated, so only paths with the user's spans need care.

use proc_macro2::{Group, Span, TokenStream, TokenTree};
use quote::{ToTokens, quote};
use syn::{Data, DeriveInput};

/// Marks each type or constant name that follows `::` as generated, which exempts its path from the lint.
/// Module names keep their spans, because a name such as `gen` is a keyword in this crate's edition.
pub(crate) fn allow_qualified(tokens: TokenStream) -> TokenStream {
    let mut colons = 0;
    let mark = |mut token: TokenTree| {
        match &mut token {
            TokenTree::Ident(name)
                if colons >= 2 && name.to_string().starts_with(char::is_uppercase) =>
            {
                name.set_span(name.span().resolved_at(Span::call_site()))
            }
            TokenTree::Group(group) => {
                let span = group.span();
                *group = Group::new(group.delimiter(), allow_qualified(group.stream()));
                group.set_span(span);
            }
            _ => {}
        }
        let is_colon = matches!(&token, TokenTree::Punct(sign) if sign.as_char() == ':');
        colons = if is_colon { colons + 1 } else { 0 };
        token
    };
    tokens.into_iter().map(mark).collect()
}

/// Allows the lint if the input does, because the generated code repeats the input's field types.
pub(crate) fn inherited_allow(input: &DeriveInput) -> Option<TokenStream> {
    let mut attrs: Vec<_> = input.attrs.iter().collect();
    match &input.data {
        Data::Struct(data) => attrs.extend(data.fields.iter().flat_map(|field| &field.attrs)),
        Data::Enum(data) => {
            for variant in &data.variants {
                attrs.extend(&variant.attrs);
                attrs.extend(variant.fields.iter().flat_map(|field| &field.attrs));
            }
        }
        Data::Union(_) => {}
    }
    attrs
        .iter()
        .filter(|attr| attr.path().is_ident("allow") || attr.path().is_ident("expect"))
        .any(|attr| attr.to_token_stream().to_string().contains("unused_qualifications"))
        .then(|| quote!(#[allow(unused_qualifications)]))
}
