//! Tests that a default that the field's type cannot hold is an error, never another value.
#![allow(clippy::unwrap_used, reason = "tests fail by panicking")]

use kafka_wire::{
    Codec, DecodeError, DefaultValue, EncodeError, FieldType, KafkaMessage, KafkaMessageOwned,
    Parsed, Reader, Writer,
};

use crate::encoding_checks::assert_wire_bytes;
use crate::newtype_attributes::TopicName;

/// A codec without `from_default`, whose own default is `DEFAULT`.
#[derive(Debug, PartialEq)]
struct ByHand<const DEFAULT: i8>(i8);

impl<const DEFAULT: i8> Default for ByHand<DEFAULT> {
    fn default() -> Self {
        Self(DEFAULT)
    }
}

impl<'de, const DEFAULT: i8> Codec<'de> for ByHand<DEFAULT> {
    const TYPE: FieldType = FieldType::Int8;

    fn decode(reader: &mut Reader<'de>) -> Result<Self, DecodeError> {
        i8::decode(reader).map(Self)
    }
    fn encode(&self, writer: &mut Writer) -> Result<(), EncodeError> {
        self.0.encode(writer)
    }
    fn is_default(&self, _: DefaultValue) -> bool {
        self.0 == DEFAULT
    }
}

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(data, versions = "0-1", flexible = "1+")]
struct Partition<const DEFAULT: i8> {
    #[kafka(none = -1)]
    leader: Option<ByHand<{ DEFAULT }>>,
}

/// Asserts that encoding the default and decoding `bytes` fail at `path`, in versions 0 and 1.
fn assert_unusable<M: KafkaMessageOwned>(bytes: [&[u8]; 2], path: &str) {
    let is_expected =
        |error: &str| error.starts_with(path) && error.contains("cannot hold its `default`");
    for (version, bytes) in (0..).zip(bytes) {
        let error = M::default().to_bytes(version).unwrap_err().to_string();
        assert!(is_expected(&error), "{error}");
        let error = M::from_slice(bytes, version).err().unwrap().to_string();
        assert!(is_expected(&error), "{error}");
    }
}

#[test]
fn none_on_a_codec_that_cannot_build_it_is_an_error() {
    assert_unusable::<Partition<0>>([b"\xff", b"\xff\0"], "Partition.leader");
    assert_wire_bytes(&Partition::<-1> { leader: None }, 0, "ff");
}

#[test]
fn absent_field_whose_adapter_rejects_the_default_is_an_error() {
    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "1+")]
    struct Retention {
        #[kafka(versions = "1+", tagged = 0, with = Parsed, default = "forever")]
        days: u8,
    }

    assert_unusable::<Retention>([b"", b"\0"], "Retention.days");
}

#[test]
fn default_that_a_newtype_rejects_is_an_error_in_a_fixed_size_element() {
    #[derive(KafkaMessage)]
    struct Row {
        id: i8,
        #[kafka(tagged = 0, default = "/")]
        topic: TopicName,
    }

    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "0+")]
    struct Table {
        rows: Vec<Row>,
    }

    let error = Table::from_slice(b"\x02\x01\0\0", 0).err().unwrap().to_string();
    assert!(error.starts_with("Table.rows[0].topic (tag 0): the type cannot hold"), "{error}");
}
