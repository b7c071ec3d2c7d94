//! The server's side of PLAIN and SCRAM.

use std::sync::Arc;
use std::time::Duration;
use std::{fmt, mem};

use super::empty::EmptyPasswords;
use super::hash::text_of;
use super::scram::{Challenged, ClientFirst};
use super::{Credentials, PasswordMechanism, ScramCredential, ScramHash, plain};
use crate::codec::KafkaString;
use crate::sasl::{Mechanisms, Rejected, ServerMechanism, ServerStep};

/// PLAIN, SCRAM-SHA-256 and SCRAM-SHA-512 for a server. The principal is the user's name.
///
/// ```
/// use std::time::Duration;
/// use kafka_wire::sasl::{PasswordMechanism, Passwords, Server, Users};
///
/// let passwords = Passwords::new(Users::new().with("alice", "secret"))
///     .with_mechanisms([PasswordMechanism::SCRAM_SHA_512])
///     .with_session_lifetime(Duration::from_hours(1));
/// let connection = Server::new(passwords.clone()); // one for each connection
/// assert!(connection.session().is_none());
/// ```
///
/// Passwords and proofs are compared in constant time. A client gets the same responses for an
/// unknown user as for a wrong password, because SCRAM sends unknown users a
/// [decoy](Credentials::decoy_secret) challenge. Delegation tokens are rejected, and so are SCRAM
/// messages over 4096 bytes.
///
/// An empty password is always wrong. To recognize one in a SCRAM credential, the first successful
/// authentication with each credential repeats its key derivation, which takes milliseconds.
#[derive(Clone)]
pub struct Passwords {
    credentials: Arc<dyn Credentials>,
    mechanisms: Arc<[PasswordMechanism]>,
    lifetime_ms: Option<u64>,
    decoy_secret: Arc<[u8]>,
    decoy_iterations: u32,
    empty: Arc<EmptyPasswords>,
}

impl Passwords {
    /// Creates a configuration that offers all three mechanisms, with no session expiry.
    #[must_use]
    pub fn new(credentials: impl Credentials) -> Self {
        Self {
            decoy_secret: Arc::from(&credentials.decoy_secret().expose()[..]),
            credentials: Arc::new(credentials),
            mechanisms: PasswordMechanism::ALL.into(),
            lifetime_ms: None,
            decoy_iterations: ScramCredential::DEFAULT_ITERATIONS,
            empty: Arc::default(),
        }
    }

    /// Offers only these mechanisms, like Kafka's `sasl.enabled.mechanisms`.
    #[must_use]
    pub fn with_mechanisms(self, mechanisms: impl IntoIterator<Item = PasswordMechanism>) -> Self {
        Self { mechanisms: mechanisms.into_iter().collect(), ..self }
    }

    /// Expires a session after `lifetime` unless the client re-authenticates, like Kafka's
    /// `connections.max.reauth.ms`. Zero means that sessions never expire.
    #[must_use]
    pub fn with_session_lifetime(self, lifetime: Duration) -> Self {
        let ms = u64::try_from(lifetime.as_nanos().div_ceil(1_000_000)).unwrap_or(u64::MAX);
        Self { lifetime_ms: (ms > 0).then_some(ms), ..self }
    }

    /// Configures the decoy SCRAM challenge that is sent to unknown users, so that they look like
    /// real users. The decoy salt for each username is derived from `secret`, and `iterations` is
    /// the advertised iteration count. The defaults are [`Credentials::decoy_secret`] and 4096
    /// iterations. Call this method if your users have another iteration count.
    #[must_use]
    pub fn with_decoys(self, secret: &[u8], iterations: u32) -> Self {
        Self { decoy_secret: secret.into(), decoy_iterations: iterations, ..self }
    }

    fn decoy(&self, user: &str, hash: ScramHash) -> ScramCredential {
        let random = hash.hmac(&self.decoy_secret, user.as_bytes());
        ScramCredential {
            salt: text_of(&random).into_bytes().into(),
            stored_key: random.clone().into(),
            server_key: random.into(),
            iterations: self.decoy_iterations,
        }
    }

    fn admit(&self, user: &str) -> ServerStep {
        match self.lifetime_ms {
            Some(lifetime_ms) => ServerStep::done(user).with_lifetime_ms(lifetime_ms),
            None => ServerStep::done(user),
        }
    }
}

/// Omits the credentials and the secret.
impl fmt::Debug for Passwords {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Passwords")
            .field("mechanisms", &self.mechanisms)
            .field("lifetime_ms", &self.lifetime_ms)
            .finish_non_exhaustive()
    }
}

impl Mechanisms for Passwords {
    type Mechanism = Box<dyn ServerMechanism + Send>;

    fn names(&self) -> Vec<KafkaString> {
        self.mechanisms.iter().map(|mechanism| mechanism.name().into()).collect()
    }

    fn start(&self, name: &str) -> Option<Self::Mechanism> {
        let mechanism = self.mechanisms.iter().find(|mechanism| mechanism.name() == name)?;
        Some(Box::new(Exchange { passwords: self.clone(), state: State::First(*mechanism) }))
    }
}

struct Exchange {
    passwords: Passwords,
    state: State,
}

enum State {
    First(PasswordMechanism),
    Proof(Box<Challenged>),
    /// The client was admitted or rejected. It gets no second attempt.
    Ended,
}

impl ServerMechanism for Exchange {
    fn step(&mut self, token: &[u8]) -> Result<ServerStep, Rejected> {
        let passwords = &self.passwords;
        match mem::replace(&mut self.state, State::Ended) {
            // PLAIN completes in a single step.
            State::First(PasswordMechanism::Plain) => {
                Ok(passwords.admit(plain::verify(token, &*passwords.credentials)?))
            }
            // Anyone could compute the decoys of an empty secret.
            State::First(PasswordMechanism::Scram(_)) if passwords.decoy_secret.is_empty() => {
                Err(Rejected::new(
                    "SCRAM is disabled, because the server's `Credentials::decoy_secret` is empty",
                ))
            }
            // The first SCRAM message names the user. Send a challenge even if the user does not
            // exist.
            State::First(PasswordMechanism::Scram(hash)) => {
                let first = ClientFirst::parse(token)?;
                // Compute the decoy for known users too, so that timing does not reveal whether the
                // user exists.
                let decoy = passwords.decoy(&first.user, hash);
                let credential = passwords.credentials.scram(&first.user, hash);

                let (message, challenged) = first.challenge(hash, credential, decoy);
                self.state = State::Proof(Box::new(challenged));
                Ok(ServerStep::next(message))
            }
            // The client proves that it knows the password, and the server does the same.
            State::Proof(challenged) => {
                let (user, message) = challenged.verify(token, &passwords.empty)?;
                Ok(passwords.admit(&user).with_token(message))
            }
            State::Ended => Err(Rejected::new("the SASL exchange has already ended")),
        }
    }
}
