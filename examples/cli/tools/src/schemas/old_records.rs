//! Converts the coordinator records of Kafka 3 into record schemas.
//!
//! Before Kafka 4.0, keys and values had the type `data` and no API key. A key's version served as
//! the record type: versions 0 and 1 of `OffsetCommitKey` became the types 0 and 1.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use kafka_wire::schemas::file::written::Message;
use kafka_wire::schemas::{OwnedMessage, OwnedStruct, OwnedType};
use kafka_wire::{MessageKind, MessageSchema, VersionRange, messages};

use crate::import_schema::logs;

/// Limits the copies of one schema. Kafka's keys have at most two versions.
const MAX_KEY_VERSIONS: usize = 16;

/// Returns a schema per record type for each `data` schema that is a coordinator's key or value.
/// Such a schema has the name of one of Kafka's, or is half of a `…Key` and `…Value` pair in a
/// coordinator's directory that has no records in the newer form.
pub(super) fn convert(
    schemas: &[(&Message, &OwnedMessage)],
) -> Result<Vec<&'static MessageSchema>, String> {
    let of_kind = |kind| schemas.iter().copied().filter(move |(_, schema)| schema.kind == kind);
    let data: HashMap<_, _> = of_kind(MessageKind::Data).map(|(_, it)| (it.name(), it)).collect();
    let newer: HashSet<_> =
        of_kind(MessageKind::CoordinatorKey).map(|(file, _)| file.folder()).collect();

    let mut records = Vec::new();
    for (file, schema) in of_kind(MessageKind::Data) {
        let (kind, key, value) = match schema.name() {
            name if let Some(base) = name.strip_suffix("Key") => {
                (MessageKind::CoordinatorKey, Some(&schema), data.get(&*format!("{base}Value")))
            }
            name if let Some(base) = name.strip_suffix("Value") => {
                (MessageKind::CoordinatorValue, data.get(&*format!("{base}Key")), Some(&schema))
            }
            _ => continue,
        };
        let kafka = messages::schema(schema.name()).filter(|kafka| kafka.kind == kind);
        let is_pair = key.is_some() && value.is_some() && !newer.contains(&file.folder());
        let of_directory = || logs::of_directory(file).filter(|_| is_pair);
        let Some(log) = kafka.and_then(|kafka| kafka.log).or_else(of_directory) else { continue };

        let types: Vec<i16> = match key {
            Some(key) => (key.versions.min()..=key.versions.max()).collect(),
            None => kafka.and_then(|kafka| kafka.api_key).into_iter().collect(),
        };
        if types.len() > MAX_KEY_VERSIONS {
            return Err(format!(
                "{}: each version of the key is a record type, and the limit is {MAX_KEY_VERSIONS}; \
                 narrow the key's `validVersions`",
                file.place.at.file.display()
            ));
        }
        records.extend(types.into_iter().map(|ty| record(schema.clone(), kind, ty, log)));
    }
    Ok(records)
}

fn record(
    mut schema: OwnedMessage,
    kind: MessageKind,
    record_type: i16,
    log: &'static str,
) -> &'static MessageSchema {
    if kind == MessageKind::CoordinatorKey {
        // A key of the newer form has only version 0.
        schema.versions = VersionRange::new(0, 0);
        schema.flexible = all_or_none(schema.flexible, record_type);
        freeze(&mut schema.root, record_type);
    }
    (schema.kind, schema.api_key) = (kind, Some(record_type));
    Box::leak(Box::new(schema.leak().log(log)))
}

/// Gives a struct the layout of `version` in every version.
fn freeze(schema: &mut Arc<OwnedStruct>, version: i16) {
    let schema = Arc::make_mut(schema);
    schema.versions = VersionRange::ALL;
    schema.fields.retain(|field| field.versions.contains(version));
    for field in &mut schema.fields {
        let ranges =
            [&mut field.versions, &mut field.tagged_versions, &mut field.nullable_versions];
        for range in ranges.into_iter().chain(&mut field.flexible_versions) {
            *range = all_or_none(*range, version);
        }
        let element = match &mut field.ty {
            OwnedType::Array(element) => element,
            ty => ty,
        };
        if let OwnedType::Struct(nested) = element {
            freeze(nested, version);
        }
    }
}

fn all_or_none(range: VersionRange, version: i16) -> VersionRange {
    if range.contains(version) { VersionRange::ALL } else { VersionRange::NONE }
}
