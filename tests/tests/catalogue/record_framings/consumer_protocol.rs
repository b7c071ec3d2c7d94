//! Messages that the members of a consumer group exchange.

use std::assert_matches;

use bytes::Bytes;
use kafka_wire::messages::{ConsumerProtocolAssignment, ConsumerProtocolSubscription};
use kafka_wire::version_prefixed::{VersionPrefixed, encode};
use kafka_wire::{DecodeError, DecodeErrorKind, KafkaString};

use super::{assert_rejected, case, encoded};

fn subscription(bytes: &Bytes) -> Result<ConsumerProtocolSubscription, DecodeError> {
    VersionPrefixed::from_bytes(bytes)?.newest()
}

#[test]
fn subscriptions_of_the_oldest_and_newest_version_round_trip() {
    for (id, version) in [("CP-05", 3), ("CP-06", 0)] {
        let (_, bytes) = case(id);
        let value = subscription(&bytes).expect(id);
        let again = encoded(|buf| encode(&value, version, buf)).expect(id);
        assert_eq!(again, bytes[..]);
    }
}

#[test]
fn rejects_malformed_subscriptions() {
    assert_rejected("CP-02", subscription);
    assert_rejected("CP-03", subscription);
    // The bytes are an assignment.
    let assignment = VersionPrefixed::from_bytes(&case("CP-02").1)
        .and_then(|prefixed| prefixed.newest().map(|value: ConsumerProtocolAssignment| value));
    let partitions = assignment.expect("an assignment").assigned_partitions;
    assert_eq!(partitions[0].topic, KafkaString::from("sales-of-may"));
}

#[test]
fn future_subscription_version_decodes_with_the_latest_known_schema() {
    let (_, bytes) = case("CP-05");
    let newer = Bytes::from([b"\x01\x2c", &bytes[2..], b"and more"].concat());
    assert_eq!(subscription(&newer), subscription(&bytes));
    let prefixed = VersionPrefixed::from_bytes(&newer).expect("a version");
    assert_eq!(prefixed.version, 300);
    assert_eq!(prefixed.to_bytes(), newer);
    let error = prefixed.message::<ConsumerProtocolSubscription>().expect_err("not strictly");
    assert_matches!(error.kind(), DecodeErrorKind::UnsupportedVersion { .. });
}

#[test]
fn subscription_decoding_ignores_trailing_bytes_but_not_truncation() {
    let (_, bytes) = case("CP-05");
    let longer = Bytes::from([&bytes[..], b"more"].concat());
    assert_eq!(subscription(&longer), subscription(&bytes));
    for length in 0..bytes.len() {
        assert!(subscription(&bytes.slice(..length)).is_err());
    }
}

#[test]
fn decoding_rejects_a_subscription_with_a_negative_version() {
    let error = subscription(&Bytes::from_static(b"\xff\xff\0\0\0\0\xff\xff\xff\xff"));
    assert_eq!(
        error.expect_err("version -1").to_string(),
        "ConsumerProtocolSubscription: unsupported version; supported: 0-3 (offset 2, version -1)"
    );
}
