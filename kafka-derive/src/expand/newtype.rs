//! `struct BrokerId(i32);`, which is encoded like its field.

use proc_macro2::TokenStream;
use quote::{format_ident, quote};
use syn::{Lifetime, Type};

use super::acyclic;
use super::const_checks;
use super::generics::{self, Impl, Qualified};
use super::schema;
use crate::model::{Model, Newtype};
use crate::types::{self, classify};

/// The input for generating the impls of a tuple struct.
struct Context<'m> {
    model: &'m Model,
    shape: &'m Newtype,
    impls: Impl,
    /// The type of its field.
    inner: TokenStream,
    /// The same type, through the trait that asserts its codec.
    asserted: TokenStream,
    field: Qualified,
    /// Whether the field's type depends on a type parameter.
    generic: bool,
}

pub(super) fn expand(model: &Model, shape: &Newtype) -> TokenStream {
    let impls = Impl::new(&model.ident, &model.generics, [&shape.ty]);
    let inner = impls.ty(&shape.ty);
    let generic = impls.is_generic(&shape.ty);
    let field = impls.through(&shape.ty, &quote!(__kafka::Field<'_>));
    let asserted = if generic { inner.clone() } else { field.item("Type") };
    let acyclic = acyclic::expand(&model.ident, &model.generics, false, std::iter::once(&shape.ty));
    let context = Context { model, shape, impls, inner, asserted, field, generic };
    let (default, codec, nullable) = (default(&context), codec(&context), nullable(&context));
    let boxed = box_check(&context);
    quote!(#default #codec #nullable #boxed #acyclic)
}

/// Checks that a `Box` holds a struct.
fn box_check(context: &Context<'_>) -> Option<TokenStream> {
    let Context { model, shape, asserted, .. } = context;
    if !model.generics.params.is_empty() {
        return None;
    }
    let schema = quote!(<#asserted as __kafka::Codec<'static>>::TYPE);
    let check = const_checks::box_check(&shape.ty, &schema)?;
    Some(const_checks::evaluated(vec![check]))
}

fn default(context: &Context<'_>) -> TokenStream {
    let Context { model, impls, inner, asserted, generic, .. } = context;
    let (params, _) = impls.without_de(&model.generics);
    let ty = &impls.ty;
    let clause = match generic {
        true => impls.with(&[quote!(#inner: ::core::default::Default)]),
        false => impls.with(&[]),
    };
    quote! {
        #[automatically_derived]
        impl #params ::core::default::Default for #ty #clause {
            fn default() -> Self {
                Self(<#asserted as ::core::default::Default>::default())
            }
        }
    }
}

fn codec(context: &Context<'_>) -> TokenStream {
    let Context { model, shape, impls, asserted, generic, .. } = context;
    let Impl { params, ty, de, .. } = impls;
    let bound = impls.bound(&shape.ty, de, false);
    let clause = impls.with(if *generic { std::slice::from_ref(&bound) } else { &[] });
    let own = quote!(<#asserted as __kafka::Codec<#de>>);
    let [layout, from_block, to_block] =
        ["LAYOUT", "from_block", "to_block"].map(|name| context.field.item(name));
    let schema = match schema::may_have_no_codec(&model.generics, &shape.ty) {
        true => {
            let ty = &shape.ty;
            quote!(__kafka::Known::<#ty>::TYPE)
        }
        false => quote!(#own::TYPE),
    };
    quote! {
        #[automatically_derived]
        impl #params __kafka::Codec<#de> for #ty #clause {
            const TYPE: __kafka::FieldType = #schema;
            const METHODS: __kafka::Methods<#de, Self> = __kafka::Methods::new(
                #layout,
                |__block| Self(#from_block(__block)),
                |__value, __block| #to_block(&__value.0, __block),
            );
            #[inline(always)]
            fn min_size(
                api_version: ::core::primitive::i16,
                is_flexible: ::core::primitive::bool,
            ) -> ::core::primitive::usize {
                #own::min_size(api_version, is_flexible)
            }
            #[inline(always)]
            fn decode(
                reader: &mut __kafka::Reader<#de>,
            ) -> __kafka::Result<Self, __kafka::DecodeError> {
                #own::decode(reader).map(Self)
            }
            #[inline(always)]
            fn encode(
                &self,
                writer: &mut __kafka::Writer,
            ) -> __kafka::Result<(), __kafka::EncodeError> {
                #own::encode(&self.0, writer)
            }
            #[inline(always)]
            fn is_default(&self, default: __kafka::DefaultValue) -> ::core::primitive::bool {
                #own::is_default(&self.0, default)
            }
            #[inline(always)]
            fn from_default(default: __kafka::DefaultValue) -> Self {
                Self(#own::from_default(default))
            }
        }
    }
}

fn nullable(context: &Context<'_>) -> TokenStream {
    if is_number(&context.shape.ty) {
        return generics::never_null(&context.impls, context.model.ident.span());
    }
    let Context { shape, impls, inner, generic, .. } = context;
    let Impl { params, ty, de, .. } = impls;
    // rustc rejects an unmet bound at the definition, unless it is over a lifetime of its own.
    let bound = match generic {
        true => impls.bound(&shape.ty, de, true),
        false => {
            let any = impls.any_lifetime(inner.clone());
            quote!(for<'__any> #any: __kafka::Nullable<'__any>)
        }
    };
    let clause = impls.with(&[bound]);
    let own = quote!(<#inner as __kafka::Nullable<#de>>);
    let each = ["nullable", "tagged_nullable"].map(|of| null_or_inner(de, &own, of));
    quote! {
        #[automatically_derived]
        impl #params __kafka::Nullable<#de> for #ty #clause {
            #[inline(always)]
            fn min_nullable_size(
                api_version: ::core::primitive::i16,
                is_flexible: ::core::primitive::bool,
            ) -> ::core::primitive::usize {
                #own::min_nullable_size(api_version, is_flexible)
            }
            #(#each)*
        }
    }
}

/// Whether the type is one of Kafka's that are never null, as its spelling tells.
fn is_number(ty: &Type) -> bool {
    types::is_known(ty) && !classify(ty).primitive().can_be_null()
}

/// `decode_nullable` and `encode_nullable`, or their tagged counterparts.
fn null_or_inner(de: &Lifetime, own: &TokenStream, of: &str) -> TokenStream {
    let (decode, encode) = (format_ident!("decode_{of}"), format_ident!("encode_{of}"));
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
