//! Tests that slow peers cause backpressure. The proxy's peak memory is read from Linux's `/proc`.

use std::fs;
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};

use super::{Pair, pair};
use crate::proxy::brokers::Proxy;

const MIB: usize = 1 << 20;
/// The number of 1 MiB frames in each direction: far more than the proxy and the sockets may hold.
const FRAMES: usize = 200;
const MOST_KIB: u64 = 64 << 10;

fn frame(number: u8) -> Vec<u8> {
    let size = u32::try_from(MIB).expect("small").to_be_bytes();
    [&size[..], &vec![number; MIB]].concat()
}

async fn send(mut to: impl AsyncWriteExt + Unpin, sent: Arc<AtomicU64>) -> io::Result<()> {
    for number in 0..FRAMES {
        to.write_all(&frame(u8::try_from(number).expect("small"))).await?;
        sent.fetch_add(1, Ordering::Relaxed);
    }
    Ok(())
}

async fn receive(mut from: impl AsyncReadExt + Unpin) -> io::Result<()> {
    let mut bytes = vec![0; 4 + MIB];
    for number in 0..FRAMES {
        from.read_exact(&mut bytes).await?;
        assert!(bytes.ends_with(&[u8::try_from(number).expect("small"); 100]), "frame {number}");
    }
    Ok(())
}

/// Waits until no more data goes through.
async fn stalled(sent: &AtomicU64) {
    let mut before = u64::MAX;
    while before != sent.load(Ordering::Relaxed) {
        before = sent.load(Ordering::Relaxed);
        tokio::time::sleep(Duration::from_millis(300)).await;
    }
}

/// The peak memory of a process, in KiB.
fn peak(id: &str) -> u64 {
    let status = fs::read_to_string(format!("/proc/{id}/status")).expect("it runs");
    let line = status.lines().find_map(|line| line.strip_prefix("VmHWM:")).expect("a peak");
    line.trim().trim_end_matches(" kB").parse().expect("a number")
}

#[tokio::test(flavor = "multi_thread")]
async fn peer_that_stops_reading_causes_backpressure_with_bounded_memory() -> io::Result<()> {
    let Pair { proxy, client, broker } = pair().await?;
    let (from_proxy, to_proxy) = client.into_split();
    let (from_client, to_client) = broker.into_split();
    // The broker does not read.
    let sent = Arc::new(AtomicU64::new(0));
    let sending = tokio::spawn(send(to_proxy, Arc::clone(&sent)));
    stalled(&sent).await;
    assert!(sent.load(Ordering::Relaxed) < FRAMES as u64, "nothing held the client back");
    receive(from_client).await?;
    sending.await??;
    // The client does not read.
    let sent = Arc::new(AtomicU64::new(0));
    let sending = tokio::spawn(send(to_client, Arc::clone(&sent)));
    stalled(&sent).await;
    assert!(sent.load(Ordering::Relaxed) < FRAMES as u64, "nothing held the broker back");
    receive(from_proxy).await?;
    sending.await??;
    let peak = peak(&proxy.id());
    assert!(peak < MOST_KIB, "{peak} KiB");
    Ok(())
}

/// Backpressure also applies to the error responses that the proxy generates.
#[tokio::test(flavor = "multi_thread")]
async fn unread_error_responses_cause_backpressure_with_bounded_memory() -> io::Result<()> {
    let listener = TcpListener::bind("127.0.0.1:0").await?;
    let upstream = listener.local_addr()?.to_string();
    let proxy = Proxy::start(&upstream, &["--refuse", "DeleteTopics=41"]);
    let client = TcpStream::connect(&proxy.address).await?;
    // The broker sees nothing.
    let (_broker, _) = listener.accept().await?;
    let (mut from_proxy, mut to_proxy) = client.into_split();
    // The response repeats every topic name, so it is as large as the request.
    let request = delete_topics();
    let sent = Arc::new(AtomicU64::new(0));
    let counter = Arc::clone(&sent);
    let sending = tokio::spawn(async move {
        for _ in 0..FRAMES {
            to_proxy.write_all(&request).await?;
            counter.fetch_add(1, Ordering::Relaxed);
        }
        // The client stays connected until it has read everything.
        Ok::<_, io::Error>(to_proxy)
    });
    stalled(&sent).await;
    assert!(sent.load(Ordering::Relaxed) < FRAMES as u64, "nothing held the client back");
    for _ in 0..FRAMES {
        let size = from_proxy.read_u32().await?;
        let mut reply = vec![0; usize::try_from(size).expect("small")];
        from_proxy.read_exact(&mut reply).await?;
        assert!(reply.len() > MIB, "{size} bytes");
    }
    sending.await??;
    let peak = peak(&proxy.id());
    assert!(peak < MOST_KIB, "{peak} KiB");
    Ok(())
}

/// DeleteTopics 1 of more than 1 MiB, correlation id 7, without a client id.
fn delete_topics() -> Vec<u8> {
    const NAMES: u16 = 40;
    const LENGTH: u16 = 30_000;
    let name = [&LENGTH.to_be_bytes()[..], &vec![b'a'; usize::from(LENGTH)]].concat();
    let names = name.repeat(usize::from(NAMES));
    let head = b"\0\x14\0\x01\0\0\0\x07\xff\xff";
    let count = u32::from(NAMES).to_be_bytes();
    let body = [&head[..], &count, &names, &[0; 4]].concat();
    let size = u32::try_from(body.len()).expect("small").to_be_bytes();
    [&size[..], &body].concat()
}
