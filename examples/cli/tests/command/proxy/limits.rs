//! Tests the proxy's limits, signal handling and non-blocking log.

use std::io;

use kafka_wire::messages::{HeartbeatRequest, HeartbeatResponse};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

use crate::proxy::brokers::Brokers;
use crate::proxy::enforcement::{connect, request, response};

#[tokio::test(flavor = "multi_thread")]
async fn idle_timeout_closes_both_sockets_when_the_broker_stalls() -> io::Result<()> {
    let (proxy, mut client, mut broker) = connect(&["--idle-timeout=1"]).await?;
    client.send(&request(&HeartbeatRequest::default(), 0)).await;
    assert_eq!(client.next().await, None);
    while broker.next().await.is_some() {}
    assert!(proxy.stop().2.contains("connections_max_idle"));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn enforces_max_connections_and_queued_max_request_bytes() -> io::Result<()> {
    let (proxy, _client, _broker) = connect(&["--max-connections=1"]).await?;
    assert_eq!(TcpStream::connect(&proxy.address).await?.read(&mut [0]).await?, 0);

    let brokers = Brokers::start().await?;
    let proxy = brokers.proxy(&["--queued-max-request-bytes=100000"]);
    let mut client = TcpStream::connect(&proxy.address).await?;
    // Either call fails if the proxy has closed the connection by then.
    _ = client.write_all(&[&[1, 0, 0, 0][..], &[0; 200_000]].concat()).await;
    _ = client.read(&mut [0]).await;
    assert!(proxy.stop().2.contains("queued_max_request_bytes"));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn in_flight_requests_complete_after_sigterm() -> io::Result<()> {
    let (proxy, mut client, mut broker) = connect(&[]).await?;
    client.send(&request(&HeartbeatRequest::default(), 0)).await;
    broker.next().await.expect("a request");
    proxy.signal("-TERM");
    assert_eq!(broker.next().await, None);
    broker.send(&response(&HeartbeatResponse::default(), 0)).await;
    client.next().await.expect("a response");
    assert_eq!(proxy.end().0, Some(0));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn unread_log_drops_lines_instead_of_blocking_requests() -> io::Result<()> {
    let brokers = Brokers::start().await?;
    let proxy = brokers.proxy(&["--log=json"]);
    let mut client = proxy.client().await;
    let heartbeat = HeartbeatRequest { group_id: "g".repeat(30_000).into(), ..Default::default() };
    // Far more than a pipe and the log's backlog hold.
    for _ in 0..60 {
        client.send(&heartbeat).await.expect("a response");
    }
    assert!(proxy.stop().2.contains("log lines dropped"));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn delivers_pending_response_before_closing_on_a_negative_frame_size() -> io::Result<()> {
    let (proxy, mut client, mut broker) = connect(&[]).await?;
    // A negative size, and more than the proxy reads at once.
    client.send(&[request(&HeartbeatRequest::default(), 0), vec![0xff; 80_000]].concat()).await;
    broker.next().await.expect("a request");
    assert_eq!(broker.next().await, None);

    let mut reply = response(&HeartbeatResponse::default(), 0);
    reply.resize(4 + (1 << 20), 0);
    reply.splice(..4, i32::to_be_bytes(1 << 20));
    broker.send(&reply).await;
    assert!(client.next().await.is_some_and(|frame| frame == reply));
    assert_eq!(client.next().await, None);

    drop(client);
    assert!(!proxy.stop().2.is_empty());
    Ok(())
}
