//! Whether a request has a response.

use crate::api_key::ApiKey;
use crate::codec::Reader;
use crate::version::ApiVersion;

/// Whether a request expects a response. Every request does, except Produce with `acks = 0`. This
/// peeks at the start of `body` without advancing it. A malformed body is not an error here; the
/// decoder reports it later.
///
/// `acks` is an int16 at the start of a Produce request. From version 3 on, it comes after the
/// transactional id (KIP-98), which is a nullable string. From version 9 on, that string has a
/// compact length.
#[inline]
pub(crate) fn expects_response(api_key: ApiKey, version: ApiVersion, body: &Reader<'_>) -> bool {
    api_key != ApiKey::PRODUCE || acks(version, body) != Some(0)
}

fn acks(version: ApiVersion, body: &Reader<'_>) -> Option<i16> {
    let mut body = body.clone().at_version(version, version >= 9);
    if version >= 3 {
        body.nullable_str().ok()?;
    }
    body.take_array().ok().map(i16::from_be_bytes)
}
