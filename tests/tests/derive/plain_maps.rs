//! Tests `AsMap` without an entry struct.
#![allow(clippy::unwrap_used, reason = "tests fail by panicking")]

use std::collections::{BTreeMap, HashMap};

use kafka_wire::inspect::{self, schema_json};
use kafka_wire::schemas::OwnedMessage;
use kafka_wire::values::assert_round_trip;
use kafka_wire::{AsInt, AsMap, AsOrderedMap, DecodeOptions, KafkaMessage, SecretBytes};

use crate::data_enums::BarePlace;
use crate::encoding_checks::encode_checked;

use crate::placeholders::breaks;

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, KafkaMessage)]
#[kafka(default = -1, entity = "brokerId")]
struct NodeId(i32);

#[derive(Debug, Clone, PartialEq, KafkaMessage)]
struct Offset(#[kafka(with = AsInt<i64>)] u64);

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(data, versions = "0", flexible = "0+")]
struct Job {
    #[kafka(with = AsMap)]
    labels: BTreeMap<String, String>,
    #[kafka(with = AsMap)]
    offsets: HashMap<NodeId, Offset>,
    #[kafka(with = AsOrderedMap)]
    tokens: BTreeMap<String, SecretBytes>,
    #[kafka(with = AsMap, tagged = 0)]
    places: BTreeMap<i16, BarePlace>,
}

#[derive(KafkaMessage)]
#[kafka(map_entry)]
struct Entry<K, V> {
    key: K,
    value: V,
}

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(data, versions = "0", flexible = "0+", name = "Job")]
struct WithEntries {
    #[kafka(with = AsMap<Entry<String, String>>)]
    labels: BTreeMap<String, String>,
    #[kafka(with = AsMap<Entry<NodeId, Offset>>)]
    offsets: HashMap<NodeId, Offset>,
    #[kafka(with = AsMap<Entry<String, SecretBytes>>)]
    tokens: BTreeMap<String, SecretBytes>,
    #[kafka(with = AsMap<Entry<i16, BarePlace>>, tagged = 0)]
    places: BTreeMap<i16, BarePlace>,
}

fn job() -> Job {
    Job {
        labels: [("team".into(), "billing".into()), (String::new(), String::new())].into(),
        offsets: [(NodeId(2), Offset(7)), (NodeId(-1), Offset(0))].into(),
        tokens: [("store".into(), "tiger".into())].into(),
        places: [(1, BarePlace::Memory), (2, BarePlace::default())].into(),
    }
}

#[test]
fn bytes_and_schema_equal_those_of_an_entry_struct() {
    let Job { labels, offsets, tokens, places } = job();
    let with_entries = WithEntries { labels, offsets, tokens, places };
    assert_eq!(encode_checked(&job(), 0), encode_checked(&with_entries, 0));
    assert_eq!(Job::from_bytes(&with_entries.to_bytes(0).unwrap(), 0), Ok(job()));
    assert_eq!(breaks(WithEntries::SCHEMA, Job::SCHEMA), [""; 0]);
    assert_eq!(schema_json(Job::SCHEMA).replace("PlainMap", ""), schema_json(WithEntries::SCHEMA));
    assert_round_trip::<Job>();
}

#[test]
fn keys_can_borrow_and_values_can_be_generic() {
    #[derive(Debug, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    struct Borrowing<'a> {
        #[kafka(with = AsMap)]
        entries: BTreeMap<&'a str, i8>,
    }
    #[derive(Debug, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    struct Generic<V: Clone> {
        #[kafka(with = AsMap)]
        entries: BTreeMap<String, V>,
    }
    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    struct Both<'a, V: Clone> {
        #[kafka(with = AsMap)]
        entries: BTreeMap<&'a str, V>,
    }

    let borrowing = Borrowing { entries: [("a", 1), ("b", 2)].into() };
    let bytes = borrowing.to_bytes(0).unwrap();
    assert_eq!(bytes, b"\0\0\0\x02\0\x01a\x01\0\x01b\x02"[..]);
    assert_eq!(Borrowing::from_slice(&bytes, 0), Ok(borrowing));
    assert_eq!(Generic::<i8>::from_slice(&bytes, 0).unwrap().to_bytes(0).unwrap(), bytes);
    assert_eq!(Both::<i8>::from_slice(&bytes, 0).unwrap().to_bytes(0).unwrap(), bytes);
    assert!(Borrowing::from_slice(b"\0\0\0\x02\0\x01a\x01\0\x01a\x02", 0).is_err());
}

#[test]
fn only_secret_bytes_are_hidden() {
    let bytes = job().to_bytes(0).unwrap();
    let exported = OwnedMessage::parse(&schema_json(Job::SCHEMA)).unwrap().leak();
    for schema in [Job::SCHEMA, exported] {
        let value = inspect::read(schema, &bytes, 0, &DecodeOptions::new()).unwrap();
        let printed = format!("{value:?}");
        assert!(printed.contains("billing") && !printed.contains("7469"), "{printed}");
    }
}
