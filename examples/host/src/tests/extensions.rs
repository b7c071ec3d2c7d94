//! Tests application extensions. `examples/hosted_broker` tests a customized server and a custom
//! metric.

use std::cell::Cell;
use std::future::pending;
use std::io::{Read, Write};
use std::rc::Rc;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::Duration;

use kafka_broker::kafka_wire::messages::describe_configs::DescribeConfigsResource;
use kafka_broker::kafka_wire::messages::{ApiVersionsRequest, DescribeConfigsRequest};
use kafka_broker::kafka_wire::sasl::{Login, PasswordMechanism, Rejected, ServerStep};
use kafka_broker::kafka_wire::server::AsyncMechanism;
use kafka_broker::kafka_wire::tokio::Client;
use kafka_broker::{Broker, Config, MemoryStore, Record};
use tokio::io::{AsyncReadExt, AsyncWriteExt, duplex};
use tokio::net::TcpStream;
use tokio::time::{Instant, sleep};

use super::*;
use crate::http::Routes;
use crate::state::{Role, State};
use crate::{Opened, Topics};

const SECOND: Duration = Duration::from_secs(1);
const LISTEN: &str = "--listen=127.0.0.1:0";

/// Accepts any user with this password. The username is the session lifetime in seconds.
#[derive(Clone)]
struct Shared(String);

impl AsyncMechanism for Shared {
    async fn step(&mut self, token: &[u8]) -> Result<ServerStep, Rejected> {
        match str::from_utf8(token).unwrap().split('\0').collect::<Vec<_>>()[..] {
            [_, user, password] if password == self.0 => {
                Ok(ServerStep::done(user).with_lifetime_ms(user.parse::<u64>().unwrap() * 1000))
            }
            _ => Err(Rejected::new("wrong password")),
        }
    }
}

fn program() -> Program {
    let non_empty = |value: &str| if value.is_empty() { Err("write the password") } else { Ok(()) };
    Program::new("acme")
        .with_setting("acme.limit", "5", str::parse::<u8>)
        .with_setting("acme.password", "", non_empty)
        .with_sasl_mechanism("PLAIN", |settings| Ok(Shared(settings.get("acme.password")?)))
        .with_sasl_mechanism("ACME", |_| Ok(Shared(String::new())))
}

async fn start(flags: &str) -> Result<(Process, CancellationToken), Failure> {
    let stop = CancellationToken::new();
    Ok((process_of(&program(), flags, &stop).await?, stop))
}

async fn in_memory(config: Config) -> Result<Opened, Failure> {
    Ok(Broker::open(MemoryStore::new(), config).await?.into())
}

/// Connects as soon as `process.own` has been polled.
async fn connect(address: &str) -> Client<TcpStream> {
    let mut client = Client::new(TcpStream::connect(address).await.unwrap(), None);
    client.negotiate(&ApiVersionsRequest::default()).await.unwrap();
    client
}

fn plain(user: &str, password: &str) -> Login {
    Login::new(PasswordMechanism::Plain, user, password)
}

async fn get(state: &State, path: &str) -> String {
    let (mut ours, theirs) = duplex(1024);
    tokio::spawn(Routes::new(state.clone()).serve(theirs));
    ours.write_all(format!("GET {path} HTTP/1.0\r\n\r\n").as_bytes()).await.unwrap();
    let mut response = String::new();
    ours.read_to_string(&mut response).await.unwrap();
    response
}

#[tokio::test]
async fn validates_custom_settings_at_startup() {
    let cases = [
        ("", "acme.password is missing: write the password"),
        ("--set=acme.password=a --set=acme.limit=secret", "invalid acme.limit: invalid digit"),
        ("--set=acme.password=a --set=acme.passwort=secret", "acme.passwort"),
    ];
    for (flags, expected) in cases {
        let error = start(&format!("{LISTEN} {flags}")).await.err().unwrap().to_string();
        assert!(error.contains(expected) && !error.contains("secret"), "{flags}: {error}");
    }

    let applied = Program::new("acme").with_setting("super.users", "", str::parse::<String>);
    let error = process_of(&applied, LISTEN, &CancellationToken::new()).await.err().unwrap();
    assert!(error.to_string().contains("the broker applies super.users itself"), "{error}");
}

#[tokio::test]
async fn custom_setting_value_is_hidden_from_debug_and_describe_configs() {
    let (mut process, stop) = start(&format!("{LISTEN} --set=acme.password=secret")).await.unwrap();
    assert_eq!(process.settings.get::<u8>("acme.limit").unwrap(), 5);
    assert_eq!(process.settings.get::<String>("acme.password").unwrap(), "secret");
    assert!(process.settings.get::<String>("num.partitions").is_err());
    assert!(!format!("{:?}", process.settings).contains("secret"));

    let described = describe_configs(&mut process, &stop).await;
    assert!(described.contains("acme.password") && !described.contains("\"secret\""));
}

#[tokio::test]
async fn pem_text_in_an_unused_setting_is_hidden_from_describe_configs() {
    let pasted = "--set=ssl.truststore.location=-----BEGIN/pasted --set=broker.rack=east";
    let stop = CancellationToken::new();
    let mut process = process(&format!("{LISTEN} {pasted}"), &stop).await.unwrap();
    let described = describe_configs(&mut process, &stop).await;
    assert!(described.contains("[hidden]") && !described.contains("pasted"));
    assert!(described.contains("\"east\""));
}

/// Serves one DescribeConfigs request for the broker, and returns the response as text.
async fn describe_configs(process: &mut Process, stop: &CancellationToken) -> String {
    let address = process.listeners[0].advertised.to_string();
    let client = async {
        let node = DescribeConfigsResource {
            resource_type: 4,
            resource_name: "1".into(),
            configuration_keys: None,
            ..Default::default()
        };
        let request = DescribeConfigsRequest {
            resources: vec![node],
            include_synonyms: true,
            ..Default::default()
        };
        let described = format!("{:?}", connect(&address).await.send(&request).await.unwrap());
        stop.cancel();
        described
    };
    let (owned, described) = tokio::join!(process.own(&in_memory), client);
    owned.unwrap();
    described
}

#[tokio::test]
async fn custom_sasl_mechanism_is_per_listener_and_obeys_max_reauth_ms() {
    let settings = [
        "listeners=SASL_PLAINTEXT://127.0.0.1:0,OTHER://127.0.0.1:0,PLAINTEXT://127.0.0.1:0",
        "listener.security.protocol.map=\
         SASL_PLAINTEXT:SASL_PLAINTEXT,OTHER:SASL_PLAINTEXT,PLAINTEXT:PLAINTEXT",
        "sasl.enabled.mechanisms=PLAIN",
        "listener.name.other.sasl.enabled.mechanisms=SCRAM-SHA-512,ACME",
        "connections.max.reauth.ms=600000",
        "acme.password=secret",
    ];
    let flags = settings.map(|it| format!("--set={it}")).join(" ");
    let (mut process, stop) = start(&flags).await.unwrap();
    let [own, other, open] = [0, 1, 2].map(|it| process.listeners[it].advertised.to_string());

    let clients = async {
        let login = async |user: &str, password: &str| {
            connect(&own).await.authenticate(plain(user, password)).await
        };
        assert_eq!(login("60", "secret").await.unwrap(), Some(60 * SECOND));
        assert_eq!(login("9000", "secret").await.unwrap(), Some(600 * SECOND));
        assert!(login("60", "wrong").await.is_err());

        let mut client = connect(&other).await;
        assert!(client.authenticate(plain("60", "secret")).await.is_err());
        assert_eq!(client.server_mechanisms(), ["SCRAM-SHA-512", "ACME"]);
        connect(&open).await.send(&DescribeConfigsRequest::default()).await.unwrap();
        stop.cancel();
    };
    tokio::join!(process.own(&in_memory), clients).0.unwrap();
}

#[tokio::test(start_paused = true)]
async fn failing_readiness_check_fails_ready_but_not_health_endpoint() {
    let stop = CancellationToken::new();
    let mut process = process(LISTEN, &stop).await.unwrap();
    let state = process.state.clone();
    let is_warm = Arc::new(AtomicBool::new(false));
    let open = async |config| {
        let is_warm = Arc::clone(&is_warm);
        let check = move || is_warm.load(Relaxed).ok_or_else(|| "is cold".into());
        Ok(in_memory(config).await?.with_readiness(check))
    };

    let probes = async {
        sleep(SECOND).await;
        let ready = get(&state, "/ready").await;
        assert!(ready.contains(" 503 ") && ready.ends_with("\nis cold\n"), "{ready}");
        let health = get(&state, "/health").await;
        assert!(health.contains(" 200 ") && health.contains("\nserving "), "{health}");

        is_warm.store(true, Relaxed);
        assert!(get(&state, "/ready").await.contains(" 200 "));
        stop.cancel();
    };
    tokio::join!(process.own(&open), probes).0.unwrap();
}

/// The HAProxy example in `docs/running.md` matches the first word, and counts the lines.
#[tokio::test(start_paused = true)]
async fn ready_body_starts_with_the_role_and_has_a_second_line_only_for_a_failed_check() {
    let stop = CancellationToken::new();
    let mut process = process(LISTEN, &stop).await.unwrap();
    let state = process.state.clone();
    let is_warm = Arc::new(AtomicBool::new(true));
    let open = async |config: Config| {
        let is_warm = Arc::clone(&is_warm);
        let check = move || is_warm.load(Relaxed).ok_or_else(|| "is cold".into());
        let opened = in_memory(config.with_cluster_id("east")).await?;
        Ok(opened.with_readiness(check).with_task(20 * SECOND, |_| pending()))
    };
    let expect = async |status: u16, body: String| {
        sleep(SECOND).await;
        let response = get(&state, "/ready").await;
        assert!(response.starts_with(&format!("HTTP/1.0 {status} ")), "{response}");
        assert_eq!(response.split_once("\r\n\r\n").unwrap().1, body);
    };

    let id = state.id;
    expect(503, format!("standby {id}\n")).await;
    let probes = async {
        expect(200, format!("serving {id} east\n")).await;
        is_warm.store(false, Relaxed);
        expect(503, format!("serving {id} east\nis cold\n")).await;
        stop.cancel();
        expect(503, format!("stopping {id} east\n")).await;
    };
    tokio::join!(process.own(&open), probes).0.unwrap();
}

#[tokio::test(start_paused = true)]
async fn shutdown_waits_for_background_tasks_up_to_their_time_limit() {
    let stop = CancellationToken::new();
    let mut process = process(LISTEN, &stop).await.unwrap();
    let state = process.state.clone();
    let appended = Rc::new(Cell::new(None));
    let open = async |config| {
        let broker = Broker::open(MemoryStore::new(), config).await?;
        broker.create_topic("notes", 1, &[]).await?;
        let appended = Rc::clone(&appended);
        let opened = Opened::new(broker.clone(), pending()).with_task(20 * SECOND, |_| pending());
        Ok(opened.with_task(10 * SECOND, async move |stop| {
            stop.requested().await;
            sleep(9 * SECOND).await;
            appended.set(broker.append("notes", 0, &[Record::new(None, None)]).await.ok());
        }))
    };

    let signal = async {
        sleep(60 * SECOND).await;
        assert_eq!(appended.get(), None);
        stop.cancel();
        let signalled = Instant::now();
        sleep(15 * SECOND).await;
        assert_eq!((appended.get(), state.report().role), (Some(0), Role::Stopping));
        signalled
    };
    let (owned, signalled) = tokio::join!(process.own(&open), signal);
    owned.unwrap();
    assert_eq!(signalled.elapsed().as_secs(), 20);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 1)]
async fn a_blocked_task_stalls_neither_the_listeners_nor_their_shutdown() {
    let stop = CancellationToken::new();
    let mut process = process(LISTEN, &stop).await.unwrap();
    let address = process.listeners[0].advertised.to_string();
    let state = process.state.clone();
    let open = async |config| {
        let address = address.clone();
        let state = state.clone();
        let stop = stop.clone();
        // The task never yields: it is a blocking client of its own broker.
        Ok(in_memory(config).await?.with_task(SECOND, async move |_| {
            let mut stream = std::net::TcpStream::connect(address).unwrap();
            stream.set_read_timeout(Some(120 * SECOND)).unwrap();
            // ApiVersions v0 with correlation id 7.
            stream.write_all(&[0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 7, 0, 0]).unwrap();
            let mut header = [0; 8];
            stream.read_exact(&mut header).unwrap();
            assert_eq!(header[4..], [0, 0, 0, 7]);

            stop.cancel();
            stream.read_to_end(&mut Vec::new()).unwrap();
            while state.report().role != Role::Stopping {
                std::thread::yield_now();
            }
        }))
    };
    process.own(&open).await.unwrap();
}

#[tokio::test(start_paused = true)]
async fn topic_flag_creates_topic_unless_it_exists() {
    #[derive(Parser)]
    struct Flags {
        #[command(flatten)]
        topics: Topics,
    }
    let parse = |topic: &str| Flags::try_parse_from(["program", "--topic", topic, "--topic=one"]);
    for wrong in ["", "a b", "a:0", "a:many"] {
        assert!(parse(wrong).is_err(), "{wrong}");
    }

    let broker = Broker::open(MemoryStore::new(), Config::new("localhost:9092")).await.unwrap();
    for topic in ["a.b:3", "a.b:5"] {
        parse(topic).unwrap().topics.create(&broker).await.unwrap();
    }
    let topics = broker.topics().await.unwrap();
    let topics = Vec::from_iter(topics.iter().map(|it| (it.name.as_str(), it.partitions)));
    assert_eq!(topics, [("a.b", 3), ("one", 1)]);
    assert!(parse("a_b").unwrap().topics.create(&broker).await.is_err());
}
