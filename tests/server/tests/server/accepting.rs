//! Tests listeners on loopback: the number of connections, and shutdown.

use std::net::{IpAddr, SocketAddr};
use std::time::Duration;

use kafka_wire::server::{Peer, Server, network_of};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpSocket, TcpStream};
use tokio::sync::oneshot;
use tokio::task::{JoinHandle, yield_now};

use crate::support::{Raw, WorkRequest, Worker, frame, padded, server, server_with, work};

/// Serves until the sender is dropped.
async fn listen(server: &Server) -> (SocketAddr, oneshot::Sender<()>, JoinHandle<()>) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let (address, server) = (listener.local_addr().unwrap(), server.clone());
    let (stop, stopped) = oneshot::channel();
    let task =
        tokio::spawn(async move { server.serve(listener, async { _ = stopped.await }).await });
    (address, stop, task)
}

async fn connect(address: SocketAddr) -> Raw<TcpStream> {
    Raw::new(TcpStream::connect(address).await.unwrap())
}

async fn until_started(worker: &Worker, count: usize) {
    while worker.started() < count {
        yield_now().await;
    }
}

#[tokio::test]
async fn connection_limits_are_shared_across_listeners() {
    for (total, per_ip) in [(2, 100), (100, 2)] {
        let (server, _) =
            server_with(|it| (it.max_connections, it.max_connections_per_ip) = (total, per_ip));
        let (one, other) = (listen(&server).await, listen(&server).await);
        let (mut first, mut second) = (connect(one.0).await, connect(other.0).await);
        assert!(
            first.call(work("", 0)).await.is_some() && second.call(work("", 0)).await.is_some()
        );
        assert!(connect(one.0).await.call(work("", 0)).await.is_none());
        assert!(second.finish().await.ids().await.is_empty());
        assert!(connect(one.0).await.call(work("", 0)).await.is_some());
    }
}

#[tokio::test]
async fn serve_with_peer_sets_address_and_principal_and_ends_long_polls_on_shutdown() {
    let (server, worker) = server_with(|it| it.shutdown_grace = Duration::MAX);
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let mut client = connect(listener.local_addr().unwrap()).await;
    let wrap = |mut stream: TcpStream, _| async move {
        let name = char::from(stream.read_u8().await?).to_string();
        Ok((stream, Peer::new(([192, 0, 2, 7], 1).into()).with_principal(name)))
    };

    let exchange = async move {
        client.write(b"a").await;
        client.call(work("poll", 0)).await.unwrap().context
    };
    let ((), context) =
        tokio::join!(server.serve_with_peer(listener, until_started(&worker, 1), wrap), exchange);
    assert!(context.ends_with("192.0.2.7:1  Some(\"a\")"), "{context}");
}

#[test]
fn network_of_masks_ipv6_to_64_bits_and_keeps_ipv4_addresses() {
    let network = |text: &str| network_of(text.parse::<IpAddr>().unwrap()).to_string();
    assert_eq!(network("2001:db8:0:1::7"), "2001:db8:0:1::");
    assert_eq!(network("::ffff:192.0.2.1"), "192.0.2.1");
    assert_eq!(network("192.0.2.1"), "192.0.2.1");
}

#[tokio::test]
async fn shutdown_completes_in_flight_requests_and_starts_no_new_ones() {
    let (server, worker) = server_with(|it| it.shutdown_grace = Duration::MAX);
    let (address, stop, task) = listen(&server).await;
    let (mut idle, mut busy) = (connect(address).await, connect(address).await);
    busy.send(&[work("later", 20), work("poll", 20), work("", 0)]).await;
    until_started(&worker, 2).await;
    drop(stop);
    assert_eq!(busy.ids().await, [0, 1]);
    assert!(idle.ids().await.is_empty());
    drop(busy);
    task.await.unwrap();
    assert_eq!(worker.started(), 2);
}

#[tokio::test]
async fn grace_period_expiry_or_dropping_serve_aborts_requests() {
    for is_dropped in [false, true] {
        let (server, worker) = server_with(|it| it.shutdown_grace = Duration::from_millis(1));
        let (address, stop, task) = listen(&server).await;
        let mut client = connect(address).await;
        client.send(&[work("", u16::MAX)]).await;
        until_started(&worker, 1).await;
        if is_dropped {
            task.abort()
        } else {
            drop(stop)
        }
        assert!(client.ids().await.is_empty());
        assert_eq!(task.await.is_err(), is_dropped);
    }
}

#[tokio::test]
async fn listener_survives_a_handler_panic() {
    let (address, _stop, _) = listen(&server().0).await;
    assert!(connect(address).await.call(work("panic", 0)).await.is_none());
    assert!(connect(address).await.call(work("", 0)).await.is_some());
}

#[tokio::test]
async fn response_is_delivered_when_closing_with_unread_input() {
    for is_shutdown in [false, true] {
        let (server, worker) = server_with(|it| it.shutdown_grace = Duration::MAX);
        let (address, stop, _) = listen(&server).await;
        // A small window keeps most of the answer in the server's socket.
        let socket = TcpSocket::new_v4().unwrap();
        socket.set_recv_buffer_size(4096).unwrap();
        let mut client = socket.connect(address).await.unwrap();

        let how = if is_shutdown { "poll" } else { "" };
        let request = frame(0, &WorkRequest { how: how.into(), ..padded(100_000) }, 1);
        // Malformed, and more than the server reads ahead.
        client.write_all(&[request, vec![0; 80_000]].concat()).await.unwrap();
        until_started(&worker, 1).await;
        let _stop = (!is_shutdown).then_some(stop);

        let mut response = Vec::new();
        client.read_to_end(&mut response).await.unwrap();
        assert!(response.len() > 100_000);
    }
}
