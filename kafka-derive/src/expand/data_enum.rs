//! Generates the impls for an enum with data, which is a struct with at most one tagged field.
//!
//! A variant's fields get the code of a struct, with references from a pattern in place of `self`.

use proc_macro2::TokenStream;
use quote::quote;

use super::codec::{self, Codec};
use super::context::{Context, FieldPlan, Form, Variant};
use super::generics::Impl;
use super::{acyclic, const_checks, decode, default, encode, schema, structs};
use crate::model::{DataEnum, Model, Payload};

pub(super) fn expand(model: &Model, shape: &DataEnum) -> TokenStream {
    let all = || shape.payloads.iter().flatten().map(|payload| &payload.shape);
    let types = || all().flat_map(|shape| &shape.fields).map(|field| &field.inner);
    let skipped = || all().flat_map(|shape| &shape.skipped).map(|(_, ty)| ty);
    let impls = || Impl::new(&model.ident, &model.generics, types().chain(skipped()));
    let tags = Context::with_impls(model, &shape.tags, impls());
    let payloads = tags.fields.iter().zip(&shape.payloads).filter_map(|(planned, payload)| {
        let Payload { shape, is_tuple } = payload.as_ref()?;
        let mut context = Context::with_impls(model, shape, impls()).in_parts();
        context.variant = Some(Variant {
            ident: &planned.field.ident,
            index: planned.index,
            is_tuple: *is_tuple,
        });
        Some(context)
    });
    let payloads: Vec<_> = payloads.collect();
    let expansion = Expansion { shape, tags: &tags, payloads: &payloads };

    let impls = &tags.impls;
    let bounds = &tags.bounds_for(&payloads, &impls.de);
    let default = codec::default(impls, &[], &expansion.default().0);
    let named_default = rejects_named_default(impls);
    let codec = expansion.codec(bounds);
    let nullable = impls.with_de(quote!(__kafka::Nullable), bounds, quote!());
    let fields = impls.with_de(quote!(__kafka::Struct), bounds, expansion.struct_items());
    let checks = payloads.iter().map(const_checks::default_checks);
    let acyclic = acyclic::expand(impls, false, types());
    quote!(#default #named_default #codec #nullable #fields #(#checks)* #acyclic)
}

/// Generates the function that `default = Place::Memory` calls, which fails with an explanation.
fn rejects_named_default(impls: &Impl) -> TokenStream {
    let Impl { ty, params, predicates, .. } = impls;
    let lifetime = impls.has_lifetimes().then_some(&impls.de).into_iter();
    quote! {
        impl<#(#lifetime,)* #params> #ty where #predicates {
            #[doc(hidden)]
            #[inline]
            #[track_caller]
            pub const fn __number_of_named_default(&self) -> ::core::primitive::i64 { __kafka::variant_as_default() }
        }
    }
}

struct Expansion<'e, 'm> {
    shape: &'m DataEnum,
    /// The struct with a field for each tagged variant.
    tags: &'e Context<'m>,
    /// The variants that have fields.
    payloads: &'e [Context<'m>],
}

impl<'m> Expansion<'_, 'm> {
    fn payload(&self, variant: &FieldPlan<'_>) -> Option<&Context<'m>> {
        self.payloads
            .iter()
            .find(|context| context.variant.is_some_and(|it| it.index == variant.index))
    }

    /// Generates the default value, and the pattern that matches it.
    fn default(&self) -> (TokenStream, TokenStream) {
        let fallback = &self.shape.fallback;
        match &self.shape.default {
            Some((variant, _)) => (quote!(Self::#variant), quote!(Self::#variant)),
            None => (
                quote!(Self::#fallback(::core::default::Default::default())),
                quote!(Self::#fallback(__kept) if __kept.is_empty()),
            ),
        }
    }

    /// Generates the `Codec` impl, and the schema's `static` where possible.
    fn codec(&self, bounds: &[TokenStream]) -> TokenStream {
        let impls = &self.tags.impls;
        let (_, is_default) = self.default();
        let schema = self.schema();
        let (item, schema) = match schema::is_static(self.tags) {
            true => (quote!(static __STRUCT: __kafka::StructSchema = #schema;), quote!(&__STRUCT)),
            false => (quote!(), schema::checked(self.tags, &schema, &self.checks())),
        };
        let codec = Codec {
            ty: quote!(__kafka::FieldType::Struct(#schema)),
            inline: quote!(#[inline]),
            decode: quote!(__kafka::decode_struct(reader)),
            encode: quote!(__kafka::encode_struct(self, writer)),
            is_default: (quote!(_), quote!(match self { #is_default => true, _ => false })),
        };
        let boxes = self.payloads.iter().flat_map(|context| {
            context.fields.iter().filter_map(|planned| structs::boxes(context, planned))
        });
        let de = &impls.de;
        let methods = quote! {
            const METHODS: __kafka::Methods<#de, Self> = __kafka::Methods::STRUCT #(#boxes)* .in_variants();
        };
        let codec = codec.expand(impls, bounds, methods);
        quote!(#item #codec)
    }

    fn schema(&self) -> TokenStream {
        let fields = self.tags.fields.iter().map(|variant| {
            let field = schema::field(self.tags, variant);
            let payload = self.payload(variant).map(schema::root).into_iter();
            quote!(#field #(.with_payload(&#payload))*)
        });
        let name = &self.tags.shape.name;
        let default = match &self.shape.default {
            Some((_, name)) => quote!(#name),
            None => quote!(__kafka::StructSchema::NO_VARIANT),
        };
        let has_fallback = self.shape.fallback.is_some();
        let docs = schema::docs(&self.tags.model.docs);
        quote!(__kafka::StructSchema::new(#name, &[#(#fields),*]).of_variants(#default, #has_fallback) #docs)
    }

    /// Generates the checks of the defaults of all variants' fields.
    fn checks(&self) -> Vec<TokenStream> {
        let checks = self.tags.fields.iter().filter_map(|variant| {
            let index = variant.index;
            Some(const_checks::defaults_of(
                self.payload(variant)?,
                &quote!(__schema.payload(#index)),
            ))
        });
        checks.flatten().collect()
    }

    /// Generates the items of the `Struct` impl. Both code paths share `read_tags` and `write_tags`.
    fn struct_items(&self) -> TokenStream {
        let de = &self.tags.impls.de;
        let (default, is_default) = self.default();
        let read = self.read();
        let write = self.write();
        quote! {
            const LAYOUT: __kafka::WireLayout = __kafka::WireLayout::straight(false, true);
            #[inline]
            fn read(&mut self, __cursor: &mut __kafka::FieldReader<#de>) { __cursor.tagged_fields(self) }
            #[inline]
            fn write(&self, __cursor: &mut __kafka::FieldWriter) { __cursor.tagged_fields(self) }
            #[inline(always)]
            fn has_tagged_fields(&self) -> ::core::primitive::bool {
                match self { #is_default => false, _ => true }
            }
            fn read_tags(&mut self, __cursor: &mut __kafka::FieldReader<#de>) { #read }
            fn write_tags(&self, __cursor: &mut __kafka::FieldWriter) { #write }
            #[inline(always)]
            fn decode(_: &mut __kafka::Reader<#de>) -> __kafka::Result<Self, __kafka::DecodeError> {
                __kafka::Ok(#default)
            }
            #[inline(always)]
            fn encode(&self, __cursor: &mut __kafka::Writer) -> __kafka::Result<(), __kafka::EncodeError> {
                __cursor.tagged_fields(self)
            }
        }
    }

    fn read(&self) -> TokenStream {
        let arms = self.tags.fields.iter().map(|variant| {
            let index = variant.number();
            let ident = &variant.field.ident;
            let Some(payload) = self.payload(variant) else {
                return quote!(#index => *self = Self::#ident,);
            };
            let value = payload.construct(default::value, None);
            let pattern = pattern(payload);
            let read = decode::walk_body(payload);
            quote!(#index => { *self = #value; if let #pattern = self { #read } })
        });
        let fallback = self.shape.fallback.iter();
        quote! {
            let __unknown = __kafka::struct_of::<Self>().read_variant(__cursor, &mut |__index, __cursor| {
                match __index { #(#arms)* _ => {} }
            });
            #(if let __kafka::Some(__kept) = __unknown { *self = Self::#fallback(__kept); })*
        }
    }

    fn write(&self) -> TokenStream {
        let arms = self.tags.fields.iter().map(|variant| {
            let (index, ident, tag) = (variant.number(), &variant.field.ident, variant.field.tag);
            let (pattern, write) = match self.payload(variant) {
                None => (quote!(Self::#ident), quote!()),
                Some(payload) => (pattern(payload), encode::body(payload, Form::Walk, "write")),
            };
            let is_in_version = variant.tagged.test();
            quote!(#pattern => __schema.write_variant(#index, #tag, #is_in_version, __cursor, |__cursor| { #write }),)
        });
        let (_, is_default) = self.default();
        let fallback = self.shape.fallback.iter();
        let locals = self.tags.locals(Form::Straight);
        quote! {
            #locals
            match self {
                // The runtime writes the empty tag section without calling this.
                #is_default => {}
                #(#arms)*
                #(Self::#fallback(__kept) => __schema.write_fallback(__kept, __cursor),)*
            }
        }
    }
}

/// Generates the pattern that binds each field of a variant to its local.
fn pattern(payload: &Context<'_>) -> TokenStream {
    let path = payload.path();
    let fields = payload.fields.iter().map(|planned| {
        let member = payload.member(&planned.field.ident);
        let local = planned.local();
        quote!(#member: #local,)
    });
    let kept = payload.kept().map(|ident| payload.member(ident)).into_iter();
    quote!(#path { #(#fields)* #(#kept: __kept,)* .. })
}
