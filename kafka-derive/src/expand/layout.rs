//! Generates a struct's `LAYOUT` constant and, for fixed-width structs, the block conversions.

use proc_macro2::TokenStream;
use quote::quote;

use super::context::{Context, FieldPlan, Width};
use super::presence::Presence;
use super::{block, default};
use crate::types::{self, Kind, classify};

/// Generates the `LAYOUT` constant, which tells the runtime that the struct has straight-line code.
/// If every field may have a fixed width, this also generates functions that read and write the
/// whole struct as one fixed-size block.
pub(super) fn expand(context: &Context<'_>) -> TokenStream {
    let cfg = context.straight_cfg();
    let nested = nested(context);
    let leaves_tags = context.leaves_tags();
    let layout = quote! {
        #cfg const LAYOUT: __kafka::WireLayout = __kafka::WireLayout::straight(#nested, #leaves_tags)
    };
    if !context.may_be_fixed() {
        return quote!(#layout;);
    }
    let in_block = || context.fields.iter().filter(|p| p.positional != Presence::Never);
    let from =
        in_block().filter_map(|planned| planned.positional.start()).max().unwrap_or(i16::MIN);
    let widths = in_block().map(block::width);
    let puts = in_block().map(block::to_block);
    let value = |planned: &FieldPlan<'_>| match planned.positional {
        Presence::Never => default::value(planned),
        _ => block::from_block(planned),
    };
    let built = context.construct(value, None);
    let tested = context.fields.iter().filter(|planned| planned.has_tested_default());
    let tested = tested.map(|planned| planned.item("LAYOUT"));
    quote! {
        #layout.block(&[#(#widths),*], #from) #(.unless_tested(#tested))*;
        #cfg #[inline(always)]
        fn from_block(__block: &mut __kafka::Block<'_>) -> Self { #built }
        #cfg #[inline(always)]
        fn to_block(&self, __block: &mut __kafka::BlockMut<'_>) { #(#puts)* }
    }
}

/// Generates a const expression that is true if any field contains an array that is processed
/// element by element, such as a string array.
fn nested(context: &Context<'_>) -> TokenStream {
    let variable = || context.fields.iter().filter(|planned| planned.width == Width::Variable);
    let known = variable().any(|planned| is_nested(planned) == Some(true));
    let unknown = variable().filter(|planned| !known && is_nested(planned).is_none());
    let layouts = unknown.map(|planned| planned.item("LAYOUT"));
    quote!(#(#layouts.nested ||)* #known)
}

/// Whether the field contains an array that is processed element by element. This is true for
/// string arrays and false for number arrays. Returns `None` if the macro cannot tell from the
/// type's name.
fn is_nested(planned: &FieldPlan<'_>) -> Option<bool> {
    let ty = &planned.field.inner;
    match classify(ty) {
        Kind::Array(element) if types::is_known(element) => {
            Some(classify(element).primitive().width() == 0)
        }
        Kind::Array(_) | Kind::Box(_) | Kind::Option(_) | Kind::Other => None,
        _ => Some(false),
    }
}
