//! SASL user credentials.

use std::collections::BTreeMap;

use kafka_wire::sasl::ScramCredential;
use kafka_wire::{KafkaString, SecretBytes};

#[derive(Debug, Clone, Default)]
pub(crate) struct Users {
    /// PLAIN passwords. These are never persisted.
    pub(crate) passwords: BTreeMap<KafkaString, SecretBytes>,
    /// SCRAM credentials, keyed by user and mechanism id.
    pub(crate) scram: BTreeMap<KafkaString, BTreeMap<i8, ScramCredential>>,
}

impl Users {
    pub(crate) fn remove_scram(&mut self, name: &str, mechanism: i8) {
        let Some(credentials) = self.scram.get_mut(name) else { return };
        credentials.remove(&mechanism);
        if credentials.is_empty() {
            self.scram.remove(name);
        }
    }
}
