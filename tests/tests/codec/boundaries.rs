//! Tests the sizes and counts at which the codec leaves a short path, for both goals of `optimize_for`.

use std::assert_matches;

use bytes::Bytes;
use kafka_wire::{
    DecodeErrorKind, DecodeOptions, EncodeErrorKind, KafkaMessage, KafkaString, VersionRange,
};

use crate::message::Message;

const COUNTS: [usize; 9] = [0, 1, 125, 126, 127, 128, 255, 256, 257];

macro_rules! tests {
    ($goal:ident) => {
        mod $goal {
            use super::*;

            #[derive(Debug, PartialEq, KafkaMessage)]
            #[kafka(data, versions = "0", flexible = "0+", optimize_for = $goal)]
            struct Tagged {
                #[kafka(tagged = 0)]
                value: Bytes,
                #[kafka(tagged = 1)]
                next: i8,
            }

            #[derive(Debug, PartialEq, KafkaMessage)]
            #[kafka(data, versions = "0-2", flexible = "1+", optimize_for = $goal)]
            struct Array<T> {
                elements: Vec<T>,
            }

            #[derive(Debug, Clone, PartialEq, KafkaMessage)]
            #[kafka(optimize_for = $goal)]
            struct Element {
                #[kafka(nullable = "2+", default = empty)]
                name: Option<KafkaString>,
            }

            #[test]
            fn size_prefix_of_a_tagged_value_grows_from_one_to_three_bytes() {
                for (length, size) in [
                    (126, &[0x7f][..]),
                    (127, &[0x81, 0x01]),
                    (253, &[0xff, 0x01]),
                    (254, &[0x80, 0x02]),
                    (16381, &[0xff, 0x7f]),
                    (16382, &[0x80, 0x80, 0x01]),
                ] {
                    let value: Bytes = (0..251).cycle().take(length).collect();
                    let bytes = [&[2, 0], size, &prefix(length, true), &value, &[1, 1, 7]].concat();
                    round_trip(&Tagged { value, next: 7 }, 0, &bytes);
                }
            }

            /// Bytes with their length prefix never take 128 bytes, so this test needs a struct.
            #[test]
            fn tagged_value_of_128_bytes_has_a_size_of_two_bytes() {
                #[derive(Debug, PartialEq, KafkaMessage)]
                #[kafka(data, versions = "0-2", flexible = "0+", optimize_for = $goal)]
                struct Outer {
                    #[kafka(tagged = 0)]
                    element: Element,
                }
                let element = Element { name: Some("a".repeat(126).into()) };
                let bytes = [&[1, 0, 0x80, 0x01, 127][..], &[b'a'; 126], &[0]].concat();
                round_trip(&Outer { element }, 0, &bytes);
            }

            #[test]
            fn array_lengths_near_the_varint_boundary_round_trip() {
                for count in COUNTS {
                    let numbers = Array { elements: vec![0x0102_i16; count] };
                    round_trip(&numbers, 0, &array(count, &[1, 2], false));
                    round_trip(&numbers, 1, &array(count, &[1, 2], true));
                    let strings = Array { elements: vec![String::from("a"); count] };
                    round_trip(&strings, 0, &array(count, b"\0\x01a", false));
                    round_trip(&strings, 1, &array(count, b"\x02a", true));
                    let structs = Array { elements: vec![Element::default(); count] };
                    round_trip(&structs, 0, &array(count, &[0, 0], false));
                    round_trip(&structs, 1, &array(count, &[1, 0], true));
                }
            }

            #[test]
            fn decoding_an_array_needs_a_memory_limit_of_exactly_its_size() {
                for count in COUNTS.into_iter().skip(1) {
                    for (version, element) in [(0, [0, 0]), (1, [1, 0])] {
                        let bytes = array(count, &element, version == 1);
                        let decode = |limit| {
                            let options = DecodeOptions::new().with_memory_limit(limit);
                            Array::<Element>::from_slice_with(&bytes, version, &options)
                        };
                        let memory = count * size_of::<Element>();
                        decode(memory).expect("enough memory");
                        let error = decode(memory - 1).expect_err("one byte less");
                        assert_matches!(error.kind(), DecodeErrorKind::MemoryLimit { .. });
                    }
                }
            }

            #[test]
            fn encode_error_has_the_index_of_the_element() {
                for (count, at) in [(1, 0), (3, 0), (3, 1), (3, 2), (200, 150)] {
                    let mut structs = Array { elements: vec![Element::default(); count] };
                    structs.elements[at].name = None;
                    let mut strings = Array { elements: vec![String::new(); count] };
                    strings.elements[at] = "a".repeat(32768);
                    for (version, capacity) in [(0, 0), (0, 1024), (1, 0), (1, 1024)] {
                        let buf = &mut Vec::with_capacity(capacity);
                        let error = structs.encode_into(version, buf).expect_err("null");
                        assert_eq!(error.path().to_string(), format!("Array.elements[{at}].name"));
                        let nullable = VersionRange::new(2, i16::MAX);
                        assert_matches!(error.kind(),
                            EncodeErrorKind::UnexpectedNull { versions, .. } if versions == nullable);
                        let error = strings.encode_into(version, buf).expect_err("too long");
                        assert_eq!(error.path().to_string(), format!("Array.elements[{at}]"));
                        assert!(buf.is_empty());
                    }
                }
            }
        }
    };
}

tests!(speed);
tests!(code_size);

/// Checks decoding, counting, segments, and buffers that fill up at each of the first and last bytes.
#[track_caller]
fn round_trip<M: Message>(message: &M, version: i16, bytes: &[u8]) {
    assert_eq!(M::from_slice(bytes, version).as_ref(), Ok(message));
    assert_eq!(message.encoded_len(version), Ok(bytes.len()));
    assert_eq!(message.to_segments(version).expect("a legal value").concat(), bytes);
    for spare in (0..8).chain(bytes.len().saturating_sub(8)..bytes.len() + 8) {
        let mut buf = Vec::with_capacity(1 + spare);
        buf.push(0xee);
        message.encode_into(version, &mut buf).expect("a legal value");
        assert_eq!(buf.split_first(), Some((&0xee, bytes)), "room for {spare} bytes");
    }
}

/// The bytes of a message whose only field is an array of equal elements.
fn array(count: usize, element: &[u8], flexible: bool) -> Vec<u8> {
    [prefix(count, flexible), element.repeat(count), vec![0; flexible.into()]].concat()
}

/// The prefix for a length or count below 16383.
fn prefix(length: usize, flexible: bool) -> Vec<u8> {
    let byte = |value| u8::try_from(value).expect("one byte");
    match (flexible, length + 1) {
        (false, _) => vec![0, 0, byte(length / 256), byte(length % 256)],
        (true, compact @ ..128) => vec![byte(compact)],
        (true, compact) => vec![byte(compact % 128) | 0x80, byte(compact / 128)],
    }
}
