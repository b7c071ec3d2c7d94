//! Tests the ready adapters.
#![allow(clippy::unwrap_used, reason = "tests fail by panicking")]

use std::assert_matches;
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::fmt::Debug;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use kafka_wire::{
    AsInt, AsMap, AsSet, AsString, DecodeErrorKind, DecodeOptions, Each, EpochMillis, KafkaMessage,
    KafkaMessageOwned, Millis,
};

#[derive(Debug, KafkaMessage)]
#[kafka(map_entry)]
struct Setting {
    name: String,
    #[kafka(with = AsInt<i64>)]
    value: u64,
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
    assert!(One { value: SystemTime::UNIX_EPOCH - Duration::from_secs(1) }.to_bytes(0).is_err());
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
