//! Generates kafka-wire's API key table and error code table.

use std::collections::BTreeMap;

use kafka_rules::header;
use kafka_wire::{MessageKind, VersionRange};

use crate::import_schema::docs::{Docs, Item, lines};
use crate::import_schema::error_codes::ErrorCodes;
use crate::import_schema::group;
use crate::import_schema::names;
use crate::import_schema::schema::Message;
use crate::import_schema::write::TO_DO;

/// Generates kafka-wire's API table, an `apis!` invocation with one row per API.
pub(crate) fn apis(messages: &[Message], docs: &Docs) -> String {
    let mut active = BTreeMap::new();
    let mut retired = BTreeMap::new();
    for request in
        messages.iter().filter(|message| message.kind.value == Some(MessageKind::Request))
    {
        let name = group::base(request);
        let head = format!("{}, {name:?};", names::constant(name));
        match messages.iter().find(|message| group::pairs(request, message)) {
            _ if request.is_gone() => {
                retired.insert(request.api_key, head);
            }
            Some(response) => {
                active.insert(request.api_key, row(name, request, response));
            }
            None => {}
        }
    }
    let mut out = docs.module_or("The APIs of Kafka.");
    out.push_str(
        "
apis! {
    // Columns: key, constant, name, request versions (all, flexible), response versions (all,
    // flexible), listeners, and whether the highest version is unstable.
",
    );
    for (key, row) in active {
        push_row(&mut out, docs, key.unwrap_or_default(), &row);
    }
    out.push_str("    // APIs that Kafka has dropped\n    retired:\n");
    for (key, row) in retired {
        push_row(&mut out, docs, key.unwrap_or_default(), &row);
    }
    out + "}\n"
}

/// Appends a table row to `out`, preceded by its existing doc comment or a placeholder. `row` must
/// start with the name of the row's constant.
fn push_row(out: &mut String, docs: &Docs, number: i64, row: &str) {
    let constant = row.split([',', ';']).next().unwrap_or_default();
    match docs.of(&Item::row(constant)) {
        [] => out.push_str(&format!("    /// {TO_DO}\n")),
        docs => out.push_str(&lines("    ", "///", docs)),
    }
    out.push_str(&format!("    {number}, {row}\n"));
}

fn row(name: &str, request: &Message, response: &Message) -> String {
    let listeners: Vec<String> =
        request.listeners.iter().map(|listener| names::first_upper(listener)).collect();
    format!(
        "{}, {name:?}, {}, {}, [{}]{}{};",
        names::constant(name),
        versions(request),
        versions(response),
        listeners.join(", "),
        if request.latest_version_unstable { ", unstable" } else { "" },
        headers(request, response),
    )
}

/// Formats an API's header versions, such as `, headers(0: 1, 1: 3; 0: 0)`. Each pair maps a
/// message version to a header version, and `;` separates the request from the response. Returns an
/// empty string if the API uses the default header versions.
fn headers(request: &Message, response: &Message) -> String {
    let of_request = steps(request, header::request_version);
    let of_response = steps(response, header::response_version);
    if !of_request.1 && !of_response.1 {
        return String::new();
    }
    format!(", headers({}; {})", of_request.0, of_response.0)
}

/// Lists the message versions at which the header version changes. Also returns whether the header
/// versions differ from those implied by the flexible versions.
fn steps(message: &Message, follows: fn(i16, i16, VersionRange) -> i16) -> (String, bool) {
    let key = message.api_key.and_then(|key| key.try_into().ok()).unwrap_or(-1);
    let flexible = message.flexible().unwrap_or(VersionRange::NONE);
    let listed = message.header_versions.as_ref().and_then(|headers| headers.value.as_deref());
    let mut steps: Vec<(i16, i16)> = Vec::new();
    let mut differs: bool = false;
    for version in 0..=message.valid().map_or(0, VersionRange::max) {
        let usual = follows(key, version, flexible);
        let header = listed.and_then(|headers| header::listed(headers, version)).unwrap_or(usual);
        differs |= header != usual;
        if steps.last().is_none_or(|(_, last)| *last != header) {
            steps.push((version, header));
        }
    }
    let step = |(version, header): &(i16, i16)| format!("{version}: {header}");
    (steps.iter().map(step).collect::<Vec<_>>().join(", "), differs)
}

/// Formats a message's valid and flexible versions, such as `0-3 2+`.
fn versions(message: &Message) -> String {
    let versions = message.valid().unwrap_or(VersionRange::NONE);
    format!(
        "{}-{} {}",
        versions.min(),
        versions.max(),
        message.flexible().unwrap_or(VersionRange::NONE)
    )
}

/// Generates kafka-wire's error code table, an `error_codes!` invocation with one row per code.
pub(crate) fn error_codes(codes: &ErrorCodes, docs: &Docs) -> String {
    let mut out = docs.module_or("The error codes of Kafka.");
    out.push_str(
        "
error_codes! {
    // code, name, and whether the same request may succeed later
",
    );
    for error in &codes.all {
        let retriable = if error.retriable { ", retriable" } else { "" };
        push_row(&mut out, docs, error.code, &format!("{}{retriable};", error.name));
    }
    out + "}\n"
}
