//! The code of the repository's front page is code that runs, and its struct is Kafka's.

use kafka_wire::{FieldType, StructSchema, messages};

include!("front_page/request.rs");

#[test]
fn readme_struct_is_wire_compatible_with_kafka() {
    kafka_wire::evolution::assert_matches_kafka::<EndQuorumEpochRequest>();
}

/// The picture shows the names of the catalogue.
#[test]
fn readme_struct_uses_kafkas_field_names() {
    fn names(schema: &StructSchema) -> Vec<&'static str> {
        let nested = |ty| match ty {
            &FieldType::Array(FieldType::Struct(element)) => names(element),
            _ => Vec::new(),
        };
        schema
            .fields
            .iter()
            .flat_map(|it| [vec![it.schema_name], nested(&it.ty)])
            .flatten()
            .collect()
    }

    let (shown, real) = (EndQuorumEpochRequest::SCHEMA, messages::EndQuorumEpochRequest::SCHEMA);
    assert_eq!((shown.versions, names(&shown.root)), (real.versions, names(&real.root)));
}

#[test]
fn readme_blocks_that_are_not_doctests_are_quoted_from_tests() {
    let sources = [
        include_str!("front_page.rs"),
        include_str!("../../compile-fail/example/tag_taken.rs"),
        include_str!("../../compile-fail/example/tag_taken.stderr"),
        include_str!("../../interop/rust_clients/tests/clients.rs"),
    ];
    let lines = |text: &str| text.lines().map(str::trim).collect::<Vec<_>>().join("\n");
    let sources = lines(&sources.concat());

    let page = include_str!("../../../README.md");
    assert!(page.contains(include_str!("front_page/request.rs")), "the page has another struct");
    for fence in ["```rust,ignore\n", "```text\n"] {
        for rest in page.split(fence).skip(1) {
            let (block, _) = rest.split_once("```").expect("the block's end");
            assert!(sources.contains(&lines(block)), "not in any test:\n{block}");
        }
    }
}
