//! Detects whether a listener rejected the connection because it requires TLS or SASL.

use kafka_wire::ErrorCode;
use kafka_wire::messages::SaslHandshakeRequest;
use kafka_wire::tokio::Client;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;

/// A TLS record with an empty ClientHello, which a TLS server answers with an alert.
const EMPTY_HELLO: &[u8] = b"\x16\x03\x01\x00\x04\x01\x00\x00\x00";
/// The start of a TLS record with an alert.
const ALERT: [u8; 2] = [0x15, 0x03];

/// Returns a hint if the listener at `address` requires TLS.
pub(crate) async fn wants_tls(address: &str) -> Option<String> {
    let mut stream = TcpStream::connect(address).await.ok()?;
    stream.write_all(EMPTY_HELLO).await.ok()?;
    let mut head = [0; 2];
    stream.read_exact(&mut head).await.ok()?;
    (head == ALERT).then(|| unsupported_hint("TLS"))
}

/// Returns a hint if the listener requires SASL; `client` must be a new connection. A SASL listener
/// accepts ApiVersions, and responds to an empty handshake with its supported mechanisms.
pub(crate) async fn wants_sasl(mut client: Client<TcpStream>) -> Option<String> {
    let response = client.send(&SaslHandshakeRequest::default()).await.ok()?;
    let mechanisms: Vec<_> = response.mechanisms.iter().map(|name| name.as_str()).collect();
    (response.error_code == ErrorCode::UNSUPPORTED_SASL_MECHANISM)
        .then(|| unsupported_hint(&format!("SASL authentication ({})", mechanisms.join(", "))))
}

fn unsupported_hint(wanted: &str) -> String {
    format!(
        "the listener requires {wanted}, which quorum does not support; use a PLAINTEXT listener"
    )
}
