//! Runs the program as a user does.

use std::env;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use serde_json::Value;

const PING: &str = r#"{
  "apiKey": 1000, "type": "request", "name": "PingRequest",
  "validVersions": "0-1", "flexibleVersions": "1+",
  "fields": [
    { "name": "Payload", "type": "bytes", "versions": "0+" },
    { "name": "Times", "type": "int32", "versions": "1+", "default": "1" }
  ]
}"#;

/// A folder with an old and a new set of schemas.
struct SchemaDirs(PathBuf);

impl SchemaDirs {
    fn new(name: &str) -> Self {
        let dir = Path::new(env!("CARGO_TARGET_TMPDIR")).join("evolution").join(name);
        let _ = fs::remove_dir_all(&dir);
        fs::create_dir_all(dir.join("old")).unwrap();
        fs::create_dir_all(dir.join("new/deeper")).unwrap();
        fs::write(dir.join("old/PingRequest.json"), PING).unwrap();
        fs::write(dir.join("new/deeper/PingRequest.json"), PING).unwrap();
        Self(dir)
    }

    /// Changes the new schema.
    fn replace(&self, from: &str, to: &str) {
        let text = PING.replace(from, to);
        assert_ne!(text, PING);
        fs::write(self.0.join("new/deeper/PingRequest.json"), text).unwrap();
    }

    fn run(&self, arguments: &[&str]) -> (Option<i32>, String, String) {
        let arguments = ["old", "new"].iter().chain(arguments);
        split(program().current_dir(&self.0).args(arguments).output().unwrap())
    }
}

fn program() -> Command {
    crate::subcommand("evolution")
}

fn split(output: Output) -> (Option<i32>, String, String) {
    let text = |bytes| String::from_utf8(bytes).unwrap();
    (output.status.code(), text(output.stdout), text(output.stderr))
}

#[test]
fn exits_with_0_without_breaking_changes() {
    let dirs = SchemaDirs::new("same");
    let summary = "0 broken, 0 accepted, 0 other differences (level wire)\n";
    assert_eq!(dirs.run(&[]), (Some(0), summary.into(), String::new()));
    dirs.replace("\"0-1\"", "\"0-2\"");
    let (code, out, _) = dirs.run(&[]);
    assert_eq!(code, Some(0));
    assert_eq!(
        out,
        "Different:\n    PingRequest, version 2: is new: versions changed from 0-1 to 0-2 [versions-new]\n\
         0 broken, 0 accepted, 1 other differences (level wire)\n"
    );
    let (_, out, _) = dirs.run(&["--quiet"]);
    assert_eq!(out, "0 broken, 0 accepted, 1 other differences (level wire)\n");
}

#[test]
fn breaking_change_exits_with_1_until_accepted() {
    let dirs = SchemaDirs::new("accepted");
    dirs.replace("\"default\": \"1\"", "\"default\": \"2\"");
    let (code, out, err) = dirs.run(&[]);
    assert_eq!((code, err.as_str()), (Some(1), ""));
    assert_eq!(
        out,
        "Broken:\n    PingRequest.Times, versions 0-1: default changed from 1 to 2: when the field is absent, \
         each side uses its own default; breaks both sides [default]\n\
         To accept intended changes, add these lines to the --accepted file:\n    \
         PingRequest.Times default 0-1: the reason\n\
         1 broken, 0 accepted, 0 other differences (level wire)\n"
    );
    let accept = |line: &str| fs::write(dirs.0.join("accepted.txt"), line).unwrap();
    accept("# On purpose.\n\nPingRequest.Times default 0-1: nobody asked twice\n");
    let (code, out, err) = dirs.run(&["--accepted", "accepted.txt"]);
    assert_eq!((code, err.as_str()), (Some(0), ""));
    assert!(out.contains("[default]; accepted: nobody asked twice\n"), "{out}");

    accept("PingRequest.Times default 0-1: nobody\nPingRequest.Payload type 0: gone\n");
    let (code, _, err) = dirs.run(&["--accepted", "accepted.txt"]);
    assert_eq!(code, Some(0));
    assert!(err.contains("`PingRequest.Payload type 0` matches no change"), "{err}");

    for (line, reason) in [
        (
            "PingRequest.Times default 0-1\n",
            "line 1: the reason is missing; write it after a colon",
        ),
        ("\nPingRequest.Times defualt 0-1: x\n", "line 2: unknown rule `defualt`"),
        ("PingRequest.Times: x\n", "line 1: expected `Message.Field rule versions: reason`"),
        ("PingRequest.Times default 1-0: x\n", "line 1: `1-0` is not a version range"),
    ] {
        accept(line);
        let (code, out, err) = dirs.run(&["--accepted", "accepted.txt"]);
        assert_eq!((code, out.as_str()), (Some(2), ""));
        assert!(err.contains(reason), "{err}");
    }
}

#[test]
fn level_flag_decides_whether_a_rename_or_nullability_change_fails() {
    let dirs = SchemaDirs::new("levels");
    dirs.replace("\"Payload\"", "\"Content\"");
    let code = |level: &str| dirs.run(&["--level", level]).0;
    assert_eq!([code("wire"), code("json"), code("source")], [Some(0), Some(1), Some(1)]);
    dirs.replace("\"0-1\"", "\"0-1\", \"commonStructs\": []");
    dirs.replace("\"versions\": \"0+\"", "\"versions\": \"0+\", \"nullableVersions\": \"2+\"");
    assert_eq!([code("wire"), code("json"), code("source")], [Some(0), Some(0), Some(1)]);
}

#[test]
fn json_format_reports_a_violation_with_its_file_and_line() {
    let dirs = SchemaDirs::new("json");
    dirs.replace("\"type\": \"int32\"", "\"type\": \"int64\"");
    let (code, out, _) = dirs.run(&["--format", "json"]);
    let report: Value = serde_json::from_str(&out).unwrap();
    assert_eq!((code, &report["broken"]), (Some(1), &Value::from(1)));
    let file = Path::new("new").join("deeper").join("PingRequest.json");
    let expected = serde_json::json!({
        "message": "PingRequest", "field": "Times", "versions": "1", "rule": "type",
        "breaks": "wire", "affects": "both", "text": "type changed from int32 to int64",
        "accepted": null, "file": file.to_str(), "line": 6,
    });
    assert_eq!(report["violations"], Value::from(vec![expected]));
}

#[test]
fn github_format_annotates_the_changed_line() {
    let dirs = SchemaDirs::new("github");
    dirs.replace("\"type\": \"int32\"", "\"type\": \"int64\"");
    let (_, out, _) = dirs.run(&["--format", "github"]);
    assert_eq!(
        out.replace(std::path::MAIN_SEPARATOR, "/"),
        "::error file=new/deeper/PingRequest.json,line=6,title=type::PingRequest.Times, version 1: \
         type changed from int32 to int64; breaks both sides [type]\n"
    );
}

#[test]
fn compares_against_schemas_in_a_git_commit() {
    let dirs = SchemaDirs::new("commit");
    let git = |arguments: &[&str]| {
        let mut git = Command::new("git");
        git.args(["-c", "user.name=Test", "-c", "user.email=test@example.org"]);
        let output = git.args(arguments).current_dir(&dirs.0).output().unwrap();
        assert!(output.status.success(), "{output:?}");
    };
    fs::create_dir(dirs.0.join("upper")).unwrap();
    fs::write(dirs.0.join("upper/PING.JSON"), PING).unwrap();
    git(&["init", "-q"]);
    git(&["add", "."]);
    git(&["commit", "-qm", "Begin"]);
    git(&["tag", "v1"]);
    let run = |commit: &str, path: &str| {
        let arguments = ["--against", commit, path, "--quiet"];
        split(program().args(arguments).current_dir(&dirs.0).output().unwrap())
    };
    assert_eq!([run("v1", "new").0, run("v1", "upper").0], [Some(0); 2]);
    dirs.replace("\"type\": \"int32\"", "\"type\": \"int64\"");
    for path in ["new", "new/deeper", "new/deeper/PingRequest.json"] {
        let (code, out, err) = run("v1", path);
        assert_eq!(code, Some(1), "{path}: {err}");
        assert!(out.contains("type changed from int32 to int64"), "{out}");
    }
    let (code, _, err) = run("v2", "new");
    assert_eq!(code, Some(2));
    assert!(err.contains("git failed"), "{err}");
    fs::create_dir(dirs.0.join("newer")).unwrap();
    fs::copy(dirs.0.join("old/PingRequest.json"), dirs.0.join("newer/PingRequest.json")).unwrap();
    let (code, _, err) = run("v1", "newer");
    assert_eq!(
        (code, err.as_str()),
        (Some(2), "evolution: newer in v1 contains no .json schema files\n")
    );
}

/// Slow, because cargo builds the real library.
#[test]
#[ignore = "cargo builds a crate and what it depends on; CI runs it"]
fn a_crate_can_be_the_new_side_of_a_schema_comparison() {
    let dirs = SchemaDirs::new("of_crate");
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(3).unwrap();
    let dir = dirs.0.join("ping");
    fs::create_dir_all(dir.join("src")).unwrap();
    let manifest = format!(
        "[package]\nname = \"ping-pong\"\nedition = \"2024\"\n\n[workspace]\n\n[dependencies]\n\
         kafka-wire = {{ path = {:?}, default-features = false, features = [\"std\"] }}\n",
        root.join("kafka-wire")
    );
    fs::write(dir.join("Cargo.toml"), manifest).unwrap();
    fs::copy(root.join("Cargo.lock"), dir.join("Cargo.lock")).unwrap();
    let code = r#"
        use kafka_wire::{KafkaMessage, MessageSchema};

        #[derive(Debug, KafkaMessage)]
        #[kafka(request, api_key = 1000, versions = "0-1", flexible = "1+", response = PingResponse)]
        pub struct PingRequest {
            pub payload: Vec<u8>,
            #[kafka(versions = "1+", default = 1)]
            pub times: i64,
        }

        #[derive(Debug, KafkaMessage)]
        #[kafka(response, api_key = 1000, versions = "0-1", flexible = "1+")]
        pub struct PingResponse {}

        pub const SCHEMAS: [&MessageSchema; 2] = [PingRequest::SCHEMA, PingResponse::SCHEMA];
    "#;
    fs::write(dir.join("src/lib.rs"), code).unwrap();
    let run = |schemas: &str| {
        let arguments = ["old", "--quiet", "--crate", "ping", "--schemas", schemas];
        let mut program = program();
        program.args(arguments).current_dir(&dirs.0).env("CARGO_NET_OFFLINE", "true");
        program.env("CARGO_TARGET_DIR", Path::new(env!("CARGO_TARGET_TMPDIR")).join("target"));
        split(program.output().unwrap())
    };
    let (code, out, err) = run("ping_pong::SCHEMAS");
    assert_eq!(code, Some(1), "{err}");
    assert!(
        out.contains("PingRequest.Times, version 1: type changed from int32 to int64"),
        "{out}"
    );
    let (code, _, err) = run("ping_pong::SCHEMA; fn x()");
    assert_eq!(code, Some(2));
    assert!(err.contains("--schemas must be a Rust path such as my_crate::SCHEMAS"), "{err}");
}

#[test]
fn usage_errors_exit_with_2_and_suggest_a_fix() {
    let dirs = SchemaDirs::new("usage");
    for (arguments, text) in [
        (vec![], "<OLD>"),
        (vec!["old"], "<NEW>"),
        (vec!["old", "new", "newer"], "unexpected argument 'newer'"),
        (vec!["old", "new", "--levl", "json"], "'--level'"),
        (vec!["old", "new", "--level", "bytes"], "expected wire, json or source"),
        (vec!["old", "new", "--format", "xml"], "text, json, github"),
        (
            vec!["old", "new", "--only", "PingRequst"],
            "there is no message \"PingRequst\"; similar names: PingRequest",
        ),
        (vec!["--against", "v1"], "<OLD>"),
        (vec!["--against", "v1", "old", "new"], "cannot be used with"),
        (vec!["old", "--crate", "x"], "--schemas <PATH>"),
        (vec!["old", "new", "--schemas", "x"], "--schemas <PATH>"),
        (vec!["old", "none"], &format!("none: {}", fs::metadata(dirs.0.join("none")).unwrap_err())),
    ] {
        let output = program().args(&arguments).current_dir(&dirs.0).output().unwrap();
        let (code, out, err) = split(output);
        assert_eq!((code, out.as_str()), (Some(2), ""), "{arguments:?}");
        assert!(err.contains(text), "{arguments:?}: {err}");
    }
    let (code, out, _) = split(program().arg("--help").output().unwrap());
    assert_eq!(code, Some(0));
    assert!(out.lines().all(|line| line.len() <= 100), "{out}");
}

#[test]
fn a_malformed_schema_is_reported_by_file_and_line() {
    let dirs = SchemaDirs::new("broken");
    dirs.replace("\"int32\"", "\"int33\"");
    let (code, out, err) = dirs.run(&[]);
    assert_eq!((code, out.as_str()), (Some(2), ""));
    assert!(
        err.replace(std::path::MAIN_SEPARATOR, "/")
            .contains("new/deeper/PingRequest.json:6: PingRequest.Times: unknown type \"int33\""),
        "{err}"
    );
}

#[test]
fn accepts_bom_crlf_and_utf16_files() {
    let dirs = SchemaDirs::new("windows");
    let save = |name: &str, text: &str| {
        let text = format!("\u{feff}// Ours.\r{}", text.replace('\n', "\r\n"));
        let bytes: Vec<u8> = text.encode_utf16().flat_map(u16::to_le_bytes).collect();
        fs::write(dirs.0.join(name), bytes).unwrap();
    };
    fs::remove_file(dirs.0.join("new/deeper/PingRequest.json")).unwrap();
    save("new/PING.JSON", &PING.replace("int32", "string"));
    let (code, out, _) = dirs.run(&["--format", "github"]);
    assert_eq!(code, Some(1));
    assert!(out.starts_with("::error file=new/PING.JSON,line=7,title=type::"), "{out}");
    fs::write(dirs.0.join("accepted"), "\u{feff}# Ours.\rPingRequest.Times type 1: a\r").unwrap();
    assert_eq!(dirs.run(&["--accepted", "accepted"]).0, Some(0));
}

#[test]
fn text_json_and_github_output_contain_no_control_characters() {
    let dirs = SchemaDirs::new("controls");
    dirs.replace("int32", "int64");
    fs::rename(dirs.0.join("new/deeper"), dirs.0.join("new/\u{202e}")).unwrap();
    let accepted = "PingRequest.Times type 1: \x1b[2J\u{9b}\nGone\u{2066} type 1: a";
    fs::write(dirs.0.join("accepted"), accepted).unwrap();
    for format in ["text", "json", "github"] {
        let (_, out, err) = dirs.run(&["--accepted", "accepted", "--format", format]);
        let is_plain = |c: char| c == '\n' || c == ' ' || c.is_ascii_graphic();
        assert!(out.chars().chain(err.chars()).all(is_plain), "{out:?}{err:?}");
        if format == "json" {
            let report: Value = serde_json::from_str(&out).unwrap();
            assert_eq!(report["violations"][0]["accepted"], "\x1b[2J\u{9b}");
        }
    }
}

#[cfg(target_os = "linux")]
#[test]
fn stdout_write_failure_is_an_error_but_closed_pipe_is_not() {
    let dirs = SchemaDirs::new("full");
    let run = |stdout: std::process::Stdio| {
        split(program().current_dir(&dirs.0).args(["old", "new"]).stdout(stdout).output().unwrap())
    };
    let (code, _, err) = run(fs::File::create("/dev/full").unwrap().into());
    assert!(code == Some(2) && err.starts_with("evolution: standard output: "), "{err}");
    let (_, writer) = std::io::pipe().unwrap();
    assert_eq!(run(writer.into()), (Some(0), String::new(), String::new()));
}

#[cfg(unix)]
#[test]
fn directory_with_a_symlink_loop_is_read_once() {
    let dirs = SchemaDirs::new("links");
    for name in ["old/a", "old/b"] {
        std::os::unix::fs::symlink(".", dirs.0.join(name)).unwrap();
    }
    assert_eq!(dirs.run(&[]).1, "0 broken, 0 accepted, 0 other differences (level wire)\n");
}

#[test]
fn rejects_an_oversized_schema_file() {
    let dirs = SchemaDirs::new("large");
    fs::File::create(dirs.0.join("new/Large.json")).unwrap().set_len((16 << 20) + 1).unwrap();
    let (code, _, err) = dirs.run(&[]);
    assert!(code == Some(2) && err.contains("Large.json: schema file is too large"), "{err}");
}

#[test]
fn adding_a_field_with_a_high_tag_is_not_a_breaking_change() {
    let dirs = SchemaDirs::new("private_tag");
    let tagged = r#"{ "name": "Tier", "type": "int8", "taggedVersions": "1+", "tag": 10000 },"#;
    dirs.replace("\"fields\": [", &format!("\"fields\": [{tagged}"));
    let (code, out, _) = dirs.run(&[]);
    assert!(code == Some(0) && out.contains("Tier, versions 1+: is new and tagged"), "{out}");
}
