//! Proof that a type does not contain itself.
//!
//! Each type with the derive is `DoesNotContainItself` if the types of its fields are. A cycle overflows rustc's
//! trait solver, which reports it at the field. This happens before rustc evaluates the schemas;
//! there, it would report the same cycle in terms of compiler internals.

use std::collections::BTreeSet;

use proc_macro2::{Span, TokenStream};
use quote::{ToTokens, quote, quote_spanned};
use syn::spanned::Spanned;
use syn::{Lifetime, Type};

use super::generics::Impl;
use crate::types::{Kind, arguments, bare, classify};

/// The proof for a type that holds values of `types`. Types with type parameters are left out: the
/// argument is only known where the generic type is used, so the proof is made there.
pub(super) fn expand<'t>(
    impls: &Impl,
    is_message: bool,
    types: impl IntoIterator<Item = &'t Type>,
) -> TokenStream {
    // One proof for each type: rustc cannot choose between two equal bounds.
    let mut seen = BTreeSet::new();
    let types = types.into_iter().filter_map(nested).filter(|ty| !impls.has_params(ty));
    let types: Vec<_> = types.filter(|ty| seen.insert(ty.to_token_stream().to_string())).collect();
    // A type with no nested types cannot be part of a cycle.
    if types.is_empty() && impls.is_one_type() {
        return TokenStream::new();
    }
    // This lifetime makes rustc check a bound where the impl is used, not where it is written.
    let through =
        (is_message && !types.is_empty()).then(|| Lifetime::new("'__through", Span::mixed_site()));
    let bounds = types.into_iter().map(|field| Proof { impls, field, through: through.as_ref() });
    let bounds = bounds.map(|proof| proof.bounds(proof.field, &[]));
    let [own, params, predicates] =
        [&impls.ty, &impls.params, &impls.predicates].map(|tokens| impls.statically(tokens));
    // Without generated angle brackets, rustc suggests adding an unknown type as a parameter of the
    // user's struct.
    let lifetime = through.iter();
    let proven = quote!(<#(#lifetime,)* #params>);
    let heads = quote_spanned! {own.span()=>
        impl<#params> __kafka::Derived for #own where #predicates {}
        #[allow(single_use_lifetimes, trivial_bounds)]
        impl #proven __kafka::DoesNotContainItself for #own
    };
    quote!(#heads where #predicates #(#bounds)* {})
}

/// The part of a proof that is about one field.
struct Proof<'p> {
    impls: &'p Impl,
    /// The type inside the field's arrays, boxes and options. rustc reports a cycle there.
    field: &'p Type,
    /// `None` unless the field is in a message.
    through: Option<&'p Lifetime>,
}

impl Proof<'_> {
    /// Generates the bounds for `ty` and its type arguments. `around` lists the enclosing generic
    /// types. If one of them does not use the derive, it may not store its argument, so no proof is
    /// required.
    fn bounds(&self, ty: &Type, around: &[&TokenStream]) -> TokenStream {
        let Some(ty @ Type::Path(path)) = nested(ty) else { return TokenStream::new() };
        let inside = self.impls.statically(ty);
        let all = [&[&inside], around].concat();
        let arguments = path.path.segments.last().into_iter().flat_map(|last| arguments(last).1);
        let of_arguments = arguments.map(|argument| self.bounds(argument, &all));
        [self.bound(&inside, &all)].into_iter().chain(of_arguments).collect()
    }

    /// Requires the proof for `inside`, if `all` of these types have the derive.
    fn bound(&self, inside: &TokenStream, all: &[&TokenStream]) -> TokenStream {
        // The names of types keep their spans, so that rustc reports an unknown one only once.
        let span = self.field.span();
        let last = self.field.to_token_stream().into_iter().last().map_or(span, |last| last.span());
        let acyclic = quote_spanned!(last=> DoesNotContainItself);
        // A function parameter may elide its lifetime, so rustc reports a missing lifetime only at
        // the field.
        let nested_if = |test| quote_spanned!(span=> __kafka::Nested<fn(#inside), { #test }>);
        let derived = nested_if(quote_spanned!(span=> #(__kafka::Known::<#all>::IS_DERIVED)&&*));
        let Some(through) = self.through else {
            return quote_spanned!(span=> #derived: __kafka::#acyclic,);
        };
        // A type that nests a message also requires this of the message's fields. The message itself only
        // requires that its fields do not contain the message, because they can contain a cycle that does
        // not include it.
        let own = self.impls.statically(&self.impls.ty);
        let same = nested_if(quote_spanned!(span=> __kafka::Known::<(#own, #inside)>::IS_SAME));
        let same =
            self.impls.is_one_type().then(|| quote_spanned!(span=> #same: __kafka::#acyclic,));
        quote_spanned!(span=> #derived: __kafka::Through<#through>, #same)
    }
}

/// The type inside arrays, boxes and options, if it may have the derive.
fn nested(ty: &Type) -> Option<&Type> {
    match classify(ty) {
        Kind::Array(inner) | Kind::Box(inner) | Kind::Option(inner) => nested(inner),
        Kind::Other => Some(bare(ty)).filter(|ty| matches!(ty, Type::Path(_))),
        _ => None,
    }
}
