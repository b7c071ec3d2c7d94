//! Tests every kind of domain type with error responses and renaming, and in large arrays.
#![allow(clippy::unwrap_used, reason = "tests fail by panicking")]

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::fmt::Debug;
use std::marker::PhantomData;
use std::net::SocketAddr;
use std::num::NonZero;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use kafka_wire::gateway::{NameValue, Refusal, rename_message};

use kafka_wire::values::assert_round_trip;
use kafka_wire::{
    AsInt, AsMap, AsSet, AsString, Codec, Converted, Each, EpochMillis, ErrorCode, KafkaMessage,
    Millis, Parsed,
};

use crate::data_enums::Place;
use crate::newtype_attributes::{Policy, TopicName};
use crate::placeholders::{AsEndpoint, Host, Replicas, Retention};

const ELEMENTS: usize = 10_000;

/// A struct with one type in each position: inline, tagged, absent from version 0, and in an `Option`.
trait Row: for<'de> Codec<'de> + Debug + PartialEq + 'static {
    /// A value without defaults, unless `version` does not have the field.
    fn filled(version: i16) -> Self;
    fn topic(&mut self) -> &mut String;
}

#[derive(KafkaMessage)]
#[kafka(request, api_key = 900, versions = "0-1", flexible = "0+", response = Table<R>)]
struct TableRequest<R: Row> {
    #[kafka(skip)]
    row: PhantomData<R>,
}

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(response, api_key = 900, versions = "0-1", flexible = "0+")]
struct Table<R> {
    error_code: ErrorCode,
    first: R,
    rows: Vec<R>,
}

#[derive(KafkaMessage)]
#[kafka(map_entry)]
struct Label {
    key: String,
    value: String,
}

#[derive(KafkaMessage)]
#[kafka(map_entry)]
struct Placement {
    id: i32,
    place: Place,
}

fn label<M: FromIterator<(String, String)>>() -> M {
    [("a".to_owned(), "b".to_owned())].into_iter().collect()
}

macro_rules! rows {
    ($($test:ident: $ty:ty, [$($with:tt)*], [$($option:tt)*], $value:expr;)+) => {$(
        #[test]
        fn $test() {
            #[derive(Debug, PartialEq, KafkaMessage)]

            struct Positions {
                #[kafka($($with)*)]
                inline: $ty,
                #[kafka(tagged = 0, $($with)*)]
                tagged: $ty,
                #[kafka(versions = "1+", $($with)*)]
                late: $ty,
                #[kafka($($option)*)]
                #[kafka($($with)*)]
                option: Option<$ty>,
                #[kafka(entity = "topicName")]
                topic: String,
            }

            impl Row for Positions {
                fn filled(version: i16) -> Self {
                    let late = if version == 0 { Self::default().late } else { $value };
                    Self { inline: $value, tagged: $value, late, option: Some($value), topic: "t".into() }
                }

                fn topic(&mut self) -> &mut String {
                    &mut self.topic
                }
            }

            check::<Positions>();
        }
    )+};
}

rows! {
    as_int: u64, [with = AsInt<i64>], [none = -1], 7;
    as_int_non_zero: NonZero<u32>, [with = AsInt<i32>], [none = 0], NonZero::new(7).unwrap();
    millis: Duration, [with = Millis], [none = -1], Duration::from_secs(7);
    epoch_millis: SystemTime, [with = EpochMillis], [none = -1], SystemTime::UNIX_EPOCH + Duration::from_secs(7);
    as_string_address: SocketAddr, [with = AsString], [], ([10, 0, 0, 1], 9092).into();
    as_string_shared: Arc<str>, [with = AsString], [], "a".into();
    as_bytes: [u8; 40], [with = kafka_wire::AsBytes], [], [7; 40];
    parsed: Retention, [with = Parsed], [none = empty], Retention::Delete;
    converted: Replicas<3>, [with = Converted<i16>], [none = 0], Replicas(7);
    each: Vec<Duration>, [with = Each<Millis>], [], vec![Duration::from_secs(7)];
    each_of_a_slice: Arc<[i32]>, [with = Each], [], [7].into();
    as_set_tree: BTreeSet<String>, [with = AsSet], [], ["a".to_owned()].into();
    as_set_hash: HashSet<u64>, [with = AsSet<AsInt<i64>>], [none = empty], [7, 8].into();
    as_map_tree: BTreeMap<String, String>, [with = AsMap<Label>], [], label();
    as_map_hash: HashMap<String, String>, [with = AsMap<Label>], [], label();
    as_ordered_map: BTreeMap<String, String>, [with = kafka_wire::AsOrderedMap<Label>], [], label();
    validated_newtype: TopicName, [], [none = empty], "a".parse().unwrap();
    newtype_with_a_placeholder: Host, [], [], Host([10, 0, 0, 1].into());
    adapter_for_a_struct: SocketAddr, [with = AsEndpoint], [], ([10, 0, 0, 1], 9092).into();
    integer_enum: Policy, [], [none = -1], Policy::Delete;
    enum_with_data: Place, [], [], Place::Local(7);
    map_of_enums_with_data: BTreeMap<i32, Place>, [with = AsMap<Placement>], [], [(1, Place::Memory)].into();
}

fn check<R: Row>() {
    for (version, count) in [(0, 2), (1, ELEMENTS)] {
        let rows = std::iter::repeat_with(|| R::filled(version)).take(count).collect();
        let mut table = Table { error_code: ErrorCode::NONE, first: R::default(), rows };
        assert!(Table::from_bytes(&table.to_bytes(version).unwrap(), version).unwrap() == table);
        error_response_decodes::<R>(version);
        renaming_changes_only_the_names(&mut table, version);
    }
    // The model has no adapter for a struct that rejects its default.
    assert_round_trip::<Table<R>>();
}

fn error_response_decodes<R: Row>(version: i16) {
    let refusal = Refusal::new(ErrorCode::NOT_CONTROLLER, None);
    let body = refusal.answer_message(&TableRequest::<R>::default(), version).unwrap().unwrap();
    let expected = Table { error_code: ErrorCode::NOT_CONTROLLER, ..Table::default() };
    assert_eq!(Table::<R>::from_bytes(&body, version).unwrap(), expected);
}

fn renaming_changes_only_the_names<R: Row>(table: &mut Table<R>, version: i16) {
    let renamed = rename_message(table, version, &mut |name| {
        if name.field.name == "topic" {
            name.value = NameValue::Text("longer".into());
        }
    });
    assert!(renamed.unwrap());
    let mut expected = R::filled(version);
    *expected.topic() = "longer".to_owned();
    assert!(table.first == R::default() && table.rows.iter().all(|row| *row == expected));
}
