//! What a topic requires of produced batches.

use crate::records::attributes::{Compression, TimestampType};

/// The topic configuration that [`validate`](Self::validate) checks produced batches against.
///
/// ```
/// use kafka_wire::records::{Compression, TimestampType, ValidationOptions};
///
/// let options = ValidationOptions::kafka_defaults()
///     .with_timestamp_type(TimestampType::LogAppendTime)
///     .with_compression(Compression::ZSTD)
///     .with_compacted(true)
///     .with_max_batch_size(1 << 20);
/// # let _ = options;
/// ```
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ValidationOptions {
    pub(super) timestamp_type: TimestampType,
    pub(super) compression: Option<Compression>,
    pub(super) level: Option<i32>,
    pub(super) compacted: bool,
    pub(super) zero_base_offset: bool,
    pub(super) max_batch_size: usize,
    pub(super) max_record_size: usize,
    pub(super) timestamp_before_max: i64,
    pub(super) timestamp_after_max: i64,
}

impl Default for ValidationOptions {
    fn default() -> Self {
        Self::new()
    }
}

impl ValidationOptions {
    /// Creates options for a non-compacted topic that keeps the producer's timestamps and codec and
    /// has no limits. For Kafka's limits, use [`kafka_defaults`](Self::kafka_defaults).
    #[must_use]
    pub const fn new() -> Self {
        Self {
            timestamp_type: TimestampType::CreateTime,
            compression: None,
            level: None,
            compacted: false,
            zero_base_offset: false,
            max_batch_size: usize::MAX,
            max_record_size: usize::MAX,
            timestamp_before_max: i64::MAX,
            timestamp_after_max: i64::MAX,
        }
    }

    /// Creates options that match Kafka 4.4's default topic configuration. A batch must have base
    /// offset 0 and at most 1,048,588 bytes. Timestamps may be at most an hour ahead of the
    /// broker's clock.
    #[must_use]
    pub const fn kafka_defaults() -> Self {
        Self::new()
            .with_zero_base_offset(true)
            .with_max_batch_size(1_048_588)
            .with_max_record_size(2_147_483_639)
            .with_timestamp_after_max(60 * 60 * 1000)
    }

    /// Sets the topic's `message.timestamp.type` (KIP-32).
    #[must_use]
    pub const fn with_timestamp_type(self, timestamp_type: TimestampType) -> Self {
        Self { timestamp_type, ..self }
    }

    /// Sets the topic's `compression.type`. For `uncompressed`, pass [`Compression::NONE`]. For
    /// `producer`, which is the default, do not call this method.
    #[must_use]
    pub const fn with_compression(self, compression: Compression) -> Self {
        Self { compression: Some(compression), ..self }
    }

    /// Sets the compression level for recompressed batches (KIP-390); see
    /// [`BatchOptions::with_level`](super::super::BatchOptions::with_level).
    #[must_use]
    pub const fn with_level(self, level: i32) -> Self {
        Self { level: Some(level), ..self }
    }

    /// Sets whether the topic is compacted (`cleanup.policy`). If so, every record must have a key.
    #[must_use]
    pub const fn with_compacted(self, compacted: bool) -> Self {
        Self { compacted, ..self }
    }

    /// Sets whether a nonzero base offset is rejected. Kafka checks this in `UnifiedLog`, before
    /// `LogValidator` sees the batch, so enable it to match a real broker.
    #[must_use]
    pub const fn with_zero_base_offset(self, zero_base_offset: bool) -> Self {
        Self { zero_base_offset, ..self }
    }

    /// Sets `max.message.bytes`: the maximum batch size in bytes, both before and after
    /// recompression. A larger batch is rejected with `MESSAGE_TOO_LARGE`.
    #[must_use]
    pub const fn with_max_batch_size(self, bytes: usize) -> Self {
        Self { max_batch_size: bytes, ..self }
    }

    /// The maximum batch size in bytes; unlimited by default.
    #[must_use]
    pub const fn max_batch_size(&self) -> usize {
        self.max_batch_size
    }

    /// Sets `max.decompressed.message.bytes`: the maximum size of a record in a compressed batch,
    /// excluding its length prefix. A larger record is rejected with `INVALID_RECORD`. The
    /// [`Decompressor`](super::super::Decompressor) limits the batch as a whole.
    #[must_use]
    pub const fn with_max_record_size(self, bytes: usize) -> Self {
        Self { max_record_size: bytes, ..self }
    }

    /// Sets how far a record's timestamp can be before the broker's clock, in milliseconds:
    /// `message.timestamp.before.max.ms` (KIP-937).
    #[must_use]
    pub const fn with_timestamp_before_max(self, milliseconds: i64) -> Self {
        Self { timestamp_before_max: milliseconds, ..self }
    }

    /// Sets how far a record's timestamp can be after the broker's clock, in milliseconds:
    /// `message.timestamp.after.max.ms` (KIP-937). Kafka's default is an hour.
    #[must_use]
    pub const fn with_timestamp_after_max(self, milliseconds: i64) -> Self {
        Self { timestamp_after_max: milliseconds, ..self }
    }
}
