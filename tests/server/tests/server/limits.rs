//! Tests each limit of a connection by reaching it.

use std::time::Duration;

use kafka_wire::sasl::{Passwords, Users};
use kafka_wire::server::Limit;
use tokio::io::AsyncWriteExt;
use tokio::time::{Instant, sleep, timeout};

use crate::support::{connect, frame, padded, server, server_with, stream, work};

const SECOND: Duration = Duration::from_secs(1);

#[tokio::test(start_paused = true)]
async fn a_request_restarts_the_idle_time() {
    let (mut client, served) = connect(&server().0);
    let start = Instant::now();
    sleep(500 * SECOND).await;
    client.ask(work("", 0)).await.unwrap();
    assert_eq!(served.limit().await, Some(Limit::ConnectionsMaxIdle));
    assert_eq!(start.elapsed(), 1100 * SECOND);
}

#[tokio::test(start_paused = true)]
async fn single_bytes_do_not_prolong_a_frame() {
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
async fn time_in_a_handler_does_not_count_against_the_next_frame() {
    let (mut client, _) = connect(&server_with(|it| it.frame_timeout = SECOND).0);
    let second = frame(1, &work("", 0), 1);
    client.write(&[&frame(0, &work("", 5000), 1), &second[..9]].concat()).await;
    client.frame().await.unwrap();
    client.write(&second[9..]).await;
    assert!(client.frame().await.is_some());
}

#[tokio::test(start_paused = true)]
async fn sizes_are_checked_at_the_prefix() {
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
async fn unfinished_frames_share_their_memory() {
    let (server, _) = server_with(|it| it.queued_max_request_bytes = 250_000);
    let large = frame(0, &padded(100_000), 1);
    let (begin, end) = large.split_at(90_000);
    let [(mut first, _), (mut second, ended), (mut third, refused)] =
        [(); 3].map(|()| connect(&server));
    for client in [&mut first, &mut second, &mut third] {
        client.write(begin).await;
    }
    assert_eq!(refused.limit().await, Some(Limit::QueuedMaxRequestBytes));
    assert!(connect(&server).0.ask(padded(1000)).await.is_some());

    // Both a finished frame and a closed connection return their share.
    first.write(end).await;
    assert!(first.frame().await.is_some());
    drop(second);
    ended.result().await.unwrap_err();
    assert!(first.ask(padded(240_000)).await.is_some());
}

#[tokio::test(start_paused = true)]
async fn a_peer_that_does_not_read_is_not_read_from() {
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
async fn handlers_have_a_limited_time_after_the_end_of_the_stream() {
    let (mut client, served) = connect(&server().0);
    client.send(&[work("", 29_000), work("", 2000)]).await;
    assert_eq!(client.finish().await.ids().await, [0]);
    assert_eq!(served.limit().await, Some(Limit::HalfCloseTimeout));
}

#[tokio::test(start_paused = true)]
async fn the_largest_values_turn_limits_off() {
    let (server, _) = server_with(|it| {
        (it.connections_max_idle, it.frame_timeout) = (Duration::MAX, Duration::MAX);
        (it.half_close_timeout, it.queued_max_request_bytes) = (Duration::MAX, usize::MAX);
        it.socket_request_max_bytes = usize::MAX;
    });
    let (mut client, served) = connect(&server);
    assert!(client.ask(padded(100_000)).await.is_some());
    drop(client);
    assert_eq!(served.result().await, Ok(()));
}
