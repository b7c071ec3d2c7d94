//! Renames, refuses and narrows with schemas that the catalogue lacks.

use bytes::Bytes;
use kafka_wire::frame::{RequestFrame, ResponseFrame, encode_request, encode_response};
use kafka_wire::gateway::{GatewayError, NameValue, Named, versions_with_topic_names_by};
use kafka_wire::messages::{ApiVersionsResponse, EnvelopeRequest, api_versions};
use kafka_wire::{
    ApiKey, Codec, ErrorCode, KafkaMessage, Request, RequestHeader, ResponseHeader, VersionRange,
};

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(request, api_key = 9000, versions = "0-2", flexible = "0+", response = PinResponse)]
struct PinRequest {
    #[kafka(entity = "topicName")]
    topic: String,
}

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(response, api_key = 9000, versions = "0-2", flexible = "0+")]
struct PinResponse {
    error_code: ErrorCode,
    #[kafka(entity = "topicName")]
    topic: String,
}

fn bytes_of<M: Request + for<'de> Codec<'de>>(request: &M) -> Bytes {
    let client_id = Some("c".into());
    let header = RequestHeader { request_api_key: M::API_KEY, client_id, ..Default::default() };
    let mut bytes = Vec::new();
    encode_request(&header, request, &mut bytes).expect("a frame");
    bytes.into()
}

fn pin(topic: &str) -> Bytes {
    bytes_of(&PinRequest { topic: topic.into() })
}

fn prefix(named: &mut Named<'_>) {
    if let NameValue::Text(text) = &mut named.value {
        text.to_mut().insert_str(0, "x.");
    }
}

#[test]
fn renames_topics_in_plain_and_enveloped_custom_requests() {
    let envelope = |inside: Bytes| {
        bytes_of(&EnvelopeRequest { request_data: inside.slice(4..).into(), ..Default::default() })
    };
    for (before, after) in [(pin("t"), pin("x.t")), (envelope(pin("t")), envelope(pin("x.t")))] {
        let mut frame = RequestFrame::from_bytes(&before).expect("a frame");
        assert_eq!(frame.rename(&mut prefix), Err(GatewayError::UnknownApi(ApiKey(9000))));
        assert_eq!(frame.rename_by(&[PinRequest::SCHEMA], &mut prefix), Ok(true));
        assert_eq!(frame.to_bytes(), Ok(after));
    }
}

#[test]
fn builds_an_error_response_and_renames_response_topics_of_a_custom_api() {
    let request = RequestFrame::from_bytes(&pin("t")).expect("a frame");
    let error_code = ErrorCode::POLICY_VIOLATION;
    let error_response =
        request.refuse_by(error_code, None, PinRequest::SCHEMA, PinResponse::SCHEMA);
    let error_response = error_response.expect("schemas").expect("a response");
    assert_eq!(error_response.message::<PinResponse>().expect("a message").error_code, error_code);

    let mut bytes = Vec::new();
    let response = PinResponse { error_code, topic: "t".into() };
    encode_response(&ResponseHeader::default(), &response, 0, &mut bytes).expect("a frame");
    let mut frame = ResponseFrame::from_bytes(&bytes.into(), ApiKey(9000), 0).expect("a frame");
    let schemas = [PinRequest::SCHEMA, PinResponse::SCHEMA];
    assert_eq!(frame.rename_by(&schemas, None, &mut prefix), Ok(true));
    assert_eq!(frame.message(), Ok(PinResponse { error_code, topic: "x.t".into() }));
}

#[test]
fn finds_the_versions_with_topic_names_of_a_custom_api() {
    let versions = versions_with_topic_names_by(PinRequest::SCHEMA, PinResponse::SCHEMA);
    assert_eq!(versions, VersionRange::new(0, 2));
}

#[test]
fn narrowing_api_versions_to_produce_v3_keeps_v0_but_narrowing_to_v7_does_not() {
    for (wanted, kept) in [((3, 12), (0, 12)), ((7, 12), (7, 12))] {
        let produce = api_versions::ApiVersion { max_version: 13, ..Default::default() };
        let mut response = ApiVersionsResponse { api_keys: vec![produce], ..Default::default() };
        assert!(response.narrow(|_| VersionRange::new(wanted.0, wanted.1)));
        let ranges = response.api_keys.iter().map(|api| (api.min_version, api.max_version));
        assert!(ranges.eq([kept]));
    }
}
