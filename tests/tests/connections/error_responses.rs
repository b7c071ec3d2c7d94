//! Tests error answers to any request.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

use std::assert_matches;
use std::fs;

use bytes::{Buf, Bytes};
use kafka_wire::frame::{RequestFrame, ResponseFrame, SendBuffer};
use kafka_wire::gateway::{GatewayError, Refusal};
use kafka_wire::inspect::{StructValue, Value, read, sample};
use kafka_wire::messages::offset_fetch::OffsetFetchRequestTopic;
use kafka_wire::messages::{
    DescribeGroupsRequest, DescribeGroupsResponse, DescribeTopicPartitionsRequest,
    ElectLeadersRequest, FetchRequest, FetchResponse, MetadataRequest, OffsetFetchRequest,
    OffsetFetchResponse, ProduceRequest, ShareFetchRequest, ShareFetchResponse, request_schema,
    response_schema,
};
use kafka_wire::requests::{Received, Requests};
use kafka_wire::{
    ApiKey, DecodeOptions, EncodeErrorKind, ErrorCode, KafkaMessage, KafkaString, Request,
    RequestHeader, TaggedFields,
};

const OPTIONS: DecodeOptions = DecodeOptions::new();
const DENIED: ErrorCode = ErrorCode::TOPIC_AUTHORIZATION_FAILED;

fn frame<M: Request + for<'de> kafka_wire::Codec<'de>>(message: &M, version: i16) -> Bytes {
    let header = RequestHeader {
        request_api_key: M::API_KEY,
        request_api_version: version,
        correlation_id: 7,
        ..RequestHeader::default()
    };
    let mut out = SendBuffer::new();
    out.put_request(&header, message).unwrap();
    out.copy_to_bytes(out.remaining())
}

/// The responses of Kafka's own request classes, for nearly every version. Those to a denied Fetch
/// or ShareFetch are from Kafka's broker.
#[test]
fn error_responses_match_kafka_byte_for_byte() {
    let mut versions = 0;
    for line in fs::read_to_string("data/refusals.jsonl").unwrap().lines() {
        let case: serde_json::Value = serde_json::from_str(line).unwrap();
        let int = |name: &str| i16::try_from(case[name].as_i64().unwrap()).unwrap();
        let (key, version) = (ApiKey(int("api")), int("version"));
        let body = hex::decode(case["hex"].as_str().unwrap()).unwrap();
        let refusal = Refusal::new(ErrorCode(int("code")), case["text"].as_str())
            .with_throttle_time_ms(int("throttle").into());
        let (request, response) = (request_schema(key).unwrap(), response_schema(key).unwrap());
        let mut error_response =
            refusal.answer(request, response, version, &body, &OPTIONS).unwrap().unwrap();
        // `retriable_offset_fetch_error_lists_the_partitions` checks this addition.
        if key == ApiKey::OFFSET_FETCH && version >= 2 && refusal.code.is_retriable() {
            let mut response = OffsetFetchResponse::from_bytes(&error_response, version).unwrap();
            response.topics.clear();
            error_response = response.to_bytes(version).unwrap();
        }
        assert_eq!(
            hex::encode(error_response),
            case["refusal"].as_str().unwrap(),
            "{key} {version}"
        );
        versions += 1;
    }
    assert!(versions >= 300, "{versions}");
}

#[test]
fn retriable_offset_fetch_error_lists_the_partitions() {
    let partition_indexes = vec![3, 4];
    let topic =
        OffsetFetchRequestTopic { name: "t".into(), partition_indexes, ..Default::default() };
    let request = OffsetFetchRequest { topics: Some(vec![topic]), ..Default::default() };
    let refuse = |code, version| {
        let body = Refusal::new(code, None).answer_message(&request, version).unwrap().unwrap();
        OffsetFetchResponse::from_bytes(&body, version).unwrap()
    };

    let code = ErrorCode::COORDINATOR_LOAD_IN_PROGRESS;
    let topics = refuse(code, 1).topics;
    let listed = topics[0].partitions.iter();
    let listed = listed.map(|it| (it.partition_index, it.committed_offset, it.error_code));
    assert_eq!(Vec::from_iter(listed), [(3, -1, code), (4, -1, code)]);
    for version in 2..=7 {
        let response = refuse(code, version);
        assert_eq!((response.error_code, &response.topics), (code, &topics));
        assert_eq!(refuse(ErrorCode::GROUP_AUTHORIZATION_FAILED, version).topics, []);
    }
}

#[test]
fn request_for_all_topics_gets_an_empty_response_only_as_kafkas_denial() {
    let (cluster, timeout) =
        (ErrorCode::CLUSTER_AUTHORIZATION_FAILED, ErrorCode::REQUEST_TIMED_OUT);
    let failing = |key, version, body: Bytes| {
        let (request, response) = (request_schema(key).unwrap(), response_schema(key).unwrap());
        let fails = |code: &ErrorCode| {
            let result =
                Refusal::new(*code, None).answer(request, response, version, &body, &OPTIONS);
            result.is_err_and(|error| error.to_string().contains("asks for all topics"))
        };
        Vec::from_iter([ErrorCode::NONE, DENIED, cluster, timeout].into_iter().filter(fails))
    };
    let metadata = |topics, version| {
        let request = MetadataRequest { topics, ..Default::default() };
        failing(ApiKey::METADATA, version, request.to_bytes(version).unwrap())
    };
    assert_eq!(metadata(Some(vec![]), 0), [cluster, timeout]);
    for version in 1..=12 {
        assert_eq!(metadata(None, version), [cluster, timeout]);
        assert_eq!(metadata(Some(vec![]), version), []);
    }
    assert_eq!(metadata(None, 13), [timeout]);

    let body = DescribeTopicPartitionsRequest::default().to_bytes(0).unwrap();
    assert_eq!(failing(ApiKey::DESCRIBE_TOPIC_PARTITIONS, 0, body), [cluster, timeout]);

    let request = ElectLeadersRequest { topic_partitions: None, ..Default::default() };
    assert_eq!(failing(ApiKey::ELECT_LEADERS, 0, request.to_bytes(0).unwrap()), [DENIED, timeout]);
    assert_eq!(failing(ApiKey::ELECT_LEADERS, 1, request.to_bytes(1).unwrap()), []);
}

#[test]
fn fetch_codes_other_than_a_topic_denial_stay_at_the_top_level() {
    for code in (-1..140).map(ErrorCode).filter(|code| *code != DENIED) {
        let respond = |request, response, version| {
            let body = sample(request, version).unwrap();
            Refusal::new(code, None).answer(request, response, version, &body, &OPTIONS)
        };
        let body = respond(FetchRequest::SCHEMA, FetchResponse::SCHEMA, 17).unwrap().unwrap();
        let response = FetchResponse::from_bytes(&body, 17).unwrap();
        assert_eq!((response.error_code, response.responses), (code, vec![]));

        let body = respond(ShareFetchRequest::SCHEMA, ShareFetchResponse::SCHEMA, 1);
        let response = ShareFetchResponse::from_bytes(&body.unwrap().unwrap(), 1).unwrap();
        assert_eq!((response.error_code, response.responses), (code, vec![]));
    }
}

#[test]
fn denied_fetch_without_partitions_makes_the_consumer_list_them() {
    let refusal = Refusal::new(DENIED, None);
    for topics in [0, 1] {
        let request = FetchRequest {
            session_id: 5,
            session_epoch: 3,
            topics: vec![Default::default(); topics],
            ..Default::default()
        };
        let body = refusal.answer_message(&request, 17).unwrap().unwrap();
        assert_eq!(FetchResponse::from_bytes(&body, 17).unwrap().error_code, DENIED);

        let request = ShareFetchRequest {
            share_session_epoch: 3,
            topics: vec![Default::default(); topics],
            ..Default::default()
        };
        let body = refusal.answer_message(&request, 1).unwrap().unwrap();
        let response = ShareFetchResponse::from_bytes(&body, 1).unwrap();
        assert_eq!(response.error_code, ErrorCode::SHARE_SESSION_NOT_FOUND);
    }
}

/// Collects the error codes in a response, at any depth.
fn codes(value: &StructValue, found: &mut Vec<i64>) {
    for (field, value) in value.fields() {
        match value {
            Value::Int(code) if field.schema_name.ends_with("ErrorCode") => found.push(*code),
            Value::Array(elements) => {
                for element in elements {
                    if let Value::Struct(element) = element {
                        codes(element, found);
                    }
                }
            }
            _ => {}
        }
    }
}

#[test]
fn error_response_of_every_api_carries_the_error_code() {
    let mut checked = 0;
    for &key in ApiKey::ALL {
        let (request, response) = (request_schema(key).unwrap(), response_schema(key).unwrap());
        for version in key.versions().min()..=key.versions().max() {
            let body = sample(request, version).unwrap();
            let error_response = Refusal::new(DENIED, Some("no"))
                .answer(request, response, version, &body, &OPTIONS)
                .unwrap();
            let Some(error_response) = error_response else { continue };
            let mut found = Vec::new();
            codes(&read(response, &error_response, version, &OPTIONS).unwrap(), &mut found);
            // The first versions of the DescribeLogDirs response have no error.
            let silent = matches!(key, ApiKey::DESCRIBE_LOG_DIRS);
            assert!(silent || !found.is_empty(), "{key} {version}");
            found.retain(|&code| code != 0);
            assert!(found.iter().all(|&code| code == i64::from(DENIED.0)), "{key} {version}");
            checked += 1;
        }
    }
    assert!(checked > 290, "{checked}");
}

#[test]
fn truncated_request_gets_an_error_response_or_a_decode_error() {
    for &key in ApiKey::ALL {
        let (request, response) = (request_schema(key).unwrap(), response_schema(key).unwrap());
        let version = key.versions().max();
        let body = sample(request, version).unwrap();
        let refusal = Refusal::new(DENIED, None);
        for end in 0..body.len() {
            match refusal.answer(request, response, version, &body[..end], &OPTIONS) {
                Ok(Some(error_response)) => {
                    read(response, &error_response, version, &OPTIONS).unwrap();
                }
                Ok(None) => assert_eq!(key, ApiKey::PRODUCE),
                Err(GatewayError::Decode(_)) => {}
                Err(error) => panic!("{key}: {error}"),
            }
        }
    }
    let (request, response) =
        (request_schema(ApiKey::HEARTBEAT).unwrap(), response_schema(ApiKey::HEARTBEAT).unwrap());
    let refusal = Refusal::new(DENIED, None);
    let error_response =
        refusal.answer(request, response, 4, b"garbage", &OPTIONS).unwrap().unwrap();
    assert_eq!(error_response, &b"\0\0\0\0\0\x1d\0"[..]);
}

#[derive(Debug, KafkaMessage)]
#[kafka(requests)]
enum Served {
    DescribeGroups(DescribeGroupsRequest),
    Produce(ProduceRequest),
}

#[test]
fn responder_encodes_an_error_response_for_a_decoded_request() {
    let request = DescribeGroupsRequest { groups: vec!["g".into()], ..Default::default() };
    let bytes = frame(&request, 6);
    let Received { request, responder, .. } = Served::from_frame(&bytes).unwrap();
    let Served::DescribeGroups(request) = request else { panic!("{request:?}") };
    let mut out = SendBuffer::new();
    let refusal = Refusal::new(ErrorCode::NOT_COORDINATOR, Some("no")).with_throttle_time_ms(9);
    responder.for_request(&request).refuse(&request, &refusal, &mut out).unwrap();
    let bytes = out.copy_to_bytes(out.remaining());
    let response = ResponseFrame::from_bytes(&bytes, ApiKey::DESCRIBE_GROUPS, 6).unwrap();
    assert_eq!(response.header.correlation_id, 7);
    let response: DescribeGroupsResponse = response.message().unwrap();
    assert_eq!(response.throttle_time_ms, 9);
    assert_eq!(response.groups[0].group_id, "g");
    assert_eq!(response.groups[0].error_code, ErrorCode::NOT_COORDINATOR);
    assert_eq!(response.groups[0].error_message.as_deref(), Some("no"));
}

#[test]
fn produce_with_acks_0_gets_no_error_response() {
    let bytes = frame(&ProduceRequest { acks: 0, ..Default::default() }, 9);
    let frame = RequestFrame::from_bytes(&bytes).unwrap();
    assert_eq!(frame.refuse(DENIED, None).unwrap(), None);
    let Received { request, responder, .. } = Served::from_frame(&bytes).unwrap();
    let Served::Produce(request) = request else { panic!("{request:?}") };
    let mut out = SendBuffer::new();
    responder
        .for_request(&request)
        .refuse(&request, &Refusal::new(DENIED, None), &mut out)
        .unwrap();
    assert!(!out.has_remaining());
}

#[test]
fn unsupported_api_versions_request_gets_a_v0_response() {
    let bytes = Bytes::from_static(b"\0\0\0\x0b\0\x12\0\x63\0\0\0\x07\xff\xff\0");
    let frame = RequestFrame::from_bytes(&bytes).unwrap();
    let error_response = frame.refuse(ErrorCode::UNSUPPORTED_VERSION, None).unwrap().unwrap();
    let bytes = b"\0\0\0\x10\0\0\0\x07\0\x23\0\0\0\x01\0\x12\0\0\0\x05";
    assert_eq!(error_response.to_bytes().unwrap(), &bytes[..]);
    let error = frame.refuse(DENIED, None).unwrap_err().to_string();
    assert_eq!(
        error.split(" (").next().unwrap(),
        "ApiVersionsRequest: unsupported version; supported: 0-5"
    );
}

#[test]
fn fails_for_an_unknown_api_without_schemas() {
    let bytes = Bytes::from_static(b"\0\0\0\x08\x03\xe9\0\0\0\0\0\x07");
    let frame = RequestFrame::from_bytes(&bytes).unwrap();
    let error = frame.refuse(DENIED, None).unwrap_err();
    assert_eq!(error, GatewayError::UnknownApi(ApiKey(1001)));
    assert_eq!(
        error.to_string(),
        "no built-in schema for API key 1001; pass the schemas explicitly"
    );
}

/// A request about leases, for one's own broker.
#[derive(Debug, Clone, PartialEq, KafkaMessage)]
#[kafka(request, api_key = 1001, versions = "0-1", flexible = "1+", response = LeasesResponse)]
struct LeasesRequest {
    owner: KafkaString,
    leases: Vec<Lease>,
    #[kafka(unknown_tagged_fields)]
    unknown_tagged_fields: TaggedFields,
}

#[derive(Debug, Clone, PartialEq, KafkaMessage)]
struct Lease {
    lease_id: i64,
    ranges: Vec<i32>,
    #[kafka(unknown_tagged_fields)]
    unknown_tagged_fields: TaggedFields,
}

#[derive(Debug, Clone, PartialEq, KafkaMessage)]
#[kafka(response, api_key = 1001, versions = "0-1", flexible = "1+")]
struct LeasesResponse {
    throttle_time_ms: i32,
    leases: Vec<LeaseResult>,
    #[kafka(unknown_tagged_fields)]
    unknown_tagged_fields: TaggedFields,
}

#[derive(Debug, Clone, PartialEq, KafkaMessage)]
struct LeaseResult {
    lease_id: i64,
    #[kafka(default = -1)]
    epoch: i32,
    ranges: Vec<RangeResult>,
    #[kafka(unknown_tagged_fields)]
    unknown_tagged_fields: TaggedFields,
}

#[derive(Debug, Clone, PartialEq, KafkaMessage)]
struct RangeResult {
    error_code: ErrorCode,
    range: i32,
    #[kafka(versions = "1+", tagged = 0, default = null)]
    error_message: Option<KafkaString>,
    #[kafka(unknown_tagged_fields)]
    unknown_tagged_fields: TaggedFields,
}

#[test]
fn builds_error_responses_from_custom_schemas() {
    let lease = Lease { lease_id: 5, ranges: vec![8, 9], ..Default::default() };
    let request = LeasesRequest { owner: "o".into(), leases: vec![lease], ..Default::default() };
    for version in 0..=1 {
        let frame = RequestFrame::from_bytes(&frame(&request, version)).unwrap();
        let refusal = Refusal::new(DENIED, Some("no")).with_throttle_time_ms(3);
        let error_response = refusal
            .answer_frame_by(&frame, LeasesRequest::SCHEMA, LeasesResponse::SCHEMA)
            .unwrap()
            .unwrap();
        let bytes = error_response.to_bytes().unwrap();
        let (header, response) =
            kafka_wire::frame::decode_response::<LeasesResponse>(&bytes, version, &OPTIONS)
                .unwrap();
        let result = |range| RangeResult {
            error_code: DENIED,
            range,
            error_message: (version == 1).then(|| "no".into()),
            ..Default::default()
        };
        let ranges = vec![result(8), result(9)];
        let lease = LeaseResult { lease_id: 5, epoch: -1, ranges, ..Default::default() };
        assert_eq!(header.correlation_id, 7);
        assert_eq!(
            response,
            LeasesResponse { throttle_time_ms: 3, leases: vec![lease], ..Default::default() }
        );
    }
}

#[test]
fn fails_if_the_response_exceeds_the_frame_limit() {
    let groups = vec!["g".into(); 5000];
    let body = DescribeGroupsRequest { groups, ..Default::default() }.to_bytes(6).unwrap();
    let (request, response) = (DescribeGroupsRequest::SCHEMA, DescribeGroupsResponse::SCHEMA);
    let text = "x".repeat(1000);
    let refusal = Refusal::new(DENIED, Some(&text));
    let options = OPTIONS.with_frame_limit(1 << 20);
    let error = refusal.answer(request, response, 6, &body, &options).unwrap_err();
    let GatewayError::Encode(error) = error else { panic!("{error}") };
    assert_matches!(error.kind(), EncodeErrorKind::TooLarge { .. }, "{error}");
    let text = "x".repeat(40_000);
    let error = Refusal::new(DENIED, Some(&text)).answer(request, response, 6, &body, &OPTIONS);
    let Err(GatewayError::Encode(error)) = error else { panic!("{error:?}") };
    assert_eq!(error.kind(), EncodeErrorKind::StringTooLong { length: 40_000 });
}
