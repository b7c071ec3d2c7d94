// This library's part of the programs `three` and `client`, which include it.

use std::error::Error;

use bytes::Bytes;
use kafka_wire::messages;
use kafka_wire::{Codec, KafkaMessage};

fn again<M: KafkaMessage + for<'de> Codec<'de>>(
    bytes: Bytes,
    version: i16,
) -> Result<Bytes, Box<dyn Error>> {
    Ok(M::from_bytes(&bytes, version)?.to_bytes(version)?)
}
