//! Tests comparing schema files with derived structs.

use std::fs;
use std::path::Path;

use kafka_wire::evolution::{Level, check_committed, compare_all};
use kafka_wire::inspect::schema_json;
use kafka_wire::messages::SCHEMAS;
use kafka_wire::schemas::{OwnedMessage, Schemas};
use kafka_wire::{KafkaMessage, MessageSchema};
use uuid::Uuid;

fn catalogue() -> Vec<OwnedMessage> {
    SCHEMAS.iter().map(|schema| OwnedMessage::from(*schema)).collect()
}

#[test]
fn built_in_messages_match_kafkas_schema_files() {
    let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join("data/schemas");
    let schemas = Schemas::read(&directory, true).expect("the folder is there");
    assert_eq!(schemas.errors(), []);
    let mut differences = compare_all(&schemas.messages(), &catalogue());
    // Kafka's file starts at version 1 since 4.0; ours still has version 0.
    differences.retain(|difference| difference.message != "RequestHeader");
    assert_eq!(differences, []);
}

#[test]
fn schemas_round_trip_through_json_export() {
    let exports: Vec<OwnedMessage> = SCHEMAS
        .iter()
        .map(|schema| OwnedMessage::parse(&schema_json(schema)).expect("Kafka would take it"))
        .collect();
    assert_eq!(compare_all(&catalogue(), &exports), []);
    assert_eq!(compare_all(&exports, &catalogue()), []);
}

/// Checks `new` against a directory that has the export of `old`.
fn check(old: &MessageSchema, new: &'static MessageSchema) -> Result<(), String> {
    let directory =
        Path::new(env!("CARGO_TARGET_TMPDIR")).join(format!("evolution-{}", old.name()));
    fs::create_dir_all(&directory).expect("a directory");
    fs::write(directory.join(format!("{}.json", old.name())), schema_json(old)).expect("a file");
    check_committed(directory, &[new], Level::Source)
}

#[test]
fn extending_a_tag_to_older_versions_breaks_old_readers() {
    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "0+")]
    struct Tiered {
        #[kafka(tagged = 0, versions = "1+")]
        tier: i8,
    }
    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "0+", name = "Tiered")]
    struct Extended {
        #[kafka(tagged = 0)]
        tier: i8,
    }

    assert!(Tiered::from_bytes(&Extended { tier: 1 }.to_bytes(0).expect("bytes"), 0).is_err());
    let error = check(Tiered::SCHEMA, Extended::SCHEMA).expect_err("a breaking change");
    assert!(error.contains("from 1+ to 0+; breaks programs with the old schema"), "{error}");
    assert!(error.contains("Tiered.Tier field-new 0:"), "{error}");
}

#[test]
fn explicit_zero_uuid_and_structs_with_one_name_are_no_change() {
    #[derive(KafkaMessage)]
    struct List<T> {
        values: Vec<T>,
    }
    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    struct Lists {
        id: Uuid,
        short: List<i16>,
        long: List<i64>,
    }
    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none", name = "Lists")]
    struct WithSentinel {
        #[kafka(none = "AAAAAAAAAAAAAAAAAAAAAA")]
        id: Option<Uuid>,
        short: List<i16>,
        long: List<i64>,
    }

    assert_eq!(check(Lists::SCHEMA, Lists::SCHEMA), Ok(()));
    assert_eq!(check(Lists::SCHEMA, WithSentinel::SCHEMA), Ok(()));
    assert_eq!(check(WithSentinel::SCHEMA, Lists::SCHEMA), Ok(()));
}
