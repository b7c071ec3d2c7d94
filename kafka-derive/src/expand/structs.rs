//! Generates the impls for unit structs and structs with named fields.

use proc_macro2::TokenStream;
use quote::quote;

use super::codec::Codec;
use super::context::{Context, FieldPlan};
use super::presence::Presence;
use super::{
    acyclic, decode, default, docs, encode, layout, map_entry, message, schema, std_traits, tags,
};
use crate::model::{Absence, Model, Struct};
use crate::types::{Kind, classify};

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
    let map_entry = map_entry::expand(context, bounds);
    quote!(#schema #default #codec #nullable #fields #std_traits #message #docs #acyclic #map_entry)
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
    let boxes = context.fields.iter().filter_map(|planned| boxes(context, planned));
    let nested = context.fields.iter().filter_map(|planned| placeholders(context, planned));
    let has_placeholder = context.fields.iter().any(FieldPlan::has_placeholder);
    let placeholder = has_placeholder.then(|| quote!(.with_placeholder()));
    let skipped = skipped(context);
    let methods = quote! {
        const METHODS: __kafka::Methods<#de, Self> = __kafka::Methods::STRUCT #(#boxes)* #(#nested)* #placeholder #skipped;
    };
    codec.expand(&context.impls, bounds, methods)
}

/// Generates the builder call that counts the boxes that a field allocates even if it is absent.
pub(super) fn boxes(context: &Context<'_>, planned: &FieldPlan<'_>) -> Option<TokenStream> {
    let field = planned.field;
    let layout = custom_layout(context, planned)?;
    let is_built = field.absence.is_none() && !default::is_null(planned);
    let is_inline = planned.positional == Presence::Always && !field.is_nullable;
    Some(quote!(.holding(#layout, #is_built, #is_inline)))
}

/// Generates the builder call that counts the placeholders in the default of a field's type.
fn placeholders(context: &Context<'_>, planned: &FieldPlan<'_>) -> Option<TokenStream> {
    let keeps_default = match planned.field.absence {
        None => true,
        // An inline `None` decodes as `Some` of that default.
        Some(Absence::Optional) => planned.positional != Presence::Never,
        Some(Absence::Sentinel) => false,
    };
    let layout = custom_layout(context, planned)?;
    (keeps_default && !default::is_null(planned)).then(|| quote!(.with_default_of(#layout)))
}

/// Generates the layout of a field's type, if that type can contain boxes or placeholders.
fn custom_layout(context: &Context<'_>, planned: &FieldPlan<'_>) -> Option<TokenStream> {
    let may_contain = matches!(classify(&planned.field.inner), Kind::Box(_) | Kind::Other);
    (planned.may_be_custom() && may_contain).then(|| schema::layout(&context.impls, planned))
}

/// Generates the builder call that swaps the `skip` fields of two messages.
fn skipped(context: &Context<'_>) -> Option<TokenStream> {
    let fields = context.shape.skipped.iter().map(|(ident, _)| ident);
    (context.shape.message.is_some() && !context.shape.skipped.is_empty()).then(|| {
        quote! {
            .skipping(|__value: &mut Self, __other: &mut Self| {
                #(::core::mem::swap(&mut __value.#fields, &mut __other.#fields);)*
            })
        }
    })
}
