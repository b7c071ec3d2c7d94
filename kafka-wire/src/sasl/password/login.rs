//! The client's side of PLAIN and SCRAM.

use std::{fmt, mem};

use bytes::Bytes;

use super::scram::{Proved, Started};
use super::{PasswordMechanism, plain};
use crate::sasl::{ClientMechanism, Rejected};

/// A client's username and password, for PLAIN or SCRAM.
///
/// Pass it to the blocking or tokio client's `authenticate` method, or to the sans-I/O
/// [`Client`](crate::sasl::Client).
///
/// With SCRAM, the exchange succeeds only if the server proves that it knows the password and
/// requests 4096 to 16384 iterations, Kafka's range. The exchange panics if the operating system's
/// random number generator cannot provide a nonce.
#[derive(Clone)]
pub struct Login {
    mechanism: PasswordMechanism,
    user: String,
    password: String,
    state: State,
}

#[derive(Clone)]
enum State {
    Idle,
    PlainSent,
    Started(Started),
    Proved(Proved),
}

impl Login {
    /// Creates client credentials. They can be reused for any number of authentications.
    #[must_use]
    pub fn new(
        mechanism: PasswordMechanism,
        user: impl Into<String>,
        password: impl Into<String>,
    ) -> Self {
        Self { mechanism, user: user.into(), password: password.into(), state: State::Idle }
    }
}

/// Omits the password.
impl fmt::Debug for Login {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Login")
            .field("mechanism", &self.mechanism)
            .field("user", &self.user)
            .finish_non_exhaustive()
    }
}

impl ClientMechanism for Login {
    fn name(&self) -> &str {
        self.mechanism.name()
    }

    fn step(&mut self, token: Option<&[u8]>) -> Result<Option<Bytes>, Rejected> {
        let (message, state) = match (mem::replace(&mut self.state, State::Idle), token) {
            // Without a token from the server, a new exchange starts.
            (_, None) => match self.mechanism {
                PasswordMechanism::Plain => {
                    (plain::token(&self.user, &self.password)?, State::PlainSent)
                }
                PasswordMechanism::Scram(hash) => {
                    let (message, started) = Started::new(hash, &self.user);
                    (message, State::Started(started))
                }
            },
            // The client answers the challenge with its proof.
            (State::Started(started), Some(token)) => {
                let (message, proved) = started.prove(token, &self.password)?;
                (message, State::Proved(proved))
            }
            // The server must prove that it knows the password too.
            (State::Proved(proved), Some(token)) => return proved.verify(token).map(|()| None),
            // With PLAIN, any token from the server means success.
            (State::PlainSent, Some(_)) => return Ok(None),
            (State::Idle, Some(_)) => return Err(Rejected::new("no SASL exchange is in progress")),
        };

        self.state = state;
        Ok(Some(message.into()))
    }
}
