//! SASL user credentials.

use std::collections::BTreeMap;

use kafka_wire::messages::UserScramCredentialRecord;
use kafka_wire::sasl::{ScramCredential, ScramHash};
use kafka_wire::{KafkaString, SecretBytes};

pub(crate) const HASHES: [ScramHash; 2] = [ScramHash::Sha256, ScramHash::Sha512];

/// The tag of a credential record's [`Origin`], far above Kafka's tags. Releases before 0.2.0 ignore
/// the tag, and preserve it in snapshots.
const ORIGIN_TAG: u32 = 10_000;

#[derive(Debug, Clone, Default)]
pub(crate) struct Users {
    /// PLAIN passwords. These are never persisted.
    pub(crate) passwords: BTreeMap<KafkaString, SecretBytes>,
    /// SCRAM credentials, keyed by user and mechanism id.
    pub(crate) scram: BTreeMap<KafkaString, BTreeMap<i8, ScramCredential>>,
    /// The origin of each SCRAM credential, if it is known.
    pub(crate) origins: BTreeMap<(KafkaString, i8), Origin>,
    /// Whether the store had a user at startup, or a user's credential was ever deleted. A first
    /// user is then no longer created.
    pub(crate) is_bootstrapped: bool,
}

/// How a SCRAM credential was created.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Origin {
    /// A client set it, independently of the user's other credential.
    Client,
    /// The broker derived both of the user's credentials from one password.
    Password,
    /// Same as `Password`, but inferred from the log, because the record has no tag.
    InferredPassword,
}

impl Origin {
    pub(crate) fn store_in(self, record: &mut UserScramCredentialRecord) {
        record.unknown_tagged_fields.insert(ORIGIN_TAG, vec![u8::from(self != Self::Client)]);
    }

    pub(crate) fn of(record: &UserScramCredentialRecord) -> Option<Self> {
        let is_password = *record.unknown_tagged_fields.get(ORIGIN_TAG)?.first()? != 0;
        Some(if is_password { Self::Password } else { Self::Client })
    }
}

impl Users {
    pub(crate) fn credential(&self, name: &str, hash: ScramHash) -> Option<&ScramCredential> {
        self.scram.get(name)?.get(&hash.number())
    }

    pub(crate) fn origin(&self, name: &str, hash: ScramHash) -> Option<Origin> {
        self.origins.get(&(name.into(), hash.number())).copied()
    }

    /// Whether the credential exists, and the broker derived it from a password.
    pub(crate) fn is_derived(&self, name: &str, hash: ScramHash) -> bool {
        self.origin(name, hash).is_some_and(|origin| origin != Origin::Client)
    }

    /// Returns the hash of the user's credential that still has a replaced password: the broker
    /// derived it, and a client has since set the other one.
    pub(crate) fn superseded(&self, name: &str) -> Option<ScramHash> {
        let is_derived = |hash| self.is_derived(name, hash);
        let is_replaced = |hash| self.credential(name, hash).is_some() && !is_derived(hash);
        let has_changed = HASHES.into_iter().any(is_replaced);
        HASHES.into_iter().find(|hash| has_changed && is_derived(*hash))
    }

    pub(crate) fn put_scram(&mut self, record: &UserScramCredentialRecord) {
        let name = KafkaString::from(record.name.as_str());
        self.scram.entry(name.clone()).or_default().insert(record.mechanism, record.into());
        match Origin::of(record) {
            Some(origin) => self.origins.insert((name, record.mechanism), origin),
            None => self.origins.remove(&(name, record.mechanism)),
        };
    }

    pub(crate) fn remove_scram(&mut self, name: &str, mechanism: i8) {
        self.is_bootstrapped = true;
        self.origins.remove(&(name.into(), mechanism));
        let Some(credentials) = self.scram.get_mut(name) else { return };
        credentials.remove(&mechanism);
        if credentials.is_empty() {
            self.scram.remove(name);
        }
    }
}
