//! The methods `with_…` of a struct with `setters`.

use proc_macro2::TokenStream;
use quote::{format_ident, quote};
use syn::ext::IdentExt;
use syn::{DeriveInput, Ident, Type};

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
        #[allow(dead_code, non_snake_case, unreachable_pub)]
        impl #params #ident #arguments #clause { #(#methods)* }
    })
}

fn method(Setter { vis, ident, ty }: &Setter, type_params: &[&Ident]) -> TokenStream {
    let name = format_ident!("with_{}", ident);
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

/// For `impl Into<i16>`, rustc would make a literal an `i32`, which does not convert.
fn may_be_integer(ty: &Type, type_params: &[&Ident]) -> bool {
    const OTHERS: [&str; 6] = ["u8", "u64", "u128", "i128", "usize", "isize"];
    matches!(classify(ty), Kind::Int(_))
        || OTHERS.iter().any(|name| is_named(ty, name))
        || type_params.iter().any(|param| is_named(ty, &param.to_string()))
}
