//! Tests the built-in handling of ApiVersions and SASL.

use std::time::Duration;

use bytes::Bytes;
use kafka_wire::messages::api_versions::{FinalizedFeatureKey, SupportedFeatureKey};
use kafka_wire::messages::{
    ApiVersionsRequest, ApiVersionsResponse, SaslAuthenticateRequest, SaslAuthenticateResponse,
    SaslHandshakeRequest, SaslHandshakeResponse,
};
use kafka_wire::sasl::{Passwords, Users};
use kafka_wire::server::{Limit, Server};
use kafka_wire::{ApiKey, ErrorCode, VersionRange};
use tokio::io::DuplexStream;
use tokio::time::{Instant, sleep};

use crate::support::{Raw, connect, frame, padded, server, work};

fn hello() -> ApiVersionsRequest {
    ApiVersionsRequest {
        client_software_name: "tests".into(),
        client_software_version: "1".into(),
        ..Default::default()
    }
}

async fn fetch_api_versions(
    server: &Server,
    request: &ApiVersionsRequest,
    version: i16,
) -> ApiVersionsResponse {
    let (mut client, _) = connect(server);
    client.write(&frame(0, request, version)).await;
    client.read(version).await.unwrap().1
}

fn listed(response: &ApiVersionsResponse) -> Vec<(i16, i16, i16)> {
    response.api_keys.iter().map(|api| (api.api_key, api.min_version, api.max_version)).collect()
}

#[tokio::test]
async fn api_versions_lists_exactly_the_served_apis() {
    let (open, _) = server();
    assert_eq!(
        listed(&fetch_api_versions(&open, &hello(), 3).await),
        [(0, 0, 13), (18, 0, 5), (1000, 0, 1)]
    );
    let secured = open.with_sasl(Passwords::new(Users::new()));
    let keys =
        fetch_api_versions(&secured, &hello(), 0).await.api_keys.into_iter().map(|api| api.api_key);
    assert_eq!(keys.collect::<Vec<_>>(), [0, 17, 18, 36, 1000]);
}

#[tokio::test]
async fn capped_versions_are_neither_advertised_nor_served() {
    let old = server().0.with_versions(|api| match api.api_key {
        ApiKey::API_VERSIONS => VersionRange::new(0, 2),
        _ => VersionRange::new(0, 0),
    });
    assert_eq!(listed(&fetch_api_versions(&old, &hello(), 2).await), [(18, 0, 2), (1000, 0, 0)]);
    let (mut client, _) = connect(&old);
    client.write(&frame(7, &hello(), 3)).await;
    let (id, response) = client.read::<ApiVersionsResponse>(0).await.unwrap();
    assert_eq!((id, response.error_code), (7, ErrorCode::UNSUPPORTED_VERSION));
    assert_eq!(listed(&response), [(18, 0, 2)]);
    assert!(client.call(work("", 0)).await.is_none());
}

#[tokio::test]
async fn api_versions_validates_client_software_and_expected_node_id() {
    let server = server().0.with_identity("cluster", 1);
    let expects =
        |node_id| ApiVersionsRequest { cluster_id: Some("cluster".into()), node_id, ..hello() };
    for (request, code, apis) in [
        (expects(1), ErrorCode::NONE, 3),
        (expects(2), ErrorCode::REBOOTSTRAP_REQUIRED, 0),
        (ApiVersionsRequest::default(), ErrorCode::INVALID_REQUEST, 0),
    ] {
        let response = fetch_api_versions(&server, &request, 5).await;
        assert_eq!((response.error_code, response.api_keys.len()), (code, apis));
    }
}

#[tokio::test]
async fn api_versions_lists_features_with_min_version_0_only_from_v4() {
    let supported = [("metadata.version", 7), ("kraft.version", 0)].map(|(name, min_version)| {
        SupportedFeatureKey { name: name.into(), min_version, max_version: 9, ..Default::default() }
    });
    let finalized =
        vec![FinalizedFeatureKey { name: "metadata.version".into(), ..Default::default() }];
    let server = server().0.with_features(supported.to_vec(), finalized.clone(), 42);
    assert_eq!(fetch_api_versions(&server, &hello(), 2).await.supported_features, []);
    assert_eq!(fetch_api_versions(&server, &hello(), 3).await.supported_features, supported[..1]);
    let response = fetch_api_versions(&server, &hello(), 4).await;
    assert_eq!(response.supported_features, supported);
    assert_eq!((response.finalized_features, response.finalized_features_epoch), (finalized, 42));
}

pub(crate) fn secured() -> Server {
    let passwords = Passwords::new(Users::new().with("alice", "secret"));
    server().0.with_sasl(passwords.with_session_lifetime(Duration::from_secs(100)))
}

pub(crate) fn auth_frames(token: &'static str) -> Vec<u8> {
    let auth_bytes = Bytes::from_static(token.as_bytes()).into();
    let authenticate = SaslAuthenticateRequest { auth_bytes, ..Default::default() };
    [frame(0, &SaslHandshakeRequest { mechanism: "PLAIN".into() }, 1), frame(1, &authenticate, 2)]
        .concat()
}

/// Reads the two responses to a login.
async fn read_auth_result(client: &mut Raw<DuplexStream>) -> ErrorCode {
    let (_, handshake) = client.read::<SaslHandshakeResponse>(1).await.unwrap();
    assert_eq!(handshake.error_code, ErrorCode::NONE);
    client.read::<SaslAuthenticateResponse>(2).await.unwrap().1.error_code
}

#[tokio::test(start_paused = true)]
async fn sasl_session_expires_without_reauthentication() {
    let (mut client, served) = connect(&secured());
    for _ in 0..2 {
        client.write(&auth_frames("\0alice\0secret")).await;
        assert_eq!(read_auth_result(&mut client).await, ErrorCode::NONE);
        sleep(Duration::from_secs(90)).await;
        let response = client.call(padded(1 << 20)).await.unwrap();
        assert!(response.context.ends_with("Some(\"alice\")"), "{}", response.context);
    }
    sleep(Duration::from_secs(11)).await;
    assert!(client.call(work("", 0)).await.is_none());
    assert!(served.result().await.unwrap_err().contains("expired"));
}

#[tokio::test(start_paused = true)]
async fn requests_are_not_served_before_authentication() {
    let (server, request) = (secured(), frame(2, &work("", 0), 1));
    let (mut client, _) = connect(&server);
    client.write(&[auth_frames("\0alice\0wrong"), request.clone()].concat()).await;
    assert_eq!(read_auth_result(&mut client).await, ErrorCode::SASL_AUTHENTICATION_FAILED);
    assert!(client.ids().await.is_empty());

    let handshake = frame(0, &SaslHandshakeRequest { mechanism: "PLAIN".into() }, 1);
    let token = frame(1, &SaslAuthenticateRequest::default(), 2);
    for (before, ids) in [(Vec::new(), &[][..]), (handshake, &[0]), (token, &[1])] {
        let (mut client, served) = connect(&server);
        client.write(&[before, request.clone()].concat()).await;
        assert_eq!(client.ids().await, ids);
        served.result().await.unwrap_err();
    }

    // ApiVersions does not prolong the time to authenticate.
    let (mut client, served) = connect(&server);
    sleep(Duration::from_secs(29)).await;
    client.write(&frame(0, &hello(), 3)).await;
    assert_eq!(client.ids().await, [0]);
    assert_eq!(served.limit().await, Some(Limit::AuthenticationTimeout));
}

#[tokio::test]
async fn sasl_accepts_raw_tokens_after_handshake_v0() {
    let (mut client, _) = connect(&secured());
    client.write(&frame(0, &SaslHandshakeRequest { mechanism: "PLAIN".into() }, 0)).await;
    client.read::<SaslHandshakeResponse>(0).await.unwrap();
    client.write(b"\0\0\0\x0d\0alice\0secret").await;
    assert_eq!(client.frame().await.unwrap(), &[0; 4][..]);
    assert!(client.call(work("", 0)).await.unwrap().context.ends_with("Some(\"alice\")"));
}

#[tokio::test(start_paused = true)]
async fn only_failed_authentication_responses_are_delayed() {
    for (token, delay_ms) in [("\0alice\0secret", 0), ("\0alice\0wrong", 100)] {
        let (mut client, _) = connect(&secured());
        let start = Instant::now();
        client.write(&auth_frames(token)).await;
        read_auth_result(&mut client).await;
        assert_eq!(start.elapsed(), Duration::from_millis(delay_ms));
    }

    // With raw tokens, the end of the connection is the answer.
    let (mut client, _) = connect(&secured());
    let start = Instant::now();
    client.write(&frame(0, &SaslHandshakeRequest { mechanism: "PLAIN".into() }, 0)).await;
    client.frame().await.unwrap();
    client.write(b"\0\0\0\x0c\0alice\0wrong").await;
    assert_eq!(client.frame().await, None);
    assert_eq!(start.elapsed(), Duration::from_millis(100));
}
