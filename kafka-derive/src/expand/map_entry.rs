//! Generates the impls that make a struct the entry of a map.

use proc_macro2::TokenStream;
use quote::quote;

use super::context::{Context, Form};
use super::encode;

/// Generates the conversions to and from `(key, value)`, and the encoder for a borrowed pair.
pub(super) fn expand(context: &Context<'_>, bounds: &[TokenStream]) -> Option<TokenStream> {
    let [(key, key_type), (value, value_type)] = context.shape.map_entry.as_ref()?;
    let impls = &context.impls;
    let (entry, key_type, value_type) = (&impls.ty, impls.ty(key_type), impls.ty(value_type));
    let pair = quote!((#key_type, #value_type));
    let (de, params, predicates) = (&impls.de, &impls.params, &impls.predicates);
    let lifetime = impls.has_lifetimes().then_some(de).into_iter();
    let own_params = quote!(<#(#lifetime,)* #params>);

    let parts = Context::new(context.model, context.shape).in_parts();
    let write = encode::body(&parts, Form::Walk, "write");
    let locals = parts.fields.iter().map(|planned| planned.local());
    let types = [&key_type, &value_type];
    let key_layout = match context.fields.first() {
        Some(key) if !key.field.is_converted() && !key.field.ignorable => {
            let layout = key.item("LAYOUT");
            quote!(__kafka::Some(#layout))
        }
        _ => quote!(__kafka::None),
    };
    Some(quote! {
        #[automatically_derived]
        impl #own_params ::core::convert::From<#pair> for #entry where #predicates {
            fn from(__pair: #pair) -> Self { Self { #key: __pair.0, #value: __pair.1 } }
        }
        #[automatically_derived]
        impl #own_params ::core::convert::From<#entry> for #pair where #predicates {
            fn from(__entry: #entry) -> Self { (__entry.#key, __entry.#value) }
        }
        #[automatically_derived]
        impl<#de, #params> __kafka::MapEntry<#de, #key_type, #value_type> for #entry
        where #predicates #(#bounds),*
        {
            const LAYOUT: __kafka::Option<__kafka::WireLayout> = #key_layout;
            #[inline]
            fn write(#(#locals: &#types,)* __cursor: &mut __kafka::FieldWriter) { #write }
        }
    })
}
