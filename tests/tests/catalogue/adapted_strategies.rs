//! Tests the proptest strategies on messages whose adapters reject some values.

use std::collections::HashSet;
use std::time::Duration;

use kafka_wire::values::{Values, Versioned, strategy};
use kafka_wire::{Adapter, KafkaMessage, Millis};
use proptest::collection::vec;
use proptest::prelude::{Strategy, any};
use proptest::strategy::ValueTree;
use proptest::test_runner::TestRunner;

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(data, versions = "0-1", flexible = "none")]
struct Timeouts {
    #[kafka(with = Millis)]
    session: Duration,
    #[kafka(versions = "1+", with = Millis)]
    rebalance: Duration,
}

fn samples<S: Strategy>(strategy: S) -> Vec<S::Value> {
    let mut runner = TestRunner::deterministic();
    (0..40).map(|_| strategy.new_tree(&mut runner).expect("a value").current()).collect()
}

#[test]
fn strategy_replaces_only_the_values_that_an_adapter_rejects() {
    let inputs = samples(vec(any::<u8>(), 0..=1024));
    let mut replacements = HashSet::new();
    for (data, message) in inputs.iter().zip(samples(strategy::message::<Timeouts>(1))) {
        if let Ok(accepted) = Values::from_data(data).message::<Timeouts>(1) {
            assert_eq!(message, accepted);
        } else {
            replacements.insert((message.session, message.rebalance));
        }
    }
    assert!(replacements.len() > 5, "{replacements:?}");
}

#[test]
fn versioned_messages_with_adapters_can_be_encoded() {
    for Versioned { version, message } in samples(any::<Versioned<Timeouts>>()) {
        message.to_bytes(version).expect("it was generated for this version");
    }
}

#[test]
fn message_with_adapters_shrinks_to_its_default() {
    let strategy = strategy::message::<Timeouts>(1);
    let mut tree = strategy.new_tree(&mut TestRunner::deterministic()).expect("a value");
    while tree.simplify() {}
    assert_eq!(tree.current(), Timeouts::default());
}

/// Accepts only values of at least `MIN`.
struct AtLeast<const MIN: i16>;

impl<const MIN: i16> Adapter<i16> for AtLeast<MIN> {
    type Wire = i8;

    fn to_wire(value: &i16) -> Result<i8, &'static str> {
        i8::try_from(*value).map_err(|_| "too large")
    }

    fn from_wire(wire: i8) -> Result<i16, &'static str> {
        if i16::from(wire) >= MIN { Ok(wire.into()) } else { Err("too small") }
    }

    fn placeholder() -> i16 {
        MIN
    }
}

#[test]
fn shrinking_works_if_an_adapter_rejects_the_default() {
    #[derive(Debug, KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    struct Replicas {
        #[kafka(with = AtLeast<1>)]
        count: i16,
    }

    let strategy = strategy::message::<Replicas>(0);
    let mut tree = strategy.new_tree(&mut TestRunner::deterministic()).expect("a value");
    while tree.simplify() {}
    assert!(tree.current().count >= 1);
}

#[test]
#[should_panic = "an `Adapter` rejected every generated value: Impossible.count: too small"]
fn strategy_panics_if_an_adapter_rejects_everything() {
    #[derive(Debug, KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    struct Impossible {
        #[kafka(with = AtLeast<128>)]
        count: i16,
    }

    samples(strategy::message::<Impossible>(0));
}
