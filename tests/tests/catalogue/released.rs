//! Tests that Rust which the released importer wrote compiles, and still means the same.

#[path = "../../released/files/imported/mod.rs"]
#[allow(missing_docs, unreachable_pub)]
#[rustfmt::skip]
mod imported;

use imported::stock::Shelf;
use imported::{StockRequest, StockResponse};
use kafka_wire::KafkaMessage;
use kafka_wire::evolution::assert_compatible;

#[test]
fn imported_structs_are_compatible_with_their_source_json_schemas() {
    let directory = concat!(env!("CARGO_MANIFEST_DIR"), "/released/files/schemas");
    assert_compatible(directory, &[StockRequest::SCHEMA, StockResponse::SCHEMA]);
}

#[test]
fn structs_from_the_released_importer_encode_the_same_bytes() {
    let shelf = Shelf { name: "a".into(), rows: None, ..Default::default() };
    let request = StockRequest { shelves: vec![shelf], reason: "r".into(), ..Default::default() };
    let bytes = b"\x02\x02a\0\0\xff\xff\xff\xff\x01\0\x02\x02r";
    assert_eq!(request.to_bytes(1).expect("version 1 has all fields"), &bytes[..]);
    assert_eq!(StockRequest::from_slice(bytes, 1), Ok(request));
}
