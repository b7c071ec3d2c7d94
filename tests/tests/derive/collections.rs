//! Tests that a set or map that encodes also decodes.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

use std::assert_matches;
use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::num::NonZero;
use std::time::{Duration, SystemTime};

use kafka_wire::evolution::differences_from_kafka;
use kafka_wire::values::assert_round_trip;
use kafka_wire::{
    Adapter, AsMap, AsSet, Codec, Converted, DecodeErrorKind, DecodeOptions, EpochMillis,
    KafkaMessage, Reader, Writer, messages,
};

use crate::encoding_checks::encode_checked;

/// Declares the message `$name` with one field, `value`.
macro_rules! one {
    ($name:ident, $ty:ty, $($attribute:tt)+) => {
        #[derive(Debug, PartialEq, KafkaMessage)]
        #[kafka(data, versions = "0-1", flexible = "1+")]
        struct $name {
            #[kafka($($attribute)+)]
            value: $ty,
        }
    };
}

#[derive(KafkaMessage)]
#[kafka(map_entry)]
struct Label {
    key: String,
    value: String,
}

#[derive(Debug, Clone, PartialEq, KafkaMessage)]
struct Labeled {
    #[kafka(with = AsMap<Label>)]
    labels: BTreeMap<String, String>,
}

#[test]
fn many_small_maps_decode_with_default_options() {
    one!(Table, Vec<Labeled>, name = "Rows");
    let labeled = Labeled { labels: [("a".into(), "b".into())].into() };
    let table = Table { value: vec![labeled; 100_000] };
    let bytes = table.to_bytes(1).unwrap();
    assert!(Table::from_bytes(&bytes, 1).unwrap() == table);

    // An explicit limit is not raised, even if it equals the default.
    let options = DecodeOptions::new().with_memory_limit(16 * bytes.len());
    let error = Table::from_bytes_with(&bytes, 1, &options).unwrap_err();
    assert!(error.to_string().contains("with_memory_limit"), "{error}");

    // The raise ends with the message, and the reader's own budget is used up.
    let mut reader = Reader::new(&bytes, &DecodeOptions::new());
    Table::read(&mut reader, 1).unwrap();
    assert!(reader.reserve(1).is_err());
}

#[test]
fn message_with_a_map_may_use_128_times_its_size() {
    #[derive(Debug, Clone, PartialEq, KafkaMessage)]
    struct Large {
        labeled: Labeled,
        #[kafka(skip)]
        padding: [[u64; 32]; 2],
    }
    one!(Table, Vec<Large>, name = "Rows");

    let bytes = Table { value: vec![Large::default(); 30_000] }.to_bytes(1).unwrap();
    let limit = u32::try_from(128 * bytes.len()).unwrap();
    let kind = Table::from_bytes(&bytes, 1).unwrap_err().kind();
    assert_matches!(kind, DecodeErrorKind::MemoryLimit { limit: Some(found), .. } if found == limit);
}

#[track_caller]
fn assert_collides<'de, M: KafkaMessage + Codec<'de>>(message: &M, version: i16) {
    let error = message.to_bytes(version).unwrap_err();
    assert!(error.to_string().contains("are equal on the wire"), "{error}");
    let appended =
        Writer::append(&mut b"earlier".to_vec(), |writer| message.write(writer, version));
    assert_eq!(appended.unwrap_err().kind(), error.kind());
    assert_eq!(message.encoded_len(version), Err(error));
}

fn close_times() -> [SystemTime; 2] {
    [0, 300].map(|micros| SystemTime::UNIX_EPOCH + Duration::from_micros(micros))
}

#[test]
fn keys_that_an_adapter_rounds_together_fail_to_encode() {
    #[derive(KafkaMessage)]
    #[kafka(map_entry)]
    struct Lease {
        #[kafka(with = EpochMillis)]
        expires: SystemTime,
        node: i32,
    }
    #[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, KafkaMessage)]
    struct Deadline(#[kafka(with = EpochMillis)] SystemTime);
    one!(Leases, HashMap<SystemTime, i32>, with = AsMap<Lease>, versions = "1+", tagged = 0);
    one!(Deadlines, Option<BTreeSet<Deadline>>, with = AsSet);

    assert_collides(&Leases { value: close_times().into_iter().zip(1..).collect() }, 1);
    for version in 0..=1 {
        assert_collides(&Deadlines { value: Some(close_times().map(Deadline).into()) }, version);
    }
}

#[test]
fn elements_that_differ_only_in_an_absent_field_fail_to_encode() {
    #[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, KafkaMessage)]
    struct Replica {
        #[kafka(versions = "1+", ignorable)]
        rack: i8,
        node: i8,
    }
    one!(Replicas, BTreeSet<Replica>, with = AsSet);

    // The two elements for node 1 are not neighbors.
    let value = [(1, 1), (1, 2), (2, 1)].map(|(rack, node)| Replica { rack, node }).into();
    let replicas = Replicas { value };
    assert_collides(&replicas, 0);
    assert_eq!(Replicas::from_bytes(&encode_checked(&replicas, 1), 1).unwrap(), replicas);
}

#[test]
fn keys_that_a_custom_entry_or_a_fallback_merges_fail_to_encode() {
    #[derive(KafkaMessage)]
    struct Lowercase {
        value: i8,
        key: String,
    }
    impl From<(String, i8)> for Lowercase {
        fn from((key, value): (String, i8)) -> Self {
            Self { value, key: key.to_lowercase() }
        }
    }
    impl From<Lowercase> for (String, i8) {
        fn from(entry: Lowercase) -> Self {
            (entry.key, entry.value)
        }
    }
    #[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, KafkaMessage)]
    #[repr(i8)]
    enum Level {
        Low,
        #[kafka(fallback)]
        Other(i8),
    }
    one!(Headers, BTreeMap<String, i8>, with = AsMap<Lowercase>);
    one!(Levels, BTreeSet<Level>, with = AsSet);

    let headers =
        |keys: [&str; 3]| Headers { value: keys.map(Into::into).into_iter().zip(1..).collect() };
    assert_collides(&headers(["A", "B", "a"]), 0);
    assert!(headers(["a", "b", "c"]).to_bytes(0).is_ok());
    assert_collides(&Levels { value: [Level::Low, Level::Other(0)].into() }, 0);
}

#[test]
fn a_custom_entry_may_take_its_key_from_the_value() {
    #[derive(Debug, Clone, PartialEq, KafkaMessage)]
    struct Topic {
        name: String,
        partitions: i32,
    }
    impl From<(String, Topic)> for Topic {
        fn from((_, topic): (String, Topic)) -> Self {
            topic
        }
    }
    impl From<Topic> for (String, Topic) {
        fn from(topic: Topic) -> Self {
            (topic.name.clone(), topic)
        }
    }
    one!(Topics, BTreeMap<String, Topic>, with = AsMap<Topic>);

    let topics = |names: [&str; 3]| {
        let values = names.map(|name| Topic { name: name.into(), partitions: 3 });
        Topics { value: ["a", "b", "c"].map(Into::into).into_iter().zip(values).collect() }
    };
    let distinct = topics(["a", "b", "c"]);
    assert_eq!(Topics::from_bytes(&encode_checked(&distinct, 1), 1).unwrap(), distinct);
    assert_collides(&topics(["a", "a", "c"]), 1);
    assert_collides(&topics(["a", "b", "b"]), 1);
}

#[test]
fn keys_that_a_custom_entry_rounds_together_fail_to_encode() {
    #[derive(KafkaMessage)]
    struct Lease {
        node: i32,
        #[kafka(with = EpochMillis)]
        expires: SystemTime,
    }
    impl From<(SystemTime, i32)> for Lease {
        fn from((expires, node): (SystemTime, i32)) -> Self {
            Self { node, expires }
        }
    }
    impl From<Lease> for (SystemTime, i32) {
        fn from(lease: Lease) -> Self {
            (lease.expires, lease.node)
        }
    }
    one!(Leases, BTreeMap<SystemTime, i32>, with = AsMap<Lease>);
    one!(MaybeLeases, Option<BTreeMap<SystemTime, i32>>, with = AsMap<Lease>);

    let value: BTreeMap<_, _> = close_times().into_iter().zip(1..).collect();
    for version in 0..=1 {
        assert_collides(&Leases { value: value.clone() }, version);
        assert_collides(&MaybeLeases { value: Some(value.clone()) }, version);
    }
}

#[test]
fn a_custom_entry_converts_only_pairs_from_the_map() {
    #[derive(KafkaMessage)]
    struct Span {
        start: u16,
        length: u16,
    }
    impl From<(u16, u16)> for Span {
        fn from((start, end): (u16, u16)) -> Self {
            Self { start, length: end.strict_sub(start) }
        }
    }
    impl From<Span> for (u16, u16) {
        fn from(span: Span) -> Self {
            (span.start, span.start + span.length)
        }
    }
    one!(Spans, BTreeMap<u16, u16>, with = AsMap<Span>);

    let spans = Spans { value: [(0, 5), (10, 12), (20, 30)].into() };
    assert_eq!(Spans::from_bytes(&encode_checked(&spans, 1), 1).unwrap(), spans);
}

#[test]
fn a_custom_entry_converts_only_values_from_the_map() {
    #[derive(KafkaMessage)]
    struct Weight {
        id: i32,
        weight: i32,
    }
    impl From<(i32, NonZero<i32>)> for Weight {
        fn from((id, weight): (i32, NonZero<i32>)) -> Self {
            Self { id, weight: weight.get() }
        }
    }
    impl From<Weight> for (i32, NonZero<i32>) {
        fn from(entry: Weight) -> Self {
            (entry.id, entry.weight.try_into().unwrap())
        }
    }
    one!(Weights, HashMap<i32, NonZero<i32>>, with = AsMap<Weight>);

    let weights = Weights { value: (1..4).map(|id| (id, id.try_into().unwrap())).collect() };
    assert_eq!(Weights::from_bytes(&encode_checked(&weights, 1), 1).unwrap(), weights);
}

#[test]
fn nested_custom_entries_encode_each_value_once() {
    thread_local!(static WRITES: Cell<usize> = const { Cell::new(0) });
    struct Counting;
    impl Adapter<i8> for Counting {
        type Wire = i8;

        fn to_wire(value: &i8) -> Result<i8, &'static str> {
            WRITES.set(WRITES.get() + usize::from(*value == 7));
            Ok(*value)
        }

        fn from_wire(wire: i8) -> Result<i8, &'static str> {
            Ok(wire)
        }

        fn placeholder() -> i8 {
            0
        }
    }
    #[derive(Debug, Clone, PartialEq, KafkaMessage)]
    struct Leaf(#[kafka(with = Counting)] i8);

    #[derive(KafkaMessage)]
    struct Inner {
        key: i8,
        leaf: Leaf,
    }
    impl From<(i8, Leaf)> for Inner {
        fn from((key, leaf): (i8, Leaf)) -> Self {
            Self { key, leaf }
        }
    }
    impl From<Inner> for (i8, Leaf) {
        fn from(entry: Inner) -> Self {
            (entry.key, entry.leaf)
        }
    }
    #[derive(KafkaMessage)]
    struct Outer {
        key: i8,
        #[kafka(with = AsMap<Inner>)]
        leaves: BTreeMap<i8, Leaf>,
    }
    impl From<(i8, BTreeMap<i8, Leaf>)> for Outer {
        fn from((key, leaves): (i8, BTreeMap<i8, Leaf>)) -> Self {
            Self { key, leaves }
        }
    }
    impl From<Outer> for (i8, BTreeMap<i8, Leaf>) {
        fn from(entry: Outer) -> Self {
            (entry.key, entry.leaves)
        }
    }
    one!(Tree, BTreeMap<i8, BTreeMap<i8, Leaf>>, with = AsMap<Outer>);

    let leaves = BTreeMap::from([(1, Leaf(7)), (2, Leaf(7))]);
    let tree = Tree { value: [(1, leaves.clone()), (2, leaves)].into() };
    Writer::append(&mut Vec::new(), |writer| tree.write(writer, 1)).unwrap();
    assert_eq!(WRITES.get(), 4);
    assert_eq!(Tree::from_bytes(&encode_checked(&tree, 1), 1).unwrap(), tree);
}

#[test]
fn a_single_custom_entry_is_not_converted_back() {
    #[derive(KafkaMessage)]
    struct OneWay {
        key: i8,
        value: i8,
    }
    impl From<(i8, i8)> for OneWay {
        fn from((key, value): (i8, i8)) -> Self {
            Self { key, value }
        }
    }
    impl From<OneWay> for (i8, i8) {
        fn from(_: OneWay) -> Self {
            unreachable!("one key cannot collide")
        }
    }
    one!(Single, BTreeMap<i8, i8>, with = AsMap<OneWay>);

    assert_eq!(Single { value: [(5, 6)].into() }.to_bytes(0).unwrap()[..], [0, 0, 0, 1, 5, 6]);
}

thread_local!(static CLONES: Cell<usize> = const { Cell::new(0) });

/// Counts its clones.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, KafkaMessage)]
struct Counted(i8);

impl Clone for Counted {
    fn clone(&self) -> Self {
        CLONES.set(CLONES.get() + 1);
        Self(self.0)
    }
}

#[test]
fn encoding_clones_no_element_key_or_value() {
    #[derive(KafkaMessage)]
    #[kafka(map_entry)]
    struct Entry<'a> {
        key: &'a str,
        #[kafka(tagged = 0)]
        value: Counted,
    }
    #[derive(Debug, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "0+")]
    struct Both<'a> {
        #[kafka(with = AsSet)]
        set: BTreeSet<Counted>,
        #[kafka(with = AsMap<Entry<'a>>, tagged = 0)]
        map: BTreeMap<&'a str, Counted>,
        #[kafka(with = AsMap)]
        plain: BTreeMap<Counted, Counted>,
    }

    let both = Both {
        set: [1, 2].map(Counted).into(),
        map: [("a", Counted(0)), ("b", Counted(1))].into(),
        plain: [(Counted(3), Counted(4)), (Counted(5), Counted(6))].into(),
    };
    let bytes = encode_checked(&both, 0);
    assert_eq!(CLONES.get(), 0);
    assert_eq!(hex::encode(&bytes), "0301020303040005060001000a03026100026201000101");
    assert_eq!(Both::from_bytes(&bytes, 0).unwrap(), both);
}

#[test]
fn tagged_field_is_converted_once() {
    #[derive(Debug, Clone, Default, PartialEq)]
    struct List(Vec<Counted>);
    impl From<Vec<Counted>> for List {
        fn from(elements: Vec<Counted>) -> Self {
            Self(elements)
        }
    }
    impl From<List> for Vec<Counted> {
        fn from(list: List) -> Self {
            list.0
        }
    }
    one!(Tagged, List, with = Converted<Vec<Counted>>, versions = "1+", tagged = 0);

    Tagged { value: List(vec![Counted(1)]) }.to_bytes(1).unwrap();
    assert_eq!(CLONES.get(), 1);
}

#[test]
#[should_panic(expected = "re-encoding changes the bytes")]
fn round_trip_assertion_finds_a_changed_element_of_a_set() {
    struct Negated;
    impl Adapter<i8> for Negated {
        type Wire = i8;

        fn to_wire(number: &i8) -> Result<i8, &'static str> {
            Ok(!number)
        }
        fn from_wire(number: i8) -> Result<i8, &'static str> {
            Ok(number)
        }
        fn placeholder() -> i8 {
            0
        }
    }
    one!(Numbers, BTreeSet<i8>, with = AsSet<Negated>);

    assert_round_trip::<Numbers>();
}

#[test]
fn comparison_with_kafka_reports_a_set_or_map_unless_the_array_has_a_map_key() {
    #[derive(KafkaMessage)]
    struct Filter(#[kafka(with = AsSet)] BTreeSet<String>);
    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 42, versions = "0", flexible = "2+", response = messages::DeleteGroupsResponse)]
    struct DeleteGroupsRequest {
        groups_names: Filter,
    }
    #[derive(KafkaMessage)]
    #[kafka(map_entry)]
    struct Outcome {
        group_id: String,
        error_code: i16,
    }
    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 42, versions = "0", flexible = "2+")]
    struct DeleteGroupsResponse {
        throttle_time_ms: i32,
        #[kafka(with = AsMap<Outcome>)]
        results: BTreeMap<String, i16>,
    }

    let [found] = &differences_from_kafka(DeleteGroupsRequest::SCHEMA)[..] else { panic!() };
    assert!(found.to_string().contains("GroupsNames has no `mapKey`"), "{found}");
    assert!(differences_from_kafka(DeleteGroupsResponse::SCHEMA).is_empty());
}
