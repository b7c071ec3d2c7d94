//! The settings of the transaction coordinator.

use super::marker::Protocol;
use crate::config::{ConfigError, parse};

/// The settings of [`Transactions`](super::Transactions), with Kafka's names and defaults.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct TransactionConfig {
    /// `transaction.max.timeout.ms`: the longest timeout that a producer may ask for.
    pub max_timeout_ms: i32,
    /// `transactional.id.expiration.ms`: how long an id without a transaction is kept.
    pub id_expiration_ms: i32,
    /// `offsets.topic.num.partitions`: decides which partition AddOffsetsToTxn adds.
    pub offsets_partitions: i32,
    /// `transaction.version`: the protocol in which the coordinator aborts on its own, after a
    /// timeout or for a new producer. In [`Protocol::V2`], a producer whose transaction timed out
    /// can go on with InitProducerId.
    pub protocol: Protocol,
    /// The memory for all transactional ids and their partitions. New ids may fill three quarters
    /// of it. A request that needs more gets `POLICY_VIOLATION`. Kafka has no such limit.
    ///
    /// A known id may always have 1 KiB of partitions, which is 60 of one topic, or a few of four. If
    /// all ids do that at once, they take up to three times this memory.
    pub max_bytes: usize,
    /// Whether the first new epoch of a replayed id comes with a new producer id. Turn this on if your
    /// log can be restored from a backup: the stored epoch plus one may then have been given out before.
    /// It is off by default, which gives Kafka's numbers.
    ///
    /// The records then have two tagged fields that Kafka skips, so that a retry with the previous
    /// producer id and epoch gets the same answer after a restart too.
    pub renews_producer_ids: bool,
}

impl Default for TransactionConfig {
    fn default() -> Self {
        Self {
            max_timeout_ms: 900_000,
            id_expiration_ms: 604_800_000,
            offsets_partitions: 50,
            protocol: Protocol::V2,
            max_bytes: 64 << 20,
            renews_producer_ids: false,
        }
    }
}

impl TransactionConfig {
    /// Changes the setting that Kafka calls `name`. Returns `false` if there is none.
    ///
    /// # Errors
    /// If the setting does not allow `value`.
    pub fn set(&mut self, name: &str, value: &str) -> Result<bool, ConfigError> {
        let positive = || parse(name, value, 1..=i32::MAX);
        match name {
            "transaction.max.timeout.ms" => self.max_timeout_ms = positive()?,
            "transactional.id.expiration.ms" => self.id_expiration_ms = positive()?,
            "offsets.topic.num.partitions" => self.offsets_partitions = positive()?,
            "transaction.version" => self.protocol = Protocol::of_level(parse(name, value, 0..=2)?),
            _ => return Ok(false),
        }
        Ok(true)
    }
}
