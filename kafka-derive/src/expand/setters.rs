//! Generates the `with_…` methods for a struct with the `setters` attribute.

use proc_macro2::{Span, TokenStream};
use quote::{format_ident, quote, quote_spanned};
use syn::ext::IdentExt;
use syn::{DeriveInput, Ident, Type, Visibility};

use crate::model::Setter;
use crate::types::{Kind, classify, is_named};

pub(super) fn expand(input: &DeriveInput, setters: &[Setter]) -> Option<TokenStream> {
    if setters.is_empty() {
        return None;
    }
    let ident = &input.ident;
    let (params, arguments, clause) = input.generics.split_for_impl();
    let type_params: Vec<_> = input.generics.type_params().map(|param| &param.ident).collect();
    let methods = setters.iter().map(|setter| method(setter, &type_params));
    Some(quote! {
        #[allow(non_snake_case)]
        impl #params #ident #arguments #clause { #(#methods)* }
    })
}

fn method(Setter { vis, ident, ty }: &Setter, type_params: &[&Ident]) -> TokenStream {
    // rustc does not report `dead_code` or `unreachable_pub` for tokens with a generated span.
    let generated = |span| Span::call_site().located_at(span);
    let name = format_ident!("with_{}", ident, span = generated(ident.span()));
    let vis = match vis {
        Visibility::Public(token) => quote_spanned!(generated(token.span)=> pub),
        _ => quote!(#vis),
    };
    let docs = format!("Sets `{}`.", ident.unraw());
    let (parameter, value) = match may_be_integer(ty, type_params) {
        true => (quote!(#ty), quote!(value)),
        false => {
            (quote!(impl ::core::convert::Into<#ty>), quote!(::core::convert::Into::into(value)))
        }
    };
    quote! {
        #[doc = #docs]
        #[must_use]
        #[inline]
        #vis fn #name(mut self, value: #parameter) -> Self {
            self.#ident = #value;
            self
        }
    }
}

/// Whether the type may be an integer. Integer setters cannot take `impl Into<T>`, because a
/// literal argument would default to `i32`, which does not convert to `i16`, for example.
fn may_be_integer(ty: &Type, type_params: &[&Ident]) -> bool {
    const OTHERS: [&str; 6] = ["u8", "u64", "u128", "i128", "usize", "isize"];
    matches!(classify(ty), Kind::Int(_))
        || OTHERS.iter().any(|name| is_named(ty, name))
        || type_params.iter().any(|param| is_named(ty, &param.to_string()))
}
