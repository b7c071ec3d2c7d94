//! Changes to SCRAM users, and the migration of users that a release before 0.2.0 stored.

use kafka_wire::KafkaString;
use kafka_wire::internal::truncated;
use kafka_wire::logs::LogRecords;
use kafka_wire::messages::{RemoveUserScramCredentialRecord, UserScramCredentialRecord};
use kafka_wire::records::{Decompressor, RecordBatch};
use kafka_wire::sasl::{PasswordMechanism, ScramCredential, ScramHash};
use kafka_wire::server::Refused;
use tracing::warn;

use super::draft::Draft;
use super::records::{Change, NO_USER};
use crate::access::users::{HASHES, Origin, Users};
use crate::limits::check_capacity;

/// The credentials for one password.
pub(crate) type Pair = [(ScramHash, ScramCredential); 2];

impl Draft<'_> {
    /// Replaces both credentials of a user.
    pub(crate) fn set_password(&mut self, name: &str, pair: Pair) -> Result<(), Refused> {
        self.check_user_capacity(name)?;
        for (hash, credential) in pair {
            self.write_scram(name, hash, credential, Origin::Password);
        }
        Ok(())
    }

    /// Stores a client's credential. If it changes a password that the broker derived both
    /// credentials from, the other one is deleted, because the client does not send the password.
    pub(crate) fn set_scram(
        &mut self,
        name: &str,
        hash: ScramHash,
        credential: ScramCredential,
    ) -> Result<(), Refused> {
        self.check_user_capacity(name)?;
        self.write_scram(name, hash, credential, Origin::Client);
        if let Some(other) = self.users.superseded(name) {
            self.remove_scram(name, other);
        }
        Ok(())
    }

    /// Deletes a credential, and the other one if the broker derived both from one password.
    pub(crate) fn revoke_password(&mut self, name: &str, hash: ScramHash) {
        if HASHES.into_iter().all(|hash| self.users.is_derived(name, hash)) {
            HASHES.into_iter().for_each(|hash| self.remove_scram(name, hash));
        } else {
            self.remove_scram(name, hash);
        }
    }

    pub(crate) fn remove_scram(&mut self, name: &str, hash: ScramHash) {
        self.write_removal(name, hash);
        self.remember_bootstrap();
    }

    /// Stores what [`infer_origins`] found, because the next snapshot loses that evidence. Also
    /// completes the password changes that an older release applied to only one credential.
    pub(crate) fn migrate_users(&mut self) {
        for name in Vec::from_iter(self.users.scram.keys().cloned()) {
            if let Some(hash) = self.users.superseded(&name) {
                warn!(
                    user = truncated(&name),
                    mechanism = PasswordMechanism::Scram(hash).name(),
                    "deleting a credential that still accepts the user's previous password"
                );
                self.remove_scram(&name, hash);
            }
            for hash in HASHES {
                if self.users.origin(&name, hash) == Some(Origin::InferredPassword) {
                    self.tag_as_derived(&name, hash);
                }
            }
        }
        self.remember_bootstrap();
    }

    /// Links the credentials of a first user if their origin is unknown and both match `password`.
    pub(crate) fn migrate_first_user(&mut self, name: &str, password: &str) {
        let is_known = HASHES.map(|hash| self.users.origin(name, hash).is_some());
        if is_known == [true; 2] {
            return;
        }
        let matches = |hash| Some(has_password(hash, self.users.credential(name, hash)?, password));
        match HASHES.map(matches) {
            [Some(true), Some(true)] if is_known == [false; 2] => {
                HASHES.into_iter().for_each(|hash| self.tag_as_derived(name, hash));
            }
            // `password` can be the old or the new one, so neither credential can be deleted.
            [Some(first), Some(second)] if first != second => warn!(
                user = truncated(name),
                "the first user's two SCRAM credentials have different passwords; if one is \
                 outdated, change or delete that credential"
            ),
            _ => {}
        }
    }

    /// Records that the store has had users, if no credential is left to show it.
    fn remember_bootstrap(&mut self) {
        if self.users.is_bootstrapped && self.users.scram.is_empty() {
            self.write_removal(NO_USER, ScramHash::Sha256);
        }
    }

    fn check_user_capacity(&self, name: &str) -> Result<(), Refused> {
        let users = &self.users.scram;
        check_capacity(users.len() - usize::from(users.contains_key(name)), [name])
    }

    fn tag_as_derived(&mut self, name: &str, hash: ScramHash) {
        if let Some(credential) = self.users.credential(name, hash).cloned() {
            self.write_scram(name, hash, credential, Origin::Password);
        }
    }

    fn write_scram(
        &mut self,
        name: &str,
        hash: ScramHash,
        credential: ScramCredential,
        origin: Origin,
    ) {
        let mut record = UserScramCredentialRecord {
            name: name.into(),
            mechanism: hash.number(),
            salt: credential.salt,
            stored_key: credential.stored_key,
            server_key: credential.server_key,
            iterations: credential.iterations.cast_signed(),
            ..Default::default()
        };
        origin.store_in(&mut record);
        self.write(Change::Scram(record));
    }

    fn write_removal(&mut self, name: &str, hash: ScramHash) {
        self.write(Change::RemoveScram(RemoveUserScramCredentialRecord {
            name: name.into(),
            mechanism: hash.number(),
            ..Default::default()
        }));
    }
}

/// Recognizes a replayed `batch` in which an older release stored both credentials for one
/// password. A client cannot write such a batch, because a request may name each user only once.
pub(super) fn infer_origins(users: &mut Users, batch: &RecordBatch<'_>) {
    if let Some(name) = user_of_untagged_pair(batch) {
        let keys = HASHES.map(|hash| (name.clone(), hash.number()));
        users.origins.extend(keys.map(|key| (key, Origin::InferredPassword)));
    }
}

fn user_of_untagged_pair(batch: &RecordBatch<'_>) -> Option<KafkaString> {
    batch.records_count().filter(|count| *count == 2)?;
    let mut decompressor = Decompressor::default();
    let mut names =
        batch.records(&mut decompressor).ok()?.map(|record| {
            match Change::from_slices(None, record.ok()?.value).ok()?.record {
                Change::Scram(record) if Origin::of(&record).is_none() => Some(record.name),
                _ => None,
            }
        });
    let first = names.next()??;
    let second = names.next()??;
    (first == second).then_some(first)
}

fn has_password(hash: ScramHash, stored: &ScramCredential, password: &str) -> bool {
    let salt = stored.salt.expose();
    let iterations = stored.iterations;
    let salted = hash.salted_password(password, salt, iterations);
    let derived = ScramCredential::from_salted_password(hash, &salted, salt, iterations);
    derived.stored_key.expose() == stored.stored_key.expose()
}
