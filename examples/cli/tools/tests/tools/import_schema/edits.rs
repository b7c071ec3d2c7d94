//! An import never overwrites edited code, and still updates unedited files.
#![allow(clippy::unwrap_used, reason = "what is missing fails the test")]

use std::fs;

use crate::import_schema::support::test_dir::{DISK, DISK_IN_RUST, TestDir};

const FILE: &str = "rust/disk_report.rs";
const FIELD: &str = "    pub broker_id: i32,\n";

/// Release 0.1.15 wrote the same Rust, but no checksums.
fn imported(name: &str, has_checksums: bool) -> TestDir {
    let dir = TestDir::new(name);
    dir.write("schemas/DiskReport.json", DISK);
    assert!(dir.import(&[]).status.success());
    if !has_checksums {
        fs::remove_file(dir.path.join("rust/import-schema.sum")).unwrap();
    }
    dir
}

#[track_caller]
fn assert_edit_survives(dir: &TestDir, file: &str, old: &str, new: &str) {
    let edited = dir.read(file).replacen(old, new, 1);
    assert_ne!(edited, dir.read(file));
    dir.write(file, &edited);
    let output = dir.import(&[]);
    assert_eq!(output.status.code(), Some(2), "{new}");
    assert!(String::from_utf8(output.stderr).unwrap().contains("--force"));
    assert_eq!(dir.read(file), edited);
    assert!(dir.import(&["--force"]).status.success());
    assert!(dir.import(&["--check"]).status.success());
}

#[test]
fn edits_block_the_import_with_and_without_checksums() {
    let skipped = format!("{FIELD}    #[kafka(skip)]\n    pub at: Option<std::time::Instant>,\n");
    let added = format!("{FIELD}    pub extra: i32,\n");
    for has_checksums in [true, false] {
        for (file, old, new) in [
            (FILE, FIELD, skipped.as_str()),
            (FILE, FIELD, &added),
            (FILE, "broker_id: i32", "broker_id: i64"),
            (FILE, "broker_id", "node"),
            (FILE, "default = -1", "default = 5"),
            (FILE, "map_key", "map_key, ignorable"),
            (FILE, "use kafka_wire", "use std::vec::Vec;\nuse kafka_wire"),
            ("rust/mod.rs", "::DiskReport;", "::{Disk, DiskReport};"),
        ] {
            assert_edit_survives(&imported("edited", has_checksums), file, old, new);
        }
    }
}

#[test]
fn checksums_detect_edits_that_look_like_an_older_schema() {
    for (old, new) in
        [("\"0-2\"", "\"0-1\""), (", ignorable", ""), ("    pub r#type: Vec<Disk>,\n", "")]
    {
        assert_edit_survives(&imported("narrowed", true), FILE, old, new);
    }
}

#[test]
fn an_unedited_file_follows_any_schema_change() {
    let dir = imported("changed", true);
    dir.write(FILE, &DISK_IN_RUST.replace("Who reports.", "My note."));
    dir.write(
        "schemas/DiskReport.json",
        &DISK.replace("Rack", "Zone").replace("[]int32", "[]int64"),
    );
    assert!(dir.import(&[]).status.success());
    assert!(dir.read(FILE).contains("pub zone:") && dir.read(FILE).contains("My note."));
}

#[test]
fn a_file_without_a_checksum_gains_versions_and_fields() {
    let dir = imported("grown", false);
    assert!(dir.import(&["--check"]).status.success());
    let field = r#"{ "name": "Id", "type": "uuid", "versions": "3+" }, { "name": "Rack""#;
    dir.write(
        "schemas/DiskReport.json",
        &DISK.replace("0-2", "0-3").replace(r#"{ "name": "Rack""#, field),
    );
    assert!(dir.import(&[]).status.success());
    assert!(dir.read(FILE).contains("pub id: Uuid,"));
}

#[test]
fn a_file_without_a_checksum_loses_an_ignorable_that_does_not_compile() {
    let dir = imported("ignorable", false);
    let field = r#"{ "name": "Id", "type": "int8", "versions": "3+", "ignorable": true },"#;
    let rack = r#"{ "name": "Rack""#;
    dir.write("schemas/DiskReport.json", &DISK.replace(rack, &format!("{field} {rack}")));
    let with_field = |keys: &str| {
        DISK_IN_RUST.replace(FIELD, &format!("{FIELD}    #[kafka({keys})]\n    pub id: i8,\n"))
    };
    dir.write(FILE, &with_field(r#"versions = "3+", ignorable"#));
    assert!(dir.import(&[]).status.success());
    assert_eq!(dir.read(FILE), with_field(r#"versions = "3+""#));
}

#[test]
fn prune_keeps_an_edited_file() {
    for has_checksums in [true, false] {
        let dir = imported("pruned", has_checksums);
        let edited =
            DISK_IN_RUST.replace(FIELD, &format!("{FIELD}    #[kafka(skip)]\n    pub at: i64,\n"));
        dir.write(FILE, &edited);
        dir.write("schemas/DiskReport.json", &DISK.replace("DiskReport", "Other"));
        assert_eq!(dir.import(&["--prune"]).status.code(), Some(2));
        assert_eq!(dir.read(FILE), edited);
    }
}

/// The checksum file is a stored format.
#[test]
fn checksums_are_stable() {
    let sums = imported("stable", true).read("rust/import-schema.sum");
    assert_eq!(
        sums.lines().skip(1).collect::<Vec<_>>(),
        ["7a242cfa disk_report.rs", "fd357296 mod.rs"]
    );
}
