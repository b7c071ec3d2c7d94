// This library's part of the programs `three` and `client`, which include it.

use std::error::Error;

use bytes::{Bytes, BytesMut};
use kafka_protocol::messages;
use kafka_protocol::protocol::{Decodable, Encodable};

fn again<M: Decodable + Encodable>(
    mut bytes: Bytes,
    version: i16,
) -> Result<BytesMut, Box<dyn Error>> {
    let mut out = BytesMut::new();
    M::decode(&mut bytes, version)?.encode(&mut out, version)?;
    Ok(out)
}
