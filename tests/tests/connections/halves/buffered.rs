//! Tests the halves over a stream that buffers, as TLS does, and that stalls at random.

use std::io;

use tokio::io::{AsyncRead, AsyncWrite, BufWriter, ReadBuf};

use super::*;

/// Returns `Pending` from a third of all calls, and wakes the task at once.
struct Stalling {
    stream: BufWriter<DuplexStream>,
    random: u64,
}

impl Stalling {
    fn poll<T>(
        &mut self,
        context: &mut Context<'_>,
        poll: impl FnOnce(Pin<&mut BufWriter<DuplexStream>>, &mut Context<'_>) -> Poll<T>,
    ) -> Poll<T> {
        self.random = self.random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
        if (self.random >> 33).is_multiple_of(3) {
            context.waker().wake_by_ref();
            return Poll::Pending;
        }
        poll(Pin::new(&mut self.stream), context)
    }
}

impl AsyncRead for Stalling {
    fn poll_read(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        buffer: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        self.poll(context, |stream, context| stream.poll_read(context, buffer))
    }
}

impl AsyncWrite for Stalling {
    fn poll_write(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        self.poll(context, |stream, context| stream.poll_write(context, bytes))
    }

    fn poll_flush(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.poll(context, AsyncWrite::poll_flush)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<io::Result<()>> {
        self.poll(context, AsyncWrite::poll_shutdown)
    }
}

/// Whether a peer gets all frames that are put and never flushed, while the other half waits for
/// the peer's answer to the last one.
fn delivers(seed: u64, receiver_waits_first: bool) -> bool {
    const COUNT: usize = 23;
    let (ours, theirs) = duplex(64);
    let stream = Stalling { stream: BufWriter::new(ours), random: seed };
    let (mut receive, mut send) = Connection::new(stream, DecodeOptions::new()).into_halves(1024);
    let mut theirs = Connection::new(theirs, DecodeOptions::new());
    let receiver = async {
        assert_eq!(receive.next_frame().await.unwrap().unwrap(), frame(COUNT));
    };
    let sender = async {
        for number in 0..COUNT {
            send.put(|out| out.put_bytes(&frame(number)));
        }
    };
    let peer = async {
        for number in 0..COUNT {
            assert_eq!(theirs.next_frame().await.unwrap().unwrap(), frame(number));
        }
        theirs.out.put_bytes(&frame(COUNT));
        theirs.flush().await.unwrap();
    };
    let mut tasks: Vec<Task<'_>> = vec![Box::pin(sender), Box::pin(receiver), Box::pin(peer)];
    if receiver_waits_first {
        tasks.swap(0, 1);
    }
    run(tasks)
}

#[test]
fn queuing_a_frame_wakes_the_waiting_receive_half_to_send_it() {
    for seed in 0..200 {
        assert!(delivers(seed, true), "seed {seed}");
    }
}

#[test]
fn a_waiting_receiver_finishes_the_flush_of_the_stream() {
    for seed in 0..200 {
        assert!(delivers(seed, false), "seed {seed}");
    }
}
