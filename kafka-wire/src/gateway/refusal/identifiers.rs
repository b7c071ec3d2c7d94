//! Pairs the fields of a custom response element with the request fields that they echo, so that an
//! error names the right topic, partition or key.

use alloc::vec::Vec;

use super::error_fields::{has_default, is_error, is_outcome};
use crate::roles::Role;
use crate::schema::{FieldSchema, FieldType, StructSchema};
use crate::version::ApiVersion;

type Field = &'static FieldSchema;

/// A response field, and the request field whose value it gets.
pub(super) struct Echo {
    pub(super) to: Field,
    pub(super) from: Field,
}

/// Pairs fields by name, and then the remaining identifiers by type. Returns `None` if an identifier
/// has several possible counterparts, or if the only one could also be a result.
pub(super) fn echoes(
    response: &StructSchema,
    request: &StructSchema,
    version: ApiVersion,
) -> Option<Vec<Echo>> {
    let mut targets = values(response, version);
    let mut sources = values(request, version);
    let first = sources.first().copied();

    let mut echoes = Vec::new();
    targets.retain(|&to| {
        let is_source = |&from: &Field| {
            let is_identifier = Some(from) == first || is_partition(from);
            from.schema_name == to.schema_name
                && (from.ty == to.ty || (from.ty.nested().is_some() && to.ty.nested().is_some()))
                && (is_identifier || !has_default(to))
        };
        let index = sources.iter().position(is_source);
        echoes.extend(index.map(|index| Echo { to, from: sources.remove(index) }));
        index.is_none()
    });
    let is_named = !echoes.is_empty();
    targets.retain(|to| may_identify(to, response));

    let partition = sources.iter().chain(&targets).copied().find(|field| is_partition(field));
    let partition = partition.filter(|_| !echoes.iter().any(|echo| is_partition(echo.to)));
    let mut is_doubtful = false;
    for identifier in partition.into_iter().chain(first) {
        if echoes.iter().any(|echo| echo.from == identifier) {
            continue;
        }
        match (&candidates(&targets, identifier)[..], &candidates(&sources, identifier)[..]) {
            ([], _) | (_, []) => {}
            (&[to], &[from]) if is_unrelated(to, from) => {
                // If it is certainly a result, the client matches the elements by their position.
                let has_entities = to.entity_type.is_some() && from.entity_type.is_some();
                is_doubtful |= !has_entities && !is_partition(from);
            }
            (&[to], &[from]) => {
                targets.retain(|field| *field != to);
                sources.retain(|field| *field != from);
                echoes.push(Echo { to, from });
            }
            // Another field names the element, so the first one is probably not an identifier.
            _ if is_named && !is_partition(identifier) => {}
            _ => return None,
        }
    }
    (!is_doubtful || !echoes.is_empty()).then_some(echoes)
}

pub(super) fn is_partition(field: &FieldSchema) -> bool {
    Role::of(field) == Some(Role::Partition)
}

/// The inline fields that hold one value of the element: no errors, arrays or nullable structs.
fn values(schema: &StructSchema, version: ApiVersion) -> Vec<Field> {
    let inline = schema.fields.iter().filter(|field| field.is_positional(version));
    let is_value = |field: &Field| match field.ty {
        FieldType::Array(_) => false,
        FieldType::Struct(_) => !field.is_nullable(version),
        _ => !is_error(field),
    };
    inline.filter(is_value).collect()
}

/// Whether a field of `response` looks like an identifier rather than a result.
fn may_identify(field: &FieldSchema, response: &StructSchema) -> bool {
    let mut before_code = response.fields.iter().take_while(|field| !is_outcome(field));
    let has_suffix = |suffix: &&str| field.schema_name.ends_with(suffix);
    let is_likely = before_code.any(|other| other == field)
        || ["Id", "Index", "Key", "Name"].iter().any(has_suffix);
    is_partition(field) || (is_likely && !has_default(field))
}

/// The `fields` with the type of `identifier`. For a partition, those named like one are preferred.
fn candidates(fields: &[Field], identifier: &FieldSchema) -> Vec<Field> {
    let mut found: Vec<_> = fields.iter().copied().filter(|it| it.ty == identifier.ty).collect();
    if is_partition(identifier) && found.iter().any(|field| is_partition(field)) {
        found.retain(|field| is_partition(field));
    }
    found
}

/// Whether a response field describes something else than a request field, as `LeaderId` does for
/// `Partition`. A client would take the echoed value for that other thing.
fn is_unrelated(to: &FieldSchema, from: &FieldSchema) -> bool {
    const NODES: [&str; 7] =
        ["Broker", "Controller", "Coordinator", "Leader", "Node", "Replica", "Voter"];
    const RESULTS: [&str; 7] = ["Count", "Epoch", "Host", "Offset", "Port", "Rack", "Version"];
    let mentions =
        |field: &FieldSchema, words: &[&str]| words.iter().any(|word| has_word(field, word));
    match (to.entity_type, from.entity_type) {
        (Some(to), Some(from)) => to != from,
        _ if is_partition(to) => false,
        (Some(_), None) if is_partition(from) => true,
        // The response only qualifies the name, as `HostName` does for `Name`.
        _ if to.schema_name.ends_with(from.schema_name) => false,
        _ => {
            // A bare `Id` may be a node's, but a partition or a name is not.
            let is_specific = is_partition(from) || from.ty == FieldType::String;
            let is_new = |words| mentions(to, words) && !mentions(from, words);
            is_new(&RESULTS) || (is_specific && is_new(&NODES))
        }
    }
}

/// Whether `word` is one of the words of the field's PascalCase name. `Country` has no `Count`.
fn has_word(field: &FieldSchema, word: &str) -> bool {
    let mut after_matches = field.schema_name.split(word).skip(1);
    after_matches.any(|rest| !rest.starts_with(char::is_lowercase))
}
