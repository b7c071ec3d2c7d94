//! An import keeps doc comments that a user wrote.
#![allow(clippy::unwrap_used, reason = "what is missing fails the test")]

use crate::import_schema::support::test_dir::{DISK, DISK_IN_RUST, TestDir, VOTE, stdout};

#[test]
fn reimport_keeps_doc_comments_and_check_prints_a_diff() {
    let dir = TestDir::new("docs");
    dir.write("schemas/DiskReport.json", DISK);
    assert!(dir.import(&[]).status.success());
    let documented = DISK_IN_RUST
        .replace("//! DiskReport.", "//! What disks hold.\n//!\n//! Sent each hour.")
        .replace("#[derive(", "/// A struct.\n#[derive(")
        .replace("    #[kafka(map_key)]", "    /// Where it is.\n    #[kafka(map_key)]")
        .replace("    pub r#type", "    /// By path.\n    pub r#type");
    dir.write("rust/disk_report.rs", &documented);
    let index = dir.read("rust/mod.rs").replace("pub mod", "/// By day.\npub mod");
    dir.write("rust/mod.rs", &index);
    let output = dir.import(&["--check"]);
    assert_eq!((output.status.code(), stdout(&output).as_str()), (Some(0), ""));

    dir.write("schemas/DiskReport.json", &DISK.replace("\"0-2\"", "\"0-3\""));
    let output = dir.import(&["--check"]);
    assert_eq!(output.status.code(), Some(1));
    let shown = stdout(&output);
    assert!(shown.contains("-#[kafka(data, versions = \"0-2\", flexible = \"2+\")]\n"), "{shown}");
    assert!(shown.contains("+#[kafka(data, versions = \"0-3\", flexible = \"2+\")]\n"), "{shown}");
    assert_eq!(dir.read("rust/disk_report.rs"), documented);

    let output = dir.import(&[]);
    assert_eq!(stdout(&output), "1 of 2 files written; the others are unchanged\n");
    assert_eq!(dir.read("rust/disk_report.rs"), documented.replace("0-2", "0-3"));
}

#[test]
fn doc_comments_follow_a_struct_renamed_by_a_name_collision() {
    let response = VOTE.replace("\"request\"", "\"response\"").replace("Request", "Response");
    let without = response.replace("\"[]TopicData\"", "\"[]Answer\"");
    let dir = TestDir::new("docs_renamed");
    dir.write("schemas/VoteRequest.json", VOTE);
    dir.write("schemas/VoteResponse.json", &without);
    assert!(dir.import(&["--crate", "crate::wire"]).status.success());
    let documented = dir
        .read("rust/vote.rs")
        .replace("pub struct TopicData {\n", "pub struct TopicData {\n    /// Asked for.\n")
        .replace("pub struct VoteResponse {\n", "pub struct VoteResponse {\n    /// Told.\n");
    dir.write("rust/vote.rs", &documented);

    dir.write("schemas/VoteResponse.json", &response);
    let output = dir.import(&["--crate", "crate::wire"]);
    assert_eq!(stdout(&output), "1 of 2 files written; the others are unchanged\n");
    let text = dir.read("rust/vote.rs");
    for of in [
        "pub struct VoteResponse {\n    /// Told.\n    pub topics",
        "pub struct RequestTopicData {\n    /// Asked for.\n    pub name",
        "pub struct ResponseTopicData {\n    pub name",
    ] {
        assert!(text.contains(of), "{of}\n{text}");
    }

    dir.write("schemas/VoteResponse.json", &without);
    assert!(dir.import(&["--crate", "crate::wire"]).status.success());
    assert_eq!(dir.read("rust/vote.rs"), documented);
}

#[test]
fn keeps_doc_comments_on_items_with_keyword_or_long_names() {
    let long = "S".repeat(90);
    let schema = DISK
        .replace("\"BrokerId\"", "\"Crate\"")
        .replace("\"Rack\"", "\"Self\"")
        .replace("[]Disk", &format!("[]{long}"));
    let dir = TestDir::new("docs_names");
    dir.write("schemas/A.json", &schema);
    // The request has a struct of the same name, so both structs get other names in Rust.
    let other = schema.replace(
        "\"data\", \"name\": \"DiskReport\"",
        "\"request\", \"apiKey\": 1, \"name\": \"DiskReportRequest\"",
    );
    dir.write("schemas/B.json", &other);
    dir.write(
        "schemas/C.json",
        &other.replace("request", "response").replace("Request", "Response"),
    );
    assert!(dir.import(&[]).status.success());
    let text = dir.read("rust/disk_report.rs");
    assert!(text.contains(&format!("#[kafka(\n    name = \"{long}\"\n)]\n")), "{text}");
    let mut documented = String::new();
    for (i, line) in text.lines().enumerate() {
        if line.trim_start().starts_with("pub ") {
            let indent = line.len() - line.trim_start().len();
            documented.push_str(&format!("{}/// Line {i}.\n", " ".repeat(indent)));
        }
        documented.push_str(&format!("{line}\n"));
    }
    dir.write("rust/disk_report.rs", &documented);
    let docs = |text: &str| text.matches("/// Line").count();
    assert!(docs(&documented) > 20 && documented.contains("pub crate_"), "{documented}");
    assert!(dir.import(&[]).status.success());
    let again = dir.read("rust/disk_report.rs");
    assert_eq!(docs(&again), docs(&documented), "{again}");
    assert_eq!(stdout(&dir.import(&["--check"])), "");
}

#[test]
fn reimport_reports_dropped_doc_comments_of_a_renamed_field() {
    let dir = TestDir::new("docs_lost");
    dir.write("schemas/DiskReport.json", DISK);
    assert!(dir.import(&[]).status.success());
    let documented = DISK_IN_RUST.replace(
        "    #[kafka(map_key)]",
        "    /// Where it is,\n    /// or was.\n    #[kafka(map_key)]",
    );
    dir.write("rust/disk_report.rs", &documented);
    dir.write("schemas/DiskReport.json", &DISK.replace("\"Path\"", "\"Place\""));
    let expected = format!(
        "{}: dropped the docs of a removed or renamed item: DiskReport.Disk.path: Where it is, or was.\n\
         1 of 2 files written; the others are unchanged\n",
        dir.path.join("rust").join("disk_report.rs").display()
    );
    assert_eq!(stdout(&dir.import(&[])), expected);
}
