//! Tests schemas from Kafka before 4.0 and from forks, and directories with files that `--only`
//! excludes.

use kafka_wire_tools::import_schema::{Options, Schemas, output};
use serde_json::json;

use crate::import_schema::support::project::Project;
use crate::import_schema::support::schema::message;
use crate::import_schema::support::test_dir::{DISK, TestDir, VOTE, run, stdout};

const REQUEST: &str = include_str!("data/OldRequest.json");
const RESPONSE: &str = include_str!("data/OldResponse.json");

fn stderr(output: &std::process::Output) -> String {
    String::from_utf8(output.stderr.clone()).expect("UTF-8")
}

#[test]
fn imports_a_request_with_a_version_and_an_ignorable_field_that_no_peer_can_use() {
    let dir = TestDir::new("unusable");
    let schema = |kind: &str, name: &str, versions: &str| {
        let late = json!({"name": "Late", "type": "int8", "versions": "1+", "ignorable": true});
        let schema = json!({
            "apiKey": 900, "type": kind, "name": name, "validVersions": versions,
            "flexibleVersions": "none", "fields": [late],
        });
        dir.write(&format!("schemas/{name}.json"), &schema.to_string());
    };
    schema("request", "PingRequest", "0-1");
    schema("response", "PingResponse", "0");
    let output = dir.import(&[]);
    assert!(output.status.success(), "{output:?}");
    let rust = dir.read("rust/ping.rs");
    assert!(rust.contains("request, api_key = 900, versions = \"0\","), "{rust}");
    assert!(!rust.contains("ignorable"), "{rust}");
}

#[test]
fn narrowed_request_compiles_and_keeps_its_stable_version_stable() {
    let (dir, project) = (TestDir::new("narrowed_request"), Project::new("narrowed_request"));
    let id = json!({"name": "Id", "type": "int8", "versions": "0+"});
    let late = |name: &str| json!({"name": name, "type": name, "versions": "1+", "fields": [id]});
    let request = json!({
        "apiKey": 900, "type": "request", "name": "PingRequest", "validVersions": "0-1",
        "flexibleVersions": "1+", "latestVersionUnstable": true,
        "headerVersions": {"0": "1", "1+": "2"},
        "fields": [
            late("Top"),
            {"name": "Rows", "type": "[]Row", "versions": "0+", "fields": [id, late("Inner")]},
            {"name": "Shared", "type": "Shared", "versions": "0+"},
        ],
        "commonStructs": [
            {"name": "Shared", "versions": "0+", "fields": [id, {"name": "Leaf", "type": "Leaf", "versions": "1+"}]},
            {"name": "Leaf", "versions": "1+", "fields": [id]},
        ],
    });
    let response = json!({
        "apiKey": 900, "type": "response", "name": "PingResponse", "validVersions": "0",
        "flexibleVersions": "1+", "fields": [id],
    });
    dir.write("schemas/PingRequest.json", &request.to_string());
    dir.write("schemas/PingResponse.json", &response.to_string());

    let output = run(&[&dir.path.join("schemas"), "--out".as_ref(), &project.src.join("ping")]);
    assert!(output.status.success(), "{output:?}");
    for text in ["generating only 0,", "without PingRequest.Top", "PingRequest.Rows.Inner"] {
        assert!(stderr(&output).contains(text), "{output:?}");
    }
    let rust = std::fs::read_to_string(project.src.join("ping/ping.rs")).expect("the file");
    assert!(rust.contains("pub rows:") && !rust.contains("latest_version_unstable"), "{rust}");
    project.compiles("pub mod ping;");
}

#[test]
fn unknown_listener_or_entity_type_only_warns_unless_strict() {
    let dir = TestDir::new("old");
    dir.write("schemas/OldRequest.json", REQUEST);
    dir.write("schemas/OldResponse.json", RESPONSE);
    let output = dir.import(&[]);
    assert!(output.status.success(), "{output:?}");
    let path = dir.path.join("schemas").join("OldRequest.json");
    let path = path.display();
    assert_eq!(
        stderr(&output),
        format!(
            "note: {path}:5: OldRequest: Kafka 4.0 removed the zkBroker listener; ignored (no effect on the encoding)\n\
             note: {path}:10: OldRequest.StreamId: \"streamId\" is not a Kafka entity type; ignored (no effect on the encoding)\n"
        )
    );
    let rust = dir.read("rust/old.rs");
    assert!(rust.contains("#[kafka(listeners(broker), response = OldResponse)]\n"), "{rust}");
    for field in [
        "    /// The stream.\n    pub stream_id: i64,\n",
        "    /// The broker that owns it.\n    #[kafka(entity = \"brokerId\")]\n    pub broker_id: i32,\n",
        "    /// 0 if all went well.\n    pub error_code: ErrorCode,\n",
    ] {
        assert!(rust.contains(field), "{field}{rust}");
    }

    let output = dir.import(&["--no-about"]);
    assert_eq!(stdout(&output), "0 of 2 files written; the others are unchanged\n");
    let output = dir.import(&["--strict"]);
    assert_eq!(output.status.code(), Some(1));
    assert!(stderr(&output).ends_with("import-schema: errors: 2; nothing written\n"), "{output:?}");
}

#[test]
fn warns_about_missing_flexible_versions_and_trailing_text() {
    let dir = TestDir::new("first");
    let schema = DISK.replace(" \"flexibleVersions\": \"2+\",", "") + "  ]\n}\n";
    dir.write("schemas/DiskReport.json", &schema);
    let output = dir.import(&[]);
    assert!(output.status.success(), "{output:?}");
    let path = dir.path.join("schemas").join("DiskReport.json");
    let path = path.display();
    assert_eq!(
        stderr(&output),
        format!(
            "note: {path}:2: DiskReport: `flexibleVersions` is missing; assuming no flexible versions, as Kafka did before 3.0\n\
             note: {path}:15: text after the schema is ignored\n"
        )
    );
    assert!(dir.read("rust/disk_report.rs").contains("flexible = \"none\")]\n"));
    let output = dir.import(&["--strict"]);
    assert!(stderr(&output).ends_with("import-schema: errors: 1; nothing written\n"), "{output:?}");
}

#[test]
fn about_text_becomes_wrapped_docs_unless_no_about() {
    let dir = TestDir::new("about");
    let long = "word ".repeat(40);
    dir.write("schemas/DiskReport.json", &DISK.replace("Who reports.", &long));
    assert!(dir.import(&["--no-about"]).status.success());
    assert!(!dir.read("rust/disk_report.rs").contains("word"));
    let other = dir.path.join("other");
    let schemas = dir.path.join("schemas");
    assert!(run(&[&schemas, "--out".as_ref(), &other]).status.success());
    let rust = dir.read("other/disk_report.rs");
    let docs: Vec<&str> = rust.lines().filter(|line| line.contains("word")).collect();
    assert_eq!(docs.len(), 3);
    assert!(docs.iter().all(|line| line.starts_with("    /// word") && line.len() <= 100));
}

#[test]
fn only_flag_ignores_errors_in_unselected_schemas() {
    let dir = TestDir::new("not_asked");
    dir.write("schemas/DiskReport.json", DISK);
    dir.write(
        "schemas/OtherReport.json",
        &DISK.replace("DiskReport", "OtherReport").replace("-1", "x"),
    );
    dir.write("schemas/Broken.json", "{");
    assert!(dir.import(&["--only", "DiskReport"]).status.success());
    assert!(dir.read("rust/disk_report.rs").contains("pub struct DiskReport"));
    for name in ["OtherReport", "Broken"] {
        let output = dir.import(&["--only", name]);
        assert_eq!(output.status.code(), Some(1), "{name}");
        assert!(
            stderr(&output).ends_with("import-schema: errors: 1; nothing written\n"),
            "{output:?}"
        );
    }
}

#[test]
fn invalid_request_schema_causes_no_error_for_its_response() {
    let response =
        VOTE.replace("\"request\"", "\"response\"").replace("VoteRequest", "VoteResponse");
    for (name, broken) in [
        ("unreadable", String::from("{")),
        ("without_a_key", VOTE.replace("\"apiKey\": 5, ", "")),
        ("of_no_kind", VOTE.replace("\"request\"", "\"requests\"")),
    ] {
        let dir = TestDir::new(name);
        dir.write("schemas/VoteRequest.json", &broken);
        dir.write("schemas/VoteResponse.json", &response);
        let output = dir.import(&[]);
        assert!(
            stderr(&output).ends_with("import-schema: errors: 1; nothing written\n"),
            "{output:?}"
        );
        assert!(!stderr(&output).contains("VoteResponse"), "{output:?}");
    }
}

#[test]
fn non_consecutive_tags_warn_and_round_trip() {
    let tagged = r#"{ "name": "Tier", "type": "int8", "versions": "2+", "taggedVersions": "2+", "tag": 10000 },"#;
    let schema = DISK
        .replace(r#"{ "name": "Rack""#, &format!(r#"{tagged} {{ "name": "Rack""#))
        .replace(r#"{ "name": "Path""#, &format!(r#"{tagged} {{ "name": "Path""#));
    let (dir, project) = (TestDir::new("private_tags"), Project::new("private_tags"));
    dir.write("schemas/DiskReport.json", &schema);
    let output = dir.import(&["--strict"]);
    assert_eq!(output.status.code(), Some(1));
    assert!(
        stderr(&output).contains("DiskReport.Tier: tags must be consecutive from 0"),
        "{output:?}"
    );

    let output = run(&[&dir.path.join("schemas"), "--out".as_ref(), &project.src.join("fork")]);
    assert!(output.status.success(), "{output:?}");
    let notes = stderr(&output);
    assert_eq!(notes.matches(".Tier: tag 0 is skipped, which Kafka's").count(), 2, "{notes}");
    project.run(&format!(
        r#"
        pub mod fork;
        use kafka_wire::{{KafkaMessage, inspect, schemas::OwnedMessage}};
        fn main() {{
            let disk = fork::disk_report::Disk {{ tier: 8, ..Default::default() }};
            let report = fork::DiskReport {{ tier: 7, r#type: vec![disk], ..Default::default() }};
            let bytes = report.to_bytes(2).unwrap();
            // For each struct: one tagged field, tag 10000, one byte.
            assert!(bytes.ends_with(&[1, 0x90, 0x4e, 1, 8, 1, 0x90, 0x4e, 1, 7]));
            let schema = OwnedMessage::parse({schema:?}).unwrap().leak();
            let value = inspect::read(schema, &bytes, 2, &Default::default()).unwrap();
            assert_eq!(inspect::write(schema, &value, 2).unwrap(), bytes);
            let tree = inspect::Tree::body(schema, &bytes, 2, &Default::default());
            assert_eq!(tree.nodes().iter().filter(|it| it.to_string().contains("Tier")).count(), 2);
        }}
        "#
    ));
}

#[test]
fn uses_reexported_uuid_unless_the_file_imports_the_uuid_crate() {
    let dir = TestDir::new("uuid");
    let id = r#"{ "name": "Id", "type": "uuid", "versions": "0+" }, { "name": "Rack""#;
    dir.write("schemas/DiskReport.json", &DISK.replace(r#"{ "name": "Rack""#, id));
    assert!(dir.import(&[]).status.success());
    let rust = dir.read("rust/disk_report.rs");
    assert!(
        rust.contains("\nuse kafka_wire::uuid::Uuid;\n") && !rust.contains("use uuid"),
        "{rust}"
    );

    let earlier = rust.replace("use kafka_wire::uuid::Uuid;\n", "").replacen(
        "};\n",
        "};\nuse uuid::Uuid;\n",
        1,
    );
    dir.write("rust/disk_report.rs", &earlier);
    let output = dir.import(&["--check"]);
    assert!(output.status.success(), "{output:?}");
}

#[test]
fn an_api_key_in_a_data_schema_is_ignored_with_a_note() {
    let dir = TestDir::new("data_with_api_key");
    for name in ["Shelf", "Rack"] {
        let mut schema = message(name, json!([]));
        schema.as_object_mut().expect("an object").insert("apiKey".to_owned(), json!(1));
        dir.write(&format!("schemas/{name}.json"), &schema.to_string());
    }
    let output = dir.import(&[]);
    assert!(output.status.success(), "{output:?}");
    assert_eq!(stderr(&output).matches("ignoring `apiKey`").count(), 2);
    assert!(!dir.read("rust/shelf.rs").contains("api_key"));
    assert_eq!(dir.import(&["--strict"]).status.code(), Some(1));
}

#[test]
fn structs_named_like_library_types_compile() {
    let names =
        ["Instant", "SocketAddr", "RequestFrame", "AtomicBool", "NonZeroU8", "Duration", "Result"];
    let inner = json!([{"name": "Label", "type": "string", "versions": "0+"}]);
    let fields = names.map(|name| json!({"name": name, "type": format!("[]{name}"), "versions": "0+", "fields": inner}));
    let text = message("Report", json!(fields)).to_string();
    let schemas = Schemas::parse([("Report.json".as_ref(), text.as_str())]);
    assert_eq!(schemas.errors(), []);

    let project = Project::new("library_names");
    for (module, borrowed) in [("owned", false), ("borrowed", true)] {
        let options = Options { out: project.src.join(module), borrowed, ..Options::default() };
        output::write(&schemas.files(&options).expect("the files")).expect("a directory");
    }
    project.compiles("pub mod borrowed; pub mod owned;");
}

#[test]
fn fields_after_a_stray_bracket_are_an_error() {
    let dir = TestDir::new("stray");
    dir.write(
        "schemas/DiskReport.json",
        &DISK.replace("\"default\": null },", "\"default\": null }]},"),
    );
    let output = dir.import(&[]);
    assert_eq!(output.status.code(), Some(1));
    assert!(stderr(&output).contains("DiskReport.json:7: the schema ends here"), "{output:?}");
}
