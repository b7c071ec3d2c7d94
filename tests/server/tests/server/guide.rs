//! Checks that the Rust blocks in the broker, server and coordinator guides appear in compiled
//! files.

use std::fs;
use std::path::Path;

#[allow(unreachable_pub)]
mod admin;
#[allow(unreachable_pub)]
mod audit;
#[allow(unreachable_pub)]
mod bearer;
#[allow(unreachable_pub)]
mod formats;
#[allow(unreachable_pub)]
mod listeners;
mod on_broker;
mod on_private_topics;
mod on_server;
#[allow(unreachable_pub)]
mod private_api;
#[allow(unreachable_pub)]
mod private_topics;
#[allow(unreachable_pub)]
mod sasl;
#[allow(unreachable_pub)]
#[cfg(feature = "tls")]
mod tls;
mod transactions;

fn read(path: &str) -> String {
    fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(path)).unwrap()
}

fn blocks(page: &str) -> Vec<String> {
    let code = |rest: &str| rest.split_once("```").unwrap().0.to_owned();
    read(page).split("```rust\n").skip(1).map(code).collect()
}

#[test]
fn broker_tutorial_code_blocks_match_their_source_files() {
    let mut blocks = blocks("docs/brokers.md");
    assert_eq!(blocks.remove(3), read("examples/sqlite_broker/tests/all/guide/program.rs"));
    assert_eq!(blocks.join("\n"), read("examples/sqlite_broker/tests/all/guide/program/store.rs"));
}

#[test]
fn broker_recipe_code_blocks_match_their_source_files() {
    let files = [
        "examples/hosted_broker/src/main.rs",
        "tests/server/tests/server/guide/formats.rs",
        "tests/server/tests/server/guide/private_api.rs",
        "tests/server/tests/server/guide/admin.rs",
        "tests/server/tests/server/guide/audit.rs",
        "tests/server/tests/server/guide/sasl.rs",
        "tests/server/tests/server/guide/bearer.rs",
        "tests/server/tests/server/guide/tls.rs",
        "tests/server/tests/server/guide/listeners.rs",
        "kafka-wire/broker/tests/broker/guide/copier.rs",
        "kafka-wire/broker/tests/broker/guide/status.rs",
    ];
    assert_eq!(blocks("docs/broker-recipes.md"), files.map(read));
}

#[test]
fn server_reference_code_block_matches_its_source_file() {
    let source = read("tests/server/tests/server/guide/private_topics.rs");
    assert_eq!(blocks("docs/server-reference.md"), [source]);
}

#[test]
fn server_and_coordinator_guide_code_blocks_occur_in_source_files() {
    let files = [
        "examples/small_broker/src/main.rs",
        "tests/server/tests/server/guide/on_server.rs",
        "tests/server/tests/server/guide/transactions.rs",
        "tests/server/tests/server/tls.rs",
    ];
    let lines = |text: &str| text.lines().map(str::trim).collect::<Vec<_>>().join("\n");
    let sources = lines(&files.map(read).concat());

    let blocks = ["docs/servers.md", "docs/coordinators.md"].map(blocks).concat();
    let parts: Vec<_> = blocks.iter().flat_map(|block| block.split("\n\n")).map(lines).collect();
    assert!(parts.len() > 10);
    for part in parts {
        assert!(sources.contains(&part), "not in any source:\n{part}");
    }
}
