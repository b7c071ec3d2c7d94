//! A program with servers and clients of Kafka 4.4 and of the invented release, which is in `next`.

pub mod next;

use bytes::{Buf, Bytes};
use kafka_wire::client::Client;
use kafka_wire::frame::{RequestFrame, SendBuffer};
use kafka_wire::requests::{Received, Requests};
use kafka_wire::{ApiKey, ErrorCode, KafkaMessage, MessageKind, Request, messages};

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Old {
    ApiVersions(messages::ApiVersionsRequest),
    Heartbeat(messages::HeartbeatRequest),
    DeleteGroups(messages::DeleteGroupsRequest),
}

#[derive(KafkaMessage)]
#[kafka(requests)]
enum New {
    ApiVersions(next::ApiVersionsRequest),
    Heartbeat(next::HeartbeatRequest),
    Wave(next::WaveRequest),
}

fn bytes(mut out: SendBuffer) -> Bytes {
    out.copy_to_bytes(out.remaining())
}

fn old_server(request: SendBuffer) -> Bytes {
    let mut out = SendBuffer::new();
    let Received { request, responder, .. } = Old::from_frame(&bytes(request)).unwrap();
    match request {
        Old::ApiVersions(it) => responder.for_request(&it).encode(&Old::api_versions(), &mut out),
        Old::Heartbeat(it) => responder.for_request(&it).encode(&Default::default(), &mut out),
        Old::DeleteGroups(it) => responder.for_request(&it).encode(&Default::default(), &mut out),
    }
    .unwrap();
    bytes(out)
}

fn new_server(request: SendBuffer) -> Bytes {
    let mut out = SendBuffer::new();
    let Received { request, responder, .. } = New::from_frame(&bytes(request)).unwrap();
    match request {
        New::ApiVersions(it) => responder.for_request(&it).encode(&New::api_versions(), &mut out),
        New::Heartbeat(it) => {
            let response = next::HeartbeatResponse {
                throttle_time_ms: it.epoch,
                pulse: it.pulse + 1,
                ..Default::default()
            };
            responder.for_request(&it).encode(&response, &mut out)
        }
        New::Wave(it) => responder.for_request(&it).encode(&Default::default(), &mut out),
    }
    .unwrap();
    bytes(out)
}

fn negotiated(server: fn(SendBuffer) -> Bytes) -> Client {
    let (mut client, mut out) = (Client::new(None), SendBuffer::new());
    let call = client.enqueue_api_versions(&Default::default(), None, &mut out).unwrap();
    let frame = client.handle_frame(&server(out)).unwrap();
    client.handle_api_versions(call.version(), &call.decode(&frame).unwrap()).unwrap();
    client
}

/// Returns the version that both sides agreed on, and the response.
macro_rules! call {
    ($server:ident, $request:expr) => {{
        let (mut client, mut out) = (negotiated($server), SendBuffer::new());
        let call = client.enqueue(&$request, &mut out).unwrap();
        let frame = client.handle_frame(&$server(out)).unwrap();
        (call.version(), call.decode(&frame).unwrap())
    }};
}

fn main() {
    // A literal that names every field of Kafka 4.4.
    let old = messages::HeartbeatRequest {
        group_id: "g".into(),
        generation_id: 7,
        member_id: "m".into(),
        group_instance_id: None,
        unknown_tagged_fields: Default::default(),
    };
    let new = next::HeartbeatRequest { epoch: 8, pulse: 60, ..Default::default() };

    let (version, response) = call!(new_server, new);
    assert_eq!((version, response.throttle_time_ms, response.pulse), (5, 8, 61));
    let (version, response) = call!(new_server, old);
    assert_eq!((version, response.throttle_time_ms), (4, 7));
    assert_eq!(call!(old_server, new).0, 4);
    assert_eq!(call!(new_server, next::WaveRequest::default()).0, 4);
    assert_eq!(call!(old_server, messages::DeleteGroupsRequest::default()).0, 3);
    let wave = next::WaveRequest::default();
    assert!(negotiated(old_server).enqueue(&wave, &mut SendBuffer::new()).is_err());

    // What did not change is the same type, with its nested structs.
    let _: messages::fetch::FetchTopic = next::fetch::FetchTopic::default();
    let _: messages::TopicRecord = next::TopicRecord::default();

    let schema = |kind, key: ApiKey| {
        next::SCHEMAS.iter().copied().find(|it| it.kind == kind && it.api_key == Some(key.0))
    };
    assert!(schema(MessageKind::Request, messages::DeleteGroupsRequest::API_KEY).is_none());
    let (mut client, mut out) = (negotiated(new_server), SendBuffer::new());
    let call = client.enqueue(&new, &mut out).unwrap();
    let frame = RequestFrame::from_bytes(&bytes(out)).unwrap();
    let [request, response] = [MessageKind::Request, MessageKind::Response]
        .map(|kind| schema(kind, frame.header.request_api_key).unwrap());
    let refused = frame.refuse_by(ErrorCode::NOT_COORDINATOR, None, request, response).unwrap().unwrap();
    assert_eq!(call.decode(&refused).unwrap().error_code, ErrorCode::NOT_COORDINATOR);
}
