//! Tests that `?` turns each error into an `io::Error` of the right kind, which keeps it.
#![allow(clippy::unwrap_used, reason = "tests fail by panicking")]

use std::error::Error;
use std::io::{self, ErrorKind};

use kafka_wire::bytes::Bytes;
use kafka_wire::client::{Client, ClientError};
use kafka_wire::frame::{SendBuffer, Splitter};
use kafka_wire::messages::HeartbeatRequest;
use kafka_wire::requests::Requests;
use kafka_wire::sasl::{Rejected, SaslError};
use kafka_wire::{DecodeOptions, KafkaMessage};

#[derive(Debug, KafkaMessage)]
#[kafka(requests)]
enum Request {
    Heartbeat(#[allow(dead_code, reason = "only errors are tested")] HeartbeatRequest),
}

/// The kind after `?`. Checks that the text and the error itself are kept.
fn kind<T, E: Error + 'static>(result: Result<T, E>) -> ErrorKind
where
    io::Error: From<E>,
{
    let text = result.as_ref().err().unwrap().to_string();
    let converted = || -> io::Result<T> { Ok(result?) };
    let error = converted().err().unwrap();
    assert_eq!(error.to_string(), text);
    assert!(error.get_ref().unwrap().is::<E>());
    error.kind()
}

#[test]
fn codec_errors_map_to_io_error_kinds() {
    let mut splitter = Splitter::new(DecodeOptions::new());
    splitter.push(b"\xff\xff");
    assert_eq!(kind(splitter.finish()), ErrorKind::UnexpectedEof);
    splitter.push(b"\xff\xff");
    assert_eq!(kind(splitter.next_frame()), ErrorKind::InvalidData);
    assert_eq!(kind(HeartbeatRequest::default().to_bytes(99)), ErrorKind::InvalidInput);
}

#[test]
fn server_errors_map_to_io_error_kinds() {
    let request_error_kind = |frame| kind(Request::from_frame(&Bytes::from_static(frame)));
    assert_eq!(
        request_error_kind(b"\0\0\0\x0a\0\x0c\0\0\0\0\0\x07\xff\xff"),
        ErrorKind::InvalidData
    );
    assert_eq!(
        request_error_kind(b"\0\0\0\x0a\0\x03\0\0\0\0\0\x07\xff\xff"),
        ErrorKind::Unsupported
    );
    let rejected = SaslError::from(Rejected::new("wrong user or password"));
    assert_eq!(kind(Err::<(), _>(rejected)), ErrorKind::PermissionDenied);
}

#[test]
fn client_errors_map_to_io_error_kinds() {
    let (mut client, mut out) = (Client::new(None), SendBuffer::new());
    let request = HeartbeatRequest::default();
    assert_eq!(kind(client.enqueue(&request, &mut out)), ErrorKind::Unsupported);
    assert_eq!(kind(client.enqueue_at(&request, 99, &mut out)), ErrorKind::InvalidInput);
    let unsolicited = Bytes::from_static(b"\0\0\0\x04\0\0\0\x07");
    assert_eq!(kind(client.handle_frame(&unsolicited)), ErrorKind::InvalidData);

    let socket_error = ClientError::from(io::Error::from_raw_os_error(104));
    assert_eq!(io::Error::from(socket_error).raw_os_error(), Some(104));
}
