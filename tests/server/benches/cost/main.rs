//! Measures the server's overhead in a child process on loopback, and fails if a result exceeds its
//! limit. Requires Linux, valgrind, strace, and `ulimit -n` above 10,000.
//!
//! `cargo bench -p server-tests`; with `BROKER=PROGRAM`, it also counts that broker's system calls.
#![allow(clippy::unwrap_used, reason = "a benchmark fails by panicking")]

use std::io::{BufRead, BufReader, Read, Write};
use std::net::TcpStream;
use std::process::{Child, Command, ExitCode, Stdio};
use std::time::Instant;
use std::{env, fs};

use kafka_wire::frame::encode_request;
use kafka_wire::messages::metadata::MetadataRequestTopic;
use kafka_wire::messages::produce::{PartitionProduceData, TopicProduceData};
use kafka_wire::messages::{HeartbeatRequest, MetadataRequest, ProduceRequest};
use kafka_wire::records::RecordBatchBuilder;
use kafka_wire::{Codec, Request, RequestHeader};

mod servers;

const REQUESTS: u32 = 5000;

fn main() -> ExitCode {
    if let Ok(kind) = env::var("SERVE") {
        servers::serve(&kind);
        return ExitCode::SUCCESS;
    }
    let this_program = env::current_exe().unwrap().to_str().unwrap().to_owned();
    let mut is_within_limits = true;
    let mut row = |name: &str, measured: f64, least: f64, most: f64| {
        let is_within = (least..=most).contains(&measured);
        println!("{name:<50}{measured:>10.2}{}", if is_within { "" } else { "  missed" });
        is_within_limits &= is_within;
    };
    let [by_hand, server, hooked] =
        ["loop", "server", "hook"].map(|kind| instructions(&this_program, kind));
    row("Heartbeat, instructions of the plain loop", by_hand, 0.0, f64::MAX);
    row("  the server, relative to that", server / by_hand, 0.0, 1.1);
    row("  the server with a hook", hooked / by_hand, 0.0, f64::MAX);
    for program in [this_program.clone()].into_iter().chain(env::var("BROKER")) {
        let name = program.rsplit('/').next().unwrap();
        row(&format!("Produce, system calls of {name}"), system_calls(&program), 0.0, 3.1);
    }
    let speedup = seconds_for_slow_responses(&this_program, "serial")
        / seconds_for_slow_responses(&this_program, "deferred");
    row("deferred answers, relative to the serial rate", speedup, 4.5, f64::MAX);
    for count in [1000, 10_000] {
        row(
            &format!("bytes of each of {count} idle connections"),
            idle_bytes(&this_program, count),
            0.0,
            4096.0,
        );
    }
    if is_within_limits { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

/// A server in a child process.
struct Running {
    child: Child,
    address: String,
}

impl Running {
    fn start(command: &[&str], kind: &str) -> Self {
        let (program, arguments) = command.split_first().unwrap();
        let mut command = Command::new(program);
        command.args(arguments).arg("--listen=127.0.0.1:0").env("SERVE", kind);
        let mut child = command.stderr(Stdio::piped()).spawn().unwrap();
        let line = BufReader::new(child.stderr.as_mut().unwrap()).lines().next().unwrap().unwrap();
        Self { child, address: line.rsplit(' ').next().unwrap().to_owned() }
    }

    fn connect(&self) -> TcpStream {
        let stream = TcpStream::connect(&self.address).unwrap();
        stream.set_nodelay(true).unwrap();
        stream
    }

    fn resident_bytes(&self) -> f64 {
        let status = fs::read_to_string(format!("/proc/{}/smaps_rollup", self.child.id())).unwrap();
        number_after(&status, "Anonymous:") * 1024.0
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        end(&mut self.child);
    }
}

/// Ends a process with SIGTERM, so that a tool writes its report.
fn end(child: &mut Child) {
    Command::new("kill").arg(child.id().to_string()).status().unwrap();
    child.wait().unwrap();
}

fn number_after(text: &str, label: &str) -> f64 {
    text.split_once(label).unwrap().1.split_whitespace().next().unwrap().parse().unwrap()
}

fn frame<M: Request + Codec<'static>>(request: &M, request_api_version: i16) -> Vec<u8> {
    let (request_api_key, client_id) = (M::API_KEY, Some("consumer-orders-1".into()));
    let header =
        RequestHeader { request_api_key, request_api_version, client_id, ..Default::default() };
    let mut frame = Vec::new();
    encode_request(&header, request, &mut frame).unwrap();
    frame
}

fn heartbeat() -> Vec<u8> {
    let member_id = "consumer-orders-1-5f0e7c1e-8d5b-4c56-9a53-0c0d6f4f1b2a".into();
    frame(&HeartbeatRequest { group_id: "orders".into(), member_id, ..Default::default() }, 4)
}

fn produce(value: &[u8]) -> Vec<u8> {
    let mut batch = RecordBatchBuilder::default();
    batch.append(0, None, Some(value), &[]).unwrap();
    let records = Some(batch.build().unwrap().into());
    let partition_data = vec![PartitionProduceData { records, ..Default::default() }];
    let topic_data =
        vec![TopicProduceData { name: "a".into(), partition_data, ..Default::default() }];
    frame(&ProduceRequest { acks: 1, topic_data, ..Default::default() }, 9)
}

fn read_response(stream: &mut TcpStream) {
    let mut size = [0; 4];
    stream.read_exact(&mut size).unwrap();
    stream.read_exact(&mut vec![0; u32::from_be_bytes(size) as usize]).unwrap();
}

fn round_trips(stream: &mut TcpStream, request: &[u8], count: u32) {
    for _ in 0..count {
        stream.write_all(request).unwrap();
        read_response(stream);
    }
}

fn report_file() -> String {
    format!("{}/server-cost", env!("CARGO_TARGET_TMPDIR"))
}

/// The instructions of the whole process for one Heartbeat: the difference between two runs.
fn instructions(program: &str, kind: &str) -> f64 {
    let [few, many] = [100, 100 + REQUESTS].map(|count| {
        let output = format!("--callgrind-out-file={}", report_file());
        let server =
            Running::start(&["valgrind", "-q", "--tool=callgrind", &output, program], kind);
        round_trips(&mut server.connect(), &heartbeat(), count);
        drop(server);
        number_after(&fs::read_to_string(report_file()).unwrap(), "totals:")
    });
    (many - few) / f64::from(REQUESTS)
}

/// The system calls of all threads for one Produce request with one record.
fn system_calls(program: &str) -> f64 {
    let server = Running::start(&[program], "server");
    let mut stream = server.connect();
    let topics = Some(vec![MetadataRequestTopic { name: Some("a".into()), ..Default::default() }]);
    round_trips(&mut stream, &frame(&MetadataRequest { topics, ..Default::default() }, 4), 1);
    let mut strace = Command::new("strace");
    strace.args([
        "-f",
        "-c",
        "-U",
        "name,calls",
        "-o",
        &report_file(),
        "-p",
        &server.child.id().to_string(),
    ]);
    let mut strace = strace.stderr(Stdio::piped()).spawn().unwrap();
    // It says that it has attached.
    BufReader::new(strace.stderr.as_mut().unwrap()).lines().next().unwrap().unwrap();
    round_trips(&mut stream, &produce(&[7; 100]), REQUESTS);
    end(&mut strace);
    number_after(&fs::read_to_string(report_file()).unwrap(), "total") / f64::from(REQUESTS)
}

/// The time for 50 requests with five in flight, if each answer takes 50 ms.
fn seconds_for_slow_responses(program: &str, kind: &str) -> f64 {
    let server = Running::start(&[program], kind);
    let (mut stream, request, start) = (server.connect(), produce(b"a"), Instant::now());
    stream.write_all(&request.repeat(4)).unwrap();
    round_trips(&mut stream, &request, 46);
    (0..4).for_each(|_| read_response(&mut stream));
    start.elapsed().as_secs_f64()
}

/// The resident memory that a connection holds after a Produce request of 100 KB.
fn idle_bytes(program: &str, count: u32) -> f64 {
    let (server, request) = (Running::start(&[program], "server"), produce(&[7; 100_000]));
    let connect = |_| {
        let mut stream = server.connect();
        round_trips(&mut stream, &request, 1);
        stream
    };
    let _warm_up: Vec<_> = (0..20).map(connect).collect();
    let before = server.resident_bytes();
    let _idle: Vec<_> = (0..count).map(connect).collect();
    (server.resident_bytes() - before) / f64::from(count)
}
