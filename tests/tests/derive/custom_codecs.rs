//! Tests that a hand-written codec never gives wrong bytes silently.
#![allow(clippy::unwrap_used, reason = "tests fail by panicking")]

use bytes::{Bytes, BytesMut};
use kafka_wire::messages::HeartbeatResponse;
use kafka_wire::{
    Codec, DecodeOptions, ErrorCode, IntArray, IntElement, KafkaMessage, KafkaString,
    MessageSchema, Nullable, Reader, Writer,
};

use crate::encoding_checks::assert_wire_bytes;

mod types;

use types::{Careless, Name};

#[derive(Debug, Clone, PartialEq, KafkaMessage)]
struct Point {
    x: i8,
}

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(data, versions = "0-1", flexible = "1+")]
struct Nulls {
    text: Option<Name>,
    bytes: Option<Careless<Bytes>>,
    array: Option<Careless<Vec<i8>>>,
    point: Option<Careless<Point>>,
    #[kafka(versions = "1")]
    last: KafkaString,
}

#[test]
fn none_of_a_custom_codec_encodes_as_the_null_of_its_wire_type() {
    assert_wire_bytes(&Nulls::default(), 0, "ffff ffffffff ffffffff ff");
    assert_wire_bytes(&Nulls::default(), 1, "00 00 00 ff 01 00");

    let mut full = Nulls {
        text: Some(Name(Careless("a".into()))),
        bytes: Some(Careless(Bytes::from_static(b"b"))),
        array: Some(Careless(vec![3])),
        point: Some(Careless(Point { x: 4 })),
        last: KafkaString::new(),
    };
    assert_wire_bytes(&full, 0, "000161 0000000162 0000000103 0104");
    full.last = KafkaString::from_static("z");
    assert_wire_bytes(&full, 1, "0261 0262 0203 010400 027a 00");
}

#[test]
fn nullable_tagged_string_has_no_presence_byte() {
    let mut bytes = Vec::new();
    let text = Careless(String::from("a"));
    Writer::append(&mut bytes, |writer| Nullable::encode_tagged_nullable(Some(&text), writer))
        .unwrap();
    assert_eq!(bytes, b"\0\x01a");

    let mut reader = Reader::new(&bytes, &DecodeOptions::new());
    assert_eq!(Nullable::decode_tagged_nullable(&mut reader), Ok(Some(text)));
    assert_eq!(Careless::<Bytes>::min_nullable_size(0, false), 4);
}

#[test]
fn rejects_encoding_none_for_a_numeric_codec() {
    #[derive(Debug, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "1+")]
    struct Count {
        value: Option<Careless<i16>>,
    }

    assert_wire_bytes(&Count { value: Some(Careless(-1)) }, 0, "ffff");
    assert_wire_bytes(&Count { value: Some(Careless(0)) }, 1, "0000 00");
    for version in 0..=1 {
        let error = Count { value: None }.to_bytes(version).unwrap_err().to_string();
        assert!(error.starts_with("Count.value: a number cannot be null"), "{error}");
    }
}

impl KafkaMessage for Careless<HeartbeatResponse> {
    const SCHEMA: &'static MessageSchema = HeartbeatResponse::SCHEMA;
}

#[test]
fn a_hand_written_message_is_encoded_by_its_codec() {
    let response = Careless(HeartbeatResponse { error_code: ErrorCode(27), ..Default::default() });
    assert_wire_bytes(&response, 0, "001b");
    assert_wire_bytes(&response, 4, "00000000 001b 00");
}

impl Copy for Careless<i16> {}
impl IntElement for Careless<i16> {}

#[test]
fn int_array_rejects_a_custom_element_codec() {
    let mut reader = Reader::new(b"\0\0\0\x01\0\x07", &DecodeOptions::new());
    let error = IntArray::<Careless<i16>>::decode(&mut reader).unwrap_err();
    assert!(error.to_string().contains("write `LazyArray`"), "{error}");
}

#[test]
fn append_to_writes_the_whole_message_or_nothing() {
    let nulls = Nulls {
        bytes: Some(Careless(vec![7; 2000].into())),
        last: "z".into(),
        ..Default::default()
    };
    let mut buf = BytesMut::from("before");

    Writer::append_to(&mut buf, |writer| nulls.write(writer, 0)).unwrap_err();
    Writer::append_to(&mut buf, |writer| nulls.write(writer, 1)).unwrap();
    assert_eq!(buf, [b"before", &nulls.to_bytes(1).unwrap()[..]].concat());
}
