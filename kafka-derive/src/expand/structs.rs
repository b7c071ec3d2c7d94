//! Generates the impls for unit structs and structs with named fields.

use proc_macro2::TokenStream;
use quote::quote;

use super::codec::Codec;
use super::context::Context;
use super::{acyclic, decode, default, docs, encode, layout, message, schema, std_traits, tags};
use crate::model::{Model, Struct};

pub(super) fn expand(model: &Model, shape: &Struct) -> TokenStream {
    let context = &Context::new(model, shape);
    let impls = &context.impls;
    let bounds = &context.bounds(&impls.de);

    let default = default::expand(context);
    let codec = codec(context, bounds);
    let nullable = impls.with_de(quote!(__kafka::Nullable), bounds, quote!());
    let mut fields = vec![decode::walk(context), encode::walk(context), tags::expand(context)];
    if context.is_straight() {
        fields.extend([
            layout::expand(context),
            decode::straight(context),
            encode::straight(context),
        ]);
    }
    fields.extend(model.std_traits.then(|| std_traits::pair(context)));
    let fields = impls.with_de(quote!(__kafka::Struct), bounds, fields.into_iter().collect());
    let std_traits = model.std_traits.then(|| std_traits::expand(context));
    let message = message::expand(context);
    let docs = docs::expand(model, shape);
    let types = shape.fields.iter().map(|field| &field.inner);
    let acyclic = acyclic::expand(impls, shape.message.is_some(), types);
    let schema = schema::item(context);
    quote!(#schema #default #codec #nullable #fields #std_traits #message #docs #acyclic)
}

fn codec(context: &Context<'_>, bounds: &[TokenStream]) -> TokenStream {
    let de = &context.impls.de;
    let schema = schema::of_struct(context);
    let codec = Codec {
        ty: quote!(__kafka::FieldType::Struct(#schema)),
        inline: quote!(#[inline]),
        decode: quote!(__kafka::decode_struct(reader)),
        encode: quote!(__kafka::encode_struct(self, writer)),
        is_default: (quote!(_), default::is_default(context)),
    };
    let methods = quote!(const METHODS: __kafka::Methods<#de, Self> = __kafka::Methods::STRUCT;);
    codec.expand(&context.impls, bounds, methods)
}
