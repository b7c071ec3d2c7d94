//! The APIs that the proxy can decode: Kafka's, and those from `--schemas`.

use std::collections::HashMap;

use bytes::Bytes;
use kafka_wire::explain::Catalogue;
use kafka_wire::frame::{RequestFrame, ResponseFrame};
use kafka_wire::gateway::GatewayError;
use kafka_wire::{ApiKey, ApiVersion, ErrorCode, MessageKind, MessageSchema, VersionRange};

/// The APIs that the proxy edits with the built-in structs, which lack a fork's newer versions.
const EDITED: [ApiKey; 6] = [
    ApiKey::API_VERSIONS,
    ApiKey::CONSUMER_GROUP_HEARTBEAT,
    ApiKey::DESCRIBE_CLUSTER,
    ApiKey::DESCRIBE_QUORUM,
    ApiKey::ENVELOPE,
    ApiKey::STREAMS_GROUP_HEARTBEAT,
];

/// The APIs that have both a request and a response schema.
#[derive(Debug)]
pub(crate) struct Apis {
    pub(crate) catalogue: Catalogue,
    by_key: HashMap<ApiKey, Api>,
}

/// The schemas of one API.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Api {
    pub(crate) request: &'static MessageSchema,
    pub(crate) response: &'static MessageSchema,
    versions: VersionRange,
}

impl Apis {
    /// Pairs the requests with their responses. Fails if a schema has one of Kafka's API keys but
    /// another header version, because the proxy would split its frames in the wrong place.
    pub(crate) fn new(catalogue: Catalogue) -> Result<Self, String> {
        let of_kind = |kind| {
            let schemas = catalogue.schemas().iter().filter(move |schema| schema.kind == kind);
            schemas.filter_map(|schema| Some((ApiKey(schema.api_key?), *schema)))
        };
        let responses: HashMap<_, _> = of_kind(MessageKind::Response).collect();
        let mut by_key = HashMap::new();
        for (key, request) in of_kind(MessageKind::Request) {
            let Some(&response) = responses.get(&key) else { continue };
            let mut versions = request.versions.intersect(response.versions);
            if EDITED.contains(&key) {
                versions = versions.intersect(key.versions());
            }
            let api = Api { request, response, versions };
            if let Some(version) = api.version_with_shorter_header(key) {
                return Err(format!(
                    "--schemas: {} version {version} has the API key of Kafka's {key}, but an older \
                     header version; give it a separate API key",
                    api.name()
                ));
            }
            by_key.insert(key, api);
        }
        Ok(Self { catalogue, by_key })
    }

    /// The API with this key, if the proxy can decode this version.
    pub(crate) fn get(&self, key: ApiKey, version: ApiVersion) -> Option<Api> {
        self.by_key.get(&key).copied().filter(|api| api.versions.contains(version))
    }

    /// The versions that the proxy can decode.
    pub(crate) fn versions(&self, key: ApiKey) -> VersionRange {
        self.by_key.get(&key).map_or(VersionRange::NONE, |api| api.versions)
    }

    /// The API's name, such as `Fetch`.
    pub(crate) fn name(&self, key: ApiKey) -> Option<&'static str> {
        self.by_key.get(&key).map(Api::name).or_else(|| key.name())
    }

    /// The API's name, or its number if it is unknown.
    pub(crate) fn label(&self, key: ApiKey) -> String {
        self.name(key).map_or_else(|| key.to_string(), str::to_owned)
    }

    /// Finds an API by its number, or by its name in any case.
    pub(crate) fn find(&self, text: &str) -> Option<ApiKey> {
        let keys = self.by_key.keys().chain(ApiKey::ALL).copied();
        keys.filter(|key| {
            self.name(*key).is_some_and(|name| name.eq_ignore_ascii_case(text))
                || key.0.to_string() == text
        })
        .min_by_key(|key| !self.by_key.contains_key(key))
    }

    /// Builds an error response. Returns `None` if the request expects no response.
    pub(crate) fn reject(
        &self,
        request: &RequestFrame,
        code: ErrorCode,
        message: Option<&str>,
    ) -> Result<Option<ResponseFrame>, GatewayError> {
        let key = request.header.request_api_key;
        let api = self.by_key.get(&key).ok_or(GatewayError::UnknownApi(key))?;
        request.refuse_by(code, message, api.request, api.response)
    }
}

impl Api {
    fn name(&self) -> &'static str {
        self.request.name().trim_suffix("Request")
    }

    fn version_with_shorter_header(&self, key: ApiKey) -> Option<ApiVersion> {
        let mut versions = self.versions.min()..=self.versions.max();
        versions.find(|&version| {
            self.request.header_version(version) < key.request_header_version(version)
                || self.response.header_version(version) < key.response_header_version(version)
        })
    }
}

/// Replaces the last `length` bytes of a frame's `body`, which are its message. For a private API,
/// the bytes before them are part of the header.
pub(crate) fn replace_message(body: &mut Bytes, length: usize, message: Bytes) {
    *body = match body.slice(..body.len() - length) {
        header if header.is_empty() => message,
        header => [header, message].concat().into(),
    };
}
