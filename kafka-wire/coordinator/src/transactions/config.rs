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
    /// `offsets.topic.num.partitions`: the partition count of `__consumer_offsets`. AddOffsetsToTxn
    /// uses it to find the group's partition, which it adds to the transaction.
    pub offsets_partitions: i32,
    /// `transaction.version`: the protocol used when the coordinator itself aborts a transaction,
    /// after a timeout or to fence a producer. With [`Protocol::V2`], a producer whose transaction
    /// timed out can recover by sending InitProducerId.
    pub protocol: Protocol,
    /// The memory limit for all transactional ids and their partition lists. New ids are accepted
    /// only until three quarters of the limit are in use. A request that would exceed the limit
    /// gets `POLICY_VIOLATION`. Kafka has no such limit.
    ///
    /// An existing id may always use 1 KiB for its partition list, enough for 60 partitions of one
    /// topic or a few partitions each of four topics. If all ids do so at the same time, memory use
    /// can reach three times the limit.
    pub max_bytes: usize,
    /// Whether to renew producer ids after the coordinator is loaded from its log. If enabled, the
    /// first epoch bump of each loaded transactional id allocates a new producer id.
    ///
    /// Enable this if your log can be restored from a backup. After a restore, the next epoch of a
    /// stored producer id may already have been issued to a producer. This setting is disabled by
    /// default, so that producer ids and epochs match Kafka's.
    ///
    /// A renewed producer id normally starts at epoch 0. If the InitProducerId request has no
    /// producer id, it starts at epoch 1 instead, because clients such as Flink take epoch 0 to
    /// mean that the transactional id was never used. After the first renewal, requests with any
    /// producer id other than the current one are fenced.
    ///
    /// With this setting, the stored records have two extra tagged fields, which Kafka ignores.
    /// They let a client that retries with its previous producer id and epoch get the same
    /// response, even after the coordinator restarts.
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
