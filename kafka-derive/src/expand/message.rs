//! The impls that make a struct a message.

use proc_macro2::{Span, TokenStream};
use quote::{ToTokens, quote};
use syn::Type;
use syn::spanned::Spanned;

use super::const_checks::{checks, default_checks, field_checks, pair_check};
use super::context::Context;
use super::generics::Impl;
use super::schema;
use super::spans::at;
use crate::model::Kind;

/// Generates a struct's const checks and, if it is a message, its message trait impls.
pub(super) fn expand(context: &Context<'_>) -> TokenStream {
    let impls = &context.impls;
    let defaults = default_checks(context);
    let Some(message) = &context.shape.message else { return defaults };
    let mut schema = schema::of_message(context, message);
    let mut api_key = message.api_key.unwrap_or_default().into_token_stream();
    if !impls.is_one_type() {
        let fields = field_checks(context, &quote!(&__schema));
        let pair = pair_check(context, &quote!(Self));
        schema = quote!({ let __schema = #schema; #(#fields;)* __schema });
        api_key = quote!({ #pair; #api_key });
    }
    let kinds = &[message.kind];
    let traits = Traits { kinds, schema, api_key, response: message.response.as_ref() };
    let traits = traits.expand(impls, &context.bounds(&impls.plain_de()));
    let checks = impls.is_one_type().then(|| checks(context));
    quote!(#traits #defaults #checks)
}

/// The input for generating `KafkaMessage` and kind-specific impls such as `Request`.
pub(super) struct Traits<'m> {
    /// The message kinds whose traits to implement. This is normally one kind. If an error left the
    /// kind unknown, the stub impls cover several kinds.
    pub(super) kinds: &'m [Kind],
    pub(super) schema: TokenStream,
    pub(super) api_key: TokenStream,
    /// The response type. For a request, `None` means that an error was already reported.
    pub(super) response: Option<&'m Type>,
}

impl Traits<'_> {
    pub(super) fn expand(self, impls: &Impl, bounds: &[TokenStream]) -> TokenStream {
        let Self { kinds, schema, api_key, response } = self;
        let de = &impls.de;
        let schema = quote!(const SCHEMA: &'static __kafka::MessageSchema = &#schema;);
        let api_key = quote!(const API_KEY: __kafka::ApiKey = __kafka::ApiKey(#api_key););
        let in_variants = |codec, message, items| {
            let bound =
                (!impls.is_one_type()).then(|| quote!(Self: #message + __kafka::Codec<#de>));
            impls.with_de(codec, bound.as_slice(), items)
        };
        let mut tokens = impls.plain(quote!(__kafka::KafkaMessage), bounds, schema);
        for kind in kinds {
            match kind {
                Kind::Request => {
                    // If the response type is too private, rustc reports the whole associated type,
                    // so span it at the response.
                    let span = response.map_or_else(Span::call_site, Type::span);
                    // The field bounds do not imply that the response implements `Response`.
                    let generic = response.filter(|ty| impls.is_generic(ty));
                    let generic = generic.map(|ty| impls.ty(ty));
                    let of_response = generic.map(|ty| quote!(#ty: __kafka::Response));
                    let bounds: Vec<_> = bounds.iter().cloned().chain(of_response).collect();

                    let response =
                        response.map_or_else(|| quote!(__kafka::NoResponse), |ty| impls.ty(ty));
                    let response = at(quote!(type Response = #response;), span);
                    tokens.extend(impls.plain(
                        quote!(__kafka::Request),
                        &bounds,
                        quote!(#api_key #response),
                    ));
                    let frame = if impls.has_lifetimes() { quote!(&#de ()) } else { quote!(()) };
                    tokens.extend(in_variants(
                        quote!(__kafka::RequestCodec),
                        quote!(__kafka::Request),
                        quote!(type Frame = #frame;),
                    ));
                }
                Kind::Response => {
                    tokens.extend(impls.plain(quote!(__kafka::Response), bounds, api_key.clone()))
                }
                Kind::Metadata | Kind::CoordinatorKey | Kind::CoordinatorValue => {
                    tokens.extend(in_variants(
                        quote!(__kafka::RecordCodec),
                        quote!(__kafka::KafkaMessage),
                        quote!(),
                    ));
                }
                _ => {}
            }
        }
        tokens
    }
}
