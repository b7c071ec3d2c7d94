//! Tests structs whose tags leave gaps.

use kafka_wire::{KafkaMessage, TaggedFields};

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(data, versions = "0", flexible = "0+", private_tags)]
struct Fork {
    #[kafka(tagged = 2147483647)]
    last: i8,
    #[kafka(tagged = 10000)]
    tier: Tier,
    #[kafka(tagged = 0)]
    epoch: i8,
    unknown_tagged_fields: TaggedFields,
}

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(private_tags, optimize_for = code_size)]
struct Tier {
    #[kafka(tagged = 5)]
    level: i8,
}

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(data, versions = "0", flexible = "0+")]
struct Upstream {
    #[kafka(tagged = 0)]
    epoch: i8,
    unknown_tagged_fields: TaggedFields,
}

/// The tags 0, 1, 10000 and 2147483647, each with its size and value. No struct knows tag 1.
const BYTES: &[u8] =
    b"\x04\0\x01\x07\x01\x01x\x90\x4e\x04\x01\x05\x01\x03\xff\xff\xff\xff\x07\x01\x09";

#[test]
fn unknown_tag_between_known_tags_round_trips() {
    let fork = Fork::from_slice(BYTES, 0).expect("a message");
    assert_eq!((fork.epoch, fork.tier.level, fork.last), (7, 3, 9));
    assert_eq!(fork.unknown_tagged_fields.get(1).expect("tag 1"), &b"x"[..]);
    assert_eq!(fork.to_bytes(0).expect("bytes"), BYTES);
}

#[test]
fn struct_without_the_private_tags_round_trips_them_as_unknown() {
    let upstream = Upstream::from_slice(BYTES, 0).expect("a message");
    assert_eq!(upstream.epoch, 7);
    assert_eq!(upstream.to_bytes(0).expect("bytes"), BYTES);
}
