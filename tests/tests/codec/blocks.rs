//! Short arrays of numbers and tagged numbers are written as one block if there is room. Checks their bytes
//! on both sides of each condition for that.

use kafka_wire::{KafkaMessage, TaggedFields};
use uuid::Uuid;

use crate::encoding_checks::{assert_wire_bytes, encode_checked};
use crate::message::Message;

/// Checks the bytes of version 0 in buffers of every capacity, and that a buffer grows only if it must.
#[track_caller]
fn assert_encodes_at_any_capacity<M: Message>(message: &M, expected: &str) {
    assert_wire_bytes(message, 0, expected);
    let expected = hex::decode(expected.replace(' ', "")).expect("hex digits");
    for capacity in 0..expected.len() + 64 {
        let mut buf = Vec::with_capacity(capacity);
        message.encode_into(0, &mut buf).expect("it encodes");
        assert_eq!(buf, expected, "capacity {capacity}");
        assert_eq!(buf.capacity() > capacity, expected.len() > capacity, "capacity {capacity}");
    }
}

#[test]
fn short_number_arrays_encode_the_same_at_any_buffer_capacity() {
    #[derive(Debug, Clone, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "0+", optimize_for = speed)]
    struct Assignment {
        replicas: Vec<i32>,
        directories: Option<Vec<Uuid>>,
    }

    for count in 0..=5_u8 {
        let message = Assignment {
            replicas: (1..=count).map(i32::from).collect(),
            directories: Some((1..=count).map(|id| Uuid::from_u128(id.into())).collect()),
        };
        let array = |digits: usize| {
            let elements: Vec<_> = (1..=count).map(|id| format!("{id:0digits$x}")).collect();
            format!("{:02x} {}", count + 1, elements.concat())
        };
        assert_encodes_at_any_capacity(&message, &format!("{} {} 00", array(8), array(32)));
    }
}

#[test]
fn tagged_numbers_and_unknown_tags_encode_in_tag_order() {
    #[derive(Debug, Clone, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "0+")]
    struct Tagged {
        #[kafka(tagged = 0)]
        first: i16,
        #[kafka(versions = "1+", tagged = 1)]
        later: i8,
        #[kafka(tagged = 2)]
        second: i64,
        unknown: TaggedFields,
    }

    let mut message = Tagged { first: 7, second: -2, ..Tagged::default() };
    assert_encodes_at_any_capacity(&message, "02 00 02 0007 02 08 fffffffffffffffe");
    message.unknown.insert(3, vec![0xaa]);
    assert_encodes_at_any_capacity(&message, "03 00 02 0007 02 08 fffffffffffffffe 03 01 aa");

    // A tag of a later version is unknown here. Decoding would reject it by default.
    message.unknown.insert(1, vec![0xbb]);
    let expected = "04 00 02 0007 01 01 bb 02 08 fffffffffffffffe 03 01 aa";
    assert_eq!(hex::encode(encode_checked(&message, 0)), expected.replace(' ', ""));
}
