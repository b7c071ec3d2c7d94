//! Per-partition sequence tracking for idempotent producers.

use alloc::collections::{BTreeMap, VecDeque};

use super::validate::ValidatedBatch;
use crate::error_code::ErrorCode;

/// The number of batches kept per producer to detect retries. It matches the maximum number of
/// in-flight requests of an idempotent producer.
const BATCHES: usize = 5;

/// The idempotent producer state of a partition (KIP-98). It keeps the sequence numbers of each
/// producer's last five batches, so that retried batches are deduplicated.
///
/// **Use this type only if appending cannot fail**, as with an in-memory log.
/// [`check`](Self::check) records a batch before you write it, and cannot be undone. The retry of a
/// failed write is therefore [`Sequence::Repeated`], and acknowledging it loses the records. If
/// writes can fail, use `kafka_coordinator::transactions::PartitionProducers`, which can roll back.
///
/// ```
/// use kafka_wire::records::{
///     BatchOptions, Decompressor, ProducerSequences, RecordBatchBuilder, Sequence,
///     ValidationOptions,
/// };
///
/// let mut builder = RecordBatchBuilder::new(BatchOptions::new().with_producer(7, 0, 0))?;
/// builder.append(1_700_000_000_000, None, Some(b"value"), &[])?;
/// let produced = builder.build()?.into();
/// let mut decompressor = Decompressor::default();
/// let batch = ValidationOptions::new().validate(&produced, 9, 0, &mut decompressor)?;
///
/// let mut producers = ProducerSequences::new(1000);
/// assert_eq!(producers.check(&batch, 500), Ok(Sequence::Next));
/// assert_eq!(producers.check(&batch, 501), Ok(Sequence::Repeated { base_offset: 500 }));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
///
/// # Memory
/// The state tracks at most as many producers as the limit passed to [`new`](Self::new), and uses a
/// few hundred bytes for each. Beyond that limit, it evicts the least recently active producer. An
/// evicted producer is treated as new if it returns. To expire idle producers as Kafka does, call
/// [`forget_expired`](Self::forget_expired) periodically.
#[derive(Debug)]
pub struct ProducerSequences {
    by_id: BTreeMap<i64, Producer>,
    /// Maps the offset of each producer's last batch to its producer id. The first entry is the
    /// least recently active producer.
    by_offset: BTreeMap<i64, i64>,
    limit: usize,
}

#[derive(Debug)]
struct Producer {
    epoch: i16,
    /// The highest timestamp in the last batch.
    timestamp: i64,
    last: VecDeque<Appended>,
}

#[derive(Debug, Clone, Copy)]
struct Appended {
    base_sequence: i32,
    last_sequence: i32,
    base_offset: i64,
}

/// How a batch relates to its producer's earlier batches.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Sequence {
    /// The batch should be appended: it is next in sequence, comes from a new producer, or has no
    /// producer id.
    Next,
    /// The batch is already in the log.
    Repeated {
        /// The offset of the batch's first record in the log.
        base_offset: i64,
    },
}

impl ProducerSequences {
    /// Creates an empty state that tracks at most `limit` producers.
    #[must_use]
    pub const fn new(limit: usize) -> Self {
        Self { by_id: BTreeMap::new(), by_offset: BTreeMap::new(), limit }
    }

    /// The number of tracked producers.
    #[must_use]
    pub fn len(&self) -> usize {
        self.by_id.len()
    }

    /// Whether no producers are tracked.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.by_id.is_empty()
    }

    /// Checks a batch's sequence numbers. Unless the batch is a duplicate, records it as appended
    /// at `base_offset`. This cannot be undone, so the append must not fail.
    ///
    /// # Errors
    /// - `OUT_OF_ORDER_SEQUENCE_NUMBER` (45) if there is a gap in the sequence numbers, or if the
    ///   first batch of a new producer epoch does not start at sequence 0.
    /// - `INVALID_PRODUCER_EPOCH` (47) if the batch's epoch is older than the producer's latest
    ///   epoch.
    pub fn check(
        &mut self,
        batch: &ValidatedBatch,
        base_offset: i64,
    ) -> Result<Sequence, ErrorCode> {
        let id = batch.producer_id();
        let epoch = batch.producer_epoch();
        if id < 0 {
            return Ok(Sequence::Next);
        }
        let base_sequence = batch.base_sequence();
        let last_sequence = batch.last_sequence();
        let is_new = !self.by_id.contains_key(&id);
        let producer = self.by_id.entry(id);
        let producer =
            producer.or_insert_with(|| Producer { epoch, timestamp: -1, last: VecDeque::new() });
        if epoch < producer.epoch {
            return Err(ErrorCode::INVALID_PRODUCER_EPOCH);
        }
        let newest = producer.last.back().copied();
        if epoch == producer.epoch {
            let same = |a: &&Appended| {
                (a.base_sequence, a.last_sequence) == (base_sequence, last_sequence)
            };
            if let Some(known) = producer.last.iter().find(same) {
                return Ok(Sequence::Repeated { base_offset: known.base_offset });
            }
        }
        // Sequence numbers restart at 0 in a new epoch, and wrap to 0 after 2147483647.
        let before = newest.filter(|_| epoch == producer.epoch);
        let next = before.map_or(0, |before| before.last_sequence.wrapping_add(1) & i32::MAX);
        if !is_new && base_sequence != next {
            return Err(ErrorCode::OUT_OF_ORDER_SEQUENCE_NUMBER);
        }
        if epoch > producer.epoch {
            producer.epoch = epoch;
            producer.last.clear();
        }
        if producer.last.len() == BATCHES {
            producer.last.pop_front();
        }
        producer.timestamp = batch.max_timestamp();
        producer.last.push_back(Appended { base_sequence, last_sequence, base_offset });
        if let Some(newest) = newest {
            self.by_offset.remove(&newest.base_offset);
        }
        self.by_offset.insert(base_offset, id);
        if self.by_id.len() > self.limit {
            self.forget_first();
        }
        Ok(Sequence::Next)
    }

    /// Removes producers whose last batch is at least `expiration_ms` old at `now_ms`, unless
    /// `has_open_transaction` returns true for their id. A removed producer is treated as new if it
    /// returns.
    ///
    /// Kafka does this every ten minutes, with a `producer.id.expiration.ms` of one day. As in
    /// Kafka, a batch's age is measured from its highest timestamp.
    pub fn forget_expired(
        &mut self,
        now_ms: i64,
        expiration_ms: i64,
        mut has_open_transaction: impl FnMut(i64) -> bool,
    ) {
        self.by_id.retain(|id, producer| {
            now_ms.saturating_sub(producer.timestamp) < expiration_ms || has_open_transaction(*id)
        });
        self.by_offset.retain(|_, id| self.by_id.contains_key(id));
    }

    /// Removes producers whose batches all start before `offset`. A removed producer is treated as
    /// new, so a batch that it retries is appended twice.
    ///
    /// Kafka does not do this: it keeps producers when the start of the log moves, and
    /// [expires](Self::forget_expired) them by time.
    pub fn forget_before(&mut self, offset: i64) {
        while self.by_offset.first_key_value().is_some_and(|(last, _)| *last < offset) {
            self.forget_first();
        }
    }

    fn forget_first(&mut self) {
        if let Some((_, id)) = self.by_offset.pop_first() {
            self.by_id.remove(&id);
        }
    }
}
