//! Tests the handshake limit with a single permit.

#![allow(clippy::unwrap_used, reason = "a panic fails the test")]

use std::io::ErrorKind;
use std::pin::pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread::{self, ThreadId};

use futures_util::FutureExt;
use tokio::io::{AsyncReadExt, AsyncWriteExt, Interest};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::yield_now;
use tokio_rustls::rustls::pki_types::{PrivatePkcs8KeyDer, ServerName};
use tokio_rustls::rustls::server::{ClientHello, ResolvesServerCert};
use tokio_rustls::rustls::sign::{CertifiedKey, SingleCertAndKey};
use tokio_rustls::rustls::version::{TLS12, TLS13};
use tokio_rustls::rustls::{
    ClientConfig, ClientConnection, RootCertStore, ServerConfig, SupportedProtocolVersion,
};
use tokio_rustls::{TlsAcceptor, TlsConnector};

use super::Handshakes;
use crate::tls::provider;

#[tokio::test]
async fn signs_with_a_permit_and_off_the_runtime() {
    // TLS 1.3 has a second ClientHello, which follows the server's HelloRetryRequest.
    for (version, hellos) in [(&TLS12, 1), (&TLS13, 2)] {
        let server = Server::new();
        server.handshake(version).await;
        assert_eq!(server.hellos.load(Ordering::Relaxed), hellos);
        assert_eq!(server.limit.permits.available_permits(), 1);
    }
}

#[tokio::test]
async fn slow_and_silent_clients_hold_no_permit() {
    let server = Server::new();
    let hello = server.client_hello();
    for length in [0, 1, hello.len()] {
        let (sent, rest) = hello.split_at(length);
        let (mut client, stream) = connection(sent).await;
        let others = async {
            server.handshake(&TLS13).await;
            client.write_all(rest).await.unwrap();
            assert_eq!(client.read_u8().await.unwrap(), 22, "expected a handshake record");
        };
        tokio::select! {
            biased;
            result = server.limit.accept(server.acceptor(), stream) => panic!("{result:?}"),
            () = others => {}
        }
    }
}

#[tokio::test]
async fn skips_a_queued_client_that_has_disconnected() {
    let server = Server::new();
    let stream = closed_connection(&server.client_hello()).await;
    let permit = server.limit.permit().await.unwrap();
    let mut queued = pin!(server.limit.accept(server.acceptor(), stream));
    assert!(queued.as_mut().now_or_never().is_none());

    drop(permit);
    assert_eq!(queued.await.unwrap_err().kind(), ErrorKind::UnexpectedEof);
    assert_eq!(server.hellos.load(Ordering::Relaxed), 0);
}

#[tokio::test]
async fn a_handshake_in_progress_waits_for_only_one_new_handshake() {
    let limit = Handshakes::new(1);
    let (_client, stream) = connection(&[22]).await;
    let permit = limit.permit().await.unwrap();
    let (mut first, mut second) = (pin!(limit.admit(&stream)), pin!(limit.admit(&stream)));
    let mut in_progress = pin!(limit.permit());
    assert!(first.as_mut().now_or_never().is_none());
    assert!(second.as_mut().now_or_never().is_none());
    assert!(in_progress.as_mut().now_or_never().is_none());

    drop(permit);
    drop(first.await.unwrap());
    assert!(second.now_or_never().is_none());
    assert!(in_progress.now_or_never().is_some());
}

#[tokio::test]
async fn fails_with_the_same_errors_as_rustls() {
    let server = Server::new();
    let alert = [21, 3, 3, 0, 2, 2, 48];
    let hello_and_alert = [server.client_hello(), alert.to_vec()].concat();
    for sent in [&b""[..], b"plaintext", &alert, &hello_and_alert] {
        let config = ServerConfig::builder_with_provider(provider());
        let config = config.with_safe_default_protocol_versions().unwrap().with_no_client_auth();
        let key = SingleCertAndKey::from(Arc::clone(&server.key));
        let acceptor = TlsAcceptor::from(Arc::new(config.with_cert_resolver(Arc::new(key))));

        let expected = acceptor.accept(closed_connection(sent).await).await.unwrap_err();
        let found = server.limit.accept(acceptor, closed_connection(sent).await).await.unwrap_err();
        assert_eq!((found.kind(), found.to_string()), (expected.kind(), expected.to_string()));
    }
}

#[derive(Debug)]
struct Server {
    limit: Handshakes,
    key: Arc<CertifiedKey>,
    runtime: ThreadId,
    hellos: AtomicUsize,
}

impl ResolvesServerCert for Server {
    /// rustls calls this for each ClientHello, in the same poll in which it signs.
    fn resolve(&self, _: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        assert_ne!(thread::current().id(), self.runtime);
        assert_eq!(self.limit.permits.available_permits(), 0);
        self.hellos.fetch_add(1, Ordering::Relaxed);
        Some(Arc::clone(&self.key))
    }
}

impl Server {
    fn new() -> Arc<Self> {
        let pair = rcgen::generate_simple_self_signed(["localhost".into()]).unwrap();
        let key = PrivatePkcs8KeyDer::from(pair.signing_key.serialize_der());
        let key = CertifiedKey::from_der(vec![pair.cert.into()], key.into(), &provider());
        Arc::new(Self {
            limit: Handshakes::new(1),
            key: Arc::new(key.unwrap()),
            runtime: thread::current().id(),
            hellos: AtomicUsize::new(0),
        })
    }

    /// Returns an acceptor without the client's preferred group, which forces a HelloRetryRequest.
    fn acceptor(self: &Arc<Self>) -> TlsAcceptor {
        let mut provider = provider();
        Arc::make_mut(&mut provider).kx_groups.remove(0);
        let config = ServerConfig::builder_with_provider(provider);
        let config = config.with_safe_default_protocol_versions().unwrap().with_no_client_auth();
        Arc::new(config.with_cert_resolver(self.clone())).into()
    }

    fn client_config(&self, version: &'static SupportedProtocolVersion) -> Arc<ClientConfig> {
        let mut roots = RootCertStore::empty();
        roots.add_parsable_certificates(self.key.cert.clone());
        let config = ClientConfig::builder_with_provider(provider());
        let config = config.with_protocol_versions(&[version]).unwrap();
        Arc::new(config.with_root_certificates(roots).with_no_client_auth())
    }

    fn client_hello(&self) -> Vec<u8> {
        let mut client = ClientConnection::new(self.client_config(&TLS12), localhost()).unwrap();
        let mut hello = Vec::new();
        client.write_tls(&mut hello).unwrap();
        hello
    }

    async fn handshake(self: &Arc<Self>, version: &'static SupportedProtocolVersion) {
        let (client, stream) = connection(b"").await;
        let client = TlsConnector::from(self.client_config(version)).connect(localhost(), client);
        tokio::try_join!(client, self.limit.accept(self.acceptor(), stream)).unwrap();
    }
}

fn localhost() -> ServerName<'static> {
    "localhost".try_into().unwrap()
}

/// Returns the client's and the server's end of a connection, on which `sent` has arrived.
async fn connection(sent: &[u8]) -> (TcpStream, TcpStream) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let mut client = TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();
    let (stream, _) = listener.accept().await.unwrap();
    if !sent.is_empty() {
        client.write_all(sent).await.unwrap();
        stream.peek(&mut [0]).await.unwrap();
    }
    (client, stream)
}

/// Returns the server's end of a connection whose client has sent `sent` and disconnected.
async fn closed_connection(sent: &[u8]) -> TcpStream {
    let (_, stream) = connection(sent).await;
    while !stream.ready(Interest::READABLE).await.unwrap().is_read_closed() {
        yield_now().await;
    }
    stream
}
