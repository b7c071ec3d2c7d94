//! Finds packages and their sources in the output of `cargo metadata`.

#![allow(clippy::indexing_slicing, reason = "indexing a JSON value returns null for a missing key")]

use std::path::Path;

use percent_encoding::percent_decode_str;
use serde_json::Value;

const CRATES_IO: &str = "https://github.com/rust-lang/crates.io-index";

/// Finds the package of the `kafka_wire` library. It may have any name, but one with the original
/// name is preferred.
pub(crate) fn runtime(metadata: &Value) -> Option<&Value> {
    // The feature rules out the unrelated crate on crates.io.
    let candidates = list(metadata, "packages").filter(|package| {
        list(package, "targets").any(|target| target["name"] == "kafka_wire")
            && package.pointer("/features/inspect").is_some()
    });
    candidates.min_by_key(|package| package["name"] != "kafka-wire")
}

/// Returns the keys of a Cargo dependency on `package`.
pub(crate) fn specification(package: &Value) -> Result<String, String> {
    let version = format!("={}", text(package, "version")?);
    let mut keys = Vec::new();
    match source(package) {
        None => {
            let manifest = Path::new(text(package, "manifest_path")?);
            let directory =
                manifest.parent().and_then(Path::to_str).ok_or("a path is not UTF-8")?;
            keys.push(("path", directory.to_owned()));
        }
        // Cargo treats each branch, tag or rev as a separate source, even for the same commit, so
        // the reference must stay as the user wrote it. The lock file pins the commit.
        Some(git) if git.starts_with("git+") => {
            keys.push(("git", url(git).to_owned()));
            let reference = git.split_once('?').and_then(|(_, query)| query.split_once('='));
            if let Some((kind, name)) = reference {
                let name = percent_decode_str(name).decode_utf8();
                keys.push((kind, name.map_err(|_| "a Git reference is not UTF-8")?.into_owned()));
            }
        }
        Some(index) if url(index) == CRATES_IO => keys.push(("version", version)),
        Some(index) => keys.extend([("version", version), ("registry-index", url(index).into())]),
    }
    let keys = keys.into_iter().map(|(key, value)| format!("{key} = {}", Value::from(value)));
    Ok(keys.collect::<Vec<_>>().join(", "))
}

pub(crate) fn list<'v>(value: &'v Value, key: &str) -> impl Iterator<Item = &'v Value> {
    value.get(key).and_then(Value::as_array).into_iter().flatten()
}

pub(crate) fn text<'v>(value: &'v Value, key: &str) -> Result<&'v str, String> {
    value
        .get(key)
        .and_then(Value::as_str)
        .ok_or_else(|| format!("the output of cargo metadata is missing {key}"))
}

/// The source of a package, without the locked commit. `None` for a path.
fn source(value: &Value) -> Option<&str> {
    let source = value["source"].as_str()?;
    Some(source.rsplit_once('#').map_or(source, |(source, _)| source))
}

/// The URL of a source, as written in a manifest.
fn url(source: &str) -> &str {
    let url = source.split('?').next().unwrap_or(source);
    ["git+", "registry+"].iter().find_map(|kind| url.strip_prefix(kind)).unwrap_or(url)
}
