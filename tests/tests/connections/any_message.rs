//! Tests the enums of all requests and responses.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

use bytes::Bytes;
use kafka_wire::frame::{RequestFrame, ResponseFrame};
use kafka_wire::gateway::{AnyRequest, AnyResponse};
use kafka_wire::inspect::{header_version, sample};
use kafka_wire::messages::{HeartbeatRequest, request_schema, response_schema};
use kafka_wire::requests::{self, Received, Requests};
use kafka_wire::{ApiKey, KafkaMessage, RequestHeader, ResponseHeader};

fn framed(header: &[u8], body: &[u8]) -> Bytes {
    let size = u32::try_from(header.len() + body.len()).unwrap();
    [&size.to_be_bytes(), header, body].concat().into()
}

#[test]
fn every_api_round_trips_through_any_request_and_any_response() {
    assert_eq!(AnyRequest::APIS.len(), ApiKey::ALL.len());
    for (api, &key) in AnyRequest::APIS.iter().zip(ApiKey::ALL) {
        assert_eq!((api.api_key, api.versions), (key, key.stable_versions()));
        let (request, response) = (request_schema(key).unwrap(), response_schema(key).unwrap());
        let version = api.versions.max();
        let header = RequestHeader {
            request_api_key: key,
            request_api_version: version,
            correlation_id: 7,
            ..Default::default()
        };
        let header = header.to_bytes(header_version(request, version).unwrap()).unwrap();
        let bytes = framed(&header, &sample(request, version).unwrap());
        let Received { header, request, .. } = AnyRequest::from_frame(&bytes).unwrap();
        assert!(!matches!(request, AnyRequest::Undecoded(_)), "{key}");
        assert_eq!(request.api_key(), key);
        assert_eq!(request.to_frame(header).unwrap().to_bytes().unwrap(), bytes, "{key}");

        let header = ResponseHeader { correlation_id: 7, ..Default::default() };
        let written = header.to_bytes(header_version(response, version).unwrap()).unwrap();
        let bytes = framed(&written, &sample(response, version).unwrap());
        let frame = ResponseFrame::from_bytes(&bytes, key, version).unwrap();
        let any = AnyResponse::from_frame(frame).unwrap();
        assert!(!matches!(any, AnyResponse::Undecoded(_)), "{key}");
        assert_eq!(any.api_key(), key);
        assert_eq!(any.to_frame(header, version).unwrap().to_bytes().unwrap(), bytes, "{key}");
    }
}

#[test]
fn unknown_api_decodes_to_the_undecoded_variant_and_re_encodes() {
    let bytes = Bytes::from_static(b"\0\0\0\x0a\x03\xe9\0\0\0\0\0\x07ab");
    let Received { request, .. } = AnyRequest::from_frame(&bytes).unwrap();
    assert_eq!(request, AnyRequest::Undecoded(RequestFrame::from_bytes(&bytes).unwrap()));
    assert_eq!(request.api_key(), ApiKey(1001));
    let again =
        request.to_frame(RequestHeader { correlation_id: 8, ..Default::default() }).unwrap();
    assert_eq!(again.to_bytes().unwrap(), &b"\0\0\0\x0a\x03\xe9\0\0\0\0\0\x08ab"[..]);

    let bytes = Bytes::from_static(b"\0\0\0\x06\0\0\0\x07ab");
    let frame = ResponseFrame::from_bytes(&bytes, ApiKey(1001), 3).unwrap();
    let any = AnyResponse::from_frame(frame.clone()).unwrap();
    assert_eq!(any, AnyResponse::Undecoded(frame));
    let header = ResponseHeader { correlation_id: 8, ..Default::default() };
    let again = any.to_frame(header, 0).unwrap().to_bytes().unwrap();
    assert_eq!(again, &b"\0\0\0\x06\0\0\0\x08ab"[..]);
}

#[test]
fn to_frame_sets_the_api_key_and_uses_the_headers_api_version() {
    let request = AnyRequest::from(HeartbeatRequest::default());
    let header = |request_api_version| RequestHeader { request_api_version, ..Default::default() };

    let frame = request.to_frame(header(4)).unwrap();
    assert_eq!(frame.header.request_api_key, ApiKey::HEARTBEAT);
    assert_eq!(frame.message::<HeartbeatRequest>().unwrap(), HeartbeatRequest::default());
    assert_eq!(request.to_frame(header(9)).unwrap_err().version(), Some(9));
}

#[derive(KafkaMessage)]
#[kafka(request, api_key = 1001, versions = "0", flexible = "0+", response = PingResponse)]
struct PingRequest {
    id: i8,
}

#[derive(KafkaMessage)]
#[kafka(response, api_key = 1001, versions = "0", flexible = "0+")]
struct PingResponse;

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Private {
    Ping(Box<PingRequest>),
}

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Served {
    Private(Private),
    Heartbeat(#[expect(dead_code)] HeartbeatRequest),
}

// The derive must not generate what programs have written themselves.
impl From<Private> for Served {
    fn from(request: Private) -> Self {
        Self::Private(request)
    }
}

impl Served {
    fn to_frame(&self, header: RequestHeader) -> Result<RequestFrame, kafka_wire::EncodeError> {
        requests::to_frame(self, header)
    }
}

#[test]
fn custom_request_enum_encodes_a_custom_api() {
    let header =
        RequestHeader { correlation_id: 7, client_id: Some("c".into()), ..Default::default() };
    let ping = Served::from(Private::Ping(Box::new(PingRequest { id: 5 })));

    let frame = ping.to_frame(header.clone()).unwrap();
    assert_eq!(frame.to_bytes().unwrap(), &b"\0\0\0\x0e\x03\xe9\0\0\0\0\0\x07\0\x01c\0\x05\0"[..]);
    assert_eq!(frame.message::<PingRequest>().unwrap().id, 5);

    let unread = Served::Heartbeat(HeartbeatRequest::default()).to_frame(header).unwrap_err();
    assert!(unread.to_string().contains("remove its `#[expect(dead_code)]`"), "{unread}");
}
