//! Enums of requests.

use proc_macro2::{Span, TokenStream};
use quote::{ToTokens, quote};
use syn::spanned::Spanned;
use syn::{Generics, Ident, Lifetime};

use super::const_checks::at;
use super::generics::{Impl, replace};
use super::schema;
use crate::model::{Model, RequestVariant, Requests};

pub(super) fn expand(model: &Model, shape: &Requests) -> TokenStream {
    let impls = Impl::new(
        &model.ident,
        &model.generics,
        shape.variants.iter().map(|variant| &variant.request),
    );
    let Impl { params, ty, de, .. } = &impls;
    let codec = quote!(__kafka::RequestCodec);
    let requests: Vec<_> =
        shape.variants.iter().map(|variant| impls.ty(&variant.request)).collect();
    let idents = shape.variants.iter().map(|variant| &variant.ident);
    let given = shape.variants.iter().map(given);
    let index: Vec<_> = (0..requests.len()).collect();
    let bounds = shape.variants.iter().filter(|variant| impls.is_generic(&variant.request));
    let bounds: Vec<_> = bounds
        .map(|variant| {
            let request = impls.ty(&variant.request);
            quote!(#request: #codec<#de>)
        })
        .collect();
    let clause = impls.with(&bounds);
    let fallback = shape.fallback.as_ref().map(|fallback| {
        quote! {
            fn fallback(
                __value: __kafka::RequestFrame,
            ) -> __kafka::Option<Self> {
                __kafka::Some(Self::#fallback(__value))
            }
        }
    });
    let apis = quote! {
        &[#(__kafka::RequestApi::new(<#requests as #codec<#de>>::SCHEMAS, #given),)*]
    };
    // A generic enum is checked for each concrete type where it is used.
    let (apis, use_apis, checks) = match impls.is_one_type() {
        true => {
            // `APIS` has no value if one of the types is not a request.
            let known = known(model, shape);
            let checks = checks(&quote!(__KNOWN_APIS), shape);
            let checks = quote! {
                const __KNOWN_APIS: &[__kafka::RequestApi] = &[#known];
                #(const _: () = #checks;)*
            };
            (apis, None, checks)
        }
        false => {
            let checks = checks(&apis, shape);
            let use_apis = quote!(const { _ = <Self as __kafka::Requests<#de>>::APIS.len() });
            (quote!({ #(#checks;)* #apis }), Some(use_apis), TokenStream::new())
        }
    };
    quote! {
        #[automatically_derived]
        impl #params __kafka::Requests<#de> for #ty #clause {
            const APIS: &'static [__kafka::RequestApi] = #apis;
            #[inline]
            fn position(
                __value: __kafka::ApiKey,
            ) -> __kafka::Option<::core::primitive::usize> {
                #use_apis
                #(
                    if __value.0 == <#requests as #codec<#de>>::KEY {
                        return __kafka::Some(#index);
                    }
                )*
                __kafka::None
            }
            #[inline]
            fn read_variant(
                __position: ::core::primitive::usize,
                __header: __kafka::RequestHeader,
                __cursor: &mut __kafka::Reader<#de>,
            ) -> __kafka::Result<
                __kafka::Received<Self>,
                __kafka::RequestError,
            > {
                match __position {
                    #(#index => <#requests as #codec<#de>>::read_variant(
                        __header,
                        __cursor,
                        |__value| Self::#idents(::core::convert::From::from(__value)),
                    ),)*
                    _ => ::core::unreachable!(),
                }
            }
            #fallback
        }
        #checks
    }
}

/// The APIs of the variants, as far as rustc knows the requests.
fn known(model: &Model, shape: &Requests) -> TokenStream {
    let lifetimes: Vec<_> = model.generics.lifetimes().map(|it| it.lifetime.clone()).collect();
    let of_all = Lifetime::new("'static", Span::call_site());
    let apis = shape.variants.iter().map(|variant| {
        let request = replace(variant.request.to_token_stream(), &lifetimes, &of_all);
        let given = given(variant);
        quote!(__kafka::RequestApi::new(__kafka::Known::<#request>::SCHEMAS, #given),)
    });
    apis.collect()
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
    let Impl { params, ty, de, clause, .. } = &Impl::new(ident, generics, []);
    quote! {
        impl #params __kafka::Requests<#de> for #ty #clause {
            const APIS: &'static [__kafka::RequestApi] = &[];
            fn position(_: __kafka::ApiKey) -> __kafka::Option<::core::primitive::usize> {
                ::core::unimplemented!()
            }
            fn read_variant(
                _: ::core::primitive::usize,
                _: __kafka::RequestHeader,
                _: &mut __kafka::Reader<#de>,
            ) -> __kafka::Result<
                __kafka::Received<Self>,
                __kafka::RequestError,
            > {
                ::core::unimplemented!()
            }
        }
    }
}
