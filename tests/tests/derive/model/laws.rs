//! The laws that every derived type obeys. They run in the generated program.

use std::fmt::Debug;
use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;
use std::{fs, panic, process};

use kafka_wire::evolution::{Level, Rule, check_committed, compare};
use kafka_wire::inspect::{self, schema_json};
use kafka_wire::schemas::OwnedMessage;
use kafka_wire::values::{assert_round_trip, assert_round_trip_keeps};
use kafka_wire::{
    Codec, DecodeError, DecodeErrorKind, DecodeOptions, KafkaMessage, MessageSchema, json,
};
use serde_json::json;

use super::reference::{self, At};
use super::rust_types::{GENERATES_IDS, Make, make};
use super::shapes::{Message, Value};
use super::values::{Quality, Values};
use super::{Random, generate, java};

const VALUES_PER_VERSION: usize = 8;

type Law = fn(&Model);

const LAWS: [(&str, Law); 7] = [
    ("encoding matches the model", encoding_matches_the_model),
    ("decoding matches the model", decoding_matches_the_model),
    ("the export loads", the_export_loads),
    ("the export has the model's values", the_export_has_the_values),
    ("every reader agrees", every_reader_agrees),
    ("the evolution check is sound", the_evolution_check_is_sound),
    ("the test helpers are fair", the_test_helpers_are_fair),
];

/// Exits with an error if a message breaks a law.
pub(super) fn check_all(subjects: &[(u64, Subject)]) {
    let models: Vec<_> =
        subjects.iter().map(|(seed, subject)| Model::new(*seed, *subject)).collect();
    let replies = java::ask(&models);
    let mut has_failed = false;
    for model in &models {
        let mut check = |name: &str, law: &dyn Fn()| {
            if panic::catch_unwind(panic::AssertUnwindSafe(law)).is_err() {
                eprintln!(
                    "seed {} breaks the law that {name}:\n{}",
                    model.seed, model.message.source
                );
                has_failed = true;
            }
            GENERATES_IDS.store(false, Relaxed);
        };
        LAWS.iter().for_each(|(name, law)| check(name, &|| law(model)));
        check("Kafka's classes agree", &|| java::classes_agree(model, &replies));
    }
    process::exit(has_failed.into());
}

/// The generic code for one message, which is all that is compiled for each.
#[derive(Clone, Copy)]
pub(super) struct Subject {
    pub(super) schema: &'static MessageSchema,
    mutant: &'static MessageSchema,
    /// The message with straight-line code, and then as the only field of a message without it.
    encode: [Encode; 2],
    decode: [Decode; 2],
    assert_round_trips: fn(&[&Value]),
}

type Encode = fn(&Value, i16) -> Option<Vec<u8>>;

/// Fails unless the bytes decode to the given value, or are rejected if there is none.
type Decode = fn(&'static [u8], i16, Option<&Value>) -> Option<DecodeError>;

pub(super) trait Typed: KafkaMessage + Codec<'static> + Make + Debug + PartialEq {}
impl<M: KafkaMessage + Codec<'static> + Make + Debug + PartialEq> Typed for M {}

impl Subject {
    pub(super) const fn of<M: Typed, Walked: Typed, Mutant: KafkaMessage>() -> Self {
        Self {
            schema: M::SCHEMA,
            mutant: Mutant::SCHEMA,
            encode: [encode::<M>, encode::<Walked>],
            decode: [decode::<M>, decode::<Walked>],
            assert_round_trips: |values| {
                assert_round_trip::<M>();
                assert_round_trip_keeps(values.iter().map(|it| make(it)).chain([M::default()]));
            },
        }
    }
}

fn encode<M: Typed>(value: &Value, version: i16) -> Option<Vec<u8>> {
    let message: M = make(value);
    let bytes = message.to_bytes(version).ok().map(Vec::from);
    assert_eq!(message.encoded_len(version).ok(), bytes.as_ref().map(Vec::len), "{message:?}");
    bytes
}

fn decode<M: Typed>(
    bytes: &'static [u8],
    version: i16,
    expected: Option<&Value>,
) -> Option<DecodeError> {
    let (found, expected) = (M::from_slice(bytes, version), expected.map(make::<M>));
    let is_right = match (&found, &expected) {
        // The bytes show the order of an ordered map. A value with NaN does not equal itself.
        (Ok(found), Some(expected)) => {
            (found == expected || expected.ne(expected))
                && found.to_bytes(version).ok() == expected.to_bytes(version).ok()
        }
        (found, expected) => found.is_err() && expected.is_none(),
    };
    assert!(is_right, "{bytes:02x?} in version {version} is {found:?}, not {expected:?}");
    found.err()
}

pub(super) struct Model {
    pub(super) seed: u64,
    pub(super) subject: Subject,
    pub(super) message: Message,
    cases: Vec<Case>,
}

pub(super) struct Case {
    pub(super) at: At,
    quality: Quality,
    value: Value,
    bytes: Option<Vec<u8>>,
}

impl Model {
    fn new(seed: u64, subject: Subject) -> Self {
        let message = generate::message(seed);
        let (mut cases, mut random) = (Vec::new(), Random(seed));
        for version in message.versions.clone() {
            let is_flexible = version >= message.flexible;
            for quality in [Quality::Kept, Quality::Lossy, Quality::Foreign] {
                let at = At { version, is_flexible, validates: true };
                let mut values =
                    Values { random: Random(random.next()), version, is_flexible, quality };
                for _ in 0..VALUES_PER_VERSION {
                    let value = values.of_struct(&message.root);
                    let validates = quality != Quality::Foreign;
                    let bytes = reference::encode(&message.root, &value, At { validates, ..at });
                    cases.push(Case { at, quality, value, bytes });
                }
            }
        }
        Self { seed, subject, message, cases }
    }

    /// The bytes of each Rust value that can be encoded.
    pub(super) fn encoded(&self) -> impl Iterator<Item = (At, &[u8])> {
        let typed = self.cases.iter().filter(|case| case.quality != Quality::Foreign);
        typed.filter_map(|case| Some((case.at, case.bytes.as_deref()?)))
    }

    /// The bytes of all cases, each also with one byte changed.
    fn inputs(&self) -> Vec<(At, &'static [u8])> {
        let (mut inputs, mut random) = (Vec::new(), Random(self.seed));
        for case in &self.cases {
            let Some(bytes) = &case.bytes else { continue };
            let mut changed = bytes.clone();
            match changed.get_mut(random.below(bytes.len() + 1)) {
                Some(byte) => *byte = random.pick(&[0, 1, 2, 0xff]),
                None => changed.push(0),
            }
            inputs.extend([bytes.clone(), changed].map(|bytes| (case.at, &*bytes.leak())));
        }
        inputs
    }

    pub(super) fn export(&self) -> OwnedMessage {
        let export = schema_json(self.subject.schema);
        OwnedMessage::parse(&export).unwrap_or_else(|error| panic!("{error}\n{export}"))
    }

    fn decode(&self, bytes: &[u8], at: At) -> Option<Value> {
        reference::decode(&self.message.root, bytes, at)
    }

    pub(super) fn view(&self, bytes: &[u8], at: At) -> serde_json::Value {
        let value =
            self.decode(bytes, at).unwrap_or_else(|| panic!("{bytes:02x?} does not decode"));
        reference::view(&self.message.root, &value, &self.message.versions)
    }
}

/// Appends the empty tag section of the message that wraps the tested one.
fn wrapped(bytes: &[u8], at: At) -> Vec<u8> {
    bytes.iter().copied().chain(at.is_flexible.then_some(0)).collect()
}

fn encoding_matches_the_model(model: &Model) {
    let [straight, walked] = model.subject.encode;
    for Case { at, value, bytes, .. } in
        model.cases.iter().filter(|it| it.quality != Quality::Foreign)
    {
        let version = at.version;
        assert_eq!(straight(value, version), *bytes, "{value:?} in version {version}");
        let bytes = bytes.as_ref().map(|bytes| wrapped(bytes, *at));
        assert_eq!(walked(value, version), bytes, "{value:?} in version {version}, walked");
    }
    for (at, bytes) in model.encoded() {
        assert!(model.decode(bytes, at).is_some(), "{bytes:02x?} encodes, but does not decode");
    }
}

fn decoding_matches_the_model(model: &Model) {
    let [straight, walked] = model.subject.decode;
    for (at, bytes) in model.inputs() {
        let expected = model.decode(bytes, at);
        let error = straight(bytes, at.version, expected.as_ref());
        // The wrapper could take trailing bytes for its tag section.
        if !error.is_some_and(|it| matches!(it.kind(), DecodeErrorKind::TrailingBytes { .. })) {
            walked(wrapped(bytes, at).leak(), at.version, expected.as_ref());
        }
    }
}

fn the_export_loads(model: &Model) {
    let (schema, directory) = (model.subject.schema, model.seed.to_string());
    fs::create_dir_all(&directory).unwrap();
    for generates_ids in [false, true] {
        GENERATES_IDS.store(generates_ids, Relaxed);
        // The export numbers structs that have the same name.
        let mut differences = compare(&model.export(), &schema.into());
        differences.retain(|it| it.rule != Rule::StructRenamed);
        assert_eq!(differences, []);
        fs::write(format!("{directory}/{}.json", schema.name()), schema_json(schema)).unwrap();
        assert_eq!(check_committed(&directory, &[schema], Level::Source), Ok(()));
    }
}

fn the_export_has_the_values(model: &Model) {
    let export = model.export().leak();
    for (at, bytes) in model.encoded() {
        let read = inspect::read(export, bytes, at.version, &DecodeOptions::new()).unwrap();
        assert_agrees(
            &model.view(bytes, at),
            &view_of(&inspect::Value::Struct(read.clone())),
            bytes,
            at,
        );
        let written = inspect::write(export, &read, at.version).unwrap();
        assert_agrees(&model.view(bytes, at), &model.view(&written, at), bytes, at);
    }
}

/// Each reader passes on the value, or a value that is rejected too. It rejects a wrong structure.
fn every_reader_agrees(model: &Model) {
    let (options, export) = (DecodeOptions::new(), model.export().leak());
    for (index, (at @ At { version, .. }, bytes)) in model.inputs().into_iter().enumerate() {
        let schema = if index % 4 < 2 { model.subject.schema } else { export };
        let by_schema = inspect::read(schema, bytes, version, &options).ok();
        let by_schema = by_schema.map(|value| inspect::write(schema, &value, version).unwrap());
        let by_json = json::View::new(schema, bytes, version, &options).ok().map(|view| {
            let text = serde_json::to_string(&view).unwrap();
            json::encode_str(schema, &text, view.unknown_tagged_fields(), version).unwrap()
        });

        let expected = model.decode(bytes, at);
        let error = model.subject.decode[0](bytes, version, expected.as_ref());
        let is_malformed = error.is_some_and(|it| {
            !matches!(it.kind(), DecodeErrorKind::Conversion(_))
                || it.to_string().contains("variant")
        });
        // Derived code omits a tag with only defaults too, so an `optional` field in it becomes `None`.
        let encoded =
            expected.as_ref().and_then(|it| reference::encode(&model.message.root, it, at));
        let passed_on =
            encoded.and_then(|bytes| model.decode(&bytes, at)).or_else(|| expected.clone());
        for (reader, written) in [("inspect", by_schema), ("JSON", by_json)] {
            let found = written.as_ref().and_then(|written| model.decode(written, at));
            let is_same = found == expected || found == passed_on || expected.ne(&expected);
            assert!(
                is_same && !(is_malformed && written.is_some()),
                "{reader} turns {bytes:02x?} into {written:02x?} in version {version}"
            );
        }
    }
}

fn the_evolution_check_is_sound(model: &Model) {
    let Message { root, mutant, versions, .. } = &model.message;
    let (export, mutated) = (model.export(), OwnedMessage::from(model.subject.mutant));
    for (index, field) in mutant.fields.iter().enumerate() {
        let mut schema = export.clone();
        Arc::make_mut(&mut schema.root).fields[index] = mutated.root.fields[index].clone();
        let is_reported = compare(&export, &schema)
            .iter()
            .any(|it| it.is_violation(Level::Wire) || it.rule == Rule::FieldRenamed);
        let mut next = root.clone();
        next.fields[index] = field.clone();
        // The check knows that an adapter rejects a scalar only from its placeholder.
        let validates = reference::placeholder(field).is_some()
            && reference::placeholder(&root.fields[index]).is_none();
        for (at, bytes) in model.encoded().filter(|_| !is_reported) {
            let (old, new) =
                (model.view(bytes, at), reference::decode(&next, bytes, At { validates, ..at }));
            let new = new.map(|value| reference::view(&next, &value, versions));
            assert!(
                new.as_ref().is_some_and(|new| agrees(&old, new)),
                "{} is not reported, but {old} becomes {new:?} in version {}",
                field.name,
                at.version,
            );
        }
    }
}

fn the_test_helpers_are_fair(model: &Model) {
    let kept =
        model.cases.iter().filter(|case| case.quality == Quality::Kept && case.bytes.is_some());
    (model.subject.assert_round_trips)(&kept.map(|case| &case.value).collect::<Vec<_>>());
}

#[track_caller]
pub(super) fn assert_agrees(
    expected: &serde_json::Value,
    found: &serde_json::Value,
    bytes: &[u8],
    at: At,
) {
    assert!(
        agrees(expected, found),
        "{bytes:02x?} in version {} is {found}, not {expected}",
        at.version
    );
}

/// Whether `found` has everything in the [view](reference::view) `expected`.
fn agrees(expected: &serde_json::Value, found: &serde_json::Value) -> bool {
    use serde_json::Value::{Array, Object, String};
    match (expected, found) {
        (Object(fields), String(text)) if fields.contains_key("unstated") => {
            text.is_empty() || fields["unstated"] == *text
        }
        (_, Object(fields)) if expected.is_string() && fields.contains_key("unstated") => {
            fields["unstated"] == *expected
        }
        (Object(fields), Object(_)) => {
            fields.iter().all(|(name, value)| agrees(value, &found[name]))
        }
        (Array(a), Array(b)) => a.len() == b.len() && a.iter().zip(b).all(|(a, b)| agrees(a, b)),
        _ => expected == found,
    }
}

pub(super) fn view_of(value: &inspect::Value) -> serde_json::Value {
    match value {
        inspect::Value::Bool(value) => json!(value),
        inspect::Value::Int(number) => json!(number),
        inspect::Value::Float(number) => json!(number),
        inspect::Value::Uuid(uuid) => json!(hex::encode(uuid)),
        inspect::Value::Text(text) => json!(text),
        inspect::Value::Bytes(bytes) => json!(hex::encode(bytes)),
        inspect::Value::Array(elements) => elements.iter().map(view_of).collect(),
        inspect::Value::Struct(value) => value
            .fields()
            .map(|(field, value)| (field.schema_name.to_lowercase(), view_of(value)))
            .collect(),
        _ => json!(null),
    }
}
