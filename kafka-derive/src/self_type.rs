//! Replaces `Self` in the derive's input with the type's name, because some generated items, such
//! as the schema's `static`, are outside the type's impls.

use proc_macro2::{Group, Ident, Span, TokenStream, TokenTree};
use quote::{ToTokens, quote};
use syn::{Attribute, Data, DeriveInput, Field, Meta};

use crate::types::mentions;

/// Replaces `Self` in the attributes and field types of `input`, where the generated code needs it.
pub(crate) fn replace(input: &mut DeriveInput) {
    let DeriveInput { attrs, ident, generics, data, .. } = input;
    let (_, arguments, _) = generics.split_for_impl();
    let owner = Owner { ty: quote!(#ident #arguments), is_generic: !generics.params.is_empty() };
    owner.replace_in_attributes(attrs);

    let fields: Vec<_> = match data {
        Data::Struct(data) => data.fields.iter_mut().collect(),
        Data::Enum(data) => data.variants.iter_mut().flat_map(|each| &mut each.fields).collect(),
        Data::Union(_) => Vec::new(),
    };
    for field in fields {
        owner.replace_in_attributes(&mut field.attrs);
        // A skipped or converted field may contain its own struct. If its type named a generic
        // parameter, it would get a bound, and that bound would be cyclic.
        let keeps_self = has_key(field, "skip") || (owner.is_generic && has_key(field, "with"));
        if has_self(&field.ty)
            && !keeps_self
            && let Ok(ty) = syn::parse2(owner.replace(field.ty.to_token_stream()))
        {
            field.ty = ty;
        }
    }
}

/// The type that `Self` stands for.
struct Owner {
    ty: TokenStream,
    is_generic: bool,
}

impl Owner {
    /// A generic type keeps `Self`, because its attributes are only used inside its impls.
    fn replace_in_attributes(&self, attributes: &mut [Attribute]) {
        for attribute in attributes {
            if let Meta::List(list) = &mut attribute.meta
                && !self.is_generic
                && has_self(&list.tokens)
            {
                list.tokens = self.replace(list.tokens.clone());
            }
        }
    }

    /// A macro's arguments are unchanged, because the name could select another of its rules.
    fn replace(&self, tokens: TokenStream) -> TokenStream {
        let mut replaced = TokenStream::new();
        let mut is_macro_call = false;
        for token in tokens {
            match &token {
                TokenTree::Ident(word) if word == "Self" => {
                    for mut part in self.ty.clone() {
                        part.set_span(part.span().located_at(word.span()));
                        part.to_tokens(&mut replaced);
                    }
                }
                TokenTree::Group(group) if !is_macro_call => {
                    let mut new = Group::new(group.delimiter(), self.replace(group.stream()));
                    new.set_span(group.span());
                    new.to_tokens(&mut replaced);
                }
                token => token.to_tokens(&mut replaced),
            }
            is_macro_call = matches!(token, TokenTree::Punct(sign) if sign.as_char() == '!');
        }
        replaced
    }
}

fn has_key(field: &Field, key: &str) -> bool {
    field.attrs.iter().any(|each| each.path().is_ident("kafka") && has_word(each, &[key]))
}

/// Whether `tokens` use the derived type's `Self`. An item in a const block has its own.
fn has_self(tokens: &impl ToTokens) -> bool {
    has_word(tokens, &["Self"]) && !has_word(tokens, &["impl", "trait"])
}

fn has_word(tokens: &impl ToTokens, words: &[&str]) -> bool {
    let idents: Vec<_> = words.iter().map(|word| Ident::new(word, Span::call_site())).collect();
    mentions(tokens, &idents)
}
