//! Tests the bytes that a connection reads ahead while it cannot start a request.

use std::time::Duration;

use bytes::Bytes;
use kafka_wire::server::{Gate, Limits};
use tokio::io::{AsyncWriteExt, duplex};
use tokio::task::JoinSet;
use tokio::time::timeout;

use crate::seeded::Random;

const TINY: &[usize] = &[20, 200];
const MIXED: &[usize] = &[20, 200, 8192, 8193, 30_000, 65_536, 65_537, 150_000];

/// Returns `count` frames with random `sizes`, which include the size prefix.
fn random_frames(sizes: &[usize], count: usize) -> Vec<Vec<u8>> {
    let mut random = Random(0);
    let frame = |filler| {
        let length = random.pick(sizes) - 4;
        [&u32::try_from(length).unwrap().to_be_bytes()[..], &vec![filler; length]].concat()
    };
    (0..251).cycle().take(count).map(frame).collect()
}

/// Reads `sent` back, filling the read-ahead before each frame and checking its limit.
async fn read_backlog(sent: &[Vec<u8>], is_authenticated: bool) -> Vec<Bytes> {
    let limit = if is_authenticated { 64 << 10 } else { 8 << 10 };
    let bytes = sent.concat();
    let (mut stream, mut left) = (&bytes[..], bytes.len());
    let mut frames = Gate::default().frames();
    frames.set_authenticated(is_authenticated);

    let mut received = Vec::new();
    for expected in sent {
        let closed = timeout(Duration::ZERO, frames.closed(&mut stream)).await;
        assert_eq!(closed.is_ok(), left < limit);
        assert_eq!(left - stream.len(), left.min(limit));

        let frame = frames.next(&mut stream).await.unwrap().unwrap();
        assert!(frame == *expected);
        left -= frame.len();
        received.push(frame);
    }
    received
}

#[tokio::test(start_paused = true)]
async fn backlogged_small_frames_share_few_buffers() {
    let sent = random_frames(TINY, 2000);
    for (is_authenticated, max_buffers) in [(true, 5), (false, 30)] {
        let received = read_backlog(&sent, is_authenticated).await;
        let buffers = received.chunk_by(|a, b| a.as_ptr_range().end == b.as_ptr()).count();
        assert!(buffers <= max_buffers, "{buffers} buffers");
    }
}

#[tokio::test(start_paused = true)]
async fn reader_keeps_no_buffer_after_a_backlog() {
    let bytes = random_frames(TINY, 1000).concat();
    let (mut stream, mut frames) = (&bytes[..], Gate::default().frames());
    let mut last = Bytes::new();
    while let Some(frame) = frames.next(&mut stream).await.unwrap() {
        last = frame;
        let _ = timeout(Duration::ZERO, frames.closed(&mut stream)).await;
    }
    assert!(last.is_unique());
}

#[tokio::test(start_paused = true)]
async fn read_ahead_limit_holds_for_frames_of_any_size() {
    for is_authenticated in [true, false] {
        read_backlog(&random_frames(MIXED, 200), is_authenticated).await;
    }
}

#[tokio::test(start_paused = true)]
async fn backlogged_connections_progress_with_an_exhausted_budget() {
    let mut limits = Limits::default();
    limits.queued_max_request_bytes = 150_000;
    let gate = Gate::new(limits);
    let mut tasks = JoinSet::new();
    for number in 0..8 {
        let (mut client, mut stream) = duplex(3000 + 2000 * number);
        let sent = random_frames(MIXED, 30);
        let bytes = sent.concat();
        tasks.spawn(async move { client.write_all(&bytes).await.unwrap() });

        let mut frames = gate.frames();
        frames.set_authenticated(number % 4 > 0);
        tasks.spawn(async move {
            for expected in sent {
                let _ = timeout(Duration::from_secs(1), frames.closed(&mut stream)).await;
                assert!(frames.next(&mut stream).await.unwrap().unwrap() == expected);
            }
        });
    }
    timeout(Duration::from_secs(600), tasks.join_all()).await.unwrap();
    assert_eq!(gate.queued_request_bytes(), 0);
}
