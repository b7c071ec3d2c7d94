//! End-to-end tests of the binary, on one listener with TLS and SASL.

#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "a panic fails the test")]

use std::fs;
use std::io::{BufRead, BufReader, Lines, Read, Write};
use std::path::Path;
use std::process::{Child, ChildStderr, Command, Stdio};
use std::sync::Arc;
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use kafka_wire::messages::delete_topics::DeleteTopicState;
use kafka_wire::messages::{ApiVersionsRequest, DeleteTopicsRequest};
use kafka_wire::sasl::{Login, PasswordMechanism};
use kafka_wire::tokio::Client;
use kafka_wire::{ErrorCode, KafkaMessage};
use rcgen::{CertificateParams, KeyPair, date_time_ymd};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use tokio_rustls::rustls::crypto::ring;
use tokio_rustls::rustls::{ClientConfig, RootCertStore};

const PROPERTIES: &str = r#"
listeners=SASL_SSL://127.0.0.1:0
ssl.keystore.location=broker.pem
sasl.enabled.mechanisms=PLAIN
listener.name.sasl_ssl.plain.sasl.jaas.config=\
    org.apache.kafka.common.security.plain.PlainLoginModule required user_ada="a" user_bob="b";
acme.operator=bob
"#;
const EXPIRY: &str = r#"kafka_broker_certificate_expiry_timestamp_seconds{listener="SASL_SSL"}"#;

#[derive(Debug, KafkaMessage)]
#[kafka(request, api_key = 30000, versions = "0", flexible = "0+", response = FreezeResponse)]
struct FreezeRequest {
    is_frozen: bool,
}

#[derive(Debug, KafkaMessage)]
#[kafka(response, api_key = 30000, versions = "0", flexible = "0+")]
struct FreezeResponse {
    error_code: ErrorCode,
}

struct Running {
    child: Child,
    log: Lines<BufReader<ChildStderr>>,
}

impl Running {
    fn start(command: &mut Command) -> Self {
        let mut child = command.stderr(Stdio::piped()).spawn().unwrap();
        let log = BufReader::new(child.stderr.take().unwrap()).lines();
        Self { child, log }
    }

    /// Skips the log up to `words`, and returns the next word.
    fn logged_after(&mut self, words: &str) -> String {
        let next = |line: String| Some(line.split_once(words)?.1.split(' ').next()?.to_owned());
        self.log.by_ref().map(Result::unwrap).find_map(next).expect(words)
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

fn program() -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_hosted_broker"));
    let is_setting = |name: &str| name.starts_with("KAFKA_") || name == "RUST_LOG";
    for (name, _) in std::env::vars_os().filter(|(name, _)| is_setting(&name.to_string_lossy())) {
        command.env_remove(name);
    }
    command
}

/// Writes a key with a certificate that expires when `year` begins, and returns a connector that trusts it.
fn certify(directory: &Path, year: i32) -> TlsConnector {
    let key = KeyPair::generate().unwrap();
    let mut params = CertificateParams::new(["localhost".to_owned()]).unwrap();
    params.not_after = date_time_ymd(year, 1, 1);
    let certificate = params.self_signed(&key).unwrap();

    let pem = |kind: &str, der: &[u8]| {
        format!("-----BEGIN {kind}-----\n{}\n-----END {kind}-----\n", STANDARD.encode(der))
    };
    let text = pem("CERTIFICATE", certificate.der()) + &pem("PRIVATE KEY", &key.serialize_der());
    fs::write(directory.join("broker.pem"), text).unwrap();

    let mut roots = RootCertStore::empty();
    roots.add(certificate.der().clone()).unwrap();
    #[allow(deprecated, reason = "ring builds much faster than the default provider")]
    let config = ClientConfig::builder_with_provider(ring::default_provider().into());
    let config = config.with_safe_default_protocol_versions().unwrap();
    Arc::new(config.with_root_certificates(roots).with_no_client_auth()).into()
}

async fn connect(address: &str, tls: &TlsConnector) -> Client<TlsStream<TcpStream>> {
    let stream = TcpStream::connect(address).await.unwrap();
    let stream = tls.connect("localhost".try_into().unwrap(), stream).await.unwrap();
    let mut client = Client::new(stream, None);
    client.negotiate(&ApiVersionsRequest::default()).await.unwrap();
    client
}

fn metrics(address: &str) -> String {
    let mut stream = std::net::TcpStream::connect(address).unwrap();
    stream.write_all(b"GET /metrics HTTP/1.0\r\n\r\n").unwrap();
    let mut response = String::new();
    stream.read_to_string(&mut response).unwrap();
    response
}

#[tokio::test]
async fn custom_freeze_api_over_tls_blocks_topic_deletion_and_exports_a_metric() {
    let directory = tempfile::tempdir().unwrap();
    let tls = certify(directory.path(), 2100);
    fs::write(directory.path().join("server.properties"), PROPERTIES).unwrap();
    let flags = ["server.properties", "--from-env", "--topic=orders", "--http=127.0.0.1:0"];
    let mut running = Running::start(
        program().current_dir(&directory).args(flags).env("KAFKA_ACME_OPERATOR", "ada"),
    );
    let http = running.logged_after("metrics at http://");
    let address = running.logged_after("listens on ");

    let mut ada = connect(&address, &tls).await;
    ada.authenticate(Login::new(PasswordMechanism::Plain, "ada", "a")).await.unwrap();
    let mut bob = connect(&address, &tls).await;
    bob.authenticate(Login::new(PasswordMechanism::Plain, "bob", "b")).await.unwrap();
    let freeze = FreezeRequest { is_frozen: true };
    let orders = DeleteTopicState { name: Some("orders".into()), ..Default::default() };
    let delete = DeleteTopicsRequest { topics: vec![orders], ..Default::default() };

    let rejected = bob.send(&freeze).await.unwrap();
    assert_eq!(rejected.error_code, ErrorCode::CLUSTER_AUTHORIZATION_FAILED);
    assert_eq!(ada.send(&freeze).await.unwrap().error_code, ErrorCode::NONE);
    let deleted = bob.send(&delete).await.unwrap();
    assert_eq!(deleted.responses[0].error_code, ErrorCode::POLICY_VIOLATION);
    ada.send(&FreezeRequest { is_frozen: false }).await.unwrap();
    assert_eq!(bob.send(&delete).await.unwrap().responses[0].error_code, ErrorCode::NONE);

    let text = metrics(&http);
    for line in [
        "acme_refusals_total 1",
        "kafka_broker_connections 2",
        r#"kafka_broker_request_duration_seconds_count{api="DeleteTopics"} 2"#,
        &format!("{EXPIRY} 4102444800"),
    ] {
        assert!(text.lines().any(|it| it == line), "{line}\n{text}");
    }
    assert!(connect(&address, &tls).await.send(&freeze).await.is_err(), "there was no login");

    certify(directory.path(), 2101);
    while !metrics(&http).contains(&format!("{EXPIRY} 4133980800")) {
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
}

#[tokio::test]
async fn the_private_api_denies_an_operator_without_permission() {
    let directory = tempfile::tempdir().unwrap();
    let tls = certify(directory.path(), 2100);
    let acls = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";
    for (super_user, code) in
        [("ada", ErrorCode::CLUSTER_AUTHORIZATION_FAILED), ("bob", ErrorCode::NONE)]
    {
        let properties = format!("{PROPERTIES}{acls}\nsuper.users=User:{super_user}\n");
        fs::write(directory.path().join("server.properties"), properties).unwrap();
        let mut running =
            Running::start(program().current_dir(&directory).arg("server.properties"));

        let mut bob = connect(&running.logged_after("listens on "), &tls).await;
        bob.authenticate(Login::new(PasswordMechanism::Plain, "bob", "b")).await.unwrap();
        assert_eq!(bob.send(&FreezeRequest { is_frozen: true }).await.unwrap().error_code, code);
        if code.is_error() {
            assert_eq!(running.logged_after("denied a request principal="), r#""User:bob""#);
        }
    }
}

#[test]
fn logs_version_first_unless_filtered_by_rust_log() {
    let log = |level: &str| {
        let ended = program().env("RUST_LOG", level).output().unwrap();
        assert_eq!(ended.status.code(), Some(2));
        String::from_utf8(ended.stderr).unwrap()
    };
    let version = format!("version={:?}", host::VERSION);
    for level in ["", "info", "kafka_broker=error"] {
        assert!(log(level).lines().next().unwrap().ends_with(&version), "{}", log(level));
    }
    assert_eq!(log("warn"), "hosted_broker: acme.operator is missing: expected a username\n");
    assert!(log("host=loud").contains("ignoring invalid RUST_LOG"));
}

#[test]
fn private_key_in_an_argument_is_not_printed() {
    let ended = program().args(["-----BEGIN PRIVATE KEY-----\nsecret"]).output().unwrap();
    let log = String::from_utf8(ended.stderr).unwrap();
    assert_eq!(ended.status.code(), Some(2));
    assert!(log.contains("found PEM text") && !log.contains("secret"), "{log}");
}
