//! Password-based mechanisms: PLAIN (RFC 4616) and SCRAM (RFC 5802, RFC 7677).
//!
//! As in Kafka, names and passwords are their UTF-8 bytes without SASLprep, and there is no channel
//! binding.

mod credentials;
mod empty;
mod hash;
mod login;
mod passwords;
mod plain;
mod scram;

use std::fmt;
use std::str::FromStr;

pub use credentials::{Credentials, ScramCredential, Users};
pub use hash::ScramHash;
pub use login::Login;
pub use passwords::Passwords;

use super::Rejected;

/// A password-based SASL mechanism. `FromStr` and `Display` use its Kafka name.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum PasswordMechanism {
    /// Sends the password itself; use it only over TLS.
    Plain,
    /// Each side proves that it knows the password, without sending it.
    Scram(ScramHash),
}

impl PasswordMechanism {
    /// `SCRAM-SHA-256`.
    pub const SCRAM_SHA_256: Self = Self::Scram(ScramHash::Sha256);
    /// `SCRAM-SHA-512`.
    pub const SCRAM_SHA_512: Self = Self::Scram(ScramHash::Sha512);
    /// `PLAIN`, `SCRAM-SHA-256` and `SCRAM-SHA-512`.
    pub const ALL: [Self; 3] = [Self::Plain, Self::SCRAM_SHA_256, Self::SCRAM_SHA_512];

    /// The name in SaslHandshake, such as `SCRAM-SHA-256`.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Plain => "PLAIN",
            Self::Scram(ScramHash::Sha256) => "SCRAM-SHA-256",
            Self::Scram(ScramHash::Sha512) => "SCRAM-SHA-512",
        }
    }
}

impl fmt::Display for PasswordMechanism {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.name())
    }
}

impl FromStr for PasswordMechanism {
    type Err = UnknownMechanism;

    fn from_str(name: &str) -> Result<Self, UnknownMechanism> {
        Self::ALL.into_iter().find(|known| known.name() == name).ok_or(UnknownMechanism(()))
    }
}

/// The error returned when a string does not name a [`PasswordMechanism`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct UnknownMechanism(());

impl fmt::Display for UnknownMechanism {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("unknown SASL mechanism; write PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512")
    }
}

impl std::error::Error for UnknownMechanism {}

/// Builds the rejection for both an unknown user and a wrong password, so that a client cannot tell
/// them apart.
fn wrong_credentials(user: &str) -> Rejected {
    Rejected::new("wrong user or password").with_user(user)
}

/// Checks the authorization identity (authzid). As in Kafka, a client can only act as itself.
fn check_identity(identity: &str, user: &str) -> Result<(), Rejected> {
    match identity.is_empty() || identity == user {
        true => Ok(()),
        false => {
            Err(Rejected::new("the authorization identity must match the username").with_user(user))
        }
    }
}
