//! Tests the request log.

use std::io;

use bytes::Bytes;
use kafka_wire::messages::{
    EnvelopeRequest, FetchSnapshotRequest, HeartbeatRequest, MetadataRequest, ProduceRequest,
    SaslAuthenticateRequest, SaslHandshakeRequest,
};

use crate::proxy::brokers::Brokers;
use crate::proxy::enforcement::connect;

#[tokio::test(flavor = "multi_thread")]
async fn json_log_hides_sasl_auth_bytes_but_shows_the_mechanism() -> io::Result<()> {
    let brokers = Brokers::start().await?;
    let proxy = brokers.proxy(&["--log=json"]);
    let mut client = proxy.client().await;
    let handshake = SaslHandshakeRequest { mechanism: "PLAIN".into() };
    client.send(&handshake).await.expect("a response");
    let auth_bytes = Bytes::from_static(b"\0alice\0secret").into();
    let authenticate = SaslAuthenticateRequest { auth_bytes, ..Default::default() };
    client.send(&authenticate).await.expect("a response");
    drop(client);
    let (_, out, _) = proxy.stop();
    assert!(out.contains(r#""request":{"mechanism":"PLAIN"}"#), "{out}");
    assert!(out.contains(r#""request":{"authBytes":"(hidden)"}"#), "{out}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn json_log_hides_fetch_snapshot_records_and_envelope_data() -> io::Result<()> {
    let brokers = Brokers::start().await?;
    let proxy = brokers.proxy(&["--log=json", "--refuse=Envelope=31"]);
    let mut client = proxy.client().await;
    client.send(&FetchSnapshotRequest::default()).await.expect("a response");
    let request_data = Bytes::from_static(b"password").into();
    let envelope = EnvelopeRequest { request_data, ..Default::default() };
    // The broker does not advertise the API, so no version is negotiated.
    client.send_at(&envelope, 0).await.expect("a response");
    drop(client);
    let (_, out, _) = proxy.stop();
    assert!(out.contains(r#""unalignedRecordsSizeInBytes":8"#), "{out}");
    assert!(out.contains(r#""requestData":"(hidden)""#), "{out}");
    // In base64.
    assert!(!out.contains("cGFzc3dvcmQ"), "{out}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn rejected_request_is_logged_with_its_response() -> io::Result<()> {
    let brokers = Brokers::start().await?;
    let refuse = ["--refuse=Heartbeat=REBALANCE_IN_PROGRESS", "--refuse=Produce=87"];
    for (form, lines) in [
        ("--log=text", [", REBALANCE_IN_PROGRESS (27) refused", ", client test\\u{1b} refused"]),
        ("--log=json", [r#""response":{"throttleTimeMs":0,"errorCode":27}"#, r#""response":null"#]),
    ] {
        let proxy = brokers.proxy(&[&[form][..], &refuse].concat());
        let mut client = proxy.client().await;
        client.send(&HeartbeatRequest::default()).await.expect("a response");
        // It expects no response, so the proxy closes the connection.
        client.send_one_way(&ProduceRequest::default()).await.expect("sent");
        client.send(&MetadataRequest::default()).await.expect_err("a closed connection");
        drop(client);
        let (_, out, _) = proxy.stop();
        for line in lines {
            assert!(out.contains(line), "{line}: {out}");
        }
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn malformed_rejected_request_is_logged_with_the_cause() -> io::Result<()> {
    let (proxy, mut client, mut broker) = connect(&["--log", "--refuse=DeleteTopics=44"]).await?;
    // The header of DeleteTopics version 1, without a body.
    client.send(b"\0\0\0\x0a\0\x14\0\x01\0\0\0\x01\xff\xff").await;
    assert_eq!(broker.next().await, None);
    drop(broker);
    assert_eq!(client.next().await, None);
    drop(client);

    let (_, out, errors) = proxy.stop();
    assert!(out.contains("DeleteTopics") && out.contains(" refused"), "{out}");
    assert!(errors.contains("DeleteTopicsRequest.topic_names"), "{errors}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn proxy_keeps_forwarding_after_its_stdout_is_closed() -> io::Result<()> {
    let brokers = Brokers::start().await?;
    let mut proxy = brokers.proxy(&["--log", "--verify"]);
    proxy.close_output();
    let mut client = proxy.client().await;
    for _ in 0..2 {
        client.send(&MetadataRequest::default()).await.expect("metadata");
    }
    drop(client);
    let (code, _, errors) = proxy.stop();
    assert_eq!((code, errors.as_str()), (Some(0), ""));
    Ok(())
}
