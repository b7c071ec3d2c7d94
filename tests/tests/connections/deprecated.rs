//! Tests that a program with the earlier names compiles and works.
#![allow(deprecated, clippy::unwrap_used, reason = "that is the test, and it fails by panicking")]

use bytes::{Buf, Bytes};
use kafka_wire::client::{Client, ClientError};
use kafka_wire::frame::{RequestFrame, SendBuffer};
use kafka_wire::messages::{ApiVersionsRequest, ProduceRequest};
use kafka_wire::requests::{Received, Requests};
use kafka_wire::tokio::Connection;
use kafka_wire::{DecodeOptions, KafkaMessage, SupportedVersions};

#[derive(KafkaMessage)]
#[kafka(requests)]
enum Request {
    ApiVersions(ApiVersionsRequest),
    Produce(ProduceRequest),
}

fn drain(out: &mut SendBuffer) -> Bytes {
    out.copy_to_bytes(out.remaining())
}

/// The response to a frame; empty if it has none.
fn serve(frame: &Bytes) -> Bytes {
    let Received { request, responder, .. } = Request::from_frame(frame).unwrap();
    let is_awaited = RequestFrame::from_bytes(frame).unwrap().awaits_response();
    assert_eq!(responder.is_awaited(), is_awaited);
    let mut out = SendBuffer::new();
    match request {
        Request::ApiVersions(request) => {
            responder.to(&request).encode(&Request::api_versions(), &mut out).unwrap();
        }
        Request::Produce(request) => {
            let response = responder.to(&request);
            assert_eq!([response.is_awaited(), is_awaited], [request.acks != 0; 2]);
            response.encode(&Default::default(), &mut out).unwrap();
        }
    }
    drain(&mut out)
}

#[test]
fn deprecated_client_and_server_methods_still_work() -> Result<(), ClientError> {
    let (mut client, mut out) = (Client::new(None), SendBuffer::new());
    let call = client.put_api_versions(&ApiVersionsRequest::default(), Some(3), &mut out)?;
    let frame = serve(&drain(&mut out));
    let response = call.decode(&client.accept(&frame)?)?;
    assert_eq!(client.take_api_versions(3, &response)?, None);
    let unsolicited = client.accept(&frame).unwrap_err();
    assert_eq!(unsolicited.to_string(), ClientError::NothingAsked.to_string());

    client.put_unanswered(&ProduceRequest::default(), &mut out)?;
    assert!(serve(&drain(&mut out)).is_empty());
    let request = ProduceRequest { acks: 1, ..Default::default() };
    assert_eq!(client.put(&request, &mut out)?.version(), 13);
    assert!(!serve(&drain(&mut out)).is_empty());
    assert_eq!(client.put_at(&request, 7, &mut out)?.version(), 7);
    Ok(())
}

#[tokio::test]
async fn deprecated_tokio_client_methods_still_work() -> Result<(), ClientError> {
    let (ours, theirs) = tokio::io::duplex(1024);
    let mut client = kafka_wire::tokio::Client::new(ours, None);
    client.core().set_supported(SupportedVersions::of::<Request>());
    client.send_unanswered(&ProduceRequest::default()).await?;
    let frame = Connection::new(theirs, DecodeOptions::new()).next_frame().await?;
    assert!(serve(&frame.unwrap()).is_empty());
    Ok(())
}
