//! Tests startup and shutdown.
#![cfg(unix)]

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::process::{Child, Command, Stdio};

fn broker(arguments: &[&str]) -> Command {
    let mut command = crate::subcommand("broker");
    command.args(arguments).stderr(Stdio::piped());
    command
}

#[test]
fn startup_failure_prints_one_line_and_exits_with_2() {
    let held = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let taken = held.local_addr().expect("an address").to_string();
    for (arguments, begin) in [
        (&["--listen", "nonsense"][..], "broker: cannot listen on nonsense: "),
        (&["--listen", "256.0.0.1:9092"], "broker: cannot listen on 256.0.0.1:9092: "),
        (&["--listen", &taken], &format!("broker: cannot listen on {taken}: ")),
        (
            &["--listen", "127.0.0.1:0", "--advertise", "nowhere"],
            "broker: cannot advertise nowhere: write HOST:PORT",
        ),
        (&["--listen", "127.0.0.1:0", "--config", "colour=blue"], "broker: unknown config colour"),
        (&["--listen", "127.0.0.1:0", "--set", "colour=blue"], "broker: unknown config colour"),
        (&["--listen", "127.0.0.1:0", "--nodes", "0"], "broker: expected 1 to 100 nodes"),
    ] {
        let output = broker(arguments).output().expect("the broker runs");
        let text = String::from_utf8(output.stderr).expect("text");
        assert_eq!(output.status.code(), Some(2), "{text}");
        assert!(text.starts_with(begin) && text.lines().count() == 1, "{text}");
    }
}

#[test]
fn rejects_invalid_partition_counts() {
    for count in ["0", "10001", "-1", "x"] {
        let output = broker(&[&format!("--partitions={count}")]).output().expect("the broker runs");
        let text = String::from_utf8(output.stderr).expect("text");
        assert_eq!(output.status.code(), Some(2), "{text}");
        let begin = format!("error: invalid value '{count}' for '--partitions <COUNT>': ");
        assert!(text.starts_with(&begin), "{text}");
    }
}

/// Starts a broker and returns its advertised address. The rest of its log is not read.
fn start_broker(arguments: &[&str]) -> (Child, String) {
    let mut broker = broker(arguments).spawn().expect("the broker runs");
    let mut log = BufReader::new(broker.stderr.take().expect("a pipe"));
    let mut line = String::new();
    log.read_line(&mut line).expect("a line");
    // No colors when the log does not go to a terminal.
    assert!(!line.contains('\x1b'), "{line:?}");
    let address = line.rsplit("advertises ").next().expect("an address").trim().to_owned();
    (broker, address)
}

#[test]
fn prints_ready_line_and_exits_when_stdin_closes() {
    let arguments = "--listen 127.0.0.1:0 --nodes 2 --topic orders:3 --control 127.0.0.1:0 \
                     --exit-with-stdin --log --cluster-id mine";
    let mut command = broker(&arguments.split_whitespace().collect::<Vec<_>>());
    let mut broker = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().expect("it runs");
    let mut line = String::new();
    BufReader::new(broker.stdout.take().expect("a pipe")).read_line(&mut line).expect("a line");
    let ready: serde_json::Value = serde_json::from_str(&line).expect("JSON");
    let text = |key| ready.get(key).and_then(|value| value.as_str()).expect("a string");
    assert!(text("control").starts_with("http://127.0.0.1:") && !text("control").ends_with('/'));

    let (first, _) = text("bootstrap_servers").split_once(',').expect("two nodes");
    let mut stream = TcpStream::connect(first).expect("a connection");
    // Metadata 2 for all topics.
    stream
        .write_all(b"\0\0\0\x0e\0\x03\0\x02\0\0\0\x07\xff\xff\xff\xff\xff\xff")
        .expect("it is read");
    stream.shutdown(std::net::Shutdown::Write).expect("it is open");
    let mut response = Vec::new();
    stream.read_to_end(&mut response).expect("an answer");
    let response = String::from_utf8_lossy(&response);
    assert!(response.contains("mine") && response.contains("orders\0\0\0\0\x03"), "{response:?}");

    // This closes its input first.
    let output = broker.wait_with_output().expect("the broker ends");
    let log = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success() && log.contains("Metadata v2 -> ok"), "{log}");
}

#[test]
fn reads_listeners_from_server_properties() {
    let path = format!("{}/server-{}.properties", env!("CARGO_TARGET_TMPDIR"), std::process::id());
    let text = "\u{feff}# Saved on Windows\r\nnode.id = 7\r\n\r\n\
                listeners=CONTROLLER://:9093,\\\r\n    PLAINTEXT://:0\r\n\
                advertised.listeners: PLAINTEXT\\://kafka.example:29092 \r\n";
    std::fs::write(&path, text).expect("a file");
    let (mut running, address) = start_broker(&[&path]);
    running.kill().and_then(|()| running.wait()).expect("the broker ends");
    assert_eq!(address, "kafka.example:29092");

    let secured = broker(&[&path, "--config", "listeners=SASL_PLAINTEXT://:0"]).output();
    let text = String::from_utf8(secured.expect("the broker runs").stderr).expect("text");
    assert!(text.starts_with("broker: the listener SASL_PLAINTEXT needs users"), "{text}");
    std::fs::remove_file(path).expect("it is there");
}

#[test]
fn second_node_is_advertised_on_the_advertise_port_plus_one() {
    let arguments =
        ["--listen", "127.0.0.1:0", "--advertise", "[2001:db8::1]:19092", "--nodes", "2"];
    let (mut broker, address) = start_broker(&arguments);
    broker.kill().and_then(|()| broker.wait()).expect("the broker ends");
    assert_eq!(address, "[2001:db8::1]:19092,[2001:db8::1]:19093");
}

#[test]
fn sigint_closes_connections_and_exits_with_0() {
    let (mut broker, address) = start_broker(&["--listen", "127.0.0.1:0"]);
    let mut idle = TcpStream::connect(address).expect("a connection");
    // ApiVersions 0 with correlation id 7.
    idle.write_all(b"\0\0\0\x0a\0\x12\0\0\0\0\0\x07\xff\xff").expect("it is read");
    let mut response = [0; 8];
    idle.read_exact(&mut response).expect("an answer");
    assert_eq!(response[4..], [0, 0, 0, 7]);

    let killed = Command::new("kill").args(["-INT", &broker.id().to_string()]).status();
    assert!(killed.expect("kill runs").success());
    let status = broker.wait().expect("the broker ends");
    assert_eq!(status.code(), Some(0));
    let mut rest = Vec::new();
    idle.read_to_end(&mut rest).expect("the connection has ended");
}

#[test]
fn enforces_max_connections_per_address() {
    let arguments = ["--listen", "127.0.0.1:0", "--max-connections-per-address", "2"];
    let (mut broker, address) = start_broker(&arguments);
    let gets_response = |from: &mut TcpStream| {
        // ApiVersions 0 with correlation id 7.
        let _ = from.write_all(b"\0\0\0\x0a\0\x12\0\0\0\0\0\x07\xff\xff");
        let mut size = [0; 4];
        let Ok(()) = from.read_exact(&mut size) else { return false };
        let mut response = vec![0; u32::from_be_bytes(size) as usize];
        from.read_exact(&mut response).is_ok_and(|()| response.starts_with(&[0, 0, 0, 7]))
    };
    let mut first = TcpStream::connect(&address).expect("a connection");
    assert!(gets_response(&mut first));
    let mut second = TcpStream::connect(&address).expect("a connection");
    assert!(gets_response(&mut second));
    let mut third = TcpStream::connect(&address).expect("a connection");
    assert!(!gets_response(&mut third));
    assert!(gets_response(&mut first) && gets_response(&mut second));
    broker.kill().and_then(|()| broker.wait()).expect("the broker ends");
}

#[test]
fn help_lists_every_max_limit_flag() {
    let output = broker(&["--help"]).stdout(Stdio::piped()).output().expect("the broker runs");
    let text = String::from_utf8(output.stdout).expect("text");
    for limit in [
        "connections",
        "connections-per-address",
        "request-bytes",
        "queued-bytes",
        "request-memory",
        "batch-bytes",
        "partitions",
        "log-bytes",
        "producers",
        "groups",
        "group-size",
        "group-bytes",
    ] {
        assert!(text.contains(&format!("--max-{limit} <")), "{limit}: {text}");
    }
}
