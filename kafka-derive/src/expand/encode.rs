//! Generates the code that encodes a struct's untagged fields.

use proc_macro2::TokenStream;
use quote::quote;

use super::block::{Run, to_block};
use super::context::{Context, FieldPlan, Form};
use super::presence::Presence;
use super::{default, tags};

/// Generates `write`, which encodes any version. It makes one runtime call per field or run of
/// fields, behind a version check.
pub(super) fn walk(context: &Context<'_>) -> TokenStream {
    let inline = context.inline();
    let body = body(context, Form::Walk, "write");
    quote! {
        #inline
        fn write(&self, __cursor: &mut __kafka::FieldWriter) { #body }
    }
}

/// Generates `encode`, the straight-line code for flexible versions.
pub(super) fn straight(context: &Context<'_>) -> TokenStream {
    let inline = context.inline_straight(quote!(#[inline]));
    let body = body(context, Form::Straight, "encode");
    let cfg = context.straight_cfg();
    quote! {
        #cfg #inline
        fn encode(&self, __cursor: &mut __kafka::Writer) -> __kafka::Result<(), __kafka::EncodeError> {
            #body
        }
    }
}

/// Generates the statements that encode the fields. `method` names the tag section's method.
pub(super) fn body(context: &Context<'_>, form: Form, method: &str) -> TokenStream {
    let locals = context.locals(form);
    let tagged = context.fields.iter().filter(|planned| planned.positional == Presence::Never);
    let tagged = tagged.map(|planned| absent(planned, form));
    let runs = Run::all(context, form).into_iter().map(|run| run_of(&run, form));
    let method = context.section(method);
    let kept = context.kept_place();
    let tags = match context.knows_tags() {
        true if context.is_in_parts => tags::write_section(context),
        true => quote!(__cursor.tagged_fields(self)),
        false => quote!(#method(&#kept, __cursor)),
    };
    let required = default::requirements(context, form);
    quote!(#locals #required #(#tagged)* #(#runs)* #tags)
}

fn run_of(run: &Run<'_, '_>, form: Form) -> TokenStream {
    let combined = match run.fields.as_slice() {
        _ if form == Form::Walk => run.walk("write", &quote!(&)),
        [field] => single(field),
        fields => {
            let puts = fields.iter().copied().map(to_block);
            let fill = quote!(#[inline(always)] |__block| { #(#puts)* });
            run.block(|width| quote!(__cursor.block::<#width>(#fill);), single)
        }
    };
    let others = run.fields.iter().map(|planned| match planned.positional == run.together {
        true => absent(planned, form),
        false => run_of(&Run::of(planned), form),
    });
    run.together.if_else(combined, others.collect())
}

fn single(planned: &FieldPlan<'_>) -> TokenStream {
    let ident = &planned.field.ident;
    if let Some(own_lengths) = planned.own_lengths.map(Presence::test) {
        let index = planned.number();
        let encode = match planned.field.is_nullable {
            true => quote!(__kafka::Nullable::encode_nullable(self.#ident.as_ref(), __cursor)),
            false => quote!(__kafka::Codec::encode(&self.#ident, __cursor)),
        };
        let encode = quote!(#[inline(always)] |__cursor| #encode);
        return quote!(__cursor.in_own_lengths(#own_lengths, __schema, #index, #encode)?;);
    }
    let encode = planned.encode();
    quote!(#encode?;)
}

/// Generates the check that rejects a non-default value when the target version does not have the
/// field. Ignorable fields are not checked.
fn absent(planned: &FieldPlan<'_>, form: Form) -> TokenStream {
    if planned.field.ignorable || planned.existing == Presence::Always {
        return TokenStream::new();
    }
    let test = default::test_if_absent(planned);
    let index = planned.number();
    let absent = match form {
        Form::Straight => quote!(__cursor.absent(#test, __schema, #index)?;),
        Form::Walk | Form::Tagged => quote!(__cursor.absent(#test, #index);),
    };
    match planned.tagged {
        Presence::Never => absent,
        _ => planned.existing.if_else(quote!(), absent),
    }
}
