//! Tests primitives that are spelled with their module, as macros and code generators write them.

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

    assert!(matches!(Custom::SCHEMA.root.fields[0].ty, FieldType::Array(_)));
    let custom = Custom { values: vec![primitive::u8(7)] };
    assert_eq!(custom.to_bytes(0).unwrap(), &b"\0\0\0\x01\0\x07"[..]);
}
