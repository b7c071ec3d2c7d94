//! Tests private APIs and forks, whose schemas the proxy gets from `--schemas`.

use std::{fs, io};

use bytes::Bytes;
use kafka_wire::frame::{decode_request, encode_request};
use kafka_wire::inspect::schema_json;
use kafka_wire::messages::api_versions::ApiVersion;
use kafka_wire::messages::{
    ApiVersionsRequest, ApiVersionsResponse, EnvelopeRequest, EnvelopeResponse,
    SaslAuthenticateRequest, SaslAuthenticateResponse,
};
use kafka_wire::{
    DecodeOptions, ErrorCode, KafkaBytes, KafkaMessage, KafkaString, MessageSchema, Records,
    Request, RequestHeader, SecretBytes,
};
use tempfile::TempDir;

use crate::proxy::assert_usage_error;
use crate::proxy::enforcement::{connect, exchange, request, response, shake_hands};

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(request, api_key = 10001, versions = "0-1", flexible = "1+", response = LeaseResponse)]
struct LeaseRequest {
    #[kafka(entity = "topicName")]
    stream: KafkaString,
    token: SecretBytes,
    batches: Option<Records>,
}

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(response, api_key = 10001, versions = "0-1", flexible = "1+")]
struct LeaseResponse {
    error_code: ErrorCode,
    grants: Vec<Grant>,
}

#[derive(Debug, PartialEq, KafkaMessage)]
struct Grant {
    #[kafka(entity = "topicName")]
    stream: KafkaString,
    records: i64,
    key: SecretBytes,
}

const LEASE: [&MessageSchema; 2] = [LeaseRequest::SCHEMA, LeaseResponse::SCHEMA];

/// Exports the schemas. Returns their directory, and the flag that loads it.
fn exported(schemas: &[&MessageSchema]) -> io::Result<(TempDir, String)> {
    let directory = tempfile::tempdir()?;
    for schema in schemas {
        fs::write(directory.path().join(format!("{}.json", schema.name())), schema_json(schema))?;
    }
    let flag = format!("--schemas={}", directory.path().display());
    Ok((directory, flag))
}

fn lease(stream: &str) -> LeaseRequest {
    let token = Bytes::from_static(b"hunter2").into();
    LeaseRequest { stream: stream.into(), token, batches: None }
}

fn granted(streams: &[&str]) -> LeaseResponse {
    let grant = |stream: &&str| Grant {
        stream: (*stream).into(),
        records: 7,
        key: Bytes::from_static(b"hunter2").into(),
    };
    LeaseResponse { error_code: ErrorCode::NONE, grants: streams.iter().map(grant).collect() }
}

/// `hunter2` in base64.
const SECRET: &str = "aHVudGVyMg";

#[tokio::test(flavor = "multi_thread")]
async fn private_api_is_logged_and_verified_without_its_secrets_and_records() -> io::Result<()> {
    let (_directory, flag) = exported(&LEASE)?;
    let (proxy, mut client, mut broker) = connect(&[&flag, "--log=json", "--verify"]).await?;
    let batches = Some(kafka_wire::inspect::EMPTY_BATCH.to_vec().into());
    let message = LeaseRequest { batches, ..lease("orders") };
    for request_api_version in [0, 1] {
        let header = RequestHeader {
            request_api_key: LeaseRequest::API_KEY,
            request_api_version,
            client_id: Some("billing".into()),
            ..Default::default()
        };
        let mut sent = Vec::new();
        encode_request(&header, &message, &mut sent).expect("a frame");
        let reply = response(&granted(&["orders"]), request_api_version);
        assert_eq!(exchange(&mut client, &mut broker, &sent, &reply).await, sent);
        assert_eq!(client.next().await.expect("a response"), reply);
    }
    drop((client, broker));

    let (code, out, errors) = proxy.stop();
    assert_eq!(code, Some(0), "{errors}");
    for part in [
        r#""clientId":"billing""#,
        r#""requestApiKeyName":"LEASE""#,
        r#""request":{"stream":"orders","token":"(hidden)","batchesSizeInBytes":61}"#,
        r#""grants":[{"stream":"orders","records":7,"key":"(hidden)"}]"#,
    ] {
        assert_eq!(out.matches(part).count(), 2, "{part}: {out}");
    }
    assert!(!out.contains(SECRET), "{out}");
    assert!(out.lines().all(|line| line.starts_with('{')), "{out}");
    let counts = "        1         1         1         0  Lease version ";
    assert_eq!(errors.matches(counts).count(), 2, "{errors}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn verify_reports_a_malformed_private_message_without_its_secret() -> io::Result<()> {
    let (_directory, flag) = exported(&LEASE)?;
    let (proxy, mut client, mut broker) = connect(&[&flag, "--verify"]).await?;
    let batches = Some(vec![0; 80].into());
    let malformed = request(&LeaseRequest { batches, ..lease("orders") }, 1);
    // As with Kafka's APIs, bytes after the message are not a difference.
    let mut padded = request(&lease("orders"), 1);
    padded.push(0);
    let size = u32::try_from(padded.len() - 4).expect("a small frame");
    padded.splice(..4, size.to_be_bytes());
    for sent in [malformed, padded] {
        let reply = response(&granted(&[]), 1);
        assert_eq!(exchange(&mut client, &mut broker, &sent, &reply).await, sent);
        client.next().await.expect("a response");
    }
    drop((client, broker));

    let (code, out, errors) = proxy.stop();
    assert_eq!(code, Some(1));
    assert!(out.ends_with("different: 1\n"), "{out}");
    assert!(errors.contains("LeaseRequest version 1 differs"), "{errors}");
    assert!(!errors.contains(&hex::encode("hunter2")), "{errors}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn topics_are_renamed_and_hidden_in_a_private_api() -> io::Result<()> {
    let (_directory, flag) = exported(&LEASE)?;
    let (_proxy, mut client, mut broker) = connect(&[&flag, "--rename-topic=ours=theirs"]).await?;
    // The first request after a raw SASL token must not count as another token.
    shake_hands(&mut client, &mut broker, ErrorCode::NONE).await;
    exchange(&mut client, &mut broker, b"\0\0\0\x04\0a\0b", b"\0\0\0\0").await;
    client.next().await.expect("a token");
    for version in [0, 1] {
        let reply = response(&granted(&["ours", "theirs", "other"]), version);
        let sent = request(&lease("ours"), version);
        let arrived = exchange(&mut client, &mut broker, &sent, &reply).await;
        let (_, arrived) =
            decode_request::<LeaseRequest>(&arrived, &DecodeOptions::new()).expect("a request");
        assert_eq!(arrived, lease("theirs"));
        assert_eq!(client.response::<LeaseResponse>(version).await, granted(&["ours", "other"]));
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn broker_address_in_an_exported_api_is_rewritten() -> io::Result<()> {
    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 10002, versions = "0", flexible = "0+", response = LocateResponse)]
    struct LocateRequest;
    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 10002, versions = "0", flexible = "0+")]
    struct LocateResponse {
        #[kafka(entity = "brokerId")]
        node: i32,
        #[kafka(entity = "nodeHost")]
        machine: KafkaString,
        #[kafka(entity = "nodePort")]
        socket: i32,
    }

    let (_directory, flag) = exported(&[LocateRequest::SCHEMA, LocateResponse::SCHEMA])?;
    let (_proxy, mut client, mut broker) = connect(&[&flag]).await?;
    let real = LocateResponse { node: 1, machine: "localhost".into(), socket: 1 };
    exchange(&mut client, &mut broker, &request(&LocateRequest, 0), &response(&real, 0)).await;
    let seen = client.response::<LocateResponse>(0).await;
    assert_eq!(seen.machine, "127.0.0.1");
    assert_ne!(seen.socket, real.socket);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn private_api_inside_an_envelope_is_renamed() -> io::Result<()> {
    let (_directory, flag) = exported(&LEASE)?;
    let (_proxy, mut client, mut broker) = connect(&[&flag, "--rename-topic=ours=theirs"]).await?;
    let inner = |frame: Vec<u8>| SecretBytes::from(Bytes::from(frame).slice(4..));
    let asked = |stream| {
        let request_data = inner(request(&lease(stream), 1));
        request(&EnvelopeRequest { request_data, ..Default::default() }, 0)
    };
    let reply = |stream| {
        let response_data = Some(inner(response(&granted(&[stream]), 1)));
        response(&EnvelopeResponse { response_data, ..Default::default() }, 0)
    };
    let arrived = exchange(&mut client, &mut broker, &asked("ours"), &reply("theirs")).await;
    assert_eq!(arrived, asked("theirs"));
    assert_eq!(client.next().await.expect("a response"), reply("ours"));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn private_api_is_advertised_and_can_be_rejected_by_name() -> io::Result<()> {
    let (_directory, flag) = exported(&LEASE)?;
    let (proxy, mut client, mut broker) = connect(&[&flag, "--refuse=lease=44", "--log"]).await?;
    let offered = |apis: &[(i16, i16)]| {
        let api =
            |&(api_key, max_version)| ApiVersion { api_key, max_version, ..Default::default() };
        ApiVersionsResponse { api_keys: apis.iter().map(api).collect(), ..Default::default() }
    };
    let sent = request(&ApiVersionsRequest::default(), 0);
    let reply = response(&offered(&[(10001, 5), (10002, 0)]), 0);
    exchange(&mut client, &mut broker, &sent, &reply).await;
    assert_eq!(client.response::<ApiVersionsResponse>(0).await, offered(&[(10001, 1)]));

    client.send(&request(&lease("orders"), 1)).await;
    assert_eq!(client.response::<LeaseResponse>(1).await.error_code, ErrorCode::POLICY_VIOLATION);
    drop((client, broker));
    let (_, out, _) = proxy.stop();
    assert!(out.contains(" Lease v1 #0 ") && out.ends_with("(44) refused\n"), "{out}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn replacement_for_a_message_with_secrets_stays_hidden() -> io::Result<()> {
    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 36, versions = "2", flexible = "2+")]
    #[kafka(response = SaslAuthenticateResponse)]
    struct LoginRequest {
        payload: KafkaBytes,
    }

    let (_directory, flag) = exported(&[LoginRequest::SCHEMA])?;
    let (proxy, mut client, mut broker) = connect(&[&flag, "--log=json"]).await?;
    let auth_bytes = Bytes::from_static(b"hunter2").into();
    let sent = request(&SaslAuthenticateRequest { auth_bytes, ..Default::default() }, 2);
    let reply = response(&SaslAuthenticateResponse::default(), 2);
    exchange(&mut client, &mut broker, &sent, &reply).await;
    client.next().await.expect("a response");
    drop((client, broker));
    let (_, out, _) = proxy.stop();
    assert!(out.contains(r#""request":{"payload":"(hidden)"}"#), "{out}");
    Ok(())
}

#[test]
fn unusable_schemas_exit_with_2() -> io::Result<()> {
    #[derive(KafkaMessage)]
    #[kafka(request, api_key = 90, versions = "0", flexible = "none", response = OldResponse)]
    struct OldRequest;
    #[derive(KafkaMessage)]
    #[kafka(response, api_key = 90, versions = "0", flexible = "none")]
    struct OldResponse;

    let (directory, flag) = exported(&[OldRequest::SCHEMA, OldResponse::SCHEMA])?;
    let arguments = ["--listen=127.0.0.1:0", "--upstream=127.0.0.1:1", &flag];
    assert_usage_error(
        &arguments,
        "Old version 0 has the API key of Kafka's DescribeShareGroupOffsets",
    );
    fs::write(directory.path().join("OldRequest.json"), "{")?;
    assert_usage_error(&arguments, "OldRequest.json:1");
    Ok(())
}
