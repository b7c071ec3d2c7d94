// In rustdoc, these link definitions override the README's, because the first definition wins. The
// links then lead to the macro's docs instead of the Markdown files.
#![doc = "[attribute reference]: macro@crate::KafkaMessage\n"]
#![doc = "[compile errors]: macro@crate::KafkaMessage#compile-errors\n\n"]
#![doc = include_str!("../README.md")]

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
mod lints;
mod model;
mod parse;
mod runtime_crate;
mod self_type;
#[cfg(test)]
mod stub_tests;
mod types;
mod validate;

/// Generates a Kafka codec for a struct or enum, and checks the type against Kafka's rules.
///
/// ```
/// use kafka_wire::{KafkaMessage, KafkaString};
///
/// #[derive(KafkaMessage)]
/// #[kafka(data, versions = "0-2", flexible = "2+")]
/// struct Node {
///     #[kafka(default = -1)]
///     id: i32,
///     #[kafka(versions = "1+")]
///     rack: Option<KafkaString>,
///     #[kafka(versions = "2+", tagged = 0)]
///     is_fenced: bool,
/// }
/// ```
///
/// The common attributes in `#[kafka(…)]`:
///
/// - On a message: its kind (`request`, `response` or `data`), `versions` and `flexible`. A request and a
///   response also need `api_key`, and a request needs `response`. A nested struct needs no attribute.
/// - On a field: `versions`, `default`, `tagged`, `nullable` and `ignorable`; `none`, `optional`, `with` and
///   `skip` for types that you already have.
/// - On an enum: `requests` or `records`. An enum of numbers has a `repr`, and a variant with `fallback`.
///
/// [compile errors]: #compile-errors
///
// An editor's hover shows only the lines above, because it does not read included files.
#[doc = include_str!("../ATTRIBUTES.md")]
#[doc = ""]
#[doc = include_str!("../ERRORS.md")]
#[proc_macro_derive(KafkaMessage, attributes(kafka, default))]
pub fn kafka_message(input: proc_macro::TokenStream) -> proc_macro::TokenStream {
    let mut input = parse_macro_input!(input as DeriveInput);
    // Applies to structs without `optimize_for`.
    let default_goal =
        if cfg!(feature = "speed-in-debug") { Goal::Speed } else { Goal::SpeedInRelease };

    self_type::replace(&mut input);
    let mut errors = Diagnostics::default();
    let item = parse::item(&input, &mut errors);
    let analysis = validate::item(&item, default_goal, &mut errors);
    let impls = expand::item(&input, &analysis);
    let errors = errors.into_compile_errors();
    quote!(#impls #errors).into()
}
