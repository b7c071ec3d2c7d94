//! How a batch arrived, and whether it retries a stored batch with the same sequence numbers.

use kafka_wire::records::{Decompressor, RecordBatch, TimestampType, ValidatedBatch};

/// A number that distinguishes the connections of one producer.
pub(super) type ConnectionId = u16;

/// What [`PartitionProducers::check`](super::PartitionProducers::check) needs to know about one
/// received batch, besides its header. Create a new `Arrival` for each batch.
#[derive(Debug, Clone)]
pub struct Arrival {
    pub(super) connection: ConnectionId,
    /// The base offsets of the originals that the batch does not retry.
    pub(super) different_originals: Vec<i64>,
    /// Whether the partition has been given every batch that the producer has stored in it.
    pub(super) is_new_producer: bool,
}

impl Arrival {
    /// Describes a batch that arrived on `connection`, which is any number that distinguishes the
    /// connections of one producer, such as the client's port. It tells a retry from a delayed copy
    /// on an abandoned connection.
    #[must_use]
    pub const fn new(connection: u16) -> Self {
        Self { connection, different_originals: Vec::new(), is_new_producer: false }
    }

    /// Records that the batch is [not a retry](is_retry) of the batch at `original_offset`.
    pub fn differs_from(&mut self, original_offset: i64) {
        self.different_originals.push(original_offset);
    }
}

/// Whether `batch` is a retry of the batch that was written at `original_offset`. `original` is that
/// batch as it is stored now; only the records that compaction has left are compared.
///
/// A retry has the original's keys and value lengths. It may change its timestamps, as KafkaJS
/// does, or its values, as an encrypting proxy does, but not both. Headers are ignored, except that
/// they stand for the value of a record that has no key and no value.
///
/// If either batch cannot be decoded, the result is `true`, because Kafka trusts sequence numbers.
/// Pass an empty `original` if it has been deleted.
#[must_use]
pub fn is_retry(
    batch: &ValidatedBatch,
    original_offset: i64,
    original: &[u8],
    decompressor: impl Fn() -> Decompressor,
) -> bool {
    let mut batch = batch.clone();
    batch.set_base_offset(original_offset);
    has_same_records(original, &batch.to_bytes(), [decompressor(), decompressor()]).unwrap_or(true)
}

/// Returns `None` if a batch cannot be decoded.
fn has_same_records(stored: &[u8], sent: &[u8], decompressors: [Decompressor; 2]) -> Option<bool> {
    let [mut for_stored, mut for_sent] = decompressors;
    let stored = RecordBatch::from_slice(stored).ok()?.without_crc_check();
    let sent = RecordBatch::from_slice(sent).ok()?.without_crc_check();
    let sent_records = sent.records(&mut for_sent).ok()?;
    let mut sent_records = sent_records.iter().flatten();

    // With `LogAppendTime`, only the base timestamp is still the producer's.
    let has_append_time =
        [&stored, &sent].iter().any(|it| it.timestamp_type() == Some(TimestampType::LogAppendTime));
    let mut has_same_times = true;
    let mut has_same_contents = true;
    for old in &stored.records(&mut for_stored).ok()? {
        let old = old.ok()?;
        let Some(new) = sent_records.find(|new| new.offset == old.offset) else {
            return Some(false);
        };
        if new.key != old.key || new.value.map(<[u8]>::len) != old.value.map(<[u8]>::len) {
            return Some(false);
        }
        // sarama runs its interceptors again on a retry, and they may add headers.
        let has_only_headers =
            [old.key, old.value].iter().all(|it| it.is_none_or(<[u8]>::is_empty));
        has_same_contents &=
            new.value == old.value && (!has_only_headers || new.headers == old.headers);
        has_same_times &= match has_append_time {
            true => sent.base_timestamp() == stored.base_timestamp(),
            false => new.timestamp == old.timestamp,
        };
    }
    Some(has_same_contents || has_same_times)
}
