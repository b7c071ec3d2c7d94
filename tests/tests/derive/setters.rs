//! Tests the key and the feature `setters`.

use kafka_wire::messages::{FetchRequest, FetchResponse, MetadataRequest};
use kafka_wire::{ApiKey, ErrorCode, KafkaMessage, KafkaString, RequestHeader};

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(setters)]
struct Node<'a, T> {
    host: KafkaString,
    rack: Option<&'a str>,
    r#type: i8,
    #[kafka(none = -1)]
    epoch: Option<i64>,
    ports: Vec<u16>,
    extra: T,
    #[kafka(skip)]
    hits: usize,
}

#[test]
fn setters_accept_convertible_values_and_unsuffixed_integer_literals() {
    let node = Node::<i16>::default().with_host("h").with_rack("r").with_type(1).with_epoch(2);
    let node = node.with_ports([3]).with_extra(4).with_hits(5);
    let expected = Node {
        host: "h".into(),
        rack: Some("r"),
        r#type: 1,
        epoch: Some(2),
        ports: vec![3],
        extra: 4,
        hits: 5,
    };
    assert_eq!(node, expected);
    assert_eq!(node.with_epoch(None).epoch, None);
}

#[test]
fn cargo_feature_adds_setters_to_built_in_messages() {
    let fetch = FetchRequest::default().with_isolation_level(1).with_rack_id(String::from("r"));
    assert_eq!(
        fetch,
        FetchRequest { isolation_level: 1, rack_id: "r".into(), ..Default::default() }
    );
    assert_eq!(MetadataRequest::default().with_topics(None).topics, None);
    assert_eq!(RequestHeader::default().with_correlation_id(7).correlation_id, 7);
}

/// A generated method would conflict with this one.
#[test]
fn cargo_feature_adds_no_setters_to_user_structs() {
    #[derive(KafkaMessage)]
    pub struct Own {
        pub id: i32,
    }

    impl Own {
        fn with_id(self, id: i32) -> Self {
            Self { id: self.id + id + 1 }
        }
    }

    assert_eq!(Own::default().with_id(1).id, 2);
}

#[test]
fn kafka_string_and_string_compare_for_equality_both_ways() {
    assert_eq!(KafkaString::from("a"), String::from("a"));
    assert_eq!(String::from("a"), KafkaString::from("a"));
    assert_ne!(KafkaString::from("a"), String::from("b"));
}

#[test]
fn error_codes_and_api_keys_can_be_set_from_literals() {
    assert_eq!(FetchResponse::default().with_error_code(6).error_code, ErrorCode(6));
    assert_eq!(
        RequestHeader::default().with_request_api_key(18).request_api_key,
        ApiKey::API_VERSIONS
    );
}
