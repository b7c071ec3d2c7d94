//! The limits of a server, and the errors that name them.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::time::Duration;
use std::{fmt, io};

use crate::options::DecodeOptions;
use crate::sasl::UNAUTHENTICATED_FRAME_LIMIT;

/// What clients may take from a server. Unless a field says otherwise, a connection that exceeds a
/// limit is closed with a [`Limit`] as its error. Where Kafka has such a setting, the field has its
/// name.
///
/// ```
/// let mut limits = kafka_wire::server::Limits::default();
/// limits.max_connections = 100;
/// ```
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Limits {
    /// Connections at a time. Default: 10,000.
    pub max_connections: usize,
    /// Connections at a time from one address; for IPv6, from one /64 network. Default: 1,000.
    pub max_connections_per_ip: usize,
    /// The addresses that have their own limit in place of `max_connections_per_ip`. An IPv6 address
    /// here stands for itself, not for its network. Default: none.
    pub max_connections_per_ip_overrides: BTreeMap<IpAddr, usize>,
    /// How long a connection may go without progress, also while a handler runs or the peer does not
    /// read. Progress is a byte of a frame in either direction, or a request that starts or ends.
    /// Default: 10 minutes.
    pub connections_max_idle: Duration,
    /// The size of a frame. Default: 100 MiB.
    pub socket_request_max_bytes: usize,
    /// The size of a frame before authentication. It can only be lowered. Default: 512 KiB.
    pub sasl_server_max_receive_size: usize,
    /// The memory for the requests of all connections, from their arrival until they are answered: their
    /// frames, and what they take when decoded. Frames up to 8 KiB and decoded requests up to 64 KiB do
    /// not count, so that small requests always pass. Default: 512 MiB.
    ///
    /// A connection that finds no room waits. It is closed only if its frame exceeds this limit alone,
    /// or if it waits for `connections_max_idle`.
    ///
    /// Produce requests may fill all of this memory. Other requests may fill half, so that long polls
    /// leave room for producers. Connections that have not authenticated may fill a 64th. One frame of
    /// each of these three kinds may exceed the limit, so that unfinished frames cannot deadlock.
    pub queued_max_request_bytes: usize,
    /// The memory for the responses of all connections, until they are written. Responses up to 8 KiB
    /// do not count. Default: 256 MiB.
    ///
    /// The fetches of `kafka-broker` get less as this memory fills, and wait while it is full. Other
    /// responses never wait. While it is full, a connection is closed if its peer has read less than
    /// `min_frame_rate` for 5 seconds.
    pub queued_max_response_bytes: usize,
    /// The memory for one decoded request besides its frame. Default: `None`, which leaves it to
    /// [`DecodeOptions::memory_limit`].
    pub request_memory: Option<usize>,
    /// How far a frame that has begun may fall behind `min_frame_rate`. Arriving faster makes up for
    /// lost time, and saves none for later. Default: 1 minute.
    pub frame_timeout: Duration,
    /// The rate in bytes per second at which a frame may take any time. Default: 16 KiB.
    pub min_frame_rate: usize,
    /// The time to authenticate with SASL, and the time for the handshake of a wrapper such as TLS.
    /// Each step of a later re-authentication has this time too. Default: 30 seconds.
    pub authentication_timeout: Duration,
    /// How long the answer to a failed authentication is held back. Default: 100 ms.
    pub connection_failed_authentication_delay: Duration,
    /// After the peer's stream has ended or after an error, how long the peer may read nothing of the
    /// remaining responses. They are then discarded, and the handlers go on. It also bounds the time to
    /// [drain](super::Gate::drain) a connection. Default: 30 seconds.
    pub half_close_timeout: Duration,
    /// Requests of one connection that have started and are not answered. At this number, the next
    /// one waits. Default: 16.
    pub max_in_flight: usize,
    /// The memory for the Produce requests that one connection may have in flight beyond
    /// `max_in_flight`, for clients that send a request for each partition. Each counts with 2 KiB more
    /// than it takes, here and in `queued_max_request_bytes`, of which half must stay free. Default: 0.
    pub max_in_flight_produce_bytes: usize,
    /// The time for requests in flight after the server is told to shut down. Default: 10 seconds.
    pub shutdown_grace: Duration,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            max_connections: 10_000,
            max_connections_per_ip: 1_000,
            max_connections_per_ip_overrides: BTreeMap::new(),
            connections_max_idle: Duration::from_secs(10 * 60),
            socket_request_max_bytes: 100 << 20,
            sasl_server_max_receive_size: UNAUTHENTICATED_FRAME_LIMIT,
            queued_max_request_bytes: 512 << 20,
            queued_max_response_bytes: 256 << 20,
            request_memory: None,
            frame_timeout: Duration::from_secs(60),
            min_frame_rate: 16 << 10,
            authentication_timeout: Duration::from_secs(30),
            connection_failed_authentication_delay: Duration::from_millis(100),
            half_close_timeout: Duration::from_secs(30),
            max_in_flight: 16,
            max_in_flight_produce_bytes: 0,
            shutdown_grace: Duration::from_secs(10),
        }
    }
}

impl Limits {
    pub(super) fn decode_options(&self) -> DecodeOptions {
        let options = DecodeOptions::new().with_frame_limit(self.socket_request_max_bytes);
        self.request_memory.map_or(options, |bytes| options.with_memory_limit(bytes))
    }
}

/// The one of the [`Limits`] that closed a connection.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Limit {
    /// [`Limits::max_connections`].
    MaxConnections,
    /// [`Limits::max_connections_per_ip`].
    MaxConnectionsPerIp,
    /// [`Limits::connections_max_idle`].
    ConnectionsMaxIdle,
    /// [`Limits::socket_request_max_bytes`].
    SocketRequestMaxBytes {
        /// The size that the frame announced.
        size: usize,
    },
    /// [`Limits::sasl_server_max_receive_size`].
    SaslServerMaxReceiveSize {
        /// The size that the frame announced.
        size: usize,
    },
    /// [`Limits::queued_max_request_bytes`].
    QueuedMaxRequestBytes,
    /// [`Limits::frame_timeout`].
    FrameTimeout,
    /// [`Limits::authentication_timeout`].
    AuthenticationTimeout,
    /// [`Limits::half_close_timeout`].
    HalfCloseTimeout,
    /// [`Limits::queued_max_response_bytes`].
    QueuedMaxResponseBytes,
}

impl Limit {
    /// The limit inside `error`, if it has one.
    #[must_use]
    pub fn of(error: &io::Error) -> Option<Self> {
        error.get_ref()?.downcast_ref().copied()
    }
}

impl fmt::Display for Limit {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::MaxConnections => "too many connections (max_connections)",
            Self::MaxConnectionsPerIp => {
                "too many connections from this address (max_connections_per_ip)"
            }
            Self::ConnectionsMaxIdle => "idle for too long (connections_max_idle)",
            Self::SocketRequestMaxBytes { size } => {
                return write!(f, "a frame of {size} bytes is too large (socket_request_max_bytes)");
            }
            Self::SaslServerMaxReceiveSize { size } => {
                return write!(
                    f,
                    "a frame of {size} bytes is too large before authentication (sasl_server_max_receive_size)"
                );
            }
            Self::QueuedMaxRequestBytes => {
                "no memory for a frame (queued_max_request_bytes)"
            }
            Self::QueuedMaxResponseBytes => {
                "responses were not read while others needed their memory (queued_max_response_bytes)"
            }
            Self::FrameTimeout => "a frame was not finished in time (frame_timeout)",
            Self::AuthenticationTimeout => "not authenticated in time (authentication_timeout)",
            Self::HalfCloseTimeout => {
                "responses were not delivered in time after the stream ended (half_close_timeout)"
            }
        })
    }
}

impl std::error::Error for Limit {}

impl From<Limit> for io::Error {
    fn from(limit: Limit) -> Self {
        let kind = match limit {
            Limit::ConnectionsMaxIdle
            | Limit::FrameTimeout
            | Limit::AuthenticationTimeout
            | Limit::HalfCloseTimeout => io::ErrorKind::TimedOut,
            _ => io::ErrorKind::QuotaExceeded,
        };
        Self::new(kind, limit)
    }
}
