//! The host's check of produced records.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use kafka_wire::records::{__PlainRecords as PlainRecords, Record};
use kafka_wire::server::Context;
use kafka_wire::{ErrorCode, KafkaString};

use crate::metadata::info::TopicInfo;

pub(crate) mod calls;
mod hangs;

/// The most records that an error names, and the most characters of each text in it.
const MOST_RECORDS: usize = 1000;
const LONGEST_TEXT: usize = 1000;

/// Decides which batches clients may store, for [`Config::with_validator`](crate::Config::with_validator).
/// Write `validate` as an `async fn`.
///
/// ```
/// use kafka_broker::kafka_wire::server::Context;
/// use kafka_broker::{BatchError, ProducedBatch, Validator};
///
/// struct NeedsKeys;
///
/// impl Validator for NeedsKeys {
///     async fn validate(&self, batch: &ProducedBatch, _: &Context) -> Result<(), BatchError> {
///         batch.check_records(|record| record.key.ok_or("the record needs a key"))
///     }
/// }
/// ```
///
/// The broker calls it for each batch of each Produce request, after authorization and Kafka's own
/// checks. It does not call it for [`Broker::append`](crate::Broker::append).
///
/// A call does not mean that the batch is stored. A later step can fail, a producer can repeat a batch,
/// and a transaction can abort. Give a repeated batch the same verdict, and do nothing but check.
///
/// # Waiting
/// The batches of one request are checked concurrently, and the connection's next request waits for
/// them. After half of the request's timeout, the broker tells the producer to retry. It also does so
/// while the records in unfinished calls exceed [`max_waiting_bytes`](crate::Limits::max_waiting_bytes).
///
/// The broker drops a call after [`validator_timeout`](crate::Limits::validator_timeout). From then on,
/// no connection waits for that topic, whose producers are told at once to retry. One of its batches at
/// a time still gets a call, until such a call ends in time.
///
/// If a call panics, its batch fails with `UNKNOWN_SERVER_ERROR`, and the broker goes on.
pub trait Validator: Send + Sync + 'static {
    /// Checks the batch for one partition. `context` tells who has sent it.
    ///
    /// # Errors
    /// If the broker must not store the batch. The other partitions of the request go on.
    fn validate(
        &self,
        batch: &ProducedBatch,
        context: &Context,
    ) -> impl Future<Output = Result<(), BatchError>> + Send;
}

/// The records that a client wants to append to a partition.
#[derive(Debug, Clone)]
pub struct ProducedBatch {
    pub(crate) topic: Arc<TopicInfo>,
    pub(crate) partition: i32,
    pub(crate) records: PlainRecords,
}

/// Why a [`Validator`] refuses a batch. The producer gets the texts, each cut to 1,000 characters.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BatchError {
    pub(crate) code: ErrorCode,
    pub(crate) message: KafkaString,
    /// By index, because librdkafka expects that order.
    pub(crate) records: BTreeMap<usize, KafkaString>,
}

impl ProducedBatch {
    /// The topic, with its configs.
    #[must_use]
    pub fn topic(&self) -> &TopicInfo {
        &self.topic
    }

    /// The partition's index.
    #[must_use]
    pub fn partition(&self) -> i32 {
        self.partition
    }

    /// The records, decompressed. Each `offset` is the record's index in the batch, from 0.
    pub fn records(&self) -> impl Iterator<Item = Record<'_>> + Clone + Send {
        self.records.iter()
    }

    /// Calls `check` for each record.
    ///
    /// # Errors
    /// [`BatchError::invalid`] with the text of each record that fails.
    pub fn check_records<'a, T, E: fmt::Display>(
        &'a self,
        mut check: impl FnMut(Record<'a>) -> Result<T, E>,
    ) -> Result<(), BatchError> {
        let results = self.records().enumerate().map(|(index, record)| (index, check(record)));
        let mut failed = results.filter_map(|(index, result)| Some((index, result.err()?)));
        let Some((index, text)) = failed.next() else { return Ok(()) };

        // Some clients show only the text of the batch.
        let error = BatchError::invalid(format_args!("record {index}: {text}"));
        let all = [(index, text)].into_iter().chain(failed).take(MOST_RECORDS);
        Err(all.fold(error, |error, (index, text)| error.with_record(index, text)))
    }
}

impl BatchError {
    /// The batch is wrong, and the producer must not send it again. It gets `INVALID_RECORD`.
    #[must_use]
    pub fn invalid(message: impl fmt::Display) -> Self {
        Self::new(ErrorCode::INVALID_RECORD, message)
    }

    /// The batch cannot be checked now, for example because a schema registry is down. The producer
    /// sends it again, and no later batch of an idempotent producer overtakes it.
    ///
    /// The code is `NOT_ENOUGH_REPLICAS`, which clients retry, and which says that nothing was written.
    /// If librdkafka has later batches of a transaction in flight, it must abort that transaction.
    #[must_use]
    pub fn retriable(message: impl fmt::Display) -> Self {
        Self::new(ErrorCode::NOT_ENOUGH_REPLICAS, message)
    }

    /// Names a record that is at fault, by its index in the batch (KIP-467). The error keeps the first
    /// 1,000 that are named.
    #[must_use]
    pub fn with_record(mut self, index: usize, message: impl fmt::Display) -> Self {
        if self.records.len() < MOST_RECORDS {
            self.records.insert(index, cut(message));
        }
        self
    }

    pub(crate) fn new(code: ErrorCode, message: impl fmt::Display) -> Self {
        Self { code, message: cut(message), records: BTreeMap::new() }
    }
}

impl fmt::Display for BatchError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for BatchError {}

fn cut(text: impl fmt::Display) -> KafkaString {
    format!("{:.LONGEST_TEXT$}", text.to_string()).into()
}
