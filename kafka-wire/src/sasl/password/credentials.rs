//! Server-side user credentials.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::hash::{ScramHash, random_text};
use crate::codec::SecretBytes;
use crate::messages::UserScramCredentialRecord;

/// The source of a server's credentials, in the form that Kafka stores: the password for PLAIN, and
/// derived keys for SCRAM.
///
/// The methods are called synchronously while a frame is handled, so serve them from memory. They
/// should take the same time for known and unknown users.
pub trait Credentials: Send + Sync + 'static {
    /// The user's PLAIN password; `None` if the user cannot authenticate with PLAIN.
    fn password(&self, user: &str) -> Option<SecretBytes>;

    /// The user's SCRAM credential for `hash`; `None` if the user cannot authenticate with it.
    fn scram(&self, user: &str, hash: ScramHash) -> Option<ScramCredential>;

    /// The secret from which the SCRAM salts of unknown users are derived, so that a client cannot
    /// tell which users exist. [`Passwords::new`](super::Passwords::new) calls this once.
    ///
    /// Generate at least 16 random bytes, and store them with the SCRAM credentials. The secret must
    /// be the same wherever the users' salts are: after a restart, and on every node. Without SCRAM
    /// users, it can be empty, which rejects every SCRAM authentication.
    fn decoy_secret(&self) -> SecretBytes;
}

impl<C: Credentials + ?Sized> Credentials for Arc<C> {
    fn password(&self, user: &str) -> Option<SecretBytes> {
        (**self).password(user)
    }

    fn scram(&self, user: &str, hash: ScramHash) -> Option<ScramCredential> {
        (**self).scram(user, hash)
    }

    fn decoy_secret(&self) -> SecretBytes {
        (**self).decoy_secret()
    }
}

/// The salt and keys that a server stores instead of a password, for one SCRAM hash function (RFC
/// 5802). It has the same fields as Kafka's [`UserScramCredentialRecord`] and converts from it.
#[derive(Debug, Clone)]
pub struct ScramCredential {
    /// The salt with which the password was hashed.
    pub salt: SecretBytes,
    /// The hash of the client key, used to verify the client's proof.
    pub stored_key: SecretBytes,
    /// The key that the server uses to prove its identity to the client.
    pub server_key: SecretBytes,
    /// The PBKDF2 iteration count. Kafka allows 4096 to 16384.
    pub iterations: u32,
}

impl ScramCredential {
    /// Kafka's default iteration count, which is also its minimum.
    pub const DEFAULT_ITERATIONS: u32 = 4096;

    /// Derives the credential of a password, with a random salt and the default iterations.
    /// [`Passwords`](super::Passwords) never authenticates a client with an empty password.
    ///
    /// # Panics
    /// If the operating system's random number generator fails.
    #[must_use]
    pub fn new(hash: ScramHash, password: &str) -> Self {
        let salt = random_text().into_bytes();
        let iterations = Self::DEFAULT_ITERATIONS;
        let salted_password = hash.salted_password(password, &salt, iterations);
        Self::from_salted_password(hash, &salted_password, &salt, iterations)
    }

    /// Derives the credential from the fields of an AlterUserScramCredentials request.
    #[must_use]
    pub fn from_salted_password(
        hash: ScramHash,
        salted_password: &[u8],
        salt: &[u8],
        iterations: u32,
    ) -> Self {
        Self {
            salt: salt.to_vec().into(),
            stored_key: hash.digest(&hash.client_key(salted_password)).into(),
            server_key: hash.hmac(salted_password, b"Server Key").into(),
            iterations,
        }
    }
}

impl From<&UserScramCredentialRecord> for ScramCredential {
    fn from(record: &UserScramCredentialRecord) -> Self {
        Self {
            salt: record.salt.clone(),
            stored_key: record.stored_key.clone(),
            server_key: record.server_key.clone(),
            iterations: record.iterations.try_into().unwrap_or(0),
        }
    }
}

/// A fixed, in-memory set of users. Each can authenticate with every mechanism.
#[derive(Debug, Clone)]
pub struct Users {
    by_name: BTreeMap<String, User>,
    /// As random as the users' salts, and shared by the same clones.
    decoy_secret: SecretBytes,
}

#[derive(Debug, Clone)]
struct User {
    password: SecretBytes,
    sha256: ScramCredential,
    sha512: ScramCredential,
}

impl Users {
    /// Creates an empty set of users.
    ///
    /// # Panics
    /// If the operating system's random number generator fails.
    #[must_use]
    pub fn new() -> Self {
        Self { by_name: BTreeMap::new(), decoy_secret: random_text().into_bytes().into() }
    }

    /// Adds a user, or replaces a user's password. This derives the keys for SCRAM, which is slow
    /// on purpose. A user with an empty password cannot authenticate.
    ///
    /// # Panics
    /// If the operating system's random number generator fails.
    #[must_use]
    pub fn with(mut self, user: &str, password: &str) -> Self {
        let credentials = User {
            password: password.as_bytes().to_vec().into(),
            sha256: ScramCredential::new(ScramHash::Sha256, password),
            sha512: ScramCredential::new(ScramHash::Sha512, password),
        };
        self.by_name.insert(user.into(), credentials);
        self
    }
}

impl Default for Users {
    fn default() -> Self {
        Self::new()
    }
}

impl Credentials for Users {
    fn password(&self, user: &str) -> Option<SecretBytes> {
        self.by_name.get(user).map(|user| user.password.clone())
    }

    fn scram(&self, user: &str, hash: ScramHash) -> Option<ScramCredential> {
        self.by_name.get(user).map(|user| match hash {
            ScramHash::Sha256 => user.sha256.clone(),
            ScramHash::Sha512 => user.sha512.clone(),
        })
    }

    fn decoy_secret(&self) -> SecretBytes {
        self.decoy_secret.clone()
    }
}
