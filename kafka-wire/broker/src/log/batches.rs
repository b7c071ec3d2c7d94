//! Builds the record batches that the broker writes itself.

use bytes::Bytes;
use kafka_coordinator::{Producer, Record, Timestamp};
use kafka_wire::records::{BatchOptions, RecordBatchBuilder};
use kafka_wire::server::Refused;
use kafka_wire::{Codec, EncodeError, ErrorCode, KafkaMessage, version_prefixed};

use crate::error::Error;
use crate::store::Block;

/// Builds a batch of keyed records starting at `offset`. The batch is transactional if `producer`
/// is set. Returns no bytes if `records` is empty.
pub(crate) fn encode_batch<'a>(
    offset: i64,
    now: Timestamp,
    producer: Option<Producer>,
    records: impl IntoIterator<Item = &'a Record>,
) -> Result<Vec<u8>, Error> {
    let mut options = BatchOptions::new().with_base_offset(offset);
    if let Some(producer) = producer {
        options = options.with_producer(producer.id, producer.epoch, 0).with_transactional(true);
    }

    let mut builder = RecordBatchBuilder::new(options).map_err(encode_error)?;
    for record in records {
        builder
            .append(now, Some(&record.key), record.value.as_deref(), &[])
            .map_err(encode_error)?;
    }
    builder.build().map_err(encode_error)
}

/// Builds a block that covers `offsets` and stores `message`. The message is encoded with a version
/// prefix, as the value of a single record without a key. Wrapping it in a record batch gives the
/// block a checksum, like any other block.
pub(crate) fn block_of<'de, M: KafkaMessage + Codec<'de>>(
    offsets: std::ops::Range<i64>,
    message: &M,
) -> Result<Block, Error> {
    let build = || {
        let mut value = Vec::new();
        version_prefixed::encode(message, 0, &mut value)?;

        let options = BatchOptions::new().with_base_offset(offsets.end - 1);
        let mut builder = RecordBatchBuilder::new(options)?;
        builder.append(0, None, Some(&value), &[])?;
        builder.build()
    };
    Ok(Block { bytes: into_exact_bytes(build().map_err(encode_error)?), offsets })
}

/// Decodes a block built by [`block_of`]. Returns `None` for any other block.
pub(crate) fn message_of<M: KafkaMessage + for<'de> Codec<'de>>(
    block: &Block,
) -> Result<Option<M>, kafka_wire::DecodeError> {
    let batch = kafka_wire::records::RecordBatch::from_bytes(&block.bytes)?.without_crc_check();
    let mut decompressor = kafka_wire::records::Decompressor::default();
    let records = batch.records(&mut decompressor)?;
    let first = records.iter().next().transpose()?;
    let Some(value) = first.filter(|first| first.key.is_none()).and_then(|first| first.value)
    else {
        return Ok(None);
    };
    version_prefixed::VersionPrefixed::from_bytes(&records.share(value))?.message().map(Some)
}

/// Converts to `Bytes` without spare capacity, because memory budgets count only the length.
pub(crate) fn into_exact_bytes(bytes: Vec<u8>) -> Bytes {
    bytes.into_boxed_slice().into()
}

pub(crate) fn encode_error(error: EncodeError) -> Error {
    Refused::new(ErrorCode::INVALID_RECORD, error.to_string()).into()
}
