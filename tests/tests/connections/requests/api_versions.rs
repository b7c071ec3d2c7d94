//! Tests the advertised versions of a server, and its answers to unsupported versions.

use super::*;

#[test]
fn supported_ranges_come_from_the_enum_variants() {
    let range = |name: &str| {
        let api = Request::APIS.iter().find(|api| api.schema.name() == name).unwrap();
        (api.api_key, api.versions)
    };
    assert_eq!(range("MetadataRequest"), (ApiKey::METADATA, VersionRange::new(1, 9)));
    // `12+` ends at the newest version. A variant without versions supports all stable ones.
    let fetch = FetchRequest::SCHEMA.versions.max();
    assert_eq!(range("FetchRequest"), (ApiKey::FETCH, VersionRange::new(12, fetch)));
    assert_eq!(range("ProduceRequest").1, ProduceRequest::SCHEMA.versions);
    assert_eq!(range("OwnRequest"), (ApiKey(30000), VersionRange::new(0, 1)));
    // An unstable version is supported where the enum names it.
    assert_eq!(Seen::APIS[1].versions, VersionRange::new(2, 2));
    assert_eq!(Seen::APIS[1].response.name(), "OwnResponse");
    assert_eq!(Seen::APIS.len(), 2);
}

/// Same rule as Kafka's `ApiVersionsRequest.isValid`.
#[test]
fn rejects_an_invalid_client_software_name_or_version() {
    let error = |name: &str, software_version: &str, version| {
        let request = ApiVersionsRequest {
            client_software_name: name.into(),
            client_software_version: software_version.into(),
            ..Default::default()
        };
        let response = Request::answer_api_versions(&request, version);
        assert_eq!(response.error_code.is_error(), response.api_keys.is_empty());
        response.error_code
    };
    for (name, version) in [("a", "1"), ("apache-kafka-java", "4.4.0"), ("A.-.9", "0--1")] {
        assert_eq!(error(name, version, 3), ErrorCode::NONE, "{name}");
    }
    for name in ["", "-a", "a-", ".a", "a.", "a b", "a_b", "\u{e9}", "a\n", "-"] {
        assert_eq!(error(name, "1", 3), ErrorCode::INVALID_REQUEST, "{name:?}");
        assert_eq!(error("a", name, 4), ErrorCode::INVALID_REQUEST, "{name:?}");
        assert_eq!(error(name, name, 2), ErrorCode::NONE, "{name:?}");
    }
}

/// KIP-1242, with the verdicts of Kafka's broker.
#[test]
fn rejects_a_mismatched_cluster_or_node_id() {
    let node = kafka_wire::requests::NodeIdentity::new("ours", 1);
    let errors = |cluster_id: Option<&str>, node_id, version| {
        let request = ApiVersionsRequest {
            client_software_name: "a".into(),
            client_software_version: "1".into(),
            cluster_id: cluster_id.map(Into::into),
            node_id,
            ..Default::default()
        };
        let known = Request::answer_api_versions_as(&request, version, &node);
        assert_eq!(known.error_code.is_error(), known.api_keys.is_empty());
        (known.error_code.0, Request::answer_api_versions(&request, version).error_code.0)
    };
    assert_eq!(errors(None, -1, 5), (0, 0));
    assert_eq!(errors(Some("ours"), 1, 5), (0, 0));
    assert_eq!(errors(Some("ours"), -1, 5), (42, 42));
    assert_eq!(errors(None, 1, 5), (42, 42));
    assert_eq!(errors(Some("ours"), 2, 5), (129, 0));
    assert_eq!(errors(Some("theirs"), 1, 5), (129, 0));
    assert_eq!(errors(Some("theirs"), -1, 4), (0, 0));
}

#[test]
fn response_lists_the_supported_version_ranges() {
    let response = Request::api_versions();
    assert_eq!(response.error_code, ErrorCode::NONE);
    let api = |api_key, min_version, max_version| ApiVersion {
        api_key,
        min_version,
        max_version,
        ..Default::default()
    };
    let newest = |schema: &kafka_wire::MessageSchema| schema.versions.max();
    assert_eq!(
        response.api_keys,
        [
            // Supported from version 3 on, but advertised from 0 on (KAFKA-18659).
            api(0, 0, newest(ProduceRequest::SCHEMA)),
            api(1, 12, newest(FetchRequest::SCHEMA)),
            api(3, 1, 9),
            api(18, 0, newest(ApiVersionsRequest::SCHEMA)),
            api(30000, 0, 1),
        ]
    );
    for version in ApiVersionsRequest::SCHEMA.versions.iter() {
        let frame = frame(&ApiVersionsRequest::default(), version);
        let Received { request, responder, .. } = Request::from_frame(&frame).unwrap();
        let Request::ApiVersions(request) = request else { panic!("another variant") };
        let mut out = SendBuffer::new();
        responder.for_request(&request).encode(&response, &mut out).unwrap();
        let response_bytes = written(out);
        // The header is version 0 in every version: a correlation id and no tag section.
        let body = response.to_bytes(version).unwrap();
        assert_eq!(response_bytes[4..8], [0, 0, 0, 7]);
        assert_eq!(response_bytes[8..], body);
        let options = DecodeOptions::new();
        let (_, back) =
            decode_response::<ApiVersionsResponse>(&response_bytes, version, &options).unwrap();
        assert_eq!(back, response);
    }
}

#[test]
fn unsupported_request_version_gets_a_v0_response() {
    // KIP-511: version 99 of the request, whose body is unknown here.
    let bytes = b"\0\0\0\x0f\0\x12\0\x63\0\0\0\x07\0\x01c\0\xff\xff\xff";
    let frame = Bytes::from_static(bytes);
    let mut out = SendBuffer::new();
    for _ in 0..2 {
        let error = Request::from_frame(&frame).unwrap_err();
        assert_eq!(
            error.to_string(),
            "unsupported version of ApiVersions; supported: 0-5 (version 99)"
        );
        let versions = VersionRange::new(0, 5);
        assert_eq!(error.kind(), &RequestErrorKind::UnsupportedVersion { versions });
        assert!(error.answer(&mut out));
    }
    // With or without a fallback, the server of ApiVersions must answer this.
    let error = Seen::from_frame(&frame).unwrap_err();
    let mut proxy_out = SendBuffer::new();
    assert!(error.answer(&mut proxy_out));
    assert_eq!(written(proxy_out), &b"\0\0\0\x10\0\0\0\x07\0\x23\0\0\0\x01\0\x12\0\0\0\x05"[..]);

    // A client that requested version 99, or 4, reads the answer as version 0.
    let responses = written(out);
    let response_bytes = responses.slice(..responses.len() / 2);
    assert_eq!(response_bytes, responses[responses.len() / 2..]);
    let options = DecodeOptions::new();
    for requested_version in [0, 3, 4, 99] {
        let (header, response) =
            decode_response::<ApiVersionsResponse>(&response_bytes, requested_version, &options)
                .unwrap();
        assert_eq!(header.correlation_id, 7);
        assert_eq!(response.error_code, ErrorCode::UNSUPPORTED_VERSION);
        // Only ApiVersions, as in Kafka: the answer to the second request lists the others.
        let keys: Vec<_> = response.api_keys.iter().map(|api| ApiKey(api.api_key)).collect();
        assert_eq!(keys, [ApiKey::API_VERSIONS]);
        let newest = SupportedVersions::from(&response).newest_of::<ApiVersionsRequest>();
        assert_eq!(newest, Some(5));
    }
}

#[test]
fn decodes_an_unsupported_version_error_in_every_version() {
    let response =
        ApiVersionsResponse { error_code: ErrorCode::UNSUPPORTED_VERSION, ..Default::default() };
    for version in ApiVersionsRequest::SCHEMA.versions.iter() {
        let mut out = SendBuffer::new();
        out.put_response(&Default::default(), &response, version).unwrap();
        let options = DecodeOptions::new();
        let (_, back) = decode_response(&written(out), version, &options).unwrap();
        assert_eq!(response, back);
    }
}
