//! Simulates a Kafka upgrade with a fictional release: a new version, a new field, a renamed field,
//! a new API and a removed API.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "what is missing fails the test")]

use std::fs;

use kafka_wire_tools::import_schema::{Options, Schemas};
use serde_json::{Value, json};

use crate::import_schema::support::project::{Project, root};
use crate::import_schema::support::test_dir::{DISK, TestDir, run, stdout};

/// Kafka 4.4's schemas with the invented changes, in the subfolder `schemas`.
fn fictional_release(name: &str) -> TestDir {
    let dir = TestDir::new(name);
    for module in fs::read_dir(root().join("tests/data/schemas")).unwrap().flatten() {
        for file in fs::read_dir(module.path()).unwrap().flatten() {
            let name =
                format!("schemas/{}/{}", module.file_name().display(), file.file_name().display());
            dir.write(&name, &fs::read_to_string(file.path()).unwrap());
        }
    }
    let change = |from: &str, to: &str, change: &dyn Fn(&mut Value)| {
        let path = |name: &str| format!("schemas/clients/{name}.json");
        let mut schema: Value = serde_json::from_str(&dir.read(&path(from))).unwrap();
        schema["name"] = to.into();
        change(&mut schema);
        dir.write(&path(to), &schema.to_string());
    };
    for kind in ["Request", "Response"] {
        let [heartbeat, wave, delete] =
            ["Heartbeat", "Wave", "DeleteGroups"].map(|it| it.to_owned() + kind);
        change(&heartbeat, &wave, &|schema| schema["apiKey"] = 999.into());
        change(&delete, &delete, &|schema| schema["validVersions"] = "none".into());
        change(&heartbeat, &heartbeat, &|schema| {
            schema["validVersions"] = "0-5".into();
            let pulse =
                json!({"name": "Pulse", "type": "int16", "versions": "5+", "ignorable": true});
            schema["fields"].as_array_mut().unwrap().push(pulse);
        });
    }
    change("HeartbeatRequest", "HeartbeatRequest", &|it| it["fields"][1]["name"] = "Epoch".into());
    // Words change no type.
    change("FetchRequest", "FetchRequest", &|it| it["fields"][0]["about"] = "Reworded.".into());
    dir
}

#[test]
fn imported_newer_release_is_negotiated_and_served_with_built_in_messages() {
    let dir = fictional_release("release");
    let project = Project::new("release");
    let (base, out) = (root().join("tests/data/schemas"), project.src.join("next"));
    let schemas = dir.path.join("schemas");
    let output = run(&[&schemas, "--base".as_ref(), &base, "--out".as_ref(), &out]);
    assert_eq!(
        stdout(&output),
        "3 of 3 files written; the others are unchanged\n\
         omitted because they exist only in the base: DeleteGroupsRequest, DeleteGroupsResponse\n",
        "{output:?}"
    );
    project.run(include_str!("data/release.rs"));
}

#[test]
fn importing_a_newer_release_copies_docs_and_keeps_built_in_messages() {
    let read = |path: std::path::PathBuf| Schemas::read(&path, true).unwrap();
    let schemas = read(fictional_release("release_inside").path.join("schemas"));
    let schemas = schemas.over(read(root().join("tests/data/schemas")), None);
    let options =
        |name| Options { out: root().join("kafka-wire/src").join(name), ..Options::default() };
    let files = schemas.files(&options("next")).unwrap();
    let paths: Vec<_> = files.iter().map(|file| file.path.clone()).collect();
    assert_eq!(paths, ["heartbeat.rs", "wave.rs", "mod.rs"].map(|it| options("next").out.join(it)));
    let old = fs::read_to_string(root().join("kafka-wire/src/messages/heartbeat.rs")).unwrap();
    assert_eq!(files[0].text.lines().next(), old.lines().next());
    assert!(files[0].lost_docs[0].starts_with("HeartbeatRequest.generation_id: "));
    assert!(files[2].text.contains("\npub use crate::messages::fetch;\n"));
    assert!(schemas.files(&options("messages")).is_err());
}

#[test]
fn fork_reexports_unchanged_messages_from_a_custom_base_module() {
    let dir = TestDir::new("fork");
    let other = DISK.replace("DiskReport", "Other");
    for side in ["base", "schemas"] {
        dir.write(&format!("{side}/DiskReport.json"), DISK);
        dir.write(&format!("{side}/Other.json"), &other);
    }
    let base = dir.path.join("base");
    let import = |flag| {
        let output =
            dir.import(&["--base", base.to_str().unwrap(), "--base-module", "crate::old", flag]);
        assert!(output.status.success(), "{output:?}");
    };
    dir.write("schemas/Other.json", &other.replace("0-2", "0-3"));
    import("--prune");
    import("--check");
    assert!(
        dir.read("rust/mod.rs").contains("pub mod other;\n\npub use crate::old::disk_report;\n")
    );

    dir.write("schemas/Other.json", &other);
    import("--prune");
    assert!(dir.read("rust/mod.rs").contains("pub use crate::old::other;\n"));
    assert!(!dir.path.join("rust/other.rs").exists());
}

/// Kafka's next schemas state the header versions of every API.
#[test]
fn import_with_base_skips_schemas_that_only_add_default_header_versions() {
    let (dir, base) = (TestDir::new("restated"), root().join("tests/data/schemas"));
    for schema in kafka_wire::messages::SCHEMAS.iter().filter(|it| it.header_version(0).is_some()) {
        let path = format!("clients/{}.json", schema.name());
        let mut json: Value =
            serde_json::from_str(&fs::read_to_string(base.join(&path)).unwrap()).unwrap();
        let (first, header) =
            (schema.flexible.min(), |version| schema.header_version(version).unwrap());
        json["headerVersions"] = match schema.name() {
            // Only this header is really another one.
            "HeartbeatRequest" => json!({"0-2": 1, "3+": 2}),
            _ if header(0) == header(i16::MAX) => json!({"0+": header(0)}),
            _ => json!({format!("0-{}", first - 1): header(0), format!("{first}+"): header(first)}),
        };
        dir.write(&format!("schemas/{path}"), &json.to_string());
    }

    let output = dir.import(&["--base", base.to_str().unwrap()]);
    assert!(stdout(&output).starts_with("2 of 2 files written"), "{output:?}");
    assert!(dir.read("rust/heartbeat.rs").contains("header_versions = \"0-2: 1, 3+: 2\""));
}

#[test]
fn messages_of_another_base_are_generated_unless_they_equal_the_built_in_ones() {
    let dir = fictional_release("other_base");
    let output = dir.import(&["--base", dir.path.join("schemas").to_str().unwrap()]);
    assert!(stdout(&output).starts_with("3 of 3 files written"), "{output:?}");
    assert!(dir.read("rust/heartbeat.rs").contains("pub pulse: i16"));
    assert!(dir.read("rust/mod.rs").contains("pub mod wave;\n"));
    assert!(dir.read("rust/mod.rs").contains("pub use kafka_wire::messages::fetch;\n"));
}
