//! Enums of requests.

use proc_macro2::TokenStream;
use quote::quote;
use syn::spanned::Spanned;
use syn::{Generics, Ident, Type};

use super::schema;
use super::spans::at;
use super::variants::Variants;
use crate::model::{RequestVariant, Requests};

pub(super) fn expand(ident: &Ident, generics: &Generics, shape: &Requests) -> TokenStream {
    let requests: Vec<_> = shape.variants.iter().map(|variant| &variant.request).collect();
    let variants = Variants::new(ident, generics, &requests, quote!(__kafka::RequestCodec));
    let (apis, checks) = variants.table(
        quote!(__kafka::RequestApi),
        |path| table(shape, path),
        |apis| checks(apis, shape),
    );
    let (de, index) = (&variants.impls.de, Vec::from_iter(0..requests.len()));
    let requests: Vec<_> = requests.iter().map(|request| variants.message(request)).collect();
    let idents = shape.variants.iter().map(|variant| &variant.ident);
    let fallback = shape.fallback.iter();
    let items = quote! {
        const APIS: &'static [__kafka::RequestApi] = #apis;
        #[inline]
        fn position(__value: __kafka::ApiKey) -> __kafka::Option<::core::primitive::usize> {
            #(if __value.0 == #requests::KEY { return __kafka::Some(#index); })*
            __kafka::None
        }
        #[inline]
        fn read_variant(
            __position: ::core::primitive::usize,
            __header: __kafka::RequestHeader,
            __cursor: &mut __kafka::Reader<#de>,
        ) -> __kafka::Result<__kafka::Received<Self>, __kafka::RequestError> {
            match __position {
                #(#index => #requests::read_variant(__header, __cursor, |__value| {
                    Self::#idents(::core::convert::From::from(__value))
                }),)*
                _ => ::core::unreachable!(),
            }
        }
        #(fn fallback(__value: __kafka::RequestFrame) -> __kafka::Option<Self> {
            __kafka::Some(Self::#fallback(__value))
        })*
    };
    let requests = variants.impls.with_de(quote!(__kafka::Requests), &variants.bounds, items);
    quote!(#requests #checks)
}

/// The APIs of the variants.
fn table(shape: &Requests, path: &dyn Fn(&Type) -> TokenStream) -> TokenStream {
    let requests = shape.variants.iter().map(|variant| path(&variant.request));
    let given = shape.variants.iter().map(given);
    quote!(&[#(__kafka::RequestApi::new(#requests::SCHEMAS, #given)),*])
}

/// The versions that the variant declares.
fn given(variant: &RequestVariant) -> TokenStream {
    match variant.versions {
        Some((versions, _)) => {
            let range = schema::range(versions);
            quote!(__kafka::Some(#range))
        }
        None => quote!(__kafka::None),
    }
}

/// The checks that only const evaluation can make: versions at their literal, others at the request.
fn checks(apis: &TokenStream, shape: &Requests) -> Vec<TokenStream> {
    let variants: Vec<_> = shape.variants.iter().map(|v| v.ident.to_string()).collect();
    // Without any range, no error has ranges to merge.
    let has_ranges = shape.variants.iter().any(|variant| variant.versions.is_some());
    let open = shape.variants.iter().filter(|_| has_ranges);
    let open: Vec<_> = open.map(|v| v.versions.is_none_or(|(it, _)| it.is_open_ended())).collect();
    let checks = shape.variants.iter().enumerate().map(|(index, variant)| {
        let given = given(variant);
        let names = quote!(&[#(#variants),*]);
        let versions = quote!(__kafka::check_served(#apis, #names, #index, #given));
        let key = quote!(__kafka::check_api_key(#apis, #names, #index, &[#(#open),*]));
        let ty = variant.request.span();
        let span = variant.versions.map_or(ty, |(_, span)| span);
        [at(key, ty), at(versions, span)]
    });
    checks.flatten().collect()
}

/// An empty impl next to errors, so that code that uses the enum does not fail too.
pub(super) fn fallback(ident: &Ident, generics: &Generics) -> TokenStream {
    expand(ident, generics, &Requests { variants: Vec::new(), fallback: None })
}
