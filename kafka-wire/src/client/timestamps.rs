//! Finds the ListOffsets version that a request's special timestamps need.
//!
//! Every version can encode these timestamps, but an older server may take them for a time and
//! return the first offset of the log.

use core::ops::ControlFlow;

use bytes::Bytes;

use super::scan::{Found, Input, scan};
use crate::api_key::ApiKey;
use crate::codec::Codec;
use crate::message::Request;
use crate::schema::{FieldType, MessageSchema};
use crate::version::ApiVersion;

/// The oldest version that knows all special timestamps in `request`, as encoded in `version`.
/// Returns 0 for other APIs.
pub(super) fn min_version<'de, M: Request + Codec<'de>>(
    request: &M,
    version: ApiVersion,
) -> ApiVersion {
    if const { M::API_KEY.0 != ApiKey::LIST_OFFSETS.0 } {
        return 0;
    }
    // If the request cannot be encoded, the caller reports that.
    request.to_segments(version).map_or(0, |segments| needed_by(M::SCHEMA, version, &segments))
}

fn needed_by(schema: &'static MessageSchema, version: ApiVersion, request: &[Bytes]) -> ApiVersion {
    let mut needed = 0;
    let _ = scan(schema, version, Input::segments(request), |_, found| {
        // The timestamp is the only int64 in ListOffsets, so a custom struct can use any name.
        if let Found::Fixed(field, bytes) = found
            && let (FieldType::Int64, Ok(bytes)) = (field.ty, bytes.try_into())
        {
            needed = needed.max(first_version(i64::from_be_bytes(bytes)));
        }
        ControlFlow::Continue(())
    });
    needed
}

fn first_version(timestamp: i64) -> ApiVersion {
    match timestamp {
        // The highest timestamp (KIP-734).
        -3 => 7,
        // The earliest local offset (KIP-405).
        -4 => 8,
        // The last offset in remote storage (KIP-1005).
        -5 => 9,
        // The first offset that is not yet in remote storage (KIP-1023).
        -6 => 11,
        _ => 0,
    }
}
