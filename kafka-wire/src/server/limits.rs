//! Server resource limits, and the errors for exceeding them.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::time::Duration;
use std::{fmt, io};

use crate::options::DecodeOptions;
use crate::sasl::UNAUTHENTICATED_FRAME_LIMIT;

/// Resource limits of a server. Unless a field says otherwise, a connection that exceeds a limit is
/// closed with a [`Limit`] error. Fields are named after the equivalent Kafka setting, if there is
/// one.
///
/// ```
/// let mut limits = kafka_wire::server::Limits::default();
/// limits.max_connections = 100;
/// ```
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Limits {
    /// Maximum concurrent connections. Default: 10,000.
    pub max_connections: usize,
    /// Maximum concurrent connections per IPv4 address or IPv6 /64 network. Default: 1,000.
    pub max_connections_per_ip: usize,
    /// Per-address overrides of `max_connections_per_ip`. An IPv6 entry matches only that address,
    /// not its network. Default: none.
    pub max_connections_per_ip_overrides: BTreeMap<IpAddr, usize>,
    /// Idle timeout. It also applies while a handler is running or the peer is not reading. It
    /// resets when any part of a frame is sent or received, and when a request starts or ends.
    /// Default: 10 minutes.
    pub connections_max_idle: Duration,
    /// Maximum request frame size. Default: 100 MiB.
    pub socket_request_max_bytes: usize,
    /// Maximum frame size before authentication. Default: 512 KiB. You can lower this limit, but
    /// values above the default have no effect.
    pub sasl_server_max_receive_size: usize,
    /// Memory budget for requests across all connections. It covers both the frame and the decoded
    /// request, from arrival until the response. Frames up to 8 KiB and decoded requests up to 64
    /// KiB are exempt, so that small requests never block. Default: 512 MiB.
    ///
    /// When the budget is exhausted, connections wait (backpressure). A connection is closed only
    /// if a single frame exceeds the whole budget, or if the wait lasts `connections_max_idle`.
    ///
    /// Produce requests may use the whole budget. Other requests may use half, so that long polls
    /// cannot starve producers. Unauthenticated connections may use 1/64. In each of these three
    /// classes, one frame at a time may exceed the limit, so that partially received frames cannot
    /// deadlock waiting for each other's memory.
    pub queued_max_request_bytes: usize,
    /// Memory budget for unsent responses across all connections. Responses up to 8 KiB are exempt.
    /// Default: 256 MiB.
    ///
    /// In `kafka-broker`, fetches return less data as the budget fills, and wait while it is
    /// exhausted. Other responses never wait. While the budget is exhausted, a connection is closed
    /// if its peer reads more slowly than `min_frame_rate` over 5 seconds.
    pub queued_max_response_bytes: usize,
    /// Memory limit for one decoded request, excluding its frame. Default: `None`, which uses
    /// [`DecodeOptions::memory_limit`]. A request with a set, a map or an enum with data gets its
    /// higher limit only up to `queued_max_request_bytes`.
    pub request_memory: Option<usize>,
    /// Timeout for receiving the rest of a frame after its first bytes arrive. The deadline is
    /// extended by one second for every `min_frame_rate` bytes received, but the remaining time
    /// never exceeds this timeout. Default: 1 minute.
    pub frame_timeout: Duration,
    /// Minimum transfer rate in bytes per second. A frame that arrives at least this fast never
    /// times out. Default: 16 KiB.
    pub min_frame_rate: usize,
    /// Timeout for SASL authentication. The same duration applies separately to a transport
    /// handshake, such as TLS, and to each re-authentication step. Default: 30 seconds.
    pub authentication_timeout: Duration,
    /// Delay before responding to a failed authentication. Default: 100 ms.
    pub connection_failed_authentication_delay: Duration,
    /// Write timeout after the peer half-closes or an error occurs. If the peer reads nothing for
    /// this long, the remaining responses are discarded, but handlers keep running. It also limits
    /// the time to [drain](super::Gate::drain) a connection. Default: 30 seconds.
    pub half_close_timeout: Duration,
    /// Maximum in-flight requests per connection. Further requests wait. Default: 16.
    pub max_in_flight: usize,
    /// Memory that each connection may use for additional in-flight Produce requests once it has
    /// reached `max_in_flight`. This helps clients that send one request per partition. Default: 0.
    ///
    /// Each additional request is charged its size plus 2 KiB, against both this limit and
    /// `queued_max_request_bytes`. It is admitted only if half of the `queued_max_request_bytes`
    /// budget stays free.
    pub max_in_flight_produce_bytes: usize,
    /// How long in-flight requests may keep running after shutdown begins. Default: 10 seconds.
    pub shutdown_grace: Duration,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            max_connections: 10_000,
            max_connections_per_ip: 1_000,
            max_connections_per_ip_overrides: BTreeMap::new(),
            connections_max_idle: Duration::from_mins(10),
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

/// Identifies which of the [`Limits`] caused a connection to close.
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
        /// The frame size in bytes, from its size prefix.
        size: usize,
    },
    /// [`Limits::sasl_server_max_receive_size`].
    SaslServerMaxReceiveSize {
        /// The frame size in bytes, from its size prefix.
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
    /// Returns the exceeded limit, if that is what caused `error`.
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
                "request memory budget exceeded (queued_max_request_bytes)"
            }
            Self::QueuedMaxResponseBytes => {
                "client reads too slowly and the response budget is full (queued_max_response_bytes)"
            }
            Self::FrameTimeout => "timed out receiving a frame (frame_timeout)",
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
