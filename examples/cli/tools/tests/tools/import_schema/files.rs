//! An import changes only generated files, and changes either all of them or none.
#![allow(clippy::unwrap_used, reason = "what is missing fails the test")]

use std::fs;

use crate::import_schema::support::test_dir::{DISK, DISK_IN_RUST, TestDir, stdout};

fn imported(name: &str) -> TestDir {
    let dir = TestDir::new(name);
    dir.write("schemas/DiskReport.json", DISK);
    assert!(dir.import(&[]).status.success());
    dir
}

fn names(dir: &TestDir) -> Vec<String> {
    let entries = fs::read_dir(dir.path.join("rust")).unwrap();
    let mut names: Vec<_> =
        entries.map(|it| it.unwrap().file_name().into_string().unwrap()).collect();
    names.retain(|name| name != "import-schema.sum");
    names.sort();
    names
}

#[test]
fn hand_written_file_blocks_the_import_without_force() {
    let with_code = format!("{DISK_IN_RUST}\nimpl DiskReport {{}}\n");
    let by_hand = DISK_IN_RUST.replace("//! DiskReport.", "//! Mine.");
    for (name, mine) in [
        ("mod.rs", "pub fn precious() {}\n"),
        ("mod.rs", "//! Mine.\n"),
        ("mod.rs", "//! Mine.\n\npub mod helpers;\n"),
        ("mod.rs", "//! Mine.\n\npub mod helpers;\n\npub use helpers::Helper;\n"),
        ("disk_report.rs", &with_code),
        ("disk_report.rs", &by_hand),
    ] {
        let dir = TestDir::new("foreign");
        dir.write("schemas/DiskReport.json", &DISK.replace("0-2", "0-3"));
        dir.write("rust/helpers.rs", "pub struct Helper;\n");
        let path = format!("rust/{name}");
        dir.write(&path, mine);
        let output = dir.import(&[]);
        assert_eq!(output.status.code(), Some(2), "{mine}");
        assert!(String::from_utf8(output.stderr).unwrap().contains("--force"));
        assert_eq!((dir.read(&path).as_str(), names(&dir).len()), (mine, 2));
        assert!(dir.import(&["--force"]).status.success());
        assert!(dir.import(&["--check"]).status.success());
    }
}

#[test]
fn regenerates_a_reformatted_file_and_keeps_its_edited_docs() {
    let dir = imported("reformatted");
    let reformatted = DISK_IN_RUST
        .replace("//! DiskReport.", "//! Mine.")
        .replace("Who reports.", "My note.")
        .replace("(data, versions", "(\n    data,\n    versions")
        .replace("{KafkaMessage, ", "{\n    KafkaMessage, ")
        .replace('\n', "\r\n");
    dir.write("rust/disk_report.rs", &reformatted);
    assert!(dir.import(&[]).status.success());
    let expected = DISK_IN_RUST.replace("//! DiskReport.", "//! Mine.");
    assert_eq!(dir.read("rust/disk_report.rs"), expected.replace("Who reports.", "My note."));
}

#[test]
fn prune_removes_only_what_the_importer_wrote() {
    let dir = imported("prune");
    dir.write("rust/disk_report.rs", &DISK_IN_RUST.replace("//! DiskReport.", "//! Disks."));
    fs::remove_file(dir.path.join("schemas/DiskReport.json")).unwrap();
    dir.write("schemas/Other.JSON", &DISK.replace("DiskReport", "Other"));
    let unlisted = |name: &str| DISK_IN_RUST.replace("DiskReport", name);
    dir.write("rust/old.rs", &unlisted("Old"));
    dir.write("rust/copy.rs", DISK_IN_RUST);
    dir.write("rust/mine.rs", &unlisted("Mine").replace("//! Mine.", "//! By hand."));
    let output = dir.import(&["--prune"]);
    assert!(
        stdout(&output).contains("mine.rs: this file has no matching schema; kept"),
        "{output:?}"
    );
    assert_eq!(names(&dir), ["copy.rs", "mine.rs", "mod.rs", "other.rs"]);
    assert!(dir.import(&["--prune", "--force"]).status.success());
    assert_eq!(names(&dir), ["mod.rs", "other.rs"]);
}

#[cfg(target_os = "linux")]
#[test]
fn a_failed_write_changes_no_file_and_is_reported() {
    let dir = imported("failed");
    // The first file fits the limit on the size of files, and the second does not.
    dir.write(
        "schemas/A.json",
        &super::support::schema::message("A", serde_json::json!([])).to_string(),
    );
    dir.write(
        "schemas/DiskReport.json",
        &DISK.replace("\"Rack\"", &format!("\"R{}\"", "a".repeat(2000))),
    );
    let shell = |script: &str| {
        let mut shell = std::process::Command::new("sh");
        shell.args(["-c", script, crate::PROGRAM]).current_dir(&dir.path);
        let output = shell.output().unwrap();
        assert_eq!(output.status.code(), Some(2), "{output:?}");
        String::from_utf8(output.stderr).unwrap()
    };
    let stderr = shell("trap '' XFSZ; ulimit -f 1; \"$0\" import-schema schemas --out rust");
    assert!(stderr.starts_with("import-schema: rust/disk_report.rs: "), "{stderr}");
    assert_eq!(names(&dir), ["disk_report.rs", "mod.rs"]);
    assert_eq!(dir.read("rust/disk_report.rs"), DISK_IN_RUST);
    let stderr = shell("\"$0\" import-schema schemas --out rust --check >/dev/full");
    assert!(stderr.starts_with("import-schema: standard output: "), "{stderr}");
}

#[test]
fn a_schema_in_utf16_gives_the_same_rust() {
    let dir = imported("utf16");
    let saved = format!("\u{feff}{}", DISK.replace('\n', "\r"));
    let bytes: Vec<u8> = saved.encode_utf16().flat_map(u16::to_le_bytes).collect();
    fs::write(dir.path.join("schemas/DiskReport.json"), bytes).unwrap();
    let output = dir.import(&["--check"]);
    assert!(output.status.success(), "{output:?}");
}
