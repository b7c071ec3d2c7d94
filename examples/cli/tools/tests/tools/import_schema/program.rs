//! Runs the program as a user does.
#![allow(clippy::unwrap_used, reason = "what is missing fails the test")]

use std::fs;

use crate::import_schema::support::project::root;
use crate::import_schema::support::test_dir::{DISK, DISK_IN_RUST, TestDir, VOTE, run, stdout};

#[test]
fn checked_in_messages_match_an_import_of_kafkas_schemas() {
    let errors = root().join("tests/data/errors.jsonl");
    let output = run(&[
        &root().join("tests/data/schemas"),
        "--out".as_ref(),
        &root().join("kafka-wire/src/messages"),
        "--errors".as_ref(),
        &errors,
        "--no-about".as_ref(),
        "--check".as_ref(),
    ]);
    assert_eq!(stdout(&output), "");
    assert!(output.status.success(), "{output:?}");
}

#[test]
fn importing_a_custom_schema_writes_its_module_and_mod_rs() {
    let dir = TestDir::new("own");
    dir.write("schemas/DiskReport.json", DISK);
    assert!(dir.import(&[]).status.success());
    assert_eq!(dir.read("rust/disk_report.rs"), DISK_IN_RUST);
    assert_eq!(
        dir.read("rust/mod.rs"),
        "//! Messages, imported from their schemas.\n\npub mod disk_report;\n\n\
         pub use disk_report::DiskReport;\n"
    );
}

#[test]
fn only_flag_adds_modules_and_keeps_existing_ones() {
    let dir = TestDir::new("only");
    for name in ["DiskReport", "OtherReport", "ThirdReport"] {
        dir.write(&format!("schemas/{name}.json"), &DISK.replace("DiskReport", name));
    }
    dir.write("schemas/VoteRequest.json", VOTE);
    dir.write(
        "schemas/VoteResponse.json",
        &VOTE.replace("\"request\"", "\"response\"").replace("Request", "Response"),
    );
    assert!(dir.import(&["--only", "diskreport, OtherReport"]).status.success());
    let disk_report = format!("{}// Mine.\n", dir.read("rust/disk_report.rs"));
    dir.write("rust/disk_report.rs", &disk_report);

    // `--only` with a request also imports its response.
    assert!(dir.import(&["--only", "VoteRequest"]).status.success());
    assert_eq!(dir.read("rust/disk_report.rs"), disk_report);
    assert!(dir.read("rust/vote.rs").contains("pub struct VoteResponse"));
    assert_eq!(
        dir.read("rust/mod.rs"),
        "//! Messages, imported from their schemas.\n\n\
         pub mod disk_report;\npub mod other_report;\npub mod vote;\n\n\
         pub use disk_report::DiskReport;\npub use other_report::OtherReport;\n\
         pub use vote::{VoteRequest, VoteResponse};\n"
    );
    assert!(!dir.path.join("rust/third_report.rs").exists());
    assert!(dir.import(&["--only", "Vote", "--check"]).status.success());
}

#[test]
fn check_fails_on_a_generated_file_without_a_schema() {
    let dir = TestDir::new("left_over");
    dir.write("schemas/DiskReport.json", DISK);
    assert!(dir.import(&[]).status.success());
    dir.write("rust/old_report.rs", &DISK_IN_RUST.replace("DiskReport", "OldReport"));
    dir.write("rust/helpers.rs", "//! Somebody's own.\n");
    let output = dir.import(&["--check"]);
    assert_eq!(output.status.code(), Some(1));
    let path = dir.path.join("rust").join("old_report.rs");
    assert_eq!(stdout(&output), format!("{}: this file has no matching schema\n", path.display()));
}

/// The importer writes the list of modules from one folder of schemas, so it would drop the module
/// of any other file.
#[test]
fn partial_import_reports_generated_files_without_a_schema() {
    let dir = TestDir::new("other_schemas");
    dir.write("schemas/DiskReport.json", DISK);
    assert!(dir.import(&[]).status.success());
    fs::remove_file(dir.path.join("schemas/DiskReport.json")).unwrap();
    dir.write("schemas/OtherReport.json", &DISK.replace("DiskReport", "OtherReport"));
    assert_eq!(
        stdout(&dir.import(&["--only", "OtherReport"])),
        format!(
            "{}: this file has no matching schema; remove it\n\
             2 of 2 files written; the others are unchanged\n",
            dir.path.join("rust").join("disk_report.rs").display()
        )
    );
}

#[test]
fn pairs_requests_and_responses_when_apis_share_a_file() {
    let dir = TestDir::new("several");
    for (name, key) in [("Super", "1"), ("SuperMessage", "2")] {
        for (kind, suffix) in [("request", "Request"), ("response", "Response")] {
            let schema = VOTE
                .replace("\"request\", \"apiKey\": 5", &format!("\"{kind}\", \"apiKey\": {key}"))
                .replace("VoteRequest", &format!("{name}{suffix}"));
            dir.write(&format!("schemas/{name}{suffix}.json"), &schema);
        }
    }
    assert!(dir.import(&[]).status.success());
    let text = dir.read("rust/super_message.rs");
    for line in ["response = SuperResponse)]\n", "response = SuperMessageResponse)]\n"] {
        assert!(text.contains(line), "{line}{text}");
    }
}

#[test]
fn schema_errors_are_reported_and_nothing_is_written() {
    let dir = TestDir::new("refused");
    dir.write("schemas/a/DiskReport.json", DISK);
    let wrong = DISK
        .replace("DiskReport", "OtherReport")
        .replace("\"-1\"", "\"0x80000000\"")
        .replace("\"ISR\", \"type\": \"[]int32\"", "\"ISR\", \"type\": \"[]int128\"");
    dir.write("schemas/b/OtherReport.json", &wrong);
    dir.write("schemas/b/Broken.json", "{\n  \"type\": data\n}\n");
    let output = dir.import(&[]);
    assert_eq!(output.status.code(), Some(1));
    let b = dir.path.join("schemas").join("b");
    let expected = [
        format!("{}:2: invalid JSON: Unexpected word", b.join("Broken.json").display()),
        format!(
            "{}:5: OtherReport.BrokerId: 2147483648 does not fit an int32; write a number from \
             -2147483648 to 2147483647, or choose another type",
            b.join("OtherReport.json").display()
        ),
        format!(
            "{}:11: OtherReport.Type.ISR: unknown type \"[]int128\"; struct names start with a capital letter",
            b.join("OtherReport.json").display()
        ),
        String::from("import-schema: errors: 3; nothing written\n"),
    ];
    assert_eq!(String::from_utf8(output.stderr).unwrap(), expected.join("\n"));
    assert!(!dir.path.join("rust").exists());
}

#[test]
fn invalid_arguments_or_input_paths_exit_with_2() {
    let dir = TestDir::new("usage");
    dir.write("schemas/DiskReport.json", DISK);
    dir.write("empty/README", "");
    dir.write("errors.jsonl", "");
    dir.write("latin1/Report.json", "");
    fs::write(dir.path.join("latin1/Report.json"), b"{\"name\": \"M\xfcll\"}").unwrap();
    let (schemas, rust) = (dir.path.join("schemas"), dir.path.join("rust"));
    let errors = dir.path.join("errors.jsonl");
    for arguments in [
        &[][..],
        &[schemas.as_path()],
        &["--out".as_ref(), rust.as_path()],
        &[&schemas, &schemas, "--out".as_ref(), &rust],
        &[&schemas, "--out".as_ref(), &rust, "--chek".as_ref()],
        &[&schemas, "--out".as_ref(), &rust, "--only".as_ref(), "DiskReport,Fetch".as_ref()],
        &[&schemas, "--out".as_ref(), &rust, "--only".as_ref(), "".as_ref()],
        &[&schemas, "--out".as_ref(), &rust, "--only".as_ref()],
        &[&schemas, "--out".as_ref(), &rust, "--crate".as_ref(), "a;b".as_ref()],
        &[&schemas, "--out".as_ref(), &rust, "--errors".as_ref(), &errors],
        &[&schemas, "--out".as_ref(), &dir.path.join("errors.jsonl")],
        &[&dir.path.join("empty"), "--out".as_ref(), &rust],
        &[&dir.path.join("missing"), "--out".as_ref(), &rust],
        &[&dir.path.join("latin1"), "--out".as_ref(), &rust],
    ] {
        let output = run(arguments);
        assert_eq!(output.status.code(), Some(2), "{arguments:?}: {output:?}");
        let stderr = String::from_utf8(output.stderr).unwrap();
        assert!(stderr.starts_with("import-schema: ") || stderr.starts_with("error: "), "{stderr}");
    }
    let output = run(&[&dir.path.join("latin1"), "--out".as_ref(), &rust]);
    let file = dir.path.join("latin1").join("Report.json");
    assert_eq!(
        String::from_utf8(output.stderr).unwrap(),
        format!("import-schema: {}: line 1 is not valid UTF-8; save it as UTF-8\n", file.display())
    );
    assert!(!rust.exists());
    assert!(stdout(&run(&["--help".as_ref()])).contains("\nExamples:\n"));
}
