//! Object names and encoding in the chain format.

use std::fmt;

use bytes::{Buf, BufMut, Bytes};
use kafka_broker::{Block, StoreError};

/// The first bytes of an object. The digit is the format version.
const MAGIC: [u8; 4] = *b"kfk1";
/// The size of an object header in bytes. A fence (the object that `open` writes to block earlier
/// writers) has only a header, so fences can be recognized in a listing by their size.
pub const HEADER_SIZE: u64 = 36;
/// The size in bytes of the object that a trim writes. It contains a header and a block count of
/// zero.
pub const TRIM_SIZE: u64 = HEADER_SIZE + 4;

/// An object's position in its log, which is also its name. Names sort in position order.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Place {
    /// The log end offset before this object was written.
    pub offset: i64,
    /// A sequence number that distinguishes objects at the same offset. It is needed because fence
    /// and trim objects do not advance the offset.
    pub turn: u32,
}

/// The log's state after an object is written. `open` needs only the last object's header.
#[derive(Debug, Clone, Copy, Default)]
pub struct Header {
    pub epoch: u64,
    pub start: i64,
    pub end: i64,
    /// The start offset of the preceding append. It is stored because S3 cannot list backwards.
    pub previous_append: i64,
}

impl Place {
    pub fn parse(name: &str) -> Option<Self> {
        let (offset, turn) = name.split_once('-')?;
        Some(Self { offset: offset.parse().ok()?, turn: turn.parse().ok()? })
    }
}

impl fmt::Display for Place {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:019}-{:010}", self.offset, self.turn)
    }
}

/// Encodes an object. `blocks` is `None` for a fence.
pub fn encode(header: Header, blocks: Option<&[Block]>) -> Result<Bytes, StoreError> {
    let mut bytes = MAGIC.to_vec();
    bytes.put_u64(header.epoch);
    bytes.put_i64(header.start);
    bytes.put_i64(header.end);
    bytes.put_i64(header.previous_append);

    if let Some(blocks) = blocks {
        bytes.put_u32(blocks.len().try_into()?);
        for block in blocks {
            bytes.put_i64(block.offsets.start);
            bytes.put_i64(block.offsets.end);
            bytes.put_u32(block.bytes.len().try_into()?);
            bytes.put_slice(&block.bytes);
        }
    }
    Ok(bytes.into())
}

pub fn decode_header(bytes: &mut Bytes) -> Result<Header, StoreError> {
    if bytes.try_get_u32()?.to_be_bytes() != MAGIC {
        return Err(StoreError::failed("the object is corrupt or has a newer format"));
    }
    Ok(Header {
        epoch: bytes.try_get_u64()?,
        start: bytes.try_get_i64()?,
        end: bytes.try_get_i64()?,
        previous_append: bytes.try_get_i64()?,
    })
}

pub fn decode_blocks(mut bytes: Bytes) -> Result<Vec<Block>, StoreError> {
    decode_header(&mut bytes)?;

    let mut blocks = Vec::new();
    for _ in 0..bytes.try_get_u32()? {
        let offsets = bytes.try_get_i64()?..bytes.try_get_i64()?;
        let size = usize::try_from(bytes.try_get_u32()?)?;
        if size > bytes.len() {
            return Err(StoreError::failed("the object ends in the middle of a block"));
        }
        blocks.push(Block { offsets, bytes: bytes.split_to(size) });
    }
    Ok(blocks)
}
