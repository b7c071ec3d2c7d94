//! Tests `--schemas` with the schemas that a crate exports, and with a fork's.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "what is missing fails the test")]

use std::fs;
use std::path::{Path, PathBuf};

use kafka_wire::coordinator_record::encode_key;
use kafka_wire::inspect::schema_json;
use kafka_wire::messages::{
    ConfigRecord, EnvelopeRequest, SaslAuthenticateRequest, SaslAuthenticateResponse,
};
use kafka_wire::records::{BatchOptions, Compression, RecordBatchBuilder};
use kafka_wire::{KafkaMessage, MessageSchema, SecretBytes, metadata_record, version_prefixed};
use serde_json::{Value, json};

use crate::convert;
use crate::dump_log::{batch, dump_log, partition_dir};
use crate::explain::captures::ETHERNET;
use crate::explain::packets::{TcpFlow, pcap};
use crate::explain::{explain, hex, objects, request, response};

#[derive(KafkaMessage)]
#[kafka(request, api_key = 30000, versions = "0", flexible = "0+", response = TrimResponse)]
struct TrimRequest {
    shelf: String,
    auth_bytes: SecretBytes,
}

#[derive(KafkaMessage)]
#[kafka(response, api_key = 30000, versions = "0", flexible = "0+")]
struct TrimResponse {
    trimmed: i64,
}

#[derive(KafkaMessage)]
#[kafka(metadata, api_key = 900, versions = "0", flexible = "0+")]
struct ShelfRecord {
    shelf: String,
    salt: SecretBytes,
}

#[derive(KafkaMessage)]
#[kafka(coordinator_key, api_key = 901, versions = "0", flexible = "none")]
struct StockKey {
    item: String,
}

#[derive(KafkaMessage)]
#[kafka(coordinator_value, api_key = 901, versions = "0", flexible = "0+")]
struct StockValue {
    count: i32,
}

/// Has the API key of SaslAuthenticate, but neither its field name nor `SecretBytes`.
#[derive(KafkaMessage)]
#[kafka(request, api_key = 36, versions = "0", flexible = "none", response = SaslAuthenticateResponse)]
struct LoginRequest {
    token: Vec<u8>,
}

/// Has the type and layout of ConfigRecord, but not its field names.
#[derive(KafkaMessage)]
#[kafka(metadata, api_key = 4, versions = "0", flexible = "0+")]
struct SettingRecord {
    kind: i8,
    resource: String,
    setting: String,
    content: String,
}

/// Has the type and layout of ConfigRecord, and a secret in another field.
#[derive(KafkaMessage)]
#[kafka(metadata, api_key = 4, versions = "0", flexible = "0+")]
struct LeaseRecord {
    kind: i8,
    token: SecretBytes,
    holder: String,
    note: String,
}

const SECRET: &str = "hunter2";

pub(crate) fn secret() -> SecretBytes {
    bytes::Bytes::from_static(SECRET.as_bytes()).into()
}

fn trim() -> TrimRequest {
    TrimRequest { shelf: "top".into(), auth_bytes: secret() }
}

pub(crate) fn directory(test: &str) -> PathBuf {
    let path = Path::new(env!("CARGO_TARGET_TMPDIR")).join("schemas_flag").join(test);
    fs::create_dir_all(&path).unwrap();
    path
}

/// Exports the schemas, and returns the flag that loads them.
pub(crate) fn export(test: &str, schemas: &[&'static MessageSchema]) -> String {
    let path = directory(test);
    for schema in schemas {
        fs::write(path.join(format!("{}.json", schema.name())), schema_json(schema)).unwrap();
    }
    format!("--schemas={}", path.display())
}

#[track_caller]
pub(crate) fn assert_no_secret(output: &str) {
    let spaced = "68 75 6e 74";
    for form in [SECRET, &hex(SECRET.as_bytes()), spaced, "aHVudGVyMg"] {
        assert!(!output.contains(form), "{output}");
    }
}

#[test]
fn explain_decodes_private_frames_captures_and_envelopes() {
    let flag = export("explain", &[TrimRequest::SCHEMA, TrimResponse::SCHEMA]);
    let (asked, told) = (request(&trim(), 0, 7), response(&TrimResponse { trimmed: 5 }, 0, 7));
    assert!(explain(&[], &asked).err.contains("--schemas DIR"));
    assert!(explain(&["--message", "Trim"], &asked).err.contains("--schemas DIR"));

    let body = json!({"shelf": "top", "authBytes": "(hidden)"});
    assert_eq!(objects(&explain(&[&flag, "--json"], &asked))[0]["body"], body);
    assert!(explain(&[&flag, "--guess"], &asked).out.starts_with("TrimRequest v0, frame"));
    let run = explain(&[&flag, "--json", "--response", "-m", "Trim", "-v", "0"], &told);
    assert_eq!(objects(&run)[0]["body"], json!({"trimmed": 5}));

    let mut flow = TcpFlow::without_handshake();
    flow.client(&asked, 100);
    flow.server(&told, 100);
    let packets: Vec<_> = flow.segments.iter().map(|segment| segment.ethernet()).collect();
    let run = explain(&[&flag, "--json", "--only", "Trim"], &pcap(&packets, ETHERNET));
    let bodies: Vec<Value> = objects(&run).iter().map(|frame| frame["body"].clone()).collect();
    assert_eq!((run.code, bodies), (Some(0), vec![body, json!({"trimmed": 5})]));

    let request_data = bytes::Bytes::from(asked).slice(4..).into();
    let envelope = request(&EnvelopeRequest { request_data, ..Default::default() }, 0, 8);
    let run = explain(&[&flag], &envelope);
    assert!(run.out.contains("in these bytes: TrimRequest v0"), "{}", run.out);
    assert_no_secret(&run.out);
}

#[test]
fn convert_round_trips_a_private_request_and_the_last_directory_wins() {
    let flag = export("convert", &[TrimRequest::SCHEMA]);
    let bytes = hex(&trim().to_bytes(0).unwrap());
    let converted = |flags: &[&str], line: Value| -> Value {
        serde_json::from_slice(&convert::run(flags, line.to_string()).stdout).unwrap()
    };
    let line = json!({"message": "TrimRequest", "version": 0, "hex": bytes});
    let decoded = converted(&[&flag], line.clone());
    assert_eq!(decoded["json"], json!({"shelf": "top", "authBytes": "aHVudGVyMg=="}));
    assert_eq!(decoded["again"], bytes);
    let edited = json!({"message": "TrimRequest", "version": 0, "json": decoded["json"]});
    assert_eq!(converted(&[&flag], edited)["hex"], bytes);

    let later = directory("convert_later");
    let renamed = schema_json(TrimRequest::SCHEMA).replace("Shelf", "Rack");
    fs::write(later.join("TrimRequest.json"), renamed).unwrap();
    assert_eq!(
        converted(&[&flag, "--schemas", later.to_str().unwrap()], line)["json"]["rack"],
        "top"
    );
}

#[test]
fn private_records_are_decoded_in_any_topic_and_other_data_stays_raw() {
    let flag = export("records", &[ShelfRecord::SCHEMA, StockKey::SCHEMA, StockValue::SCHEMA]);
    let (mut shelf, mut key, mut stock) = (Vec::new(), Vec::new(), Vec::new());
    metadata_record::encode(&ShelfRecord { shelf: "top".into(), salt: secret() }, 0, &mut shelf)
        .unwrap();
    encode_key(&StockKey { item: "tea".into() }, &mut key).unwrap();
    version_prefixed::encode(&StockValue { count: 3 }, 0, &mut stock).unwrap();
    let options = BatchOptions::new().with_compression(Compression::GZIP);
    let mut builder = RecordBatchBuilder::new(options).unwrap();
    for (key, value) in [(None, &shelf[..]), (Some(&key[..]), &stock), (None, b"plain")] {
        builder.append(0, key, Some(value), &[]).unwrap();
    }
    let segment = builder.build().unwrap();

    let file = partition_dir("schemas_records", "ledger-0").join("0.log");
    fs::write(&file, &segment).unwrap();
    let (code, out, error) = dump_log(&[&flag], &[&file]);
    assert_eq!(code, Some(0), "{error}");
    let shelf_line = r#"ShelfRecord v0  {"shelf":"top","salt":"(hidden)"}"#;
    for line in [shelf_line, r#"StockValue v0  {"item":"tea"} =  {"count":3}"#, r#"null = "plain""#]
    {
        assert!(out.contains(line), "{out}");
    }
    let run = explain(&[&flag, "--form", "batches", "--log", "ledger"], &segment);
    assert!(run.out.contains("ShelfRecord v0") && run.out.contains("StockValue v0"), "{}", run.out);
    assert_no_secret(&run.out);

    fs::write(&file, batch(0, &[shelf])).unwrap();
    assert!(dump_log(&[&flag, "--topic", "__cluster_metadata"], &[&file]).1.contains(shelf_line));
}

/// The markers in `about` are a stored format.
#[test]
fn convert_keeps_a_tagged_optional_field_that_holds_its_default() {
    #[derive(KafkaMessage)]
    #[repr(i8)]
    enum Tier {
        Hot = 0,
        #[kafka(fallback)]
        Other(i8),
    }

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "0+")]
    struct Quota {
        #[kafka(optional, tagged = 0)]
        limit: Option<i32>,
        /// Where.
        #[kafka(optional, tagged = 1)]
        tier: Option<Tier>,
    }

    let about = r#""Where. An absent tag differs from the default. Enum values: Hot = 0.""#;
    assert!(schema_json(Quota::SCHEMA).contains(about));
    let flag = export("optional", &[Quota::SCHEMA]);
    for (quota, json) in [
        (Quota { limit: Some(0), tier: Some(Tier::Hot) }, json!({"limit": 0, "tier": 0})),
        (Quota { limit: None, tier: None }, json!({})),
    ] {
        let bytes = json!(hex(&quota.to_bytes(0).unwrap()));
        for (key, value) in [("hex", &bytes), ("json", &json)] {
            let line = json!({"message": "Quota", "version": 0, key: value});
            let output = convert::run(&[&flag], line.to_string());
            let line: Value = serde_json::from_slice(&output.stdout).unwrap();
            assert_eq!((&line["hex"], &line["json"]), (&bytes, &json));
        }
    }
}

#[test]
fn a_replacement_with_other_field_names_reveals_no_secret() {
    let flag = export("replaced", &[LoginRequest::SCHEMA, SettingRecord::SCHEMA]);
    let login = SaslAuthenticateRequest { auth_bytes: secret(), ..Default::default() };
    let run = explain(&[&flag], &request(&login, 0, 1));
    assert!(run.out.starts_with("LoginRequest v0"), "{}", run.out);
    assert_no_secret(&run.out);

    let (name, value) = ("ssl.key.password".into(), Some(SECRET.into()));
    let mut record = Vec::new();
    metadata_record::encode(&ConfigRecord { name, value, ..Default::default() }, 0, &mut record)
        .unwrap();
    let file = partition_dir("schemas_replaced", "__cluster_metadata-0").join("0.log");
    fs::write(&file, batch(0, &[record])).unwrap();
    let (_, out, _) = dump_log(&[&flag], &[&file]);
    assert!(out.contains("SettingRecord v0"), "{out}");
    assert_no_secret(&out);
    assert!(dump_log(&[&flag, "--show-secrets"], &[&file]).1.contains(SECRET));

    let (_, out, _) = dump_log(&[&export("same_type", &[LeaseRecord::SCHEMA])], &[&file]);
    assert!(out.contains("LeaseRecord v0"), "{out}");
    assert_no_secret(&out);
}

#[test]
fn a_record_with_an_unknown_variant_reveals_no_secret() {
    #[derive(KafkaMessage)]
    enum Access {
        #[kafka(default)]
        Open,
        #[kafka(tagged = 0)]
        Closed,
    }
    #[derive(KafkaMessage)]
    #[kafka(metadata, api_key = 9, versions = "0", flexible = "0+")]
    struct DoorRecord {
        access: Access,
    }

    // The record's prefix, and one tagged field: tag 1, with seven bytes.
    let record = [&[1, 9, 0, 1, 1, 7], SECRET.as_bytes(), &[0]].concat();
    let flag = export("unknown_variant", &[DoorRecord::SCHEMA]);
    let file = partition_dir("schemas_unknown_variant", "doors-0").join("0.log");
    fs::write(&file, batch(0, &[record])).unwrap();
    assert_no_secret(&dump_log(&[&flag], &[&file]).1);
    assert!(dump_log(&[&flag, "--show-secrets"], &[&file]).1.contains(SECRET));
}

#[test]
fn a_record_of_the_metadata_log_reveals_no_secret_in_another_topic() {
    let flag = export("other_topic/metadata", &[ShelfRecord::SCHEMA]);
    let mut record = Vec::new();
    metadata_record::encode(&ShelfRecord { shelf: "top".into(), salt: secret() }, 0, &mut record)
        .unwrap();
    let file = partition_dir("schemas_other_topic", "ledger-0").join("0.log");
    fs::write(&file, batch(0, &[record])).unwrap();
    assert_no_secret(&dump_log(&[&flag], &[&file]).1);
    let shown = dump_log(&[&flag, "--show-secrets"], &[&file]).1;
    assert!(shown.contains(SECRET) || shown.contains(&hex(SECRET.as_bytes())), "{shown}");
}

/// Kafka's logs reuse each other's record types.
#[test]
fn loading_kafkas_own_schemas_changes_no_output() {
    let tests = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../tests");
    let flag = format!("--schemas={}", tests.join("data/schemas").display());
    let records = fs::read_to_string(tests.join("data/logs.jsonl")).unwrap();
    let records: Vec<Value> = records.lines().map(|it| serde_json::from_str(it).unwrap()).collect();
    for topic in kafka_wire::logs::ALL {
        let mut builder = RecordBatchBuilder::new(BatchOptions::new()).unwrap();
        for record in records.iter().filter(|record| record["log"] == topic) {
            let part = |name| record[name].as_str().map(|digits| ::hex::decode(digits).unwrap());
            builder.append(0, part("key").as_deref(), part("value").as_deref(), &[]).unwrap();
        }
        let file = partition_dir("schemas_kafka", &format!("{topic}-0")).join("0.log");
        fs::write(&file, builder.build().unwrap()).unwrap();
        let built_in = dump_log(&[], &[&file]);
        assert!(built_in.1.contains("  {\""), "{topic}: {built_in:?}");
        assert_eq!(dump_log(&[&flag], &[&file]), built_in);
    }
}

#[test]
fn errors_name_the_file_and_line() {
    let trim = schema_json(TrimRequest::SCHEMA);
    let line = 1 + trim.lines().position(|line| line.contains("\"string\"")).unwrap();
    for (test, text, error) in [
        ("type", trim.replace("\"string\"", "\"text\""), format!("Other.json:{line}: ")),
        ("twice", trim.replace("TrimR", "CutR"), "also has a request with API key 30000".into()),
    ] {
        let flag = export(test, &[TrimRequest::SCHEMA]);
        fs::write(directory(test).join("Other.json"), text).unwrap();
        for arguments in [&["explain", "00"][..], &["convert"], &["dump-log", "0.log"]] {
            let output = crate::subcommand(arguments[0]).args(&arguments[1..]).arg(&flag).output();
            let output = output.unwrap();
            assert_eq!(output.status.code(), Some(2), "{output:?}");
            assert!(String::from_utf8_lossy(&output.stderr).contains(&error), "{output:?}");
        }
    }
}

#[test]
fn control_characters_in_a_description_are_escaped() {
    let field =
        json!({"name": "Id", "type": "int8", "versions": "0+", "about": "A\u{1b}[2J\u{202e}"});
    let schema = json!({"type": "data", "name": "Tag", "validVersions": "0", "flexibleVersions": "none", "fields": [field]});
    let path = directory("escaped").join("Tag.json");
    fs::write(&path, schema.to_string()).unwrap();
    for format in ["--all-bytes", "--json"] {
        let run = explain(&["--schemas", path.to_str().unwrap(), "-m", "Tag", format, "01"], b"");
        assert!(run.out.contains(r"A\u001b[2J\u202e"), "{run:?}");
    }
}
