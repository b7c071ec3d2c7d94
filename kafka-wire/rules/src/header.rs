//! Header versions for requests and responses.

use crate::{ApiVersion, VersionRange};

const CONTROLLED_SHUTDOWN: i16 = 7;
pub(crate) const API_VERSIONS: i16 = 18;

/// Returns the request header version for `version` of the API `key`. Flexible versions use header
/// version 2 (KIP-482), and other versions use 1. The exception is `ControlledShutdown` version 0,
/// which uses header version 0.
#[must_use]
#[inline]
pub const fn request_version(key: i16, version: ApiVersion, flexible: VersionRange) -> i16 {
    match (key, version) {
        (CONTROLLED_SHUTDOWN, 0) => 0,
        _ if flexible.contains(version) => 2,
        _ => 1,
    }
}

/// Returns the response header version for `version` of the API `key`. It is 1 in the `flexible`
/// versions (KIP-482) and 0 otherwise. `ApiVersions` always uses 0, because a client must read that
/// response before it knows the supported versions (KIP-511).
#[must_use]
#[inline]
pub const fn response_version(key: i16, version: ApiVersion, flexible: VersionRange) -> i16 {
    match key {
        API_VERSIONS => 0,
        _ if flexible.contains(version) => 1,
        _ => 0,
    }
}

/// An entry in Kafka's `headerVersions`, which maps a range of message versions to a header
/// version.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct HeaderVersion {
    /// The message versions that this entry covers.
    pub versions: VersionRange,
    /// The header version that those message versions use.
    pub header: ApiVersion,
}

impl HeaderVersion {
    /// Creates an entry.
    #[must_use]
    #[inline]
    pub const fn new(versions: VersionRange, header: ApiVersion) -> Self {
        Self { versions, header }
    }
}

/// Returns the header version that `headers` assigns to the message version `version`. `headers` is
/// in ascending order; if several entries match, the last one wins.
#[must_use]
#[inline]
pub const fn listed(headers: &[HeaderVersion], version: ApiVersion) -> Option<ApiVersion> {
    let mut rest = headers;
    while let [before @ .., last] = rest {
        if last.versions.contains(version) {
            return Some(last.header);
        }
        rest = before;
    }
    None
}
