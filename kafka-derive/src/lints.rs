//! Keeps `unused_qualifications` from firing in generated code.
//!
//! The derive cannot always emit `#[allow]`, because that is an error in a crate that forbids the
//! lint. rustc does not lint macro-generated paths, so only paths that have the user's spans need
//! handling.

use proc_macro2::{Group, Span, TokenStream, TokenTree};
use quote::{ToTokens, quote};
use syn::{Data, DeriveInput};

/// Exempts the paths in `tokens` from `unused_qualifications`, by marking each type or constant
/// name after `::` as macro-generated. Module names keep their spans, because a name such as `gen`
/// would become a keyword under this crate's edition.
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

/// Returns `#[allow(unused_qualifications)]` if the derive input allows or expects that lint
/// anywhere. The generated code needs the attribute too, because it repeats the input's field
/// types.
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
