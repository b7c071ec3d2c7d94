//! Tests that a producer with `acks = 0` notices when the proxy closes its connection.

use std::io;

use kafka_wire::messages::{MetadataRequest, MetadataResponse, ProduceRequest};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};

use crate::proxy::brokers::Proxy;
use crate::proxy::enforcement::{connect, request, response};

fn produce() -> Vec<u8> {
    request(&ProduceRequest { acks: 0, ..Default::default() }, 9)
}

#[tokio::test(flavor = "multi_thread")]
async fn producers_write_fails_after_the_broker_has_closed() -> io::Result<()> {
    let listener = TcpListener::bind("127.0.0.1:0").await?;
    let proxy = Proxy::start(&listener.local_addr()?.to_string(), &[]);
    let mut client = TcpStream::connect(&proxy.address).await?;
    let (mut broker, _) = listener.accept().await?;

    let mut requests = [request(&MetadataRequest::default(), 9), produce()].concat();
    client.write_all(&requests).await?;
    broker.read_exact(&mut requests).await?;
    let metadata = response(&MetadataResponse::default(), 9);
    broker.write_all(&metadata).await?;
    drop(broker);

    let mut received = Vec::new();
    client.read_to_end(&mut received).await?;
    assert_eq!(received, metadata);
    // This exceeds the socket buffers, so it can succeed only if the proxy drains the connection.
    assert!(client.write_all(&vec![0; 64 << 20]).await.is_err());
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn refused_acks_0_produce_closes_the_connection_after_earlier_responses() -> io::Result<()> {
    let (proxy, mut client, mut broker) = connect(&["--refuse=Produce=44"]).await?;
    let metadata = request(&MetadataRequest::default(), 9);
    client.send(&[&metadata[..], &produce(), &metadata].concat()).await;

    assert_eq!(broker.next().await.expect("a request"), metadata);
    assert_eq!(broker.next().await, None);
    broker.send(&response(&MetadataResponse::default(), 9)).await;
    assert!(client.next().await.is_some());
    assert_eq!(client.next().await, None);

    let (_, _, errors) = proxy.stop();
    assert!(
        errors.ends_with("--refuse rejected a request that cannot get an error response\n"),
        "{errors}"
    );
    Ok(())
}
