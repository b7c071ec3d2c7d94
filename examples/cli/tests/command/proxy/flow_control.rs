//! Tests slow peers and ctrl-c.

#[cfg(target_os = "linux")]
mod backpressure;

use std::io;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};

use crate::proxy::brokers::Proxy;

/// SaslHandshake 0 for PLAIN: raw tokens of any size follow.
const HANDSHAKE: &[u8] = b"\0\0\0\x11\0\x11\0\0\0\0\0\x07\xff\xff\0\x05PLAIN";
const SHAKEN: &[u8] = b"\0\0\0\x0a\0\0\0\x07\0\0\0\0\0\0";

struct Pair {
    proxy: Proxy,
    client: TcpStream,
    broker: TcpStream,
}

/// Connects a client and a broker through the proxy, and completes the handshake.
async fn pair() -> io::Result<Pair> {
    let listener = TcpListener::bind("127.0.0.1:0").await?;
    let proxy = Proxy::start(&listener.local_addr()?.to_string(), &[]);
    let mut client = TcpStream::connect(&proxy.address).await?;
    client.write_all(HANDSHAKE).await?;
    let (mut broker, _) = listener.accept().await?;
    let mut request = vec![0; HANDSHAKE.len()];
    broker.read_exact(&mut request).await?;
    assert_eq!(request, HANDSHAKE);
    broker.write_all(SHAKEN).await?;
    let mut response = vec![0; SHAKEN.len()];
    client.read_exact(&mut response).await?;
    assert_eq!(response, SHAKEN);
    Ok(Pair { proxy, client, broker })
}

#[tokio::test(flavor = "multi_thread")]
async fn in_flight_requests_complete_after_sigint() -> io::Result<()> {
    let Pair { proxy, mut client, mut broker } = pair().await?;
    client.write_all(b"\0\0\0\x05token").await?;
    let mut token = [0; 9];
    broker.read_exact(&mut token).await?;
    proxy.interrupt();
    // The proxy passes no further request on.
    assert_eq!(broker.read(&mut [0]).await?, 0);
    broker.write_all(b"\0\0\0\x06answer").await?;
    let mut reply = [0; 10];
    client.read_exact(&mut reply).await?;
    assert_eq!(&reply, b"\0\0\0\x06answer");
    assert_eq!(client.read(&mut [0]).await?, 0);
    let (code, _, errors) = proxy.end();
    assert_eq!((code, errors.as_str()), (Some(0), ""));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_second_ctrl_c_does_not_wait_for_requests_in_flight() -> io::Result<()> {
    let Pair { proxy, mut client, mut broker } = pair().await?;
    client.write_all(b"\0\0\0\x05token").await?;
    broker.read_exact(&mut [0; 9]).await?;
    proxy.interrupt();
    assert_eq!(broker.read(&mut [0]).await?, 0);
    proxy.interrupt();
    // The client and the broker are still there.
    let (code, _, errors) = proxy.end();
    assert_eq!((code, errors.as_str()), (Some(0), "proxy: requests are still in flight\n"));
    drop((client, broker));
    Ok(())
}
