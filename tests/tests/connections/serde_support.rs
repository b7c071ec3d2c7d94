//! Tests the types of fields beside serde, `FromStr`, and the re-exported crates.
#![allow(clippy::unwrap_used, reason = "tests fail by panicking")]

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use kafka_wire::bytes::Bytes;
use kafka_wire::uuid::Uuid;
use kafka_wire::{
    ApiKey, Base64Uuid, ErrorCode, KafkaBytes, KafkaMessage, KafkaString, Records, SecretBytes,
    TaggedFields, VersionRange,
};
use serde::{Deserialize, Serialize};
use serde_json::json;

#[derive(Debug, PartialEq, KafkaMessage, Serialize, Deserialize)]
#[kafka(data, versions = "0", flexible = "0+")]
struct Event {
    text: KafkaString,
    bytes: KafkaBytes,
    plain: Bytes,
    #[serde(serialize_with = "SecretBytes::serialize_exposed")]
    secret: SecretBytes,
    records: Option<Records>,
    id: Uuid,
    error_code: ErrorCode,
    api_key: ApiKey,
    unknown_tagged_fields: TaggedFields,
}

#[test]
fn struct_can_derive_both_serde_and_kafka_message() {
    let event = Event {
        text: "a text that is too long to be inline".parse().unwrap(),
        bytes: "a".into(),
        plain: "b".into(),
        secret: "c".into(),
        records: Some(vec![1, 2].into()),
        id: Uuid::from_u128(1),
        error_code: ErrorCode(-1),
        api_key: ApiKey(30_000),
        unknown_tagged_fields: [(10, "e"), (9, "d")].into_iter().collect(),
    };
    let expected = json!({
        "text": "a text that is too long to be inline",
        "bytes": [97],
        "plain": [98],
        "secret": [99],
        "records": [1, 2],
        "id": "00000000-0000-0000-0000-000000000001",
        "error_code": -1,
        "api_key": 30_000,
        "unknown_tagged_fields": { "9": [100], "10": [101] },
    });
    assert_eq!(serde_json::to_value(&event).unwrap(), expected);
    let back: Event = serde_json::from_str(&expected.to_string()).unwrap();
    assert_eq!(Event::from_bytes(&back.to_bytes(0).unwrap(), 0).unwrap(), event);
    assert!(serde_json::from_str::<ErrorCode>("40000").is_err());
}

#[test]
fn version_range_serializes_as_its_schema_string() {
    for text in ["none", "3", "0-4", "2+"] {
        let range: VersionRange = serde_json::from_value(json!(text)).unwrap();
        assert_eq!(range, text.parse().unwrap());
        assert_eq!(serde_json::to_value(range).unwrap(), json!(text));
    }
    let error = serde_json::from_value::<VersionRange>(json!("4-0")).unwrap_err();
    assert!(error.to_string().starts_with("not a range of versions"), "{error}");
}

#[test]
fn the_text_of_a_uuid_is_url_safe_base64() {
    for bits in (0..128).flat_map(|shift| [1 << shift, u128::MAX >> shift]) {
        let id = Base64Uuid(Uuid::from_u128(bits));
        let text = URL_SAFE_NO_PAD.encode(id.0);
        assert_eq!(id.to_string(), text);
        assert_eq!([text.parse(), format!("{text}==").parse()], [Ok(id); 2]);
    }
    let digits = "A".repeat(21);
    for end in ["", "AA", "A=", "+", "=", "\u{e9}"] {
        assert!(format!("{digits}{end}").parse::<Base64Uuid>().is_err(), "{end}");
    }
}

/// The guide's example is no doc test, because those must pass without the feature.
#[test]
fn readme_serde_example_runs() {
    mod guide {
        include!("serde_support/guide.rs");

        pub(super) fn run() {
            main().unwrap();
        }
    }
    guide::run();
    let guide = include_str!("../../../kafka-wire/README.md");
    assert!(guide.contains(include_str!("serde_support/guide.rs")));
}
