//! Structs with named fields, and unit structs.

use proc_macro2::TokenStream;
use quote::quote;

use super::context::Context;
use super::generics::Impl;
use super::{acyclic, decode, default, docs, encode, layout, message, schema, std_traits, tags};
use crate::model::{Kind, Model, Struct};

pub(super) fn expand(model: &Model, shape: &Struct) -> TokenStream {
    let context = &Context::new(model, shape);
    let Impl { params, ty, de, .. } = &context.impls;
    let clause = context.impls.with(&context.bounds(de));

    let (default, codec) = (default::expand(context), codec(context));
    let mut fields = vec![decode::walk(context), encode::walk(context), tags::expand(context)];
    if context.is_straight() {
        fields.extend([
            layout::expand(context),
            decode::straight(context),
            encode::straight(context),
        ]);
    }
    fields.extend(model.std_traits.then(|| std_traits::pair(context)));
    let std_traits = model.std_traits.then(|| std_traits::expand(context));
    let (message, docs) = (message::expand(context), docs::expand(model, shape));
    let types = shape.fields.iter().map(|field| &field.inner);
    let acyclic = acyclic::expand(&model.ident, &model.generics, shape.message.is_some(), types);

    quote! {
        #default
        #[automatically_derived]
        impl #params __kafka::Codec<#de> for #ty #clause { #codec }
        #[automatically_derived]
        impl #params __kafka::Nullable<#de> for #ty #clause {}
        #[automatically_derived]
        impl #params __kafka::Struct<#de> for #ty #clause { #(#fields)* }
        #std_traits #message #docs #acyclic
    }
}

/// The items of `Codec`.
fn codec(context: &Context<'_>) -> TokenStream {
    let de = &context.impls.de;
    let (schema, is_default) = (schema::of_struct(context), default::is_default(context));
    let mut decode = quote!(__kafka::decode_struct(reader));
    let mut encode = quote!(__kafka::encode_struct(self, writer));
    let mut inline = quote!(#[inline]);
    if context.is_straight() {
        decode = quote! {
            match reader.is_flexible() {
                true => __kafka::Struct::decode(reader),
                false => #decode,
            }
        };
        encode = quote! {
            match writer.is_flexible() {
                true => __kafka::Struct::encode(self, writer),
                false => #encode,
            }
        };
        // A message's straight-line code is compiled in the crate that defines the message. Without
        // `inline`, the functions that call this code are compiled there too.
        if context.shape.message.as_ref().is_some_and(|message| message.kind != Kind::Header) {
            inline = context.inline();
        }
    }
    quote! {
        const TYPE: __kafka::FieldType = __kafka::FieldType::Struct(#schema);
        const METHODS: __kafka::Methods<#de, Self> = __kafka::Methods::STRUCT;
        #inline
        fn decode(reader: &mut __kafka::Reader<#de>) -> __kafka::Result<Self, __kafka::DecodeError> {
            #decode
        }
        #inline
        fn encode(&self, writer: &mut __kafka::Writer) -> __kafka::Result<(), __kafka::EncodeError> {
            #encode
        }
        #[inline]
        fn is_default(&self, _: __kafka::DefaultValue) -> ::core::primitive::bool {
            #is_default
        }
    }
}
