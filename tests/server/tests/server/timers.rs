//! Tests that a deadline still wakes the task although its tokio timer is not polled every time.

use std::future::poll_fn;
use std::pin::pin;
use std::task::{Context, Poll, Waker};

use kafka_wire::server::{Frames, Gate, Limits};
use tokio::io::{AsyncWriteExt, DuplexStream, duplex};
use tokio::task::coop::consume_budget;
use tokio::time::{Instant, timeout};

/// A reader that has buffered the start of a frame, its stream, and the peer's stream.
async fn unfinished_frame() -> (Frames, DuplexStream, DuplexStream) {
    let mut frames = Gate::new(Limits::default()).frames();
    let (mut stream, mut peer) = duplex(64);
    peer.write_all(&[0, 0, 0, 9, 0]).await.unwrap();
    assert!(poll_elsewhere(frames.closed(&mut stream)).is_pending());
    (frames, stream, peer)
}

fn poll_elsewhere<F: Future>(future: F) -> Poll<F::Output> {
    pin!(future).poll(&mut Context::from_waker(Waker::noop()))
}

async fn times_out(frames: &mut Frames, stream: &mut DuplexStream) {
    let limit = Limits::default().frame_timeout;
    let start = Instant::now();
    assert!(timeout(2 * limit, frames.next(stream)).await.unwrap().is_err());
    assert_eq!(start.elapsed(), limit);
}

#[tokio::test(start_paused = true)]
async fn a_deadline_wakes_the_task_that_polled_last() {
    let (mut frames, mut stream, _peer) = unfinished_frame().await;
    assert!(poll_elsewhere(frames.next(&mut stream)).is_pending());
    times_out(&mut frames, &mut stream).await;
}

#[tokio::test(start_paused = true)]
async fn deadline_wakes_a_task_that_exhausted_its_tokio_coop_budget() {
    let (mut frames, mut stream, _peer) = unfinished_frame().await;
    poll_fn(|cx| {
        while pin!(consume_budget()).poll(cx).is_ready() {}
        Poll::Ready(())
    })
    .await;
    times_out(&mut frames, &mut stream).await;
}
