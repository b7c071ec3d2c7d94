//! Replaces `Self` in the derive's input with the type's name, because some generated items, such
//! as the schema's `static`, are outside the type's impls.

use proc_macro2::{Group, Ident, Span, TokenStream, TokenTree};
use quote::{ToTokens, quote};
use syn::{Attribute, Data, DeriveInput, Meta};

use crate::types::mentions;

/// Replaces `Self` in the attributes and field types of `input`.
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
        // A skipped or converted field may contain its own struct. If its type named a type
        // parameter, it would get a bound, and that bound would be cyclic.
        let keeps_self = generics.type_params().next().is_some()
            && field.attrs.iter().any(|attribute| has_word(attribute, &["skip", "with"]));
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
    fn replace_in_attributes(&self, attributes: &mut [Attribute]) {
        for attribute in attributes {
            if let Meta::List(list) = &mut attribute.meta
                && has_self(&list.tokens)
            {
                list.tokens = self.replace(list.tokens.clone());
            }
        }
    }

    fn replace(&self, tokens: TokenStream) -> TokenStream {
        let mut replaced = TokenStream::new();
        let mut tokens = tokens.into_iter().peekable();
        while let Some(token) = tokens.next() {
            // A default's path cannot have generic arguments, so a generic type keeps `Self::NAME`.
            let keeps_self = self.is_generic
                && matches!(tokens.peek(), Some(TokenTree::Punct(sign)) if sign.as_char() == ':');
            match token {
                TokenTree::Ident(word) if word == "Self" && !keeps_self => {
                    for mut part in self.ty.clone() {
                        part.set_span(part.span().located_at(word.span()));
                        part.to_tokens(&mut replaced);
                    }
                }
                TokenTree::Group(group) => {
                    let mut new = Group::new(group.delimiter(), self.replace(group.stream()));
                    new.set_span(group.span());
                    new.to_tokens(&mut replaced);
                }
                token => token.to_tokens(&mut replaced),
            }
        }
        replaced
    }
}

/// Whether `tokens` use the derived type's `Self`. An item in a const block has its own.
fn has_self(tokens: &impl ToTokens) -> bool {
    has_word(tokens, &["Self"]) && !has_word(tokens, &["impl", "trait"])
}

fn has_word(tokens: &impl ToTokens, words: &[&str]) -> bool {
    let idents: Vec<_> = words.iter().map(|word| Ident::new(word, Span::call_site())).collect();
    mentions(tokens, &idents)
}
