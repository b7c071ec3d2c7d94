//! `Default`, with the schema's defaults, and the tests for default values.

use proc_macro2::TokenStream;
use quote::{quote, quote_spanned};
use syn::spanned::Spanned;
use syn::{Path, Type};

use super::codec;
use super::context::{Context, FieldPlan};
use super::spans::at;
use crate::model::{DefaultLiteral, Field};
use crate::types::{self, Kind, classify, ends_in};

/// The impl of `Default`.
pub(super) fn expand(context: &Context<'_>) -> TokenStream {
    let value = context.construct(value, None);
    codec::default(&context.impls, &bounds(context), &value)
}

/// The bounds on the type parameters for `Default`.
fn bounds(context: &Context<'_>) -> Vec<TokenStream> {
    let impls = &context.impls;
    let generic = context.fields.iter().filter(|p| impls.is_generic(&p.field.inner));
    let bound = |planned: &FieldPlan<'_>| {
        let inner = &impls.ty(&planned.field.inner);
        match planned.field.is_nullable && !is_some(planned) {
            _ if planned.field.optional => None,
            _ if planned.adapter.is_some() => {
                let adapter = planned.adapter_bound();
                let codec = impls.any_bound(inner, planned.field.is_nullable);
                Some(quote!(#adapter, #codec))
            }
            _ if planned.has_default_value() => Some(impls.any_bound(inner, false)),
            true => None,
            false => Some(quote!(#inner: ::core::default::Default)),
        }
    };
    generic.filter_map(bound).collect()
}

/// Whether the default of an `Option` is not null.
fn is_some(planned: &FieldPlan<'_>) -> bool {
    let default = planned.field.default.as_ref().map(|default| &default.value);
    planned.field.is_nullable && !matches!(default, None | Some(DefaultLiteral::Null))
}

/// The default of an integer or a bool. Because of the suffix, rustc rejects another type with that name.
fn literal(planned: &FieldPlan<'_>) -> Option<TokenStream> {
    let default = planned.field.default.as_ref().map(|default| &default.value);
    match (classify(&planned.field.inner), default) {
        _ if !planned.is_primitive() => None,
        // An integer that Rust does not have is a struct, and has no literals.
        (Kind::Int(int), _) if int.rust().starts_with(char::is_uppercase) => None,
        (Kind::Int(int), None) => format!("0{}", int.rust()).parse().ok(),
        (Kind::Int(int), Some(DefaultLiteral::Int(value))) => {
            format!("{value}{}", int.rust()).parse().ok()
        }
        (Kind::Bool, None) => Some(quote!(false)),
        (Kind::Bool, Some(DefaultLiteral::Bool(value))) => Some(quote!(#value)),
        _ => None,
    }
}

/// The runtime's `Conversion` for a field with `optional` or `with`.
pub(super) fn conversion(planned: &FieldPlan<'_>) -> Option<TokenStream> {
    let field = planned.field;
    let wire = &planned.wire;
    field.is_converted().then(|| {
        let make = wire_value(planned);
        let test = wire_test(planned, &quote!((*__wire)));
        let adapter = planned.adapter.as_ref().map(|(by, of)| match field.is_nullable {
            true => quote!(.with_nullable::<#by, #of>()),
            false => quote!(.with::<#by, #of>()),
        });
        let optional = field.optional.then(|| quote!(.optional()));
        quote!(__kafka::Conversion::<#wire>::new(|| #make, |__wire| #test) #adapter #optional)
    })
}

/// The value of a field that the bytes do not contain.
pub(super) fn value(planned: &FieldPlan<'_>) -> TokenStream {
    match conversion(planned) {
        None => wire_value(planned),
        Some(_) if planned.field.optional => quote!(__kafka::None),
        Some(conversion) => quote!(#conversion.absent()),
    }
}

/// The schema's default of a field.
fn wire_value(planned: &FieldPlan<'_>) -> TokenStream {
    let ty = &planned.field.inner;
    let is_nullable = planned.field.is_nullable;
    if is_nullable && !is_some(planned) {
        return quote!(__kafka::None);
    }
    if let Some(literal) = literal(planned) {
        return literal;
    }
    // The impl of `Default` has only the bounds that each of these calls needs.
    let is_generic = planned.is_generic;
    let value = if !planned.has_default_value() && (is_generic || is_std_or_known(ty)) {
        quote!(::core::default::Default::default())
    } else {
        let from_default = match is_generic {
            true => quote!(__kafka::Codec::from_default),
            false => planned.item("from_default"),
        };
        let default = in_schema(planned.field);
        quote!(#from_default(#default))
    };
    if is_nullable { quote!(__kafka::Some(#value)) } else { value }
}

/// Whether the type's `Default` is the default of the schema: it is a `Vec`, or one of Kafka's types
/// other than a struct.
fn is_std_or_known(ty: &Type) -> bool {
    types::is_known(ty) || matches!(classify(ty), Kind::Array(_)) && ends_in(ty, "Vec")
}

/// Whether a field holds the [`value`] that it has if the bytes do not contain it.
pub(super) fn test(planned: &FieldPlan<'_>) -> TokenStream {
    let ident = &planned.field.ident;
    if planned.field.optional { quote!(self.#ident.is_none()) } else { test_on_the_wire(planned) }
}

/// Same as [`test`], and also true for `Some` of the default in an `optional` field.
pub(super) fn test_on_the_wire(planned: &FieldPlan<'_>) -> TokenStream {
    let ident = &planned.field.ident;
    match conversion(planned) {
        None => wire_test(planned, &quote!(self.#ident)),
        // A default of NaN does not equal itself, so `None` needs a test of its own.
        Some(conversion) if planned.field.optional => {
            quote!((self.#ident.is_none() || #conversion.is_default(&self.#ident)))
        }
        Some(conversion) => quote!(#conversion.is_default(&self.#ident)),
    }
}

/// Whether the wire value at `place` is the schema's default.
fn wire_test(planned: &FieldPlan<'_>, place: &TokenStream) -> TokenStream {
    if planned.field.is_nullable && !is_some(planned) {
        return quote!(#place.is_none());
    }
    if let Some(literal) = literal(planned) {
        return quote!((#place == #literal));
    }
    let is_default = planned.item("is_default");
    let default = in_schema(planned.field);
    quote!(#is_default(&#place, #default))
}

/// Whether `fields` hold their defaults, and there are no unknown tagged fields.
pub(super) fn test_all(context: &Context<'_>, fields: Vec<&FieldPlan<'_>>) -> TokenStream {
    let tests = fields.into_iter().map(test);
    let is_default = context.section("is_default");
    let kept = context.kept_place();
    quote!(#(#tests &&)* #is_default(&#kept))
}

/// Whether the struct holds its default.
pub(super) fn is_default(context: &Context<'_>) -> TokenStream {
    // A struct of numbers is often in a tagged field, and comparing them takes no call.
    let is_small = context.fields.iter().all(FieldPlan::is_primitive);
    let is_rare = context.model.inline && !is_small || context.shape.message.is_some();
    match context.model.std_traits && is_rare {
        // A call instead of a branch for each field, because every library that knows the struct has
        // this function in its metadata, and nearly no program calls it.
        true => quote!(__kafka::Struct::is_default(self)),
        false => test_all(context, context.fields.iter().collect()),
    }
}

/// `DefaultValue::…`
pub(super) fn in_schema(field: &Field) -> TokenStream {
    let value = match field.default.as_ref().map(|default| &default.value) {
        None => quote!(Unset),
        Some(DefaultLiteral::Null) => quote!(Null),
        Some(DefaultLiteral::Empty) => quote!(Empty),
        Some(DefaultLiteral::Bool(value)) => quote!(Bool(#value)),
        // An integer that does not fit was reported.
        Some(DefaultLiteral::Int(value)) => {
            let value = i64::try_from(*value).unwrap_or_default();
            quote!(Int(#value))
        }
        // NaN and the infinities have no literal.
        Some(DefaultLiteral::Float(value)) => {
            let bits = value.to_bits();
            quote!(Float(::core::primitive::f64::from_bits(#bits)))
        }
        Some(DefaultLiteral::Text(text)) => quote!(Text(#text)),
        Some(DefaultLiteral::Named(path)) => {
            let number = number_of_named(&field.inner, path);
            quote!(Int(#number))
        }
    };
    quote!(__kafka::DefaultValue::#value)
}

/// The number of a variant or constant, which must have the type `ty`.
fn number_of_named(ty: &Type, path: &Path) -> TokenStream {
    let number = match classify(ty) {
        Kind::Int(_) => quote!(*__value as ::core::primitive::i64),
        _ => {
            let number_of = at(quote!(__number_of_named_default), path.span());
            quote!(<#ty>::#number_of(__value))
        }
    };

    // With these spans, rustc reports a constant of another type at the constant.
    let ty = quote_spanned!(ty.span()=> &#ty);
    let value = quote_spanned!(path.span()=> &#path);
    quote!(const { let __value: #ty = #value; #number })
}
