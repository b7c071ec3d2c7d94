//! `Debug` and `PartialEq` for structs with the attribute `std_traits`. Both use one list of the fields, whose
//! statements are calls without branches. What `#[derive]` generates has a branch for each field of
//! `eq`, and rustc inlines the comparison of each field into it before it writes it to the metadata.

use proc_macro2::TokenStream;
use quote::quote;
use syn::Ident;
use syn::ext::IdentExt;

use super::context::Context;
use super::generics::Impl;

/// The impls of both traits.
pub(super) fn expand(context: &Context<'_>) -> TokenStream {
    let impls = &context.impls;
    let bounds = &context.bounds(&impls.plain_de());
    let name = context.model.ident.unraw().to_string();
    let others: Vec<_> =
        outside_the_schema(context).map(|ident| ident.unraw().to_string()).collect();
    let others = others.join(" ");
    let fmt = quote!(__kafka::Struct::fmt(self, #name, #others, f));
    self::impls(impls, bounds, &fmt, &quote!(__kafka::Struct::eq(self, other)))
}

/// The impls with these bodies.
pub(super) fn impls(
    impls: &Impl,
    bounds: &[TokenStream],
    fmt: &TokenStream,
    eq: &TokenStream,
) -> TokenStream {
    let fmt = quote! {
        #[inline]
        fn fmt(&self, f: &mut ::core::fmt::Formatter<'_>) -> ::core::fmt::Result { #fmt }
    };
    let eq = quote! {
        #[inline]
        fn eq(&self, other: &Self) -> ::core::primitive::bool { #eq }
    };
    let debug = impls.plain(quote!(::core::fmt::Debug), bounds, fmt);
    let partial_eq = impls.plain(quote!(::core::cmp::PartialEq), bounds, eq);
    quote!(#debug #partial_eq)
}

/// The list of the fields in the order of the definition, except that those outside the schema are last.
pub(super) fn pair(context: &Context<'_>) -> TokenStream {
    let fields =
        context.shape.fields.iter().map(|field| &field.ident).chain(outside_the_schema(context));
    quote! {
        #[inline]
        fn pair(&self, __other: &Self, __cursor: &mut __kafka::FieldPairs<'_>) {
            #(__cursor.pair(&self.#fields, &__other.#fields);)*
        }
    }
}

/// The skipped fields, and then the unknown tagged fields.
fn outside_the_schema<'c>(context: &'c Context<'_>) -> impl Iterator<Item = &'c Ident> {
    context.shape.skipped.iter().map(|(ident, _)| ident).chain(context.kept())
}
