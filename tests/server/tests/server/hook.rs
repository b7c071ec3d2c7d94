//! Tests the hook around requests.

use std::time::Duration;

use kafka_wire::messages::{HeartbeatResponse, ProduceRequest, ProduceResponse};
use kafka_wire::server::{Call, Context, Hook, Outcome};
use kafka_wire::{ErrorCode, KafkaMessage};
use tokio::time::{Instant, sleep};

use crate::support::{WorkRequest, WorkResponse, connect, frame, server, work};

const TIME: Duration = Duration::from_millis(300);

/// Does what a request's `how` says, and throttles other APIs.
struct ScriptedHook;

impl Hook for ScriptedHook {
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
                let decoded_request = WorkRequest::from_bytes(&call.body(), version).unwrap();
                call.request_mut::<WorkRequest>().unwrap().padding = "changed".into();
                let mut outcome = call.run().await;
                let decoded_response =
                    WorkResponse::from_bytes(&outcome.body(version).unwrap(), version).unwrap();
                let seen = format!("{name} {} {:?}", decoded_request.how, decoded_response.padding);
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
async fn hook_can_reject_before_or_after_the_handler_runs() {
    for (how, started) in [("before", 0), ("after", 1)] {
        let (server, worker) = server();
        let response = connect(&server.with_hook(ScriptedHook)).0.call(work(how, 0)).await.unwrap();
        assert_eq!((response.error_code, worker.started()), (ErrorCode::NOT_COORDINATOR, started));
    }
}

#[tokio::test]
async fn hook_reads_and_modifies_requests_and_responses() {
    let response =
        connect(&server().0.with_hook(ScriptedHook)).0.call(work("schema", 0)).await.unwrap();
    assert_eq!(response.context, "WorkRequest schema b\"changed\"");
}

#[tokio::test(start_paused = true)]
async fn hook_closes_the_connection_after_earlier_responses_are_sent() {
    for (how, error) in [
        ("close", "closed by the hook"),
        ("mismatch", "Heartbeat response to ApiKey(1000) request"),
    ] {
        let (mut client, served) = connect(&server().0.with_hook(ScriptedHook));
        client.send(&[work("later", 10), work(how, 0), work("", 0)]).await;
        assert_eq!(client.ids().await, [0]);
        assert_eq!(served.result().await.unwrap_err(), error);
    }
}

#[tokio::test(start_paused = true)]
async fn hook_delay_keeps_deferred_responses_concurrent() {
    for (how, expected) in [("", 3 * TIME), ("later", TIME)] {
        let (mut client, _) = connect(&server().0.with_hook(ScriptedHook));
        let start = Instant::now();
        client.send(&vec![work(how, 0); 3]).await;
        assert_eq!(client.finish().await.ids().await, [0, 1, 2]);
        assert_eq!(start.elapsed(), expected);
    }
}

#[tokio::test(start_paused = true)]
async fn throttling_responds_immediately_and_delays_the_next_request() {
    let (mut client, _) = connect(&server().0.with_hook(ScriptedHook));
    let start = Instant::now();
    for (how, expected) in [("throttle", Duration::ZERO), ("refuse", TIME)] {
        assert_eq!(client.call(work(how, 0)).await.unwrap().throttle_time_ms, 300);
        assert_eq!(start.elapsed(), expected);
    }
    client.write(&frame(0, &ProduceRequest { acks: 1, ..Default::default() }, 9)).await;
    let (_, response) = client.read::<ProduceResponse>(9).await.unwrap();
    assert_eq!((response.throttle_time_ms, response.responses.len()), (300, 1));
    assert_eq!(start.elapsed(), 2 * TIME);
}

#[tokio::test(start_paused = true)]
async fn no_request_runs_after_the_hook_closes_the_connection() {
    for has_left in [false, true] {
        let (server, worker) = server();
        let (mut client, served) = connect(&server.with_hook(ScriptedHook));
        // The first answer cannot be written to a client that has left.
        client.send(&[work("", 0), work("later", 10), work("close", 0), work("", 0)]).await;
        if !has_left {
            assert_eq!(client.ids().await, [0, 1]);
        }
        drop(client);
        served.result().await.unwrap_err();
        assert_eq!(worker.started(), 2);
    }
}

/// Adds its name to the request's padding, and to the response's.
struct Sign(&'static str);

impl Hook for Sign {
    async fn around(&self, mut call: Call<'_>, _: &Context) -> Outcome {
        let sign =
            |padding: &mut bytes::Bytes| *padding = [padding, self.0.as_bytes()].concat().into();
        sign(&mut call.request_mut::<WorkRequest>().unwrap().padding);
        let mut outcome = call.run().await;
        outcome.response_mut().into_iter().for_each(|it: &mut WorkResponse| sign(&mut it.padding));
        outcome
    }
}

#[tokio::test(start_paused = true)]
async fn with_outer_hook_wraps_existing_hooks_and_with_hook_runs_inside_them() {
    let signed = server().0.with_outer_hook(Sign("a")).with_outer_hook(Sign("b"));
    let signed = signed.with_outer_hook(Sign("c"));
    let longer = signed.clone().with_hook(Sign("d")).with_hook(Sign("e"));
    for (server, padding) in [(signed, "cbaabc"), (longer, "cbadeedabc")] {
        let (mut client, _) = connect(&server);
        let start = Instant::now();
        client.send(&vec![work("later", 300); 2]).await;
        for _ in 0..2 {
            assert_eq!(client.read::<WorkResponse>(1).await.unwrap().1.padding, padding);
        }
        assert_eq!(start.elapsed(), TIME);
    }

    let (server, worker) = server();
    let server = server.with_hook(ScriptedHook).with_outer_hook(Sign("a")).with_hook(Sign("b"));
    let response = connect(&server).0.call(work("before", 0)).await.unwrap();
    assert_eq!((response.error_code, worker.started()), (ErrorCode::NOT_COORDINATOR, 0));
}
