//! Recognizes an enum of requests or records without its key.

use syn::{DataEnum, DeriveInput, Fields, Variant};

use super::{holds_named, is_marked};
use crate::check::{Lists, records, repr, requests};
use crate::types::{Kind, classify, ends_in, renamed};

/// What an enum without a key is meant to list: messages are in its variants.
pub(in crate::check) fn meant(input: &DeriveInput, data: &DataEnum) -> Option<Lists> {
    if repr::words(&input.attrs).is_empty() && data.variants.iter().any(records::holds_a_pair) {
        return Some(Lists::Records);
    }
    if let Some(lists) = by_names(data) {
        return Some(lists);
    }
    if !lists_requests(input, data) {
        return None;
    }
    match holds_named(data, "Record") && !holds_named(data, "Request") {
        true => Some(Lists::Records),
        false => Some(Lists::Requests),
    }
}

/// Whether the enum is evidently a number or a list of messages, whatever its keys say.
pub(in crate::check) fn shows_its_purpose(input: &DeriveInput, data: &DataEnum) -> bool {
    let shows =
        |it: &Variant| it.discriminant.is_some() || is_marked(it) || records::holds_a_pair(it);
    !repr::words(&input.attrs).is_empty()
        || data.variants.iter().any(shows)
        || by_names(data).is_some()
}

/// What the enum lists, if each variant with data names such a message, or if one holds their frames.
fn by_names(data: &DataEnum) -> Option<Lists> {
    let holds =
        |frame| data.variants.iter().flat_map(|it| &it.fields).any(|it| ends_in(&it.ty, frame));
    let all_hold = |end: &str| {
        let holds = |variant: &Variant| {
            let mut types = variant.fields.iter().filter_map(|field| requests::within(&field.ty));
            types.any(|ty| renamed(ty, end, "").is_some())
        };
        let mut listed = data.variants.iter().filter(|it| !it.fields.is_empty() && !is_marked(it));
        holds_named(data, end) && listed.all(holds)
    };
    // An enum like `Option` is meant as a field.
    if data.variants.iter().any(|it| it.ident == "None" || it.ident == "Null") {
        return None;
    }
    if all_hold("Request") || holds("RequestFrame") {
        return Some(Lists::Requests);
    }
    (all_hold("Record") || holds("CoordinatorRecord") || holds("MetadataRecord"))
        .then_some(Lists::Records)
}

/// The error of an enum that lacks the key for what it lists.
pub(in crate::check) fn without_its_key(lists: Lists, data: &DataEnum) -> String {
    let held = if data.variants.iter().any(records::holds_a_pair) {
        "a key and a value"
    } else {
        "structs"
    };
    let (key, whose) = match lists {
        Lists::Records => ("records", "one log"),
        Lists::Requests => ("requests", "a server"),
    };
    format!(
        "variants that hold {held} are the {key} of {whose}; add `#[kafka({key})]` above the enum"
    )
}

/// Whether it looks like an enum of requests that lacks the key `requests`.
fn lists_requests(input: &DeriveInput, data: &DataEnum) -> bool {
    let holds_a_struct = |variant: &Variant| match &variant.fields {
        Fields::Unnamed(fields) => fields
            .unnamed
            .iter()
            .all(|field| matches!(classify(&field.ty), Kind::Other | Kind::Box(_))),
        _ => false,
    };
    let holds_a_request = |variant: &Variant| {
        let ends_so = |ty| renamed(ty, "Request", "").is_some();
        holds_a_struct(variant) && variant.fields.iter().any(|field| ends_so(&field.ty))
    };
    let has_repr = input.attrs.iter().any(|attr| attr.path().is_ident("repr"));
    let all = !data.variants.is_empty() && data.variants.iter().all(holds_a_struct);
    !has_repr && (all || data.variants.iter().any(holds_a_request))
}
