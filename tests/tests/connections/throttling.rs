//! Tests that the clients report a throttle time, and that tokio's waits if asked (KIP-219).
#![allow(clippy::unwrap_used, reason = "tests fail by panicking")]

use std::time::Duration;

use bytes::Buf;
use kafka_wire::client::Client;
use kafka_wire::frame::{RequestFrame, SendBuffer};
use kafka_wire::messages::produce::{PartitionProduceResponse, TopicProduceResponse};
use kafka_wire::messages::{
    HeartbeatRequest, HeartbeatResponse, ProduceRequest, ProduceResponse, SaslHandshakeRequest,
};
use kafka_wire::tokio::Connection;
use kafka_wire::{Codec, DecodeOptions, KafkaMessage, Request, ResponseHeader};
use tokio::time::Instant;

fn throttle_time<M>(request: &M, response: &M::Response, version: i16) -> Duration
where
    M: Request + for<'de> Codec<'de>,
    M::Response: for<'de> Codec<'de>,
{
    let (mut client, mut out) = (Client::new(None), SendBuffer::new());
    let call = client.enqueue_at(request, version, &mut SendBuffer::new()).unwrap();
    out.put_response(&ResponseHeader::default(), response, version).unwrap();
    call.throttle_time(&client.handle_frame(&out.copy_to_bytes(out.remaining())).unwrap())
}

#[test]
fn finds_the_throttle_time_at_any_position_in_the_response() {
    // In Produce, it follows the topics.
    let partition = PartitionProduceResponse {
        error_message: Some("a".repeat(200).into()),
        unknown_tagged_fields: [(9, "tagged")].into_iter().collect(),
        ..Default::default()
    };
    for version in ProduceRequest::SCHEMA.versions.iter() {
        let mut partition = partition.clone();
        if version < 9 {
            partition.unknown_tagged_fields = Default::default();
        }
        let partition_responses = vec![partition; 2];
        let responses = vec![TopicProduceResponse { partition_responses, ..Default::default() }];
        let response =
            ProduceResponse { responses, throttle_time_ms: 70_000, ..Default::default() };
        let request = ProduceRequest { acks: 1, ..Default::default() };
        assert_eq!(throttle_time(&request, &response, version).as_secs(), 70, "{version}");
    }
    let heartbeat = |throttle_time_ms, version| {
        let response = HeartbeatResponse { throttle_time_ms, ..Default::default() };
        throttle_time(&HeartbeatRequest::default(), &response, version).as_millis()
    };
    assert_eq!([heartbeat(9, 4), heartbeat(9, 0), heartbeat(-1, 4)], [9, 0, 0]);
    assert!(throttle_time(&SaslHandshakeRequest::default(), &Default::default(), 1).is_zero());
}

#[test]
fn finds_the_throttle_time_in_a_custom_api() {
    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 900, versions = "0-1", flexible = "1+", response = OwnResponse)]
    struct OwnRequest;
    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 900, versions = "0-1", flexible = "1+")]
    struct OwnResponse {
        absent: Option<Part>,
        present: Option<Part>,
        throttle_time_ms: i32,
    }
    #[derive(KafkaMessage)]
    struct Part {
        text: String,
        throttle_time_ms: i32,
    }

    let present = Some(Part { text: "text".into(), throttle_time_ms: 5000 });
    let response = OwnResponse { absent: None, present, throttle_time_ms: 30 };
    for version in 0..=1 {
        assert_eq!(throttle_time(&OwnRequest, &response, version).as_millis(), 30);
    }
}

#[test]
fn finds_a_renamed_throttle_time_in_the_versions_with_kafkas_layout() {
    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 12, versions = "1-5", flexible = "4+", response = BeatResponse)]
    struct BeatRequest;
    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 12, versions = "1-5", flexible = "4+")]
    struct BeatResponse {
        throttle: i32,
        code: i16,
        #[kafka(versions = "2")]
        extra: i32,
    }

    let response = BeatResponse { throttle: 1000, code: 0, extra: 0 };
    let seconds = (1..=5).map(|version| throttle_time(&BeatRequest, &response, version).as_secs());
    // Kafka has no version 5.
    assert_eq!(Vec::from_iter(seconds), [1, 0, 1, 1, 0]);
}

/// The clock is paused: it advances only to the next timer.
#[tokio::test(start_paused = true)]
async fn tokio_client_waits_out_the_throttle_only_if_enabled() {
    for (waits, expected_ms) in [(false, 0), (true, 500)] {
        let (ours, theirs) = tokio::io::duplex(1024);
        tokio::spawn(async move {
            let mut server = Connection::new(theirs, DecodeOptions::new());
            for throttle_time_ms in [500, 0, 0] {
                let frame = server.next_frame().await.unwrap().unwrap();
                let correlation_id =
                    RequestFrame::from_bytes(&frame).unwrap().header.correlation_id;
                let header = ResponseHeader { correlation_id, ..Default::default() };
                let response = HeartbeatResponse { throttle_time_ms, ..Default::default() };
                server.out.put_response(&header, &response, 4).unwrap();
                server.flush().await.unwrap();
            }
        });
        let mut client = kafka_wire::tokio::Client::new(ours, None);
        if waits {
            client = client.wait_when_throttled();
        }
        let start = Instant::now();
        for (throttle_ms, elapsed_ms) in [(500, 0), (0, expected_ms), (0, expected_ms)] {
            client.send_at(&HeartbeatRequest::default(), 4).await.unwrap();
            assert_eq!(client.throttle_time().as_millis(), throttle_ms);
            assert_eq!(start.elapsed().as_millis(), elapsed_ms);
        }
    }
}
