//! Tests type parameters whose own bounds include a codec, under any name.
#![allow(clippy::unwrap_used, reason = "tests fail by panicking")]

use std::collections::BTreeMap;

use kafka_wire::messages::HeartbeatResponse;
use kafka_wire::{AsInt, AsMap, Codec, Each, KafkaMessage, KafkaMessageOwned, Request};

use crate::encoding_checks::{assert_wire_bytes, encode_checked};

trait Payload: for<'any> Codec<'any> {}

impl Payload for String {}

#[derive(Debug, PartialEq, KafkaMessage)]
struct Wrapped<P: Payload>(P);

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(data, versions = "0-1", flexible = "1+")]
struct Stamped<M: KafkaMessageOwned, P>
where
    P: Payload,
{
    message: M,
    earlier: Option<M>,
    payload: P,
    #[kafka(versions = "1+", tagged = 0)]
    wrapped: Option<Wrapped<P>>,
}

#[test]
fn derives_when_a_type_parameter_bound_implies_codec() {
    let stamped = Stamped::<HeartbeatResponse, String>::default();
    assert_wire_bytes(&stamped, 0, "0000 ff 0000");

    let stamped = Stamped { wrapped: Some(Wrapped("w".to_owned())), ..stamped };
    assert_wire_bytes(&stamped, 1, "00000000 0000 00 ff 01 01 00 02 0277");
}

#[derive(KafkaMessage)]
#[kafka(request, api_key = 900, versions = "0", flexible = "none", response = Found<T>)]
struct FindRequest<T: Clone> {
    key: T,
}

#[derive(KafkaMessage)]
#[kafka(response, api_key = 900, versions = "0", flexible = "none")]
struct Found<T> {
    keys: Vec<T>,
}

#[test]
fn type_parameter_with_a_non_codec_bound_decodes_as_a_borrowed_str() {
    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    struct Borrowed<'a> {
        find: FindRequest<&'a str>,
    }

    let bytes = b"\0\x01k".to_vec();
    assert_eq!(Borrowed::from_slice(&bytes, 0).unwrap().find.key, "k");
}

#[test]
fn response_type_of_a_generic_request_with_trait_bounds_encodes() {
    let found = <FindRequest<i8> as Request>::Response::default();
    assert_eq!(encode_checked(&found, 0), "\0\0\0\0");
}

#[test]
fn generic_fields_compile_next_to_adapters() {
    #[derive(Debug, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "0+")]
    struct Page<T> {
        items: Vec<T>,
        #[kafka(with = Each<AsInt<i8>>)]
        offsets: Vec<u64>,
    }
    #[derive(Debug, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "0+")]
    struct Labels<'a, V: Clone> {
        #[kafka(with = AsMap)]
        entries: BTreeMap<&'a str, V>,
    }

    assert_wire_bytes(&Page { items: vec![true], offsets: vec![7] }, 0, "02 01 02 07 00");
    let labels = Labels { entries: [("a", true)].into() };
    assert_eq!(Labels::from_slice(&encode_checked(&labels, 0), 0), Ok(labels));
}

#[test]
fn borrowing_newtype_with_an_adapter_can_be_null() {
    #[derive(Debug, Clone, PartialEq, KafkaMessage)]
    struct Name<'a>(&'a str);
    #[derive(Debug, PartialEq, KafkaMessage)]
    struct Names<'a>(#[kafka(with = Each)] Box<[Name<'a>]>);
    #[derive(Debug, PartialEq, KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "0+")]
    struct Group<'a> {
        names: Option<Names<'a>>,
    }

    let names = Some(Names([Name("a")].into()));
    assert_eq!(Group::from_slice(b"\x02\x02a\0", 0), Ok(Group { names }));
}
