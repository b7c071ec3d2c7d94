//! Tests the derive's errors with trybuild. `TRYBUILD=overwrite` writes the `.stderr` files.

use std::io::Write as _;
use std::path::Path;
use std::process::Command;
use std::{env, fs};

use trybuild::TestCases;

/// The compiler version whose texts are in `ui_rustc` and `example`.
const PINNED: &str = "rustc 1.100.";

/// Each file of `ui` has the mistakes of one subject, and the derive writes all their errors.
#[test]
fn the_derive_reports_each_mistake() {
    // trybuild compiles the cases when `TestCases` is dropped.
    TestCases::new().compile_fail("ui/*.rs");
    let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join("ui");
    for entry in fs::read_dir(directory).expect("the cases") {
        let path = entry.expect("a file").path();
        if path.extension().is_some_and(|extension| extension == "rs") {
            assert_eq!(modules_without_error(&path), [""; 0], "in {}", path.display());
        }
    }
}

/// trybuild passes a file with a single error, so a case that stops failing would go unnoticed once
/// its file is blessed.
fn modules_without_error(path: &Path) -> Vec<String> {
    let stderr = fs::read_to_string(path.with_extension("stderr")).expect("the expected errors");
    assert!(!stderr.contains("error[E"), "{}: rustc's errors belong in `ui_rustc`", path.display());
    let lines_with_error: Vec<usize> = (stderr.lines().zip(stderr.lines().skip(1)))
        .filter(|(heading, _)| heading.starts_with("error"))
        .filter_map(|(_, location)| location.rsplit(':').nth(1)?.parse().ok())
        .collect();
    let source = fs::read_to_string(path).expect("the case");
    let (mut open, mut without_error) = (None, Vec::new());
    for (number, line) in (1..).zip(source.lines()) {
        if line.starts_with("mod ") {
            without_error.extend(open.replace(line.to_owned()));
        }
        open.take_if(|_| lines_with_error.contains(&number));
    }
    without_error.extend(open);
    without_error
}

/// Each case of `ui_rustc` has a file of its own, because rustc's earlier errors hide later ones.
#[test]
fn rustc_errors_match_expected_stderr() {
    if is_pinned_compiler() {
        let cases = TestCases::new();
        cases.compile_fail("ui_rustc/*.rs");
        cases.compile_fail("example/*.rs");
    }
}

/// rustc's own texts change with its version. With another version, this prints a note even if the
/// test's output is captured; with `UI_RUSTC=required` it fails.
fn is_pinned_compiler() -> bool {
    let rustc = env::var_os("RUSTC").unwrap_or_else(|| "rustc".into());
    let version = Command::new(rustc).arg("--version").output().expect("rustc runs").stdout;
    let version = String::from_utf8_lossy(&version);
    if version.starts_with(PINNED) {
        return true;
    }
    let note = format!("ui_rustc: not compared; its texts are of {PINNED}, this is {version}");
    assert!(env::var_os("UI_RUSTC").is_none(), "{note}");
    std::io::stderr().write_all(note.as_bytes()).expect("standard error");
    false
}

#[test]
fn compile_fail_guide_quotes_example_files_verbatim() {
    let page = include_str!("../../../docs/compile-fail-tests.md");
    // Without the default feature `messages`, `wrong_response.rs` would fail on its imports instead.
    assert!(page.contains("\ncargo add kafka-wire --path ../CHECKOUT/kafka-wire\n"));
    for file in [
        include_str!("../example/tag_taken.rs"),
        include_str!("../example/tag_taken.stderr"),
        include_str!("../example/wrong_response.rs"),
    ] {
        assert!(page.contains(&format!("\n{file}```\n")), "the page lacks:\n{file}");
    }
}
