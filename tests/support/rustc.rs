//! Compiles code with the compiler and the libraries that built the including test.
#![allow(dead_code, reason = "each test uses a part")]

use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::{env, fs};

use serde_json::Value;

const BUILT_WITH: (&str, &[&str]) = rustc_arguments::rustc_arguments!();
const RUSTC: &str = BUILT_WITH.0;
const LIBRARIES: &[&str] = BUILT_WITH.1;

/// A diagnostic of rustc.
pub(crate) struct Diagnostic {
    pub(crate) is_error: bool,
    pub(crate) message: String,
    /// The text as rustc prints it.
    pub(crate) rendered: String,
    /// The file as rustc names it, relative to the folder that rustc runs in.
    pub(crate) file: String,
}

/// Type checks a library. `root` is the code of its root; the paths of its modules start at
/// `directory`.
pub(crate) fn check_library(name: &str, directory: &Path, root: &str) -> Vec<Diagnostic> {
    let mut rustc = rustc(name, directory);
    rustc.args(["--crate-type=lib", "--emit=metadata"]);
    diagnostics_of_root(rustc, root)
}

/// Builds and runs the program with this code as its root; the paths of its modules start at
/// `directory`.
pub(crate) fn run_program(name: &str, directory: &Path, root: &str) {
    let program = build_root(name, directory, root, &[]);
    let status = Command::new(program).status().expect("the program runs");
    assert!(status.success(), "{status}");
}

/// Same as [`run_program`] with these flags, but returns the program's path instead of running it.
pub(crate) fn build_root(name: &str, directory: &Path, root: &str, flags: &[&str]) -> PathBuf {
    program(name, &diagnose_program(name, directory, root, flags))
}

/// Same as [`build_root`], but returns the diagnostics. They include the errors in generic code,
/// which type checking does not report.
pub(crate) fn diagnose_program(
    name: &str,
    directory: &Path,
    root: &str,
    flags: &[&str],
) -> Vec<Diagnostic> {
    let mut rustc = rustc(name, directory);
    rustc.arg("--emit=link").args(flags);
    diagnostics_of_root(rustc, root)
}

/// Builds the program `file` of `directory` and returns its path.
pub(crate) fn build_program(name: &str, directory: &Path, file: &str) -> PathBuf {
    let mut rustc = rustc(name, directory);
    rustc.args(["--emit=link", file]);
    program(name, &diagnostics(&rustc.output().expect("rustc runs")))
}

pub(crate) fn program(name: &str, found: &[Diagnostic]) -> PathBuf {
    let errors = found.iter().filter(|found| found.is_error);
    let errors: String = errors.map(|found| found.rendered.as_str()).collect();
    assert!(errors.is_empty(), "{errors}");
    output_directory().join(format!("{name}{}", env::consts::EXE_SUFFIX))
}

fn rustc(name: &str, directory: &Path) -> Command {
    let mut command = Command::new(RUSTC);
    command
        .current_dir(directory)
        .args(LIBRARIES)
        .args(["--error-format=json", "--diagnostic-width=140", "--crate-name", name, "--out-dir"])
        .arg(output_directory())
        .stdout(Stdio::null())
        .stderr(Stdio::piped());
    command
}

fn output_directory() -> PathBuf {
    let directory = Path::new(env!("CARGO_TARGET_TMPDIR")).join("rustc");
    fs::create_dir_all(&directory).expect("a folder for what rustc writes");
    directory
}

/// Passes the root to rustc by standard input, because rustc then looks for modules in the current
/// folder.
fn diagnostics_of_root(mut rustc: Command, root: &str) -> Vec<Diagnostic> {
    let mut rustc = rustc.arg("-").stdin(Stdio::piped()).spawn().expect("rustc runs");
    let mut stdin = rustc.stdin.take().expect("a pipe");
    stdin.write_all(root.as_bytes()).expect("rustc reads");
    drop(stdin);
    diagnostics(&rustc.wait_with_output().expect("rustc ends"))
}

fn diagnostics(output: &Output) -> Vec<Diagnostic> {
    let stderr = String::from_utf8_lossy(&output.stderr);
    let found: Vec<_> = stderr.lines().filter_map(diagnostic).collect();
    let has_errors = found.iter().any(|diagnostic| diagnostic.is_error);
    assert!(output.status.success() != has_errors, "{stderr}");
    found
}

/// Parses a diagnostic; `None` if it has no place, such as the count of errors or a hint where to
/// read more.
fn diagnostic(line: &str) -> Option<Diagnostic> {
    let line: Value = serde_json::from_str(line).ok()?;
    let primary = line["spans"].as_array()?.iter().find(|span| span["is_primary"] == true)?;
    Some(Diagnostic {
        is_error: line["level"].as_str()?.starts_with("error"),
        message: line["message"].as_str()?.to_owned(),
        rendered: line["rendered"].as_str()?.to_owned(),
        file: primary["file_name"].as_str()?.to_owned(),
    })
}
