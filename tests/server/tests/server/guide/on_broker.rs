//! Runs the modules of `docs/broker-recipes.md` that add to a `Broker`.

use std::future::pending;
use std::io;

use kafka_broker::{Broker, Caller, Config, MemoryStore, Record};
use kafka_wire::ErrorCode;
use kafka_wire::messages::*;
use kafka_wire::records::{RecordBatchBuilder, RecordHeader};
use kafka_wire::sasl::{Credentials, Login, PasswordMechanism};
use kafka_wire::server::Server;
use kafka_wire::tokio::Client;
use tokio::io::{AsyncRead, AsyncWrite, DuplexStream};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;

use super::private_api::{self, LengthRequest};
use super::{admin, audit, bearer, formats, listeners, sasl};
use crate::support::stream;

/// A broker with two records in the topic `a`, its listener, and a connection that waits there.
async fn start() -> (Broker, TcpListener, TcpStream) {
    start_with(Config::new("localhost:9092")).await
}

async fn start_with(config: Config) -> (Broker, TcpListener, TcpStream) {
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    let broker = Broker::open(MemoryStore::new(), config).await.unwrap();
    broker.create_topic("a", 1, &[]).await.unwrap();
    broker.append("a", 0, &[Record::new(None, None), Record::new(None, None)]).await.unwrap();
    (broker, listener, TcpStream::connect(address).await.unwrap())
}

async fn assert_sees_topic(client: &mut Client<impl AsyncRead + AsyncWrite + Unpin>) {
    let all_topics = MetadataRequest { topics: None, ..Default::default() };
    let topics = client.send_at(&all_topics, 9).await.unwrap().topics;
    assert!(topics.iter().any(|topic| topic.name.as_deref() == Some("a")));
}

#[tokio::test]
async fn private_api_is_served_alongside_kafka_apis() {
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
async fn private_api_denies_unauthorized_users_even_for_a_missing_topic() {
    let config = Config::new("localhost:9092").set("authorizer.class.name", "acls");
    let (broker, listener, stream) = start_with(config).await;
    tokio::spawn(private_api::serve(broker, listener, pending()));

    let mut client = Client::new(stream, None);
    for topic in ["a", "missing"] {
        let request = LengthRequest { topic: topic.into(), partition: 0 };
        let response = client.send_at(&request, 0).await.unwrap();
        assert_eq!(
            (response.error_code, response.offsets),
            (ErrorCode::TOPIC_AUTHORIZATION_FAILED, 0)
        );
    }
}

#[tokio::test]
async fn admin_recipe_adds_partitions_and_reports_a_rejection() {
    let config = Config::new("localhost:9092").set("authorizer.class.name", "acls");
    let (broker, ..) = start_with(config).await;
    admin::grow(&broker, Caller::Host, "a", 6).await.unwrap();
    assert_eq!(broker.topic("a").await.unwrap().partitions, 6);

    let error = admin::grow(&broker, Caller::Host, "a", 2).await.unwrap_err();
    assert!(error.to_string().contains("INVALID_PARTITIONS"), "{error}");
}

#[tokio::test]
async fn stored_user_authenticates_with_scram() {
    let (broker, listener, stream) = start().await;
    let unauthenticated = TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();
    tokio::spawn(sasl::serve(broker, listener, pending(), "secret"));
    assert!(
        Client::new(unauthenticated, None).send_at(&MetadataRequest::default(), 9).await.is_err()
    );

    let mut client = Client::new(stream, None);
    let login = Login::new(PasswordMechanism::SCRAM_SHA_256, "admin", "secret");
    client.authenticate(login).await.unwrap();
    assert_sees_topic(&mut client).await;
}

#[tokio::test]
async fn sasl_recipe_restores_neither_an_old_password_nor_a_deleted_admin() {
    for stored_user in ["admin", "operator"] {
        let store = MemoryStore::new();
        let config = Config::new("localhost:9092").with_lease(std::time::Duration::ZERO);
        let earlier = Broker::open(store.clone(), config.clone()).await.unwrap();
        earlier.set_user(stored_user, "changed").await.unwrap();

        let broker = Broker::open(store, config).await.unwrap();
        let (_, listener, stream) = start().await;
        let second = TcpStream::connect(listener.local_addr().unwrap()).await.unwrap();
        tokio::spawn(sasl::serve(broker, listener, pending(), "secret"));

        let login = |user, password| Login::new(PasswordMechanism::SCRAM_SHA_256, user, password);
        assert!(Client::new(stream, None).authenticate(login("admin", "secret")).await.is_err());
        Client::new(second, None).authenticate(login(stored_user, "changed")).await.unwrap();
    }
}

/// A client of `server` that needs no socket.
fn client_of(server: Server) -> Client<DuplexStream> {
    Client::new(stream(&server).0, None)
}

#[derive(Clone)]
struct Remote;

impl formats::Registry for Remote {
    async fn knows(&self, schema: &[u8]) -> io::Result<bool> {
        if schema == b"down" {
            Err(io::Error::other("no registry"))
        } else {
            Ok(schema == b"known")
        }
    }
}

impl bearer::Provider for Remote {
    async fn user_of(&self, token: &str) -> Option<(String, u64)> {
        tokio::task::yield_now().await;
        Some((token.strip_prefix("for-")?.into(), 60_000))
    }
}

#[tokio::test]
async fn custom_topic_config_selects_the_record_validation() {
    let config = formats::configure(Config::new("localhost:9092"), Remote);
    let broker = Broker::open(MemoryStore::new(), config).await.unwrap();
    broker.create_topic("xml", 1, &[("acme.format", "xml")]).await.unwrap_err();
    for format in ["any", "text", "registered"] {
        broker.create_topic(format, 1, &[("acme.format", format)]).await.unwrap();
    }

    let mut client = client_of(broker.server());
    for (topic, value, code) in [
        ("any", &b"\xff"[..], ErrorCode::NONE),
        ("text", b"\xff", ErrorCode::INVALID_RECORD),
        ("text", b"a", ErrorCode::NONE),
        ("registered", b"known", ErrorCode::NONE),
        ("registered", b"other", ErrorCode::INVALID_RECORD),
        ("registered", b"down", ErrorCode::NOT_ENOUGH_REPLICAS),
    ] {
        let mut builder = RecordBatchBuilder::default();
        builder
            .append(0, None, Some(value), &[RecordHeader::new("schema", Some(value))][..])
            .unwrap();
        let records = Some(builder.build().unwrap().into());
        let partition_data = vec![produce::PartitionProduceData { records, ..Default::default() }];
        let topic =
            produce::TopicProduceData { name: topic.into(), partition_data, ..Default::default() };
        let request = ProduceRequest { acks: -1, topic_data: vec![topic], ..Default::default() };

        let response =
            &client.send_at(&request, 12).await.unwrap().responses[0].partition_responses[0];
        let named = usize::from(code == ErrorCode::INVALID_RECORD);
        assert_eq!((response.error_code, response.record_errors.len()), (code, named));
    }
}

#[tokio::test]
async fn only_a_valid_bearer_token_authenticates() {
    let (broker, ..) = start().await;
    let server = broker.server().with_sasl_mechanism("OAUTHBEARER", bearer::Bearer(Remote));
    for (token, is_valid) in [("for-alice", true), ("forged", false)] {
        let mut client = client_of(server.clone());
        client.send_at(&SaslHandshakeRequest { mechanism: "OAUTHBEARER".into() }, 1).await.unwrap();
        let auth_bytes = bytes::Bytes::from(format!("n,,\x01auth=Bearer {token}\x01\x01")).into();
        let login = SaslAuthenticateRequest { auth_bytes, ..Default::default() };
        let lifetime = client.send_at(&login, 2).await.unwrap().session_lifetime_ms;
        assert_eq!(lifetime == 60_000, is_valid);
        assert_eq!(client.send_at(&MetadataRequest::default(), 9).await.is_ok(), is_valid);
    }
}

#[tokio::test]
async fn audit_recipe_records_new_topics_and_blocks_deletion() {
    let (broker, ..) = start().await;
    broker.create_topic("audit", 1, &[]).await.unwrap();
    let mut client = client_of(audit::server(&broker));

    let topics = ["a", "b"].map(|name| create_topics::CreatableTopic {
        name: name.into(),
        num_partitions: 1,
        replication_factor: 1,
        ..Default::default()
    });
    client
        .send_at(&CreateTopicsRequest { topics: topics.into(), ..Default::default() }, 7)
        .await
        .unwrap();
    let audited = broker.read("audit", 0, 0, 1000).await.unwrap();
    assert_eq!(Vec::from_iter(audited.into_iter().filter_map(|it| it.value)), ["b"]);

    let delete = DeleteTopicsRequest { topic_names: vec!["b".into()], ..Default::default() };
    let error_code = client.send_at(&delete, 5).await.unwrap().responses[0].error_code;
    assert_eq!(error_code, ErrorCode::TOPIC_DELETION_DISABLED);
    let all_topics = MetadataRequest { topics: None, ..Default::default() };
    let listed =
        client.send_at(&all_topics, 9).await.unwrap().topics.into_iter().filter_map(|it| it.name);
    assert_eq!(Vec::from_iter(listed), ["a", "b"]);

    // The recipe warns that it misses auto-created topics.
    let topic = metadata::MetadataRequestTopic { name: Some("c".into()), ..Default::default() };
    let auto_create = MetadataRequest { topics: Some(vec![topic]), ..Default::default() };
    client.send_at(&auto_create, 9).await.unwrap();
    broker.topic("c").await.unwrap();
    assert_eq!(broker.offsets("audit", 0).await.unwrap().end, 1);
}

#[tokio::test]
async fn each_listener_advertises_its_address() {
    let bind = async || TcpListener::bind("127.0.0.1:0").await.unwrap();
    let (sockets, (stop, stopped)) = ([bind().await, bind().await], watch::channel(()));
    let addresses = sockets.each_ref().map(|it| it.local_addr().unwrap());
    let clients = async move {
        for (address, host) in addresses.into_iter().zip(["localhost", "kafka"]) {
            let mut client = Client::new(TcpStream::connect(address).await.unwrap(), None);
            let nodes = client.send_at(&MetadataRequest::default(), 9).await.unwrap().brokers;
            assert_eq!(nodes[0].host, host);
        }
        drop(stop);
    };
    tokio::join!(listeners::serve(MemoryStore::new(), sockets, stopped), clients).0.unwrap();
}

#[cfg(feature = "tls")]
#[allow(deprecated, reason = "ring builds much faster than the default provider")]
#[tokio::test]
async fn mtls_client_certificate_determines_the_principal() {
    use std::sync::Arc;

    use tokio_rustls::TlsConnector;
    use tokio_rustls::rustls::crypto::ring::default_provider;
    use tokio_rustls::rustls::pki_types::PrivateKeyDer;
    use tokio_rustls::rustls::{ClientConfig, RootCertStore};

    let made = [vec!["localhost".into()], vec!["alice".into()], vec!["bob".into()], vec![]]
        .map(|dns_names| rcgen::generate_simple_self_signed(dns_names).unwrap());
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(made.iter().map(|it| it.cert.der().clone()));
    let (roots, provider) = (Arc::new(roots), Arc::new(default_provider()));
    let [server_identity, alice, bob, without_dns_name] = &made;
    let pem = server_identity.cert.pem() + &server_identity.signing_key.serialize_pem();

    // Only alice may see topics. `None` stands for a connection that is closed.
    for (is_mutual, identity, expected) in [
        (false, None, Some(0)),
        (true, Some(alice), Some(1)),
        (true, Some(bob), Some(0)),
        (true, Some(without_dns_name), None),
        (true, None, None),
    ] {
        let config = ClientConfig::builder_with_provider(provider.clone());
        let config = config.with_safe_default_protocol_versions().unwrap();
        let config = config.with_root_certificates(roots.clone());
        let config = match identity {
            None => config.with_no_client_auth(),
            Some(made) => {
                let key = PrivateKeyDer::Pkcs8(made.signing_key.serialize_der().into());
                config.with_client_auth_cert(vec![made.cert.der().clone()], key).unwrap()
            }
        };

        let acls = Config::new("localhost:9092").set("authorizer.class.name", "on");
        let (broker, listener, stream) = start_with(acls.set("super.users", "User:alice")).await;
        let client = async {
            let stream = TlsConnector::from(Arc::new(config))
                .connect("localhost".try_into().unwrap(), stream);
            let all_topics = MetadataRequest { topics: None, ..Default::default() };
            let response = Client::new(stream.await.unwrap(), None).send_at(&all_topics, 9).await;
            assert_eq!(response.ok().map(|it| it.topics.len()), expected);
        };
        let client_cas = is_mutual.then(|| roots.clone());
        super::tls::serve(broker, listener, client, pem.as_bytes(), provider.clone(), client_cas)
            .await
            .unwrap();
    }
}

#[tokio::test(start_paused = true)]
async fn each_store_keeps_its_own_decoy_secret() {
    let secret = async |store| {
        let broker = Broker::open(store, Config::new("localhost:9092")).await.unwrap();
        broker.decoy_secret().into_exposed()
    };
    let store = MemoryStore::new();
    let first = secret(store.clone()).await;
    assert_eq!(first.len(), 16);
    assert_eq!(secret(store).await, first);
    assert_ne!(secret(MemoryStore::new()).await, first);
}
