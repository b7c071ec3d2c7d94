//! The `Default` and `Codec` impls that every wire type needs.

use proc_macro2::{Span, TokenStream};
use quote::quote;

use super::generics::Impl;
use super::spans::as_written;

/// Generates the `Default` impl. It is inlined so that array elements can be constructed in place.
pub(super) fn default(impls: &Impl, bounds: &[TokenStream], value: &TokenStream) -> TokenStream {
    let default = quote!(#[inline] fn default() -> Self { #value });
    impls.plain(quote!(::core::default::Default), bounds, default)
}

/// The generated code for the required items of a `Codec` impl. The `decode` body can use the
/// parameter `reader`, and the `encode` body can use `writer`.
pub(super) struct Codec {
    pub(super) ty: TokenStream,
    /// The `#[inline]` attribute to put on `decode`, `encode` and `is_default`.
    pub(super) inline: TokenStream,
    pub(super) decode: TokenStream,
    pub(super) encode: TokenStream,
    /// The two variable parts of the generated `is_default` method: `(parameter pattern, body)`.
    pub(super) is_default: (TokenStream, TokenStream),
}

impl Codec {
    /// Generates the `Codec` impl. `more` holds any additional associated items.
    pub(super) fn expand(
        self,
        impls: &Impl,
        bounds: &[TokenStream],
        more: TokenStream,
    ) -> TokenStream {
        let Self { ty, inline, decode, encode, is_default: (default, is_default) } = self;
        let de = &impls.de;
        let items = quote! {
            const TYPE: __kafka::FieldType = #ty;
            #more
            #inline
            fn decode(reader: &mut __kafka::Reader<#de>) -> __kafka::Result<Self, __kafka::DecodeError> {
                #decode
            }
            #inline
            fn encode(&self, writer: &mut __kafka::Writer) -> __kafka::Result<(), __kafka::EncodeError> {
                #encode
            }
            #inline
            fn is_default(&self, #default: __kafka::DefaultValue) -> ::core::primitive::bool {
                #is_default
            }
        };
        impls.with_de(quote!(__kafka::Codec), bounds, items)
    }
}

/// Generates a `Nullable` impl for a numeric type, which can never be null. The impl has an
/// unsatisfiable bound, so that wrapping the type in an `Option` produces a custom compile error
/// that names the type.
pub(super) fn never_null(impls: &Impl, span: Span) -> TokenStream {
    let Impl { ty, de, .. } = impls;
    let bound = quote!(__kafka::Known<(&#de (), #ty)>: __kafka::NumberInOption<#ty>);
    // A qualified path with the user's span would trigger `unused_qualifications`, so use an alias.
    let nullable = as_written(impls.with_de(quote!(__Nullable), &[bound], quote!()), span);
    quote!(use __kafka::Nullable as __Nullable; #nullable)
}

/// Generates the `const fn` that converts a default such as `State::Stable` to its wire value.
/// `number` is the function's body. The method is inherent because constants cannot call trait
/// methods.
pub(super) fn named_defaults(impls: &Impl, number: &TokenStream) -> Option<TokenStream> {
    let ty = &impls.ty;
    (impls.is_one_type() && !impls.has_lifetimes()).then(|| quote! {
        impl #ty {
            #[doc(hidden)]
            #[inline]
            pub const fn __number_of_named_default(&self) -> ::core::primitive::i64 { #number as _ }
        }
    })
}
