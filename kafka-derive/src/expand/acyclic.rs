//! Compile-time check that a type is not recursive.
//!
//! A derived type implements `DoesNotContainItself` if all its field types do. A cycle overflows
//! rustc's trait solver, which reports the error at the field. Without this check, rustc would find
//! the cycle while evaluating the schemas, and describe it in terms of compiler internals.

use std::collections::BTreeSet;

use proc_macro2::{Span, TokenStream};
use quote::{ToTokens, quote, quote_spanned};
use syn::spanned::Spanned;
use syn::{Lifetime, Type};

use super::generics::Impl;
use crate::types::{Kind, arguments, bare, classify};

/// Generates the `DoesNotContainItself` impl for a type whose fields have the given `types`. Field
/// types that use a generic parameter are skipped, and checked where the type is instantiated.
pub(super) fn expand<'t>(
    impls: &Impl,
    is_message: bool,
    types: impl IntoIterator<Item = &'t Type>,
) -> TokenStream {
    // Deduplicate the types, because two identical bounds are ambiguous for rustc.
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
    let [own, params, predicates] = [&impls.ty, &impls.params, &impls.predicates]
        .map(|tokens| impls.with_static_lifetimes(tokens));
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

/// Generates the `DoesNotContainItself` bounds for one field.
struct Proof<'p> {
    impls: &'p Impl,
    /// The field's type, with any arrays, boxes and options removed. rustc reports a cycle at this
    /// type's span.
    field: &'p Type,
    /// A lifetime added to the bounds so that rustc defers checking them until the impl is used. It
    /// is set only if the field belongs to a message.
    through: Option<&'p Lifetime>,
}

impl Proof<'_> {
    /// Generates the `DoesNotContainItself` bounds for `ty` and its type arguments. `outer` lists
    /// the generic types that enclose `ty`. A bound applies only if all enclosing types use the
    /// derive, because any other generic type might not store its type argument.
    fn bounds(&self, ty: &Type, outer: &[&TokenStream]) -> TokenStream {
        let Some(ty @ Type::Path(path)) = nested(ty) else { return TokenStream::new() };
        let inside = self.impls.with_static_lifetimes(ty);
        let chain = [&[&inside], outer].concat();
        let arguments = path.path.segments.last().into_iter().flat_map(|last| arguments(last).1);
        let of_arguments = arguments.map(|argument| self.bounds(argument, &chain));
        [self.bound(&inside, &chain)].into_iter().chain(of_arguments).collect()
    }

    /// Generates the bound that `inside` is not recursive. It applies only if every type in `chain`
    /// uses the derive.
    fn bound(&self, inside: &TokenStream, chain: &[&TokenStream]) -> TokenStream {
        // The names of types keep their spans, so that rustc reports an unknown one only once.
        let span = self.field.span();
        let last = self.field.to_token_stream().into_iter().last().map_or(span, |last| last.span());
        let acyclic = quote_spanned!(last=> DoesNotContainItself);
        // A function parameter may elide its lifetime, so rustc reports a missing lifetime only at
        // the field.
        let nested_if = |test| quote_spanned!(span=> __kafka::Nested<fn(#inside), { #test }>);
        let derived = nested_if(quote_spanned!(span=> #(__kafka::Known::<#chain>::IS_DERIVED)&&*));
        let Some(through) = self.through else {
            return quote_spanned!(span=> #derived: __kafka::#acyclic,);
        };
        // For a message, the full check of the fields is deferred to the types that nest the
        // message. The message itself checks only for direct recursion, because its fields may
        // contain a cycle that it is not part of.
        let self_type = self.impls.with_static_lifetimes(&self.impls.ty);
        // The message counts as a type argument only if each enclosing type stores its argument.
        let stored = chain.iter().zip(chain.iter().skip(1)).map(|(inner, outer)| {
            let holds = quote_spanned!(span=> __kafka::Known::<(#outer, #inner)>::__HOLDS);
            quote_spanned!(span=> (__kafka::Known::<#outer>::IS_DERIVED || #holds))
        });
        let is_same = quote_spanned!(span=> __kafka::Known::<(#self_type, #inside)>::__HOLDS);
        let same = nested_if(quote_spanned!(span=> #is_same #(&& #stored)*));
        let same =
            self.impls.is_one_type().then(|| quote_spanned!(span=> #same: __kafka::#acyclic,));
        quote_spanned!(span=> #derived: __kafka::Through<#through>, #same)
    }
}

/// Unwraps arrays, boxes and options, and returns the inner type if it may be a derived type.
fn nested(ty: &Type) -> Option<&Type> {
    match classify(ty) {
        Kind::Array(inner) | Kind::Box(inner) | Kind::Option(inner) => nested(inner),
        Kind::Other => Some(bare(ty)).filter(|ty| matches!(ty, Type::Path(_))),
        _ => None,
    }
}
