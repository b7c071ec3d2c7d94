//! Generates the impls for integer enums, which keep unknown numbers in a fallback variant.

use proc_macro2::{Literal, TokenStream};
use quote::quote;
use syn::ext::IdentExt;
use syn::{Ident, parse_quote};

use super::codec;
use super::generics::Impl;
use super::wrapper::{self, Declared};
use crate::model::{Enum, Model};

pub(super) fn expand(model: &Model, shape: &Enum) -> TokenStream {
    let Enum { repr, variants, fallback } = shape;
    let ident = &model.ident;
    let impls = Impl::new(ident, &model.generics, []);
    let never_null = codec::never_null(&impls, ident.span());
    let named_defaults = codec::named_defaults(&impls, &quote!(number_of(self)));
    let conversions =
        conversions(&impls, repr, &quote!(from_number(__number)), &quote!(number_of(self)));
    let repr = parse_quote!(::core::primitive::#repr);
    let unwrap = |value| quote!(&number_of(#value));
    let numbers = variants.iter().map(|(variant, number)| {
        let (name, number) = (variant.unraw().to_string(), Literal::i128_unsuffixed(*number));
        quote!((#name, #number))
    });
    let declared = Declared { default: None, calls: quote!(.variants(&[#(#numbers),*])) };
    let codec =
        wrapper::expand(&impls, &repr, declared, &quote!(from_number), unwrap, |_| quote!());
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

        #codec #never_null #named_defaults #conversions
    }
}

/// Generates the `IntEnum` impl from two method bodies: `from` converts `__number` to the enum, and
/// `to` converts the enum to its number.
pub(super) fn conversions(
    impls: &Impl,
    repr: &Ident,
    from: &TokenStream,
    to: &TokenStream,
) -> TokenStream {
    let items = quote! {
        type Number = ::core::primitive::#repr;
        #[inline]
        fn from_number(__number: ::core::primitive::#repr) -> Self { #from }
        #[inline]
        fn to_number(&self) -> ::core::primitive::#repr { #to }
    };
    impls.plain(quote!(__kafka::IntEnum), &[], items)
}
