//! Tests every kind of domain type, in every position, with every feature.
//!
//! A new field type gets a line in `rows!`. A new feature gets a function in `check`.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::fmt::Debug;
use std::marker::PhantomData;
use std::net::SocketAddr;
use std::num::NonZero;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use kafka_wire::evolution::{Level, compare};
use kafka_wire::gateway::{NameValue, Refusal, rename_message};
use kafka_wire::inspect::{self, schema_json};
use kafka_wire::schemas::{OwnedMessage, OwnedType};
use kafka_wire::values::assert_round_trip;
use kafka_wire::{
    AsInt, AsMap, AsSet, AsString, Codec, Converted, DecodeOptions, Each, EpochMillis, ErrorCode,
    KafkaMessage, Millis, Parsed, json,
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
#[kafka(response, api_key = 900, versions = "0-1", flexible = "0+", optimize_for = speed)]
struct Table<R> {
    error_code: ErrorCode,
    first: R,
    rows: Vec<R>,
}

#[derive(KafkaMessage)]
#[kafka(response, api_key = 900, versions = "0-1", flexible = "0+", optimize_for = code_size)]
struct WalkedTable<R> {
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
            #[kafka(optimize_for = speed)]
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
    let exported = OwnedMessage::parse(&schema_json(Table::<R>::SCHEMA)).unwrap();
    for (version, count) in [(0, 2), (1, ELEMENTS)] {
        let rows = std::iter::repeat_with(|| R::filled(version)).take(count).collect();
        let mut table = Table { error_code: ErrorCode::NONE, first: R::default(), rows };
        both_paths_round_trip(&table, version);
        json_round_trips(&table, version);
        export_reads_and_writes_the_same_values(&table, &exported, version);
        error_response_decodes::<R>(version);
        renaming_changes_only_the_names(&mut table, version);
    }
    version_without_the_field_rejects_a_value::<R>();
    export_states_what_absent_fields_mean::<R>(&exported);
    assert_eq!(compare(&exported, &Table::<R>::SCHEMA.into()), []);
    evolution_check_reports_a_removed_tag::<R>(exported);
    assert_round_trip::<Table<R>>();
}

fn both_paths_round_trip<R: Row>(table: &Table<R>, version: i16) {
    let bytes = table.to_bytes(version).unwrap();
    assert_eq!(table.encoded_len(version).unwrap(), bytes.len());
    assert!(Table::from_bytes(&bytes, version).unwrap() == *table);
    let walked = WalkedTable::<R>::from_bytes(&bytes, version).unwrap();
    assert!(walked.first == table.first && walked.rows == table.rows);
    assert!(walked.to_bytes(version).unwrap() == bytes);
}

fn json_round_trips<R: Row>(table: &Table<R>, version: i16) {
    let json = json::to_json(table, version).unwrap();
    assert!(json::from_json::<Table<R>>(&json, version).unwrap() == *table);
}

fn export_reads_and_writes_the_same_values<R: Row>(
    table: &Table<R>,
    exported: &OwnedMessage,
    version: i16,
) {
    let (schema, bytes) = (exported.leak(), table.to_bytes(version).unwrap());
    // The untyped tree of such small fields is too large for the default limit, whatever their types.
    let options = DecodeOptions::new().with_memory_limit(100 << 20);
    let value = inspect::read(schema, &bytes, version, &options).unwrap();
    let written = inspect::write(schema, &value, version).unwrap();
    assert!(Table::from_slice(&written, version).unwrap() == *table);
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

fn version_without_the_field_rejects_a_value<R: Row>() {
    let error = Table { first: R::filled(1), ..Table::default() }.to_bytes(0).unwrap_err();
    assert!(error.to_string().starts_with("Table.first.late: the field exists only"), "{error}");
}

/// A reader with only the export gets our value for an absent field, or is told that it does not.
fn export_states_what_absent_fields_mean<R: Row>(exported: &OwnedMessage) {
    let fields = &exported.root.fields[1].ty.nested().unwrap().fields;
    let ours = Table::<R>::default().to_bytes(1).unwrap();
    let ours = inspect::read(exported.leak(), &ours, 1, &DecodeOptions::new()).unwrap();
    let Some(inspect::Value::Struct(ours)) = ours.get("First") else { panic!("{ours:?}") };
    let absent = inspect::StructValue::new(ours.schema());
    for field in &fields[..3] {
        let name = &field.schema_name;
        let has_no_default = matches!(field.ty, OwnedType::Bytes | OwnedType::Struct(_));
        let is_told = has_no_default && field.docs.contains("Placeholder bytes");
        assert!(is_told || ours.get(name) == absent.get(name), "{name}: {ours:?}");
        assert_eq!(ours.get(name), ours.get("Inline"), "a reader loses {name}");
    }
}

fn evolution_check_reports_a_removed_tag<R: Row>(mut exported: OwnedMessage) {
    let OwnedType::Struct(row) = &mut Arc::make_mut(&mut exported.root).fields[1].ty else {
        panic!()
    };
    Arc::make_mut(row).fields.remove(1);
    let found = compare(&Table::<R>::SCHEMA.into(), &exported);
    let broken: Vec<_> =
        found.iter().filter(|it| it.is_violation(Level::Wire)).map(|it| it.key()).collect();
    assert_eq!(broken, ["Table.First.Tagged field-gone 0-1"]);
}
