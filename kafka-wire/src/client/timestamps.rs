//! Finds the ListOffsets version that a request's special timestamps need.
//!
//! Every version can encode these timestamps, but an older server may take them for a time and
//! return the first offset of the log.

use super::scan::{Found, scan_request};
use crate::api_key::ApiKey;
use crate::codec::Codec;
use crate::message::Request;
use crate::schema::FieldType;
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
    let mut needed = 0;
    // If the request cannot be encoded, the caller reports that.
    let _ = scan_request(request, version, &mut |_, found| {
        // The timestamp is the only int64 in ListOffsets, so a custom struct can use any name.
        if let Found::Fixed(field, bits) = found
            && let (FieldType::Int64, Ok(bits)) = (field.ty, u64::try_from(bits))
        {
            needed = needed.max(first_version(bits.cast_signed()));
        }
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
