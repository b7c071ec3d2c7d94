//! An import changes only generated files, and changes either all of them or none.
#![allow(clippy::unwrap_used, reason = "what is missing fails the test")]

use std::fs;

use crate::support::test_dir::{DISK, DISK_IN_RUST, TestDir, stdout};

fn imported(name: &str) -> TestDir {
    let folder = TestDir::new(name);
    folder.write("schemas/DiskReport.json", DISK);
    assert!(folder.import(&[]).status.success());
    folder
}

fn names(folder: &TestDir) -> Vec<String> {
    let entries = fs::read_dir(folder.path.join("rust")).unwrap();
    let mut names: Vec<_> =
        entries.map(|it| it.unwrap().file_name().into_string().unwrap()).collect();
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
        let folder = TestDir::new("foreign");
        folder.write("schemas/DiskReport.json", &DISK.replace("0-2", "0-3"));
        folder.write("rust/helpers.rs", "pub struct Helper;\n");
        let path = format!("rust/{name}");
        folder.write(&path, mine);
        let output = folder.import(&[]);
        assert_eq!(output.status.code(), Some(2), "{mine}");
        assert!(String::from_utf8(output.stderr).unwrap().contains("--force"));
        assert_eq!((folder.read(&path).as_str(), names(&folder).len()), (mine, 2));
        assert!(folder.import(&["--force"]).status.success());
        assert!(folder.import(&["--check"]).status.success());
    }
}

#[test]
fn regenerates_a_reformatted_file_and_keeps_its_edited_docs() {
    let folder = imported("reformatted");
    let reformatted = DISK_IN_RUST
        .replace("//! DiskReport.", "//! Mine.")
        .replace("Who reports.", "My note.")
        .replace("(data, versions", "(\n    data,\n    versions")
        .replace("{KafkaMessage, ", "{\n    KafkaMessage, ")
        .replace('\n', "\r\n");
    folder.write("rust/disk_report.rs", &reformatted);
    assert!(folder.import(&[]).status.success());
    let expected = DISK_IN_RUST.replace("//! DiskReport.", "//! Mine.");
    assert_eq!(folder.read("rust/disk_report.rs"), expected.replace("Who reports.", "My note."));
}

#[test]
fn prune_removes_only_what_the_importer_wrote() {
    let folder = imported("prune");
    folder.write("rust/disk_report.rs", &DISK_IN_RUST.replace("//! DiskReport.", "//! Disks."));
    fs::remove_file(folder.path.join("schemas/DiskReport.json")).unwrap();
    folder.write("schemas/Other.JSON", &DISK.replace("DiskReport", "Other"));
    let unlisted = |name: &str| DISK_IN_RUST.replace("DiskReport", name);
    folder.write("rust/old.rs", &unlisted("Old"));
    folder.write("rust/copy.rs", DISK_IN_RUST);
    folder.write("rust/mine.rs", &unlisted("Mine").replace("//! Mine.", "//! By hand."));
    let output = folder.import(&["--prune"]);
    assert!(
        stdout(&output).contains("mine.rs: this file has no matching schema; kept"),
        "{output:?}"
    );
    assert_eq!(names(&folder), ["copy.rs", "mine.rs", "mod.rs", "other.rs"]);
    assert!(folder.import(&["--prune", "--force"]).status.success());
    assert_eq!(names(&folder), ["mod.rs", "other.rs"]);
}

#[cfg(target_os = "linux")]
#[test]
fn a_failed_write_changes_no_file_and_is_reported() {
    let folder = imported("failed");
    // The first file fits the limit on the size of files, and the second does not.
    folder.write(
        "schemas/A.json",
        &crate::support::schema::message("A", serde_json::json!([])).to_string(),
    );
    folder.write(
        "schemas/DiskReport.json",
        &DISK.replace("\"Rack\"", &format!("\"R{}\"", "a".repeat(2000))),
    );
    let shell = |script: &str| {
        let mut shell = std::process::Command::new("sh");
        shell.args(["-c", script, env!("CARGO_BIN_EXE_import_schema")]).current_dir(&folder.path);
        let output = shell.output().unwrap();
        assert_eq!(output.status.code(), Some(2), "{output:?}");
        String::from_utf8(output.stderr).unwrap()
    };
    let said = shell("trap '' XFSZ; ulimit -f 1; \"$0\" schemas --out rust");
    assert!(said.starts_with("import_schema: rust/disk_report.rs: "), "{said}");
    assert_eq!(names(&folder), ["disk_report.rs", "mod.rs"]);
    assert_eq!(folder.read("rust/disk_report.rs"), DISK_IN_RUST);
    let said = shell("\"$0\" schemas --out rust --check >/dev/full");
    assert!(said.starts_with("import_schema: standard output: "), "{said}");
}

#[test]
fn a_schema_in_utf16_gives_the_same_rust() {
    let folder = imported("utf16");
    let saved = format!("\u{feff}{}", DISK.replace('\n', "\r"));
    let bytes: Vec<u8> = saved.encode_utf16().flat_map(u16::to_le_bytes).collect();
    fs::write(folder.path.join("schemas/DiskReport.json"), bytes).unwrap();
    let output = folder.import(&["--check"]);
    assert!(output.status.success(), "{output:?}");
}
