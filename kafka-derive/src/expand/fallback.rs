//! Empty impls next to errors, so that code that uses the type does not fail too.

use proc_macro2::TokenStream;
use quote::quote;
use syn::{Generics, Ident, Type};

use super::const_checks::{checks, default_checks};
use super::context::Context;
use super::generics::Impl;
use super::{acyclic, message, schema};
use crate::check::Analysis;
use crate::model::{Kind, Model, Shape, Struct};
use crate::types;

pub(super) fn expand(ident: &Ident, generics: &Generics, checked: &Analysis) -> TokenStream {
    let Analysis { kind, refused, .. } = checked;
    let refused = refused.as_ref().and_then(Refused::new);
    let impls = Impl::new(ident, generics, refused.iter().flat_map(Refused::types));
    let asserted = refused.as_ref().map(Refused::asserted);
    // The schema of a generic struct needs the bounds of a codec.
    let refused = refused.filter(|_| impls.is_one_type());
    let Impl { params, ty, de, clause, .. } = &impls;
    let (own_params, _) = impls.without_de(generics);
    let schema = match &refused {
        Some(refused) => schema::of_struct(&refused.context),
        None => quote!(&__kafka::StructSchema::new("", &[])),
    };
    let message_impl = kind.map(|_| {
        let schema = match refused.as_ref().and_then(Refused::of_message) {
            Some(schema) => schema,
            None => quote! {
                __kafka::MessageSchema::new(
                    __kafka::MessageKind::Data,
                    __kafka::VersionRange::ALL,
                    *#schema,
                )
            },
        };
        quote! {
            impl #own_params __kafka::KafkaMessage for #ty #clause {
                const SCHEMA: &'static __kafka::MessageSchema = &#schema;
            }
        }
    });
    let checks = refused.as_ref().map(Refused::checks);
    let api_key = refused.as_ref().and_then(Refused::api_key).unwrap_or_default();
    let of_kind = match kind {
        Some(Kind::Request) => {
            let response = message::response(&impls, checked.response.as_ref());
            Some(quote! {
                impl #own_params __kafka::Request for #ty #clause {
                    const API_KEY: __kafka::ApiKey = __kafka::ApiKey(#api_key);
                    type Response = #response;
                }
                impl #params __kafka::RequestCodec<#de> for #ty #clause {}
            })
        }
        Some(Kind::Response) => Some(quote! {
            impl #own_params __kafka::Response for #ty #clause {
                const API_KEY: __kafka::ApiKey = __kafka::ApiKey(#api_key);
            }
        }),
        Some(Kind::Metadata | Kind::CoordinatorKey | Kind::CoordinatorValue) => Some(quote! {
            impl #params __kafka::RecordCodec<#de> for #ty #clause {}
        }),
        _ => None,
    };
    let (field_type, nullable) = match checked.integer {
        Some(int) => {
            let int = quote::format_ident!("{}", int.rust());
            let never_null = super::generics::never_null(&impls, ident.span());
            (quote!(<::core::primitive::#int as __kafka::Codec<#de>>::TYPE), never_null)
        }
        None => (
            quote!(__kafka::FieldType::Struct(#schema)),
            quote!(impl #params __kafka::Nullable<#de> for #ty #clause {}),
        ),
    };
    quote! {
        impl #own_params ::core::default::Default for #ty #clause {
            fn default() -> Self {
                ::core::unimplemented!()
            }
        }
        impl #params __kafka::Codec<#de> for #ty #clause {
            const TYPE: __kafka::FieldType = #field_type;
            fn decode(
                _: &mut __kafka::Reader<#de>,
            ) -> __kafka::Result<Self, __kafka::DecodeError> {
                #asserted
                ::core::unimplemented!()
            }
            fn encode(
                &self,
                _: &mut __kafka::Writer,
            ) -> __kafka::Result<(), __kafka::EncodeError> {
                ::core::unimplemented!()
            }
            fn is_default(&self, _: __kafka::DefaultValue) -> ::core::primitive::bool {
                ::core::unimplemented!()
            }
        }
        #nullable
        #message_impl
        #of_kind
        #checks
    }
}

/// A struct with a mistake that leaves its schema known. The checks between types show what else is
/// wrong.
struct Refused<'m> {
    model: &'m Model,
    shape: &'m Struct,
    context: Context<'m>,
}

impl<'m> Refused<'m> {
    fn new(model: &'m Model) -> Option<Self> {
        let Shape::Struct(shape) = &model.shape else { return None };
        let context = Context::new(model, shape);
        Some(Self { model, shape, context })
    }

    /// The types that are right.
    fn types(&self) -> impl Iterator<Item = &'m Type> + use<'m> {
        let fields = self.shape.fields.iter().filter(|field| !field.is_refused);
        fields.map(|field| &field.inner)
    }

    fn api_key(&self) -> Option<i16> {
        self.shape.message.as_ref()?.api_key
    }

    fn of_message(&self) -> Option<TokenStream> {
        let message = self.shape.message.as_ref()?;
        Some(schema::of_message(&self.context, message))
    }

    /// Names each type that only rustc knows, so that rustc reports one without a codec.
    fn asserted(&self) -> TokenStream {
        let fields = self.context.fields.iter();
        let fields = fields.filter(|planned| !planned.field.is_refused);
        let fields = fields.filter(|planned| !self.context.impls.is_generic(&planned.field.inner));
        let named =
            fields.filter(|planned| !types::is_known(&planned.field.inner)).map(|planned| {
                let is_default = planned.item("is_default");
                quote!(_ = #is_default;)
            });
        named.collect()
    }

    fn checks(&self) -> TokenStream {
        let Self { model, shape, context } = self;
        let defaults = default_checks(context);
        let checks = shape.message.as_ref().map(|_| checks(context));
        let acyclic =
            acyclic::expand(&model.ident, &model.generics, shape.message.is_some(), self.types());
        quote!(#defaults #checks #acyclic)
    }
}
