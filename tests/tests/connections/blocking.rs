//! Tests the blocking connection and client, and the login of both clients.
#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "tests fail by panicking")]

use std::collections::VecDeque;
use std::io::{self, ErrorKind, Read, Write};
use std::net::{TcpListener, TcpStream};
use std::sync::LazyLock;
use std::thread::{self, JoinHandle};
use std::time::Duration;

use bytes::{Buf, Bytes};
use kafka_wire::blocking::{Client, Connection};
use kafka_wire::frame::SendBuffer;
use kafka_wire::messages::produce::{PartitionProduceData, TopicProduceData};
use kafka_wire::messages::{
    ApiVersionsRequest, HeartbeatRequest, HeartbeatResponse, ProduceRequest,
    SaslAuthenticateRequest, SaslHandshakeRequest,
};
use kafka_wire::requests::{Received, Requests};
use kafka_wire::sasl::{self, Login, PasswordMechanism, Passwords, ServerEvent, Users};
use kafka_wire::{DecodeOptions, KafkaMessage, ResponseHeader};

use crate::counting::usage;

#[derive(KafkaMessage)]
#[kafka(requests)]
#[allow(dead_code, reason = "the SASL requests are listed to be advertised")]
enum Request {
    #[kafka(versions = "0-3")]
    ApiVersions(ApiVersionsRequest),
    Handshake(SaslHandshakeRequest),
    Authenticate(SaslAuthenticateRequest),
    Heartbeat(HeartbeatRequest),
    Produce(ProduceRequest),
}

const LIFETIME: Duration = Duration::from_secs(60);

/// Serves a client that must log in with PLAIN, and returns what it produced.
fn serve(stream: TcpStream) -> io::Result<Vec<ProduceRequest>> {
    static USERS: LazyLock<Users> = LazyLock::new(|| Users::new().with("alice", "secret"));
    let passwords = Passwords::new(USERS.clone()).with_mechanisms([PasswordMechanism::Plain]);
    let mut sasl = sasl::Server::new(passwords.with_session_lifetime(LIFETIME));
    let mut connection = Connection::new(stream, DecodeOptions::new());
    let mut produced = Vec::new();
    while let Some(frame) = connection.next_frame()? {
        let out = &mut connection.out;
        let event = sasl.handle_frame(&frame, 0, out);
        if let Ok(ServerEvent::ApiVersions | ServerEvent::Request) = event {
            match Request::from_frame(&frame) {
                Ok(Received { request, responder, .. }) => match request {
                    Request::Heartbeat(request) => {
                        let throttle_time_ms = request.generation_id;
                        let response = HeartbeatResponse { throttle_time_ms, ..Default::default() };
                        responder.for_request(&request).encode(&response, out)?;
                    }
                    Request::Produce(request) => produced.push(request),
                    _ => responder.encode_untyped(&Request::api_versions(), out)?,
                },
                Err(error) => assert!(error.answer(out)),
            }
        }
        connection.flush()?;
        event?;
    }
    Ok(produced)
}

fn connect() -> (TcpStream, JoinHandle<io::Result<Vec<ProduceRequest>>>) {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let stream = TcpStream::connect(listener.local_addr().unwrap()).unwrap();
    (stream, thread::spawn(move || serve(listener.accept()?.0)))
}

fn alice(mechanism: PasswordMechanism) -> Login {
    Login::new(mechanism, "alice", "secret")
}

fn heartbeat(generation_id: i32) -> HeartbeatRequest {
    HeartbeatRequest { generation_id, ..Default::default() }
}

#[test]
fn client_authenticates_twice_and_sends_requests() -> io::Result<()> {
    let (stream, server) = connect();
    let mut client = Client::new(stream, None);
    for _ in 0..2 {
        assert_eq!(client.authenticate(alice(PasswordMechanism::Plain))?, Some(LIFETIME));
        assert_eq!(client.send(&heartbeat(5))?.throttle_time_ms, 5);
        assert_eq!(client.throttle_time(), Duration::from_millis(5));
    }
    let records = Some(vec![7; 1 << 20].into());
    let partition_data = vec![PartitionProduceData { records, ..Default::default() }];
    let topic = TopicProduceData { name: "t".into(), partition_data, ..Default::default() };
    let produce = ProduceRequest { acks: 0, topic_data: vec![topic], ..Default::default() };
    client.send_one_way(&produce)?;
    drop(client);
    assert_eq!(server.join().unwrap()?, [produce]);
    Ok(())
}

#[test]
fn rejected_client_reports_the_servers_sasl_mechanisms() {
    let (stream, server) = connect();
    let mut client = Client::new(stream, None);
    let error = client.authenticate(alice(PasswordMechanism::SCRAM_SHA_256)).unwrap_err();
    assert_eq!(io::Error::from(error).kind(), ErrorKind::PermissionDenied);
    assert_eq!(client.server_mechanisms(), ["PLAIN"]);
    assert!(server.join().unwrap().is_err());
}

#[tokio::test]
async fn tokio_client_authenticates_or_reports_server_mechanisms() -> io::Result<()> {
    let client = || {
        let (stream, _) = connect();
        stream.set_nonblocking(true).unwrap();
        kafka_wire::tokio::Client::new(tokio::net::TcpStream::from_std(stream).unwrap(), None)
    };
    let mut admitted = client();
    for _ in 0..2 {
        assert_eq!(admitted.authenticate(alice(PasswordMechanism::Plain)).await?, Some(LIFETIME));
        assert_eq!(admitted.send(&heartbeat(5)).await?.throttle_time_ms, 5);
    }
    let mut rejected = client();
    rejected.authenticate(alice(PasswordMechanism::SCRAM_SHA_512)).await.unwrap_err();
    assert_eq!(rejected.server_mechanisms(), ["PLAIN"]);
    Ok(())
}

/// A stream that gives each read the next step, and takes a byte at a time.
#[derive(Default)]
struct Scripted {
    reads: VecDeque<io::Result<Bytes>>,
    written: Vec<u8>,
}

impl Read for Scripted {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let mut step = self.reads.pop_front().transpose()?.unwrap_or_default();
        let count = step.as_ref().read(buffer)?;
        if count < step.len() {
            self.reads.push_front(Ok(step.split_off(count)));
        }
        Ok(count)
    }
}

impl Write for Scripted {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.written.write(&bytes[..1])
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[test]
fn client_recovers_from_a_read_timeout_and_fails_on_eof() {
    let response = |correlation_id| {
        let mut out = SendBuffer::new();
        let header = ResponseHeader { correlation_id, ..Default::default() };
        let response = HeartbeatResponse { throttle_time_ms: correlation_id, ..Default::default() };
        out.put_response(&header, &response, 4).unwrap();
        out.copy_to_bytes(out.remaining())
    };
    let reads = [
        Ok(response(0).slice(..5)),
        Err(ErrorKind::TimedOut.into()),
        Ok(response(0).slice(5..)),
        Err(ErrorKind::Interrupted.into()),
        Ok(response(1)),
    ];
    let mut client = Client::new(Scripted { reads: reads.into(), ..Default::default() }, None);
    let mut send = || {
        let response = client.send_at(&heartbeat(0), 4);
        response.map(|it| it.throttle_time_ms).map_err(|error| io::Error::from(error).kind())
    };
    let results = [send(), send(), send()];
    assert_eq!(results, [Err(ErrorKind::TimedOut), Ok(1), Err(ErrorKind::UnexpectedEof)]);

    let mut sent = Connection::new(&client.stream().written[..], DecodeOptions::new());
    for correlation_id in 0..3 {
        let frame = sent.next_frame().unwrap().unwrap();
        assert_eq!(Request::from_frame(&frame).unwrap().header.correlation_id, correlation_id);
    }
    let mut cut = Connection::new(&b"\0\0\0\x04ab"[..], DecodeOptions::new());
    assert_eq!(cut.next_frame().unwrap_err().kind(), ErrorKind::UnexpectedEof);
}

#[test]
fn large_frames_survive_timeouts_and_keep_their_bytes() {
    let frame = |length: u32, seed: u32| -> Bytes {
        let body = (0..length).map(|at| (at % 251 + seed).to_le_bytes()[0]);
        length.to_be_bytes().into_iter().chain(body).collect()
    };
    let frames = [frame(300_000, 0), frame(5, 1), frame(70_000, 2), frame(1 << 20, 3)];
    let stream = [frames.concat(), frame(100_000, 4)[..50_000].to_vec()].concat();
    for step in [1_000, 16_387, 400_000] {
        let steps = stream.chunks(step).map(|chunk| Ok(Bytes::copy_from_slice(chunk)));
        let reads = steps.flat_map(|step| [Err(ErrorKind::TimedOut.into()), step]).collect();
        let scripted = Scripted { reads, ..Default::default() };
        let mut connection = Connection::new(scripted, DecodeOptions::new());

        let mut received = Vec::new();
        let end = loop {
            match connection.next_frame().map_err(|error| error.kind()) {
                Ok(frame) => received.push(frame.unwrap()),
                Err(ErrorKind::TimedOut) => {}
                Err(kind) => break kind,
            }
        };
        assert!(received == frames, "steps of {step} bytes");
        assert_eq!(end, ErrorKind::UnexpectedEof);
    }
}

#[test]
fn announced_size_allocates_nothing() {
    let stream = [&(90_u32 << 20).to_be_bytes()[..], &[7; 100_000]].concat();
    let mut connection = Connection::new(&stream[..], DecodeOptions::new());
    let (error, usage) = usage(|| connection.next_frame().unwrap_err());
    assert_eq!(error.kind(), ErrorKind::UnexpectedEof);
    assert!(usage.peak < 4 * stream.len(), "{usage:?}");
}
