//! Checks the exports against the classes that Kafka's generator writes for them.

use std::env;
use std::fs::{self, File};
use std::process::{Command, Stdio};

use kafka_wire::inspect::{self, schema_json};
use kafka_wire::{DecodeOptions, json};
use serde_json::{Value, json};

use super::laws::{Model, assert_agrees, view_of};

/// Runs the shell script in `KAFKA_JAVA`, if any. It generates the classes for `schemas`, and replies
/// to each case as `Generated.java` does.
pub(super) fn ask(models: &[Model]) -> Vec<Value> {
    let Ok(command) = env::var("KAFKA_JAVA") else { return Vec::new() };
    fs::create_dir("schemas").unwrap();
    let mut cases = String::new();
    for model in models {
        let schema = model.subject.schema;
        let export = schema_json(schema);
        if export.lines().any(breaks_kafkas_generator) {
            continue;
        }
        let name = schema.name();
        fs::write(format!("schemas/{name}.json"), export).unwrap();
        for (at, bytes) in model.encoded() {
            let json =
                json::decode(schema, bytes, at.version, &DecodeOptions::new()).unwrap().value;
            let case = json!({"name": name, "version": at.version, "hex": hex::encode(bytes), "json": json});
            cases += &format!("{case}\n");
        }
    }
    fs::write("cases", &cases).unwrap();

    let output = Command::new("sh")
        .args(["-ec", &command])
        .stdin(File::open("cases").unwrap())
        .stderr(Stdio::inherit())
        .output()
        .unwrap();
    let printed = String::from_utf8(output.stdout).unwrap();
    let replies: Vec<_> =
        printed.lines().filter_map(|line| serde_json::from_str(line).ok()).collect();
    assert_eq!(replies.len(), cases.lines().count(), "{}", output.status);
    println!("Kafka's classes replied to {} cases", replies.len());
    replies
}

/// Whether the Java code for this field does not compile: it is an array of bytes, or a uint32 whose
/// default does not fit into an `int` literal.
fn breaks_kafkas_generator(field: &str) -> bool {
    field.contains("[]bytes")
        || field.contains(r#""type": "uint32""#) && field.contains(r#""default": "2147483648""#)
}

/// Kafka's classes get our values from our bytes and JSON, and we get them from theirs.
pub(super) fn classes_agree(model: &Model, replies: &[Value]) {
    let replies = replies.iter().filter(|reply| reply["name"] == model.subject.schema.name());
    for ((at, bytes), reply) in model.encoded().zip(replies) {
        assert_eq!(reply["error"], Value::Null, "{bytes:02x?} in version {}", at.version);
        assert!(reply["acceptsTruncated"] == false, "a part of {bytes:02x?} decodes");

        let theirs = hex::decode(reply["hex"].as_str().unwrap()).unwrap();
        let export = model.export().leak();
        let parsed = json::read(export, &reply["json"].clone().into(), at.version).unwrap();
        let parsed = view_of(&inspect::Value::Struct(parsed));
        for found in [&reply["decoded"], &reply["parsed"], &model.view(&theirs, at), &parsed] {
            assert_agrees(&model.view(bytes, at), found, bytes, at);
        }
    }
}
