//! Verifies PLAIN (RFC 4616) passwords against SCRAM credentials, because the store keeps no
//! plaintext passwords.

use std::hint::black_box;
use std::sync::atomic::{AtomicU32, Ordering};

use kafka_broker::Broker;
use kafka_broker::kafka_wire::sasl::{
    Credentials, Rejected, ScramCredential, ScramHash, ServerStep,
};
use kafka_broker::kafka_wire::server::AsyncMechanism;
use subtle::ConstantTimeEq;
use tokio::sync::Semaphore;
use tokio::task::spawn_blocking;

const HASHES: [ScramHash; 2] = [ScramHash::Sha256, ScramHash::Sha512];

/// Limits concurrent password hashing, because unauthenticated clients can trigger it.
static HASH_PERMITS: Semaphore = Semaphore::const_new(2);
/// The highest SCRAM iteration count that this process has seen. Every password check does extra
/// hashing to reach this count, so that all checks take equally long.
static MAX_ITERATIONS: AtomicU32 = AtomicU32::new(ScramCredential::DEFAULT_ITERATIONS);

#[derive(Clone)]
pub(super) struct PlainByScram(pub(super) Broker);

impl PlainByScram {
    async fn verify(&self, user: &str, password: &str) -> bool {
        let thread = HASH_PERMITS.acquire().await;
        let credentials = HASHES.map(|hash| (hash, self.0.scram(user, hash)));
        let password = password.to_owned();
        let checked = spawn_blocking(move || {
            // Hashing continues if the client disconnects, so the blocking task owns the permit.
            let _thread = thread;
            let results = credentials.map(|(hash, stored)| compare(hash, stored, &password));
            // Every stored credential must match, so that changing either one revokes the old
            // password.
            results.contains(&Some(true)) && !results.contains(&Some(false))
        });
        checked.await.unwrap_or(false)
    }
}

impl AsyncMechanism for PlainByScram {
    async fn step(&mut self, token: &[u8]) -> Result<ServerStep, Rejected> {
        let parts: Vec<_> = str::from_utf8(token).unwrap_or_default().splitn(4, '\0').collect();
        let [identity, user, password] = parts[..] else {
            return Err(Rejected::new(
                "malformed PLAIN token; expected identity, user and password",
            ));
        };
        if !identity.is_empty() && identity != user {
            return Err(
                Rejected::new("the authorization identity must match the username").with_user(user)
            );
        }
        if password.is_empty() || !self.verify(user, password).await {
            return Err(Rejected::new("wrong user or password").with_user(user));
        }
        Ok(ServerStep::done(user))
    }
}

/// Returns whether `password` matches the `stored` SCRAM credential, or `None` if there is no
/// credential. The same hashing work is done even without a credential, so timing does not reveal
/// which users exist.
fn compare(hash: ScramHash, stored: Option<ScramCredential>, password: &str) -> Option<bool> {
    let iterations = stored
        .as_ref()
        .map_or(ScramCredential::DEFAULT_ITERATIONS, |credential| credential.iterations);
    let max_iterations = MAX_ITERATIONS.fetch_max(iterations, Ordering::Relaxed).max(iterations);
    black_box(hash.salted_password(password, b"padding", max_iterations - iterations + 1));

    let salt = stored.as_ref().map_or(&b"decoy"[..], |credential| credential.salt.expose());
    let salted = hash.salted_password(password, salt, iterations);
    let supplied =
        black_box(ScramCredential::from_salted_password(hash, &salted, salt, iterations));
    Some(supplied.stored_key.expose().ct_eq(stored?.stored_key.expose()).into())
}
