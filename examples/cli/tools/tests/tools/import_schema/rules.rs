//! Schemas that Kafka's generator rejects or interprets differently, beyond the rules in
//! `generator_conformance.rs`. All cases were checked with Kafka's generator.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "what is missing fails the test")]

use std::path::Path;

use kafka_wire_tools::import_schema::Schemas;
use serde_json::{Value, json};

use crate::import_schema::support::schema::{dry_run_options, errors, message};

#[test]
fn rejects_invalid_about_default_and_version_values() {
    let errors_for = |field: Value, message_key: &str, value: Value| {
        let mut report = message("Report", json!([field]));
        report[message_key] = value;
        errors(&report.to_string())
    };
    let field = |key: &str, value: Value| {
        let mut field = json!({"name": "F", "type": "int16", "versions": "0+"});
        field[key] = value;
        errors_for(field, "type", "data".into())
    };
    let float = |default: &str| {
        let field = json!({"name": "F", "type": "float64", "versions": "0+", "default": default});
        errors_for(field, "type", "data".into())
    };
    assert_eq!(field("about", json!([])), ["m.json:1: Report.F: `about` must be a string"]);
    assert_eq!(field("about", json!(7)), [""; 0]);
    for (default, reason) in [
        (
            "010",
            "\"010\" is 8 in Java, which reads a leading 0 as octal; write \"8\", or \"10\" if you meant decimal",
        ),
        (
            "-010",
            "\"-010\" is -8 in Java, which reads a leading 0 as octal; write \"-8\", or \"-10\" if you meant decimal",
        ),
        ("08", "\"08\" has a leading 0, so Java reads it as octal; write \"8\""),
        ("00", "\"00\" has a leading 0, so Java reads it as octal; write \"0\""),
    ] {
        assert_eq!(field("default", default.into()), [format!("m.json:1: Report.F: {reason}")]);
    }
    let records = json!({"name": "F", "type": "records", "versions": "0+", "default": "x"});
    let reason = "Kafka ignores a records field's default; remove `default`";
    assert_eq!(
        errors_for(records, "type", "data".into()),
        [format!("m.json:1: Report.F: {reason}")]
    );
    // Java trims only characters up to U+0020.
    assert_eq!(float("\t1 "), [""; 0]);
    assert_eq!(float("1\u{a0}").len(), 1);
    assert_eq!(field("versions", "\u{2003}0+".into()).len(), 1);
    assert_eq!(field("type", "int16\u{a0}".into()).len(), 1);
    let fine = json!({"name": "F", "type": "int16", "versions": "0+"});
    assert_eq!(errors_for(fine.clone(), "deprecatedVersions", "0".into()), [""; 0]);
    assert_eq!(
        errors_for(fine, "deprecatedVersions", "old".into()),
        [
            "m.json:1: Report: `deprecatedVersions` is \"old\", which is not a version range; write \"3\", \"0-4\", \"2+\" or \"none\""
        ]
    );
}

/// Kafka copies the default into a Java string literal, so Java's escapes change its value.
#[test]
fn string_defaults_use_java_escape_sequences() {
    for (kafkas, rusts) in
        [(r"C:\\x", r#""C:\\x""#), (r#"\t\"a\"\n"#, r#""\t\"a\"\n""#), ("\"\n", r#""\"\n""#)]
    {
        let field = json!({"name": "F", "type": "string", "versions": "0+", "default": kafkas});
        let text = message("Report", json!([field])).to_string();
        let schemas = Schemas::parse([(Path::new("m.json"), text.as_str())]);
        assert_eq!(schemas.errors(), []);
        let files = schemas.files(&dry_run_options()).unwrap();
        assert!(files[0].text.contains(&format!("(default = {rusts})]\n")), "{files:?}");
    }
}

#[test]
fn rejects_defaults_that_java_reads_differently() {
    let errors_for = |ty: &str, default: String| {
        let field = json!({"name": "F", "type": ty, "versions": "0+", "default": default});
        errors(&message("Report", json!([field])).to_string())
    };
    assert_eq!(errors_for("uint32", "0x7fffffff".into()), [""; 0]);
    assert_eq!(errors_for("uint32", "4294967295".into()), [""; 0]);
    assert_eq!(
        errors_for("uint32", "0x80000000".into()),
        [
            "m.json:1: Report.F: \"0x80000000\" is not a valid uint32 default, because Java reads it as negative; write 2147483648"
        ]
    );
    assert_eq!(
        errors_for("string", "\\u0041".into()),
        [
            r#"m.json:1: Report.F: "\u0041" contains an invalid or unsupported Java escape; write \\ for a backslash"#
        ]
    );
    assert_eq!(errors_for("string", "x".repeat(32767)), [""; 0]);
    assert_eq!(
        errors_for("string", "x".repeat(32768)),
        [
            "m.json:1: Report.F: a string can have at most 32767 bytes, but this one has 32768; write a shorter one"
        ]
    );
}

#[test]
fn message_without_versions_is_validated_but_not_generated() {
    let mut gone = message("Report", json!([{"name": "ok", "type": "int32", "versions": "0+"}]));
    gone["validVersions"] = "none".into();
    let text = gone.to_string();
    let schemas = Schemas::parse([(Path::new("m.json"), text.as_str())]);
    assert_eq!(schemas.errors(), []);
    let written = schemas.files(&dry_run_options()).unwrap();
    assert!(written.iter().all(|file| !file.text.contains("pub struct")), "{written:?}");
    assert_eq!(
        errors(&text.replace("\"ok\"", "\"not ok\"")),
        [
            "m.json:1: Report.not ok: a schema name must be ASCII letters and digits and start with a letter, so \"not ok\" is invalid; write \"NotOk\""
        ]
    );
}

#[test]
fn message_without_versions_still_reserves_its_api_key() {
    let api = |kind: &str, name: &str, versions: &str| json!({"type": kind, "apiKey": 1, "name": name, "validVersions": versions, "flexibleVersions": "none"});
    let errors_for = |messages: &[Value]| -> Vec<String> {
        let texts: Vec<String> = messages.iter().map(Value::to_string).collect();
        let schemas = Schemas::parse(texts.iter().map(|text| (Path::new("m.json"), text.as_str())));
        schemas.errors().iter().map(|error| error.reason.clone()).collect()
    };
    let gone = [api("request", "FooRequest", "none"), api("response", "FooResponse", "none")];
    assert_eq!(errors_for(&gone), [""; 0]);
    let [request, response] = gone;
    assert_eq!(
        errors_for(std::slice::from_ref(&request)),
        ["this schema's directory has no response with `apiKey` 1"]
    );
    assert_eq!(errors_for(&[request.clone(), api("response", "FooResponse", "0")]), [""; 0]);
    assert_eq!(
        errors_for(&[api("request", "FooRequest", "0"), response.clone()]),
        ["the matching response, FooResponse, has no valid versions"]
    );
    let another =
        "has the same `apiKey`; put the schemas of each Kafka module in a separate directory";
    let active = [api("request", "BarRequest", "0"), api("response", "BarResponse", "0")];
    assert_eq!(
        errors_for(&[&[request, response.clone()][..], &active].concat()),
        [format!("FooRequest {another}"), format!("FooResponse {another}")]
    );
    assert_eq!(
        errors_for(&[api("metadata", "Foo", "none"), api("metadata", "Bar", "0")]),
        [format!("Foo {another}")]
    );
    assert_eq!(
        errors_for(&[api("request", "Foo", "none"), response]),
        [
            "the schema name of a request must end in `Request`, but \"Foo\" does not; write `\"name\": \"FooRequest\"`"
        ]
    );
    let mut without_key = api("metadata", "Foo", "none");
    without_key["apiKey"] = json!(null);
    assert_eq!(
        errors_for(&[without_key]),
        [
            "`metadata` also needs `apiKey`; add `\"apiKey\": <number>` with the number of the API or record type"
        ]
    );
}

#[test]
fn importing_only_removed_messages_gives_an_empty_module() {
    let mut gone = message("Report", json!([]));
    gone["validVersions"] = "none".into();
    let text = gone.to_string();
    let schemas = Schemas::parse([(Path::new("m.json"), text.as_str())]);
    let [index] = &schemas.files(&dry_run_options()).unwrap()[..] else { panic!("one file") };
    assert_eq!(index.text, "//! Messages, imported from their schemas.\n");
}

/// The derive then reports the unknown type, too.
#[test]
fn unknown_field_type_is_an_error_but_still_maps_to_a_rust_type() {
    for (kafkas, rusts) in
        [("int128", "i128"), ("uint8", "u8"), ("float32", "f32"), ("", "()"), ("char", "char")]
    {
        let field = json!({"name": "F", "type": kafkas, "versions": "0+"});
        let text = message("Report", json!([field])).to_string();
        let schemas = Schemas::parse([(Path::new("m.json"), text.as_str())]);
        assert_eq!(schemas.errors().len(), 1);
        let files = schemas.files(&dry_run_options()).unwrap();
        assert!(files[0].text.contains(&format!("    pub f: {rusts},\n")), "{files:?}");
    }
}
