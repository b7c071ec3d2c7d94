//! Tests how long a closing connection accepts writes from a peer that never reads.

use std::time::Duration;

use kafka_wire::messages::{ApiVersionsRequest, ProduceRequest};
use tokio::io::{AsyncWriteExt, DuplexStream};
use tokio::time::{Instant, sleep};

use crate::built_in::{auth_frames, secured};
use crate::support::{Raw, frame, server, server_with, stream, work};

const MALFORMED: [u8; 4] = [0; 4];

fn handshake() -> Vec<u8> {
    frame(0, &ApiVersionsRequest::default(), 0)
}

fn produce(acks: i16) -> Vec<u8> {
    frame(1, &ProduceRequest { acks, ..Default::default() }, 9)
}

fn rejected_produce() -> Vec<u8> {
    frame(1, &ProduceRequest { acks: 0, timeout_ms: -1, ..Default::default() }, 9)
}

/// Sends `first`, and then produces until a write fails. Returns how many whole seconds that took.
async fn seconds_until_write_fails(client: &mut DuplexStream, first: &[Vec<u8>]) -> u64 {
    let start = Instant::now();
    client.write_all(&first.concat()).await.unwrap();
    while start.elapsed().as_secs() < 100 && client.write_all(&produce(0)).await.is_ok() {
        sleep(Duration::from_millis(300)).await;
    }
    start.elapsed().as_secs()
}

#[tokio::test(start_paused = true)]
async fn linger_time_depends_on_the_connections_requests() {
    for (requests, seconds, responses) in [
        (vec![handshake(), rejected_produce()], 0, 1),
        (vec![handshake(), produce(0), handshake(), MALFORMED.into()], 0, 2),
        (vec![handshake(), MALFORMED.into()], 1, 1),
        (vec![produce(-1), rejected_produce()], 1, 1),
        (vec![produce(0), produce(1), MALFORMED.into()], 1, 1),
        (vec![handshake(), produce(-1), MALFORMED.into()], 30, 2),
    ] {
        let (mut client, served) = stream(&server().0);
        assert_eq!(seconds_until_write_fails(&mut client, &requests).await, seconds);
        assert_eq!(Raw::new(client).ids().await.len(), responses);
        served.result().await.unwrap_err();
    }
}

#[tokio::test(start_paused = true)]
async fn half_close_timeout_also_limits_the_short_linger() {
    let (mut client, _) = stream(&server_with(|it| it.half_close_timeout = Duration::ZERO).0);
    assert_eq!(seconds_until_write_fails(&mut client, &[produce(1), rejected_produce()]).await, 0);
}

#[tokio::test(start_paused = true)]
async fn failed_authentication_delivers_its_error_and_lingers_briefly() {
    let requests = [auth_frames("\0alice\0wrong")];
    let (mut client, _) = stream(&secured());
    assert_eq!(seconds_until_write_fails(&mut client, &requests).await, 1);
    assert_eq!(Raw::new(client).ids().await, [0, 1]);
}

#[tokio::test(start_paused = true)]
async fn acks_0_connection_stays_open_for_a_pending_response() {
    let (mut client, _) = stream(&server().0);
    let requests = [produce(0), frame(7, &work("later", 5000), 1), MALFORMED.into()];
    assert_eq!(seconds_until_write_fails(&mut client, &requests).await, 6);
    assert_eq!(Raw::new(client).ids().await, [7]);
}

#[tokio::test(start_paused = true)]
async fn slow_handler_finishes_after_its_acks_0_connection_has_closed() {
    let (server, worker) = server();
    let (mut client, served) = stream(&server);
    // The last request starts while the rejection waits behind the first one.
    let requests =
        [frame(0, &work("later", 10), 1), rejected_produce(), frame(2, &work("later", 60_000), 1)];

    assert_eq!(seconds_until_write_fails(&mut client, &requests).await, 1);
    assert_eq!(Raw::new(client).ids().await, [0]);
    served.result().await.unwrap_err();
    assert_eq!(worker.waited(), 2);
}
