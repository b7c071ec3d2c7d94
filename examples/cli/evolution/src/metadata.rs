//! Finds a crate's dependencies and their sources in the output of `cargo metadata`.

#![allow(clippy::indexing_slicing, reason = "indexing a JSON value returns null for a missing key")]

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use serde_json::Value;

const CRATES_IO: &str = "https://github.com/rust-lang/crates.io-index";

/// Finds the kafka-wire package nearest to `root`, because a workspace may have several.
pub(crate) fn runtime<'v>(metadata: &'v Value, root: &'v Value) -> Option<&'v Value> {
    // The package may have any name. The feature rules out the unrelated crate on crates.io.
    reachable(metadata, root).into_iter().chain(list(metadata, "packages")).find(|package| {
        list(package, "targets").any(|target| target["name"] == "kafka_wire")
            && package.pointer("/features/inspect").is_some()
    })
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
            keys.extend(reference.map(|(kind, name)| (kind, percent_decode(name))));
        }
        Some(index) if url(index) == CRATES_IO => keys.push(("version", version)),
        Some(index) => keys.extend([("version", version), ("registry-index", url(index).into())]),
    }
    let keys = keys.into_iter().map(|(key, value)| format!("{key} = {}", Value::from(value)));
    Ok(keys.collect::<Vec<_>>().join(", "))
}

/// Reconstructs the workspace's `[patch]` entries that `root` uses. Cargo does not list them, but a
/// patched dependency resolves to a different source than it declares.
pub(crate) fn patches(metadata: &Value, root: &Value) -> Result<String, String> {
    let path = Path::new(text(metadata, "workspace_root")?).join("Cargo.toml");
    let manifest =
        fs::read_to_string(&path).map_err(|error| format!("{}: {error}", path.display()))?;
    let (_, tables) = manifest.split_once("[patch").unwrap_or_default();
    let mut patches = BTreeMap::new();
    for parent in reachable(metadata, root) {
        for package in dependencies(metadata, parent) {
            let name = text(package, "name")?;
            let declared =
                list(parent, "dependencies").filter(|dependency| dependency["name"] == name);
            let declared: Vec<_> = declared.map(source).collect();
            // Skips patches from Cargo's configuration, which apply to the export program anyway.
            if tables.contains(name) && !declared.contains(&source(package)) {
                patches.extend(
                    declared.into_iter().flatten().map(|origin| ((url(origin), name), package)),
                );
            }
        }
    }
    let entries = patches.into_iter().map(|((url, name), package)| {
        Ok(format!("{}.{name} = {{ {} }}\n", Value::from(url), specification(package)?))
    });
    entries.collect()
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

/// Lists `root` and the packages that it links, in breadth-first order.
fn reachable<'v>(metadata: &'v Value, root: &'v Value) -> Vec<&'v Value> {
    let mut found = vec![root];
    let mut next = 0;
    while let Some(&parent) = found.get(next) {
        for package in dependencies(metadata, parent) {
            if found.iter().all(|seen| seen["id"] != package["id"]) {
                found.push(package);
            }
        }
        next += 1;
    }
    found
}

/// The direct dependencies of `package`, without dev-dependencies and build dependencies.
fn dependencies<'v>(metadata: &'v Value, package: &'v Value) -> impl Iterator<Item = &'v Value> {
    list(&metadata["resolve"], "nodes")
        .filter(|node| node["id"] == package["id"])
        .flat_map(|node| list(node, "deps"))
        .filter(|edge| list(edge, "dep_kinds").any(|dep_kind| dep_kind["kind"].is_null()))
        .filter_map(|edge| {
            list(metadata, "packages").find(|candidate| candidate["id"] == edge["pkg"])
        })
}

/// The source of a package or dependency, without the locked commit. `None` for a path.
fn source(value: &Value) -> Option<&str> {
    let source = value["source"].as_str()?;
    Some(source.rsplit_once('#').map_or(source, |(source, _)| source))
}

/// The URL of a source, as written in a manifest.
fn url(source: &str) -> &str {
    let url = source.split('?').next().unwrap_or(source);
    ["git+", "registry+"].iter().find_map(|kind| url.strip_prefix(kind)).unwrap_or(url)
}

fn percent_decode(text: &str) -> String {
    let mut parts = text.split('%');
    let mut bytes = Vec::from(parts.next().unwrap_or_default());
    for part in parts {
        let byte = part.get(..2).and_then(|hex| u8::from_str_radix(hex, 16).ok());
        bytes.push(byte.unwrap_or(b'%'));
        bytes.extend(part.bytes().skip(if byte.is_some() { 2 } else { 0 }));
    }
    String::from_utf8_lossy(&bytes).into_owned()
}
