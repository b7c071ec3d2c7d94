//! Builds an error response for any request.

use bytes::Bytes;

use crate::api_key::ApiKey;
use crate::codec::Codec;
use crate::error_code::ErrorCode;
use crate::frame::{RequestFrame, ResponseFrame, SendBuffer};
use crate::header::ResponseHeader;
use crate::message::{KafkaMessage, Request};
use crate::messages;
use crate::options::DecodeOptions;
use crate::requests::ResponseTo;
use crate::roles::Counterpart;
use crate::schema::MessageSchema;
use crate::version::ApiVersion;

use super::GatewayError;

mod all_topics;
mod asked;
mod builder;
mod encode;
mod error_fields;
mod identifiers;
mod placeholders;
mod rules;

use encode::Schemas;

/// An error response for a request of any API.
///
/// Depending on the API, the response either has a top-level error, or lists each requested topic,
/// partition, group or resource with the error. The layout is derived from the schemas, so no
/// per-API code is needed. The bytes match Kafka's own error responses (`getErrorResponse`), except
/// where a client would miss the error. The guide to gateways lists each difference:
///
/// - `TOPIC_AUTHORIZATION_FAILED` for Fetch and ShareFetch is set on each partition.
/// - A retriable code for OffsetFetch 2 to 7 is also set on each partition.
/// - A request for all topics fails if its client would see only an empty list, unless Kafka's
///   broker denies the request that way. Close the connection instead.
///
/// ```
/// use kafka_wire::ErrorCode;
/// use kafka_wire::bytes::Bytes;
/// use kafka_wire::frame::RequestFrame;
///
/// // DescribeGroups 0 of the groups "a" and "b".
/// let bytes = Bytes::from_static(
///     b"\0\0\0\x14\0\x0f\0\0\0\0\0\x07\xff\xff\0\0\0\x02\0\x01a\0\x01b",
/// );
/// let request = RequestFrame::from_bytes(&bytes)?;
/// let answer = request.refuse(ErrorCode::NOT_COORDINATOR, None)?.expect("has a response");
/// assert_eq!(answer.header.correlation_id, 7);
/// assert_eq!(
///     answer.body,
///     &b"\0\0\0\x02\
///        \0\x10\0\x01a\0\0\0\0\0\0\0\0\0\0\
///        \0\x10\0\x01b\0\0\0\0\0\0\0\0\0\0"[..],
/// );
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
///
/// # Custom messages
/// If a request and its response have Kafka's API key and layout in the requested version, they get
/// Kafka's error response, whatever their names and defaults. This needs the `messages` feature.
/// The response must allow null wherever Kafka's does. Kafka's error responses often contain -1, so
/// a client needs `none = -1` on a field whose adapter rejects that value.
///
/// In any layout, a field whose adapter rejects zero or empty gets the adapter's
/// [placeholder](crate::Adapter::placeholder), so that a client with the same struct can decode the code.
///
/// A private API, a different layout, a version that Kafka 4.4 does not have, and a response with a
/// tagged `ErrorCode` or `ErrorMessage` are filled in by their schema names instead:
///
/// - The code goes into the int16 field `ErrorCode`, the message into the string `ErrorMessage`,
///   and the throttle time into the top-level int32 `ThrottleTimeMs`.
/// - If no top-level field is named `ErrorCode`, and exactly one has the type [`ErrorCode`], that
///   field gets the code too.
/// - If a struct has an untagged field named `ErrorCode`, its arrays stay empty.
/// - Otherwise, an array with error codes mirrors the request array with the same name, or else the
///   first request array with similar elements, preferring one that is not empty. It gets one
///   element per request element. A tagged array that is absent from the request is tried last.
/// - An element's field is copied from the request field with the same name and type, unless it has
///   a `default`.
/// - A request element is identified by its first field, and by its `Partition`, `PartitionIndex`,
///   `PartitionId` or `Index`. These are copied even to a field with a `default`. If the names
///   differ, they go to the only field of their type that can be an identifier: one that precedes
///   the error code, or is named like a partition, or ends in `Id`, `Index`, `Key` or `Name`. A field
///   whose `entity` or name describes something else, such as `LeaderId` or `Epoch`, keeps its default.
/// - Any other nested struct outside an array keeps its defaults.
///
/// If these rules leave no place for the code, the methods return an error, because the response
/// would look like a success. Add `#[kafka(name = "ErrorCode")]` to the field for the code. They
/// also fail if an identifier is ambiguous, or if only a field such as `Node` could echo a `Name`. Give
/// the identifier the same name in both messages, or give a result a `default`.
///
/// An empty request array gets an empty response array. A null one leaves no place for the code,
/// except that it counts as empty with `nullable = empty`.
///
/// The methods that take schemas link all built-in schemas into your binary.
/// [`answer_message`](Self::answer_message) and the server link only the schemas of your APIs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub struct Refusal<'a> {
    /// The error code to send to the client.
    pub code: ErrorCode,
    /// A human-readable message, sent whenever the response has a field for it. Kafka itself
    /// behaves differently: it fills in the error's standard text, and only for some APIs.
    pub message: Option<&'a str>,
    /// How long the client must wait before its next request.
    pub throttle_time_ms: i32,
}

impl<'a> Refusal<'a> {
    /// Creates an error response with this code and message, and no throttle time.
    #[must_use]
    pub const fn new(code: ErrorCode, message: Option<&'a str>) -> Self {
        Self { code, message, throttle_time_ms: 0 }
    }

    /// Sets the throttle time.
    #[must_use]
    pub const fn with_throttle_time_ms(self, throttle_time_ms: i32) -> Self {
        Self { throttle_time_ms, ..self }
    }

    /// Builds the error response to an undecoded request of a built-in API. Returns `None` if the
    /// request expects no response (Produce with `acks = 0`).
    ///
    /// The request is decoded only if the response echoes parts of it. For ApiVersions with
    /// `UNSUPPORTED_VERSION` (35), the response is in version 0 and lists the supported versions of
    /// ApiVersions (KIP-511).
    ///
    /// # Errors
    /// If the API or version has no built-in schema, if the response must echo parts of a malformed
    /// request, if the response exceeds the frame limit, or if a request for all topics leaves no
    /// place for the code. Close the connection after an error.
    pub fn answer_frame(
        &self,
        request: &RequestFrame,
    ) -> Result<Option<ResponseFrame>, GatewayError> {
        let key = request.header.request_api_key;
        match (messages::request_schema(key), messages::response_schema(key)) {
            (Some(schema), Some(response)) => self.answer_frame_by(request, schema, response),
            _ => Err(GatewayError::UnknownApi(key)),
        }
    }

    /// Same as [`answer_frame`](Self::answer_frame), but uses the given schemas instead of the
    /// built-in ones.
    ///
    /// # Errors
    /// Same as [`answer`](Self::answer).
    pub fn answer_frame_by(
        &self,
        request: &RequestFrame,
        request_schema: &'static MessageSchema,
        response_schema: &'static MessageSchema,
    ) -> Result<Option<ResponseFrame>, GatewayError> {
        let counterpart = Counterpart::find(request_schema, response_schema);
        self.frame(request, (request_schema, response_schema), &counterpart)
    }

    /// Same as [`answer_frame_by`](Self::answer_frame_by), but does not link every built-in schema.
    pub(crate) fn frame(
        &self,
        request: &RequestFrame,
        schemas @ (request_schema, response_schema): Schemas,
        counterpart: &Counterpart,
    ) -> Result<Option<ResponseFrame>, GatewayError> {
        let header = &request.header;
        let key = header.request_api_key;
        let mut version = header.request_api_version;
        if key == ApiKey::API_VERSIONS && self.code == ErrorCode::UNSUPPORTED_VERSION {
            version = 0;
        }
        let body = request.message_bytes(request_schema).map_err(GatewayError::Decode)?;
        let options = DecodeOptions::new();
        let response = self.body(schemas, counterpart, version, &body, &options)?;
        let header =
            ResponseHeader { correlation_id: header.correlation_id, ..ResponseHeader::default() };
        Ok(response.map(|body| ResponseFrame::new(response_schema, version, header, body)))
    }

    /// Builds the error response body for a request `body`, given both schemas. Returns `None` if
    /// the request expects no response.
    ///
    /// # Errors
    /// If a schema does not have `version`, if the response must echo parts of a malformed request,
    /// if the response exceeds the frame limit in `options`, or if the response has no place for
    /// the code.
    pub fn answer(
        &self,
        request: &'static MessageSchema,
        response: &'static MessageSchema,
        version: ApiVersion,
        body: &[u8],
        options: &DecodeOptions,
    ) -> Result<Option<Bytes>, GatewayError> {
        let counterpart = Counterpart::find(request, response);
        self.body((request, response), &counterpart, version, body, options)
    }

    /// Builds the error response body for a decoded request in `version`. Returns `None` if the
    /// request expects no response.
    ///
    /// # Errors
    /// If the request cannot be encoded in `version`, if the response exceeds the frame limit, or
    /// if the response has no place for the code.
    pub fn answer_message<'de, M: Request + Codec<'de>>(
        &self,
        request: &M,
        version: ApiVersion,
    ) -> Result<Option<Bytes>, GatewayError> {
        let body = request.to_bytes(version).map_err(GatewayError::Encode)?;
        let response = <M::Response as KafkaMessage>::SCHEMA;
        self.body(
            (M::SCHEMA, response),
            Counterpart::of::<M>(),
            version,
            &body,
            &DecodeOptions::new(),
        )
    }
}

impl RequestFrame {
    /// Builds an error response to this request. See [`Refusal::answer_frame`].
    ///
    /// # Errors
    /// Same as `answer_frame`.
    pub fn refuse(
        &self,
        code: ErrorCode,
        message: Option<&str>,
    ) -> Result<Option<ResponseFrame>, GatewayError> {
        Refusal::new(code, message).answer_frame(self)
    }

    /// Same as [`refuse`](Self::refuse), but uses the given schemas instead of the built-in ones.
    ///
    /// # Errors
    /// Same as [`Refusal::answer_frame_by`].
    pub fn refuse_by(
        &self,
        code: ErrorCode,
        message: Option<&str>,
        request_schema: &'static MessageSchema,
        response_schema: &'static MessageSchema,
    ) -> Result<Option<ResponseFrame>, GatewayError> {
        Refusal::new(code, message).answer_frame_by(self, request_schema, response_schema)
    }
}

impl<M: Request> ResponseTo<M> {
    /// Appends an error response for `request` to `out`, including the size prefix and header.
    /// Appends nothing if the request expects no response.
    ///
    /// # Errors
    /// Same as [`Refusal::answer_message`]. After an error, the buffer is unchanged.
    pub fn refuse<'de>(
        self,
        request: &M,
        refusal: &Refusal<'_>,
        out: &mut SendBuffer,
    ) -> Result<(), GatewayError>
    where
        M: Codec<'de>,
    {
        let Some(body) = refusal.answer_message(request, self.version())? else { return Ok(()) };
        let header = self.header();
        let response = <M::Response as KafkaMessage>::SCHEMA;
        let frame = ResponseFrame::new(response, self.version(), header, body);
        out.put_frame(|writer| frame.write(writer)).map_err(GatewayError::Encode)
    }
}
