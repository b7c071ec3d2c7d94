//! Tests handler inputs and response delivery.

use std::fmt;
use std::sync::Mutex;
use std::time::Duration;

use kafka_wire::ErrorCode;
use kafka_wire::messages::produce::{PartitionProduceData, TopicProduceData};
use kafka_wire::messages::{MetadataRequest, ProduceRequest, ProduceResponse};
use kafka_wire::server::Peer;
use tokio::io::{AsyncWriteExt, duplex};
use tokio::task::yield_now;
use tokio::time::{Instant, sleep};
use tracing::field::Field;
use tracing::span::{Attributes, Id, Record};
use tracing::{Event, Level, Metadata, Subscriber};

use crate::support::{Raw, connect, frame, padded, peer, server, server_with, work};

#[tokio::test]
async fn context_exposes_version_client_id_peer_address_listener_and_principal() {
    let server = server().0.with_listener_name("INTERNAL");
    let (mut client, _) = connect(&server);
    for nth in 0..2 {
        let expected = format!("{nth} v1 Some(\"tests\") 192.0.2.1:50000 INTERNAL None");
        assert_eq!(client.call(work("", 0)).await.unwrap().context, expected.as_str());
    }
    let (ours, theirs) = duplex(64);
    tokio::spawn(
        async move { server.serve_connection(theirs, peer().with_principal("CN=a")).await },
    );
    let context = Raw::new(ours).call(work("", 0)).await.unwrap().context;
    assert!(context.starts_with("0 ") && context.ends_with("Some(\"CN=a\")"), "{context}");
}

#[tokio::test]
async fn handler_error_becomes_the_apis_error_response() {
    let (mut client, _) = connect(&server().0);
    let response = client.call(work("refuse", 0)).await.unwrap();
    assert_eq!(response.error_code, ErrorCode::POLICY_VIOLATION);
    assert_eq!(response.error_message.as_deref(), Some("no"));

    let partition_data = vec![PartitionProduceData { index: 3, ..Default::default() }];
    let topic_data =
        vec![TopicProduceData { name: "a".into(), partition_data, ..Default::default() }];
    let request = ProduceRequest { acks: 1, timeout_ms: -1, topic_data, ..Default::default() };
    client.write(&frame(7, &request, 9)).await;
    let (id, response) = client.read::<ProduceResponse>(9).await.unwrap();
    let (topic, partition) =
        (&response.responses[0], &response.responses[0].partition_responses[0]);
    assert_eq!((id, topic.name.as_str(), partition.index), (7, "a", 3));
    assert_eq!(partition.error_code, ErrorCode::NOT_ENOUGH_REPLICAS);
}

/// The clock is paused, so these times are exact.
#[tokio::test(start_paused = true)]
async fn only_deferred_responses_run_concurrently() {
    for (how, max_in_flight, expected_ms) in [("", 16, 250), ("later", 16, 50), ("later", 2, 150)] {
        let (mut client, served) = connect(&server_with(|it| it.max_in_flight = max_in_flight).0);
        let start = Instant::now();
        client.send(&vec![work(how, 50); 5]).await;
        assert_eq!(client.finish().await.ids().await, [0, 1, 2, 3, 4]);
        assert_eq!(start.elapsed(), Duration::from_millis(expected_ms));
        assert_eq!(served.result().await, Ok(()));
    }
}

#[tokio::test]
async fn acks_0_gets_no_response_and_its_failure_closes_the_connection() {
    for (timeout_ms, ids, result) in [
        (0, &[0, 2][..], Ok(())),
        (6, &[0], Err("Produce with acks = 0 failed: NOT_LEADER_OR_FOLLOWER (6)".to_owned())),
        (-1, &[0], Err("Produce with acks = 0 failed: NOT_ENOUGH_REPLICAS (19)".to_owned())),
    ] {
        let (mut client, served) = connect(&server().0);
        let produce = ProduceRequest { acks: 0, timeout_ms, ..Default::default() };
        let plain = work("", 0);
        client
            .write(&[frame(0, &plain, 1), frame(1, &produce, 9), frame(2, &plain, 1)].concat())
            .await;
        assert_eq!(client.finish().await.ids().await, ids);
        assert_eq!(served.result().await, result);
    }
}

#[tokio::test]
async fn buffered_requests_still_run_after_the_client_disconnects() {
    let (server, worker) = server();
    let (mut client, served) = connect(&server);
    let produce = frame(1, &ProduceRequest { acks: 0, ..Default::default() }, 9);
    client.write(&[frame(0, &work("", 0), 1), produce.repeat(100)].concat()).await;
    drop(client);
    assert_eq!(served.result().await, Err("broken pipe".to_owned()));
    assert_eq!(worker.started(), 101);
}

#[tokio::test(start_paused = true)]
async fn handler_panic_closes_only_its_connection() {
    let (server, _) = server();
    let ((mut client, served), (mut other, _)) = (connect(&server), connect(&server));
    client.send(&[work("later", 10), work("panic", 0), work("", 0)]).await;
    assert_eq!(client.ids().await, [0]);
    assert_eq!(served.result().await.unwrap_err(), "the handler of ApiKey(1000) panicked");
    assert!(other.call(work("", 0)).await.is_some());
}

#[tokio::test(start_paused = true)]
async fn malformed_or_unsupported_request_closes_connection_after_earlier_responses() {
    let mut short = frame(1, &work("", 0), 0);
    short.pop();
    short[3] -= 1;
    for (bad, expected) in [
        (frame(1, &work("", 0), 2), "unsupported version of ApiKey(1000); supported: 0-1"),
        (frame(1, &MetadataRequest::default(), 4), "unsupported API Metadata"),
        (short, "WorkRequest.padding: needed 4 bytes"),
        (vec![0; 4], "RequestHeader"),
        (b"GET / HTTP/1.1".to_vec(), "HTTP"),
    ] {
        let (mut client, served) = connect(&server().0);
        client.write(&[frame(0, &work("later", 10), 1), bad].concat()).await;
        assert_eq!(client.ids().await, [0]);
        let error = served.result().await.unwrap_err();
        assert!(error.contains(expected), "{error}");
    }
}

#[tokio::test(start_paused = true)]
async fn half_close_completes_long_polls_with_a_response() {
    let (server, worker) = server();
    let (mut client, served) = connect(&server);
    client.send(&[work("poll", 0), work("poll", 0)]).await;
    sleep(Duration::from_secs(60)).await;
    assert_eq!(worker.started(), 1);
    assert_eq!(client.finish().await.ids().await, [0, 1]);
    assert_eq!(served.result().await, Ok(()));
}

#[tokio::test]
async fn payloads_up_to_5_mib_are_echoed_intact() {
    let (mut client, _) = connect(&server().0);
    for length in [0, 8100, 8200, 65_500, 65_600, 1 << 20, 5 << 20] {
        assert!(client.call(padded(length)).await.unwrap().padding == padded(length).padding);
    }
}

#[tokio::test(start_paused = true)]
async fn handlers_run_to_completion_after_the_client_disconnects() {
    for (how, count, time_ms) in [("", 1000, 70), ("", 1, 31_000), ("later", 20, 31_000)] {
        let (server, worker) = server();
        let (mut client, served) = connect(&server);
        client.send(&vec![work(how, time_ms); count]).await;
        drop(client);

        assert_eq!(served.result().await, Err("broken pipe".to_owned()));
        assert_eq!(worker.waited(), count);
    }
}

#[tokio::test]
async fn a_connection_with_large_requests_lets_other_tasks_run() {
    let (server, worker) = server();
    let produce =
        ProduceRequest { transactional_id: Some("x".repeat(32_000).into()), ..Default::default() };
    let requests = frame(0, &produce, 9).repeat(40);
    let (mut ours, theirs) = duplex(requests.len());
    ours.write_all(&requests).await.unwrap();
    tokio::spawn(async move { server.serve_connection(theirs, peer()).await });

    // A task that yields runs again when the runtime has looked at its sockets.
    while worker.started() < 40 {
        let before = worker.started();
        yield_now().await;
        assert!(worker.started() - before <= 4, "{before} to {}", worker.started());
    }
}

#[tokio::test]
async fn context_exposes_the_request_memory_limit() {
    for (limit, expected) in [(None, "1048576"), (Some(5000), "5000")] {
        let (mut client, _) = connect(&server_with(|it| it.request_memory = limit).0);
        assert_eq!(client.call(work("memory", 0)).await.unwrap().context, expected);
    }
}

#[test]
fn peer_converts_an_ipv4_mapped_address_to_ipv4() {
    let address = |text: &str| Peer::new(text.parse().unwrap()).address().to_string();
    assert_eq!(address("[::ffff:192.0.2.1]:7"), "192.0.2.1:7");
    assert_eq!(address("[fe80::1%3]:7"), "[fe80::1%3]:7");
}

/// The fields of all events at the level `ERROR`.
static ERRORS: Mutex<Vec<String>> = Mutex::new(Vec::new());

struct KeepErrors;

impl Subscriber for KeepErrors {
    fn enabled(&self, metadata: &Metadata<'_>) -> bool {
        *metadata.level() == Level::ERROR
    }

    fn event(&self, event: &Event<'_>) {
        event.record(&mut |_: &Field, value: &dyn fmt::Debug| {
            ERRORS.lock().unwrap().push(format!("{value:?}"));
        });
    }

    fn new_span(&self, _: &Attributes<'_>) -> Id {
        Id::from_u64(1)
    }

    fn record(&self, _: &Id, _: &Record<'_>) {}
    fn record_follows_from(&self, _: &Id, _: &Id) {}
    fn enter(&self, _: &Id) {}
    fn exit(&self, _: &Id) {}
}

#[tokio::test(start_paused = true)]
async fn a_response_that_cannot_be_encoded_is_logged_with_its_field() {
    tracing::subscriber::set_global_default(KeepErrors).unwrap();
    let (mut client, served) = connect(&server().0);
    client.write(&[frame(0, &work("", 0), 0), frame(1, &work("long", 0), 0)].concat()).await;
    assert_eq!(client.ids().await, [0]);

    let error = served.result().await.unwrap_err();
    assert!(error.contains("WorkResponse.context"), "{error}");
    assert!(ERRORS.lock().unwrap().contains(&error));
}

#[tokio::test(start_paused = true)]
async fn throttled_response_is_sent_immediately_and_delays_next_request() {
    let (mut client, _) = connect(&server().0);
    let start = Instant::now();
    for (how, throttle_ms, elapsed) in
        [("slow down", 300, 0), ("slow down later", 200, 300), ("", 0, 500)]
    {
        assert_eq!(
            client.call(work(how, throttle_ms)).await.unwrap().throttle_time_ms,
            i32::from(throttle_ms)
        );
        assert_eq!(start.elapsed(), Duration::from_millis(elapsed));
    }
}

#[tokio::test(start_paused = true)]
async fn no_request_starts_while_a_throttled_response_is_queued() {
    for how in ["slow down", "slow down later"] {
        let (server, worker) = server();
        let (mut client, _) = connect(&server);
        client.send(&[work("later", 100), work(how, 300), work("", 0)]).await;
        sleep(Duration::from_millis(390)).await;
        assert_eq!(worker.started(), 2, "{how}");
        assert_eq!(client.finish().await.ids().await, [0, 1, 2]);
    }
}

#[tokio::test(start_paused = true)]
async fn queued_requests_are_dropped_when_a_throttled_client_disconnects() {
    let (server, worker) = server();
    let (mut client, served) = connect(&server);
    client.send(&vec![work("slow down", 300); 10]).await;
    drop(client);
    served.result().await.unwrap_err();
    assert_eq!(worker.started(), 2);
}
