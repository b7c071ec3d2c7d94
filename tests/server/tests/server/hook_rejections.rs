//! Tests the rejections that also close the connection: an authentication, and a Produce that will
//! be retried.

use std::time::Duration;

use kafka_wire::messages::produce::{PartitionProduceData, TopicProduceData};
use kafka_wire::messages::{
    ProduceRequest, ProduceResponse, SaslAuthenticateResponse, SaslHandshakeRequest,
};
use kafka_wire::records::{BatchOptions, RecordBatchBuilder};
use kafka_wire::server::{Call, Context, Handle, Hook, Outcome, Reply, Server};
use kafka_wire::{ApiKey, ErrorCode, KafkaMessage};
use tokio::time::{Instant, sleep};

use crate::built_in::{auth_frames, secured};
use crate::support::{connect, frame, server, work};

const FAILED: ErrorCode = ErrorCode::SASL_AUTHENTICATION_FAILED;
const TOKEN: &str = "\0alice\0secret";

/// Runs the requests of one API, and then replaces their outcome.
struct Replace(ApiKey, fn(Outcome) -> Outcome);

impl Hook for Replace {
    async fn around(&self, call: Call<'_>, _: &Context) -> Outcome {
        let is_selected = call.api().api_key == self.0;
        let outcome = call.run().await;
        if is_selected { self.1(outcome) } else { outcome }
    }
}

/// Rejects the request with this correlation id before it runs.
struct Reject(i32, ErrorCode);

impl Hook for Reject {
    async fn around(&self, call: Call<'_>, context: &Context) -> Outcome {
        match context.header().correlation_id == self.0 {
            true => Outcome::refuse(self.1),
            false => call.run().await,
        }
    }
}

#[tokio::test(start_paused = true)]
async fn authentication_that_a_hook_rejects_after_it_ran_closes_the_connection() {
    let replacements: [fn(Outcome) -> Outcome; 3] = [
        |_| Outcome::refuse(FAILED),
        |_| Outcome::refuse(ErrorCode::ILLEGAL_SASL_STATE),
        |mut outcome| {
            outcome.response_mut::<SaslAuthenticateResponse>().unwrap().error_code = FAILED;
            outcome
        },
    ];
    for replace in replacements {
        let server = secured().with_hook(Replace(ApiKey::SASL_AUTHENTICATE, replace));
        let (mut client, served) = connect(&server);
        let start = Instant::now();
        client.write(&[auth_frames(TOKEN), frame(2, &work("", 0), 1)].concat()).await;
        assert_eq!(client.ids().await, [0, 1]);
        assert_eq!(start.elapsed(), Duration::from_millis(100));
        assert!(served.result().await.unwrap_err().contains("a hook rejected the client"));
    }
}

#[tokio::test(start_paused = true)]
async fn hook_decides_an_authentication_with_raw_tokens() {
    let handshake = frame(0, &SaslHandshakeRequest { mechanism: "PLAIN".into() }, 0);
    let allow: fn(Outcome) -> Outcome = |outcome| outcome;
    let reject: fn(Outcome) -> Outcome = |_| Outcome::refuse(FAILED);
    for (replace, token, is_admitted) in
        [(allow, TOKEN, true), (allow, "\0alice\0public", false), (reject, TOKEN, false)]
    {
        let server = secured().with_hook(Replace(ApiKey::SASL_AUTHENTICATE, replace));
        let (mut client, _) = connect(&server);
        let work = frame(2, &work("", 0), 1);
        client.write(&[&handshake[..], b"\0\0\0\x0d", token.as_bytes(), &work].concat()).await;

        client.frame().await.unwrap();
        assert_eq!(client.frame().await.as_deref(), is_admitted.then_some(&[0; 4][..]));
        assert_eq!(client.frame().await.is_some(), is_admitted);
    }
}

#[tokio::test(start_paused = true)]
async fn rejected_handshake_admits_no_token() {
    let server = secured().with_hook(Replace(ApiKey::SASL_HANDSHAKE, |_| Outcome::refuse(FAILED)));
    let handshake = frame(0, &SaslHandshakeRequest { mechanism: "PLAIN".into() }, 0);
    let raw = [&handshake[..], b"\0\0\0\x0d", TOKEN.as_bytes()].concat();
    for frames in [auth_frames(TOKEN), raw] {
        let (mut client, _) = connect(&server);
        client.write(&[frames, frame(2, &work("", 0), 1)].concat()).await;
        assert_eq!(client.ids().await, [0]);
    }
}

#[tokio::test(start_paused = true)]
async fn rejected_reauthentication_ends_the_session() {
    let (mut client, _) = connect(&secured().with_hook(Reject(2, FAILED)));
    let handshake = frame(2, &SaslHandshakeRequest { mechanism: "PLAIN".into() }, 1);
    client.write(&[auth_frames(TOKEN), handshake, frame(3, &work("", 0), 1)].concat()).await;
    assert_eq!(client.ids().await, [0, 1, 2]);
}

#[tokio::test(start_paused = true)]
async fn session_survives_a_reauthentication_that_comes_too_soon() {
    let (mut client, _) = connect(&secured().with_hook(Reject(-1, FAILED)));
    client.write(&[auth_frames(TOKEN).repeat(3), frame(2, &work("", 0), 1)].concat()).await;
    assert_eq!(client.finish().await.ids().await, [0, 1, 0, 1, 0, 1, 2]);
}

fn produce(id: i32) -> Vec<u8> {
    frame(id, &ProduceRequest { acks: -1, ..Default::default() }, 9)
}

#[tokio::test(start_paused = true)]
async fn no_batch_overtakes_a_produce_that_will_be_retried() {
    for (time_ms, has_left) in [(0, false), (10, false), (10, true)] {
        let (server, worker) = server();
        let (mut client, served) =
            connect(&server.with_hook(Reject(1, ErrorCode::NOT_ENOUGH_REPLICAS)));
        client
            .write(&[frame(0, &work("later", time_ms), 1), produce(1), produce(2)].concat())
            .await;
        if !has_left {
            assert_eq!(client.ids().await, [0, 1]);
        }
        drop(client);
        served.result().await.unwrap_err();
        assert_eq!(worker.started(), 1);
    }
}

#[tokio::test(start_paused = true)]
async fn denied_produce_and_injected_errors_keep_the_connection() {
    let denying = server().0.with_hook(Reject(0, ErrorCode::TOPIC_AUTHORIZATION_FAILED));
    let injecting = server().0.with_hook(Replace(ApiKey::PRODUCE, |mut outcome| {
        let topics = &mut outcome.response_mut::<ProduceResponse>().unwrap().responses;
        topics[0].partition_responses[0].error_code = ErrorCode::NOT_ENOUGH_REPLICAS;
        outcome
    }));
    for server in [denying, injecting] {
        let (mut client, _) = connect(&server);
        client.write(&[produce(0), produce(1)].concat()).await;
        sleep(Duration::from_secs(1)).await;
        assert_eq!(client.finish().await.ids().await, [0, 1]);
    }
}

#[derive(KafkaMessage)]
#[kafka(requests)]
enum OnlyProduce {
    Produce(ProduceRequest),
}

/// Rejects the first request with this code.
struct FailsOnce(ErrorCode);

impl Handle<ProduceRequest> for FailsOnce {
    async fn handle(&self, _: ProduceRequest, context: &Context) -> Reply<ProduceResponse> {
        sleep(Duration::from_millis(300)).await;
        match context.header().correlation_id {
            0 => Err(self.0.into()),
            _ => Ok(ProduceResponse::default().into()),
        }
    }
}

#[tokio::test(start_paused = true)]
async fn retriable_handler_error_closes_the_connection_only_for_an_idempotent_producer() {
    for (code, producer_id, ids) in [
        (ErrorCode::NOT_ENOUGH_REPLICAS, 0, &[0][..]),
        (ErrorCode::NOT_ENOUGH_REPLICAS, -1, &[0, 1]),
        (ErrorCode::INVALID_RECORD, 0, &[0, 1]),
    ] {
        let options = BatchOptions::new().with_producer(producer_id, 0, 0);
        let mut batch = RecordBatchBuilder::new(options).unwrap();
        batch.append(0, None, None, &[]).unwrap();
        let records = Some(batch.build().unwrap().into());
        let partition_data = vec![PartitionProduceData { records, ..Default::default() }];
        let topic_data = vec![TopicProduceData { partition_data, ..Default::default() }];
        let first = frame(0, &ProduceRequest { acks: -1, topic_data, ..Default::default() }, 9);

        let (mut client, _) = connect(&Server::new::<OnlyProduce, _>(FailsOnce(code)));
        client.write(&[first, produce(1)].concat()).await;
        sleep(Duration::from_secs(1)).await;
        assert_eq!(client.finish().await.ids().await, ids);
    }
}
