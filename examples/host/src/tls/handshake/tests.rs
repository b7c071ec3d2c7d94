//! Tests the handshake runtime. A single-threaded test gets one handshake thread and one permit.

#![allow(clippy::unwrap_used, reason = "a panic fails the test")]

use std::io::{self, ErrorKind, Read};
use std::pin::pin;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, mpsc};
use std::thread;
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::join_all;
use tokio::io::{AsyncReadExt, AsyncWriteExt, Interest};
use tokio::net::{TcpListener, TcpStream};
use tokio::runtime::{Builder, Runtime};
use tokio::task::coop::consume_budget;
use tokio::task::yield_now;
use tokio_rustls::rustls::pki_types::{PrivatePkcs8KeyDer, ServerName};
use tokio_rustls::rustls::server::{ClientHello, ResolvesServerCert};
use tokio_rustls::rustls::sign::{CertifiedKey, SingleCertAndKey};
use tokio_rustls::rustls::version::{TLS12, TLS13};
use tokio_rustls::rustls::{
    ClientConfig, ClientConnection, RootCertStore, ServerConfig, SupportedProtocolVersion,
};
use tokio_rustls::{TlsAcceptor, TlsConnector};

use super::{Handshakes, handshake};
use crate::tls::provider;

/// The first byte of a TLS handshake record.
const HANDSHAKE: u8 = 22;

#[tokio::test]
async fn queued_handshakes_advance_while_the_brokers_runtime_is_blocked() {
    let server = Server::new();
    let pause = server.pause();
    let mut queued = Vec::new();
    for _ in 0..10 {
        let (client, stream) = connection(&server.client_hello()).await;
        queued.push((client, server.enqueue(stream)));
    }

    // From here on, the test blocks its runtime's only thread.
    drop(pause);
    for (client, _handshake) in queued {
        let mut client = client.into_std().unwrap();
        client.set_nonblocking(false).unwrap();
        client.set_read_timeout(Some(Duration::from_secs(120))).unwrap();
        let mut first = [0];
        client.read_exact(&mut first).unwrap();
        assert_eq!(first, [HANDSHAKE]);
    }
}

#[tokio::test]
async fn starts_with_a_permit_and_signs_on_a_handshake_thread() {
    // TLS 1.3 has a second ClientHello, which follows the server's HelloRetryRequest.
    for (version, hellos) in [(&TLS12, 1), (&TLS13, 2)] {
        let server = Server::new();
        server.handshake(version).await;
        assert_eq!(server.hellos.load(Ordering::Relaxed), hellos);
        assert_eq!(server.hellos_with_permit.load(Ordering::Relaxed), 1);
        assert_eq!(server.handshakes.admission.available_permits(), 1);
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
            assert_eq!(client.read_u8().await.unwrap(), HANDSHAKE);
        };
        tokio::select! {
            biased;
            result = server.handshakes.accept(server.acceptor(), stream) => panic!("{result:?}"),
            () = others => {}
        }
    }
}

#[tokio::test]
async fn skips_a_queued_client_that_has_disconnected() {
    let server = Server::new();
    let stream = closed_connection(&server.client_hello()).await;
    let admission = &server.handshakes.admission;
    let permit = admission.acquire().await.unwrap();
    let mut queued = pin!(handshake(Arc::clone(admission), server.acceptor(), stream));
    assert!(queued.as_mut().now_or_never().is_none());

    drop(permit);
    assert_eq!(queued.await.unwrap_err().kind(), ErrorKind::UnexpectedEof);
    assert_eq!(server.hellos.load(Ordering::Relaxed), 0);
}

#[tokio::test]
async fn a_burst_of_disconnected_clients_costs_at_most_one_signature() {
    let server = Server::new();
    let pause = server.pause();
    let mut queued = Vec::new();
    for _ in 0..10 {
        queued.push(server.enqueue(closed_connection(&server.client_hello()).await));
    }

    drop(pause);
    assert!(join_all(queued).await.iter().all(Result::is_err));
    // The first client finds no queue.
    assert!(server.hellos.load(Ordering::Relaxed) <= 1);
}

#[tokio::test]
async fn a_handshake_in_progress_does_not_queue_again() {
    let server = Server::new();
    let (client, stream) = connection(b"").await;
    let accepted = server.enqueue(stream);
    client.writable().await.unwrap();
    let mut client = TlsConnector::from(server.client_config(&TLS13)).connect(localhost(), client);
    let pause = server.pause();
    assert!((&mut client).now_or_never().is_none());
    drop(pause);
    client.get_ref().unwrap().peek(&mut [0]).await.unwrap();

    // The HelloRetryRequest has arrived. Taking the only permit stops the queue.
    let _permit = server.handshakes.admission.acquire().await.unwrap();
    tokio::try_join!(client, accepted).unwrap();
}

#[tokio::test]
async fn dropping_a_handshake_closes_its_connection_without_signing() {
    let server = Server::new();
    for sent in [Vec::new(), server.client_hello()] {
        let (mut client, stream) = connection(&sent).await;
        let pause = server.pause();
        drop(server.enqueue(stream));
        drop(pause);
        assert!(client.read_u8().await.is_err());
    }
    assert_eq!(server.hellos.load(Ordering::Relaxed), 0);
}

#[test]
fn each_broker_has_one_thread_per_worker_until_it_is_dropped() {
    for workers in [1, 3] {
        let runtime = Builder::new_multi_thread().worker_threads(workers).enable_io().build();
        runtime.unwrap().block_on(async {
            let (first, second) = (Server::new(), Server::new());
            assert_eq!(first.runtime().metrics().num_workers(), workers);
            let task = first.runtime().spawn(std::future::pending::<()>());
            drop(first);
            assert!(task.await.unwrap_err().is_cancelled());
            second.handshake(&TLS13).await;
        });
    }
}

#[tokio::test]
#[cfg(all(target_os = "linux", target_pointer_width = "64"))]
async fn returns_an_error_if_threads_cannot_start() {
    let mut builder = Builder::new_multi_thread();
    builder.thread_stack_size(1 << 60);
    assert!(super::build(builder).is_err());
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
        let found =
            server.handshakes.accept(acceptor, closed_connection(sent).await).await.unwrap_err();
        assert_eq!((found.kind(), found.to_string()), (expected.kind(), expected.to_string()));
    }
}

#[derive(Debug)]
struct Server {
    handshakes: Handshakes,
    key: Arc<CertifiedKey>,
    hellos: AtomicUsize,
    hellos_with_permit: AtomicUsize,
}

impl ResolvesServerCert for Server {
    /// rustls calls this for each ClientHello, in the same poll in which it signs.
    fn resolve(&self, _: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        assert_eq!(thread::current().name(), Some("tls-handshake"));
        // Without a cooperative budget, a client that keeps sending would keep the thread.
        assert!((0..1000).any(|_| consume_budget().now_or_never().is_none()));
        self.hellos.fetch_add(1, Ordering::Relaxed);
        if self.handshakes.admission.available_permits() == 0 {
            self.hellos_with_permit.fetch_add(1, Ordering::Relaxed);
        }
        Some(Arc::clone(&self.key))
    }
}

impl Server {
    fn new() -> Arc<Self> {
        let pair = rcgen::generate_simple_self_signed(["localhost".into()]).unwrap();
        let key = PrivatePkcs8KeyDer::from(pair.signing_key.serialize_der());
        let key = CertifiedKey::from_der(vec![pair.cert.into()], key.into(), &provider());
        Arc::new(Self {
            handshakes: Handshakes::start().unwrap(),
            key: Arc::new(key.unwrap()),
            hellos: AtomicUsize::new(0),
            hellos_with_permit: AtomicUsize::new(0),
        })
    }

    fn runtime(&self) -> &Runtime {
        self.handshakes.runtime.as_ref().unwrap()
    }

    /// Blocks the handshake thread until the result is dropped.
    fn pause(&self) -> mpsc::SyncSender<()> {
        let (pause, paused) = mpsc::sync_channel(0);
        self.runtime().spawn(async move { while paused.recv().is_ok() {} });
        pause.send(()).unwrap();
        pause
    }

    /// Hands a connection to the handshake thread.
    fn enqueue(self: &Arc<Self>, stream: TcpStream) -> impl Future<Output = io::Result<()>> {
        let mut accepted = Box::pin(self.handshakes.accept(self.acceptor(), stream));
        assert!(accepted.as_mut().now_or_never().is_none());
        async { accepted.await.map(drop) }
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
        tokio::try_join!(client, self.handshakes.accept(self.acceptor(), stream)).unwrap();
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
    stream.writable().await.unwrap();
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
