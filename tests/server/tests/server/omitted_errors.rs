//! Tests a handler's top-level error in the versions that have no field for it.

use std::fmt::Debug;
use std::time::Duration;

use kafka_wire::gateway::Refusal;
use kafka_wire::messages::*;
use kafka_wire::server::{Call, Context, Handle, Hook, Outcome, Reply, Server};
use kafka_wire::{ApiKey, ErrorCode, KafkaMessage, KafkaString, RequestOwned};
use tokio::time::Instant;

use crate::support::{connect, frame};

const CODE: ErrorCode = ErrorCode::COORDINATOR_LOAD_IN_PROGRESS;

#[derive(KafkaMessage)]
#[kafka(request, api_key = 1000, versions = "0-1", flexible = "none", response = LockResponse)]
struct LockRequest {
    locks: Vec<KafkaString>,
}

#[derive(Debug, PartialEq, KafkaMessage)]
#[kafka(response, api_key = 1000, versions = "0-1", flexible = "none")]
struct LockResponse {
    locks: Vec<Locked>,
    #[kafka(versions = "1+", ignorable)]
    failure: ErrorCode,
}

#[derive(Debug, PartialEq, KafkaMessage)]
struct Locked {
    name: KafkaString,
    error_code: ErrorCode,
}

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Api {
    Fetch(FetchRequest),
    Metadata(MetadataRequest),
    OffsetFetch(OffsetFetchRequest),
    AddPartitionsToTxn(AddPartitionsToTxnRequest),
    Lock(LockRequest),
}

/// Responds with only this top-level code.
struct Failing(ErrorCode);

macro_rules! failing {
    ($($request:ident => $response:ident $field:ident,)+) => {$(
        impl Handle<$request> for Failing {
            async fn handle(&self, _: $request, _: &Context) -> Reply<$response> {
                Ok($response { $field: self.0, ..Default::default() }.into())
            }
        }
    )+};
}

failing! {
    FetchRequest => FetchResponse error_code,
    MetadataRequest => MetadataResponse error_code,
    OffsetFetchRequest => OffsetFetchResponse error_code,
    AddPartitionsToTxnRequest => AddPartitionsToTxnResponse error_code,
    LockRequest => LockResponse failure,
}

fn server(code: ErrorCode) -> Server {
    Server::new::<Api, _>(Failing(code))
}

async fn ask<M: RequestOwned>(server: &Server, request: &M, version: i16) -> M::Response {
    let (mut client, _) = connect(server);
    client.write(&frame(0, request, version)).await;
    client.read(version).await.unwrap().1
}

async fn assert_rejected<M: RequestOwned<Response: Debug + PartialEq>>(request: M, version: i16) {
    let expected = Refusal::new(CODE, None).answer_message(&request, version).unwrap().unwrap();
    let response = ask(&server(CODE), &request, version).await;
    assert!(format!("{response:?}").contains("LOAD_IN_PROGRESS"), "{response:?}");
    assert_eq!(response, M::Response::from_bytes(&expected, version).unwrap());

    let response = ask(&server(ErrorCode::NONE), &request, version).await;
    assert_eq!(response, M::Response::default());
}

fn metadata() -> MetadataRequest {
    let topic = metadata::MetadataRequestTopic { name: Some("t".into()), ..Default::default() };
    MetadataRequest { topics: Some(vec![topic]), ..Default::default() }
}

#[tokio::test]
async fn error_that_the_version_omits_is_set_on_the_requested_entries() {
    let topic = fetch::FetchTopic { partitions: vec![Default::default()], ..Default::default() };
    assert_rejected(FetchRequest { topics: vec![topic], ..Default::default() }, 6).await;
    assert_rejected(metadata(), 12).await;

    let partition_indexes = vec![3];
    let topic = offset_fetch::OffsetFetchRequestTopic { partition_indexes, ..Default::default() };
    let request = OffsetFetchRequest { topics: Some(vec![topic]), ..Default::default() };
    assert_rejected(request.clone(), 1).await;
    assert_rejected(request.batched(1).into_owned(), 8).await;

    let topic = add_partitions_to_txn::AddPartitionsToTxnTopic {
        partitions: vec![3],
        ..Default::default()
    };
    let request =
        AddPartitionsToTxnRequest { v3_and_below_topics: vec![topic], ..Default::default() };
    assert_rejected(request, 3).await;

    assert_rejected(LockRequest { locks: vec!["a".into()] }, 0).await;
}

#[tokio::test]
async fn results_arrive_although_the_version_omits_another_code() {
    struct Succeed;

    impl Hook for Succeed {
        async fn around(&self, _: Call<'_>, _: &Context) -> Outcome {
            let locks = vec![Locked { name: "a".into(), error_code: ErrorCode::NONE }];
            Outcome::respond(LockResponse { locks, failure: CODE })
        }
    }

    let request = LockRequest { locks: vec!["a".into()] };
    let response = ask(&server(CODE).with_hook(Succeed), &request, 0).await;
    assert_eq!(response.locks, [Locked { name: "a".into(), error_code: ErrorCode::NONE }]);
}

/// Serves a `RunResponse` with these top-level codes, and returns what version 0 gets for `response`.
macro_rules! old_client_gets {
    ({ $($codes:tt)* }, { $($field:ident: $code:expr),* }) => {{
        #[derive(KafkaMessage)]
        #[kafka(request, api_key = 1001, versions = "0-2", flexible = "none", response = RunResponse)]
        struct RunRequest {
            locks: Vec<KafkaString>,
        }
        #[derive(KafkaMessage)]
        #[kafka(response, api_key = 1001, versions = "0-2", flexible = "none")]
        struct RunResponse {
            $($codes)*
            locks: Vec<Locked>,
        }
        #[derive(KafkaMessage)]
        #[kafka(requests)]
        enum Runs {
            Run(RunRequest),
        }
        struct Runner;
        impl Handle<RunRequest> for Runner {
            async fn handle(&self, _: RunRequest, _: &Context) -> Reply<RunResponse> {
                Ok(RunResponse { $($field: $code,)* ..Default::default() }.into())
            }
        }
        ask(&Server::new::<Runs, _>(Runner), &RunRequest { locks: vec!["a".into()] }, 0).await
    }};
}

#[tokio::test]
async fn another_top_level_code_neither_hides_nor_takes_the_error() {
    let rejected = [Locked { name: "a".into(), error_code: CODE }];
    let response = old_client_gets!({
        #[kafka(versions = "1+", ignorable)] last_failure: ErrorCode,
        #[kafka(versions = "1+", ignorable)] error_code: ErrorCode,
    }, { error_code: CODE });
    assert_eq!(response.locks, rejected);

    let response = old_client_gets!({
        #[kafka(versions = "1", ignorable)] last_failure: ErrorCode,
        #[kafka(versions = "2+", ignorable)] error_code: ErrorCode,
    }, { error_code: CODE });
    assert_eq!(response.locks, rejected);

    let response = old_client_gets!({
        last_failure: ErrorCode,
        #[kafka(versions = "1+", ignorable)] error_code: ErrorCode,
    }, { last_failure: CODE, error_code: CODE });
    assert_eq!((&response.locks[..], response.last_failure), (&rejected[..], ErrorCode::NONE));
}

#[tokio::test]
async fn response_is_unchanged_in_a_version_with_the_field() {
    let response = ask(&server(CODE), &metadata(), 13).await;
    assert_eq!(response, MetadataResponse { error_code: CODE, ..Default::default() });
}

#[tokio::test]
async fn hook_error_is_restored_unless_an_old_client_can_use_the_response() {
    struct Respond(MetadataResponse);

    impl Hook for Respond {
        async fn around(&self, _: Call<'_>, _: &Context) -> Outcome {
            Outcome::respond(self.0.clone())
        }
    }

    let failed = metadata::MetadataResponseTopic { error_code: CODE, ..Default::default() };
    for (error_code, topics, expected) in [
        (CODE, vec![], (0, 1)),
        (CODE, vec![failed], (1, 1)),
        (ErrorCode::REBOOTSTRAP_REQUIRED, vec![], (1, 0)),
    ] {
        let brokers = vec![Default::default()];
        let hook = Respond(MetadataResponse { error_code, brokers, topics, ..Default::default() });
        let response = ask(&server(ErrorCode::NONE).with_hook(hook), &metadata(), 12).await;
        assert_eq!((response.brokers.len(), response.topics.len()), expected);
    }
}

#[tokio::test(start_paused = true)]
async fn error_for_all_topics_closes_the_connection_after_a_delay() {
    let (mut client, served) = connect(&server(CODE));
    let start = Instant::now();
    let all = MetadataRequest { topics: None, ..Default::default() };
    client.write(&[frame(0, &metadata(), 12), frame(1, &all, 12)].concat()).await;
    assert_eq!(client.ids().await, [0]);
    assert_eq!(start.elapsed(), Duration::from_secs(1));
    assert!(served.result().await.unwrap_err().contains("asks for all topics"));
}

/// The server reads these codes directly. It would encode any other response twice.
#[test]
fn five_built_in_responses_can_omit_their_error() {
    let omits = |key: &ApiKey| {
        let mut fields = response_schema(*key).unwrap().root.fields.iter();
        fields.any(|field| field.schema_name == "ErrorCode" && field.ignorable)
    };
    let keys: Vec<_> = ApiKey::ALL.iter().copied().filter(omits).map(|key| key.0).collect();
    assert_eq!(keys, [1, 3, 9, 24, 35]);
}
