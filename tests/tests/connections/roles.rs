//! Tests that a field has the same role for every feature, whatever its name.
#![allow(clippy::unwrap_used, reason = "tests fail by panicking")]

use std::collections::BTreeSet;

use kafka_wire::gateway::Refusal;
use kafka_wire::inspect::schema_json;
use kafka_wire::internal::{Role, Roles};
use kafka_wire::messages::SCHEMAS;
use kafka_wire::schemas::OwnedMessage;
use kafka_wire::{
    DecodeOptions, EntityType, ErrorCode, FieldSchema, KafkaMessage, MessageKind, MessageSchema,
    StructSchema,
};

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
        (Role::ErrorCode, "AcknowledgeErrorCode TopicConfigErrorCode"),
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

#[derive(KafkaMessage)]
#[kafka(request, api_key = 900, versions = "0", flexible = "0+", response = CheckResponse)]
struct CheckRequest;

#[derive(KafkaMessage)]
#[kafka(response, api_key = 900, versions = "0", flexible = "0+")]
struct CheckResponse {
    /// The result.
    status: ErrorCode,
    history: Vec<ErrorCode>,
    count: i16,
    #[kafka(entity = "topicName")]
    subject: String,
}

#[test]
fn export_has_the_roles_of_the_derived_schema() {
    let text = schema_json(CheckResponse::SCHEMA);
    assert!(text.contains("The result. Holds an error code."), "{text}");
    let loaded = OwnedMessage::parse(&text).unwrap().leak();
    assert_eq!(schema_json(loaded), text);

    let code = (Some(Role::ErrorCode), None);
    let expected = [code, code, (None, None), (None, Some(EntityType::TopicName))];
    for response in [CheckResponse::SCHEMA, loaded] {
        assert!(verdicts(response, 0).into_iter().map(|(_, verdict)| verdict).eq(expected));
        let refusal = Refusal::new(ErrorCode::NOT_CONTROLLER, None);
        let body = refusal.answer(CheckRequest::SCHEMA, response, 0, &[0], &DecodeOptions::new());
        let response = CheckResponse::from_bytes(&body.unwrap().unwrap(), 0).unwrap();
        assert_eq!(response.status, ErrorCode::NOT_CONTROLLER);
    }
}
