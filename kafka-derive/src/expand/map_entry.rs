//! Generates the impls that make a struct the entry of a map.

use proc_macro2::TokenStream;
use quote::quote;

use super::context::{Context, Form};
use super::encode;
use super::generics::Impl;

/// Generates the conversions to and from `(key, value)`.
pub(super) fn conversions(context: &Context<'_>) -> Option<TokenStream> {
    let [(key, key_type), (value, value_type)] = context.shape.map_entry.as_ref()?;
    let impls = &context.impls;
    let (entry, key_type, value_type) = (&impls.ty, impls.ty(key_type), impls.ty(value_type));
    let pair = quote!((#key_type, #value_type));
    let params = &impls.params;
    let predicates = &impls.predicates;
    let lifetime = impls.has_lifetimes().then_some(&impls.de).into_iter();
    let params = quote!(<#(#lifetime,)* #params>);
    Some(quote! {
        #[automatically_derived]
        impl #params ::core::convert::From<#pair> for #entry where #predicates {
            fn from(__pair: #pair) -> Self { Self { #key: __pair.0, #value: __pair.1 } }
        }
        #[automatically_derived]
        impl #params ::core::convert::From<#entry> for #pair where #predicates {
            fn from(__entry: #entry) -> Self { (__entry.#key, __entry.#value) }
        }
    })
}

/// Generates the conversions, and the encoder for a borrowed pair.
pub(super) fn expand(context: &Context<'_>, bounds: &[TokenStream]) -> Option<TokenStream> {
    let impls = &context.impls;
    let types = context.shape.map_entry.as_ref()?.each_ref().map(|(_, ty)| impls.ty(ty));
    let Impl { ty: entry, de, params, predicates, .. } = impls;
    let conversions = conversions(context);

    let parts = Context::new(context.model, context.shape).in_parts();
    let write = encode::body(&parts, Form::Walk, "write");
    let locals = parts.fields.iter().map(|planned| planned.local());
    let key_layout = match context.fields.first() {
        Some(key) if !key.field.is_converted() && !key.field.ignorable => {
            let layout = key.item("LAYOUT");
            quote!(__kafka::Some(#layout))
        }
        _ => quote!(__kafka::None),
    };
    Some(quote! {
        #conversions
        #[automatically_derived]
        impl<#de, #params> __kafka::MapEntry<#de, #(#types),*> for #entry
        where #predicates #(#bounds),*
        {
            const LAYOUT: __kafka::Option<__kafka::WireLayout> = #key_layout;
            #[inline]
            fn write(#(#locals: &#types,)* __cursor: &mut __kafka::FieldWriter) { #write }
        }
    })
}
