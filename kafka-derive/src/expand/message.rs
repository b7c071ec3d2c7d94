//! The impls that make a struct a message.

use proc_macro2::{Span, TokenStream};
use quote::quote;
use syn::Type;
use syn::spanned::Spanned;

use super::const_checks::{at, checks, default_checks, field_checks, pair_check};
use super::context::Context;
use super::generics::Impl;
use super::schema;
use crate::model::Kind;

pub(super) fn expand(context: &Context<'_>) -> TokenStream {
    let impls = &context.impls;
    let defaults = default_checks(context);
    let Some(message) = &context.shape.message else { return defaults };
    let (params, de) = impls.without_de(&context.model.generics);
    let ty = &impls.ty;
    let clause = impls.with(&context.bounds(&de));
    let schema = schema::of_message(context, message);
    let schema = match impls.is_one_type() {
        true => quote!(&#schema),
        false => {
            let checks = field_checks(context, &quote!(&__schema));
            quote!(&{ let __schema = #schema; #(#checks;)* __schema })
        }
    };
    let api_key = message.api_key.unwrap_or_default();
    let api_key = quote!(__kafka::ApiKey(#api_key));
    let of_kind = match message.kind {
        Kind::Request => {
            let response = response(impls, message.response.as_ref());
            let Impl { params: de_params, de, .. } = impls;
            let whole = impls.with(&[quote!(Self: __kafka::Request + __kafka::Codec<#de>)]);
            let api_key = match impls.is_one_type() {
                true => api_key,
                false => {
                    let check = pair_check(context, &quote!(Self));
                    quote!({ #check; #api_key })
                }
            };
            // rustc reports a response that is more private than its request at the whole item.
            let of_response =
                message.response.as_ref().map_or_else(Span::call_site, |ty| ty.span());
            let of_response = at(quote!(type Response = #response;), of_response);
            Some(quote! {
                #[automatically_derived]
                impl #params __kafka::Request for #ty #clause {
                    const API_KEY: __kafka::ApiKey = #api_key;
                    #of_response
                }
                #[automatically_derived]
                impl #de_params __kafka::RequestCodec<#de> for #ty #whole {}
            })
        }
        Kind::Response => Some(quote! {
            #[automatically_derived]
            impl #params __kafka::Response for #ty #clause {
                const API_KEY: __kafka::ApiKey = #api_key;
            }
        }),
        Kind::Metadata | Kind::CoordinatorKey | Kind::CoordinatorValue => {
            let Impl { params: de_params, de, .. } = impls;
            let whole = impls.with(&[quote!(Self: __kafka::Codec<#de>)]);
            Some(quote! {
                #[automatically_derived]
                impl #de_params __kafka::RecordCodec<#de> for #ty #whole {}
            })
        }
        _ => None,
    };
    let checks = match impls.is_one_type() {
        true => checks(context),
        false => TokenStream::new(),
    };
    quote! {
        #[automatically_derived]
        impl #params __kafka::KafkaMessage for #ty #clause {
            const SCHEMA: &'static __kafka::MessageSchema = #schema;
        }
        #of_kind
        #defaults
        #checks
    }
}

/// The response type of a request, or a placeholder if it is missing, which is already reported.
pub(super) fn response(impls: &Impl, response: Option<&Type>) -> TokenStream {
    response.map_or_else(|| quote!(__kafka::NoResponse), |response| impls.ty(response))
}
