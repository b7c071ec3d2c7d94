//! Tests primitives that are spelled with their module, as macros and code generators write them.

use std::assert_matches;
use std::borrow::Cow;

use kafka_wire::{FieldType, KafkaMessage};

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(data, versions = "0", flexible = "0+")]
struct Qualified<'a> {
    owned: ::std::vec::Vec<::core::primitive::u8>,
    nullable: Option<Vec<std::primitive::u8>>,
    slice: &'a [core::primitive::u8],
    cow: Cow<'a, [::std::primitive::u8]>,
    #[kafka(default = "a")]
    text: &'a ::core::primitive::str,
    cow_text: Cow<'a, std::primitive::str>,
    #[kafka(default = ::core::primitive::i8::MAX)]
    number: ::core::primitive::i8,
}

#[test]
fn qualified_primitives_encode_like_bare_ones() {
    let value = Qualified { owned: vec![7], slice: &[8], ..Qualified::default() };
    let bytes = b"\x02\x07\0\x02\x08\x01\x02a\x01\x7f\0";
    assert_eq!(value.to_bytes(0).unwrap(), &bytes[..]);
    assert_eq!(Qualified::from_slice(bytes, 0).unwrap(), value);
}

#[test]
fn a_custom_type_named_u8_is_not_a_byte() {
    mod primitive {
        #[derive(kafka_wire::KafkaMessage)]
        #[allow(non_camel_case_types)]
        pub(super) struct u8(pub(super) i16);
    }

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    struct Custom {
        values: Vec<primitive::u8>,
    }

    assert_matches!(Custom::SCHEMA.root.fields[0].ty, FieldType::Array(_));
    let custom = Custom { values: vec![primitive::u8(7)] };
    assert_eq!(custom.to_bytes(0).unwrap(), &b"\0\0\0\x01\0\x07"[..]);
}

#[allow(non_camel_case_types)]
mod wide {
    use kafka_wire::KafkaMessage;

    #[derive(Debug, PartialEq, KafkaMessage)]
    pub(super) struct bool(pub(super) i16);
    #[derive(Debug, PartialEq, KafkaMessage)]
    pub(super) struct i32(pub(super) i64);
    #[derive(Debug, PartialEq, KafkaMessage)]
    pub(super) struct f64(pub(super) String);
}

/// Checks the straight-line code of a message with a `value` next to an int8.
macro_rules! assert_keeps_encoding {
    ($(#[$attribute:meta])? $ty:ty $(where $parameter:ident = $argument:ty)?, $value:expr, $bytes:literal) => {{
        #[derive(Debug, PartialEq, KafkaMessage)]
        #[kafka(data, versions = "0", flexible = "0+", optimize_for = speed)]
        struct Row$(<$parameter>)? {
            $(#[$attribute])?
            value: $ty,
            next: i8,
        }
        let row = Row$(::<$argument>)? { value: $value, next: 1 };
        let bytes = [&$bytes[..], b"\x01\0"].concat();
        assert_eq!(row.to_bytes(0).unwrap(), bytes);
        assert_eq!(Row::from_slice(&bytes, 0), Ok(row));
    }};
}

#[test]
fn qualified_types_with_primitive_names_keep_their_encoding() {
    assert_keeps_encoding!(wide::bool, wide::bool(7), b"\0\x07");
    assert_keeps_encoding!(wide::i32, wide::i32(7), b"\0\0\0\0\0\0\0\x07");
    assert_keeps_encoding!(wide::f64, wide::f64("a".into()), b"\x02a");
}

#[test]
#[allow(non_camel_case_types, clippy::builtin_type_shadow)]
fn types_that_shadow_primitives_keep_their_encoding() {
    use wide::f64;
    type u16 = i32;

    assert_keeps_encoding!(f64, f64("a".into()), b"\x02a");
    assert_keeps_encoding!(
        #[kafka(default = u16::MAX)]
        u16,
        7,
        b"\0\0\0\x07"
    );
    assert_keeps_encoding!(i64 where i64 = i16, 7, b"\0\x07");
}
