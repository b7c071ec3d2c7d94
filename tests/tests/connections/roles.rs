//! Tests that a field has the same role for every feature, whatever its name.
#![allow(clippy::unwrap_used, reason = "tests fail by panicking")]

use std::collections::BTreeSet;

use kafka_wire::internal::{Role, Roles};
use kafka_wire::messages::SCHEMAS;
use kafka_wire::{EntityType, FieldSchema, MessageKind, MessageSchema, StructSchema};

use crate::custom_error_responses::renamed;

type Verdict = (Option<Role>, Option<EntityType>);

/// Each field of a version that holds no struct, with its verdict.
fn verdicts(message: &MessageSchema, version: i16) -> Vec<(&'static FieldSchema, Verdict)> {
    fn of(
        roles: &Roles<'_>,
        owner: &StructSchema,
        version: i16,
    ) -> Vec<(&'static FieldSchema, Verdict)> {
        let fields = owner.fields.iter().filter(|field| field.versions.contains(version));
        let verdicts = fields.flat_map(|field| match field.ty.nested() {
            Some(nested) => of(roles, nested, version),
            None => vec![(field, (roles.of(field), roles.entity(owner, field)))],
        });
        verdicts.collect()
    }
    of(&Roles::new(message, version), &message.root, version)
}

#[test]
fn kafkas_fields_have_these_roles() {
    let all =
        SCHEMAS.iter().flat_map(|it| it.versions.iter().flat_map(|version| verdicts(it, version)));
    let all = Vec::from_iter(all);
    for (role, expected) in [
        (Role::Outcome, "ErrorCode PartitionErrorCode"),
        (Role::ErrorCode, "AcknowledgeErrorCode TopicConfigErrorCode errorCode"),
        (Role::ErrorMessage, "ErrorMessage"),
        (Role::ThrottleTime, "ThrottleTimeMs"),
        (Role::Partition, "Index Partition PartitionId PartitionIndex PartitionIndexes Partitions"),
    ] {
        let with_role = all.iter().filter(|(_, verdict)| verdict.0 == Some(role));
        let names = BTreeSet::from_iter(with_role.map(|(field, _)| field.schema_name));
        assert_eq!(Vec::from_iter(names).join(" "), expected, "{role:?}");
    }
}

#[test]
fn renamed_copies_have_kafkas_roles_in_every_version() {
    let is_api =
        |it: &&&MessageSchema| matches!(it.kind, MessageKind::Request | MessageKind::Response);
    for kafka in SCHEMAS.iter().filter(is_api) {
        let copy = renamed(kafka);
        for version in kafka.versions.iter() {
            let (expected, found) = (verdicts(kafka, version), verdicts(copy, version));
            for ((field, expected), (_, found)) in expected.into_iter().zip(found) {
                assert_eq!(found, expected, "{} {version} {}", kafka.name(), field.schema_name);
            }
        }
    }
}
