//! Tests each limit of a connection by reaching it.

use std::time::Duration;

use kafka_wire::sasl::{Passwords, Users};
use kafka_wire::server::Limit;
use tokio::io::AsyncWriteExt;
use tokio::time::{Instant, sleep, timeout};

use crate::support::{WorkRequest, connect, frame, padded, server, server_with, stream, work};

const SECOND: Duration = Duration::from_secs(1);

#[tokio::test(start_paused = true)]
async fn request_resets_the_idle_timeout() {
    let (mut client, served) = connect(&server().0);
    let start = Instant::now();
    sleep(500 * SECOND).await;
    client.call(work("", 0)).await.unwrap();
    assert_eq!(served.limit().await, Some(Limit::ConnectionsMaxIdle));
    assert_eq!(start.elapsed(), 1100 * SECOND);
}

#[tokio::test(start_paused = true)]
async fn trickled_bytes_do_not_extend_the_frame_timeout() {
    let (mut client, served) = connect(&server().0);
    let start = Instant::now();
    for byte in &frame(0, &work("", 0), 1)[..5] {
        client.write(&[*byte]).await;
        sleep(10 * SECOND).await;
    }
    assert_eq!(served.limit().await, Some(Limit::FrameTimeout));
    assert_eq!(start.elapsed(), 60 * SECOND);
}

#[tokio::test(start_paused = true)]
async fn handler_time_does_not_count_toward_the_frame_timeout() {
    let (mut client, _) = connect(&server_with(|it| it.frame_timeout = SECOND).0);
    let second = frame(1, &work("", 0), 1);
    client.write(&[&frame(0, &work("", 5000), 1), &second[..9]].concat()).await;
    client.frame().await.unwrap();
    client.write(&second[9..]).await;
    assert!(client.frame().await.is_some());
}

#[tokio::test(start_paused = true)]
async fn oversized_frame_is_rejected_from_its_length_prefix() {
    let (open, _) = server_with(|it| it.socket_request_max_bytes = 1 << 20);
    let secured = open.clone().with_sasl(Passwords::new(Users::new()));
    for (server, size, expected) in [
        (&open, 1 << 20, Limit::FrameTimeout),
        (&open, (1 << 20) + 1, Limit::SocketRequestMaxBytes { size: (1 << 20) + 1 }),
        (&secured, 512 << 10, Limit::AuthenticationTimeout),
        (&secured, (512 << 10) + 1, Limit::SaslServerMaxReceiveSize { size: (512 << 10) + 1 }),
    ] {
        let (mut client, served) = connect(server);
        client.write(&i32::to_be_bytes(size)).await;
        assert_eq!(served.limit().await, Some(expected));
    }
}

#[tokio::test(start_paused = true)]
async fn frame_times_out_only_below_the_minimum_transfer_rate() {
    let request = frame(0, &padded(1 << 20), 1);
    for (per_second, gets_response) in [(16 << 10, true), (8 << 10, false)] {
        let (server, _) = server_with(|it| {
            it.frame_timeout = 5 * SECOND;
            it.connections_max_idle = 20 * SECOND;
        });
        let (mut client, served) = connect(&server);
        for part in request.chunks(per_second) {
            client.write(part).await;
            sleep(SECOND).await;
        }

        assert_eq!(client.frame().await.is_some(), gets_response);
        assert_eq!(served.limit().await == Some(Limit::FrameTimeout), !gets_response);
    }
}

#[tokio::test(start_paused = true)]
async fn initial_burst_does_not_extend_the_frame_timeout() {
    let (mut client, served) = connect(&server().0);
    let start = Instant::now();
    client.write(&frame(0, &padded(1 << 20), 1)[..1 << 20]).await;
    assert_eq!(served.limit().await, Some(Limit::FrameTimeout));
    assert_eq!(start.elapsed(), 60 * SECOND);
}

#[tokio::test(start_paused = true)]
async fn peer_that_does_not_read_responses_gets_backpressure() {
    let (server, worker) = server();
    let (mut stream, served) = stream(&server);
    let (request, mut sent) = (frame(0, &padded(1000), 1), 0);
    while timeout(SECOND, stream.write_all(&request)).await.is_ok() {
        sent += 1;
    }
    // 16 KiB in each direction of the stream, 16 KiB of responses, and 64 KiB read ahead.
    assert!(worker.started() < 35 && sent < 115, "{} of {sent}", worker.started());
    assert_eq!(served.limit().await, Some(Limit::ConnectionsMaxIdle));
}

#[tokio::test(start_paused = true)]
async fn half_closed_client_gets_all_responses_when_handlers_outlast_the_idle_timeout() {
    let (mut client, served) = connect(&server().0);
    // Together they take longer than `connections_max_idle`.
    client.send(&vec![work("", 60_000); 11]).await;
    assert_eq!(client.finish().await.ids().await.len(), 11);
    assert_eq!(served.result().await, Ok(()));
}

#[tokio::test(start_paused = true)]
async fn half_close_timeout_drops_unread_responses_but_handlers_finish() {
    let (server, worker) = server();
    let (mut client, served) = connect(&server);
    let large = WorkRequest { how: "later".into(), time_ms: 1, ..padded(20_000) };
    client.send(&[large, work("later", 50_000), work("", 60_000), work("", 1)]).await;
    let _deaf = client.finish().await;

    assert_eq!(served.limit().await, Some(Limit::HalfCloseTimeout));
    assert_eq!(worker.waited(), 4);
}

#[tokio::test(start_paused = true)]
async fn closing_connection_stops_draining_a_sending_peer_after_30_seconds() {
    let (mut client, served) = stream(&server().0);
    let start = Instant::now();
    client.write_all(&[frame(0, &work("", 0), 1), vec![0; 4]].concat()).await.unwrap();
    while client.write_all(&[0; 100]).await.is_ok() {
        sleep(SECOND / 2).await;
    }

    assert_eq!(start.elapsed().as_secs(), 30);
    served.result().await.unwrap_err();
}

#[tokio::test(start_paused = true)]
async fn request_is_served_with_limits_set_to_their_maximum_values() {
    let (server, _) = server_with(|it| {
        (it.connections_max_idle, it.frame_timeout) = (Duration::MAX, Duration::MAX);
        (it.half_close_timeout, it.queued_max_request_bytes) = (Duration::MAX, usize::MAX);
        it.socket_request_max_bytes = usize::MAX;
    });
    let (mut client, served) = connect(&server);
    assert!(client.call(padded(100_000)).await.is_some());
    drop(client);
    assert_eq!(served.result().await, Ok(()));
}
