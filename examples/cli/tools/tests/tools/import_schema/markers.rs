//! Generated code hides what the built-in structs hide, and keeps the markers of an export.
#![allow(clippy::unwrap_used, reason = "what is missing fails the test")]

use std::fs;

use kafka_wire::inspect::schema_json;
use kafka_wire::messages::{HeartbeatRequest, HeartbeatResponse};
use kafka_wire::uuid::Uuid;
use kafka_wire::{KafkaMessage, SecretBytes};
use kafka_wire_tools::import_schema::{Options, Schemas, output};

use crate::import_schema::support::project::{Project, root};
use crate::import_schema::support::test_dir::TestDir;

#[derive(KafkaMessage)]
#[repr(i8)]
enum Tier {
    KeptInMemoryOnEveryReplica = 1,
    KeptOnTheLocalDisksOfTheBrokers = 2,
    MovedToAnObjectStoreAfterAWeek = 3,
    #[kafka(fallback)]
    Other(i8),
}

#[derive(KafkaMessage)]
struct Window {
    start: i8,
}

#[derive(KafkaMessage)]
#[kafka(data, versions = "0-1", flexible = "1+")]
struct Quota {
    #[kafka(versions = "1+", tagged = 0, optional)]
    limit: Option<i32>,
    /// A description that is long enough to move the marker to the end of the line.
    #[kafka(versions = "1+", tagged = 1, optional)]
    token: Option<SecretBytes>,
    #[kafka(versions = "1+", tagged = 2, optional)]
    tier: Option<Tier>,
    #[kafka(versions = "1+", tagged = 3, optional)]
    owner: Option<Option<String>>,
    #[kafka(versions = "1+", tagged = 4, optional)]
    window: Option<Window>,
    #[kafka(versions = "0+", tagged = 5, tagged_versions = "1+", optional, default = 0)]
    count: Option<i16>,
    #[kafka(versions = "0+", tagged = 6, tagged_versions = "1+", optional, default = false)]
    is_on: Option<bool>,
    #[kafka(versions = "0+", tagged = 7, tagged_versions = "1+", optional, default = 0.0)]
    share: Option<f64>,
    #[kafka(versions = "0+", tagged = 8, tagged_versions = "1+", optional)]
    #[kafka(default = "AAAAAAAAAAAAAAAAAAAAAA")]
    id: Option<Uuid>,
    #[kafka(versions = "0+", tagged = 9, tagged_versions = "1+", optional, default = empty)]
    nodes: Option<Vec<i32>>,
    #[kafka(versions = "0+", tagged = 10, tagged_versions = "1+", optional, default = empty)]
    label: Option<String>,
    #[kafka(versions = "0+", tagged = 11, tagged_versions = "1+", optional, default = empty)]
    earlier: Option<Window>,
    #[kafka(versions = "0+", tagged = 12, tagged_versions = "1+", optional, default = null)]
    rack: Option<Option<String>>,
    /// The leader.
    #[kafka(versions = "1+", tagged = 13, optional, entity = "nodeHost")]
    host: Option<String>,
}

#[test]
fn imported_code_hides_passwords_and_exports_the_same_markers() {
    let project = Project::new("markers");
    let exported = schema_json(Quota::SCHEMA);
    assert!(exported.contains("The leader. Entity type: nodeHost. An absent tag"), "{exported}");
    assert!(!exported.contains("entityType"), "Kafka's generator would reject it");
    let quota = Schemas::parse([("Quota.json".as_ref(), exported.as_str())]);
    let kafka = Schemas::read(&root().join("tests/data/schemas/clients"), true).unwrap();
    let configs = vec!["IncrementalAlterConfigs".to_owned()];
    for (module, schemas, only, borrowed) in [
        ("own", &quota, Vec::new(), false),
        ("owned", &kafka, configs.clone(), false),
        ("borrowed", &kafka, configs, true),
    ] {
        let options =
            Options { out: project.src.join(module), only, borrowed, ..Options::default() };
        output::write(&schemas.files(&options).unwrap()).unwrap();
    }
    project.run(&format!("const EXPORTED: &str = {exported:?};\n{PROGRAM}"));
}

const PROGRAM: &str = r#"
mod borrowed;
mod own;
mod owned;
use kafka_wire::KafkaMessage;

macro_rules! printed {
    ($module:ident, $name:literal) => {{
        let (name, value) = ($name.into(), Some("hunter2".into()));
        let config = $module::incremental_alter_configs::AlterableConfig { name, value, ..Default::default() };
        format!("{config:?}")
    }};
}

fn main() {
    assert!(!printed!(owned, "ssl.keystore.password").contains("hunter2"));
    assert!(!printed!(borrowed, "ssl.keystore.password").contains("hunter2"));
    assert!(printed!(owned, "retention.ms").contains("hunter2"));
    assert!(printed!(borrowed, "retention.ms").contains("hunter2"));

    assert_eq!(kafka_wire::inspect::schema_json(own::Quota::SCHEMA), EXPORTED);
    let quota = own::Quota { limit: Some(0), ..Default::default() };
    assert_eq!(quota.to_bytes(1).unwrap(), b"\x01\0\x04\0\0\0\0"[..]);
}
"#;

#[test]
fn every_file_with_a_built_in_config_entry_gets_std_traits() {
    let schemas = Schemas::read(&root().join("tests/data/schemas"), true).unwrap();
    let options = Options { out: TestDir::new("configs").path, ..Options::default() };
    let files = schemas.files(&options).unwrap();
    assert_eq!(files.iter().filter(|file| file.text.contains("std_traits")).count(), 10);
    for file in files {
        let mut values = file.text.lines().filter(|line| line.starts_with("    pub value: "));
        let has_config = values.any(|line| line.contains("KafkaString"));
        assert_eq!(file.text.contains("std_traits"), has_config, "{:?}", file.path);
    }
}

const SETTING: &str = r#"{
  "type": "data", "name": "Setting", "validVersions": "0", "flexibleVersions": "0+",
  "fields": [
    {"name": "Name", "type": "string", "versions": "0+"},
    {"name": "Value", "type": "string", "versions": "0+"},
    {"name": "Tier", "type": "int8", "versions": "0+", "taggedVersions": "0+", "tag": 0,
     "about": "Where. An absent tag differs from the default. Enum values: Hot = 0."}
  ]
}"#;

/// Release 0.2.0 generated these files.
#[test]
fn files_of_0_2_0_update_without_force() {
    let dir = TestDir::new("from_0_2_0");
    dir.write("schemas/Setting.json", SETTING);
    dir.write("rust/setting.rs", include_str!("data/setting_0_2_0.txt"));
    dir.write("rust/import-schema.sum", include_str!("data/setting_0_2_0.sum"));
    assert!(dir.import(&[]).status.success());
    let code = dir.read("rust/setting.rs");
    assert!(code.contains("#[kafka(std_traits)]") && code.contains("tier: Option<i8>"), "{code}");
    assert!(dir.import(&["--check"]).status.success());

    dir.write("schemas/Setting.json", &SETTING.replace("Hot = 0", "Hot = 0, Cold = 1"));
    assert!(dir.import(&[]).status.success());
    let docs = "/// Where.\n    /// An absent tag differs from the default.\n    \
                /// Enum values: Hot = 0, Cold = 1.\n";
    assert!(dir.read("rust/setting.rs").contains(docs));
}

#[test]
fn a_message_that_differs_from_the_base_only_in_a_marker_is_generated() {
    let dir = TestDir::new("marked_over_base");
    let key = r#"{"name": "Key", "type": "bytes", "versions": "0+", "about": "Opens it."}"#;
    let plain = SETTING.replace(r#"{"name": "Name", "type": "string", "versions": "0+"}"#, key);
    dir.write("base/Setting.json", &plain);
    dir.write("schemas/Setting.json", &plain.replace("Opens it.", "Holds a secret."));
    for schema in [HeartbeatRequest::SCHEMA, HeartbeatResponse::SCHEMA] {
        for side in ["base", "schemas"] {
            dir.write(&format!("{side}/{}.json", schema.name()), &schema_json(schema));
        }
    }
    let base = dir.path.join("base");
    let output = dir.import(&["--base", base.to_str().unwrap(), "--base-module", "crate::base"]);
    assert!(output.status.success(), "{output:?}");
    assert!(dir.read("rust/setting.rs").contains("pub key: SecretBytes"));
    assert!(!fs::exists(dir.path.join("rust/heartbeat.rs")).unwrap());
}
