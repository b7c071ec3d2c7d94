//! Chooses the schemas and the rules for an error response, and encodes its body.

use bytes::Bytes;

use super::Refusal;
use super::builder::{BodyBuilder, CodePlacement};
use super::error_fields::has_tagged_error;
use super::placeholders;
use super::rules::{self, Rule};
use crate::api_key::ApiKey;
use crate::codec::{Reader, Writer};
use crate::error_code::ErrorCode;
use crate::frame::expects_response;
use crate::gateway::GatewayError;
use crate::gateway::walk::check_version;
use crate::options::DecodeOptions;
use crate::roles::twin::Twin;
use crate::roles::{Counterpart, typed_outcome};
use crate::schema::MessageSchema;
use crate::version::{ApiVersion, VersionRange};

/// The schemas of a request and its response.
pub(super) type Schemas = (&'static MessageSchema, &'static MessageSchema);

/// The schemas that a response is built from.
#[derive(Clone, Copy)]
enum Layout {
    Kafka(Schemas),
    Custom(Schemas),
}

/// Encodes the error response to one request.
struct Encoder<'a> {
    refusal: Refusal<'a>,
    /// A cursor at the request body.
    body: Reader<'a>,
    /// The version range of the caller's request schema, even if Kafka's schema stands in for it.
    versions: VersionRange,
    /// The maximum response size in bytes.
    limit: usize,
}

/// One way to fill in a response.
struct Attempt {
    code: ErrorCode,
    rules: &'static [Rule],
    /// Whether the attempt fails if the response has no place for the code.
    needs_code: bool,
}

impl Refusal<'_> {
    /// Builds the response body with Kafka's schemas if they fit, and otherwise with the given ones.
    pub(super) fn body(
        &self,
        schemas @ (request, response): Schemas,
        counterpart: &Counterpart,
        version: ApiVersion,
        body: &[u8],
        options: &DecodeOptions,
    ) -> Result<Option<Bytes>, GatewayError> {
        let key = request.api_key.unwrap_or(-1);
        let body = Reader::new(body, options);
        if !expects_response(ApiKey(key), version, &body) {
            return Ok(None);
        }
        check_version(&body, request, version)
            .and_then(|()| check_version(&body, response, version))
            .map_err(GatewayError::Decode)?;

        let encoder = Encoder {
            refusal: *self,
            body: body.at_version(version, request.is_flexible(version)),
            versions: request.versions,
            limit: options.frame_limit(),
        };
        let finish = |body| Ok(Some(placeholders::insert(body, response, version)?));
        if let Some(kafka) = Layout::standing_in_for(schemas, counterpart, version) {
            match encoder.encode(kafka) {
                // The custom request may allow a null or a tag that Kafka's schema rejects.
                Err(GatewayError::Decode(_)) => {}
                encoded => return encoded.and_then(finish),
            }
        }
        encoder.encode(Layout::of(schemas)).and_then(finish)
    }
}

impl Layout {
    fn of(schemas @ (request, response): Schemas) -> Self {
        match request.is_built_in() && response.is_built_in() {
            true => Self::Kafka(schemas),
            false => Self::Custom(schemas),
        }
    }

    /// Kafka's schemas, if they can replace the custom ones in `version`.
    fn standing_in_for(
        (request, response): Schemas,
        counterpart: &Counterpart,
        version: ApiVersion,
    ) -> Option<Self> {
        // The custom response must be able to decode a null in Kafka's error response.
        let kafka = (
            Twin::new(request, counterpart.request?, version)?.kafka,
            Twin::new(response, counterpart.response?, version)
                .filter(|twin| twin.allows_kafkas_nulls)?
                .kafka,
        );
        (!has_tagged_error(&response.root, version)).then_some(Self::Kafka(kafka))
    }
}

impl Encoder<'_> {
    /// Encodes the response with the rules for this API and code.
    fn encode(&self, layout: Layout) -> Result<Bytes, GatewayError> {
        let mut code = self.refusal.code;
        let (schemas @ (request, _), needs_code) = match layout {
            // Some of Kafka's own error responses have no code, such as DescribeLogDirs 1.
            Layout::Kafka(schemas) => (schemas, false),
            Layout::Custom(schemas) => (schemas, code.is_error()),
        };
        let key = request.api_key.unwrap_or(-1);

        if let Some(rules) = rules::denial(key, code) {
            match self.attempt(schemas, Attempt { code, rules, needs_code: true }) {
                Ok((response, CodePlacement::Written)) => return Ok(response),
                // An idle share consumer lists its partitions only when it opens a session.
                Ok((_, CodePlacement::NoElements)) if key == ApiKey::SHARE_FETCH.0 => {
                    code = ErrorCode::SHARE_SESSION_NOT_FOUND;
                }
                // No partition can hold the code, so it goes where any other code does.
                _ => {}
            }
        }

        let rules = rules::rules(key, self.refusal.code);
        let (response, _) = self.attempt(schemas, Attempt { code, rules, needs_code })?;
        Ok(response)
    }

    fn attempt(
        &self,
        (request, response): Schemas,
        Attempt { code, rules, needs_code }: Attempt,
    ) -> Result<(Bytes, CodePlacement), GatewayError> {
        let version = self.body.version();
        let mut writer = Writer::empty();
        let mut builder = BodyBuilder {
            refusal: Refusal { code, ..self.refusal },
            rules,
            writer: &mut writer,
            version,
            versions: self.versions,
            limit: self.limit,
            typed_code: typed_outcome(response, version),
            needs_code,
            placement: CodePlacement::NoField,
        };
        let result = builder.message(response, request, self.body.clone());
        let placement = builder.placement;

        // Take the buffer even after an error, because dropping a writer does not free it.
        let buf = writer.take_buffer().into_vec();
        match result {
            Ok(()) => Ok((Bytes::from(buf), placement)),
            Err(GatewayError::Encode(error)) => Err(error.in_message(response, version).into()),
            Err(GatewayError::Decode(error)) => Err(error.in_message(request, version).into()),
            Err(error) => Err(error),
        }
    }
}
