//! Enums of records.

use proc_macro2::{Span, TokenStream};
use quote::{ToTokens, quote};
use syn::spanned::Spanned;
use syn::{Generics, Ident, Lifetime, Type};

use super::const_checks::at;
use super::generics::{Impl, replace};
use crate::model::{Framing, Model, RecordVariant, Records};

pub(super) fn expand(model: &Model, shape: &Records) -> TokenStream {
    let impls = Impl::new(&model.ident, &model.generics, shape.variants.iter().flat_map(types));
    let Impl { params, ty, de, .. } = &impls;
    let codec = quote!(__kafka::RecordCodec<#de>);
    let types: Vec<_> = shape.variants.iter().flat_map(types).collect();
    let bounds = types.iter().filter(|ty| impls.is_generic(ty));
    let bounds: Vec<_> = bounds
        .map(|ty| {
            let ty = impls.ty(ty);
            quote!(#ty: #codec)
        })
        .collect();
    let clause = impls.with(&bounds);
    let rows = table(shape, |ty| {
        let ty = impls.ty(ty);
        quote!(<#ty as #codec>::MESSAGE)
    });
    // A generic enum is checked for each concrete type where it is used.
    let (rows, use_rows, checks) = match impls.is_one_type() {
        true => {
            // `TYPES` has no value if one of the types is not a record's message.
            let known = known(model, shape);
            let checks = checks(&quote!(__KNOWN_TYPES), shape);
            let checks = quote! {
                const __KNOWN_TYPES: &[__kafka::RecordType] = #known;
                #(const _: () = #checks;)*
            };
            (rows, None, checks)
        }
        false => {
            let checks = checks(&rows, shape);
            let use_rows = quote!(const { _ = <Self as __kafka::LogRecords<#de>>::TYPES.len() });
            (quote!({ #(#checks;)* #rows }), Some(use_rows), TokenStream::new())
        }
    };
    let index = 0..shape.variants.len();
    let reads = shape.variants.iter().map(|variant| read(&impls, variant));
    let writes = shape.variants.iter().map(|variant| write(&impls, variant));
    let (framing, frame, keep) = match shape.framing {
        Framing::Metadata => {
            (quote!(Metadata), quote!(__kafka::MetadataRecord), quote!(keep_metadata))
        }
        Framing::Coordinator => {
            (quote!(Coordinator), quote!(__kafka::CoordinatorRecord), quote!(keep_coordinator))
        }
    };
    let write_fallback = shape.fallback.as_ref().map(
        |fallback| quote!(Self::#fallback(__record) => __kafka::RecordBytes::#keep(__record),),
    );
    let missing = shape.is_partial.then(|| quote!(_ => ::core::unimplemented!(),));
    let fallback = shape.fallback.as_ref().map(|fallback| {
        quote! {
            fn #keep(__record: #frame) -> __kafka::Option<Self> {
                __kafka::Some(Self::#fallback(__record))
            }
        }
    });
    quote! {
        #[automatically_derived]
        impl #params __kafka::LogRecords<#de> for #ty #clause {
            const TYPES: &'static [__kafka::RecordType] = #rows;
            const FRAMING: __kafka::Framing = __kafka::Framing::#framing;
            // Inlined so that a library with the enum has no code of the messages in it.
            #[inline]
            fn read_variant(
                __position: ::core::primitive::usize,
                __parts: &mut __kafka::RecordParts<#de>,
            ) -> __kafka::Result<Self, __kafka::DecodeError> {
                #use_rows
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
                match self {
                    #(#writes)*
                    #write_fallback
                    #missing
                }
            }
            #fallback
        }
        #checks
    }
}

/// The record types of the variants. `schema` gives the schema of a message.
fn table(shape: &Records, schema: impl Fn(&Type) -> TokenStream) -> TokenStream {
    let rows = shape.variants.iter().map(|variant| {
        let value = schema(&variant.value);
        match variant.key.as_ref().map(&schema) {
            Some(key) => quote!(__kafka::RecordType::pair(#key, #value)),
            None => quote!(__kafka::RecordType::alone(#value)),
        }
    });
    quote!(&[#(#rows),*])
}

/// The record types of the variants, as far as rustc knows the messages.
fn known(model: &Model, shape: &Records) -> TokenStream {
    let lifetimes: Vec<_> = model.generics.lifetimes().map(|it| it.lifetime.clone()).collect();
    let of_all = Lifetime::new("'static", Span::call_site());
    table(shape, |ty| {
        let ty = replace(ty.to_token_stream(), &lifetimes, &of_all);
        quote!(__kafka::Known::<#ty>::MESSAGE)
    })
}

/// The message types in the variant.
fn types(variant: &RecordVariant) -> impl Iterator<Item = &Type> {
    variant.key.iter().chain([&variant.value])
}

/// Decodes the variant from the parts of a record.
fn read(impls: &Impl, variant: &RecordVariant) -> TokenStream {
    let de = &impls.de;
    let codec = quote!(__kafka::RecordCodec<#de>);
    let (ident, value) = (&variant.ident, impls.ty(&variant.value));
    let from = quote!(::core::convert::From::from);
    match variant.key.as_ref().map(|key| impls.ty(key)) {
        Some(key) => quote! {
            Self::#ident(
                #from(<#key as #codec>::decode(__parts)?),
                ::core::option::Option::map(<#value as #codec>::decode_value(__parts)?, #from),
            )
        },
        None => quote!(Self::#ident(#from(<#value as #codec>::decode(__parts)?))),
    }
}

/// The match arm that encodes the variant.
fn write(impls: &Impl, variant: &RecordVariant) -> TokenStream {
    let de = &impls.de;
    let codec = quote!(__kafka::RecordCodec<#de>);
    let (ident, value) = (&variant.ident, impls.ty(&variant.value));
    match variant.key.as_ref().map(|key| impls.ty(key)) {
        Some(key) => quote! {
            Self::#ident(__key, __value) => __kafka::Ok(__kafka::RecordBytes {
                value: match __value {
                    __kafka::Some(__value) => __kafka::Some(<#value as #codec>::encode(__value, api_version)?),
                    __kafka::None => __kafka::None,
                },
                key: __kafka::Some(<#key as #codec>::encode(__key, api_version)?),
            }),
        },
        None => quote! {
            Self::#ident(__value) => __kafka::Ok(__kafka::RecordBytes {
                key: __kafka::None,
                value: __kafka::Some(<#value as #codec>::encode(__value, api_version)?),
            }),
        },
    }
}

/// The checks that only const evaluation can make, each at the type that it checks.
fn checks(rows: &TokenStream, shape: &Records) -> Vec<TokenStream> {
    let variants: Vec<_> = shape.variants.iter().map(|v| v.ident.to_string()).collect();
    let checks = shape.variants.iter().enumerate().flat_map(|(index, variant)| {
        let names = quote!(&[#(#variants),*]);
        let value = quote!(__kafka::check_record(#rows, #names, #index));
        let value = at(value, variant.value.span());
        let key = variant
            .key
            .as_ref()
            .map(|key| at(quote!(__kafka::check_record_key(#rows, #names, #index)), key.span()));
        key.into_iter().chain([value])
    });
    checks.collect()
}

/// An empty impl next to errors, so that code that uses the enum does not fail too.
pub(super) fn fallback(ident: &Ident, generics: &Generics) -> TokenStream {
    let Impl { params, ty, de, clause, .. } = &Impl::new(ident, generics, []);
    quote! {
        impl #params __kafka::LogRecords<#de> for #ty #clause {
            const TYPES: &'static [__kafka::RecordType] = &[];
            const FRAMING: __kafka::Framing = __kafka::Framing::Metadata;
            fn read_variant(
                _: ::core::primitive::usize,
                _: &mut __kafka::RecordParts<#de>,
            ) -> __kafka::Result<Self, __kafka::DecodeError> {
                ::core::unimplemented!()
            }
            fn to_bytes(
                &self,
                _: __kafka::ApiVersion,
            ) -> __kafka::Result<__kafka::RecordBytes, __kafka::EncodeError> {
                ::core::unimplemented!()
            }
        }
    }
}
