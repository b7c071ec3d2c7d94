//! Generates the impls for newtypes such as `struct BrokerId(i32);`, which encode like their inner
//! type.

use proc_macro2::TokenStream;
use quote::{format_ident, quote, quote_spanned};
use syn::spanned::Spanned;
use syn::{Lifetime, Type};

use super::codec::{self, Codec};
use super::context::{Context, FieldPlan};
use super::generics::Impl;
use super::wrapper::{self, Declared};
use super::{acyclic, const_checks, default, schema};
use crate::model::{Model, Newtype};
use crate::runtime_crate::is_this_runtime;
use crate::types::{self, classify};

pub(super) fn expand(model: &Model, newtype: &Newtype) -> TokenStream {
    let Some(shape) = &newtype.declared else {
        let is_error_code = model.ident == "ErrorCode" && is_this_runtime();
        let calls = if is_error_code { quote!(.error_code()) } else { quote!() };
        return plain(model, &newtype.ty, Declared { default: None, calls });
    };
    let mut context = Context::new(model, shape);
    for planned in context.fields.iter_mut().filter(|_| newtype.adapts_itself) {
        // The adapter's placeholder may call `Default`, which would call the placeholder again.
        planned.own_placeholder = Some(quote!(|| Self(::core::default::Default::default())));
    }
    let impls = context.fields.iter().map(|planned| {
        let default = planned.field.default.is_some().then(|| default::in_schema(planned));
        let calls = [
            default.as_ref().map(|value| quote!(.default(#value))),
            schema::entity(planned),
            default::placeholder(planned),
            planned.collection(),
        ];
        let calls = quote!(#(#calls)*);
        match default::conversion(planned) {
            None => plain(model, &newtype.ty, Declared { default, calls }),
            Some(conversion) => adapted(&context.impls, planned, newtype, &conversion, &calls),
        }
    });
    let has_checks = !const_checks::defaults_of(&context, &quote!()).is_empty();
    let checks = has_checks.then(|| default_checks(&context));
    quote!(#(#impls)* #checks)
}

/// Generates the const checks that the newtype's default fits its wire type and its adapter.
fn default_checks(context: &Context<'_>) -> TokenStream {
    let fields = context.fields.iter().map(|planned| {
        let (ty, default) = (planned.item("TYPE"), default::in_schema(planned));
        context
            .impls
            .with_static_lifetimes(quote!(__kafka::FieldSchema::new("", "", #ty).default(#default)))
    });
    let checks = const_checks::evaluated(const_checks::defaults_of(context, &quote!(&__DECLARED)));
    quote! {
        const __DECLARED: __kafka::StructSchema = __kafka::StructSchema::new("", &[#(#fields),*]);
        #checks
    }
}

/// Generates the impls of a newtype with an adapter. `calls` are builder calls on its `Methods`.
fn adapted(
    impls: &Impl,
    planned: &FieldPlan<'_>,
    newtype: &Newtype,
    conversion: &TokenStream,
    calls: &TokenStream,
) -> TokenStream {
    let (wrap, value) = match newtype.adapts_itself {
        true => (quote!(::core::convert::identity), quote!(self)),
        false => (quote!(Self), quote!(&self.0)),
    };
    let [ty, layout, decode, from_default, is_default] =
        ["TYPE", "LAYOUT", "decode_value", "from_default", "is_default"]
            .map(|name| planned.item(name));
    let is_usable = default::is_usable(planned).unwrap_or_else(|| quote!(true));
    let codec = Codec {
        ty,
        inline: quote!(#[inline]),
        decode: quote!(#conversion.decode_newtype(#is_usable, reader, #decode).map(#wrap)),
        encode: quote!(#conversion.encode_newtype(#is_usable, #value, writer)),
        is_default: (
            quote!(default),
            quote! {
                match default {
                    __kafka::DefaultValue::Unset => #conversion.is_default(#value),
                    _ => #conversion.matches(#value, |__wire| #is_default(__wire, default)),
                }
            },
        ),
    };
    let de = &impls.de;
    let more = quote! {
        const METHODS: __kafka::Methods<#de, Self> = __kafka::Methods::adapted(
            #layout,
            |default| #layout.allows(default) && #conversion.accepts(#from_default(default)),
        ) #calls;
        #[inline]
        fn from_default(default: __kafka::DefaultValue) -> Self {
            match default {
                __kafka::DefaultValue::Unset => ::core::default::Default::default(),
                _ => #wrap(#conversion.build(#from_default(default))),
            }
        }
    };
    let codec = codec.expand(impls, &[], more);
    let absent = default::value(planned);
    let default = codec::default(impls, &[], &quote!(#wrap(#absent)));
    // rustc rejects an unsatisfied bound without a lifetime, and cannot prove an adapter's bounds
    // for every lifetime of a type that borrows.
    let wire = &planned.inner;
    // With the adapter's span, rustc reports a wrong adapter only once.
    let bound = match impls.has_lifetimes() {
        true => quote_spanned!(wire.span()=> #wire: __kafka::Nullable<#de>),
        false => quote_spanned!(wire.span()=> for<'__any> #wire: __kafka::Nullable<'__any>),
    };
    let nullable = impls.with_de(quote!(__kafka::Nullable), &[bound], quote!());
    quote!(#default #codec #nullable)
}

/// Generates the impls of a newtype without an adapter, which wraps `ty`.
fn plain(model: &Model, ty: &Type, declared: Declared) -> TokenStream {
    let impls = &Impl::new(&model.ident, &model.generics, [ty]);
    let min_size = |own: &_| size_of_inner(own, &quote!(min_size));
    let codec =
        wrapper::expand(impls, ty, declared, &quote!(Self), |value| quote!(&#value.0), min_size);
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
    let own = match impls.is_generic(ty) {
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
