//! Record batches: the data format of Produce, Fetch and Kafka's logs.
//!
//! A [`Records`](crate::Records) field holds a sequence of batches. [`Batches`] iterates over them,
//! reading only the 61-byte header of each. A [`RecordBatch`] gives access to that header. Its
//! [`records`](RecordBatch::records) method verifies the checksum, decompresses the batch, and
//! decodes the records one by one. A [`RecordBatchBuilder`] writes a batch. All record formats are
//! supported: magic 2, and the legacy messages of magic 0 and 1.
//!
//! ```
//! use kafka_wire::Records;
//! use kafka_wire::records::{
//!     BatchOptions, Compression, Decompressor, RecordBatchBuilder, RecordHeader,
//! };
//!
//! // A producer's batch, compressed if this build can.
//! let codec = if Compression::ZSTD.is_built_in() { Compression::ZSTD } else { Compression::NONE };
//! let mut builder = RecordBatchBuilder::new(BatchOptions::new().with_compression(codec))?;
//! builder.append(1_700_000_000_000, Some(b"key"), Some(b"value"), &[])?;
//! builder.append(1_700_000_000_001, Some(b"key"), None, &[RecordHeader::new("trace-id", Some(b"7f"))])?;
//! let records = Records::from(builder.build()?);
//!
//! // A consumer, which may find a partial batch at the end of a fetch.
//! let mut decompressor = Decompressor::default();
//! let mut values = Vec::new();
//! let mut batches = records.batches();
//! for batch in &mut batches {
//!     let batch = batch?;
//!     if batch.is_control() {
//!         continue; // a transaction marker, not data
//!     }
//!     let records = batch.records(&mut decompressor)?;
//!     for record in &records {
//!         let record = record?;
//!         // A record borrows; what outlives it shares its memory.
//!         let value = record.value.map(|value| records.share(value));
//!         values.push((record.offset, value, record.headers.len()));
//!     }
//! }
//! assert_eq!(values, [(0, Some("value".into()), 0), (1, None, 1)]);
//! assert_eq!(batches.partial(), None);
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```
//!
//! A fetch can also return records from aborted transactions, and records before the fetch offset.
//! The example for [`ReadCommitted`] skips both.
//!
//! # Broker-side validation
//!
//! A broker validates a produced batch and corrects its header before storing it.
//! [`ValidationOptions::validate`] returns either the [`ValidatedBatch`] to store or the error code
//! that Kafka would return. `PartitionProducers` from `kafka-coordinator` checks the sequence
//! numbers of idempotent producers and detects duplicate batches. A [`BatchIndex`] finds stored
//! batches by offset and by timestamp. To compact a stored batch, use [`BatchRecords::retain`] and
//! [`RecordBatch::without_records`].
//!
//! # Codecs
//!
//! Each compression codec has a Cargo feature of the same name. Without it you can still forward a
//! batch, but reading its records fails with an error that names the feature. A custom
//! [`CompressionCodec`] takes precedence over the built-in one.
//!
//! | feature | crate | reason |
//! |---|---|---|
//! | `gzip` | `sirocco`, in Rust | faster than `zlib-rs` and `miniz_oxide`. `libdeflater` does not report where a member ends, so it cannot read two |
//! | `snappy` | `snap`, in Rust | it needs no C compiler |
//! | `lz4` | `lz4`, the C library | it has Kafka's levels, which `lz4_flex` lacks, and is faster |
//! | `zstd` | `zstd-safe`, the C library | it has Kafka's levels, which `ruzstd` lacks, and is faster |
//!
//! [`RecordsOptions`] limits the decompressed size. A decompression bomb is stopped as soon as it
//! exceeds the limit, so it uses little more memory than the limit (for LZ4, at most one extra
//! block of 4 MiB).
//!
//! This module can read all compressed data that Kafka's clients can read, including multiple gzip
//! members or zstd frames, raw Snappy, and the incorrect LZ4 checksum of magic 0. As in Kafka, only
//! the first LZ4 frame is read.

mod attributes;
mod batch;
mod batch_index;
mod batch_options;
mod batch_records;
mod batches;
mod build_error;
mod builder;
mod compression;
mod control;
mod cursor;
mod decode;
mod encode;
mod error;
mod header;
mod in_place;
mod iter;
mod legacy;
mod options;
mod read_committed;
mod record;
mod round_trip;
mod trace;
#[cfg(feature = "inspect")]
pub(crate) mod tree;
pub(crate) mod validate;

pub use attributes::{Compression, TimestampType};
pub use batch::RecordBatch;
pub use batch_index::BatchIndex;
pub use batch_options::BatchOptions;
pub use batch_records::BatchRecords;
pub use batches::{Batches, PartialBatch};
pub use build_error::BuildErrorKind;
pub use builder::RecordBatchBuilder;
pub use compression::{CompressionCodec, Decompressed};
#[cfg(feature = "messages")]
pub use control::ControlRecord;
pub use control::ControlRecordType;
pub use error::RecordsErrorKind;
pub use in_place::RecordBatchMut;
pub use iter::RecordIter;
pub use options::{Decompressor, RecordsOptions};
pub use read_committed::ReadCommitted;
pub use record::{HeaderIter, Record, RecordHeader, RecordHeaders};
pub use round_trip::RoundTripError;
pub use validate::{
    InvalidRecord, InvalidRecordKind, ValidatedBatch, ValidationError, ValidationErrorKind,
    ValidationOptions,
};
