//! Exports a crate's schemas by building a small program that depends on it.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use serde_json::Value;

use crate::evolution::metadata::{list, runtime, specification, text};
use crate::evolution::sources::succeeded;

/// Builds the crate in `directory` and exports its schemas as JSON. `schemas` is the Rust path of
/// the crate's schema list, such as `my_crate::SCHEMAS`.
pub(crate) fn exports(directory: &Path, schemas: &str) -> Result<Vec<(PathBuf, String)>, String> {
    let is_path = |text: &str| {
        !text.is_empty() && text.chars().all(|c| c.is_alphanumeric() || c == '_' || c == ':')
    };
    if !is_path(schemas) {
        return Err(format!(
            "--schemas must be a Rust path such as my_crate::SCHEMAS, not {schemas:?}"
        ));
    }
    let metadata = metadata(directory)?;
    let target = text(&metadata, "target_directory")?;
    let package = package(&metadata, directory)?;
    let program = Path::new(target).join("evolution");
    write(&program.join("Cargo.toml"), &manifest(&metadata, package)?)?;
    write(&program.join("src/main.rs"), &main(schemas))?;
    // Uses the dependency versions that the crate was built with.
    let lock = Path::new(text(&metadata, "workspace_root")?).join("Cargo.lock");
    if lock.exists() {
        let with_path = |error| format!("{}: {error}", lock.display());
        fs::copy(&lock, program.join("Cargo.lock")).map_err(with_path)?;
    }
    let cargo = Command::new("cargo")
        .args(["run", "--manifest-path"])
        .arg(program.join("Cargo.toml"))
        .env("CARGO_TARGET_DIR", target)
        // Cargo shows its progress and errors.
        .stderr(Stdio::inherit())
        .output();
    let printed = succeeded("cargo", cargo.map_err(|error| format!("cargo: {error}"))?)?;
    let lines: Result<Vec<(String, String)>, _> =
        printed.lines().map(serde_json::from_str).collect();
    let lines =
        lines.map_err(|error| format!("unexpected output from the schema export: {error}"))?;
    Ok(lines.into_iter().map(|(name, text)| (PathBuf::from(name), text)).collect())
}

fn metadata(directory: &Path) -> Result<Value, String> {
    let output = Command::new("cargo")
        .args(["metadata", "--format-version", "1", "--manifest-path"])
        .arg(directory.join("Cargo.toml"))
        .output();
    let printed = succeeded("cargo", output.map_err(|error| format!("cargo: {error}"))?)?;
    serde_json::from_str(&printed).map_err(|error| format!("cargo metadata: {error}"))
}

/// The package in `directory`. Cargo identifies it, because one directory can have several paths.
fn package<'v>(metadata: &'v Value, directory: &Path) -> Result<&'v Value, String> {
    let root = metadata.pointer("/resolve/root");
    let package = list(metadata, "packages").find(|package| package.get("id") == root);
    package.ok_or_else(|| format!("{} is not a Cargo package", directory.display()))
}

fn manifest(metadata: &Value, package: &Value) -> Result<String, String> {
    let runtime = runtime(metadata).ok_or("the crate does not use kafka-wire")?;
    let dependency = |package, options: &str| -> Result<String, String> {
        Ok(format!("{} = {{ {}{options} }}\n", text(package, "name")?, specification(package)?))
    };
    let dependencies = match runtime.get("name") == package.get("name") {
        true => dependency(package, ", features = [\"inspect\"]")?,
        false => {
            dependency(package, "")?
                + &dependency(runtime, ", default-features = false, features = [\"inspect\"]")?
        }
    };
    Ok(format!(
        "[package]
name = \"evolution-export\"
version = \"0.0.0\"
edition = \"2024\"

[workspace]

[dependencies]
serde_json = \"1\"
{dependencies}"
    ))
}

fn main(schemas: &str) -> String {
    format!(
        "fn main() {{
    for schema in {schemas}.iter() {{
        let schema: &kafka_wire::MessageSchema = schema;
        let line = (schema.name(), kafka_wire::inspect::schema_json(schema));
        println!(\"{{}}\", serde_json::to_string(&line).unwrap());
    }}
}}
"
    )
}

fn write(path: &Path, text: &str) -> Result<(), String> {
    let with_path = |error| format!("{}: {error}", path.display());
    path.parent().map_or(Ok(()), fs::create_dir_all).map_err(with_path)?;
    fs::write(path, text).map_err(with_path)
}
