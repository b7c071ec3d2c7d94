//! Null in a version that does not allow it, or where the default is another value.

use super::*;

#[test]
fn rejects_null_outside_the_nullable_versions() {
    #[derive(Debug, Clone, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "0-3", flexible = "2+")]
    struct Nulls {
        #[kafka(nullable = "1+", default = empty)]
        text: Option<KafkaString>,
        #[kafka(nullable = "0-2", default = empty)]
        bytes: Option<Bytes>,
        #[kafka(nullable = "2", default = empty)]
        ints: Option<Vec<i32>>,
        #[kafka(nullable = "1+", default = empty)]
        inner: Option<Nothing>,
    }
    #[derive(Debug, Clone, PartialEq, KafkaMessage)]
    struct Nothing;
    let null = |min, max| EncodeErrorKind::UnexpectedNull { versions: VersionRange::new(min, max) };
    let default = Nulls::default;
    assert_wire_bytes(&default(), 0, "0000 00000000 00000000");
    assert_wire_bytes(&default(), 1, "0000 00000000 00000000 01");
    assert_wire_bytes(&default(), 2, "01 01 01 0100 00");

    let text = Nulls { text: None, ..default() };
    assert_encode_fails(&text, 0, null(1, i16::MAX), "Nulls.text");
    assert_wire_bytes(&text, 1, "ffff 00000000 00000000 01");
    assert_wire_bytes(&text, 3, "00 01 01 0100 00");
    let bytes = Nulls { bytes: None, ..default() };
    assert_encode_fails(&bytes, 3, null(0, 2), "Nulls.bytes");
    assert_wire_bytes(&bytes, 0, "0000 ffffffff 00000000");
    let ints = Nulls { ints: None, ..default() };
    for version in [0, 1, 3] {
        assert_encode_fails(&ints, version, null(2, 2), "Nulls.ints");
    }
    assert_wire_bytes(&ints, 2, "01 01 00 0100 00");
    let inner = Nulls { inner: None, ..default() };
    assert_encode_fails(&inner, 0, null(1, i16::MAX), "Nulls.inner");
    assert_wire_bytes(&inner, 2, "01 01 01 ff 00");

    // Decoding null where it is not allowed fails too.
    let kind = DecodeErrorKind::UnexpectedNull;
    assert_rejected::<Nulls>(0, "ffff 00000000 00000000", kind, "Nulls.text", 0);
    assert_rejected::<Nulls>(3, "01 00 01 0100 00", kind, "Nulls.bytes", 1);
    assert_rejected::<Nulls>(3, "01 01 00 0100 00", kind, "Nulls.ints", 2);
}

#[test]
fn encodes_a_tagged_null_if_the_default_differs() {
    #[derive(Debug, Clone, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "0+")]
    struct Nulls {
        #[kafka(tagged = 0, default = empty)]
        text: Option<KafkaString>,
        #[kafka(tagged = 1, default = empty)]
        ints: Option<Vec<i32>>,
        #[kafka(tagged = 2, default = "x")]
        named: Option<KafkaString>,
    }
    assert_wire_bytes(&Nulls::default(), 0, "00");
    assert_wire_bytes(&Nulls { text: None, ints: None, named: None }, 0, "03000100010100020100");
    let empty = Nulls { named: Some("".into()), ..Nulls::default() };
    assert_wire_bytes(&empty, 0, "01020101");
}

#[test]
fn encodes_an_empty_tagged_value_if_the_default_is_null() {
    #[derive(Debug, Clone, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "0+")]
    struct Empties {
        #[kafka(tagged = 0)]
        text: Option<KafkaString>,
        #[kafka(tagged = 1)]
        bytes: Option<Vec<u8>>,
        #[kafka(tagged = 2, default = null)]
        ints: Option<Vec<i32>>,
        #[kafka(tagged = 3)]
        inner: Option<Inner>,
    }
    assert_wire_bytes(&Empties::default(), 0, "00");
    let empties = Empties {
        text: Some("".into()),
        bytes: Some(vec![]),
        ints: Some(vec![]),
        inner: Some(Inner::default()),
    };
    assert_wire_bytes(&empties, 0, "04 000101 010101 020101 0303010300");
}
