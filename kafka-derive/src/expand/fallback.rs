//! Empty impls next to errors, so that code that uses the type does not fail too.

use proc_macro2::TokenStream;
use quote::{ToTokens, format_ident, quote};
use syn::{Generics, Ident};

use super::codec::{self, Codec};
use super::const_checks::{checks, default_checks};
use super::context::{Context, FieldPlan};
use super::generics::Impl;
use super::message::Traits;
use super::{acyclic, schema};
use crate::check::Analysis;
use crate::model::Shape;
use crate::types;

pub(super) fn expand(ident: &Ident, generics: &Generics, checked: &Analysis) -> TokenStream {
    // A struct with a mistake that leaves its schema known. The checks between types show what else is wrong.
    let refused = checked.refused.as_ref().and_then(|model| match &model.shape {
        Shape::Struct(shape) => Some(Context::new(model, shape)),
        _ => None,
    });
    let types = refused.iter().flat_map(right_fields).map(|planned| &planned.field.inner);
    let impls = &Impl::new(ident, generics, types);
    let asserted = refused.as_ref().map(asserted);
    // The schema of a generic struct needs the bounds of a codec.
    let refused = refused.as_ref().filter(|_| impls.is_one_type());
    let root =
        refused.map_or_else(|| quote!(&__kafka::StructSchema::new("", &[])), schema::of_struct);

    let (ty, nullable) = match checked.integer.map(|int| format_ident!("{}", int.rust())) {
        Some(int) => (
            quote!(<::core::primitive::#int as __kafka::Codec<'_>>::TYPE),
            codec::never_null(impls, ident.span()),
        ),
        None => (
            quote!(__kafka::FieldType::Struct(#root)),
            impls.with_de(quote!(__kafka::Nullable), &[], quote!()),
        ),
    };
    let never = quote!(::core::unimplemented!());
    let (default, decode) = (codec::default(impls, &[], &never), quote!(#asserted #never));
    let codec = Codec {
        ty,
        inline: quote!(),
        decode,
        encode: never.clone(),
        is_default: (quote!(_), never),
    };
    let codec = codec.expand(impls, &[], quote!());
    let message = message(checked, refused, &root).map(|traits| traits.expand(impls, &[]));
    let (schema, checks) = (refused.and_then(schema::item), refused.map(between_types));
    quote!(#schema #default #codec #nullable #message #checks)
}

/// What is known of a message whose struct has the schema `root`.
fn message<'m>(
    checked: &'m Analysis,
    refused: Option<&Context<'_>>,
    root: &TokenStream,
) -> Option<Traits<'m>> {
    let message = refused.and_then(|context| context.shape.message.as_ref());
    let schema = match refused.zip(message) {
        Some((context, message)) => schema::of_message(context, message),
        None => quote! {
            __kafka::MessageSchema::new(__kafka::MessageKind::Data, __kafka::VersionRange::ALL, *#root)
        },
    };
    let api_key =
        message.and_then(|message| message.api_key).unwrap_or_default().into_token_stream();
    Some(Traits { kind: checked.kind?, schema, api_key, response: checked.response.as_ref() })
}

fn right_fields<'c, 'm>(context: &'c Context<'m>) -> impl Iterator<Item = &'c FieldPlan<'m>> {
    context.fields.iter().filter(|planned| !planned.field.is_refused)
}

/// Names each type that only rustc knows, so that rustc reports one without a codec.
fn asserted(context: &Context<'_>) -> TokenStream {
    let is_unknown = |ty| !context.impls.is_generic(ty) && !types::is_known(ty);
    let fields = right_fields(context).filter(|planned| is_unknown(&planned.field.inner));
    let named = fields.map(|planned| planned.item("is_default"));
    quote!(#(_ = #named;)*)
}

fn between_types(context: &Context<'_>) -> TokenStream {
    let is_message = context.shape.message.is_some();
    let (defaults, checks) = (default_checks(context), is_message.then(|| checks(context)));
    let types = right_fields(context).map(|planned| &planned.field.inner);
    let acyclic = acyclic::expand(&context.impls, is_message, types);
    quote!(#defaults #checks #acyclic)
}
