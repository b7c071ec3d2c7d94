//! Tests overwrite protection, terminal escaping and write errors.

use std::fs;

use crate::explain::{REQUEST, explain, file, objects};

#[test]
fn html_output_needs_force_to_overwrite_an_unrelated_file() {
    let path = file("own.txt", REQUEST.as_bytes());
    let name = path.to_str().expect("UTF-8");
    for arguments in [&[name, "--html", name, "--force"][..], &[REQUEST, "--html", name]] {
        assert_eq!(explain(arguments, b"").code, Some(2));
        assert_eq!(fs::read_to_string(&path).expect("a file"), REQUEST);
    }
    for arguments in [&[REQUEST, "--html", name, "--force"][..], &[REQUEST, "--html", name]] {
        assert_eq!(explain(arguments, b"").code, Some(0));
        assert!(fs::read_to_string(&path).expect("a file").starts_with("<!DOCTYPE html>"));
    }
}

#[test]
#[cfg(target_os = "linux")]
fn stdout_write_failure_exits_with_2() {
    for (arguments, name) in [
        (&[REQUEST][..], "explain"),
        (&[REQUEST, "--json"], "explain"),
        (&[REQUEST, "--guess"], "explain"),
        (&["--help"], "kafka-wire-tools"),
    ] {
        let full = fs::File::create("/dev/full").expect("a device");
        let mut command = crate::subcommand("explain");
        let run = command.args(arguments).stdout(full).output().expect("it runs");
        assert_eq!(run.status.code(), Some(2), "{arguments:?}");
        assert!(run.stderr.starts_with(format!("{name}: standard output: ").as_bytes()), "{run:?}");
    }
}

#[test]
fn control_and_bidi_characters_are_escaped() {
    // The client id has as many bytes as the original.
    let id = "\x1b\u{9b}\u{202e}";
    let frame = REQUEST.replace("636c69656e74", &super::hex(id.as_bytes()));
    let path = file("escaped.html", b"");
    for format in [&[][..], &["--json"], &["--guess"], &["--html", path.to_str().expect("UTF-8")]] {
        let run = explain(&[&[frame.as_str()], format].concat(), b"");
        let shown = run.out + &run.err + &fs::read_to_string(&path).expect("a page");
        assert!(run.code == Some(0) && !shown.contains(|char| id.contains(char)), "{shown}");
    }
    assert_eq!(objects(&explain(&[&frame, "--json"], b""))[0]["header"]["client_id"], id);
}
