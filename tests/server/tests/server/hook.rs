//! Tests the hook around requests.

use std::time::Duration;

use kafka_wire::messages::{HeartbeatResponse, ProduceRequest, ProduceResponse};
use kafka_wire::server::{Call, Context, Hook, Outcome};
use kafka_wire::{ErrorCode, KafkaMessage};
use tokio::time::{Instant, sleep};

use crate::support::{WorkRequest, WorkResponse, connect, frame, server, work};

const TIME: Duration = Duration::from_millis(300);

/// Does what a request's `how` says, and throttles other APIs.
struct Obey;

impl Hook for Obey {
    async fn around(&self, mut call: Call<'_>, context: &Context) -> Outcome {
        let Some(how) = call.request::<WorkRequest>().map(|request| request.how.clone()) else {
            return call.run().await.throttled(TIME);
        };
        match how.as_str() {
            "before" => Outcome::refuse(ErrorCode::NOT_COORDINATOR),
            "after" => {
                let _ = call.run().await;
                Outcome::refuse(ErrorCode::NOT_COORDINATOR)
            }
            "close" => Outcome::close(),
            "mismatch" => Outcome::respond(HeartbeatResponse::default()),
            "throttle" | "refuse" => call.run().await.throttled(TIME),
            "schema" => {
                let (name, version) = (call.api().schema.name(), context.version());
                let asked = WorkRequest::from_bytes(&call.body(), version).unwrap();
                call.request_mut::<WorkRequest>().unwrap().padding = "changed".into();
                let mut outcome = call.run().await;
                let told =
                    WorkResponse::from_bytes(&outcome.body(version).unwrap(), version).unwrap();
                let seen = format!("{name} {} {:?}", asked.how, told.padding);
                outcome.response_mut::<WorkResponse>().unwrap().context = seen.into();
                outcome
            }
            _ => {
                let outcome = call.run().await;
                sleep(TIME).await;
                outcome
            }
        }
    }
}

#[tokio::test]
async fn refuses_before_or_after_the_effect() {
    for (how, started) in [("before", 0), ("after", 1)] {
        let (server, worker) = server();
        let response = connect(&server.with_hook(Obey)).0.ask(work(how, 0)).await.unwrap();
        assert_eq!((response.error_code, worker.started()), (ErrorCode::NOT_COORDINATOR, started));
    }
}

#[tokio::test]
async fn sees_and_changes_messages_typed_or_as_bytes() {
    let response = connect(&server().0.with_hook(Obey)).0.ask(work("schema", 0)).await.unwrap();
    assert_eq!(response.context, "WorkRequest schema b\"changed\"");
}

#[tokio::test(start_paused = true)]
async fn closes_after_earlier_responses() {
    for (how, error) in
        [("close", "closed by the hook"), ("mismatch", "a response of Heartbeat to ApiKey(1000)")]
    {
        let (mut client, served) = connect(&server().0.with_hook(Obey));
        client.send(&[work("later", 10), work(how, 0), work("", 0)]).await;
        assert_eq!(client.ids().await, [0]);
        assert_eq!(served.result().await.unwrap_err(), error);
    }
}

#[tokio::test(start_paused = true)]
async fn a_delay_keeps_deferred_answers_overlapping() {
    for (how, expected) in [("", 3 * TIME), ("later", TIME)] {
        let (mut client, _) = connect(&server().0.with_hook(Obey));
        let start = Instant::now();
        client.send(&vec![work(how, 0); 3]).await;
        assert_eq!(client.finish().await.ids().await, [0, 1, 2]);
        assert_eq!(start.elapsed(), expected);
    }
}

#[tokio::test(start_paused = true)]
async fn throttling_answers_at_once_and_delays_the_next_request() {
    let (mut client, _) = connect(&server().0.with_hook(Obey));
    let start = Instant::now();
    for (how, expected) in [("throttle", Duration::ZERO), ("refuse", TIME)] {
        assert_eq!(client.ask(work(how, 0)).await.unwrap().throttle_time_ms, 300);
        assert_eq!(start.elapsed(), expected);
    }
    client.write(&frame(0, &ProduceRequest { acks: 1, ..Default::default() }, 9)).await;
    let (_, response) = client.read::<ProduceResponse>(9).await.unwrap();
    assert_eq!((response.throttle_time_ms, response.responses.len()), (300, 1));
    assert_eq!(start.elapsed(), 2 * TIME);
}
