//! Transaction coordinator settings.

use super::marker::Protocol;
use crate::config::{ConfigError, parse};

/// The settings of [`Transactions`](super::Transactions), with Kafka's names and defaults.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct TransactionConfig {
    /// `transaction.max.timeout.ms`: the longest transaction timeout that a producer may request.
    pub max_timeout_ms: i32,
    /// `transactional.id.expiration.ms`: how long an idle transactional id is kept.
    pub id_expiration_ms: i32,
    /// `offsets.topic.num.partitions`: decides which partition AddOffsetsToTxn adds.
    pub offsets_partitions: i32,
    /// `transaction.version`: the protocol used when the coordinator itself aborts a transaction,
    /// after a timeout or to fence a producer. With [`Protocol::V2`], a producer whose transaction
    /// timed out can recover by sending InitProducerId.
    pub protocol: Protocol,
    /// The memory limit for all transactional ids and their partition lists. New ids are accepted
    /// until three quarters of it are in use. A request that would exceed the limit gets
    /// `POLICY_VIOLATION`. Kafka has no such limit.
    ///
    /// An existing id may always use 1 KiB for its partition list, enough for 60 partitions of one
    /// topic or a few partitions each of four topics. If all ids do so at the same time, memory use
    /// can reach three times the limit.
    pub max_bytes: usize,
    /// Whether a transactional id gets a new producer id at its first epoch bump after each
    /// coordinator load. Enable this if your log can be restored from a backup, because the epoch
    /// after the stored one may already have been issued. It is disabled by default, so producer
    /// ids and epochs match Kafka's.
    ///
    /// A renewed producer id starts at epoch 0, or at epoch 1 for an InitProducerId request without
    /// a producer id, because clients such as Flink take epoch 0 to mean that the transactional id
    /// was never used. After the first renewal, requests with any other producer id are fenced.
    ///
    /// The stored records gain two tagged fields, which Kafka ignores. They let a retry with the
    /// previous producer id and epoch get the same response, even after a restart.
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
    /// Changes a setting by its Kafka name. Returns `false` if the name is unknown.
    ///
    /// # Errors
    /// If `value` is invalid for the setting.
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
