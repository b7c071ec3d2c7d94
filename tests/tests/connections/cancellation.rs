//! Tests that the clients never send a request that was cancelled before they tried to write it.

use std::cell::RefCell;
use std::io::{self, Read, Write};
use std::pin::{Pin, pin};
use std::rc::Rc;
use std::task::{Context, Poll};

use bytes::Bytes;
use futures_util::poll;
use kafka_wire::frame::RequestFrame;
use kafka_wire::messages::{HeartbeatRequest, ProduceRequest};
use kafka_wire::{ApiKey, SupportedVersions, blocking};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

/// A server that accepts `capacity` more bytes, and never responds.
#[derive(Default)]
struct Server {
    capacity: usize,
    received: Vec<u8>,
}

#[derive(Clone, Default)]
struct Stream(Rc<RefCell<Server>>);

impl Stream {
    fn accept(&self, capacity: usize) {
        self.0.borrow_mut().capacity = capacity;
    }

    /// The API key and correlation id of each received request.
    fn requests(&self) -> Vec<(ApiKey, i32)> {
        let mut rest = Bytes::copy_from_slice(&self.0.borrow().received);
        let mut requests = Vec::new();
        while let Some(size) = rest.first_chunk().copied().map(u32::from_be_bytes) {
            let frame = rest.split_to(4 + size as usize);
            let header = RequestFrame::from_bytes(&frame).expect("a request").header;
            requests.push((header.request_api_key, header.correlation_id));
        }
        requests
    }
}

impl Write for Stream {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let mut server = self.0.borrow_mut();
        let count = bytes.len().min(server.capacity);
        server.capacity -= count;
        server.received.extend(bytes.iter().take(count));
        if count == 0 { Err(io::ErrorKind::TimedOut.into()) } else { Ok(count) }
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

impl Read for Stream {
    fn read(&mut self, _: &mut [u8]) -> io::Result<usize> {
        Err(io::ErrorKind::TimedOut.into())
    }
}

impl AsyncWrite for Stream {
    fn poll_write(
        mut self: Pin<&mut Self>,
        _: &mut Context<'_>,
        bytes: &[u8],
    ) -> Poll<io::Result<usize>> {
        self.write(bytes).map_or(Poll::Pending, |count| Poll::Ready(Ok(count)))
    }

    fn poll_flush(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }

    fn poll_shutdown(self: Pin<&mut Self>, _: &mut Context<'_>) -> Poll<io::Result<()>> {
        Poll::Ready(Ok(()))
    }
}

impl AsyncRead for Stream {
    fn poll_read(
        self: Pin<&mut Self>,
        _: &mut Context<'_>,
        _: &mut ReadBuf<'_>,
    ) -> Poll<io::Result<()>> {
        Poll::Pending
    }
}

fn supported() -> SupportedVersions {
    [ApiKey::PRODUCE, ApiKey::HEARTBEAT].into_iter().map(|key| (key, key.versions())).collect()
}

/// For each call in turn: the bytes that the server accepts, and whether it is a one-way Produce.
const CALLS: [(usize, bool); 6] =
    [(0, true), (0, false), (5, true), (0, false), (1000, false), (1000, false)];

/// The first Produce request, because OpenSSL requires a failed write to be repeated with the same
/// bytes, and the first Heartbeat after the stall. The second one waits for the response to the first.
const SENT: [(ApiKey, i32); 2] = [(ApiKey::PRODUCE, 0), (ApiKey::HEARTBEAT, 1)];

#[tokio::test]
async fn tokio_client_sends_only_the_cancelled_requests_that_had_begun() {
    let stream = Stream::default();
    let mut client = kafka_wire::tokio::Client::new(stream.clone(), None);
    client.inner().set_supported(supported());
    let (heartbeat, produce) = (HeartbeatRequest::default(), ProduceRequest::default());
    for (capacity, is_one_way) in CALLS {
        stream.accept(capacity);
        match is_one_way {
            true => assert!(poll!(pin!(client.send_one_way(&produce))).is_pending()),
            false => assert!(poll!(pin!(client.send(&heartbeat))).is_pending()),
        }
    }
    assert_eq!((stream.requests(), client.inner().in_flight()), (SENT.into(), 1));
}

#[test]
fn blocking_client_sends_only_the_timed_out_requests_that_had_begun() {
    let stream = Stream::default();
    let mut client = blocking::Client::new(stream.clone(), None);
    client.inner().set_supported(supported());
    for (capacity, is_one_way) in CALLS {
        stream.accept(capacity);
        match is_one_way {
            true => assert!(client.send_one_way(&ProduceRequest::default()).is_err()),
            false => assert!(client.send(&HeartbeatRequest::default()).is_err()),
        }
    }
    assert_eq!((stream.requests(), client.inner().in_flight()), (SENT.into(), 1));
}
