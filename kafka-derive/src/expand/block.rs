//! Groups adjacent fixed-width fields into runs, which are read and written with a single bounds
//! check.

use proc_macro2::TokenStream;
use quote::{format_ident, quote};

use super::context::{Context, FieldPlan, Form, Width};
use super::presence::Presence;

/// The maximum number of fields that size-optimized code passes to one runtime call.
const MOST_IN_CALL: usize = 5;

/// A group of adjacent untagged fields. If they all have a fixed width, they are read or written
/// with a single bounds check. A field that is known to have a variable width always forms a run by
/// itself.
pub(super) struct Run<'p, 'm> {
    pub(super) fields: Vec<&'p FieldPlan<'m>>,
    /// The versions that contain all fields in the run.
    pub(super) together: Presence,
}

impl<'p, 'm> Run<'p, 'm> {
    /// Splits the untagged fields into runs, in wire order.
    ///
    /// In size-optimized code (`Form::Walk`), all fields of a run must exist in the same versions.
    /// In the straight-line code (`Form::Straight`), they may start in different versions, as long
    /// as they all exist in the struct's newest version.
    pub(super) fn all(context: &'p Context<'m>, form: Form) -> Vec<Self> {
        let mut runs: Vec<Self> = Vec::new();
        for planned in context.fields.iter().filter(|p| p.positional != Presence::Never) {
            match runs.last_mut().and_then(|last| Some((last.with(planned, form)?, last))) {
                Some((together, last)) => {
                    last.fields.push(planned);
                    last.together = together;
                }
                None => runs.push(Self::of(planned)),
            }
        }
        runs
    }

    pub(super) fn of(planned: &'p FieldPlan<'m>) -> Self {
        Self { fields: vec![planned], together: planned.positional }
    }

    /// Returns the versions that contain both this run and the field `next`, or `None` if `next`
    /// cannot join the run.
    fn with(&self, next: &FieldPlan<'_>, form: Form) -> Option<Presence> {
        let last = self.fields.last()?;
        match form {
            _ if last.width == Width::Variable || next.width == Width::Variable => None,
            Form::Walk if last.index + 1 != next.index => None,
            _ if self.together == next.positional => Some(self.together),
            Form::Straight => self.together.joint(next.positional),
            Form::Walk | Form::Tagged => None,
        }
    }

    /// Generates the size-optimized statements for this run of fields. `reference` is `&` or
    /// `&mut`. `method` is the runtime function to call if the run has only one field.
    pub(super) fn walk(&self, method: &str, reference: &TokenStream) -> TokenStream {
        let calls = self.fields.len().div_ceil(MOST_IN_CALL);
        let call = |fields: &[&FieldPlan<'_>]| {
            let places = fields.iter().map(|planned| &planned.place);
            let places = quote!(#(#reference #places),*);
            if let [field] = fields {
                return field.walk(method, places, quote!(), Form::Walk);
            }
            let first = fields.first().map(|planned| planned.number());
            let run = format_ident!("run_{}", fields.len());
            let types = fields.iter().map(|planned| match planned.width {
                Width::Unknown => planned.item("Type"),
                _ => quote!(_),
            });
            let is_known = fields.iter().all(|planned| planned.width != Width::Unknown);
            let types = (!is_known).then(|| quote!(::<#(#types),*>));
            quote!(__cursor.#run #types(#places, #first);)
        };
        self.fields.chunks(self.fields.len().div_ceil(calls)).map(call).collect()
    }

    /// Generates the straight-line code for this group of fields. The `block` callback receives
    /// their total width and generates code for all of them. The `single` callback generates
    /// per-field code, which is used if any field has a variable width.
    pub(super) fn block(
        &self,
        block: impl FnOnce(TokenStream) -> TokenStream,
        single: impl Fn(&FieldPlan<'_>) -> TokenStream,
    ) -> TokenStream {
        let widths = self.fields.iter().copied().map(width);
        let block = block(quote!({ #(#widths)+* }));
        let unknown = self.fields.iter().filter(|planned| planned.width == Width::Unknown);
        let unknown: Vec<_> = unknown.copied().map(width).collect();
        if unknown.is_empty() {
            return block;
        }
        let singles = self.fields.iter().copied().map(single);
        quote!(if const { #(#unknown > 0)&&* } { #block } else { #(#singles)* })
    }
}

/// Generates a const expression for the field's width in bytes, which is 0 for a variable-width
/// type.
pub(super) fn width(planned: &FieldPlan<'_>) -> TokenStream {
    if let Width::Bytes(bytes) = planned.width {
        return quote!(#bytes);
    }
    let layout = planned.item("LAYOUT");
    quote!(#layout.width)
}

/// Generates the statement that writes a fixed-width field to `__block`, the buffer for its run.
pub(super) fn to_block(planned: &FieldPlan<'_>) -> TokenStream {
    let to_block = planned.item("to_block");
    let ident = &planned.field.ident;
    quote!(#to_block(&self.#ident, __block);)
}

/// Generates the expression that reads a fixed-width field from `__block`, the buffer for its run.
pub(super) fn from_block(planned: &FieldPlan<'_>) -> TokenStream {
    let from_block = planned.item("from_block");
    quote!(#from_block(__block))
}
