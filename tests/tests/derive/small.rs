//! Tests the deprecated derive `SmallKafkaMessage`.
#![expect(deprecated, reason = "the derive is")]

use kafka_wire::{KafkaMessage, KafkaString, SmallKafkaMessage};

#[derive(Debug, PartialEq, SmallKafkaMessage)]
#[kafka(data, versions = "0-1", flexible = "1+")]
struct Owner {
    name: KafkaString,
    id: Id,
    state: State,
}

#[derive(Debug, PartialEq, SmallKafkaMessage)]
struct Id(i16);

#[derive(Debug, PartialEq, SmallKafkaMessage)]
#[repr(i8)]
enum State {
    Up = 1,
    #[kafka(fallback)]
    Other(i8),
}

#[test]
fn deprecated_small_kafka_message_derive_round_trips() {
    let owner = Owner { name: "a".into(), id: Id(2), state: State::Up };
    for (version, bytes) in [(0, &b"\0\x01a\0\x02\x01"[..]), (1, b"\x02a\0\x02\x01\0")] {
        assert_eq!(owner.to_bytes(version).expect("bytes"), bytes);
        assert_eq!(Owner::from_slice(bytes, version).expect("a message"), owner);
    }
}
