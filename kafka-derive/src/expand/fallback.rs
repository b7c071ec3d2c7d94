//! Stub impls for a type with errors, which prevent follow-on errors where it is used.

use proc_macro2::TokenStream;
use quote::{ToTokens, format_ident, quote};
use syn::{Data, DeriveInput};

use super::codec::{self, Codec};
use super::const_checks::{checks, default_checks};
use super::context::Context;
use super::generics::Impl;
use super::message::Traits;
use super::{acyclic, enums, map_entry, schema, std_traits};
use crate::model::{Kind, Role, Shape, Stubs};
use crate::types;

pub(super) fn expand(input: &DeriveInput, stubs: &Stubs) -> TokenStream {
    let ident = &input.ident;
    // Run the cross-type checks anyway, to report the struct's other errors.
    let known = stubs.known.as_ref().and_then(|model| match &model.shape {
        Shape::Struct(shape) => Some(Context::new(model, shape)),
        _ => None,
    });
    let types =
        known.iter().flat_map(|variant| &variant.fields).map(|planned| &planned.field.inner);
    let impls = &Impl::new(ident, &input.generics, types);
    let asserted = known.as_ref().map(asserted);
    let pairs = known.as_ref().and_then(map_entry::conversions);
    // Skip generic structs, whose schemas need `Codec` bounds that the stubs do not have.
    let known = known.as_ref().filter(|_| impls.is_one_type());
    let root =
        known.map_or_else(|| quote!(&__kafka::StructSchema::new("", &[])), schema::of_struct);

    let (ty, nullable) = match stubs.role {
        Role::Integer(int) => {
            let int = format_ident!("{}", int.rust());
            let ty = quote!(<::core::primitive::#int as __kafka::Codec<'_>>::TYPE);
            (ty, codec::never_null(impls, ident.span()))
        }
        _ => (
            quote!(__kafka::FieldType::Struct(#root)),
            impls.with_de(quote!(__kafka::Nullable), &[], quote!()),
        ),
    };
    let never = quote!(::core::unimplemented!());
    let default = codec::default(impls, &[], &never);
    let decode = quote!(#asserted #never);
    let named_defaults = codec::named_defaults(impls, &quote!(0));
    let conversions = match (stubs.role, &input.data) {
        (Role::Integer(int), Data::Enum(_)) => {
            Some(enums::conversions(impls, &format_ident!("{}", int.rust()), &never, &never))
        }
        _ => None,
    };
    let std_traits = stubs.std_traits.then(|| std_traits::impls(impls, &[], &never, &never));
    let codec = Codec {
        ty,
        inline: quote!(),
        decode,
        encode: never.clone(),
        is_default: (quote!(_), never),
    };
    let codec = codec.expand(impls, &[], quote!());
    let message = message(stubs, known, &root).map(|traits| traits.expand(impls, &[]));
    let schema = known.and_then(schema::item);
    let checks = known.map(between_types);
    quote!(#schema #default #codec #nullable #message #std_traits #named_defaults #conversions #pairs #checks)
}

/// Builds stub message traits from the attributes that are valid. `root` is an expression for the
/// struct schema.
fn message<'m>(
    stubs: &'m Stubs,
    known: Option<&Context<'_>>,
    root: &TokenStream,
) -> Option<Traits<'m>> {
    let kinds = match &stubs.role {
        Role::Message(kind) => std::slice::from_ref(kind),
        Role::AnyMessage => &[Kind::Request, Kind::Response, Kind::Metadata],
        _ => return None,
    };
    let message = known.and_then(|context| context.shape.message.as_ref());
    let schema = match known.zip(message) {
        Some((context, message)) => schema::of_message(context, message),
        None => quote! {
            __kafka::MessageSchema::new(__kafka::MessageKind::Data, __kafka::VersionRange::ALL, *#root)
        },
    };
    let api_key =
        message.and_then(|message| message.api_key).unwrap_or_default().into_token_stream();
    Some(Traits { kinds, schema, api_key, response: stubs.response.as_ref() })
}

/// Generates a no-op statement for each user-defined field type, which fails to compile if the type
/// has no codec.
fn asserted(context: &Context<'_>) -> TokenStream {
    let is_unknown = |ty| !context.impls.is_generic(ty) && !types::is_known(ty);
    let fields = context.fields.iter().filter(|planned| is_unknown(&planned.field.inner));
    let named = fields.map(|planned| planned.item("is_default"));
    quote!(#(_ = #named;)*)
}

fn between_types(context: &Context<'_>) -> TokenStream {
    let is_message = context.shape.message.is_some();
    let defaults = default_checks(context);
    let checks = is_message.then(|| checks(context));
    let types = context.fields.iter().map(|planned| &planned.field.inner);
    let acyclic = acyclic::expand(&context.impls, is_message, types);
    quote!(#defaults #checks #acyclic)
}
