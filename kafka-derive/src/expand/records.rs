//! Generates the impls for `#[kafka(records)]` enums.

use proc_macro2::TokenStream;
use quote::quote;
use syn::spanned::Spanned;
use syn::{Generics, Ident, Type};

use super::spans::at;
use super::variants::Variants;
use crate::model::{Framing, RecordVariant, Records};

pub(super) fn expand(ident: &Ident, generics: &Generics, shape: &Records) -> TokenStream {
    let messages: Vec<_> = shape.variants.iter().flat_map(types).collect();
    let variants = Variants::new(ident, generics, &messages, quote!(__kafka::RecordCodec));
    let (rows, checks) = variants.table(
        quote!(__kafka::RecordType),
        |path| table(shape, path),
        |rows| checks(rows, shape),
    );
    let de = &variants.impls.de;
    let index = 0..shape.variants.len();
    let reads = shape.variants.iter().map(|variant| read(&variants, variant));
    let writes = shape.variants.iter().map(|variant| write(&variants, variant));
    let (has_keys, frame, keep) = match shape.framing {
        Framing::Metadata => (false, quote!(__kafka::MetadataRecord), quote!(keep_metadata)),
        Framing::Coordinator => {
            (true, quote!(__kafka::CoordinatorRecord), quote!(keep_coordinator))
        }
    };
    let fallback = shape.fallback.as_slice();
    let missing = shape.is_partial.then(|| quote!(_ => ::core::unimplemented!(),));
    let encode_checks = (!variants.impls.is_one_type()).then(|| encode_checks(&variants, shape));
    let items = quote! {
        const TYPES: &'static [__kafka::RecordType] = #rows;
        const HAS_KEYED_RECORDS: ::core::primitive::bool = #has_keys;
        // Inlined so that a library that defines the enum does not compile the messages' codecs.
        #[inline]
        fn read_variant(
            __position: ::core::primitive::usize,
            __parts: &mut __kafka::RecordParts<#de>,
        ) -> __kafka::Result<Self, __kafka::DecodeError> {
            match __position {
                #(#index => __kafka::Ok(#reads),)*
                _ => ::core::unreachable!(),
            }
        }
        #[inline]
        fn to_bytes(
            &self,
            api_version: __kafka::ApiVersion,
        ) -> __kafka::Result<__kafka::RecordBytes, __kafka::EncodeError> {
            #encode_checks
            match self {
                #(#writes)*
                #(Self::#fallback(__record) => __kafka::RecordBytes::#keep(__record),)*
                #missing
            }
        }
        #(fn #keep(__record: #frame) -> __kafka::Option<Self> {
            __kafka::Some(Self::#fallback(__record))
        })*
    };
    let records = variants.impls.with_de(quote!(__kafka::LogRecords), &variants.bounds, items);
    quote!(#records #checks)
}

/// Generates the `RecordType` table, with one row per variant.
fn table(shape: &Records, path: &dyn Fn(&Type) -> TokenStream) -> TokenStream {
    let rows = shape.variants.iter().map(|variant| row(variant, path));
    quote!(&[#(#rows),*])
}

fn row(variant: &RecordVariant, path: &dyn Fn(&Type) -> TokenStream) -> TokenStream {
    let value = path(&variant.value);
    match variant.key.as_ref().map(path) {
        Some(key) => quote!(__kafka::RecordType::pair(#key::MESSAGE, #value::MESSAGE)),
        None => quote!(__kafka::RecordType::alone(#value::MESSAGE)),
    }
}

/// Generates the checks for encoding a generic enum. Its other checks are in `TYPES`, which only
/// decoding evaluates.
fn encode_checks(variants: &Variants, shape: &Records) -> TokenStream {
    let rows = shape.variants.iter().map(|variant| row(variant, &|ty| variants.message(ty)));
    let names = shape.variants.iter().map(|variant| variant.ident.to_string());
    quote!(const { #(#rows.__check_encodable(#names);)* };)
}

/// The message types in the variant.
fn types(variant: &RecordVariant) -> impl Iterator<Item = &Type> {
    variant.key.iter().chain([&variant.value])
}

/// Generates the expression that decodes the variant from a record's key and value.
fn read(variants: &Variants, variant: &RecordVariant) -> TokenStream {
    let ident = &variant.ident;
    let value = variants.message(&variant.value);
    let from = quote!(::core::convert::From::from);
    match variant.key.as_ref().map(|key| variants.message(key)) {
        Some(key) => quote! {
            Self::#ident(
                #from(#key::decode(__parts)?),
                ::core::option::Option::map(#value::decode_value(__parts)?, #from),
            )
        },
        None => quote!(Self::#ident(#from(#value::decode(__parts)?))),
    }
}

/// The match arm that encodes the variant.
fn write(variants: &Variants, variant: &RecordVariant) -> TokenStream {
    let ident = &variant.ident;
    let value = variants.message(&variant.value);
    match variant.key.as_ref().map(|key| variants.message(key)) {
        Some(key) => quote! {
            Self::#ident(__key, __value) => __kafka::Ok(__kafka::RecordBytes {
                value: match __value {
                    __kafka::Some(__value) => __kafka::Some(#value::encode(__value, api_version)?),
                    __kafka::None => __kafka::None,
                },
                key: __kafka::Some(#key::encode(__key, api_version)?),
            }),
        },
        None => quote! {
            Self::#ident(__value) => __kafka::Ok(__kafka::RecordBytes {
                key: __kafka::None,
                value: __kafka::Some(#value::encode(__value, api_version)?),
            }),
        },
    }
}

/// Generates the const checks for each variant's key and value, spanned at the checked type.
fn checks(rows: &TokenStream, shape: &Records) -> Vec<TokenStream> {
    let variants: Vec<_> = shape.variants.iter().map(|v| v.ident.to_string()).collect();
    let checks = shape.variants.iter().enumerate().flat_map(|(index, variant)| {
        let names = quote!(&[#(#variants),*]);
        let value = quote!(__kafka::check_record(#rows, #names, #index, false));
        let value = at(value, variant.value.span());
        let key = variant
            .key
            .as_ref()
            .map(|key| at(quote!(__kafka::check_record(#rows, #names, #index, true)), key.span()));
        key.into_iter().chain([value])
    });
    checks.collect()
}

/// Generates a stub impl for an enum with errors, to prevent follow-on errors.
pub(super) fn fallback(ident: &Ident, generics: &Generics) -> TokenStream {
    let framing = Framing::Metadata;
    let variants = Vec::new();
    expand(ident, generics, &Records { framing, variants, fallback: None, is_partial: true })
}
