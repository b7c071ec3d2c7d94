//! SASL authentication state machines for clients and servers.
//!
//! [`Server`] and [`Client`] enforce the message order of Kafka's SASL protocol. Both are sans-I/O.
//! After an error, flush the buffer and close the connection.
//!
//! The `sasl-mechanisms` feature has PLAIN, SCRAM-SHA-256 and SCRAM-SHA-512: `Passwords` for a
//! server and `Login` for a client. For another mechanism, implement [`ServerMechanism`] or
//! [`ClientMechanism`].
//!
//! - Before authentication, a client may send only ApiVersions, SaslHandshake and SaslAuthenticate.
//! - After SaslHandshake version 0, tokens are sent raw: size-prefixed, with no request header
//!   (KIP-43). After version 1, they are sent in SaslAuthenticate requests (KIP-152).
//! - A session can have a lifetime. Before it expires, the client re-authenticates on the same
//!   connection, with the same mechanism and principal (KIP-368), at most once per second.
//!
//! This example implements a custom mechanism, a minimal PLAIN (RFC 4616), on both sides:
//!
//! ```
//! use kafka_wire::KafkaString;
//! use kafka_wire::bytes::{Buf, Bytes};
//! use kafka_wire::client;
//! use kafka_wire::frame::SendBuffer;
//! use kafka_wire::sasl::{
//!     Client, ClientMechanism, Mechanisms, Progress, Rejected, Server, ServerEvent,
//!     ServerMechanism, ServerStep,
//! };
//!
//! /// What the listener offers: PLAIN, with one user.
//! struct Listener;
//!
//! impl Mechanisms for Listener {
//!     type Mechanism = PlainServer;
//!
//!     fn names(&self) -> Vec<KafkaString> {
//!         vec!["PLAIN".into()]
//!     }
//!
//!     fn start(&self, name: &str) -> Option<PlainServer> {
//!         (name == "PLAIN").then_some(PlainServer)
//!     }
//! }
//!
//! struct PlainServer;
//!
//! impl ServerMechanism for PlainServer {
//!     fn step(&mut self, token: &[u8]) -> Result<ServerStep, Rejected> {
//!         // An identity to act as, which may be empty, a user and a password.
//!         let mut parts = token.split(|byte| *byte == 0);
//!         let parts = (parts.next(), parts.next(), parts.next(), parts.next());
//!         match parts {
//!             // Real code compares in constant time.
//!             (Some(b"" | b"alice"), Some(b"alice"), Some(b"secret"), None) => {
//!                 Ok(ServerStep::done("alice").with_lifetime_ms(60_000))
//!             }
//!             _ => Err(Rejected::new("wrong user or password")),
//!         }
//!     }
//! }
//!
//! struct PlainClient {
//!     user: &'static str,
//!     password: &'static str,
//! }
//!
//! impl ClientMechanism for PlainClient {
//!     fn name(&self) -> &str {
//!         "PLAIN"
//!     }
//!
//!     fn step(&mut self, token: Option<&[u8]>) -> Result<Option<Bytes>, Rejected> {
//!         Ok(match token {
//!             None => Some(format!("\0{}\0{}", self.user, self.password).into()),
//!             Some(_) => None, // the server has nothing to add
//!         })
//!     }
//! }
//!
//! let (mut to_server, mut to_client) = (SendBuffer::new(), SendBuffer::new());
//! let mut server = Server::new(Listener);
//! let mut requests = client::Client::new(Some("c".into()));
//! let mut sasl = Client::new(PlainClient { user: "alice", password: "secret" });
//! # requests.set_supported([(kafka_wire::ApiKey(17), kafka_wire::VersionRange::new(0, 1)),
//! #     (kafka_wire::ApiKey(36), kafka_wire::VersionRange::new(0, 2))].into_iter().collect());
//!
//! // The client knows from ApiVersions what the server supports. Times are milliseconds of any clock.
//! sasl.start(&mut requests, &mut to_server)?;
//! loop {
//!     let frame = to_server.copy_to_bytes(to_server.remaining()); // one frame at a time here
//!     if let ServerEvent::Authenticated = server.handle_frame(&frame, 0, &mut to_client)? {
//!         assert_eq!(server.session().unwrap().principal, "alice");
//!     }
//!     let frame = to_client.copy_to_bytes(to_client.remaining());
//!     match sasl.handle_frame(&frame, 0, &mut requests, &mut to_server)? {
//!         Progress::Continue => {}
//!         Progress::Authenticated => break,
//!     }
//! }
//! assert_eq!(sasl.expires_at_ms(), Some(60_000)); // call `start` again before then
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

mod client;
mod error;
mod mechanism;
#[cfg(feature = "sasl-mechanisms")]
mod password;
mod server;

pub use client::{Client, Progress};
pub use error::SaslError;
pub use mechanism::{ClientMechanism, Mechanisms, Rejected, ServerMechanism, ServerStep};
#[cfg(feature = "sasl-mechanisms")]
pub use password::{
    Credentials, Login, PasswordMechanism, Passwords, ScramCredential, ScramHash, UnknownMechanism,
    Users,
};
pub use server::{Server, ServerEvent, Session};

/// The largest frame that a [`Server`] accepts before authentication, without its size prefix: 512
/// KiB, like Kafka's `sasl.server.max.receive.size`.
pub const UNAUTHENTICATED_FRAME_LIMIT: usize = 512 << 10;

/// The SaslHandshake version that is followed by raw tokens instead of SaslAuthenticate requests.
pub(crate) const RAW_TOKENS: crate::version::ApiVersion = 0;
