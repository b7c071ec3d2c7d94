//! Traits for implementing SASL mechanisms.

use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;
use core::fmt;

use bytes::Bytes;

use crate::codec::KafkaString;

/// The mechanisms that a listener offers.
pub trait Mechanisms {
    /// The state of one exchange. Use `Box<dyn ServerMechanism + Send>` to offer several
    /// mechanisms.
    type Mechanism: ServerMechanism;

    /// The names of the enabled mechanisms, such as `PLAIN`, to report to clients.
    fn names(&self) -> Vec<KafkaString>;

    /// Starts an exchange; `None` if the listener does not offer `name`.
    fn start(&self, name: &str) -> Option<Self::Mechanism>;
}

/// The server side of one exchange. For an async mechanism, implement `server::AsyncMechanism`
/// instead.
pub trait ServerMechanism {
    /// Evaluates a token from the client. The token is untrusted input.
    ///
    /// # Errors
    /// If the client's credentials are wrong, or if the token is malformed.
    fn step(&mut self, token: &[u8]) -> Result<ServerStep, Rejected>;
}

impl<M: ServerMechanism + ?Sized> ServerMechanism for Box<M> {
    fn step(&mut self, token: &[u8]) -> Result<ServerStep, Rejected> {
        (**self).step(token)
    }
}

/// The client side of a SASL mechanism. The same value is reused for re-authentication.
pub trait ClientMechanism {
    /// The mechanism's name, such as `PLAIN`.
    fn name(&self) -> &str;

    /// Returns the next token to send, or `None` if the exchange is complete. `token` is `None` on
    /// the first call of an exchange, and the server's token afterwards.
    ///
    /// # Errors
    /// If the server's proof is wrong, or if its token is malformed.
    fn step(&mut self, token: Option<&[u8]>) -> Result<Option<Bytes>, Rejected>;
}

/// The result of evaluating a client token.
#[derive(Clone)]
pub struct ServerStep {
    pub(super) token: Bytes,
    pub(super) done: Option<Done>,
}

#[derive(Clone)]
pub(super) struct Done {
    pub(super) principal: KafkaString,
    pub(super) lifetime_ms: Option<u64>,
}

impl ServerStep {
    /// Continues the exchange by sending `token` to the client as a challenge.
    #[must_use]
    pub fn next(token: impl Into<Bytes>) -> Self {
        Self { token: token.into(), done: None }
    }

    /// Completes the exchange, authenticating the client as `principal`.
    #[must_use]
    pub fn done(principal: impl Into<KafkaString>) -> Self {
        let done = Done { principal: principal.into(), lifetime_ms: None };
        Self { token: Bytes::new(), done: Some(done) }
    }

    /// Adds a token for the client, such as a proof of the server's identity.
    #[must_use]
    pub fn with_token(self, token: impl Into<Bytes>) -> Self {
        Self { token: token.into(), ..self }
    }

    /// Sets the session lifetime in milliseconds. The client must re-authenticate before it ends
    /// (KIP-368). This takes effect only on the final step of an exchange.
    ///
    /// A lifetime of zero ends the session immediately, but the client reads zero as unlimited. For
    /// an unlimited session, do not call this method. Reject a credential that has no time left.
    #[must_use]
    pub fn with_lifetime_ms(mut self, lifetime_ms: u64) -> Self {
        if let Some(done) = &mut self.done {
            done.lifetime_ms = Some(lifetime_ms);
        }
        self
    }

    /// The session lifetime set by [`with_lifetime_ms`](Self::with_lifetime_ms), if any.
    #[must_use]
    pub fn lifetime_ms(&self) -> Option<u64> {
        self.done.as_ref()?.lifetime_ms
    }
}

impl fmt::Debug for ServerStep {
    /// Omits the token, which may be a secret.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ServerStep")
            .field("principal", &self.done.as_ref().map(|done| &done.principal))
            .finish_non_exhaustive()
    }
}

/// An authentication failure reported by a mechanism. The message is sent to the client in the
/// SaslAuthenticate response, so it must not contain a secret or reveal whether the username or the
/// password was wrong.
#[derive(Debug, Clone, Eq)]
pub struct Rejected {
    pub(super) text: String,
    user: Option<String>,
}

impl Rejected {
    /// Creates a rejection with a message for the client.
    #[must_use]
    pub fn new(text: impl Into<String>) -> Self {
        Self { text: text.into(), user: None }
    }

    /// Attaches the claimed username for the server's log. It is not sent to the client.
    #[must_use]
    pub fn with_user(self, user: impl Into<String>) -> Self {
        Self { user: Some(user.into()), ..self }
    }

    /// The claimed username, if the exchange got that far. This is untrusted input.
    #[must_use]
    pub fn user(&self) -> Option<&str> {
        self.user.as_deref()
    }
}

/// Compares only the message sent to the client.
impl PartialEq for Rejected {
    fn eq(&self, other: &Self) -> bool {
        self.text == other.text
    }
}

impl fmt::Display for Rejected {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

impl core::error::Error for Rejected {}
