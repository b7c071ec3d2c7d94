//! Enums of requests.

use proc_macro2::TokenStream;
use quote::quote;
use syn::spanned::Spanned;
use syn::{Generics, Ident, Lifetime, Type};

use super::generics::Impl;
use super::schema;
use super::spans::at;
use super::variants::Variants;
use crate::model::{RequestVariant, Requests};

pub(super) fn expand(ident: &Ident, generics: &Generics, shape: &Requests) -> TokenStream {
    let types: Vec<_> = shape.variants.iter().map(|variant| &variant.request).collect();
    let variants = Variants::new(ident, generics, &types, quote!(__kafka::Variant));
    let (impls, bounds) = (&variants.impls, &variants.bounds);
    let (own, checks) = variants.table(
        quote!(__kafka::RequestApi),
        |path| table(shape, path),
        |apis| checks(apis, shape),
    );
    let (de, count) = (&impls.de, types.len());
    let held: Vec<_> = types.iter().map(|ty| variants.message(ty)).collect();
    let idents = shape.variants.iter().map(|variant| &variant.ident);
    let fallback = shape.fallback.iter();
    let items = quote! {
        const APIS: &'static [__kafka::RequestApi] =
            &__INCLUDED.flatten::<{ __INCLUDED.count(#count) }>(#own);
        #[inline]
        fn position(__value: __kafka::ApiKey) -> __kafka::Option<::core::primitive::usize> {
            let __first = 0;
            #(
                if let __kafka::Some(__position) = #held::position(__value) {
                    return __kafka::Some(__first + __position);
                }
                let __first = __first + ::core::cmp::max(#held::INCLUDED.len(), 1);
            )*
            __kafka::None
        }
        #[inline]
        fn read_variant(
            __header: __kafka::RequestHeader,
            __cursor: &mut __kafka::Reader<#de>,
        ) -> __kafka::Result<__kafka::Received<Self>, __kafka::RequestError> {
            #(if #held::position(__header.request_api_key).is_some() {
                return #held::read_variant(__header, __cursor, |__value| {
                    Self::#idents(::core::convert::From::from(__value))
                });
            })*
            ::core::unreachable!()
        }
        #(fn fallback(__value: __kafka::RequestFrame) -> __kafka::Option<Self> {
            __kafka::Some(Self::#fallback(__value))
        })*
    };
    let requests = impls.with_de(quote!(__kafka::Requests), bounds, items);
    let variant = impls.with_de(quote!(__kafka::Variant), bounds, as_variant(de));
    let (included, visit) = (included(impls, &types), visit(impls, shape));
    quote!(#included #requests #variant #visit #checks)
}

/// The items with which another enum includes this one.
fn as_variant(de: &Lifetime) -> TokenStream {
    let requests = quote!(<Self as __kafka::Requests<#de>>);
    quote! {
        const INCLUDED: &'static [__kafka::RequestApi] = #requests::APIS;
        type Kind = __kafka::Included;
        #[inline]
        fn position(__value: __kafka::ApiKey) -> __kafka::Option<::core::primitive::usize> {
            #requests::position(__value)
        }
        #[inline]
        fn read_variant<__Outer>(
            __header: __kafka::RequestHeader,
            __cursor: &mut __kafka::Reader<#de>,
            __variant: impl ::core::ops::FnOnce(Self) -> __Outer,
        ) -> __kafka::Result<__kafka::Received<__Outer>, __kafka::RequestError> {
            #requests::read_variant(__header, __cursor).map(|__value| __value.map(__variant))
        }
    }
}

/// The APIs of the enums in the variants. Their number is the length of an array, which cannot depend
/// on a parameter, so a type with parameters counts as one request.
fn included(impls: &Impl, types: &[&Type]) -> TokenStream {
    let apis = types.iter().map(|ty| match impls.has_params(ty) {
        true => quote!(&[]),
        false => impls.statically(quote!(__kafka::Known::<#ty>::INCLUDED)),
    });
    quote!(const __INCLUDED: __kafka::Included = __kafka::Included(&[#(#apis),*]);)
}

/// The impl through which a server finds a handler for each variant.
fn visit(impls: &Impl, shape: &Requests) -> TokenStream {
    let Impl { ty, de, params, predicates, .. } = impls;
    let de = impls.has_lifetimes().then_some(de).into_iter();
    let types = shape.variants.iter().map(|variant| impls.ty(&variant.request));
    let fallback = shape.fallback.iter().map(|_| quote!(__kafka::FallbackVisitor));
    let traits: Vec<_> = types.map(|ty| quote!(__kafka::Visitor<#ty>)).chain(fallback).collect();
    let idents = shape.variants.iter().map(|variant| &variant.ident);
    quote! {
        #[automatically_derived]
        impl<#(#de,)* #params __Visitor> __kafka::VisitVariants<__Visitor> for #ty
        where #predicates #(__Visitor: #traits),*
        {
            fn visit_variants(__visitor: &mut __Visitor) {
                // A server never matches on the enum, and rustc would warn that no field is read.
                let _ = |__value: &Self| match __value { #(Self::#idents(__field) => {})* _ => {} };
                #(<__Visitor as #traits>::visit(__visitor);)*
            }
        }
    }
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
        let has_versions = variant.versions.is_some();
        let included =
            quote!(__kafka::Included::check(__INCLUDED, #apis, #names, #index, #has_versions));
        let ty = variant.request.span();
        let span = variant.versions.map_or(ty, |(_, span)| span);
        [at(key, ty), at(versions, span), at(included, span)]
    });
    checks.flatten().collect()
}

/// An empty impl next to errors, so that code that uses the enum does not fail too.
pub(super) fn fallback(ident: &Ident, generics: &Generics) -> TokenStream {
    expand(ident, generics, &Requests { variants: Vec::new(), fallback: None })
}
