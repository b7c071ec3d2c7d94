//! Tests that the Rust and the schemas that a release wrote still mean the same.

#[path = "../../released/files/imported/mod.rs"]
#[allow(missing_docs, unreachable_pub)]
#[rustfmt::skip]
mod imported;

use std::num::NonZero;

use imported::stock::Shelf;
use imported::{StockRequest, StockResponse};
use kafka_wire::evolution::assert_compatible;
use kafka_wire::{AsInt, ErrorCode, KafkaMessage, KafkaString, SecretBytes};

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

#[test]
fn released_export_with_enum_numbers_and_markers_matches_its_struct() {
    #[derive(KafkaMessage)]
    #[repr(i8)]
    enum Access {
        Read = 1,
        Write = 2,
        #[kafka(fallback)]
        Other(i8),
    }

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "0+")]
    struct Grant {
        access: Access,
        token: SecretBytes,
        #[kafka(optional, tagged = 0)]
        uses: Option<i32>,
    }

    let directory = concat!(env!("CARGO_MANIFEST_DIR"), "/released/files/marked");
    assert_compatible(directory, &[Grant::SCHEMA]);
}

#[test]
fn released_export_with_a_placeholder_a_data_enum_and_an_error_code_matches_its_struct() {
    #[derive(KafkaMessage)]
    enum Place {
        #[kafka(default)]
        Nowhere,
        #[kafka(tagged = 0)]
        Memory,
        #[kafka(tagged = 1)]
        Local(i32),
        #[kafka(tagged = 2)]
        Remote { bucket: KafkaString },
    }

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "0+")]
    struct Upload {
        outcome: ErrorCode,
        #[kafka(with = AsInt<i32>)]
        parts: NonZero<u32>,
        place: Place,
    }

    let directory = concat!(env!("CARGO_MANIFEST_DIR"), "/released/files/adapted");
    assert_compatible(directory, &[Upload::SCHEMA]);
}
