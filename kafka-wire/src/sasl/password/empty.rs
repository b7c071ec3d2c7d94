//! Recognizes SCRAM credentials that were derived from an empty password.
//!
//! The check belongs to authentication, because such a credential may already be stored, or come
//! from a client that sends only the salted password.

use std::collections::HashSet;
use std::sync::{Mutex, MutexGuard, PoisonError};

use subtle::ConstantTimeEq;

use super::{ScramCredential, ScramHash};

/// The most credentials to remember, which is two for each of 10,000 users.
const CAPACITY: usize = 20_000;

/// Remembers the stored keys that passed the check, because it is as slow as deriving a credential.
#[derive(Default)]
pub(super) struct EmptyPasswords(Mutex<HashSet<Vec<u8>>>);

impl EmptyPasswords {
    /// Whether the empty password matches `credential`. Call this only after a valid proof, so that
    /// an unknown client cannot cause the work or measure it.
    pub(super) fn matches(&self, hash: ScramHash, credential: &ScramCredential) -> bool {
        let stored_key: &[u8] = credential.stored_key.expose();
        if self.passed().contains(stored_key) {
            return false;
        }

        let salted = hash.salted_password("", credential.salt.expose(), credential.iterations);
        let is_empty = bool::from(hash.digest(&hash.client_key(&salted)).ct_eq(stored_key));
        if !is_empty {
            let mut passed = self.passed();
            if passed.len() == CAPACITY {
                passed.clear();
            }
            passed.insert(stored_key.to_vec());
        }
        is_empty
    }

    fn passed(&self) -> MutexGuard<'_, HashSet<Vec<u8>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
