//! Tests that a default that the field's type cannot hold is an error, never another value.
#![allow(clippy::unwrap_used, reason = "tests fail by panicking")]

use std::net::SocketAddr;

use kafka_wire::{
    Adapter, Codec, DecodeError, DefaultValue, EncodeError, FieldType, KafkaMessage,
    KafkaMessageOwned, Parsed, Reader, Writer,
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
fn codec_with_a_custom_encoding_can_build_its_own_default() {
    /// A 24-bit integer.
    #[derive(Debug, Default, PartialEq)]
    struct Epoch(u32);

    impl<'de> Codec<'de> for Epoch {
        const TYPE: FieldType = FieldType::Int16;

        fn decode(reader: &mut Reader<'de>) -> Result<Self, DecodeError> {
            let [high, middle, low] = reader.take_array()?;
            Ok(Self(u32::from_be_bytes([0, high, middle, low])))
        }
        fn encode(&self, writer: &mut Writer) -> Result<(), EncodeError> {
            let [_, bytes @ ..] = self.0.to_be_bytes();
            writer.put_array(bytes);
            Ok(())
        }
        fn from_default(default: DefaultValue) -> Self {
            Self(u32::from_default(default))
        }
        fn is_default(&self, default: DefaultValue) -> bool {
            *self == Self::from_default(default)
        }
    }

    #[derive(Debug, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    struct Leader {
        #[kafka(none = 0)]
        epoch: Option<Epoch>,
    }

    assert_wire_bytes(&Leader { epoch: None }, 0, "000000");
    assert_wire_bytes(&Leader { epoch: Some(Epoch(7)) }, 0, "000007");
}

#[test]
fn value_that_differs_from_the_placeholder_only_in_an_old_version_is_not_dropped() {
    #[derive(KafkaMessage)]
    struct Endpoint {
        host: String,
        #[kafka(versions = "0-1", ignorable)]
        port: u16,
    }

    struct AsEndpoint;

    impl Adapter<SocketAddr> for AsEndpoint {
        type Wire = Endpoint;

        fn to_wire(address: &SocketAddr) -> Result<Endpoint, &'static str> {
            Ok(Endpoint { host: address.ip().to_string(), port: address.port() })
        }
        fn from_wire(Endpoint { host, port }: Endpoint) -> Result<SocketAddr, &'static str> {
            Ok(SocketAddr::new(host.parse().map_err(|_| "not an address")?, port))
        }
        fn placeholder() -> SocketAddr {
            ([0; 4], 0).into()
        }
    }

    #[derive(Debug, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "0-1", flexible = "0+")]
    struct Listener {
        #[kafka(versions = "1+", with = AsEndpoint)]
        bind: SocketAddr,
    }

    assert_wire_bytes(&Listener::default(), 0, "00");
    assert!(Listener { bind: ([0; 4], 9092).into() }.to_bytes(0).is_err());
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
