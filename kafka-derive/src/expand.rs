//! The third stage of the derive: generates the impls.
//!
//! The generated code stays small by calling the runtime (`kafka-wire`), which it imports as
//! `__kafka`. Each field takes one statement to encode and one to decode. The names of generated
//! locals also start with `__`, except for parameters that appear in rustdoc.

use proc_macro2::{Span, TokenStream};
use quote::{quote, quote_spanned};
use syn::spanned::Spanned;
use syn::{DeriveInput, Path};

use crate::model::{Analysis, Assertion, Model, Output, Role, Shape, Stubs};
use crate::{lints, types};

mod acyclic;
mod block;
mod call;
mod codec;
mod const_checks;
mod context;
mod data_enum;
mod decode;
mod default;
mod docs;
mod encode;
mod enums;
mod fallback;
mod generics;
#[cfg(test)]
mod golden;
mod layout;
mod map_entry;
mod message;
mod newtype;
mod presence;
mod records;
mod requests;
mod schema;
mod setters;
mod spans;
mod std_traits;
mod structs;
mod tags;
mod variants;
mod wrapper;

/// Generates all output except the compile errors.
pub(crate) fn item(input: &DeriveInput, analysis: &Analysis) -> TokenStream {
    let impls = match &analysis.output {
        Output::Impls(model) => impls(model),
        Output::Stubs(what, _) => stubs(input, what),
        Output::Nothing(_) => TokenStream::new(),
    };
    let assertions = assertions(&analysis.assertions);
    let setters = setters::expand(input, &analysis.setters);
    let allow = lints::inherited_allow(input);
    let block = imported(quote!(#impls #setters #assertions), analysis.re_export.as_ref());
    quote!(#allow #block)
}

fn impls(model: &Model) -> TokenStream {
    match &model.shape {
        Shape::Struct(shape) => structs::expand(model, shape),
        Shape::Newtype(shape) => newtype::expand(model, shape),
        Shape::Enum(shape) => enums::expand(model, shape),
        Shape::DataEnum(shape) => data_enum::expand(model, shape),
        Shape::Requests(shape) => requests::expand(&model.ident, &model.generics, shape),
        Shape::Records(shape) => records::expand(&model.ident, &model.generics, shape),
    }
}

/// Generates no-op impls for a type with errors, to prevent follow-on errors.
fn stubs(input: &DeriveInput, stubs: &Stubs) -> TokenStream {
    let ident = &input.ident;
    let generics = &input.generics;
    let codec = || fallback::expand(input, stubs);
    let requests = || requests::fallback(ident, generics);
    let records = || records::fallback(ident, generics);
    match stubs.role {
        Role::Requests => requests(),
        Role::Records => records(),
        // Each expansion gets a separate block, because both define the same helpers.
        Role::AnyEnum => {
            let codec = codec();
            let lists = [requests(), records()];
            quote!(#codec #(const _: () = { #lists };)*)
        }
        Role::Field | Role::Integer(_) | Role::Message(_) | Role::AnyMessage => codec(),
    }
}

/// Generates the checks that are deferred to rustc, each spanned at the offending tokens.
fn assertions(assertions: &[Assertion]) -> TokenStream {
    let checks = assertions.iter().map(|Assertion { ty, key, also, on }| {
        let known = quote!(__kafka::Known::<#ty>);
        let written = types::spelled(ty);
        let check = quote! {
            __kafka::check_option(#known::TYPE, #known::IS_PLACED, (#key, #written, #also))
        };
        spans::at(check, on.span())
    });
    const_checks::evaluated(checks)
}

/// Wraps `impls` in a block that imports the runtime as `__kafka`, from either `kafka_wire` or the
/// path in `crate = …`. If the path does not resolve, rustc reports only this import instead of
/// every name in the generated code.
fn imported(impls: TokenStream, re_export: Option<&Path>) -> TokenStream {
    let import = re_export.map_or_else(
        || quote!(::kafka_wire::__private as __kafka),
        |path| {
            // The span makes an unresolved import point at the user's path. Import the module by
            // its alias `__kafka_wire`, because other crates also have a `__private` module.
            let last = path.segments.last().map_or_else(Span::call_site, |last| last.ident.span());
            quote_spanned!(Span::call_site().located_at(last)=> #path::__kafka_wire as __kafka)
        },
    );
    quote! {
        #[allow(clippy::all, clippy::pedantic, clippy::nursery, deprecated)]
        const _: () = {
            use #import;
            use __kafka::Unknown as _;
            #impls
        };
    }
}
