//! Tests the key `skip`.
#![allow(clippy::unwrap_used, reason = "tests fail by panicking")]

use std::marker::PhantomData;
use std::time::Instant;

use kafka_wire::{KafkaMessage, TaggedFields};

use crate::encoding_checks::encode_checked;

#[derive(KafkaMessage)]
#[kafka(std_traits, inline)]
struct Leader {
    #[kafka(skip)]
    seen: Option<Instant>,
    id: i8,
    name: String,
}

#[derive(KafkaMessage)]
#[kafka(data, versions = "0-1", flexible = "1+", std_traits)]
struct Reply<'a, H> {
    id: i8,
    #[kafka(versions = "1+", tagged = 0)]
    leader: Leader,
    #[kafka(skip)]
    header: H,
    #[kafka(skip)]
    frame: PhantomData<&'a [u8]>,
    rest: TaggedFields,
}

#[test]
fn a_skipped_field_is_neither_in_the_bytes_nor_in_the_schema() {
    let decoded = Reply::<u64>::from_slice(b"\x07\0", 1).unwrap();
    assert_eq!((decoded.id, decoded.header), (7, 0));
    assert_eq!(encode_checked(&Reply { id: 7, header: 9_u64, ..Default::default() }, 1), "\x07\0");

    let names: Vec<_> = Reply::<u64>::SCHEMA.root.fields.iter().map(|field| field.name).collect();
    assert_eq!(names, ["id", "leader"]);
}

#[test]
fn struct_with_only_a_skipped_field_set_is_omitted_as_default() {
    let leader = Leader { seen: Some(Instant::now()), ..Default::default() };
    let reply = Reply::<()> { leader, ..Default::default() };
    assert_eq!(encode_checked(&reply, 0), "\0");
    assert_eq!(encode_checked(&reply, 1), "\0\0");
}

#[test]
fn derived_debug_and_partial_eq_include_skipped_fields() {
    let reply = Reply { header: 9_u64, ..Default::default() };
    assert_ne!(reply, Reply::default());

    let text = format!("{reply:?}");
    assert!(text.contains("seen: None }, header: 9, frame: PhantomData<&[u8]>, rest: "), "{text}");
}
