//! Tests hooks that name another struct than the handler's.

use kafka_wire::messages::{HeartbeatRequest, HeartbeatResponse, LeaveGroupRequest};
use kafka_wire::server::{Call, Context, Handle, Hook, Outcome, Reply, Server};
use kafka_wire::{ErrorCode, KafkaMessage, KafkaString};

use crate::support::{connect, frame};

const DENIED: ErrorCode = ErrorCode::GROUP_AUTHORIZATION_FAILED;
const WRONG_STRUCT: &str = "a hook asked for another struct than the handler's";

/// Has Kafka's layout in version 0 only.
#[derive(KafkaMessage)]
#[kafka(request, api_key = 12, versions = "0-1", flexible = "none", response = BeatResponse)]
struct BeatRequest {
    #[kafka(versions = "1+")]
    tenant: KafkaString,
    group: KafkaString,
    generation: i32,
    member: KafkaString,
}

#[derive(KafkaMessage)]
#[kafka(response, api_key = 12, versions = "0-1", flexible = "none")]
struct BeatResponse {
    error: ErrorCode,
}

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Api {
    Beat(BeatRequest),
}

struct Node;

impl Handle<BeatRequest> for Node {
    async fn handle(&self, _: BeatRequest, _: &Context) -> Reply<BeatResponse> {
        Ok(BeatResponse::default().into())
    }
}

/// Denies the request if the function returns true.
struct Deny(fn(&mut Call<'_>) -> bool);

impl Hook for Deny {
    async fn around(&self, mut call: Call<'_>, _: &Context) -> Outcome {
        if self.0(&mut call) { Outcome::refuse(DENIED) } else { call.run().await }
    }
}

fn is_private(call: &mut Call<'_>) -> bool {
    call.request::<HeartbeatRequest>().is_some_and(|request| request.group_id == "private")
}

fn with_hook(hook: impl Hook) -> Server {
    Server::new::<Api, _>(Node).with_hook(hook)
}

/// The response's code, or the reason why the connection closed.
async fn beat(server: &Server, group: &str, version: i16) -> Result<ErrorCode, String> {
    let (mut client, served) = connect(server);
    let request = BeatRequest { group: group.into(), ..Default::default() };
    client.write(&frame(0, &request, version)).await;
    match client.read::<BeatResponse>(version).await {
        Some((_, response)) => Ok(response.error),
        None => Err(served.result().await.unwrap_err()),
    }
}

#[tokio::test(start_paused = true)]
async fn hook_reads_a_request_of_the_same_layout_and_fails_closed_on_another() {
    let server = with_hook(Deny(is_private));
    assert_eq!(beat(&server, "private", 0).await, Ok(DENIED));
    assert_eq!(beat(&server, "public", 0).await, Ok(ErrorCode::NONE));
    assert!(beat(&server, "private", 1).await.unwrap_err().starts_with(WRONG_STRUCT));
}

#[tokio::test(start_paused = true)]
async fn asking_for_another_api_does_not_fail_the_call() {
    let server = with_hook(Deny(|call| {
        call.request::<LeaveGroupRequest>().is_some()
            || call.request_mut::<LeaveGroupRequest>().is_some()
    }));
    assert_eq!(beat(&server, "g", 1).await, Ok(ErrorCode::NONE));
}

#[tokio::test(start_paused = true)]
async fn hook_can_try_both_structs_or_deny_the_unknown_one() {
    let both = with_hook(Deny(|call| {
        call.request_mut::<HeartbeatRequest>().is_none() && call.request::<BeatRequest>().is_none()
    }));
    assert_eq!(beat(&both, "g", 1).await, Ok(ErrorCode::NONE));
    let strict = with_hook(Deny(|call| call.request_mut::<HeartbeatRequest>().is_none()));
    assert_eq!(beat(&strict, "g", 0).await, Ok(DENIED));
}

#[tokio::test(start_paused = true)]
async fn request_that_the_hook_could_not_change_does_not_run() {
    let server = with_hook(Deny(|call| {
        call.request_mut::<HeartbeatRequest>().into_iter().for_each(|it| it.group_id = "g".into());
        is_private(call)
    }));
    assert!(beat(&server, "other", 0).await.unwrap_err().starts_with(WRONG_STRUCT));
}

#[tokio::test(start_paused = true)]
async fn inner_hook_never_checks_the_bytes_of_a_changed_request() {
    let rename = Deny(|call| {
        call.request_mut::<BeatRequest>().unwrap().group = "private".into();
        false
    });
    let server = with_hook(rename).with_hook(Deny(is_private));
    assert!(beat(&server, "public", 0).await.unwrap_err().starts_with(WRONG_STRUCT));
}

#[tokio::test(start_paused = true)]
async fn response_that_the_hook_could_not_change_is_not_sent() {
    struct Hide;

    impl Hook for Hide {
        async fn around(&self, call: Call<'_>, _: &Context) -> Outcome {
            let mut outcome = call.run().await;
            if let Some(response) = outcome.response_mut::<HeartbeatResponse>() {
                response.error_code = DENIED;
            }
            outcome
        }
    }

    assert!(beat(&with_hook(Hide), "g", 0).await.unwrap_err().starts_with(WRONG_STRUCT));
}
