//! Decompression limits and buffers.

use alloc::vec::Vec;
use core::fmt;

use bytes::Bytes;

use super::compression::{CompressionCodec, Custom};

/// Limits the size of decompressed records.
///
/// ```
/// use kafka_wire::records::RecordsOptions;
///
/// let options = RecordsOptions::default();
/// assert_eq!(options.batch_limit(), 64 << 20);
/// assert_eq!(options.total_limit(), usize::MAX);
/// assert_eq!(options.with_batch_limit(1 << 20).batch_limit(), 1 << 20);
/// ```
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RecordsOptions {
    batch_limit: usize,
    total_limit: usize,
}

impl Default for RecordsOptions {
    fn default() -> Self {
        Self::new()
    }
}

impl RecordsOptions {
    /// The default limits.
    #[must_use]
    pub const fn new() -> Self {
        Self { batch_limit: 64 << 20, total_limit: usize::MAX }
    }

    /// Maximum decompressed size of one batch, in bytes. The default is 64 MiB.
    #[must_use]
    pub const fn batch_limit(&self) -> usize {
        self.batch_limit
    }

    /// Sets [`batch_limit`](Self::batch_limit).
    #[must_use]
    pub const fn with_batch_limit(self, bytes: usize) -> Self {
        Self { batch_limit: bytes, ..self }
    }

    /// Maximum total decompressed bytes since [`Decompressor::reset`]. The default is unlimited,
    /// which suits long-running consumers: each batch is still limited, and memory is reused
    /// between batches.
    ///
    /// Corrupt batches count too. The codecs do not report how much they wrote before an error, so
    /// such a batch is charged the space that was reserved for its output, up to the batch limit.
    #[must_use]
    pub const fn total_limit(&self) -> usize {
        self.total_limit
    }

    /// Sets [`total_limit`](Self::total_limit).
    #[must_use]
    pub const fn with_total_limit(self, bytes: usize) -> Self {
        Self { total_limit: bytes, ..self }
    }
}

/// Decompresses batches one after another into the same memory, within the limits of
/// [`RecordsOptions`]. Batches that are not compressed bypass it and take no memory.
///
/// Each batch is limited by [`RecordsOptions::batch_limit`]. To limit several batches together,
/// also set [`RecordsOptions::total_limit`], and restart the count with [`reset`](Self::reset):
///
/// ```
/// use kafka_wire::Records;
/// use kafka_wire::records::{Decompressor, RecordsOptions};
///
/// # fn consume(fetches: Vec<Vec<Records>>) -> Result<(), kafka_wire::DecodeError> {
/// let per_fetch = RecordsOptions::default().with_total_limit(256 << 20);
/// let mut decompressor = Decompressor::new(per_fetch);
/// for partitions in &fetches {
///     decompressor.reset();
///     for batch in partitions.iter().flat_map(Records::batches) {
///         let batch = batch?;
///         if batch.is_control() {
///             continue; // a transaction marker, not data
///         }
///         for record in batch.records(&mut decompressor)? {
///             println!("{:?}", record?.value);
///         }
///     }
/// }
/// # Ok(())
/// # }
/// ```
#[derive(Default)]
pub struct Decompressor {
    pub(super) options: RecordsOptions,
    /// The number of decompressed bytes since the last reset.
    pub(super) total: usize,
    /// The last batch's decompressed bytes.
    pub(super) buffer: Bytes,
    /// Custom codecs.
    pub(super) codecs: Vec<Custom>,
}

impl Decompressor {
    /// Creates a decompressor with these limits, without allocating.
    #[must_use]
    pub fn new(options: RecordsOptions) -> Self {
        Self { options, total: 0, buffer: Bytes::new(), codecs: Vec::new() }
    }

    /// Resets [`total`](Self::total) to 0, keeping the buffer.
    pub fn reset(&mut self) {
        self.total = 0;
    }

    /// The number of bytes decompressed since the last [`reset`](Self::reset).
    #[must_use]
    pub fn total(&self) -> usize {
        self.total
    }
}

impl Decompressor {
    /// Registers a custom codec, replacing any earlier codec with the same id.
    #[must_use]
    pub fn with_codec(mut self, codec: &'static dyn CompressionCodec) -> Self {
        self.codecs.retain(|other| other.compression() != codec.compression());
        self.codecs.push(Custom(codec));
        self
    }
}

/// Omits the decompressed bytes.
impl fmt::Debug for Decompressor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Decompressor")
            .field("options", &self.options)
            .field("total", &self.total)
            .finish_non_exhaustive()
    }
}
