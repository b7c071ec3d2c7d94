//! Tests the library's secret detection, which all tools share.

use std::assert_matches;

use bytes::Bytes;
use kafka_wire::explain::{Secrets, carries_secrets};
use kafka_wire::frame::encode_request;
use kafka_wire::inspect::{Content, Role, Tree};
use kafka_wire::logs::{CLUSTER_METADATA, CLUSTER_METADATA_ID};
use kafka_wire::messages::describe_configs::{
    DescribeConfigsResourceResult, DescribeConfigsResult, DescribeConfigsSynonym,
};
use kafka_wire::messages::fetch::{FetchableTopicResponse, PartitionData};
use kafka_wire::messages::{
    ConfigRecord, CreateTopicsRequest, DescribeConfigsResponse, EnvelopeRequest, FetchResponse,
    MetadataRequest, SaslAuthenticateRequest, create_topics,
};
use kafka_wire::records::{BatchOptions, Compression, RecordBatchBuilder};
use kafka_wire::{
    ApiKey, Codec, DecodeOptions, KafkaMessage, Request, RequestHeader, json, metadata_record,
};
use serde_json::Value;

const OPTIONS: DecodeOptions = DecodeOptions::new();
const SECRET: &str = "QZXJ-QZXJ-QZXJ";

fn contains_text(bytes: &[u8], text: &str) -> bool {
    bytes.windows(text.len()).any(|window| window == text.as_bytes())
}

/// The bytes that may be printed, after checking that the masked tree has no more than these.
fn masked_bytes(tree: &Tree<'_>, log: Option<&str>) -> Vec<u8> {
    let secrets = Secrets::in_tree(tree, log, None);
    let masked = secrets.mask(tree.bytes());
    let copy = secrets.mask_tree(tree, &masked);
    assert_eq!((copy.nodes().len(), copy.error()), (tree.nodes().len(), tree.error()));
    for node in copy.nodes() {
        let value = match node.content() {
            Content::Text(text) => text.as_bytes(),
            Content::Bytes(bytes) => bytes,
            _ => continue,
        };
        assert!(
            masked
                .get(node.offset()..node.offset() + node.size())
                .expect("inside")
                .ends_with(value)
        );
    }
    masked
}

fn frame<M: Request + for<'de> Codec<'de>>(request: &M, version: i16) -> Vec<u8> {
    let header = RequestHeader {
        request_api_key: M::API_KEY,
        request_api_version: version,
        client_id: Some("admin".into()),
        ..Default::default()
    };
    let mut bytes = Vec::new();
    encode_request(&header, request, &mut bytes).expect("a frame");
    bytes
}

fn create_topics() -> CreateTopicsRequest {
    let config = |name: &str, value: &str| create_topics::CreatableTopicConfig {
        name: name.into(),
        value: Some(value.into()),
        ..Default::default()
    };
    let topic = create_topics::CreatableTopic {
        name: "secret-plans".into(),
        configs: vec![config("cleanup.policy", "compact"), config("plugin.token", SECRET)],
        ..Default::default()
    };
    CreateTopicsRequest { topics: vec![topic], ..Default::default() }
}

fn hidden_json(tree: &Tree<'_>) -> Value {
    let (value, version) = (tree.to_value().expect("a value"), tree.version().expect("a version"));
    let mut json = json::write(tree.schema(), &value, version).expect("JSON").value;
    let secrets = Secrets::in_tree(tree, None, None);
    secrets.hide_json(tree, &mut json);
    let streamed = serde_json::to_string(&secrets.json(tree).expect("a message"));
    assert_eq!(streamed.expect("JSON"), json.to_string());
    json
}

/// The value of a record that sets a config.
pub(crate) fn config_record(name: &str, value: &str) -> Vec<u8> {
    let record =
        ConfigRecord { name: name.into(), value: Some(value.into()), ..Default::default() };
    let mut bytes = Vec::new();
    metadata_record::encode(&record, 0, &mut bytes).expect("a record");
    bytes
}

#[test]
fn hides_only_the_secret_config_value_in_a_create_topics_request() {
    for version in [2, 7] {
        let bytes = frame(&create_topics(), version);
        let tree = Tree::request_frame(CreateTopicsRequest::SCHEMA, &bytes, &OPTIONS);
        let secrets = Secrets::in_tree(&tree, None, None);
        let [range] = secrets.ranges() else { panic!("{secrets:?}") };
        assert_eq!(bytes.get(range.clone()), Some(SECRET.as_bytes()));
        let json = hidden_json(&tree);
        let value = |index| json.pointer(&format!("/topics/0/configs/{index}/value")).cloned();
        assert_eq!([value(0), value(1)], [Some("compact".into()), Some("(hidden)".into())]);
    }
    assert!(!carries_secrets(MetadataRequest::SCHEMA));
}

#[test]
fn sensitive_config_and_its_synonyms_are_hidden() {
    for (is_sensitive, config_type, is_hidden) in
        [(true, 2, true), (false, 9, true), (false, 2, false)]
    {
        let synonym = DescribeConfigsSynonym {
            name: "log.retention.ms".into(),
            value: Some(SECRET.into()),
            ..Default::default()
        };
        let config = DescribeConfigsResourceResult {
            name: "retention.ms".into(),
            value: Some(SECRET.into()),
            synonyms: vec![synonym],
            is_sensitive,
            config_type,
            ..Default::default()
        };
        let result = DescribeConfigsResult { configs: vec![config], ..Default::default() };
        let response = DescribeConfigsResponse { results: vec![result], ..Default::default() };
        let bytes = response.to_bytes(4).expect("bytes");
        let tree = Tree::body(DescribeConfigsResponse::SCHEMA, &bytes, 4, &OPTIONS);
        assert_eq!(contains_text(&masked_bytes(&tree, None), SECRET), !is_hidden);
        assert_eq!(hidden_json(&tree).to_string().contains(SECRET), !is_hidden);
    }
}

#[test]
fn truncated_or_undecodable_frames_leak_no_secret() {
    let auth_bytes = Bytes::from_static(SECRET.as_bytes()).into();
    let authenticate = SaslAuthenticateRequest { auth_bytes, ..Default::default() };
    let request_data = Bytes::from(frame(&create_topics(), 7)).slice(4..).into();
    let envelope = EnvelopeRequest { request_data, ..Default::default() };
    for (schema, bytes) in [
        (SaslAuthenticateRequest::SCHEMA, frame(&authenticate, 1)),
        (SaslAuthenticateRequest::SCHEMA, frame(&authenticate, 2)),
        (CreateTopicsRequest::SCHEMA, frame(&create_topics(), 2)),
        (CreateTopicsRequest::SCHEMA, frame(&create_topics(), 7)),
        (EnvelopeRequest::SCHEMA, frame(&envelope, 0)),
    ] {
        for at in 0..=bytes.len() {
            let tree = Tree::request_frame(schema, bytes.split_at(at).0, &OPTIONS);
            assert!(
                !contains_text(&masked_bytes(&tree, None), "QZ"),
                "{} cut at {at}",
                schema.name()
            );
            for byte in [0, 1, 9, 30, 60, 0xff] {
                let mut corrupt = bytes.clone();
                corrupt.get_mut(at).into_iter().for_each(|place| *place = byte);
                let tree = Tree::request_frame(schema, &corrupt, &OPTIONS);
                let leaks =
                    tree.error().is_some() && contains_text(&masked_bytes(&tree, None), "QZ");
                assert!(!leaks, "{} with {byte} at {at}", schema.name());
            }
        }
    }
}

#[test]
fn undecoded_frames_are_hidden_unless_the_api_has_no_secrets() {
    let token = b"\0\0\0\x0a\0bob\0QZXJ!";
    let hidden = |api| Secrets::in_undecoded(token, api).ranges().first().cloned();
    assert_eq!(hidden(None), Some(4..14));
    assert_eq!(hidden(Some(ApiKey::SASL_AUTHENTICATE)), Some(8..14));
    assert_eq!(hidden(Some(ApiKey(12_345))), Some(8..14));
    assert_eq!(hidden(Some(ApiKey::METADATA)), None);
}

#[test]
fn hides_secrets_in_complete_truncated_and_compressed_batches() {
    let batch = |compression, name| {
        let options = BatchOptions::new().with_compression(compression);
        let mut batch = RecordBatchBuilder::new(options).expect("options");
        batch.append(0, None, Some(&config_record(name, SECRET)), &[]).expect("a record");
        batch.build().expect("a batch").to_vec()
    };
    let plain = batch(Compression::NONE, "ssl.key.password");
    let partition = PartitionData { records: Some(plain.clone().into()), ..Default::default() };
    let topic = FetchableTopicResponse {
        topic_id: CLUSTER_METADATA_ID,
        partitions: vec![partition],
        ..Default::default()
    };
    let fetch = FetchResponse { responses: vec![topic], ..Default::default() };
    let fetch = fetch.to_bytes(17).expect("bytes");
    for at in 0..=fetch.len() {
        let tree = Tree::body(FetchResponse::SCHEMA, fetch.split_at(at).0, 17, &OPTIONS);
        assert!(!contains_text(&masked_bytes(&tree, None), "QZ"), "cut at {at}");
    }
    for log in [None, Some(CLUSTER_METADATA)] {
        for at in 0..=plain.len() {
            let tree = Tree::batches(plain.split_at(at).0, &OPTIONS);
            assert!(!contains_text(&masked_bytes(&tree, log), "QZ"), "cut at {at}");
        }
        assert!(contains_text(
            &masked_bytes(&Tree::batches(&plain, &OPTIONS), log),
            "ssl.key.password"
        ));
        for (name, is_hidden) in [("ssl.key.password", true), ("cleanup.policy", false)] {
            let bytes = batch(Compression::GZIP, name);
            let tree = Tree::batches(&bytes, &OPTIONS);
            let payload = tree.nodes().last().expect("rows");
            assert_matches!(payload.role(), Role::CompressedRecords(_));
            assert_eq!(Secrets::in_tree(&tree, log, None).hides(payload), is_hidden);
        }
    }
}

#[test]
fn finds_secrets_by_their_schema_names() {
    #[derive(KafkaMessage)]
    #[kafka(data, versions = "0", flexible = "none")]
    struct Custom {
        #[kafka(name = "AuthBytes")]
        token: Bytes,
        #[kafka(name = "Name")]
        setting: String,
        #[kafka(name = "Value")]
        text: String,
    }

    let custom =
        Custom { token: SECRET.into(), setting: "db.password".into(), text: SECRET.into() };
    let bytes = custom.to_bytes(0).expect("bytes");
    let masked = masked_bytes(&Tree::body(Custom::SCHEMA, &bytes, 0, &OPTIONS), None);
    assert!(contains_text(&masked, "db.password") && !contains_text(&masked, SECRET));
}
