//! Generates the impls for newtypes such as `struct BrokerId(i32);`, which encode like their inner
//! type.

use proc_macro2::TokenStream;
use quote::{format_ident, quote};
use syn::{Lifetime, Type};

use super::generics::Impl;
use super::{acyclic, codec, const_checks, wrapper};
use crate::model::{Model, Newtype};
use crate::types::{self, classify};

pub(super) fn expand(model: &Model, Newtype { ty }: &Newtype) -> TokenStream {
    let impls = &Impl::new(&model.ident, &model.generics, [ty]);
    let min_size = |own: &_| size_of_inner(own, &quote!(min_size));
    let codec = wrapper::expand(impls, ty, &quote!(Self), |value| quote!(&#value.0), min_size);
    let nullable = match is_number(ty) {
        true => codec::never_null(impls, model.ident.span()),
        false => nullable(impls, ty),
    };
    let schema = impls.through(ty, &quote!(__kafka::Field<'_>)).item("TYPE");
    let boxed = const_checks::box_check(ty, &schema).filter(|_| model.generics.params.is_empty());
    let boxed = const_checks::evaluated(boxed);
    let acyclic = acyclic::expand(impls, false, [ty]);
    let is_integer = is_number(ty) && matches!(classify(ty), types::Kind::Int(_));
    let named_defaults = codec::named_defaults(impls, &quote!(self.0)).filter(|_| is_integer);
    quote!(#codec #nullable #boxed #acyclic #named_defaults)
}

fn nullable(impls: &Impl, ty: &Type) -> TokenStream {
    let de = &impls.de;
    let inner = impls.ty(ty);
    let any = impls.with_lifetime(ty, "'__any");
    // rustc rejects an unsatisfied bound at the definition unless the bound is higher-ranked.
    let bound = match impls.is_generic(ty) {
        true => impls.bound(ty, de, true),
        false => quote!(for<'__any> #any: __kafka::Nullable<'__any>),
    };
    let own = match impls.is_generic(ty) && impls.has_bounds {
        true => quote!(<#inner as __kafka::OptionalField<#de>>),
        false => quote!(<#inner as __kafka::Nullable<#de>>),
    };
    let each = ["nullable", "tagged_nullable"].map(|suffix| null_or_inner(de, &own, suffix));
    let min_size = size_of_inner(&own, &quote!(min_nullable_size));
    impls.with_de(quote!(__kafka::Nullable), &[bound], quote!(#min_size #(#each)*))
}

/// Generates `min_size` or `min_nullable_size` by delegating to the inner type.
fn size_of_inner(own: &TokenStream, method: &TokenStream) -> TokenStream {
    quote! {
        #[inline(always)]
        fn #method(
            api_version: ::core::primitive::i16,
            is_flexible: ::core::primitive::bool,
        ) -> ::core::primitive::usize {
            #own::#method(api_version, is_flexible)
        }
    }
}

/// Whether `ty` is, judging by its name, a built-in type that can never be null, such as an
/// integer.
fn is_number(ty: &Type) -> bool {
    types::is_known(ty) && !classify(ty).primitive().can_be_null()
}

/// Generates `decode_nullable` and `encode_nullable`, or their tagged counterparts, by delegating
/// to the inner type.
fn null_or_inner(de: &Lifetime, own: &TokenStream, suffix: &str) -> TokenStream {
    let decode = format_ident!("decode_{suffix}");
    let encode = format_ident!("encode_{suffix}");
    quote! {
        #[inline(always)]
        fn #decode(
            reader: &mut __kafka::Reader<#de>,
        ) -> __kafka::Result<__kafka::Option<Self>, __kafka::DecodeError> {
            __kafka::Ok(#own::#decode(reader)?.map(Self))
        }
        #[inline(always)]
        fn #encode(
            __value: __kafka::Option<&Self>,
            writer: &mut __kafka::Writer,
        ) -> __kafka::Result<(), __kafka::EncodeError> {
            #own::#encode(__value.map(|__value| &__value.0), writer)
        }
    }
}
