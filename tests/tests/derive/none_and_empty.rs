//! Tests `none` and `nullable = empty`.
#![allow(clippy::unwrap_used, reason = "tests fail by panicking")]

use std::assert_matches;
use std::time::Duration;

use kafka_wire::values::{assert_round_trip, assert_round_trip_keeps};
use kafka_wire::{DefaultValue, EncodeErrorKind, ErrorCode, KafkaMessage, Millis};
use uuid::Uuid;

use crate::encoding_checks::{assert_wire_bytes, encode_checked};

const NEVER: i32 = -1;

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(data, versions = "0-1", flexible = "1+")]
struct Partition {
    #[kafka(none = -1)]
    leader: Option<i8>,
    #[kafka(versions = "1+", with = Millis, none = self::NEVER)]
    wait: Option<Duration>,
    #[kafka(versions = "1+", tagged = 0, none = -1)]
    epoch: Option<i8>,
}

#[test]
fn none_round_trips_as_its_sentinel_value() {
    let all_none = Partition { leader: None, wait: None, epoch: None };
    assert_eq!(Partition::default(), all_none);
    assert_wire_bytes(&all_none, 0, "ff");
    assert_wire_bytes(&all_none, 1, "ff ffffffff 00");

    let zeros = Partition { leader: Some(0), wait: Some(Duration::ZERO), epoch: Some(0) };
    assert_wire_bytes(&zeros, 1, "00 00000000 01 00 01 00");

    assert!(Partition::SCHEMA.root.fields.iter().all(|it| it.default == DefaultValue::Int(-1)));
    assert_round_trip::<Partition>();
    assert_round_trip_keeps([all_none]);
}

#[test]
fn tagged_sentinel_value_decodes_as_none() {
    let partition = Partition::from_slice(b"\0\0\0\0\0\x01\0\x01\xff", 1).unwrap();
    assert_eq!(partition.epoch, None);
}

#[test]
fn encoding_some_of_the_sentinel_fails_with_the_field_path() {
    for (partition, path) in [
        (Partition { leader: Some(-1), ..Default::default() }, "Partition.leader: "),
        (Partition { epoch: Some(-1), ..Default::default() }, "Partition.epoch (tag 0): "),
    ] {
        let error = partition.to_bytes(1).unwrap_err();
        assert_matches!(error.kind(), EncodeErrorKind::Conversion(_), "{error}");
        assert!(error.to_string().starts_with(path), "{error}");
    }
}

#[test]
fn sentinel_can_be_a_uuid_a_constant_empty_or_nan() {
    #[derive(Debug, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    struct Values<'a> {
        #[kafka(none = "AAAAAAAAAAAAAAAAAAAAAA")]
        id: Option<Uuid>,
        #[kafka(none = ErrorCode::NONE)]
        error: Option<ErrorCode>,
        #[kafka(none = i16::MIN)]
        operations: Option<i16>,
        #[kafka(none = empty)]
        member: Option<&'a str>,
        #[kafka(none = NaN)]
        quota: Option<f64>,
    }

    let bytes = encode_checked(&Values::default(), 0);
    assert_eq!(hex::encode(&bytes), ["00".repeat(18), "800000007ff8000000000000".into()].concat());
    let all_none = Values { id: None, error: None, operations: None, member: None, quota: None };
    assert_eq!(Values::from_slice(&bytes, 0).unwrap(), all_none);
}

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(data, versions = "0-1", flexible = "1+")]
struct Aborted<T> {
    #[kafka(nullable = empty)]
    producers: Vec<T>,
    #[kafka(nullable = empty, none = empty, flexible = "none")]
    reason: Option<String>,
}

#[test]
fn null_decodes_as_empty_and_is_never_written() {
    let empty = Aborted::<i8> { producers: vec![], reason: None };
    assert_eq!(Aborted::from_slice(b"\xff\xff\xff\xff\xff\xff", 0).unwrap(), empty);
    assert_eq!(Aborted::from_slice(b"\0\xff\xff\0", 1).unwrap(), empty);
    assert_wire_bytes(&empty, 0, "00000000 0000");
    assert_wire_bytes(
        &Aborted { producers: vec![7_i8], reason: Some("r".into()) },
        1,
        "02 07 0001 72 00",
    );

    assert!(Aborted::<i8>::SCHEMA.root.fields.iter().all(|field| field.is_nullable(0)));
    assert_round_trip::<Aborted<i8>>();
}

#[test]
fn null_decodes_as_an_empty_newtype_next_to_a_number() {
    #[derive(Debug, PartialEq, KafkaMessage)]
    struct Rack(String);

    #[derive(Debug, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "1+")]
    struct Node {
        #[kafka(nullable = empty)]
        rack: Rack,
        id: i8,
    }

    let node = Node { rack: Rack(String::new()), id: 7 };
    assert_eq!(Node::from_slice(b"\xff\xff\x07", 0).unwrap(), node);
    assert_eq!(Node::from_slice(b"\0\x07\0", 1).unwrap(), node);
}

#[test]
fn nan_sentinel_is_the_default_in_json_and_round_trips() {
    #[derive(KafkaMessage)]
    struct Limit {
        #[kafka(none = NaN)]
        rate: Option<f64>,
    }

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "1+")]
    struct Rates {
        #[kafka(versions = "1+", none = NaN)]
        inline: Option<f64>,
        #[kafka(versions = "1+", tagged = 0, none = NaN)]
        tagged: Option<f64>,
        #[kafka(versions = "1+", optional, default = NaN)]
        optional: Option<f64>,
        #[kafka(versions = "1+")]
        nested: Limit,
    }

    let json =
        |version| kafka_wire::json::to_json(&Rates::default(), version).unwrap().value.to_string();
    assert_eq!(json(0), "{}");
    assert!(!json(1).contains("tagged"), "{}", json(1));
    assert_round_trip::<Rates>();
}
