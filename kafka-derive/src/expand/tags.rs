//! Decodes and encodes the tagged fields of a struct.

use proc_macro2::TokenStream;
use quote::quote;

use super::context::{Context, Form};
use super::default;

pub(super) fn expand(context: &Context<'_>) -> TokenStream {
    let has = (context.knows_tags() || context.may_be_fixed()).then(|| has_tagged_fields(context));
    let known = context.knows_tags().then(|| [read_tags(context), write_tags(context)]);
    has.into_iter().chain(known.into_iter().flatten()).collect()
}

fn has_tagged_fields(context: &Context<'_>) -> TokenStream {
    let defaults =
        default::test_all(context, context.tagged().into_iter().map(default::quick_test));
    quote! {
        #[inline(always)]
        fn has_tagged_fields(&self) -> ::core::primitive::bool { !(#defaults) }
    }
}

fn read_tags(context: &Context<'_>) -> TokenStream {
    let de = &context.impls.de;
    let inline = context.inline();
    let locals = context.locals(Form::Tagged);
    let section = read_section(context);
    quote! {
        #[cold]
        #inline
        fn read_tags(&mut self, __cursor: &mut __kafka::FieldReader<#de>) { #locals #section }
    }
}

/// Generates the statements that read the tag section.
pub(super) fn read_section(context: &Context<'_>) -> TokenStream {
    let read_tags = context.section("read_tags");
    let schema = context.schema_in(&quote!(Self));
    let kept = context.kept_place();
    let tagged = context.tagged();
    // Borrows each field by itself: before edition 2021, a closure captures all of `self`.
    let places = tagged.iter().map(|planned| {
        let local = planned.local();
        let place = &planned.place;
        quote!(let #local = &mut #place;)
    });
    let arms = tagged.iter().map(|planned| {
        let number = planned.number();
        let local = planned.local();
        let read = planned.walk("read", quote!(#local), quote!(), Form::Tagged);
        quote!(#number => { #read })
    });
    quote! {
        #(#places)*
        #read_tags(&mut #kept, __cursor, #schema, &mut |__index, __cursor| {
            match __index { #(#arms)* _ => {} }
        });
    }
}

fn write_tags(context: &Context<'_>) -> TokenStream {
    let inline = context.inline();
    let locals = context.locals(Form::Tagged);
    let section = write_section(context);
    quote! {
        #inline
        fn write_tags(&self, __cursor: &mut __kafka::FieldWriter) { #locals #section }
    }
}

/// Generates the statement that writes the tag section.
pub(super) fn write_section(context: &Context<'_>) -> TokenStream {
    let write_tags = context.section("write_tags");
    let schema = context.schema_in(&quote!(Self));
    let kept = context.kept_place();
    let fields = context.tagged().into_iter().map(|planned| {
        let place = &planned.place;
        let tag = planned.field.tag;
        let mut write =
            planned.walk("write_tag", quote!(&#place), quote!(__section, #tag,), Form::Tagged);
        // A conversion tests the wire value that it would write.
        if !planned.field.is_converted() {
            let test = default::test(planned);
            write = quote!(if !#test { #write });
        }
        planned.tagged.if_else(write, quote!())
    });
    quote! {
        #write_tags(&#kept, __cursor, #schema, |__section, __cursor| {
            #(#fields)*
        });
    }
}
