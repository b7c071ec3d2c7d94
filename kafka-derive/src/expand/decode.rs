//! Generates the code that decodes a struct's untagged fields.

use proc_macro2::TokenStream;
use quote::{ToTokens, quote};

use super::block::{Run, from_block};
use super::context::{Context, FieldPlan, Form};
use super::presence::Presence;
use super::{default, tags};

/// Generates `read`, which decodes any version in place. It makes one runtime call per field or run
/// of fields, behind a version check.
pub(super) fn walk(context: &Context<'_>) -> TokenStream {
    let de = &context.impls.de;
    let inline = context.inline();
    let body = walk_body(context);
    quote! {
        #inline
        fn read(&mut self, __cursor: &mut __kafka::FieldReader<#de>) { #body }
    }
}

/// Generates the statements that decode the fields in place.
pub(super) fn walk_body(context: &Context<'_>) -> TokenStream {
    let locals = context.locals(Form::Walk);
    let reference = quote!(&mut);
    let runs = Run::all(context, Form::Walk).into_iter();
    let runs = runs.map(|run| run.together.if_else(run.walk("read", &reference), quote!()));
    let read = context.section("read");
    let kept = context.kept_place();
    let tags = match context.knows_tags() {
        true if context.is_in_parts => tags::read_section(context),
        true => quote!(__cursor.tagged_fields(self);),
        false => quote!(#read(&mut #kept, __cursor);),
    };
    let required = default::requirements(context, Form::Walk);
    quote!(#locals #required #(#runs)* #tags)
}

/// Generates `decode`, the straight-line code for flexible versions. It returns the struct by value
/// and inlines most of the work.
pub(super) fn straight(context: &Context<'_>) -> TokenStream {
    let de = &context.impls.de;
    let locals = context.locals(Form::Straight);
    let fields = context.fields.iter().map(FieldPlan::local);
    let tagged = context.fields.iter().filter(|planned| planned.positional == Presence::Never);
    let tagged = tagged.map(absent);
    let runs = Run::all(context, Form::Straight).into_iter().map(|run| run_of(&run));
    let required = default::requirements(context, Form::Straight);
    let end = end(context);
    // An out-of-line call returns the message through memory in small stores, which stalls the
    // caller's next move. LLVM counts only instructions, so it would not inline this by itself.
    let inline = context.inline_straight(quote!(#[inline(always)]));
    let cfg = context.straight_cfg();
    quote! {
        #cfg #inline
        fn decode(__cursor: &mut __kafka::Reader<#de>) -> __kafka::Result<Self, __kafka::DecodeError> {
            #locals #required
            let (#(#fields,)*);
            #(#tagged)* #(#runs)* #end
        }
    }
}

/// Generates the end of `decode`, which reads the tag section and builds the struct. The generated
/// code first checks for an empty tag section. That is nearly always the case, and it lets the
/// struct be built without a move. A nested struct that declares tags leaves its section to the runtime.
fn end(context: &Context<'_>) -> TokenStream {
    let local = |planned: &FieldPlan<'_>| planned.local().into_token_stream();
    if context.knows_tags() {
        let built = context.construct(local, None);
        if context.leaves_tags() {
            return quote!(__kafka::Ok(#built));
        }
        return quote! {
            if __cursor.no_tagged_fields() { __kafka::Ok(#built) } else { __cursor.tagged_fields(#built) }
        };
    }
    let decode = context.section("decode");
    let built = context.construct(local, Some(quote!(__kept)));
    quote!(let __kept = #decode(__cursor)?; __kafka::Ok(#built))
}

fn run_of(run: &Run<'_, '_>) -> TokenStream {
    let combined = match run.fields.as_slice() {
        // In a `Result<Uuid, _>`, the error overlaps the UUID from its eighth byte, so LLVM moves
        // the UUID in pieces. The first seven bytes take two loads, which stall on the preceding
        // stores.
        [field] if !field.is_uuid() => single(field),
        _ => run.block(|width| block(run, &width), single),
    };
    let others = run.fields.iter().map(|planned| match planned.positional == run.together {
        true => absent(planned),
        false => run_of(&Run::of(planned)),
    });
    run.together.if_else(combined, others.collect())
}

fn block(run: &Run<'_, '_>, width: &TokenStream) -> TokenStream {
    let first = run.fields.first().map(|planned| planned.number());
    let locals = run.fields.iter().map(|planned| planned.local());
    let values = run.fields.iter().copied().map(from_block);
    quote! {
        let __block = &mut __cursor.block::<#width>(__schema, #first)?;
        #(#locals = #values;)*
    }
}

fn single(planned: &FieldPlan<'_>) -> TokenStream {
    let local = planned.local();
    if let Some(own_lengths) = planned.own_lengths.map(Presence::test) {
        let index = planned.number();
        let decode = match planned.field.is_nullable {
            true => quote!(__kafka::Nullable::decode_nullable),
            false => quote!(__kafka::Codec::decode),
        };
        let decode = quote!(#[inline(always)] |__cursor| #decode(__cursor));
        return quote!(#local = __cursor.in_own_lengths(#own_lengths, __schema, #index, #decode)?;);
    }
    let decode = planned.decode();
    quote!(#local = #decode?;)
}

/// Generates the statement that assigns the default to a field that is absent from the version.
fn absent(planned: &FieldPlan<'_>) -> TokenStream {
    let local = planned.local();
    let value = default::value(planned);
    quote!(#local = #value;)
}
