// If a link is defined twice, the first definition counts: in these docs the link leads to the
// macro, and in the README to the file.
#![doc = "[attribute reference]: macro@crate::KafkaMessage\n\n"]
#![doc = include_str!("../README.md")]

use proc_macro2::TokenStream;
use quote::quote;
use syn::{DeriveInput, parse_macro_input};

use diagnostic::Diagnostics;
use model::Goal;

mod diagnostic;
mod expand;
#[cfg(test)]
mod fix_tests;
mod hints;
mod keys;
mod model;
mod parse;
mod types;
mod validate;

#[doc = include_str!("../ATTRIBUTES.md")]
#[proc_macro_derive(KafkaMessage, attributes(kafka, default))]
pub fn kafka_message(input: proc_macro::TokenStream) -> proc_macro::TokenStream {
    derive(&parse_macro_input!(input as DeriveInput), Goal::Speed).into()
}

/// Same as [`KafkaMessage`](macro@KafkaMessage) with `optimize_for = code_size`.
#[deprecated = "derive `KafkaMessage`, and add `#[kafka(optimize_for = code_size)]` to a struct"]
#[proc_macro_derive(SmallKafkaMessage, attributes(kafka, default))]
pub fn small_kafka_message(input: proc_macro::TokenStream) -> proc_macro::TokenStream {
    derive(&parse_macro_input!(input as DeriveInput), Goal::CodeSize).into()
}

/// `default_goal` applies to a struct without `optimize_for`.
fn derive(input: &DeriveInput, default_goal: Goal) -> TokenStream {
    let mut errors = Diagnostics::default();
    let item = parse::item(input, &mut errors);
    let analysis = validate::item(&item, default_goal, &mut errors);
    let (impls, errors) = (expand::item(input, &analysis), errors.into_compile_errors());
    quote!(#impls #errors)
}
