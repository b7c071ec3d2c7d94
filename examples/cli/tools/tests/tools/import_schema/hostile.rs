//! Malicious and unusual schemas: the importer always terminates with a result, and every accepted
//! schema compiles.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "what is missing fails the test")]

use std::path::Path;

use kafka_wire_tools::import_schema::{Options, Schemas, output};
use serde_json::{Value, json};

use crate::import_schema::support::project::Project;
use crate::import_schema::support::schema::{dry_run_options, errors, message};

/// Names that Rust, or a generated file, already uses.
const TAKEN: &[&str] = &[
    "Alloc",
    "Async",
    "Box",
    "Bytes",
    "Catalogue",
    "Clone",
    "Copy",
    "Core",
    "Cow",
    "Crate",
    "Debug",
    "Default",
    "Err",
    "ErrorCode",
    "Fn",
    "I32",
    "IntArray",
    "Iterator",
    "KafkaBytes",
    "KafkaMessage",
    "KafkaString",
    "KafkaWire",
    "LazyArray",
    "Mod",
    "None",
    "Ok",
    "Option",
    "PartialEq",
    "Reader",
    "Records",
    "RecordsRef",
    "Result",
    "SecretBytes",
    "Self",
    "Sized",
    "Some",
    "Std",
    "Str",
    "String",
    "Struct",
    "Super",
    "TaggedFields",
    "Type",
    "Union",
    "Uuid",
    "Vec",
    "Writer",
    "Yield",
];

#[test]
#[ignore = "`.ci/run long-tests` runs it"]
fn long_test_names_that_collide_with_rust_names_compile() {
    let fields = json!([
        {"name": "Text", "type": "string", "versions": "0+"},
        {"name": "Blob", "type": "bytes", "versions": "0+", "nullableVersions": "0+"},
        {"name": "Id", "type": "uuid", "versions": "0+"},
        {"name": "Numbers", "type": "[]int32", "versions": "0+"},
    ]);
    let holders = TAKEN.iter().map(|&name| {
        json!({"name": name, "type": format!("[]{name}"), "versions": "0+", "fields": fields})
    });
    let more = ["UnknownTaggedFields", "OtherUnknownTaggedFields", "ISRs", "HTTPServerURL", "A1B"]
        .map(|name| json!({"name": name, "type": "int32", "versions": "0+"}));
    let all: Vec<Value> = holders.chain(more).collect();
    let mut messages: Vec<Value> =
        TAKEN.iter().map(|&name| message(name, fields.clone())).collect();
    messages.push(message("Holder", Value::Array(all)));
    let texts: Vec<String> = messages.iter().map(Value::to_string).collect();
    let schemas = Schemas::parse(texts.iter().map(|text| (Path::new("m.json"), text.as_str())));
    assert_eq!(schemas.errors(), []);

    let project = Project::new("taken");
    for borrowed in [false, true] {
        let out = project.src.join(if borrowed { "borrowed" } else { "owned" });
        let options = Options { out, borrowed, ..Options::default() };
        output::write(&schemas.files(&options).unwrap()).unwrap();
    }
    project.compiles("pub mod borrowed;\npub mod owned;\n");
}

#[test]
fn cyclic_or_repeatedly_nested_common_structs_cause_no_exponential_blowup() {
    let size = 40;
    let name = |i: usize| format!("S{i}");
    let held = |names: &[String]| -> Value {
        let field = |(i, name): (usize, &String)| json!({"name": format!("F{i}"), "type": name, "versions": "0+"});
        names.iter().enumerate().map(field).collect()
    };
    let with = |structs: Vec<Value>| {
        let mut message = message("Report", held(&[name(0)]));
        message["commonStructs"] = structs.into();
        message.to_string()
    };
    let common =
        |i: usize, fields: Value| json!({"name": name(i), "versions": "0+", "fields": fields});

    let all: Vec<String> = (0..size).map(name).collect();
    let circles = with((0..size).map(|i| common(i, held(&all))).collect());
    let reported = errors(&circles);
    assert_eq!(reported.len(), size);
    assert_eq!(
        reported[0],
        "m.json:1: Report.S0: the struct contains itself, which is not supported"
    );

    // Each struct contains the next one twice, so the message expands to 2^size - 1 fields.
    let lattice = |size: usize| {
        let next = |i| if i + 1 == size { json!([]) } else { held(&[name(i + 1), name(i + 1)]) };
        with((0..size).map(|i| common(i, next(i))).collect())
    };
    for size in [17, 40, 63] {
        assert_eq!(
            errors(&lattice(size)),
            [
                "m.json:1: Report: the message has more than 100000 fields, counting a common struct at each use; split the message"
            ]
        );
    }
    let size = 16;
    let lattice = lattice(size);
    assert_eq!(errors(&lattice), [""; 0]);
    let written = Schemas::parse([(Path::new("m.json"), lattice.as_str())]);
    let files = written.files(&Options { borrowed: true, ..dry_run_options() }).unwrap();
    assert_eq!(files[0].text.matches("pub struct").count(), size + 1);
}

#[test]
fn reports_a_version_mismatch_in_an_unused_common_struct() {
    let mut report = message("Report", json!([]));
    report["commonStructs"] = json!([
        {"name": "Outer", "versions": "0+", "fields": [
            {"name": "Inner", "type": "Inner", "versions": "0+"},
        ]},
        {"name": "Inner", "versions": "1+", "fields": []},
    ]);
    assert_eq!(
        errors(&report.to_string()),
        [
            "m.json:1: Report.Outer.Inner: Inner exists in versions \"1+\", but the field exists in versions \"0-1\"; widen the versions of Inner, or write `\"versions\": \"1+\"`"
        ]
    );
}

#[test]
fn imports_very_wide_schemas_and_rejects_very_deep_ones() {
    let fields: Vec<Value> = (0..20_000)
        .map(|i| json!({"name": format!("F{i}"), "type": "string", "versions": "0+"}))
        .collect();
    let wide = serde_json::to_string_pretty(&message("Report", fields.into())).unwrap();
    let schemas = Schemas::parse([(Path::new("m.json"), wide.as_str())]);
    assert_eq!(schemas.errors(), []);
    let files = schemas.files(&dry_run_options()).unwrap();
    assert_eq!(files[0].text.matches("    pub f").count(), 20_000);

    let deep = format!("{}{}", "[".repeat(1_000_000), "]".repeat(1_000_000));
    let deep = message("Report", json!([])).to_string().replace("[]", &deep);
    assert_eq!(errors(&deep), ["m.json:1: invalid JSON: Maximum nesting depth exceeded"]);
    let arrays = format!("{}int32", "[]".repeat(1_000_000));
    let arrays = json!([{"name": "Deep", "type": arrays, "versions": "0+"}]);
    assert_eq!(
        errors(&message("Report", arrays).to_string()),
        [
            "m.json:1: Report.Deep: Kafka has no arrays of arrays; move the inner array into a struct"
        ]
    );
}

#[test]
fn long_lines_are_wrapped_like_rustfmt() {
    let (name, text) = ("x".repeat(40), "y".repeat(90));
    let inner = json!([{"name": "Text", "type": "string", "versions": "0+", "default": text}]);
    let text = message(
        "Report",
        json!([
            {"name": format!("F{name}"), "type": format!("[]S{name}"), "versions": "0+",
             "nullableVersions": "0+", "fields": inner},
            {"name": "Id", "type": "uuid", "versions": "0+"},
        ]),
    );
    let text = text.to_string();
    let schemas = Schemas::parse([(Path::new("m.json"), text.as_str())]);
    let write = |runtime: &str| {
        let options = Options { runtime: Some(runtime.to_owned()), ..dry_run_options() };
        schemas.files(&options).unwrap().swap_remove(0).text
    };
    let text = write("crate::wire");
    for broken in [
        format!("    pub f{name}:\n        Option<Vec<S{name}>>,\n"),
        format!("    #[kafka(\n        default = \"{}\"\n    )]\n", "y".repeat(90)),
    ] {
        assert!(text.contains(&broken), "{text}");
    }
    // A `use` line with braces may have at most 98 columns.
    let path = |length: usize| format!("crate::{}", "z".repeat(length));
    let names = "KafkaMessage, KafkaString, TaggedFields";
    let whole = format!("use {}::{{{names}}};\n", path(98 - 55));
    assert!(whole.len() == 99 && write(&path(98 - 55)).contains(&whole), "{whole}");
    let broken = format!("use {}::{{\n    {names},\n}};\n", path(99 - 55));
    assert!(write(&path(99 - 55)).contains(&broken), "{broken}");
}

#[test]
fn error_in_a_schema_with_bom_and_crlf_has_the_right_line_number() {
    let text = "\u{feff}/* mine */\r\n{\"name\": \"Report\", // ours\r\n\"type\": 7}\r\n";
    let reported = errors(text);
    assert!(
        reported.contains(&String::from(
            "m.json:3: Report: unknown message type `7`; expected one of request, response, header, data, \
         metadata, coordinator-key, coordinator-value"
        )),
        "{reported:?}"
    );
}

#[test]
fn errors_escape_control_characters_from_the_schema() {
    let fields = json!([
        {"name": "F\n", "type": "in\tt", "versions": "0+"},
        {"name": "G", "type": "int16", "versions": "0\r1", "default": "1\n2"},
    ]);
    let reported = errors(&message("Report", fields).to_string());
    assert_eq!(reported.len(), 4);
    assert!(reported.iter().all(|error| !error.contains(char::is_control)), "{reported:?}");
    assert!(
        reported.iter().any(|error| error.starts_with("m.json:1: Report.F\\n: ")),
        "{reported:?}"
    );
}

#[test]
fn message_named_request_is_written_to_request_rs() {
    let api = |kind: &str, name: &str| {
        json!({"type": kind, "apiKey": 1, "name": name, "validVersions": "0", "flexibleVersions": "none"}).to_string()
    };
    let (request, response) = (api("request", "Request"), api("response", "Response"));
    let schemas =
        Schemas::parse([&request, &response].map(|text| (Path::new("m.json"), text.as_str())));
    assert_eq!(schemas.errors(), []);
    let files = schemas.files(&dry_run_options()).unwrap();
    assert_eq!(files[0].path, dry_run_options().out.join("request.rs"));
    assert!(files[0].text.contains("response = Response)]\npub struct Request;\n"), "{files:?}");
}

#[test]
fn a_struct_with_more_fields_than_an_index_can_hold_is_rejected() {
    let field = |i| json!({"name": format!("F{i}"), "type": "int8", "versions": "0+"});
    let wide = message("Report", (0..65_536).map(field).collect());
    assert_eq!(
        errors(&wide.to_string()),
        ["m.json:1: Report: a struct has more than 65000 fields; split the struct"]
    );
}
