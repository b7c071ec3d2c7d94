//! Runs the modules of `docs/brokers.md` that add to a `Broker`.

use std::future::pending;

use kafka_broker::{Broker, Config, MemoryStore, Record};
use kafka_wire::ErrorCode;
use kafka_wire::messages::MetadataRequest;
use kafka_wire::sasl::{Login, PasswordMechanism};
use kafka_wire::tokio::Client;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpStream};

use super::private_api::{self, LengthRequest};
use super::sasl;

/// A broker with two records in the topic `a`, its listener, and a connection that waits there.
async fn start() -> (Broker, TcpListener, TcpStream) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let broker = Broker::open(MemoryStore::new(), Config::new(address.to_string())).await.unwrap();
    broker.create_topic("a", 1, &[]).await.unwrap();
    broker.append("a", 0, &[Record::new(None, None), Record::new(None, None)]).await.unwrap();
    (broker, listener, TcpStream::connect(address).await.unwrap())
}

async fn assert_sees_topic(client: &mut Client<impl AsyncRead + AsyncWrite + Unpin>) {
    let all = MetadataRequest { topics: None, ..Default::default() };
    let topics = client.send_at(&all, 9).await.unwrap().topics;
    assert!(topics.iter().any(|topic| topic.name.as_deref() == Some("a")));
}

#[tokio::test]
async fn a_private_api_is_served_beside_kafkas() {
    let (broker, listener, stream) = start().await;
    tokio::spawn(private_api::serve(broker, listener, pending()));

    let mut client = Client::new(stream, None);
    assert_sees_topic(&mut client).await;
    for (partition, code, offsets) in
        [(0, ErrorCode::NONE, 2), (1, ErrorCode::UNKNOWN_TOPIC_OR_PARTITION, 0)]
    {
        let request = LengthRequest { topic: "a".into(), partition };
        let response = client.send_at(&request, 0).await.unwrap();
        assert_eq!((response.error_code, response.offsets), (code, offsets));
    }
}

#[tokio::test]
async fn a_stored_user_logs_in() {
    let (broker, listener, stream) = start().await;
    let stranger = TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();
    tokio::spawn(sasl::serve(broker, listener, pending(), "secret"));
    assert!(Client::new(stranger, None).send_at(&MetadataRequest::default(), 9).await.is_err());

    let mut client = Client::new(stream, None);
    let login = Login::new(PasswordMechanism::SCRAM_SHA_256, "admin", "secret");
    client.authenticate(login).await.unwrap();
    assert_sees_topic(&mut client).await;
}

#[cfg(feature = "tls")]
#[allow(deprecated, reason = "ring builds much faster than the default provider")]
#[tokio::test]
async fn a_client_connects_with_tls() {
    use tokio_rustls::TlsConnector;
    use tokio_rustls::rustls::crypto::ring::default_provider;
    use tokio_rustls::rustls::{ClientConfig, RootCertStore};

    let made = rcgen::generate_simple_self_signed(["localhost".to_owned()]).unwrap();
    let pem = made.cert.pem() + &made.signing_key.serialize_pem();
    let mut roots = RootCertStore::empty();
    roots.add(made.cert.der().clone()).unwrap();
    let config = ClientConfig::builder_with_provider(default_provider().into());
    let config = config.with_safe_default_protocol_versions().unwrap();
    let config = config.with_root_certificates(roots).with_no_client_auth();
    let connector = TlsConnector::from(std::sync::Arc::new(config));

    let (broker, listener, stream) = start().await;
    let client = async {
        let stream = connector.connect("localhost".try_into().unwrap(), stream).await.unwrap();
        assert_sees_topic(&mut Client::new(stream, None)).await;
    };
    super::tls::serve(broker, listener, client, pem.as_bytes(), default_provider()).await.unwrap();
}
