//! Tests which topic the tools assign a record schema to, and the records of Kafka 3's forks.
#![allow(clippy::unwrap_used, reason = "what is missing fails the test")]

use std::fs;
use std::path::{Path, PathBuf};

use kafka_wire::records::{BatchOptions, RecordBatchBuilder};
use serde_json::{Value, json};

use crate::convert;
use crate::dump_log::{dump_log, partition_dir};
use crate::schemas::directory;

/// Writes a schema with fields of the form (name, type, versions). Returns its directory.
fn write(path: &str, mut schema: Value, fields: &[(&str, &str, &str)]) -> PathBuf {
    let field = |(name, ty, versions): &_| json!({"name": name, "type": ty, "versions": versions});
    let keys = schema.as_object_mut().unwrap();
    keys.insert("fields".into(), fields.iter().map(field).collect());
    let file = directory(path).join(keys.get("name").unwrap().as_str().unwrap());
    fs::write(file.with_extension("json"), schema.to_string()).unwrap();
    directory(path)
}

fn data(name: &str, versions: &str) -> Value {
    json!({"type": "data", "name": name, "validVersions": versions, "flexibleVersions": "none"})
}

fn offset_key(path: &str) -> PathBuf {
    let fields =
        [("group", "string", "0-1"), ("topic", "string", "0-1"), ("shard", "int32", "0-1")];
    write(path, data("OffsetCommitKey", "0-1"), &fields)
}

fn offset_value(path: &str) -> PathBuf {
    let fields = [
        ("offset", "int64", "0+"),
        ("metadata", "string", "0+"),
        ("commitTimestamp", "int64", "0+"),
        ("zone", "int8", "5+"),
    ];
    write(path, data("OffsetCommitValue", "0-5"), &fields)
}

const OFFSET_KEY: &[u8] = b"\0\x01\0\x01g\0\x01t\0\0\0\x02";
const OFFSET: &[u8] = b"\0\0\0\0\0\0\0\0\0\x07\0\0\0\0\0\0\0\0\0\x05";
const OFFSET_WITH_ZONE: &[u8] = b"\0\x05\0\0\0\0\0\0\0\x07\0\0\0\0\0\0\0\0\0\x05\x09";

/// Dumps one record of `topic`.
fn dump(test: &str, schemas: &Path, topic: &str, key: Option<&[u8]>, value: &[u8]) -> String {
    let mut builder = RecordBatchBuilder::new(BatchOptions::new()).unwrap();
    builder.append(0, key, Some(value), &[]).unwrap();
    let file = partition_dir(test, &format!("{topic}-0")).join("0.log");
    fs::write(&file, builder.build().unwrap()).unwrap();
    let (code, out, errors) = dump_log(&["--schemas", schemas.to_str().unwrap()], &[&file]);
    assert_eq!(code, Some(0), "{errors}");
    out
}

#[test]
fn data_schemas_of_kafka_3_decode_offsets_with_the_forks_fields() {
    let path = "old/group-coordinator/src/main/resources/common/message";
    offset_key(path);
    offset_value(path);
    write(path, data("QuotaKey", "900"), &[("group", "string", "900"), ("old", "int8", "0")]);
    write(path, data("QuotaValue", "0"), &[("limit", "int8", "0+")]);
    let fork = directory("old");

    let offset =
        r#"{"group":"g","topic":"t","shard":2} =  {"offset":7,"metadata":"","commitTimestamp":5"#;
    for (key, value, line) in [
        (OFFSET_KEY, OFFSET_WITH_ZONE, format!(r#"OffsetCommitValue v5  {offset},"zone":9}}"#)),
        (b"\0\0\0\x01g\0\x01t\0\0\0\x02", OFFSET, format!("OffsetCommitValue v0  {offset}}}")),
        (b"\x03\x84\0\x01g", b"\0\0\x03", r#"QuotaValue v0  {"group":"g"} =  {"limit":3}"#.into()),
        // The fork has no schemas for this record.
        (b"\0\x03\0\x01g", b"\0\0\0\0\0\x04\0", r#"{"groupId":"g"} =  {"epoch":4"#.into()),
    ] {
        let out = dump("fork_old", &fork, "__consumer_offsets", Some(key), value);
        assert!(out.contains(&line), "{line}: {out}");
    }

    // By name, the key is still the fork's, with its versions.
    let line = json!({"message": "OffsetCommitKey", "version": 1, "hex": "00016700017400000002"});
    let output = convert::run(&["--schemas", fork.to_str().unwrap()], line.to_string());
    assert!(String::from_utf8(output.stdout).unwrap().contains(r#""shard":2"#));
}

#[test]
fn half_of_an_old_record_is_paired_with_kafkas_other_half() {
    for (schemas, value, parts) in [
        (offset_key("old_key"), OFFSET, [r#""shard":2"#, r#""offset":7"#]),
        (offset_value("old_value"), OFFSET_WITH_ZONE, [r#""partition":2"#, r#""zone":9"#]),
    ] {
        let out = dump("fork_half", &schemas, "__consumer_offsets", Some(OFFSET_KEY), value);
        assert!(parts.iter().all(|part| out.contains(part)), "{out}");
    }
}

#[test]
fn unrelated_data_schema_does_not_displace_a_record_of_the_same_name() {
    let schemas = write("namesake", data("ZkMigrationStateRecord", "0"), &[("Id", "int64", "0+")]);
    let out = dump("fork_namesake", &schemas, "__cluster_metadata", None, b"\x01\x15\0\x02\0");
    assert!(out.contains(r#"{"zkMigrationState":2}"#), "{out}");
}

#[test]
fn only_a_modules_own_directory_assigns_a_topic_however_it_is_typed() {
    let record = json!({
        "type": "metadata", "apiKey": 900, "name": "DepositRecord", "validVersions": "0",
        "flexibleVersions": "0+",
    });
    let (metadata, remote) = (Some("__cluster_metadata"), Some("__remote_log_metadata"));
    for (path, topic) in [
        ("metadata-service/schemas", None),
        ("metadata-service", None),
        ("kafka-storage-engine", None),
        ("storage/app/schemas", None),
        ("storage/schemas", None),
        ("storage/message", None),
        ("storage-engine/src/main/resources/message", None),
        ("fork/metadata", metadata),
        ("kafka-metadata-4.4.0", metadata),
        ("kafka-storage-4.4.0/message", remote),
        ("metadata/storage/src/main/resources/message", remote),
    ] {
        let test = path.replace('/', "_");
        let schemas =
            write(&format!("at/{test}/{path}"), record.clone(), &[("Cents", "int8", "0+")]);
        let out = dump("fork_at", &schemas, "ledger", None, b"\x01\x84\x07\0\x05\0");
        assert_eq!(out.contains(r#"{"cents":5}"#), topic.is_none(), "{path}: {out}");

        for typed in [schemas.as_path(), Path::new(".")] {
            let mut import = crate::subcommand("import-schema");
            import.current_dir(&schemas).arg(typed).args(["--check", "--out", "none"]);
            let diff = String::from_utf8(import.output().unwrap().stdout).unwrap();
            assert!(diff.contains("pub struct DepositRecord"), "{diff}");
            let log = diff.split_once("log = \"").and_then(|(_, rest)| rest.split('"').next());
            assert_eq!(log, topic, "{path} as {typed:?}");
        }
    }
}
