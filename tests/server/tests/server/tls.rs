//! Tests the server over tokio-rustls, with the code of `docs/servers.md`.
#![allow(deprecated, reason = "ring builds much faster than the default provider")]

use std::future::pending;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use kafka_wire::server::Server;
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::client::TlsStream;
use tokio_rustls::rustls::crypto::ring::default_provider;
use tokio_rustls::rustls::pki_types::PrivateKeyDer;
use tokio_rustls::rustls::{ClientConfig, RootCertStore, ServerConfig};
use tokio_rustls::{TlsAcceptor, TlsConnector};

use crate::support::{Raw, padded, server, server_with, work};

async fn serve_tls(server: Server, listener: TcpListener, config: ServerConfig) {
    let acceptor = TlsAcceptor::from(Arc::new(config));
    server.serve_with(listener, pending(), |stream| acceptor.accept(stream)).await;
}

/// Serves with a new certificate, and returns a connector that trusts it.
async fn listen(server: Server) -> (SocketAddr, TlsConnector) {
    let made = rcgen::generate_simple_self_signed(["localhost".to_owned()]).unwrap();
    let key = PrivateKeyDer::Pkcs8(made.signing_key.serialize_der().into());
    let config = ServerConfig::builder_with_provider(default_provider().into());
    let config = config.with_safe_default_protocol_versions().unwrap().with_no_client_auth();
    let config = config.with_single_cert(vec![made.cert.der().clone()], key).unwrap();
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    tokio::spawn(serve_tls(server, listener, config));
    let mut roots = RootCertStore::empty();
    roots.add(made.cert.der().clone()).unwrap();
    let config = ClientConfig::builder_with_provider(default_provider().into());
    let config = config.with_safe_default_protocol_versions().unwrap();
    let config = config.with_root_certificates(roots).with_no_client_auth();
    (address, Arc::new(config).into())
}

async fn connect(
    address: SocketAddr,
    connector: &TlsConnector,
) -> io::Result<Raw<TlsStream<TcpStream>>> {
    let stream = TcpStream::connect(address).await?;
    Ok(Raw::new(connector.connect("localhost".try_into().unwrap(), stream).await?))
}

#[tokio::test]
async fn large_pipelined_and_half_closed_requests_pass_through_tls() {
    let (address, connector) = listen(server().0).await;
    assert!(Raw::new(TcpStream::connect(address).await.unwrap()).call(work("", 0)).await.is_none());
    let mut client = connect(address, &connector).await.unwrap();
    assert!(client.call(padded(5 << 20)).await.unwrap().padding == padded(5 << 20).padding);
    client.send(&[work("later", 20), work("later", 0), work("poll", 0)]).await;
    assert_eq!(client.finish().await.ids().await, [0, 1, 2]);
}

#[tokio::test]
async fn backlog_of_mixed_sizes_passes_through_tls() {
    let (address, connector) = listen(server().0).await;
    let mut client = connect(address, &connector).await.unwrap();
    // Each handler waits, so the server reads ahead. The response does not echo `how`.
    let sizes = [0, 200, 9000, 30, 32_000].repeat(6);
    let requests: Vec<_> = sizes.iter().map(|size| work(&"x".repeat(*size), 1)).collect();
    client.send(&requests).await;
    assert_eq!(client.finish().await.ids().await, Vec::from_iter(0..30));
}

#[tokio::test]
async fn stalled_handshake_times_out() {
    let (address, _) =
        listen(server_with(|it| it.authentication_timeout = Duration::from_millis(1)).0).await;
    assert!(Raw::new(TcpStream::connect(address).await.unwrap()).frame().await.is_none());
}
