//! The key and value layout in SlateDB. All numbers are 64-bit big-endian.
//!
//! | key | value |
//! |---|---|
//! | `b` extent, part, end, start | a block |
//! | `mp` log, end | a [`Part`] of that log |
//! | `ml` name | the log's number and its [`Head`]. Startup loads only these rows |
//! | `ml` | nothing: the [`MARK`] |
//!
//! An *extent* holds the blocks that all logs wrote during some period. Each extent is a SlateDB
//! segment, which is merged independently and dropped as a whole. All other rows share one segment.

use std::ops::Range;

use bytes::{Buf, Bytes};
use kafka_broker::{Block, StoreError};
use slatedb::{KeyValue, PrefixExtractor, PrefixTarget};

const BLOCKS: &[u8] = b"b";
const PARTS: &[u8] = b"mp";
const HEADS: &[u8] = b"ml";
/// The key of an empty row whose timestamp records the time of the last write. Startup finds that
/// time by reading only this row and each log's head row. A write batch that updates no head row
/// must therefore write this row instead.
pub const MARK: &[u8] = HEADS;

/// SlateDB's approximate storage overhead per block.
const BLOCK_OVERHEAD: u64 = 48;

/// A run of consecutive blocks of one log, all stored in the same extent (a SlateDB segment that is
/// dropped as a whole). Stored blocks are immutable. A block that belongs to no part is garbage.
#[derive(Debug, Clone)]
pub struct Part {
    pub extent: u64,
    /// The part's id within its extent. When a part is split, the resulting parts keep this id.
    pub number: u64,
    pub offsets: Range<i64>,
    /// The size in bytes. Only an estimate once the part has been split.
    pub bytes: u64,
}

/// The stored state of a log: its offset range and its last part.
#[derive(Debug, Clone, Default)]
pub struct Head {
    pub offsets: Range<i64>,
    /// The log's last part, if appends can still extend it. While the part can grow, it is stored
    /// here instead of in a separate row.
    pub tail: Option<Part>,
}

impl Part {
    /// Narrows this part to `offsets`. Returns `None` if they do not overlap.
    pub fn within(&self, offsets: Range<i64>) -> Option<Self> {
        let offsets = self.offsets.start.max(offsets.start)..self.offsets.end.min(offsets.end);
        let bytes = (self.bytes_per_offset() * (offsets.end - offsets.start) as f64).ceil() as u64;
        (!offsets.is_empty()).then_some(Self { offsets, bytes, ..*self })
    }

    pub fn bytes_per_offset(&self) -> f64 {
        self.bytes as f64 / (self.offsets.end - self.offsets.start) as f64
    }

    pub fn key(&self, log: u64) -> Bytes {
        encode(PARTS, &[log, self.offsets.end.cast_unsigned()])
    }

    pub fn value(&self) -> Bytes {
        let [start, end] = bounds(&self.offsets);
        encode(&[], &[self.extent, self.number, start, end, self.bytes])
    }

    /// Decodes a row into its log number and part.
    pub fn from_row(mut row: KeyValue) -> Result<(u64, Self), StoreError> {
        Ok((row.key.split_off(PARTS.len()).try_get_u64()?, Self::decode(&mut row.value)?))
    }

    fn decode(value: &mut Bytes) -> Result<Self, StoreError> {
        Ok(Self {
            extent: value.try_get_u64()?,
            number: value.try_get_u64()?,
            offsets: value.try_get_i64()?..value.try_get_i64()?,
            bytes: value.try_get_u64()?,
        })
    }

    pub fn block_key(&self, block: &Block) -> Bytes {
        let [start, end] = bounds(&block.offsets);
        encode(BLOCKS, &[self.extent, self.number, end, start])
    }

    /// Returns the key range of the blocks whose end offset is in `(start, end]`.
    pub fn block_keys(&self, start: i64, end: i64) -> Range<Bytes> {
        let after = |end: i64| encode(BLOCKS, &[self.extent, self.number, end.cast_unsigned() + 1]);
        after(start)..after(end)
    }
}

impl Head {
    pub fn key(name: &str) -> Bytes {
        [HEADS, name.as_bytes()].concat().into()
    }

    pub fn value(&self, log: u64) -> Bytes {
        let [start, end] = bounds(&self.offsets);
        let tail = self.tail.as_ref().map_or_default(Part::value);
        [encode(&[], &[log, start, end]), tail].concat().into()
    }

    /// Decodes a row into its log name, log number and head.
    pub fn from_row(row: KeyValue) -> Result<(String, u64, Self), StoreError> {
        let name = str::from_utf8(&row.key[HEADS.len()..])?.to_owned();
        let mut value = row.value;
        let log = value.try_get_u64()?;
        let offsets = value.try_get_i64()?..value.try_get_i64()?;
        let tail = if value.is_empty() { None } else { Some(Part::decode(&mut value)?) };
        Ok((name, log, Self { offsets, tail }))
    }
}

pub fn block_from_row(row: KeyValue) -> Result<Block, StoreError> {
    let mut offsets = row.key.get(BLOCKS.len() + 16..).unwrap_or_default();
    let end = offsets.try_get_i64()?;
    let start = offsets.try_get_i64()?;
    Ok(Block { offsets: start..end, bytes: row.value })
}

pub fn stored_size(blocks: &[Block]) -> u64 {
    blocks.iter().map(|block| block.bytes.len() as u64 + BLOCK_OVERHEAD).sum()
}

pub fn all_heads() -> Range<Bytes> {
    Head::key("")..Bytes::from_static(PARTS)
}

pub fn all_parts() -> Range<Bytes> {
    Bytes::from_static(PARTS)..encode(PARTS, &[u64::MAX])
}

/// The keys of a log's parts that end after `offset`.
pub fn parts_after(log: u64, offset: i64) -> Range<Bytes> {
    encode(PARTS, &[log, offset.cast_unsigned() + 1])..encode(PARTS, &[log + 1])
}

/// Returns the extent for a segment prefix, or `None` if the segment does not hold blocks.
pub fn extent_of(segment: &[u8]) -> Option<u64> {
    segment.strip_prefix(BLOCKS)?.try_get_u64().ok()
}

/// Maps keys to SlateDB segments.
pub struct Segments;

impl PrefixExtractor for Segments {
    fn name(&self) -> &str {
        // SlateDB stores this name, and rejects a database created with a different one.
        "generations"
    }

    fn prefix_len(&self, target: &PrefixTarget) -> Option<usize> {
        let (PrefixTarget::Point(key) | PrefixTarget::Prefix(key)) = target;
        let length = if key.starts_with(BLOCKS) { BLOCKS.len() + 8 } else { 1 };
        (length <= key.len()).then_some(length)
    }
}

fn bounds(offsets: &Range<i64>) -> [u64; 2] {
    [offsets.start.cast_unsigned(), offsets.end.cast_unsigned()]
}

fn encode(prefix: &[u8], numbers: &[u64]) -> Bytes {
    let mut bytes = prefix.to_vec();
    for number in numbers {
        bytes.extend_from_slice(&number.to_be_bytes());
    }
    bytes.into()
}
