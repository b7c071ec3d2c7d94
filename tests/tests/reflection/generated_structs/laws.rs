//! The laws of the comparison with Kafka. The test appends the copies and `main`.

use std::time::Duration;

use kafka_wire::evolution::{assert_matches_kafka, differences_from_kafka};
use kafka_wire::inspect::{self, StructValue, Value};
use kafka_wire::values::Values;
use kafka_wire::{
    DecodeOptions, FieldType, KafkaMessage, KafkaMessageOwned, MessageKind, MessageSchema, Millis,
    messages,
};

/// A right copy passes, and has Kafka's bytes.
fn passes_and_has_kafkas_bytes<M: KafkaMessageOwned>() {
    assert_matches_kafka::<M>();
    has_kafkas_bytes(M::SCHEMA, |bytes, from, to| {
        Some(M::from_slice(bytes, from).ok()?.to_bytes(to).ok()?.to_vec())
    });
}

/// In a copy that passes, `None` encodes to Kafka's stated default. `message` holds only that field.
fn none_encodes_to<M: KafkaMessageOwned>(message: M, default: &[u8]) {
    assert_eq!(message.to_bytes(0).unwrap(), default, "{}", M::SCHEMA.name());
}

/// A wrong copy does not pass. The suggestion undoes its mistake, and leaves all other fields alone.
fn is_told(own: &MessageSchema, wrong_fields: &[&str], suggestion: &str) {
    let differences = differences_from_kafka(own);
    assert!(
        !differences.is_empty(),
        "{} passes, although {wrong_fields:?} need {suggestion}",
        own.name()
    );
    for difference in differences {
        let is_wrong = wrong_fields.iter().any(|field| difference.place.ends_with(field));
        assert!(
            is_wrong && difference.text.contains(suggestion),
            "{difference}, but {wrong_fields:?} need {suggestion}"
        );
    }
}

/// Whatever the copy decodes in one version and encodes in any, Kafka's message encodes alike.
fn has_kafkas_bytes(own: &MessageSchema, convert: fn(&[u8], i16, i16) -> Option<Vec<u8>>) {
    let kafka = messages::schema(own.name()).unwrap();
    let read = |bytes: &[u8], version| {
        inspect::read(kafka, bytes, version, &DecodeOptions::new()).unwrap()
    };
    let mut values = Values::new(1);
    let mut compared = 0;

    for from in own.versions.iter() {
        let mut inputs = vec![inspect::write(kafka, &StructValue::new(&kafka.root), from).unwrap()];
        inputs.extend((0..4).map(|_| values.bytes(kafka, from).unwrap().to_vec()));

        for bytes in inputs {
            let value = read(&bytes, from);
            for to in own.versions.iter() {
                let (Some(ours), Ok(theirs)) =
                    (convert(&bytes, from, to), inspect::write(kafka, &value, to))
                else {
                    continue;
                };
                let differs_only_in_null = || {
                    let [ours, theirs] =
                        [&ours, &theirs].map(|bytes| null_as_empty(Value::Struct(read(bytes, to))));
                    own.kind == MessageKind::Response && ours == theirs
                };
                assert!(
                    ours == theirs || differs_only_in_null(),
                    "{} from {from} to {to}: {value:?}",
                    own.name()
                );
                compared += 1;
            }
        }
    }
    assert!(compared > 0, "{} refuses everything", own.name());
}

fn null_as_empty(value: Value) -> Value {
    match value {
        Value::Array(elements) => Value::Array(elements.into_iter().map(null_as_empty).collect()),
        Value::Struct(mut fields) => {
            for (field, value) in fields.fields_mut() {
                *value = match (field.ty, value.clone()) {
                    (FieldType::Array(_), Value::Null) => Value::Array(Vec::new()),
                    (_, value) => null_as_empty(value),
                };
            }
            Value::Struct(fields)
        }
        other => other,
    }
}
