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
    // Recognizing a placeholder takes two conversions, so only `write_tags` does it.
    let adapted = context.tagged().into_iter().filter(|planned| planned.has_placeholder());
    let conversions = adapted.filter_map(default::conversion);
    let defaults = default::test_all(context, context.tagged());
    quote! {
        #[inline(always)]
        fn has_tagged_fields(&self) -> ::core::primitive::bool {
            #(!#conversions.accepts_default() ||)* !(#defaults)
        }
    }
}

fn read_tags(context: &Context<'_>) -> TokenStream {
    let de = &context.impls.de;
    let inline = context.inline();
    let locals = context.locals(Form::Tagged);
    let read_tags = context.section("read_tags");
    let kept = context.kept_place();
    let tagged = context.tagged();
    // Borrows each field by itself: before edition 2021, a closure captures all of `self`.
    let places = tagged.iter().map(|planned| {
        let ident = &planned.field.ident;
        let local = planned.local();
        quote!(let #local = &mut self.#ident;)
    });
    let arms = tagged.iter().map(|planned| {
        let number = planned.number();
        let local = planned.local();
        let read = planned.walk("read", quote!(#local), quote!(), Form::Tagged);
        quote!(#number => { #read })
    });
    quote! {
        #[cold]
        #inline
        fn read_tags(&mut self, __cursor: &mut __kafka::FieldReader<#de>) {
            #locals #(#places)*
            #read_tags(&mut #kept, __cursor, __kafka::struct_of::<Self>(), &mut |__index, __cursor| {
                match __index { #(#arms)* _ => {} }
            });
        }
    }
}

fn write_tags(context: &Context<'_>) -> TokenStream {
    let inline = context.inline();
    let locals = context.locals(Form::Tagged);
    let write_tags = context.section("write_tags");
    let kept = context.kept_place();
    let fields = context.tagged().into_iter().map(|planned| {
        let ident = &planned.field.ident;
        let tag = planned.field.tag;
        let test = default::test(planned);
        let write =
            planned.walk("write_tag", quote!(&self.#ident), quote!(__section, #tag,), Form::Tagged);
        planned.tagged.if_else(quote!(if !#test { #write }), quote!())
    });
    quote! {
        #inline
        fn write_tags(&self, __cursor: &mut __kafka::FieldWriter) {
            #locals
            #write_tags(&#kept, __cursor, __kafka::struct_of::<Self>(), |__section, __cursor| {
                #(#fields)*
            });
        }
    }
}
