//! Tests the keys `optional` and `with`.
#![allow(clippy::unwrap_used, reason = "tests fail by panicking")]

use std::assert_matches;
use std::marker::PhantomData;
use std::time::Duration;

use kafka_wire::inspect::{self, schema_json};
use kafka_wire::values::{assert_round_trip, assert_round_trip_keeps};
use kafka_wire::{
    Adapter, DecodeErrorKind, DecodeOptions, Each, KafkaMessage, KafkaString, Millis, Parsed, json,
};

use crate::encoding_checks::{assert_wire_bytes, encode_checked};

#[derive(Debug, PartialEq, KafkaMessage)]
struct State {
    id: i8,
}

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(data, versions = "0-1", flexible = "1+")]
struct Position {
    #[kafka(versions = "1+", optional, default = -1)]
    epoch: Option<i8>,
    #[kafka(versions = "1+", optional, default = null, ignorable)]
    rack: Option<Option<KafkaString>>,
    #[kafka(versions = "1+", optional, tagged = 0)]
    state: Option<State>,
}

#[test]
fn optional_field_is_none_in_a_version_without_it() {
    assert_wire_bytes(&Position { epoch: None, rack: None, state: None }, 0, "");
}

#[test]
fn optional_inline_none_encodes_as_the_default() {
    assert_eq!(encode_checked(&Position::default(), 1), &b"\xff\0\0"[..]);
    assert_wire_bytes(&Position { epoch: Some(-1), rack: Some(None), state: None }, 1, "ff 00 00");
}

#[test]
fn a_tagged_some_is_written_even_if_it_is_the_default() {
    let position =
        Position { epoch: Some(1), rack: Some(Some("r".into())), state: Some(State { id: 0 }) };
    assert_wire_bytes(&position, 1, "01 0272 01 00 02 0000");
}

#[test]
fn encoding_non_default_some_outside_its_versions_fails_unless_ignorable() {
    let droppable = Position { epoch: Some(-1), rack: Some(Some("r".into())), state: None };
    assert_eq!(encode_checked(&droppable, 0), "");

    let error = Position { epoch: Some(0), ..Default::default() }.to_bytes(0).unwrap_err();
    assert!(error.to_string().starts_with("Position.epoch: the field exists only in versions 1+"));
}

#[test]
fn json_round_trip_keeps_a_tagged_some_equal_to_the_default() {
    let position = Position { epoch: Some(1), rack: Some(None), state: Some(State { id: 0 }) };
    let again: Position = json::from_json(&json::to_json(&position, 1).unwrap(), 1).unwrap();
    assert_eq!(again, position);

    let absent = Position { state: None, ..again };
    assert!(json::to_json(&absent, 1).unwrap().value.get("state").is_none());
    for bytes in [position.to_bytes(1).unwrap(), absent.to_bytes(1).unwrap()] {
        let value = inspect::read(Position::SCHEMA, &bytes, 1, &DecodeOptions::new()).unwrap();
        assert_eq!(inspect::write(Position::SCHEMA, &value, 1).unwrap(), bytes);
    }
}

#[test]
fn an_optional_type_parameter_needs_no_default() {
    #[derive(Debug, PartialEq, KafkaMessage)]
    struct Since1<T> {
        #[kafka(versions = "1+", optional)]
        value: Option<T>,
    }

    #[derive(Debug, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "none")]
    struct Both {
        number: Since1<i8>,
        text: Since1<String>,
    }

    assert_eq!(Both::from_slice(b"", 0).unwrap(), Both::default());
    assert_eq!(Both::default().to_bytes(1).unwrap(), &b"\0\0\0"[..]);
    let both = Both::from_slice(b"\x07\0\x01a", 1).unwrap();
    assert_eq!((both.number.value, both.text.value), (Some(7), Some("a".to_owned())));
}

#[test]
fn encoding_omits_a_tagged_struct_whose_field_is_some_of_its_default() {
    #[derive(KafkaMessage)]
    #[kafka(std_traits, inline)]
    struct Leader {
        #[kafka(optional, default = -1)]
        id: Option<i8>,
    }

    #[derive(KafkaMessage)]
    #[kafka(std_traits, inline)]
    struct Around {
        leader: Leader,
    }

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-2", flexible = "2+")]
    struct Moved {
        #[kafka(versions = "1+", tagged = 0, tagged_versions = "2+")]
        around: Around,
    }

    let decoded = Moved::from_slice(b"\xff", 1).unwrap();
    assert_eq!(decoded.around.leader.id, Some(-1));
    assert_eq!(encode_checked(&decoded, 0), "");
    assert_eq!(encode_checked(&decoded, 2), "\0");
}

#[test]
fn adapter_wrapped_in_each_converts_every_vec_element() {
    #[derive(Debug, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "0+")]
    struct Retries {
        #[kafka(with = Each<Millis>)]
        pauses: Option<Vec<Duration>>,
    }

    let pauses = Some(vec![Duration::ZERO, Duration::from_secs(1)]);
    assert_wire_bytes(&Retries { pauses }, 0, "03 00000000 000003e8 00");
    assert_wire_bytes(&Retries { pauses: None }, 0, "00 00");

    let error = Retries::from_slice(b"\x02\xff\xff\xff\xff\0", 0).unwrap_err();
    assert_eq!(error.to_string(), "Retries.pauses: duration is negative (offset 0, version 0)");
}

#[derive(Debug, PartialEq, KafkaMessage)]
struct Timeouts {
    #[kafka(with = Millis, default = 500)]
    session: Duration,
    #[kafka(with = Millis<i64>, optional, default = -1)]
    retention: Option<Duration>,
}

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(data, versions = "0-1", flexible = "1+")]
struct Settings {
    groups: Vec<Timeouts>,
}

fn settings(session: Duration, retention: Option<Duration>) -> Settings {
    Settings { groups: vec![Timeouts { session, retention }] }
}

#[test]
fn millis_round_trips_and_maps_a_negative_default_to_none() {
    let second = Duration::from_secs(1);
    assert_wire_bytes(&settings(second, Some(second)), 0, "00000001 000003e8 00000000000003e8");
    assert_wire_bytes(
        &Settings { groups: vec![Timeouts::default()] },
        1,
        "02 000001f4 ffffffffffffffff 00 00",
    );
    assert!(schema_json(Settings::SCHEMA).contains(r#""type": "int64""#));
}

#[test]
fn conversion_error_includes_the_field_path() {
    for version in 0..=1 {
        let error = settings(Duration::from_millis(1 << 31), None).to_bytes(version).unwrap_err();
        let expected = "Settings.groups[0].session: duration is too long for the field";
        assert!(error.to_string().starts_with(expected), "{error}");
    }

    let error =
        Settings::from_slice(b"\x02\0\0\0\0\xff\xff\xff\xff\xff\xff\xff\xfe\0\0", 1).unwrap_err();
    assert_matches!(error.kind(), DecodeErrorKind::Conversion(_));
    assert_eq!(
        error.to_string(),
        "Settings.groups[0].retention: duration is negative (offset 5, version 1)"
    );
}

#[test]
fn round_trip_assertions_accept_optional_and_adapted_fields() {
    assert_round_trip::<Position>();
    assert_round_trip::<Settings>();
    assert_round_trip_keeps([
        Position::default(),
        Position { epoch: None, rack: Some(Some("r".into())), state: None },
        Position { epoch: Some(2), rack: None, state: Some(State { id: 0 }) },
    ]);
}

#[test]
#[should_panic(
    expected = "Settings.groups.session changes from `session: 1.5ms` to `session: 1ms`"
)]
fn round_trip_assertion_reports_a_lossy_adapter() {
    assert_round_trip_keeps([settings(Duration::from_micros(1500), None)]);
}

#[test]
#[should_panic(expected = "the type of Join.rebalance cannot build its default, Text(\"never\")")]
fn round_trip_assertion_reports_a_default_the_adapter_rejects() {
    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    struct Join {
        #[kafka(with = Parsed, default = "never")]
        rebalance: u32,
    }

    assert_round_trip::<Join>();
}

#[derive(Debug, PartialEq)]
struct Id<T>(i8, PhantomData<T>);

struct Bare;

impl<T> Adapter<Id<T>> for Bare {
    type Wire = i8;

    fn to_wire(id: &Id<T>) -> Result<i8, &'static str> {
        Ok(id.0)
    }
    fn from_wire(number: i8) -> Result<Id<T>, &'static str> {
        Ok(Id(number, PhantomData))
    }
    fn placeholder() -> Id<T> {
        Id(0, PhantomData)
    }
}

#[test]
fn adapters_and_optional_work_with_type_parameters() {
    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "1+", std_traits)]
    struct Entry<K, V> {
        #[kafka(with = Bare, default = 7)]
        id: Id<K>,
        #[kafka(versions = "1+", optional, tagged = 0)]
        value: Option<V>,
    }

    assert_wire_bytes(&Entry::<(), i8>::default(), 0, "07");
    assert_wire_bytes(
        &Entry::<(), i8> { value: Some(0), ..Default::default() },
        1,
        "07 01 00 01 00",
    );
}
