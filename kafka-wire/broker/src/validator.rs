//! Custom validation of produced records.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use kafka_wire::internal::PlainRecords;
use kafka_wire::records::Record;
use kafka_wire::server::Context;
use kafka_wire::{ErrorCode, KafkaString};

use crate::metadata::info::TopicInfo;

mod breakers;
pub(crate) mod calls;
mod wait_budget;

/// The maximum number of record errors in a [`BatchError`].
const MAX_RECORD_ERRORS: usize = 1000;
/// The maximum length of a validator's error message, in characters.
const MAX_MESSAGE_CHARS: usize = 1000;

/// Decides which batches clients may store. Install it with
/// [`Config::with_validator`](crate::Config::with_validator), and implement `validate` as an
/// `async fn`.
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
/// A validated batch is not necessarily stored: a later step can fail, the batch can be a
/// duplicate, or its transaction can abort. Avoid side effects, and return the same result when a
/// batch is retried.
///
/// # Timeouts and outages
/// The batches of one request are validated concurrently, and the connection's next request waits
/// for them. A validator must not block its thread. The producer gets a retriable error if
/// validation takes longer than half of the request's timeout, or if the records being validated
/// exceed [`max_waiting_bytes`](crate::Limits::max_waiting_bytes).
///
/// Each topic has a circuit breaker. It opens when the broker cancels a call after
/// [`validator_timeout`](crate::Limits::validator_timeout). It also opens when a call takes at
/// least a quarter of that time and then panics or returns [`BatchError::retriable`], but only if
/// the request has `acks=0` or its client has disconnected meanwhile. While the breaker is open,
/// the topic's producers get a retriable error immediately. The broker still validates one batch at
/// a time in the background, as a probe, until the validator responds in time.
///
/// A validator outage delays a connection by about two timeouts in total, no matter how many topics
/// are affected. After that, the connection waits for a topic's validation only once a probe for
/// that topic has succeeded. A topic is unaffected if the validator returns for it without waiting.
///
/// If a call panics, its batch fails with `UNKNOWN_SERVER_ERROR`, and the broker keeps running.
pub trait Validator: Send + Sync + 'static {
    /// Validates the batch for one partition. `context` identifies the sender.
    ///
    /// # Errors
    /// Return an error to reject the batch. The request's other partitions are unaffected.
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

/// The reason why a [`Validator`] rejects a batch. The producer receives the messages, each
/// truncated to 1,000 characters.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BatchError {
    pub(crate) code: ErrorCode,
    pub(crate) message: KafkaString,
    /// The error message for each invalid record, keyed by its index in the batch. The map is
    /// sorted because librdkafka expects the errors in index order.
    pub(crate) records: BTreeMap<usize, KafkaString>,
}

impl ProducedBatch {
    /// The topic, with its configs.
    #[must_use]
    pub fn topic(&self) -> &TopicInfo {
        &self.topic
    }

    /// The partition index.
    #[must_use]
    pub fn partition(&self) -> i32 {
        self.partition
    }

    /// The decompressed records. Each `offset` is the record's zero-based index in the batch.
    pub fn records(&self) -> impl Iterator<Item = Record<'_>> + Clone + Send {
        self.records.iter()
    }

    /// Calls `check` for each record.
    ///
    /// # Errors
    /// [`BatchError::invalid`] with the error message of each record that fails the check.
    pub fn check_records<'a, T, E: fmt::Display>(
        &'a self,
        mut check: impl FnMut(Record<'a>) -> Result<T, E>,
    ) -> Result<(), BatchError> {
        let results = self.records().enumerate().map(|(index, record)| (index, check(record)));
        let mut failed = results.filter_map(|(index, result)| Some((index, result.err()?)));
        let Some((index, text)) = failed.next() else { return Ok(()) };

        // Some clients show only the batch-level message.
        let error = BatchError::invalid(format_args!("record {index}: {text}"));
        let errors = [(index, text)].into_iter().chain(failed).take(MAX_RECORD_ERRORS);
        Err(errors.fold(error, |error, (index, text)| error.with_record(index, text)))
    }
}

impl BatchError {
    /// Rejects the batch permanently. The producer gets `INVALID_RECORD` and does not retry.
    #[must_use]
    pub fn invalid(message: impl fmt::Display) -> Self {
        Self::new(ErrorCode::INVALID_RECORD, message)
    }

    /// Reports that the batch cannot be validated now, for example because a schema registry is
    /// down. The producer retries, and the batches of an idempotent producer stay in order.
    ///
    /// The error code is `NOT_ENOUGH_REPLICAS`, which is retriable and tells the client that
    /// nothing was written. A transactional librdkafka producer must still abort its transaction if
    /// it has later batches in flight.
    #[must_use]
    pub fn retriable(message: impl fmt::Display) -> Self {
        Self::new(ErrorCode::NOT_ENOUGH_REPLICAS, message)
    }

    /// Adds an error message for the record at `index` in the batch (KIP-467). Only the first 1,000
    /// record errors are kept.
    #[must_use]
    pub fn with_record(mut self, index: usize, message: impl fmt::Display) -> Self {
        if self.records.len() < MAX_RECORD_ERRORS {
            self.records.insert(index, truncate(message));
        }
        self
    }

    pub(crate) fn new(code: ErrorCode, message: impl fmt::Display) -> Self {
        Self { code, message: truncate(message), records: BTreeMap::new() }
    }
}

impl fmt::Display for BatchError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.message)
    }
}

impl std::error::Error for BatchError {}

fn truncate(text: impl fmt::Display) -> KafkaString {
    format!("{:.MAX_MESSAGE_CHARS$}", text.to_string()).into()
}
