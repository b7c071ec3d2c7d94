//! The next import removes the temporary files of an import that was killed.
#![cfg(unix)]
#![allow(clippy::unwrap_used, reason = "what is missing fails the test")]

use std::fs;
use std::process::Command;
use std::thread::sleep;
use std::time::Duration;

use crate::import_schema::support::test_dir::{DISK, TestDir};

#[test]
fn an_import_with_nothing_to_write_removes_the_leftovers_of_a_killed_one() {
    let dir = TestDir::new("interrupted");
    dir.write("schemas/DiskReport.json", DISK);
    assert!(dir.import(&[]).status.success());
    dir.write("rust/.tmpNOTOURS", "");
    let rust = dir.path.join("rust");
    let listing = || {
        let mut names: Vec<_> = fs::read_dir(&rust).unwrap().map(|it| it.unwrap().path()).collect();
        names.sort();
        names
    };
    let before = listing();

    // The import stages `disk_report.rs`, and then waits for a reader of the pipe.
    dir.write("schemas/DiskReport.json", &DISK.replace("Rack", "Zone"));
    dir.write("schemas/Later.json", &DISK.replace("DiskReport", "Later"));
    let pipe = rust.join("later.rs");
    assert!(Command::new("mkfifo").arg(&pipe).status().unwrap().success());
    let mut import = crate::subcommand("import-schema");
    import.current_dir(&dir.path).args(["schemas", "--out", "rust", "--force"]);
    let mut import = import.spawn().unwrap();
    // It first reads the old content.
    fs::write(&pipe, "").unwrap();
    while listing().len() < before.len() + 2 {
        assert_eq!(import.try_wait().unwrap(), None);
        sleep(Duration::from_millis(5));
    }
    import.kill().unwrap();
    import.wait().unwrap();

    fs::remove_file(pipe).unwrap();
    fs::remove_file(dir.path.join("schemas/Later.json")).unwrap();
    dir.write("schemas/DiskReport.json", DISK);
    assert_ne!(listing(), before);
    assert!(dir.import(&[]).stdout.starts_with(b"0 of 2 files written"));
    assert_eq!(listing(), before);
}
