//! Enums over an integer, with a variant for unknown numbers.

use proc_macro2::{Literal, TokenStream};
use quote::quote;

use super::generics::{self, Impl};
use crate::model::{Enum, Model};

pub(super) fn expand(model: &Model, shape: &Enum) -> TokenStream {
    let Enum { repr, variants, fallback } = shape;
    let ident = &model.ident;
    let impls = Impl::new(ident, &model.generics, []);
    let never_null = generics::never_null(&impls, ident.span());
    let repr = quote!(::core::primitive::#repr);
    let own = quote!(<#repr as __kafka::Codec<'de>>);
    let (from, to): (Vec<_>, Vec<_>) = variants
        .iter()
        .map(|(variant, value)| {
            let value = Literal::i128_unsuffixed(*value);
            (quote!(#value => #ident::#variant,), quote!(#ident::#variant => #value,))
        })
        .unzip();
    quote! {
        #[inline(always)]
        const fn from_number(__number: #repr) -> #ident {
            match __number {
                #(#from)*
                __number => #ident::#fallback(__number),
            }
        }

        #[inline(always)]
        const fn number_of(__value: &#ident) -> #repr {
            match __value {
                #(#to)*
                #ident::#fallback(__number) => *__number,
            }
        }

        #[automatically_derived]
        impl ::core::default::Default for #ident {
            fn default() -> Self {
                from_number(0)
            }
        }

        #never_null

        #[automatically_derived]
        impl<'de> __kafka::Codec<'de> for #ident {
            const TYPE: __kafka::FieldType = #own::TYPE;
            const METHODS: __kafka::Methods<'de, Self> = __kafka::Methods::new(
                <#repr as __kafka::Field<'de>>::LAYOUT,
                |__block| from_number(__kafka::Field::from_block(__block)),
                |__value, __block| __kafka::Field::to_block(&number_of(__value), __block),
            );
            #[inline(always)]
            fn decode(
                reader: &mut __kafka::Reader<'de>,
            ) -> __kafka::Result<Self, __kafka::DecodeError> {
                #own::decode(reader).map(from_number)
            }
            #[inline(always)]
            fn encode(
                &self,
                writer: &mut __kafka::Writer,
            ) -> __kafka::Result<(), __kafka::EncodeError> {
                #own::encode(&number_of(self), writer)
            }
            #[inline(always)]
            fn is_default(&self, default: __kafka::DefaultValue) -> ::core::primitive::bool {
                #own::is_default(&number_of(self), default)
            }
            #[inline(always)]
            fn from_default(default: __kafka::DefaultValue) -> Self {
                from_number(#own::from_default(default))
            }
        }
    }
}
