//! The outcome of a request, and its encoding as a response frame.

use std::any::Any;
use std::time::Duration;
use std::{fmt, io};

use bytes::Bytes;
use tracing::error;

use super::handle::{Refused, throttle_millis};
use super::omitted_error;
use super::responses::Reservation;
use crate::api_key::ApiKey;
use crate::codec::{Codec, Reader};
use crate::error::EncodeError;
use crate::error_code::ErrorCode;
use crate::frame::{RequestFrame, ResponseFrame, SendBuffer};
use crate::gateway::Refusal;
use crate::gateway::walk::Fields;
use crate::header::ResponseHeader;
use crate::message::{KafkaMessage, KafkaMessageOwned, Response};
use crate::messages::{ProduceRequest, ProduceResponse};
use crate::options::DecodeOptions;
use crate::requests::RequestApi;
use crate::roles::{Counterpart, Role, Roles};
use crate::schema::{FieldType, MessageSchema, StructSchema};
use crate::version::ApiVersion;

/// The outcome of a request, as returned by a [`Hook`](super::Hook): a response, an error response,
/// or closing the connection.
#[must_use]
pub struct Outcome {
    kind: Kind,
    pub(super) throttle_time_ms: i32,
    /// Whether the handler rejected the request, as opposed to a hook.
    is_handler_error: bool,
    /// Keeps the response's memory reserved until the response moves to the send buffer.
    reservation: Option<Box<Reservation>>,
}

enum Kind {
    Response(Box<Keyed<dyn AnyResponse>>),
    /// A response body cached by [`Outcome::encode`]. Hooks never see this variant.
    Encoded(Bytes),
    Refused(Refused),
    /// The response frame for a raw SASL token.
    Token(Bytes),
    Close(io::Error),
}

/// A response with its API key.
///
/// Storing the key also makes boxing faster, because the boxed value is then usually not all zeros.
/// The compiler allocates an all-zero value with `calloc`, which bypasses the allocator's cache.
struct Keyed<R: ?Sized> {
    api_key: ApiKey,
    /// Whether the response's type has an error code that some versions omit.
    may_omit_error: bool,
    response: R,
}

/// The request details needed to encode the response.
pub(super) struct RequestMeta<'a> {
    pub(super) api: &'a RequestApi,
    pub(super) counterpart: &'static Counterpart,
    pub(super) version: ApiVersion,
    pub(super) correlation_id: i32,
    pub(super) expects_response: bool,
    pub(super) frame: Bytes,
}

impl Outcome {
    /// Responds with `response`. If it belongs to a different API, the connection is closed.
    pub fn respond<R: Response + Codec<'static> + Send + 'static>(response: R) -> Self {
        let may_omit_error = const { omitted_error::is_possible(R::SCHEMA) };
        let keyed = Box::new(Keyed { api_key: R::API_KEY, may_omit_error, response });
        Self::new(Kind::Response(keyed))
    }

    /// Rejects the request with an [`ErrorCode`] or a [`Refused`]. A retriable error for Produce
    /// [also closes the connection](super::Hook#rejecting-produce).
    pub fn refuse(refused: impl Into<Refused>) -> Self {
        Self::new(Kind::Refused(refused.into()))
    }

    pub(super) fn of_handler_error(refused: Refused) -> Self {
        Self { is_handler_error: true, ..Self::refuse(refused) }
    }

    /// Closes the connection without responding to this request. Responses to earlier requests are
    /// sent first. Later requests do not run, with one exception: if this request's handler
    /// [deferred](super::Answer::later) its response, they can start until the earlier responses
    /// are complete. To prevent that, close before [`Call::run`](super::Call::run).
    pub fn close() -> Self {
        Self::fail(io::Error::new(io::ErrorKind::ConnectionAborted, "closed by the hook"))
    }

    pub(super) fn fail(error: io::Error) -> Self {
        Self::new(Kind::Close(error))
    }

    /// Closes the connection, because a hook could not check or change a message of type `served`.
    #[cold]
    pub(super) fn wrong_struct(served: &MessageSchema) -> Self {
        let text = format!(
            "a hook asked for another struct than the handler's {}; use the handler's struct",
            served.name()
        );
        error!("{text}");
        Self::fail(io::Error::other(text))
    }

    pub(super) fn token(frame: Bytes) -> Self {
        Self::new(Kind::Token(frame))
    }

    pub(super) fn is_token(&self) -> bool {
        matches!(self.kind, Kind::Token(_))
    }

    pub(super) fn closes(&self) -> bool {
        matches!(self.kind, Kind::Close(_))
    }

    /// The error code, if a Produce request was rejected, and no later one may overtake its retry.
    #[inline]
    pub(super) fn produce_retry(&self, meta: &RequestMeta<'_>) -> Option<ErrorCode> {
        let code = self.refused()?.code;
        let is_produce = meta.api.api_key == ApiKey::PRODUCE && meta.expects_response;
        // Closing also stalls the producer's other topics, so a handler does it only to avoid a loss.
        let needs_order = || !self.is_handler_error || has_producer_id(&meta.frame).unwrap_or(true);
        (is_produce && code.is_retriable() && needs_order()).then_some(code)
    }

    /// Replaces the response with an error response, if the request's version omits its error.
    #[inline]
    pub(super) fn restore_omitted_error(&mut self, meta: &RequestMeta<'_>) {
        if let Kind::Response(keyed) = &self.kind
            && keyed.may_omit_error
            && keyed.api_key == meta.api.api_key
            && let Some(code) = keyed.response.omitted_error(meta.version)
        {
            self.kind = Kind::Refused(code.into());
        }
    }

    #[inline]
    fn new(kind: Kind) -> Self {
        Self { kind, throttle_time_ms: 0, is_handler_error: false, reservation: None }
    }

    #[inline]
    pub(super) fn holding(mut self, reservation: Option<Box<Reservation>>) -> Self {
        self.reservation = reservation;
        self
    }

    /// Throttles the client as Kafka does (KIP-219). The response is sent immediately, with `time`
    /// in its `ThrottleTimeMs` field if it has one, and the connection then starts no request for
    /// that long. In a custom response with Kafka's layout, the field can have any name.
    ///
    /// This replaces the throttle time of the handler or an inner hook, even if `time` is zero.
    ///
    /// If the handler [deferred](super::Answer::later) its response, later requests may already
    /// have started. Use [`Answer::throttled`](super::Answer::throttled) to prevent that.
    pub fn throttled(self, time: Duration) -> Self {
        self.with_throttle_time_ms(throttle_millis(time))
    }

    pub(super) fn with_throttle_time_ms(self, throttle_time_ms: i32) -> Self {
        Self { throttle_time_ms, ..self }
    }

    /// The response, if there is one and it is an `R`.
    #[must_use]
    pub fn response<R: 'static>(&self) -> Option<&R> {
        let Kind::Response(keyed) = &self.kind else { return None };
        <dyn Any>::downcast_ref(&keyed.response)
    }

    /// Mutable version of [`response`](Self::response).
    ///
    /// If the response is another struct for the API of `R`, the call fails closed, because the
    /// client would otherwise get the unchanged response. This logs an error, and the outcome
    /// becomes [`close`](Self::close). To support several structs, test each with `response` first.
    pub fn response_mut<R: Response + 'static>(&mut self) -> Option<&mut R> {
        if let Kind::Response(keyed) = &self.kind
            && keyed.api_key == R::API_KEY
            && self.response::<R>().is_none()
        {
            *self = Self::wrong_struct(keyed.response.schema());
        }
        let Kind::Response(keyed) = &mut self.kind else { return None };
        <dyn Any>::downcast_mut(&mut keyed.response)
    }

    /// The error, if the whole request was rejected.
    #[must_use]
    pub fn refused(&self) -> Option<&Refused> {
        let Kind::Refused(refused) = &self.kind else { return None };
        Some(refused)
    }

    /// Encodes the response without a header, for schema-driven tools. Returns `None` if there is
    /// no response, or if it cannot be encoded in `version`.
    #[must_use]
    pub fn body(&self, version: ApiVersion) -> Option<Bytes> {
        let Kind::Response(keyed) = &self.kind else { return None };
        keyed.response.body(version).ok()
    }

    /// Same as [`body`](Self::body), but also caches the encoded bytes, so that
    /// [`write`](Self::write) does not encode the response again.
    pub(super) fn encode(&mut self, meta: &RequestMeta<'_>) -> Option<Bytes> {
        let Kind::Response(keyed) = &self.kind else { return None };
        let body = keyed.response.body(meta.version).ok()?;
        if meta.expects_response && keyed.api_key == meta.api.api_key {
            self.kind = Kind::Encoded(body.clone());
        }
        Some(body)
    }

    /// Takes the response as an `R`. Another struct is converted through its bytes in `version`.
    pub(super) fn into_response<R: KafkaMessageOwned + 'static>(
        self,
        version: ApiVersion,
        options: &DecodeOptions,
    ) -> Result<R, Refused> {
        let failed = |error: &dyn fmt::Display| {
            Refused::new(
                ErrorCode::UNKNOWN_SERVER_ERROR,
                format!("cannot convert the response: {error}"),
            )
        };
        let mut keyed = match self.kind {
            Kind::Response(keyed) => keyed,
            Kind::Refused(refused) => return Err(refused),
            _ => return Err(ErrorCode::UNKNOWN_SERVER_ERROR.into()),
        };
        if let Some(same) = <dyn Any>::downcast_mut::<R>(&mut keyed.response) {
            return Ok(std::mem::take(same));
        }
        if let Some(code) = keyed.response.omitted_error(version) {
            return Err(code.into());
        }
        let body = keyed.response.body(version).map_err(|error| failed(&error))?;
        R::from_bytes_with(&body, version, options).map_err(|error| failed(&error))
    }

    /// Appends the response, if one is expected. An error means that the connection must close.
    pub(super) fn write(self, meta: &RequestMeta<'_>, out: &mut SendBuffer) -> io::Result<()> {
        let &RequestMeta { api, version, correlation_id, .. } = meta;
        if !meta.expects_response && !self.closes() {
            return self.check_unanswered(version);
        }

        let frame_of = |mut body| {
            // Only the schema knows where the throttle time goes.
            if self.throttle_time_ms > 0 {
                body = with_throttle_time(body, meta, self.throttle_time_ms);
            }
            let header = ResponseHeader { correlation_id, ..ResponseHeader::default() };
            ResponseFrame::new(api.response, version, header, body)
        };
        let frame = match self.kind {
            Kind::Close(error) => return Err(error),
            Kind::Token(frame) => {
                out.put_bytes(&frame);
                None
            }
            // Only a hook can make this mistake.
            Kind::Response(keyed) if keyed.api_key != api.api_key => {
                let text = format!("{} response to {} request", keyed.api_key, api.api_key);
                error!("a hook returned the wrong response type: {text}");
                return Err(io::Error::other(text));
            }
            // Fast path: encode directly into the send buffer.
            Kind::Response(keyed) if self.throttle_time_ms == 0 => {
                return keyed.response.put(correlation_id, version, out).map_err(unencodable);
            }
            Kind::Response(keyed) => {
                Some(frame_of(keyed.response.body(version).map_err(unencodable)?))
            }
            Kind::Encoded(body) => Some(frame_of(body)),
            // An error response echoes the request's topics and partitions.
            Kind::Refused(Refused { code, message }) => {
                let options = DecodeOptions::new().with_frame_limit(usize::MAX);
                let request = RequestFrame::from_bytes_with(&meta.frame, &options)?;
                Refusal::new(code, message.as_deref())
                    .with_throttle_time_ms(self.throttle_time_ms)
                    .frame(&request, (api.schema, api.response), meta.counterpart)
                    .map_err(io::Error::other)?
            }
        };

        Ok(frame.map_or(Ok(()), |frame| out.put_frame(|writer| frame.write(writer)))?)
    }

    /// Returns an error if a Produce with `acks = 0` failed, because closing the connection is the
    /// only way to tell the client.
    fn check_unanswered(&self, version: ApiVersion) -> io::Result<()> {
        let first_error = |response: &ProduceResponse| {
            let partitions = response.responses.iter().flat_map(|topic| &topic.partition_responses);
            partitions.map(|partition| partition.error_code).find(|code| code.is_error())
        };

        let error = match (self.refused(), self.response()) {
            (Some(refused), _) => Some(refused.code),
            (_, Some(response)) => first_error(response),
            // A custom response type has the same wire format.
            _ => self
                .body(version)
                .and_then(|body| first_error(&ProduceResponse::from_bytes(&body, version).ok()?)),
        };
        error.map_or(Ok(()), |code| {
            Err(io::Error::other(format!("Produce with acks = 0 failed: {code}")))
        })
    }
}

/// Omits the response, which may contain a secret.
impl fmt::Debug for Outcome {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.kind {
            Kind::Response(keyed) => write!(f, "Response({})", keyed.api_key),
            Kind::Refused(refused) => refused.fmt(f),
            Kind::Encoded(_) => f.write_str("Encoded"),
            Kind::Token(_) => f.write_str("Token"),
            Kind::Close(error) => write!(f, "Close({error})"),
        }
    }
}

/// Whether a Produce request comes from an idempotent producer, or `None` if it cannot be decoded.
#[cold]
fn has_producer_id(frame: &Bytes) -> Option<bool> {
    const MAGIC: usize = 16;
    const PRODUCER_ID: usize = 43;
    let options = DecodeOptions::new().with_frame_limit(usize::MAX);
    let request = RequestFrame::from_bytes_with(frame, &options).ok()?;
    let request: ProduceRequest = request.message_with(&options).ok()?;

    let partitions = request.topic_data.iter().flat_map(|topic| &topic.partition_data);
    let mut batches = partitions.filter_map(|data| Some(data.records.as_ref()?.as_bytes()));
    let is_non_negative = |first_byte: &u8| first_byte.cast_signed() >= 0;
    Some(
        batches.any(|it| {
            it.get(MAGIC) == Some(&2) && it.get(PRODUCER_ID).is_some_and(is_non_negative)
        }),
    )
}

/// Logs a response that cannot be encoded in the request's version, which is a handler bug.
#[cold]
fn unencodable(error: EncodeError) -> io::Error {
    error!(%error, "cannot encode a handler's response");
    error.into()
}

/// Overwrites the throttle time in an encoded response, if this version has it.
fn with_throttle_time(body: Bytes, meta: &RequestMeta<'_>, time_ms: i32) -> Bytes {
    let &RequestMeta { api, counterpart, version, .. } = meta;
    let roles = Roles::with_counterpart(api.response, counterpart.response, version);
    let options = DecodeOptions::new();
    let reader =
        Reader::new(&body, &options).at_version(version, api.response.is_flexible(version));
    let offset = throttle_time_offset(reader, &api.response.root, &roles);
    let Some(offset) = offset else { return body };

    let mut body = Vec::from(body);
    if let Some(place) = body.get_mut(offset..).and_then(|rest| rest.first_chunk_mut()) {
        *place = time_ms.to_be_bytes();
    }
    body.into()
}

/// Finds the throttle time in an encoded struct, or else in one that it contains outside any array.
fn throttle_time_offset(
    mut reader: Reader<'_>,
    schema: &'static StructSchema,
    roles: &Roles<'_>,
) -> Option<usize> {
    let fields = Fields::read(&mut reader, schema).ok()?;
    let own = fields.iter().find(|(field, _)| {
        field.ty == FieldType::Int32 && roles.of(field) == Some(Role::ThrottleTime)
    });
    if let Some((_, value)) = own {
        return Some(value.reader.offset());
    }
    fields.iter().find_map(|(field, mut value)| match field.ty {
        FieldType::Struct(nested) if value.reader.is_present(value.null).ok()? => {
            throttle_time_offset(value.reader, nested, roles)
        }
        _ => None,
    })
}

/// A type-erased response.
trait AnyResponse: Any + Send {
    fn schema(&self) -> &'static MessageSchema;
    fn omitted_error(&self, version: ApiVersion) -> Option<ErrorCode>;
    fn body(&self, version: ApiVersion) -> Result<Bytes, EncodeError>;
    fn put(
        &self,
        correlation_id: i32,
        version: ApiVersion,
        out: &mut SendBuffer,
    ) -> Result<(), EncodeError>;
}

impl<R: Response + Codec<'static> + Send + 'static> AnyResponse for R {
    fn schema(&self) -> &'static MessageSchema {
        R::SCHEMA
    }

    fn omitted_error(&self, version: ApiVersion) -> Option<ErrorCode> {
        omitted_error::find(self, version)
    }

    fn body(&self, version: ApiVersion) -> Result<Bytes, EncodeError> {
        self.to_bytes(version)
    }

    fn put(
        &self,
        correlation_id: i32,
        version: ApiVersion,
        out: &mut SendBuffer,
    ) -> Result<(), EncodeError> {
        out.put_plain_response(correlation_id, self, version)
    }
}
