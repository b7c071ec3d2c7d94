//! Generates the impls for `#[kafka(requests)]` enums.

use proc_macro2::{TokenStream, TokenTree};
use quote::{quote, quote_spanned};
use syn::spanned::Spanned;
use syn::{Generics, Ident, Type};

use super::generics::Impl;
use super::schema;
use super::spans::{as_written, at};
use super::variants::Variants;
use crate::lints::allow_qualified;
use crate::model::{RequestVariant, Requests};

pub(super) fn expand(ident: &Ident, generics: &Generics, shape: &Requests) -> TokenStream {
    let types: Vec<_> = shape.variants.iter().map(|variant| &variant.request).collect();
    let variants = Variants::new(ident, generics, &types, quote!(__kafka::Variant));
    let impls = &variants.impls;
    let bounds = &variants.bounds;
    let (own, checks) = variants.table(
        quote!(__kafka::RequestApi),
        |path| table(shape, path),
        |apis| checks(apis, shape),
    );
    let de = &impls.de;
    let lookup = lookup(&variants, shape, &own);

    // Try `replaces` variants first, because an included enum would also decode their APIs.
    let mut by_precedence: Vec<_> = shape.variants.iter().collect();
    by_precedence.sort_by_key(|variant| !variant.replaces);
    let messages: Vec<_> =
        by_precedence.iter().map(|variant| variants.message(&variant.request)).collect();
    let idents = by_precedence.iter().map(|variant| &variant.ident);
    let fallback = shape.fallback.iter();
    let items = quote! {
        type Enum = Self;
        #lookup
        #[inline]
        fn read_variant(
            __header: __kafka::RequestHeader,
            __cursor: &mut __kafka::Reader<#de>,
        ) -> __kafka::Result<__kafka::Received<Self>, __kafka::RequestError> {
            #(if #messages::position(__header.request_api_key).is_some() {
                return #messages::read_variant(__header, __cursor, |__value| {
                    Self::#idents(::core::convert::From::from(__value))
                });
            })*
            // Without an unwind path that drops the header, LLVM does not copy it to the stack.
            ::core::mem::forget(__header);
            ::core::unreachable!()
        }
        #(fn fallback(__value: __kafka::RequestFrame) -> __kafka::Option<Self> {
            __kafka::Some(Self::#fallback(__value))
        })*
    };
    let requests = impls.with_de(quote!(__kafka::Requests), bounds, items);
    let variant = impls.with_de(quote!(__kafka::Variant), bounds, as_variant(&variants, shape));
    let included = included(impls, shape);
    let visit = visit(ident, impls, shape);
    quote!(#included #requests #variant #visit #checks)
}

/// Generates the `APIS` table and its lookup function, `position`. `own` is an expression for a
/// table with one row per variant. If a variant holds another request enum, `APIS` replaces that
/// variant's row with the nested enum's APIs.
fn lookup(variants: &Variants, shape: &Requests, own: &TokenStream) -> TokenStream {
    let de = &variants.impls.de;
    let count = shape.variants.len();
    let mut apis = quote!(&__INCLUDED.flatten::<{ __INCLUDED.count(#count) }>(#own));

    let position = if shape.variants.iter().any(|variant| variant.replaces) {
        // Replaced APIs are removed from the table, so search it instead of computing the position.
        apis = quote!(__kafka::Included::trim(#apis));
        quote!(__kafka::Included::position(<Self as __kafka::Requests<#de>>::APIS, __value))
    } else {
        let messages = shape.variants.iter().map(|variant| variants.message(&variant.request));
        quote! {
            let __first = 0;
            #(
                if let __kafka::Some(__position) = #messages::position(__value) {
                    return __kafka::Some(__first + __position);
                }
                let __first = __first + ::core::cmp::max(#messages::INCLUDED.len(), 1);
            )*
            __kafka::None
        }
    };
    quote! {
        const APIS: &'static [__kafka::RequestApi] = #apis;
        #[inline]
        fn position(__value: __kafka::ApiKey) -> __kafka::Option<::core::primitive::usize> {
            #position
        }
    }
}

/// Generates this enum's encode function, and the items needed to nest it in another request enum.
fn as_variant(variants: &Variants, shape: &Requests) -> TokenStream {
    let read = shape.variants.iter().filter(|variant| !variant.expects_dead_code);
    let (idents, messages): (Vec<_>, Vec<_>) =
        read.map(|variant| (&variant.ident, variants.message(&variant.request))).unzip();
    let de = &variants.impls.de;
    let fallback = shape.fallback.iter().filter(|_| !shape.fallback_expects_dead_code);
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
        #[inline]
        fn write_variant(
            __value: &Self,
            __header: __kafka::RequestHeader,
        ) -> __kafka::Option<__kafka::Result<__kafka::RequestFrame, __kafka::EncodeError>> {
            match __value {
                #(Self::#idents(__field) => #messages::write_variant(__field, __header),)*
                #(Self::#fallback(__field) => __kafka::RequestFrame::write_variant(__field, __header),)*
                _ => __kafka::None,
            }
        }
    }
}

/// Generates `__INCLUDED`, which lists the APIs of each request enum nested in this enum. A variant
/// with a generic type is treated as a single request, because an array length cannot depend on a
/// generic parameter.
fn included(impls: &Impl, shape: &Requests) -> TokenStream {
    let types = shape.variants.iter().map(|variant| &variant.request);
    let apis = types.map(|ty| match impls.has_params(ty) {
        true => quote!(&[]),
        false => impls.with_static_lifetimes(quote!(__kafka::Known::<#ty>::INCLUDED)),
    });
    let replaces = shape.variants.iter().map(|variant| variant.replaces);
    quote! {
        const __INCLUDED: __kafka::Included =
            __kafka::Included { apis: &[#(#apis),*], replaces: &[#(#replaces),*] };
    }
}

/// Generates the `VisitVariants` impl, which a server uses to find each variant's handler.
///
/// The trait, type and bounds use the user's spans. With generated spans, rustc would suggest
/// writing the impl manually.
fn visit(ident: &Ident, impls: &Impl, shape: &Requests) -> TokenStream {
    let Impl { ty, de, params, predicates, .. } = impls;
    let de = impls.has_lifetimes().then_some(de).into_iter();
    // A qualified path with the user's span would trigger `unused_qualifications`, so use an alias.
    let trait_path = quote_spanned!(ident.span()=> __VisitVariants<__Visitor>);
    let ty = ty.clone().into_iter().map(|token| match token {
        TokenTree::Punct(_) => as_written(token.into(), ident.span()),
        token => token.into(),
    });

    let requests = shape.variants.iter().map(|variant| {
        let ty = impls.ty(&variant.request);
        let span = variant.ident.span();
        let method = if variant.replaces { quote!(visit_replacing) } else { quote!(visit) };
        let visitor = allow_qualified(quote_spanned!(span=> __kafka::Visitor));
        (quote_spanned!(span=> #visitor<#ty>), method)
    });
    let fallback = shape.fallback.iter();
    let fallback = fallback.map(|ident| {
        (allow_qualified(quote_spanned!(ident.span()=> __kafka::FallbackVisitor)), quote!(visit))
    });
    let (traits, methods): (Vec<_>, Vec<_>) = requests.chain(fallback).unzip();

    // A server never matches on the enum, and rustc would warn that no field is read.
    let read = shape.variants.iter().filter(|variant| !variant.expects_dead_code);
    let read = read.map(|variant| &variant.ident);
    quote! {
        use __kafka::VisitVariants as __VisitVariants;
        #[automatically_derived]
        impl<#(#de,)* #params __Visitor> #trait_path for #(#ty)* where #predicates #(__Visitor: #traits),* {
            fn visit_variants(__visitor: &mut __Visitor) {
                let _ = |__value: &Self| match __value { #(Self::#read(__field) => {})* _ => {} };
                #(<__Visitor as #traits>::#methods(__visitor);)*
            }
        }
    }
}

/// Generates the `RequestApi` table, with one row per variant.
fn table(shape: &Requests, path: &dyn Fn(&Type) -> TokenStream) -> TokenStream {
    let requests = shape.variants.iter().map(|variant| path(&variant.request));
    let declared = shape.variants.iter().map(declared_versions);
    quote!(&[#(__kafka::RequestApi::new(#requests::SCHEMAS, #declared)),*])
}

/// Generates the variant's `versions` attribute as an `Option<VersionRange>` expression.
fn declared_versions(variant: &RequestVariant) -> TokenStream {
    match variant.versions {
        Some((versions, _)) => {
            let range = schema::range(versions);
            quote!(__kafka::Some(#range))
        }
        None => quote!(__kafka::None),
    }
}

/// Generates the const checks. Version errors point at the range literal, and other errors at the
/// request type.
fn checks(apis: &TokenStream, shape: &Requests) -> Vec<TokenStream> {
    let variants: Vec<_> = shape.variants.iter().map(|v| v.ident.to_string()).collect();
    // The list is only needed to merge ranges in an error message, so omit it if there are no
    // ranges.
    let has_ranges = shape.variants.iter().any(|variant| variant.versions.is_some());
    let open = shape.variants.iter().filter(|_| has_ranges);
    let open: Vec<_> =
        open.map(|v| v.versions.is_none_or(|(range, _)| range.is_open_ended())).collect();
    let checks = shape.variants.iter().enumerate().map(|(index, variant)| {
        let declared = declared_versions(variant);
        let names = quote!(&[#(#variants),*]);
        let versions = quote!(__kafka::check_served(#apis, #names, #index, #declared));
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

/// Generates a stub impl for an enum with errors, to prevent follow-on errors.
pub(super) fn fallback(ident: &Ident, generics: &Generics) -> TokenStream {
    expand(
        ident,
        generics,
        &Requests { variants: Vec::new(), fallback: None, fallback_expects_dead_code: false },
    )
}
