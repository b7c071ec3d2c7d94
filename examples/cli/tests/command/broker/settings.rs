//! Tests how the binary applies Kafka's settings.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

use std::io::{self, BufRead, BufReader, Write};
use std::net::TcpStream;
use std::process::{Child, Stdio};

use kafka_test_cluster::kafka_wire::blocking::Client;
use kafka_test_cluster::kafka_wire::messages::*;
use kafka_test_cluster::kafka_wire::records::RecordBatchBuilder;
use serde_json::{Value, json};

/// It ends when this is dropped, which closes its input.
struct Broker {
    process: Child,
    /// Null if it has not started.
    ready: Value,
    log: io::Lines<BufReader<std::process::ChildStderr>>,
}

impl Broker {
    /// Among `words`, those that start with `KAFKA_` are variables.
    fn start(file: &str, words: &str) -> Self {
        let mut properties = tempfile::NamedTempFile::new().unwrap();
        properties.write_all(file.as_bytes()).unwrap();
        let (variables, options): (Vec<_>, Vec<_>) =
            words.split_whitespace().partition(|word| word.starts_with("KAFKA_"));

        let mut command = crate::subcommand("broker");
        command.arg(properties.path()).args(["--exit-with-stdin", "--control", "127.0.0.1:0"]);
        command
            .args(options)
            .env_clear()
            .envs(variables.iter().filter_map(|it| it.split_once('=')));
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        let mut process = command.spawn().unwrap();

        let line = BufReader::new(process.stdout.take().unwrap()).lines().next();
        let ready = line.map_or(Value::Null, |line| serde_json::from_str(&line.unwrap()).unwrap());
        Self { log: BufReader::new(process.stderr.take().unwrap()).lines(), process, ready }
    }

    fn servers(&self) -> &str {
        self.ready["bootstrap_servers"].as_str().unwrap()
    }

    /// The log up to the end of the start.
    fn startup_log(&mut self) -> String {
        let lines = self.log.by_ref().map(Result::unwrap);
        Vec::from_iter(lines.take_while(|line| !line.contains("listens on"))).join("\n")
    }

    fn control_request(&self, route: &str, body: &str) -> Value {
        let address = self.ready["control"].as_str().unwrap().strip_prefix("http://").unwrap();
        let mut stream = TcpStream::connect(address).unwrap();
        let head = format!("{route} HTTP/1.0\r\nHost: localhost\r\nContent-Length: {}", body.len());
        write!(stream, "{head}\r\n\r\n{body}").unwrap();
        let response = io::read_to_string(stream).unwrap();
        serde_json::from_str(response.split_once("\r\n\r\n").unwrap().1).unwrap()
    }
}

impl Drop for Broker {
    fn drop(&mut self) {
        let _ = self.process.wait();
    }
}

fn client(address: &str) -> Client<TcpStream> {
    Client::new(TcpStream::connect(address).unwrap(), None)
}

/// The nodes' addresses, as Metadata tells them to a client of `address` that has not logged in.
fn advertised_brokers(address: &str) -> Option<String> {
    let nodes = client(address).send_at(&MetadataRequest::default(), 12).ok()?.brokers;
    Some(Vec::from_iter(nodes.iter().map(|it| format!("{}:{}", it.host, it.port))).join(","))
}

#[test]
fn overriding_the_listener_drops_the_files_advertised_address() {
    let file = "listeners=PLAINTEXT://:9092,CONTROLLER://:9093\n\
                advertised.listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093";
    for option in ["--listen 127.0.0.1:0", "--config listeners=PLAINTEXT://:0"] {
        let mut broker = Broker::start(file, option);
        assert!(broker.startup_log().contains("not advertising localhost:9092"));
        assert!(broker.servers().starts_with("127.0.0.1:"));
        assert_eq!(advertised_brokers(broker.servers()).unwrap(), broker.servers());
    }

    for option in ["--advertise kafka:1", "--config advertised.listeners=PLAINTEXT://kafka:1"] {
        assert_eq!(
            Broker::start(file, &format!("--listen 127.0.0.1:0 {option}")).servers(),
            "kafka:1"
        );
    }
}

#[test]
fn warns_about_advertising_a_wildcard_host_or_a_port_it_does_not_listen_on() {
    let mut broker = Broker::start("", "--listen 127.0.0.1:0 --advertise 0.0.0.0:1");
    assert!(broker.startup_log().contains("clients cannot connect to"));
    assert_eq!(broker.servers(), "localhost:1");

    let file = "listeners=PLAINTEXT://:0\nadvertised.listeners=PLAINTEXT://localhost:1";
    assert!(Broker::start(file, "").startup_log().contains("advertises port 1,"));
}

#[test]
fn nodes_serve_each_listener_with_its_address_and_protocol() {
    let file = "node.id=7\nlisteners=INNER://:0,OUTER://:0,LOGIN://:0,SSL://:0\n\
                advertised.listeners=INNER://inner.invalid:0,OUTER://127.0.0.1:0\n\
                listener.security.protocol.map=INNER:PLAINTEXT,OUTER:PLAINTEXT,LOGIN:SASL_PLAINTEXT";
    let mut broker = Broker::start(file, "--nodes 2 --sasl-plain alice:secret --topic orders");
    let log = broker.startup_log();
    assert!(log.contains("the listener SSL is not served, because it needs TLS"), "{log}");
    let servers_of = |name: &str| {
        let line = log.lines().find(|line| line.contains(&format!("started listener {name}")));
        line.unwrap().rsplit(' ').next().unwrap()
    };
    let second = |servers: &str| format!("127.0.0.1:{}", servers.rsplit(':').next().unwrap());

    let (outer, inner) = (broker.servers(), servers_of("INNER"));
    assert!(outer.starts_with("127.0.0.1:") && inner.starts_with("inner.invalid:"));
    assert_eq!(advertised_brokers(&second(outer)).unwrap(), outer);
    assert_eq!(advertised_brokers(&second(inner)).unwrap(), inner);
    assert_eq!(advertised_brokers(&second(servers_of("LOGIN"))), None);
    assert_eq!(broker.control_request("GET /requests?api=Metadata", "")[1]["node"], 8);

    // A node stops and starts with all its listeners.
    broker.control_request("POST /nodes/7/stop", "");
    assert_eq!(broker.control_request("GET /topics", "")[0]["partitions"][0]["leader"], 8);
    broker.control_request("POST /nodes/8/stop", "");
    assert!(TcpStream::connect(second(inner)).is_err());
    broker.control_request("POST /reset", "");
    assert_eq!(advertised_brokers(&second(inner)).unwrap(), inner);
    assert_eq!(broker.control_request("GET /nodes", "")[0]["id"], 7);
}

#[test]
fn unknown_config_in_a_file_only_warns_unless_security_related() {
    let file = "port=1\nnum.partition=3\n\
                group.consumer.assignors=org.apache.kafka.coordinator.group.assignor.RangeAssignor";
    let mut broker = Broker::start(file, "--listen 127.0.0.1:0");
    assert!(broker.startup_log().contains("config num.partition; the nearest is num.partitions"));
    assert!(broker.ready.is_object());

    for (file, options, error) in [
        ("", "--config port=1", "unknown config port"),
        ("authoriser.class.name=x", "", "it may affect security"),
        ("listners=SASL_SSL://:9092", "", "it may affect security"),
        ("", "--from-env KAFKA_SUPER_USER=User:admin", "it may affect security"),
        ("", "--from-env KAFKA_CFG_SSL_CLIENT_AUTH=required", "write KAFKA_SSL_CLIENT_AUTH;"),
        ("", "--from-env KAFKA_SERVICE_PORT_TLS=required", "it may affect security"),
        ("", "--from-env KAFKA_SSL_KEY_CREDENTIALS=none", "/etc/kafka/secrets"),
        ("listeners=SASL_PLAINTEXT://:9092", "", "needs users"),
        ("listeners=A://:1\nlistener.security.protocol.map=A:SLL", "", "unknown protocol"),
    ] {
        let mut broker = Broker::start(file, &format!("--listen 127.0.0.1:0 {options}"));
        assert!(broker.ready.is_null() && broker.startup_log().contains(error), "{file} {options}");
    }
}

#[cfg(feature = "tls")]
#[test]
fn startup_fails_if_the_listener_requires_client_certificates() {
    for setting in ["ssl.client.auth=required", "listener.name.ssl.ssl.client.auth="] {
        let mut broker = Broker::start(&format!("listeners=SSL://:0\n{setting}"), "--tls");
        assert!(
            broker.ready.is_null() && broker.startup_log().contains("needs client certificates")
        );
    }
}

#[test]
fn environment_overrides_file_and_flags_override_both() {
    let file = "listeners=PLAINTEXT://:0\nnode.id=2";
    let variables = "KAFKA_NODE_ID=3 KAFKA_HEAP_OPTS=-Xmx1G KAFKA_WIRE_OTHER=1";
    for (options, id) in [("", 2), ("--from-env", 3), ("--from-env --config node.id=0", 0)] {
        let mut broker = Broker::start(file, &format!("{variables} {options}"));
        assert_eq!(broker.startup_log(), "");
        assert_eq!(broker.control_request("GET /nodes", "")[0]["id"], id);
    }
    let mut broker = Broker::start(file, "--from-env KAFKA_A_B__C___D=1");
    assert!(broker.startup_log().contains("unknown config a.b_c-d"));
}

#[test]
fn ignores_kubernetes_service_environment_variables() {
    let links = "KAFKA_SERVICE_HOST=10.0.0.1 KAFKA_SERVICE_PORT=9092 KAFKA_SERVICE_PORT_SASL_SSL=9093 \
        KAFKA_PORT=tcp://10.0.0.1:9092 KAFKA_AUTH_SERVICE_HOST=fd00::1 \
        KAFKA_AUTH_PORT_80_TCP=tcp://[fd00::1]:80 KAFKA_AUTH_PORT_80_TCP_PROTO=tcp \
        KAFKA_AUTH_PORT_80_TCP_PORT=80 KAFKA_AUTH_PORT_80_TCP_ADDR=fd00::1";
    let mut broker = Broker::start("listeners=PLAINTEXT://:0", &format!("--from-env {links}"));
    assert_eq!(broker.startup_log(), "");
    assert!(broker.ready.is_object());
}

#[test]
fn retention_and_compaction_run_only_when_configured() {
    let records = r#"{"records": [{"key": "a"}, {"key": "a", "value": "new"}]}"#;
    for (file, configs, left) in [
        ("", json!({}), 3),
        ("log.retention.hours=1", json!({}), 1),
        ("", json!({ "retention.ms": 3_600_000 }), 1),
        ("", json!({ "cleanup.policy": "compact" }), 2),
    ] {
        let broker = Broker::start(file, "--listen 127.0.0.1:0");
        broker.control_request(
            "POST /topics",
            &json!({ "name": "t", "configs": configs }).to_string(),
        );
        broker.control_request("POST /topics/t/records", records);
        // A record after eight days ends the first segment.
        broker.control_request("POST /clock", r#"{"advance_ms": 691200000}"#);
        broker.control_request(
            "POST /topics/t/records",
            r#"{"records": [{"key": "b", "value": "last"}]}"#,
        );
        broker.control_request("POST /clock", r#"{"advance_ms": 600000}"#);

        let found = broker.control_request("GET /topics/t/records", "");
        assert_eq!(found.as_array().unwrap().len(), left, "{file} {configs}");
    }
}

#[test]
fn accepts_a_large_batch_within_the_topics_max_message_bytes() {
    let broker = Broker::start("", "--listen 127.0.0.1:0");
    broker.control_request(
        "POST /topics",
        r#"{"name": "t", "configs": {"max.message.bytes": 30000000}}"#,
    );
    let mut batch = RecordBatchBuilder::default();
    batch.append(0, None, Some(&vec![0; 17 << 20]), &[]).unwrap();

    let records = Some(batch.build().unwrap().into());
    let partition_data = vec![produce::PartitionProduceData { records, ..Default::default() }];
    let topic =
        produce::TopicProduceData { name: "t".into(), partition_data, ..Default::default() };
    let request = ProduceRequest {
        acks: 1,
        timeout_ms: 60_000,
        topic_data: vec![topic],
        ..Default::default()
    };
    client(broker.servers()).send_at(&request, 12).unwrap();
    assert_eq!(broker.control_request("GET /topics", "")[0]["partitions"][0]["end_offset"], 1);
}

#[test]
fn unknown_config_warning_names_a_typo_but_only_the_line_of_a_secret() {
    let file = "# comment\nlistners=a,\\\n  b\nMIIEvQsecret+/0\nsecretsecretsecre\nSecret==\n\
                Num.Partition=1\nNUM_PARTITIONS=1\nnumPartitions=1";
    let mut broker = Broker::start(file, "--listen 127.0.0.1:0");
    let log = broker.startup_log();
    for expected in ["listners", "line 4 ", "line 5 ", "line 6 ", "Num.Partition", "NUM_PARTITIONS"]
    {
        assert!(log.contains(expected), "{expected}: {log}");
    }
    assert!(log.contains("line 9 of the properties file; the nearest is num.partitions"), "{log}");
    assert!(!broker.ready.is_null() && !log.contains("ecret"), "{log}");

    for file in ["MIIEsecret+ssl/0", "Secret=SSL://:1"] {
        let mut broker = Broker::start(file, "--listen 127.0.0.1:0");
        let log = broker.startup_log();
        assert!(log.contains("line 1 of the properties file; it may affect security"), "{log}");
        assert!(broker.ready.is_null() && !log.contains("ecret"), "{log}");
    }
}

#[cfg(feature = "tls")]
#[test]
fn pem_text_in_place_of_the_certificate_path_is_not_logged() {
    let options = "--listen=127.0.0.1:0 --tls --write-certificate=-----BEGIN/secret";
    let log = Vec::from_iter(Broker::start("", options).log.by_ref().map(Result::unwrap)).concat();
    assert!(log.contains("--write-certificate: found PEM") && !log.contains("secret"), "{log}");
}
