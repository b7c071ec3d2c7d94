//! The second stage of the derive: checks the parsed item against the rules of Kafka and Rust, and
//! builds the model for code generation.
//!
//! Every check reports its error and continues. Checks skip unknown values and the model omits
//! invalid parts, so neither the derive nor rustc reports an error twice.

use syn::{Data, Fields};

use crate::diagnostic::{Diagnostics, Fix};
use crate::keys::{Key, Place};
use crate::model::{Analysis, Assertion, Goal, Kind, Model, Output, Role, Shape, Stubs};
use crate::parse::Item;
use crate::types;

mod body;
mod conversion;
mod data_enum;
mod field;
mod field_type;
mod lists;
mod message;
mod names;
mod none;
mod null;
mod numbers;
mod places;
mod records;
mod requests;
mod rust;
mod setters;
mod structs;
mod tuple;

use body::Body;
use places::check_places;

pub(crate) fn item(item: &Item<'_>, default_goal: Goal, errors: &mut Diagnostics) -> Analysis {
    let Item { syntax, attrs, .. } = item;
    let mut assertions = Vec::new();
    let Body { role, shape } = check_body(item, &mut assertions, errors);
    // A codec takes references to fields, which a packed struct does not allow.
    if let Some(packed) = item.repr.iter().find(|word| *word == "packed") {
        errors
            .report(packed, "packed structs are not supported, and the memory layout does not affect the wire format")
            .fix(Fix::manual("remove `packed`"));
    }

    let is_valid_rust = errors.if_none(|errors| rust::check(item, errors)).is_some();
    let model = shape.filter(|_| is_valid_rust).map(|shape| Model {
        ident: syntax.ident.clone(),
        generics: syntax.generics.clone(),
        docs: attrs.docs.clone(),
        optimize_for: attrs.optimize_for.unwrap_or(default_goal),
        inline: attrs.has(Key::Inline),
        std_traits: attrs.has(Key::StdTraits),
        shape,
    });

    let is_list = matches!(role, Role::Requests | Role::Records);
    let is_unsized = item.fields.last().is_some_and(|last| !types::is_sized(last.ty));
    let output = match model {
        // A request or record enum can still be expanded without its invalid variants.
        Some(model) if errors.all().is_empty() || is_list => Output::Impls(model),
        _ if is_unsized => Output::Nothing(errors.reported(&syntax.ident)),
        known => {
            let response = response_of_stub(item, known.as_ref());
            let stubs = Stubs { role, known, response, std_traits: attrs.has(Key::StdTraits) };
            Output::Stubs(stubs, errors.reported(&syntax.ident))
        }
    };
    Analysis { re_export: attrs.re_export.clone(), output, assertions, setters: setters::of(item) }
}

/// Returns the response type for the stub impls of an item with errors. This is the type in
/// `response = …`, unless that attribute is itself invalid.
fn response_of_stub(item: &Item<'_>, known: Option<&Model>) -> Option<syn::Type> {
    if let Some(Shape::Struct(shape)) = known.map(|model| &model.shape) {
        return shape.message.as_ref()?.response.clone();
    }

    let mut kinds = item.attrs.kinds().peekable();
    let may_be_request = kinds.peek().is_none() || kinds.any(|(kind, _)| kind == Kind::Request);
    item.attrs.response.clone().filter(|_| may_be_request)
}

fn check_body(item: &Item<'_>, assertions: &mut Vec<Assertion>, errors: &mut Diagnostics) -> Body {
    match &item.syntax.data {
        Data::Struct(data) => match &data.fields {
            Fields::Unnamed(fields) => tuple::check(item, fields, errors),
            Fields::Named(_) | Fields::Unit => structs::check(item, assertions, errors),
        },
        Data::Enum(_) => check_enum(item, assertions, errors),
        Data::Union(data) => {
            errors
                .report(data.union_token, "Kafka has no unions")
                .fix(Fix::manual("write a struct or an enum"));
            Body::unknown(Role::AnyMessage)
        }
    }
}

fn check_enum(item: &Item<'_>, assertions: &mut Vec<Assertion>, errors: &mut Diagnostics) -> Body {
    let attrs = &item.attrs;
    let has_message_keys = attrs.entries.iter().any(|entry| entry.key.is_for_messages());
    if let Some((_, kind)) = attrs.kinds().next().filter(|_| has_message_keys) {
        errors.report(&kind.ident, "a message must be a struct, not an enum").fix(Fix::manual(
            "wrap the enum in a struct with named fields, and move the message's attributes there",
        ));
        return Body::unknown(Role::AnyMessage);
    }
    if item.is_data_enum {
        return data_enum::check(item, assertions, errors);
    }
    let is_placed = check_places(attrs, Place::Enum, errors);
    match (attrs.has(Key::Requests), attrs.entry(Key::Records)) {
        (true, None) => requests::check(item, errors),
        (false, Some(_)) => records::check(item, errors),
        (true, Some(records)) => {
            errors
                .report(&records.ident, "an enum cannot list both requests and records")
                .fixes([Fix::Remove(Key::Records), Fix::Remove(Key::Requests)]);
            Body::unknown(Role::AnyEnum)
        }
        // The invalid attribute may be a misspelled `requests` or `records`.
        (false, None) if item.repr.is_empty() && !(is_placed && attrs.is_complete) => {
            Body::unknown(Role::AnyEnum)
        }
        (false, None) => numbers::check(item, errors),
    }
}

/// Parses and validates `declaration`. Panics if it has errors.
#[cfg(test)]
pub(crate) fn model_of(declaration: &str) -> Model {
    let input = syn::parse_str(declaration).expect("a type");
    let mut errors = Diagnostics::default();
    let parsed = crate::parse::item(&input, &mut errors);
    match item(&parsed, Goal::Speed, &mut errors).output {
        Output::Impls(model) if errors.all().is_empty() => model,
        _ => panic!("{}", errors.into_compile_errors()),
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn errors_md_lists_every_rule() {
        let list = kafka_rules::mistakes();
        let reference = include_str!("../ERRORS.md");
        assert!(reference.contains(&format!("\n{list}\n")), "the list is:\n{list}");
    }
}
