//! The users that may log in.

use std::collections::BTreeMap;

use kafka_wire::sasl::{Credentials, ScramCredential, ScramHash};
use kafka_wire::{KafkaString, SecretBytes};

use crate::broker::Broker;

#[derive(Debug, Default)]
pub(crate) struct Users {
    /// For PLAIN.
    pub(crate) passwords: BTreeMap<KafkaString, SecretBytes>,
    /// For SCRAM, by user and by Kafka's number of the mechanism.
    pub(crate) scram: BTreeMap<KafkaString, BTreeMap<i8, ScramCredential>>,
}

impl Credentials for Broker {
    fn password(&self, user: &str) -> Option<SecretBytes> {
        self.state().users.passwords.get(user).cloned()
    }

    fn scram(&self, user: &str, hash: ScramHash) -> Option<ScramCredential> {
        self.state().users.scram.get(user)?.get(&hash.number()).cloned()
    }
}
