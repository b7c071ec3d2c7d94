//! Tests the ready adapters.
#![allow(clippy::unwrap_used, reason = "tests fail by panicking")]

use std::assert_matches;
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::fmt::Debug;
use std::net::{IpAddr, SocketAddr};
use std::num::Wrapping;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use kafka_wire::inspect::schema_json;
use kafka_wire::{
    AsInt, AsMap, AsSet, AsString, Converted, DecodeErrorKind, DecodeOptions, Each, EpochMillis,
    KafkaMessage, KafkaMessageOwned, Millis, Parsed, json,
};
use proptest::collection::{btree_map, btree_set, hash_map, hash_set};
use proptest::prelude::{Strategy, any};
use proptest::test_runner::{Config, RngSeed, TestRunner};

use crate::interop_data::assert_committed;
use crate::newtype_attributes::{NodeId, Policy, TopicName};

#[derive(Debug, KafkaMessage)]
#[kafka(map_entry)]
struct Setting {
    name: String,
    #[kafka(with = AsInt<i64>)]
    value: u64,
}

#[derive(Debug, Clone, Copy, Default, PartialEq)]
struct Sequence(Wrapping<i32>);

impl From<i32> for Sequence {
    fn from(number: i32) -> Self {
        Self(Wrapping(number))
    }
}

impl From<Sequence> for i32 {
    fn from(sequence: Sequence) -> Self {
        sequence.0.0
    }
}

fn assert_survives<M: KafkaMessageOwned + Debug + PartialEq>(message: &M, version: i16) {
    let bytes = message.to_bytes(version).unwrap();
    assert_eq!(M::from_bytes(&bytes, version).unwrap(), *message, "version {version}");
}

/// Round-trips values in every kind of field. `$option` has the attributes of an inline `Option`.
macro_rules! round_trips {
    ($($test:ident: $ty:ty, $adapter:ty, [$($option:tt)*], $values:expr;)+) => {$(
        #[test]
        fn $test() {
            #[derive(Debug, PartialEq, KafkaMessage)]
            #[kafka(data, versions = "0-2", flexible = "2+")]
            struct Fields {
                #[kafka(with = $adapter)]
                inline: $ty,
                #[kafka(with = $adapter, $($option)*)]
                option: Option<$ty>,
                #[kafka(with = $adapter, versions = "1+")]
                late: $ty,
                #[kafka(with = $adapter, versions = "2+", tagged = 0)]
                tagged: $ty,
                #[kafka(with = $adapter, versions = "2+", tagged = 1, optional)]
                optional: Option<$ty>,
            }

            let values = || $values;
            let options = || proptest::option::of(values());
            let config = Config { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..Config::with_cases(64) };
            let fields = (values(), options(), values(), values(), options());
            let outcome = TestRunner::new(config).run(&fields, |(inline, option, late, tagged, optional)| {
                let mut fields = Fields { inline, option, late, tagged, optional };
                assert_survives(&fields, 2);
                let absent = Fields::default();
                (fields.tagged, fields.optional) = (absent.tagged, absent.optional);
                assert_survives(&fields, 2);
                assert_survives(&fields, 1);
                assert_eq!(fields.to_bytes(0).is_ok(), fields.late == absent.late);
                fields.late = absent.late;
                assert_survives(&fields, 0);
                Ok(())
            });
            outcome.unwrap();
        }
    )+};
}

fn time(millis: u64) -> SystemTime {
    SystemTime::UNIX_EPOCH + Duration::from_millis(millis)
}

round_trips! {
    u64_round_trips: u64, AsInt<i64>, [none = -1], 0..1_u64 << 63;
    u8_round_trips: u8, AsInt<i16>, [none = -1], any::<u8>();
    converted_round_trips: Sequence, Converted<i32>, [none = -1], (0..i32::MAX).prop_map(Sequence::from);
    parsed_round_trips: u128, Parsed, [], any::<u128>();
    ip_address_round_trips: IpAddr, AsString, [none = empty], any::<IpAddr>();
    socket_address_round_trips: SocketAddr, AsString, [], any::<(IpAddr, u16)>().prop_map(SocketAddr::from);
    shared_string_round_trips: Arc<str>, AsString, [], any::<String>().prop_map(Arc::<str>::from);
    time_round_trips: SystemTime, EpochMillis, [none = -1], (0..1_u64 << 45).prop_map(time);
    tree_set_round_trips: BTreeSet<i32>, AsSet, [], btree_set(any::<i32>(), 0..9);
    hash_set_round_trips: HashSet<IpAddr>, AsSet<AsString>, [], hash_set(any::<IpAddr>(), 0..9);
    tree_map_round_trips: BTreeMap<String, u64>, AsMap<Setting>, [], btree_map(any::<String>(), 0..99_u64, 0..9);
    hash_map_round_trips: HashMap<String, u64>, AsMap<Setting>, [], hash_map(any::<String>(), 0..99_u64, 0..9);
}

/// Declares the message `One` with one field, `value`.
macro_rules! one {
    ($ty:ty, $adapter:ty) => {
        #[derive(Debug, KafkaMessage)]
        #[kafka(data, versions = "0", flexible = "0+")]
        struct One {
            #[kafka(with = $adapter)]
            value: $ty,
        }
    };
}

#[test]
fn number_out_of_range_is_an_error_in_both_directions() {
    one!(u16, AsInt<i16>);
    let error = One { value: 1 << 15 }.to_bytes(0).unwrap_err().to_string();
    assert_eq!(error, "One.value: number is out of range for the wire type (version 0)");
    let error = One::from_slice(b"\xff\xff\0", 0).unwrap_err().to_string();
    assert!(error.starts_with("One.value: number is out of range for the field's type"), "{error}");
}

#[test]
fn time_before_the_epoch_is_an_error_in_both_directions() {
    one!(SystemTime, EpochMillis);
    assert!(One { value: time(0) - Duration::from_secs(1) }.to_bytes(0).is_err());
    assert!(One::from_slice(b"\xff\xff\xff\xff\xff\xff\xff\xff\0", 0).is_err());
}

#[test]
fn hash_set_is_sorted_and_rejects_a_duplicate() {
    one!(HashSet<i8>, AsSet);
    let sorted: Vec<u8> = [41].into_iter().chain(0..40).chain([0]).collect();
    assert_eq!(One { value: (0..40).collect() }.to_bytes(0).unwrap(), sorted);
    let error = One::from_slice(b"\x04\x01\x02\x01\0", 0).unwrap_err().to_string();
    assert!(error.starts_with("One.value: set has a duplicate element"), "{error}");
}

#[test]
fn set_whose_elements_become_equal_on_the_wire_is_an_error() {
    one!(BTreeSet<Duration>, AsSet<Millis>);
    assert!(One { value: [1, 2].map(Duration::from_micros).into() }.to_bytes(0).is_err());
    assert!(One::from_slice(b"\x03\0\0\0\x01\0\0\0\x01\0", 0).is_err());
}

#[test]
fn maps_have_equal_bytes_and_reject_a_duplicate_key() {
    let pairs = || (0..40).map(|number| (number.to_string(), number));
    let twice = b"\x03\x02a\0\0\0\0\0\0\0\x01\0\x02a\0\0\0\0\0\0\0\x02\0\0";
    let duplicate = DecodeErrorKind::Conversion("map has a duplicate key");
    let sorted = {
        one!(BTreeMap<String, u64>, AsMap<Setting>);
        assert_eq!(One::from_slice(twice, 0).unwrap_err().kind(), duplicate);
        One { value: pairs().collect() }.to_bytes(0).unwrap()
    };
    one!(HashMap<String, u64>, AsMap<Setting>);
    assert_eq!(One::from_slice(twice, 0).unwrap_err().kind(), duplicate);
    assert_eq!(One { value: pairs().collect() }.to_bytes(0).unwrap(), sorted);
}

/// Asserts that decoding `message` charges more than `least` bytes, and at most `most`.
fn assert_charged<M: KafkaMessageOwned + Debug>(message: &M, least: usize, most: usize) {
    let bytes = message.to_bytes(0).unwrap();
    let decode =
        |limit| M::from_bytes_with(&bytes, 0, &DecodeOptions::new().with_memory_limit(limit));
    assert_matches!(decode(least).unwrap_err().kind(), DecodeErrorKind::MemoryLimit { .. });
    decode(most).unwrap();
}

#[test]
fn converted_collections_count_against_the_memory_limit() {
    {
        one!(Vec<u128>, Each<AsInt<i8>>);
        assert_charged(&One { value: vec![0; 100] }, 1699, 1700);
    }
    {
        one!(BTreeSet<i32>, AsSet);
        assert_charged(&One { value: (0..100).collect() }, 1200, 2400);
    }
    {
        one!(HashSet<i32>, AsSet);
        assert_charged(&One { value: (0..100).collect() }, 1000, 1200);
    }
    one!(Arc<str>, AsString);
    assert_charged(&One { value: "a".repeat(1000).into() }, 2000, 2100);
}

#[test]
fn absent_boxes_count_against_the_memory_limit() {
    #[derive(Debug, KafkaMessage)]
    struct Large {
        numbers: Vec<i8>,
        more: Vec<i8>,
    }

    #[derive(Debug, KafkaMessage)]
    struct Details {
        #[kafka(tagged = 0)]
        large: Box<Large>,
    }

    #[derive(Debug, KafkaMessage)]
    struct Row {
        details: Details,
        present: Box<Large>,
    }

    #[derive(Debug, KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "0+")]
    struct Table {
        rows: Vec<Row>,
    }

    let allocated = 100 * (size_of::<Row>() + 2 * size_of::<Large>());
    let table = Table { rows: std::iter::repeat_with(Row::default).take(100).collect() };
    assert_charged(&table, allocated - 1, allocated);
}

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(data, versions = "0-1", flexible = "1+")]
struct Controller {
    id: NodeId,
    topic: TopicName,
    policy: Policy,
    #[kafka(with = AsInt<i64>)]
    offset: u64,
    #[kafka(with = Converted<i32>)]
    sequence: Sequence,
    #[kafka(with = AsString)]
    host: IpAddr,
    #[kafka(with = AsString)]
    listener: Option<SocketAddr>,
    #[kafka(with = AsString)]
    rack: Arc<str>,
    #[kafka(with = EpochMillis, none = -1)]
    started: Option<SystemTime>,
    #[kafka(with = AsSet)]
    voters: HashSet<NodeId>,
    #[kafka(with = AsMap<Setting>)]
    settings: HashMap<String, u64>,
    #[kafka(versions = "1+", tagged = 0)]
    leader: NodeId,
}

/// The interop check `generator` gives both files to Kafka's generator.
#[test]
fn exported_schema_and_bytes_equal_those_that_kafka_checks() {
    assert_committed("Controller.json", &schema_json(Controller::SCHEMA));

    let full = |leader| Controller {
        id: NodeId(1),
        topic: "orders".parse().unwrap(),
        policy: Policy::Delete,
        offset: 1 << 40,
        sequence: 7.into(),
        host: "::1".parse().unwrap(),
        listener: "10.0.0.1:9093".parse().ok(),
        rack: "east".into(),
        started: Some(time(1_700_000_000_000)),
        voters: [3, 1, 2].map(NodeId).into(),
        settings: [("b".to_owned(), 2), ("a".to_owned(), 1)].into(),
        leader,
    };
    let values = [
        (0, Controller::default()),
        (1, Controller::default()),
        (0, full(NodeId(-1))),
        (1, full(NodeId(0))),
    ];
    let cases = values.map(|(version, value)| {
        let bytes = hex::encode(value.to_bytes(version).unwrap());
        let json = json::to_json(&value, version).unwrap().value;
        format!("{}\n", serde_json::json!({"version": version, "json": json, "hex": bytes}))
    });
    assert_committed("Controller.jsonl", &cases.concat());
}
