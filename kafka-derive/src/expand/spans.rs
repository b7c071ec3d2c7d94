//! Sets the spans of generated tokens, which control where rustc reports errors.

use proc_macro2::{Group, Span, TokenStream, TokenTree};

/// Gives `tokens` the source location of `span`, but keeps their hygiene.
pub(super) fn at(tokens: TokenStream, span: Span) -> TokenStream {
    respan(tokens, &|own| own.located_at(span))
}

/// Gives `tokens` both the location and the hygiene of `span`, as if the user had written them.
/// This stops rustc from suggesting a manual impl.
pub(super) fn as_written(tokens: TokenStream, span: Span) -> TokenStream {
    respan(tokens, &|_| span)
}

fn respan(tokens: TokenStream, span: &dyn Fn(Span) -> Span) -> TokenStream {
    let moved = tokens.into_iter().map(|mut tree| {
        if let TokenTree::Group(group) = &tree {
            tree = Group::new(group.delimiter(), respan(group.stream(), span)).into();
        }
        tree.set_span(span(tree.span()));
        tree
    });
    moved.collect()
}
