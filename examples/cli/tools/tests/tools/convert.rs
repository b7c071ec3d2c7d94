//! Tests the lines that the program prints.
#![allow(clippy::indexing_slicing, reason = "a key that is missing fails the test")]

use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::process::{Output, Stdio};
use std::thread;

use serde_json::{Value, json};

pub(crate) fn run(arguments: &[&str], input: impl Into<Vec<u8>>) -> Output {
    let input = input.into();
    let mut program = crate::subcommand("convert")
        .args(arguments)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the program is built");
    let mut stdin = program.stdin.take().expect("a pipe");
    // The program may exit before it has read everything.
    let writer = thread::spawn(move || _ = stdin.write_all(&input));
    let output = program.wait_with_output().expect("it ends");
    writer.join().expect("it was written");
    output
}

fn convert(lines: &str) -> Vec<String> {
    let output = run(&[], lines);
    let text = String::from_utf8(output.stdout).expect("text");
    assert_eq!(output.status.code(), Some(text.contains("\"error\":").into()), "{text}");
    text.lines().map(String::from).collect()
}

/// Returns the output line for this input line.
#[track_caller]
fn assert_converts(line: &str, expected: &str) {
    assert_eq!(convert(line), [expected]);
}

/// Returns the error for this line, which otherwise stays unchanged.
#[track_caller]
fn assert_fails(line: &str, error: &str) {
    let end = format!(",\"error\":{}}}", json!(error));
    assert_converts(line, &[line.strip_suffix('}').expect("an object"), &end].concat());
}

#[test]
fn converts_hex_to_json() {
    assert_converts(
        r#"{"message":"EndQuorumEpochResponse","version":0,"hex":"004A00000000"}"#,
        r#"{"message":"EndQuorumEpochResponse","version":0,"hex":"004A00000000","json":{"errorCode":74,"topics":[]},"again":"004a00000000"}"#,
    );
}

#[test]
fn converts_json_to_hex() {
    assert_converts(
        r#"{"message":"EndQuorumEpochResponse","version":0,"json":{"topics":[],"errorCode":74}}"#,
        r#"{"message":"EndQuorumEpochResponse","version":0,"json":{"topics":[],"errorCode":74},"hex":"004a00000000"}"#,
    );
}

#[test]
fn converts_unknown_tagged_fields_in_both_directions() {
    let tags = r#"[[9,"cafe"],[5,"","topics[0]"]]"#;
    let json = r#"{"errorCode":0,"topics":[{"topicName":"t","partitions":[]}]}"#;
    let hex = "0000020274010105000109 02cafe".replace(' ', "");
    let line = |rest: &str| format!(r#"{{"message":"EndQuorumEpochResponse","version":1,{rest}}}"#);
    assert_converts(
        &line(&format!(r#""json":{json},"tags":{tags}"#)),
        &line(&format!(r#""json":{json},"tags":{tags},"hex":"{hex}""#)),
    );
    assert_converts(
        &line(&format!(r#""hex":"{hex}""#)),
        &line(&format!(r#""hex":"{hex}","json":{json},"tags":{tags},"again":"{hex}""#)),
    );
}

/// Any other order takes quadratic time.
#[test]
fn inserts_unknown_tagged_fields_in_ascending_order() {
    let line = |rest: &str| {
        format!(
            r#"{{"message":"ApiVersionsRequest","version":3,"json":{{"clientSoftwareName":"","clientSoftwareVersion":""}},{rest}}}"#
        )
    };
    let tags = r#""tags":[[8,"08"],[9,"09"],[7,"07"]]"#;
    assert_converts(&line(tags), &line(&format!(r#"{tags},"hex":"010103070107080108090109""#)));
    assert_fails(
        &line(r#""tags":[[9,""],[9,""],[7,""],[7,""]]"#),
        r#"ApiVersionsRequest: expected each tag once, found tag 7 twice at "" (version 3)"#,
    );
}

#[test]
fn conversion_replaces_or_drops_json_keys_left_by_an_earlier_run() {
    let line = |rest: &str| format!(r#"{{"message":"EndQuorumEpochResponse","version":1,{rest}}}"#);
    let json = r#""json":{"errorCode":0,"topics":[]}"#;
    assert_converts(
        &line(r#""error":"hex: odd number of digits","tags":[[1,""]],"hex":"00000100""#),
        &line(&format!(r#""hex":"00000100",{json},"again":"00000100""#)),
    );
    assert_converts(
        &line(&format!(r#""hex":"0001","error":"…",{json},"again":"0001""#)),
        &line(&format!(r#""hex":"00000100",{json}"#)),
    );
    assert_converts(
        &line(r#""error":"old","hex":"0""#),
        &line(r#""error":"hex: odd number of digits","hex":"0""#),
    );
}

#[test]
fn invalid_utf8_or_deep_nesting_fails_only_that_line() {
    let deep = format!("{{\"message\":{}{}}}", "[".repeat(100_000), "]".repeat(100_000));
    let lines = convert(&format!("{deep}\n{{\"message\":\"\\ud800\"}}\n[[[\n"));
    assert!(
        lines[0].ends_with("\"error\":\"message: invalid type: sequence, expected a string\"}"),
        "{}",
        lines[0]
    );
    assert!(lines[1].ends_with("\"message: unexpected end of hex escape\"}"), "{}", lines[1]);
    assert!(lines[2].starts_with("{\"error\":\"invalid type: sequence"), "{}", lines[2]);
    let output = run(&[], b"{\"message\":\"\xff\"}\n{}\n".to_vec());
    assert_eq!(output.stdout.split(|&byte| byte == b'\n').count(), 3);
    assert!(output.stdout.starts_with(b"{\"error\":\"line 1 is not valid UTF-8"), "{output:?}");
}

#[test]
fn reencoding_omits_a_tagged_field_with_its_default_value() {
    let [line] = &convert(
        r#"{"message":"ApiVersionsResponse","version":3,"hex":"0000010000000001010 8ffffffffffffffff"}"#
            .replace(' ', "")
            .as_str(),
    )[..] else {
        panic!("a line for a line")
    };
    let line: Value = serde_json::from_str(line).expect("JSON");
    assert_eq!(line["again"], "00000100000000 00".replace(' ', ""), "{line}");
}

#[test]
fn preserves_unrelated_json_keys() {
    assert_converts(
        r#"{"z": 1.50, "message":"ApiVersionsRequest","version":0,"hex":"","a":{"k":12345678901234567890123, "k":[ 1 ]}}"#,
        r#"{"z":1.50,"message":"ApiVersionsRequest","version":0,"hex":"","a":{"k":12345678901234567890123, "k":[ 1 ]},"json":{},"again":""}"#,
    );
}

#[test]
fn invalid_lines_get_a_specific_error_message() {
    assert_fails(
        r#"{"message":"Foo","version":0,"hex":""}"#,
        "there is no message \"Foo\"; for custom messages, pass --schemas DIR",
    );
    assert_fails(r#"{"version":0,"hex":""}"#, "missing key \"message\"");
    assert_fails(
        r#"{"message":"FetchRequest","version":"4","hex":""}"#,
        "version: invalid type: string \"4\", expected i16",
    );
    assert_fails(r#"{"message":"FetchRequest","version":4}"#, "missing key \"hex\" or \"json\"");
    assert_fails(
        r#"{"message":"FetchRequest","version":99,"json":{}}"#,
        "FetchRequest: unsupported version; supported: 4-18 (version 99)",
    );
    assert_fails(
        r#"{"message":"ApiVersionsRequest","version":0,"hex":"0"}"#,
        "hex: odd number of digits",
    );
    for hex in ["0x00", "0x00 0x01", "0 x"] {
        assert_fails(
            &format!(r#"{{"message":"ApiVersionsRequest","version":0,"hex":"{hex}"}}"#),
            "hex: invalid character 'x' at position 1",
        );
    }
    assert_fails(
        r#"{"message":"ApiVersionsRequest","version":0,"hex":"00"}"#,
        "ApiVersionsRequest: 1 trailing byte (offset 0, version 0)",
    );
    let topics = |topic: &str| {
        format!(
            r#"{{"message":"DeleteTopicsRequest","version":6,"json":{{"topics":[{topic}],"timeoutMs":1}}}}"#
        )
    };
    assert_fails(
        &topics(r#"{"name":"t","topicId":5}"#),
        "DeleteTopicsRequest.topics[0].topicId: expected a uuid, 16 bytes in URL-safe base64, found 5 (version 6)",
    );
    assert_fails(
        &topics(r#"{"name":"t","topicId":"AAAAAAAAAAAAAAAAAAAAAA","id":1}"#),
        "DeleteTopicsRequest.topics[0]: expected the keys `name`, `topicId`, found \"id\" (version 6)",
    );
    assert_fails(
        &topics(r#"{"name":"t","name":"u","topicId":"AAAAAAAAAAAAAAAAAAAAAA"}"#),
        "DeleteTopicsRequest.topics[0]: expected each key once, found the duplicate key \"name\" (version 6)",
    );
    assert_fails(
        r#"{"message":"ApiVersionsRequest","version":0,"json":{},"tags":[[1]]}"#,
        "tags: expected [tag, \"hex\", \"path\"], found [1]",
    );
    assert_fails(
        r#"{"message":"ApiVersionsRequest","version":0,"json":{},"tags":[[1,""]]}"#,
        "ApiVersionsRequest.tagged_fields (tag 1): cannot encode tag 1 in a version without tagged fields (version 0)",
    );
    assert_fails(
        &topics(r#"{"name":1e999}"#),
        "DeleteTopicsRequest.topics[0].name: number out of range (version 6)",
    );
    let deep = format!("{}{}", "[".repeat(100_000), "]".repeat(100_000));
    assert_fails(
        &format!(r#"{{"message":"ApiVersionsRequest","version":0,"json":{deep}}}"#),
        "ApiVersionsRequest: expected an object of type ApiVersionsRequest, found an array of length 1 (version 0)",
    );
}

#[test]
fn a_line_that_fails_does_not_stop_the_run() {
    let good = r#"{"message":"ApiVersionsRequest","version":0,"hex":""}"#;
    let lines = convert(&format!("{good}\nno JSON\n\n[1]\n{{\"a\":1,\"a\":2}}\n{good}"));
    assert_eq!(lines.len(), 5);
    assert_eq!(lines[1], r#"{"error":"expected ident, in line 2, column 2"}"#);
    assert!(lines[2].starts_with(r#"{"error":"invalid type: sequence, expected an object"#));
    assert_eq!(lines[3], r#"{"a":1,"a":2,"error":"duplicate key \"a\""}"#);
    assert_eq!(lines[0], lines[4]);
}

#[test]
fn all_kafka_test_vectors_convert_between_hex_and_json() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../tests/data/vectors.jsonl");
    let vectors = fs::read_to_string(path).expect("the data is in the repository");
    let vectors: Vec<Value> =
        vectors.lines().map(|line| serde_json::from_str(line).expect("JSON")).collect();
    let converted = |without: &str| {
        let lines = vectors.iter().map(|vector| {
            let mut line = vector.clone();
            line.as_object_mut().expect("an object").shift_remove(without);
            line.to_string()
        });
        convert(&lines.collect::<Vec<_>>().join("\n"))
    };
    let [from_hex, from_json] = [converted("json"), converted("hex")];
    assert_eq!((from_hex.len(), from_json.len()), (2976, 2976));
    for (vector, lines) in vectors.iter().zip(from_hex.iter().zip(&from_json)) {
        let [from_hex, from_json]: [Value; 2] =
            [lines.0, lines.1].map(|line| serde_json::from_str(line).expect("JSON"));
        assert_eq!(from_json, *vector);
        assert_eq!(from_hex["json"], vector["json"]);
        assert_eq!(from_hex.get("tags"), vector.get("tags"));
        assert_eq!(from_hex["again"], vector["hex"]);
    }
}

#[test]
fn prints_help_and_rejects_positional_arguments() {
    let help = run(&["--help"], "");
    assert!(help.status.success());
    assert!(String::from_utf8_lossy(&help.stdout).contains("\nExamples:\n"));
    assert_eq!(run(&["file"], "").status.code(), Some(2));
}

const HEARTBEAT: &str = r#"{"message":"HeartbeatResponse","version":0,"hex":" 00 1b"}"#;

#[test]
fn strict_flag_stops_at_the_first_failure() {
    assert_eq!(run(&["--strict"], HEARTBEAT).status.code(), Some(0));
    let input = format!("{HEARTBEAT}\n{{}}\n{HEARTBEAT}\n");
    let output = run(&["--strict"], input.clone());
    assert_eq!(output.status.code(), Some(1));
    assert_eq!(output.stdout, (convert(&input)[..2].join("\n") + "\n").into_bytes());
    let summary = "convert: object 2: missing key \"message\"\n\
                   convert: objects that cannot be converted: 1\n";
    assert_eq!(output.stderr, summary.as_bytes());
}

#[test]
fn a_failed_edit_loses_the_stale_bytes() {
    let line = r#"{"message":"HeartbeatResponse","version":0,"hex":"001b","json":{"errorCod":0},"again":"001b"}"#;
    let line: Value = serde_json::from_str(&convert(line)[0]).expect("JSON");
    let keys: Vec<_> = line.as_object().expect("an object").keys().collect();
    assert_eq!(keys, ["message", "version", "json", "error"]);
}

#[test]
fn accepts_bom_crlf_and_utf16_input() {
    let expected = convert(&format!("{HEARTBEAT}\n{HEARTBEAT}"));
    assert!(expected[1].ends_with(r#""json":{"errorCode":27},"again":"001b"}"#), "{expected:?}");
    let saved = format!("\u{feff}{HEARTBEAT}\r{HEARTBEAT}\r\n");
    let utf16: Vec<u8> = saved.encode_utf16().flat_map(u16::to_le_bytes).collect();
    for input in [saved.into_bytes(), utf16] {
        assert_eq!(run(&[], input).stdout, (expected.join("\n") + "\n").into_bytes());
    }
}

#[test]
fn reads_indented_objects_and_keeps_large_integers() {
    let record = json!({"brokerId": 1, "brokerEpoch": i64::MAX - 1, "nextProducerId": 0});
    let note = json!([{"text": " a } { "}]);
    let line = json!({"message": "ProducerIdsRecord", "version": 0, "json": record, "note": note});
    let parse = |line: &String| serde_json::from_str::<Value>(line).expect("JSON");
    let expected = parse(&convert(&line.to_string())[0]);
    assert_eq!(expected["hex"], "000000017ffffffffffffffe000000000000000000");

    let shifted = format!("{line:#}").replace("  ", "\t").replace('\n', "\r\n  ");
    let lines = convert(&format!("{line:#}\n\n  {shifted}\n{line}"));
    assert_eq!(lines.iter().map(parse).collect::<Vec<_>>(), [0; 3].map(|_| expected.clone()));
}

#[test]
fn a_malformed_object_does_not_affect_the_next() {
    let good: Value = serde_json::from_str(HEARTBEAT).expect("JSON");
    let expected = convert(HEARTBEAT).remove(0);
    for bad in [
        &b"{"[..],
        b"{\"a\": [",
        b"{\n  \"a\": [",
        b"{\n  \"a\": \"open,\n  \"b\": 1\n}",
        b"{\n  \"a\": \"\xfc\"\n}",
        b"{} {}",
    ] {
        for next in [format!("\n{good}"), format!("\n{good:#}")] {
            let output = String::from_utf8(run(&[], [bad, next.as_bytes()].concat()).stdout);
            let output = output.expect("text");
            let (first, rest) = output.split_once('\n').expect("two lines");
            assert!(first.starts_with("{\"error\":"), "{output}");
            assert_eq!(rest.trim_end(), expected);
        }
    }
}

#[test]
fn responds_to_each_object_before_the_input_ends() {
    let mut command = crate::subcommand("convert");
    let mut program = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().expect("built");
    let mut stdin = program.stdin.take().expect("a pipe");
    let mut lines = BufReader::new(program.stdout.take().expect("a pipe")).lines();
    for (input, key) in
        [(HEARTBEAT, "again"), ("{\"cut\":", "error"), ("{\n  \"a\": 1\n}", "error")]
    {
        writeln!(stdin, "{input}").expect("written");
        assert!(lines.next().expect("a line").expect("text").contains(key));
    }
    drop(stdin);
    assert_eq!(program.wait().expect("it ends").code(), Some(1));
}

#[cfg(target_os = "linux")]
#[test]
fn stdout_write_failure_is_reported_and_exits_nonzero() {
    let vectors = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../tests/data/vectors.jsonl");
    for (arguments, code, name) in [(&[][..], 1, "convert"), (&["--help"], 2, "kafka-wire-tools")] {
        let output = crate::subcommand("convert")
            .args(arguments)
            .stdin(fs::File::open(vectors).expect("the data is in the repository"))
            .stdout(fs::File::create("/dev/full").expect("Linux has it"))
            .output()
            .expect("it ends");
        assert_eq!(output.status.code(), Some(code));
        assert!(
            output.stderr.starts_with(format!("{name}: standard output: ").as_bytes()),
            "{output:?}"
        );
    }
}

/// Control characters survive the round trip, but are escaped in the output.
#[test]
fn output_escapes_control_characters() {
    let hostile = "\u{1b}[2J\u{9b}2J\u{7f}\u{202e}\u{2066}";
    let cluster = serde_json::to_string(hostile).expect("a string");
    let json = format!(r#"{{"clusterId":{cluster},"topics":[],"leaderEndpoints":[]}}"#);
    let line =
        format!(r#"{{"message":"EndQuorumEpochRequest","version":1,"json":{json},{cluster}:1}}"#);
    let out = convert(&line).remove(0);
    assert!(
        !out.contains(|c: char| c.is_control() || c == '\u{202e}' || c == '\u{2066}'),
        "{out:?}"
    );
    let read: Value = serde_json::from_str(&out).expect("JSON");
    assert_eq!(read["json"]["clusterId"], hostile);
    assert_eq!(read[hostile], 1);
    let hex = &read["hex"];
    let back =
        convert(&format!(r#"{{"message":"EndQuorumEpochRequest","version":1,"hex":{hex}}}"#));
    let back: Value = serde_json::from_str(&back[0]).expect("JSON");
    assert_eq!(back["json"]["clusterId"], hostile);

    // Half a surrogate pair is not text; Java would replace it with a question mark.
    let half = r#"{"message":"EndQuorumEpochRequest","version":1,"json":{"clusterId":"\ud800","topics":[]}}"#;
    let error = convert(half).remove(0);
    assert!(error.contains("hex escape"), "{error}");
}
