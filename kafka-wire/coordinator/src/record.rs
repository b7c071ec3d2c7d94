//! The records that persist coordinator state.

use bytes::Bytes;
use kafka_wire::coordinator_record::{CoordinatorRecord, encode_key};
use kafka_wire::{ApiVersion, Codec, DecodeError, EncodeError, KafkaMessage, version_prefixed};

/// A record of `__consumer_offsets` or `__transaction_state`, in Kafka's format.
///
/// A store may compact these records as Kafka does. It may drop a record once a later record with
/// the same key is final, meaning non-transactional or committed. Records in open or aborted
/// transactions supersede nothing. Keep a transaction's marker for as long as any of its records
/// remain.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Record {
    /// The encoded key: the record type number, followed by the key message.
    pub key: Bytes,
    /// The encoded value: its version, followed by the value message. `None` is a tombstone, which
    /// deletes the key.
    pub value: Option<Bytes>,
}

impl Record {
    pub(crate) fn new<'de, K, V>(
        key: &K,
        value: &V,
        version: ApiVersion,
    ) -> Result<Self, EncodeError>
    where
        K: KafkaMessage + Codec<'de>,
        V: KafkaMessage + Codec<'de>,
    {
        let mut bytes = Vec::new();
        version_prefixed::encode(value, version, &mut bytes)?;
        Ok(Self { value: Some(bytes.into()), ..Self::tombstone(key)? })
    }

    pub(crate) fn tombstone<'de, K: KafkaMessage + Codec<'de>>(
        key: &K,
    ) -> Result<Self, EncodeError> {
        let mut bytes = Vec::new();
        encode_key(key, &mut bytes)?;
        Ok(Self { key: bytes.into(), value: None })
    }

    /// Splits the record into type, version and undecoded messages.
    ///
    /// # Errors
    /// If the key or the value has fewer than 2 bytes.
    pub fn split(&self) -> Result<CoordinatorRecord, DecodeError> {
        CoordinatorRecord::from_bytes(&self.key, self.value.as_ref())
    }
}

/// Decodes a record's key and value if its record type matches the key message `K`.
pub(crate) fn read<'de, K, V>(
    record: &'de CoordinatorRecord,
) -> Result<Option<(K, Option<V>)>, DecodeError>
where
    K: KafkaMessage + Codec<'de>,
    V: KafkaMessage + Codec<'de>,
{
    if K::SCHEMA.api_key != Some(record.key.record_type) {
        return Ok(None);
    }
    Ok(Some((record.decode_key()?, record.decode_value()?)))
}

/// A producer id and epoch.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Producer {
    /// The producer id.
    pub id: i64,
    /// The producer epoch.
    pub epoch: i16,
}
