//! Tests a server whose structs do not have Kafka's names.

use std::time::Duration;

use kafka_wire::messages::{EndTxnRequest, EndTxnResponse};
use kafka_wire::server::{Answer, Context, Handle, Reply, Server};
use kafka_wire::{ErrorCode, KafkaMessage};

use crate::support::{connect, frame};

const DENIED: ErrorCode = ErrorCode::TRANSACTIONAL_ID_AUTHORIZATION_FAILED;

#[derive(KafkaMessage)]
#[kafka(request, api_key = 26, versions = "0-3", flexible = "3+", response = Ended)]
struct EndRequest {
    id: String,
    producer: i64,
    epoch: i16,
    commit: bool,
}

#[derive(KafkaMessage)]
#[kafka(response, api_key = 26, versions = "0-3", flexible = "3+")]
struct Ended {
    wait: i32,
    status: i16,
}

#[derive(KafkaMessage)]
#[kafka(request, api_key = 900, versions = "0", flexible = "none", response = Wiped)]
struct WipeRequest {}

#[derive(KafkaMessage)]
#[kafka(response, api_key = 900, versions = "0", flexible = "none")]
struct Wiped {
    status: i16,
}

#[derive(KafkaMessage)]
#[kafka(request, api_key = 901, versions = "0", flexible = "none", response = UsageResponse)]
struct UsageRequest {}

#[derive(KafkaMessage)]
#[kafka(response, api_key = 901, versions = "0", flexible = "none")]
struct UsageResponse {
    usage: Usage,
    throttle_time_ms: i32,
}

#[derive(KafkaMessage)]
struct Usage {
    throttle_time_ms: i32,
}

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Api {
    End(EndRequest),
    Wipe(WipeRequest),
    Usage(UsageRequest),
}

struct OnlyAborts;

impl Handle<EndRequest> for OnlyAborts {
    async fn handle(&self, request: EndRequest, _: &Context) -> Reply<Ended> {
        match request.commit {
            true => Err(DENIED.into()),
            false => Ok(Answer::from(Ended::default()).throttled(Duration::from_millis(50))),
        }
    }
}

impl Handle<WipeRequest> for OnlyAborts {
    async fn handle(&self, _: WipeRequest, _: &Context) -> Reply<Wiped> {
        Err(DENIED.into())
    }
}

impl Handle<UsageRequest> for OnlyAborts {
    async fn handle(&self, _: UsageRequest, _: &Context) -> Reply<UsageResponse> {
        let usage = Usage { throttle_time_ms: 5000 };
        let response = UsageResponse { usage, throttle_time_ms: 0 };
        Ok(Answer::from(response).throttled(Duration::from_millis(7)))
    }
}

#[tokio::test(start_paused = true)]
async fn top_level_throttle_time_is_preferred_to_a_nested_one() {
    let (mut client, _served) = connect(&Server::new::<Api, _>(OnlyAborts));
    client.write(&frame(0, &UsageRequest {}, 0)).await;
    let (_, response) = client.read::<UsageResponse>(0).await.unwrap();
    assert_eq!((response.usage.throttle_time_ms, response.throttle_time_ms), (5000, 7));
}

#[tokio::test(start_paused = true)]
async fn kafkas_layout_gets_the_error_code_and_the_throttle_time() {
    let (mut client, _served) = connect(&Server::new::<Api, _>(OnlyAborts));
    for version in 0..=3 {
        for (committed, expected) in [(true, (DENIED, 0)), (false, (ErrorCode::NONE, 50))] {
            let request = EndTxnRequest { committed, ..Default::default() };
            client.write(&frame(0, &request, version)).await;
            let (_, response) = client.read::<EndTxnResponse>(version).await.unwrap();
            assert_eq!((response.error_code, response.throttle_time_ms), expected);
        }
    }
}

#[tokio::test(start_paused = true)]
async fn closes_the_connection_if_the_error_code_has_no_place() {
    let (mut client, served) = connect(&Server::new::<Api, _>(OnlyAborts));
    client.write(&frame(0, &WipeRequest {}, 0)).await;
    assert_eq!(client.frame().await, None);
    let error = served.result().await.unwrap_err();
    assert!(error.contains("Wiped: no field can hold the error code"), "{error}");
}
