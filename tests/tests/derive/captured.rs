//! Three messages as a client would have them, against Kafka's schemas and against captured traffic.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

use std::time::Duration;

use bytes::Bytes;
use kafka_wire::evolution::assert_matches_kafka;
use kafka_wire::frame::{RequestFrame, ResponseFrame};
use kafka_wire::messages::{
    ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse, FetchResponse, MetadataResponse,
};
use kafka_wire::{
    ApiKey, ErrorCode, KafkaMessage, KafkaMessageOwned, Millis, Records, RequestHeader,
    ResponseHeader,
};
use uuid::Uuid;

#[derive(KafkaMessage)]
#[kafka(response, api_key = 3, versions = "0-13", flexible = "9+")]
struct Cluster {
    #[kafka(skip)]
    header: ResponseHeader,
    #[kafka(versions = "3+", with = Millis)]
    throttle: Duration,
    nodes: Vec<Node>,
    #[kafka(versions = "2+")]
    id: Option<String>,
    #[kafka(versions = "1+", none = -1)]
    controller: Option<i32>,
    topics: Vec<Topic>,
    #[kafka(versions = "8-10", none = i32::MIN)]
    operations: Option<i32>,
    #[kafka(versions = "13+", none = ErrorCode::NONE)]
    error: Option<ErrorCode>,
}

#[derive(KafkaMessage)]
struct Node {
    id: i32,
    host: String,
    port: i32,
    #[kafka(versions = "1+")]
    rack: Option<String>,
}

#[derive(KafkaMessage)]
struct Topic {
    #[kafka(none = ErrorCode::NONE)]
    error: Option<ErrorCode>,
    #[kafka(nullable = "12+", default = empty)]
    name: Option<String>,
    #[kafka(versions = "10+", none = "AAAAAAAAAAAAAAAAAAAAAA")]
    id: Option<Uuid>,
    #[kafka(versions = "1+")]
    is_internal: bool,
    partitions: Vec<Partition>,
    #[kafka(versions = "8+", none = i32::MIN)]
    operations: Option<i32>,
}

#[derive(KafkaMessage)]
struct Partition {
    error: ErrorCode,
    index: i32,
    #[kafka(none = -1)]
    leader: Option<i32>,
    #[kafka(versions = "7+", none = -1)]
    epoch: Option<i32>,
    replicas: Vec<i32>,
    in_sync: Vec<i32>,
    #[kafka(versions = "5+")]
    offline: Vec<i32>,
}

#[derive(KafkaMessage)]
#[kafka(request, api_key = 68, versions = "0-1", flexible = "0+")]
#[kafka(response = ConsumerGroupHeartbeatResponse)]
struct BeatRequest {
    #[kafka(skip)]
    header: RequestHeader,
    group: String,
    #[kafka(none = empty)]
    member: Option<String>,
    epoch: i32,
    instance: Option<String>,
    rack: Option<String>,
    #[kafka(with = Millis, none = -1)]
    timeout: Option<Duration>,
    topics: Option<Vec<String>>,
    #[kafka(versions = "1+")]
    pattern: Option<String>,
    assignor: Option<String>,
    owned: Option<Vec<Owned>>,
}

#[derive(KafkaMessage)]
struct Owned {
    topic: Uuid,
    partitions: Vec<i32>,
}

#[derive(KafkaMessage)]
#[kafka(response, api_key = 1, versions = "4-18", flexible = "12+")]
struct Fetched {
    #[kafka(skip)]
    header: ResponseHeader,
    #[kafka(with = Millis)]
    throttle: Duration,
    #[kafka(versions = "7+")]
    error: ErrorCode,
    #[kafka(versions = "7+", none = 0)]
    session: Option<i32>,
    topics: Vec<FetchedTopic>,
}

#[derive(KafkaMessage)]
struct FetchedTopic {
    #[kafka(versions = "0-12", optional, default = empty)]
    name: Option<String>,
    #[kafka(versions = "13+", optional, default = "AAAAAAAAAAAAAAAAAAAAAA")]
    id: Option<Uuid>,
    partitions: Vec<FetchedPartition>,
}

#[derive(KafkaMessage)]
struct FetchedPartition {
    index: i32,
    error: ErrorCode,
    #[kafka(none = -1)]
    end: Option<i64>,
    #[kafka(none = -1)]
    stable: Option<i64>,
    #[kafka(versions = "5+", none = -1)]
    start: Option<i64>,
    #[kafka(nullable = empty)]
    aborted: Vec<Aborted>,
    #[kafka(versions = "11+", none = -1)]
    nearer: Option<i32>,
    #[kafka(nullable = empty)]
    records: Records,
}

#[derive(KafkaMessage)]
struct Aborted {
    producer: i64,
    from: i64,
}

/// A captured body, decoded by our struct and by the catalogue's.
struct Captured<Own, Kafkas> {
    own: Own,
    kafkas: Kafkas,
    body: Bytes,
    version: i16,
}

fn captured<Own: KafkaMessageOwned, Kafkas: KafkaMessageOwned>() -> Vec<Captured<Own, Kafkas>> {
    assert_matches_kafka::<Own>();

    let key = Own::SCHEMA.api_key.unwrap();
    let direction = Own::SCHEMA.kind.as_str();
    let decode = |line: serde_json::Value| {
        let frame = Bytes::from(hex::decode(line["hex"].as_str().unwrap()).unwrap());
        let version = i16::try_from(line["version"].as_i64().unwrap()).unwrap();
        let body = match direction {
            "request" => RequestFrame::from_bytes(&frame).unwrap().body,
            _ => ResponseFrame::from_bytes(&frame, ApiKey(key), version).unwrap().body,
        };
        let own = Own::from_bytes(&body, version).unwrap();
        Captured { own, kafkas: Kafkas::from_bytes(&body, version).unwrap(), body, version }
    };

    let lines = include_str!("../../data/traffic.jsonl").lines();
    let lines = lines.map(|line| serde_json::from_str::<serde_json::Value>(line).unwrap());
    let lines = lines.filter(|line| line["api_key"] == key && line["direction"] == direction);
    let captures: Vec<_> = lines.map(decode).collect();
    assert!(!captures.is_empty());
    captures
}

#[test]
fn metadata_responses_round_trip_through_a_custom_struct() {
    for Captured { own, kafkas, body, version } in captured::<Cluster, MetadataResponse>() {
        assert_eq!(own.to_bytes(version).unwrap(), body);
        assert_eq!(own.header, ResponseHeader::default());
        assert_eq!(own.controller, Some(kafkas.controller_id).filter(|id| *id != -1));
    }
}

#[test]
fn heartbeat_rebalance_timeout_round_trips_as_an_optional_duration() {
    let captures = captured::<BeatRequest, ConsumerGroupHeartbeatRequest>();
    for Captured { own, kafkas, body, version } in &captures {
        assert_eq!(own.to_bytes(*version).unwrap(), body);
        assert_eq!(own.header, RequestHeader::default());
        assert_eq!(
            own.timeout,
            kafkas.rebalance_timeout_ms.try_into().ok().map(Duration::from_millis)
        );
    }
    assert!(captures.iter().any(|it| it.own.timeout.is_none()));
    assert!(captures.iter().any(|it| it.own.timeout.is_some()));
}

#[test]
fn fetch_responses_decode_null_into_a_plain_vec() {
    let mut nulls = 0;
    for Captured { own, kafkas, .. } in captured::<Fetched, FetchResponse>() {
        assert_eq!(own.header, ResponseHeader::default());

        let ours: Vec<_> = own.topics.into_iter().flat_map(|topic| topic.partitions).collect();
        let theirs: Vec<_> = kafkas.responses.into_iter().flat_map(|it| it.partitions).collect();
        assert_eq!(ours.len(), theirs.len());
        for (own, kafkas) in ours.into_iter().zip(theirs) {
            nulls += usize::from(kafkas.aborted_transactions.is_none());
            assert_eq!(own.aborted.len(), kafkas.aborted_transactions.unwrap_or_default().len());
            assert_eq!(own.nearer.unwrap_or(-1), kafkas.preferred_read_replica);
            assert_eq!(own.records, kafkas.records.unwrap_or_default());
        }
    }
    assert!(nulls > 0);
}
