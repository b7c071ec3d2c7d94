//! Generates `Debug` and `PartialEq` for structs with the `std_traits` attribute.
//!
//! Both impls share one branch-free method that visits the fields. This produces less code than the
//! standard derive. The standard `eq` has a branch and an inlined comparison for each field, and
//! all of that code is stored in the crate metadata.

use proc_macro2::TokenStream;
use quote::quote;
use syn::Ident;
use syn::ext::IdentExt;

use super::context::Context;
use super::generics::Impl;

/// Generates the `Debug` and `PartialEq` impls.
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

/// Wraps the method bodies `fmt` and `eq` in `Debug` and `PartialEq` impls.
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

/// Generates `pair`, which visits the corresponding fields of two values in declaration order.
/// Fields outside the schema come last.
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

/// The fields that are not in the schema: skipped fields, then the field for unknown tagged fields.
fn outside_the_schema<'c>(context: &'c Context<'_>) -> impl Iterator<Item = &'c Ident> {
    context.shape.skipped.iter().map(|(ident, _)| ident).chain(context.kept())
}
