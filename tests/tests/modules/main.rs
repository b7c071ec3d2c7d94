//! Tests the workspace itself: its version, and that no library has a cycle between its files.

mod graph;
mod version;

use std::path::{Path, PathBuf};
use std::process::Command;

use serde_json::Value;

use graph::Modules;

/// The crate and the modules of each cycle that has a reason.
const ALLOWED_CYCLES: &[(&str, &str)] = &[
    // `KafkaMessage` calls the functions for whole messages, which take any `KafkaMessage`.
    ("kafka-wire", "codec::entry message"),
    // An error of decoding can contain an error of a record batch, which converts into one of decoding.
    ("kafka-wire", "error::decode records::error"),
];

#[test]
fn libraries_have_only_allowlisted_module_cycles() {
    let mut unlisted = Vec::new();
    for (library, sources) in libraries() {
        for cycle in Modules::of(&sources).cycles() {
            if !is_listed(&library, &cycle) {
                unlisted.push(format!("{library}: {}", cycle.join(" ")));
            }
        }
    }

    assert!(unlisted.is_empty(), "these modules use each other:\n{}", unlisted.join("\n"));
}

/// Also shows that the search finds libraries and their cycles.
#[test]
fn allowlisted_module_cycles_still_exist() {
    let libraries = libraries();
    for (library, modules) in ALLOWED_CYCLES {
        let (_, sources) = libraries.iter().find(|(name, _)| name == library).expect("a library");
        let cycles = Modules::of(sources).cycles();
        assert!(cycles.iter().any(|cycle| cycle.join(" ") == *modules), "{modules}: {cycles:?}");
    }
}

fn is_listed(library: &str, cycle: &[String]) -> bool {
    ALLOWED_CYCLES.iter().any(|(name, modules)| {
        let has = |module: &String| modules.split_whitespace().any(|listed| listed == module);
        *name == library && cycle.iter().all(has)
    })
}

/// The name and the folder of sources of each library in the workspace: the packages with a `src/lib.rs`,
/// except for programs and tests.
fn libraries() -> Vec<(String, PathBuf)> {
    let output = Command::new(env!("CARGO"))
        .args(["metadata", "--no-deps", "--offline", "--format-version=1"])
        .current_dir(env!("CARGO_MANIFEST_DIR"))
        .output()
        .expect("cargo runs");
    let metadata: Value = serde_json::from_slice(&output.stdout).expect("cargo prints JSON");

    let tests = Path::new(env!("CARGO_MANIFEST_DIR"));
    let examples = tests.with_file_name("examples");
    let library = |package: &Value| {
        let name = package.get("name")?.as_str()?;
        let sources = Path::new(package.get("manifest_path")?.as_str()?).with_file_name("src");
        let is_program = sources.starts_with(tests) || sources.starts_with(&examples);
        (!is_program && sources.join("lib.rs").exists()).then(|| (name.to_owned(), sources))
    };
    let packages = metadata.get("packages").and_then(Value::as_array).expect("packages");
    packages.iter().filter_map(library).collect()
}
