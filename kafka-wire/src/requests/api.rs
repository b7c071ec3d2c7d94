//! Describes a supported API: its key, versions and schemas.

use crate::api_key::ApiKey;
use crate::schema::MessageSchema;
use crate::supported_versions::SupportedVersions;
use crate::version::VersionRange;

/// An API that a server supports, with its versions.
#[derive(Debug, Clone, Copy, PartialEq)]
#[non_exhaustive]
pub struct RequestApi {
    /// The API key.
    pub api_key: ApiKey,
    /// The versions that the server decodes.
    pub versions: VersionRange,
    /// The request's schema.
    pub schema: &'static MessageSchema,
    /// The response's schema.
    pub response: &'static MessageSchema,
    /// The highest request version that does not use header version 2. It is cached here so that
    /// newer versions need no schema lookup. `i16::MAX` means that the header version must always
    /// be looked up.
    before_flexible_header: i16,
}

impl RequestApi {
    /// Creates an entry from the request and response schemas. `declared` is the variant's
    /// `versions` attribute, if any.
    #[doc(hidden)]
    #[must_use]
    #[inline]
    pub const fn new(
        (request, response): (&'static MessageSchema, &'static MessageSchema),
        declared: Option<VersionRange>,
    ) -> Self {
        let api_key = match request.api_key {
            Some(api_key) => ApiKey(api_key),
            None => ApiKey(-1),
        };
        let first = request.flexible.min();
        let follows = request.header_versions.is_empty() && request.flexible.is_open_ended();
        let before_flexible_header = match follows && request.request_header_layout(first) == 2 {
            true => first.saturating_sub(1),
            false => i16::MAX,
        };
        let versions = served(request, response, declared);
        Self { api_key, versions, schema: request, response, before_flexible_header }
    }

    /// The header layout for a request of `version`. The common case avoids a schema lookup.
    #[inline(always)]
    pub(crate) fn header_layout(&self, version: i16) -> i16 {
        match version > self.before_flexible_header {
            true => 2,
            false => self.schema.request_header_layout(version),
        }
    }

    /// The versions to advertise in an ApiVersions response.
    ///
    /// These are the versions that the server decodes, with one exception. If the server supports
    /// Produce version 3 (the oldest since Kafka 4.0) or lower, the advertised Produce range starts
    /// at version 0. Kafka does the same, because librdkafka otherwise disables compression
    /// (KAFKA-18659). Clients that support newer versions never send versions 0 to 2.
    #[must_use]
    #[inline]
    pub const fn advertised(&self) -> VersionRange {
        match (self.api_key, self.versions.min()) {
            (ApiKey::PRODUCE, 1..=3) => VersionRange::new(0, self.versions.max()),
            _ => self.versions,
        }
    }
}

/// The versions that a server advertises.
#[inline]
pub(super) fn advertised(apis: &[RequestApi]) -> SupportedVersions {
    apis.iter().map(|api| (api.api_key, api.advertised())).collect()
}

/// Computes the versions to serve. These are the versions that both the request and the response
/// support, limited to `declared`, the variant's `versions` attribute. If the latest version is
/// unstable, it is served only if `declared` includes it and has an explicit upper bound.
const fn served(
    request: &MessageSchema,
    response: &MessageSchema,
    declared: Option<VersionRange>,
) -> VersionRange {
    let both = request.versions.intersect(response.versions);
    let stable = match request.latest_version_unstable {
        true => both.intersect(VersionRange::new(0, request.versions.max() - 1)),
        false => both,
    };
    match declared {
        None => stable,
        Some(declared) if declared.is_open_ended() => stable.intersect(declared),
        Some(declared) => both.intersect(declared),
    }
}
