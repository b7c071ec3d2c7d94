//! Tests that an error code is recognized by its type, whatever the field's name.
#![allow(clippy::unwrap_used, reason = "tests fail by panicking")]

use bytes::Bytes;
use kafka_wire::frame::{ResponseFrame, encode_response};
use kafka_wire::gateway::Refusal;
use kafka_wire::inspect::Tree;
use kafka_wire::pairing::error_codes;
use kafka_wire::{ApiKey, DecodeOptions, ErrorCode, KafkaMessage};

use crate::counting::usage;

type Status = ErrorCode;

#[derive(KafkaMessage)]
#[kafka(request, api_key = 30000, versions = "0", flexible = "none", response = TrimResponse)]
struct TrimRequest;

#[derive(KafkaMessage)]
#[kafka(response, api_key = 30000, versions = "0", flexible = "none")]
struct TrimResponse {
    status: Status,
    epoch: i16,
    shelves: Vec<Shelf>,
    others: Vec<ErrorCode>,
    counts: Vec<i16>,
}

#[derive(KafkaMessage)]
struct Shelf {
    error: ErrorCode,
}

#[test]
fn error_codes_and_trees_find_typed_fields_at_any_depth() {
    let response = TrimResponse {
        status: ErrorCode(1),
        epoch: 7,
        shelves: vec![Shelf::default(), Shelf { error: ErrorCode(2) }],
        others: vec![ErrorCode(3), ErrorCode::NONE],
        counts: vec![7],
    };
    let mut bytes = Vec::new();
    encode_response(&Default::default(), &response, 0, &mut bytes).unwrap();
    let frame = ResponseFrame::from_bytes(&Bytes::from(bytes), ApiKey(30000), 0).unwrap();
    assert_eq!(error_codes(&frame, TrimResponse::SCHEMA).unwrap(), [1, 2, 3].map(ErrorCode));

    let tree = Tree::body(TrimResponse::SCHEMA, &frame.body, 0, &DecodeOptions::new());
    let mut notes = tree.nodes().iter().filter_map(|node| node.note());
    assert!(notes.any(|note| note.contains("CORRUPT_MESSAGE")));
}

#[test]
fn error_codes_allocates_nothing_for_a_large_successful_response() {
    let response = TrimResponse { others: vec![ErrorCode::NONE; 100_000], ..Default::default() };
    let mut bytes = Vec::new();
    encode_response(&Default::default(), &response, 0, &mut bytes).unwrap();
    let frame = ResponseFrame::from_bytes(&Bytes::from(bytes), ApiKey(30000), 0).unwrap();
    let (codes, used) = usage(|| error_codes(&frame, TrimResponse::SCHEMA));
    assert_eq!((codes, used.calls), (Ok(Vec::new()), 0));
}

#[test]
fn refusal_finds_the_code_behind_a_type_alias() {
    let code = ErrorCode::POLICY_VIOLATION;
    let body = Refusal::new(code, None).answer_message(&TrimRequest, 0).unwrap().unwrap();
    assert_eq!(TrimResponse::from_bytes(&body, 0).unwrap().status, code);
}
