//! The other end of a connection, and its address.

use std::net::{IpAddr, Ipv6Addr, SocketAddr};
use std::sync::Arc;

use super::sync::Signal;
use crate::codec::KafkaString;

/// The other end of a connection.
#[derive(Debug, Clone)]
pub struct Peer {
    address: SocketAddr,
    pub(super) principal: Option<KafkaString>,
    pub(super) stop: Arc<Signal>,
}

impl Peer {
    /// Creates the peer for a stream that does not come from [`Gate::accept`](super::Gate::accept).
    #[must_use]
    pub fn new(address: SocketAddr) -> Self {
        Self::accepted(address, Arc::default())
    }

    pub(super) fn accepted(mut address: SocketAddr, stop: Arc<Signal>) -> Self {
        address.set_ip(address.ip().to_canonical());
        Self { address, principal: None, stop }
    }

    /// Sets the principal authenticated by the transport, for example from a client certificate.
    #[must_use]
    pub fn with_principal(self, principal: impl Into<KafkaString>) -> Self {
        Self { principal: Some(principal.into()), ..self }
    }

    /// The peer's address. IPv4-mapped IPv6 addresses are converted to IPv4.
    #[must_use]
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// Resolves when the listener that accepted the connection shuts down.
    pub async fn stopping(&self) {
        self.stop.wait().await;
    }
}

/// Returns the key under which `address` is counted for per-address limits. For IPv4, this is the
/// address itself. For IPv6, it is the /64 network, because a host can use any address in its /64.
#[must_use]
pub fn network_of(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(address) => Ipv6Addr::from_bits(address.to_bits() >> 64 << 64).into(),
        address => address,
    }
}
