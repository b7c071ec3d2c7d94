//! Decodes a frame and starts its handler.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{self, Poll, Wake, Waker};
use std::{future, io};

use ::tokio::time::timeout;
use bytes::Bytes;

use super::authentication::Authentication;
use super::budget::Charge;
use super::config::{Config, advertised};
use super::context::{Context, Session};
use super::handle::{BoxFuture, Refused};
use super::hook::Call;
use super::limits::Limit;
use super::outcome::{Outcome, RequestMeta};
use super::raw_token;
use super::routes::Route;
use crate::api_key::ApiKey;
use crate::codec::{KafkaString, Reader};
use crate::error::{DecodeError, DecodeErrorKind};
use crate::error_code::ErrorCode;
use crate::frame::{self, RequestFrame, expects_response};
use crate::gateway::walk::Fields;
use crate::messages::ApiVersionsResponse;
use crate::options::DecodeOptions;
use crate::requests::RequestError;
use crate::roles::Counterpart;
use crate::sasl::RAW_TOKENS;
use crate::schema::MessageSchema;
use crate::version::ApiVersion;

/// The version of ApiVersions that every client can read.
const UNDERSTOOD_BY_ALL: ApiVersion = 0;

/// Memory that a request may decode to without a charge.
const UNCOUNTED_DECODED: usize = 64 << 10;

/// Why a request has not started.
pub(super) enum NotStarted {
    /// The connection must close.
    Failed(io::Error),
    /// Decoding `frame` needs at least this much `memory`, which its charge does not cover.
    Uncharged { frame: Bytes, memory: usize },
}

/// A request that has started but whose response is not queued yet.
pub(super) struct InFlight<'a> {
    pub(super) asked: RequestMeta<'a>,
    pub(super) progress: Progress<'a>,
    /// The budget reservation of a large request.
    pub(super) charge: Option<Box<Charge>>,
    /// Memory used by the decoded request, excluding its frame.
    pub(super) decoded_bytes: usize,
    /// A dedicated waker, set if this request does not count against `max_in_flight`.
    pub(super) extra: Option<Arc<RequestWaker>>,
}

/// A per-request waker, so that a connection with thousands of requests polls only the woken ones.
pub(super) struct RequestWaker {
    is_woken: AtomicBool,
    connection: Waker,
}

impl RequestWaker {
    pub(super) fn woken(cx: &task::Context<'_>) -> Arc<Self> {
        Arc::new(Self { is_woken: AtomicBool::new(true), connection: cx.waker().clone() })
    }
}

impl Wake for RequestWaker {
    fn wake(self: Arc<Self>) {
        self.is_woken.store(true, Ordering::SeqCst);
        self.connection.wake_by_ref();
    }
}

pub(super) enum Progress<'a> {
    Running(BoxFuture<'a, Outcome>),
    Done(Outcome),
}

impl<'a> InFlight<'a> {
    /// Decodes `frame` within the memory that `charge` covers, and creates the future of its hook or
    /// handler.
    pub(super) fn start(
        config: &'a Config,
        session: &Arc<Session>,
        frame: Bytes,
        charge: Option<&Charge>,
        principal: Option<KafkaString>,
    ) -> Result<Self, NotStarted> {
        let options = &session.options;
        let mut reader = frame::reader(&frame, options).map_err(NotStarted::failed)?;
        // If the input is too short to contain an API key, reading the header fails.
        let (api_key, version) = frame::peek_api(&reader).unwrap_or((ApiKey(-1), -1));
        let route = config.route(api_key);
        let Some(Route { api, counterpart, has_large_values, endpoint }) =
            route.filter(|route| route.api.versions.contains(version))
        else {
            return Self::unsupported(route, &frame, options).map_err(NotStarted::Failed);
        };

        // Decoding would raise the limit itself, but then hide what it used beyond the original one.
        if *has_large_values {
            reader.raise_limit(config.gate.limits().queued_max_request_bytes);
        }
        let limit = reader.memory();
        let charged = charge.map_or(0, |charge| charge.granted().saturating_sub(frame.len()));
        let memory = charged.max(UNCOUNTED_DECODED).min(limit);
        reader.reserve(limit - memory).map_err(NotStarted::failed)?;
        let not_started = |error| NotStarted::after(error, &frame, memory, limit);

        let header = frame::read_request_header(&mut reader, api.header_layout(version))
            .map_err(not_started)?;
        let correlation_id = header.correlation_id;
        let body_offset = reader.offset();
        let expects_response = expects_response(api_key, version, &reader);
        let context = Context {
            header,
            frame: frame.clone(),
            expects_response,
            is_edited: false,
            is_nested: false,
            principal,
            session: Arc::clone(session),
        };

        // Trailing bytes are ignored, as in Kafka.
        let started = match &config.hook {
            Some(hook) => endpoint.decode(&mut reader, version).map(|decoded| {
                let future = hook.around(Call::new(api, decoded, context, body_offset));
                match api_key {
                    ApiKey::SASL_HANDSHAKE | ApiKey::SASL_AUTHENTICATE => {
                        with_authentication_failure(Arc::clone(session), version, future)
                    }
                    _ => future,
                }
            }),
            None => endpoint.start(&mut reader, version, context),
        };
        let mut future = match started {
            Ok(future) => future,
            Err(error) => {
                let body = frame.get(body_offset..).unwrap_or_default();
                invalid_request(error, Reader::new(body, options), api.schema, version)
                    .map_err(not_started)?
            }
        };
        session.begin_request(api_key);
        let decoded_bytes = memory.saturating_sub(reader.memory());
        let meta =
            RequestMeta { api, counterpart, version, correlation_id, expects_response, frame };
        if api_key == ApiKey::SASL_AUTHENTICATE {
            future = with_authentication_timeout(config, future);
        }
        let progress = Progress::Running(future);
        Ok(Self::new(meta, progress, decoded_bytes))
    }

    /// Starts processing a raw SASL token, which a client sends without a request header after
    /// SaslHandshake version 0. The token is tracked as a SaslHandshake request.
    #[cold]
    pub(super) fn start_raw_token(
        config: &'a Config,
        session: &Arc<Session>,
        authentication: &'a Authentication,
        frame: Bytes,
    ) -> io::Result<Self> {
        let api = &config.route(ApiKey::SASL_HANDSHAKE).ok_or(io::ErrorKind::Unsupported)?.api;
        let token = frame.clone();
        let meta = RequestMeta {
            api,
            counterpart: &Counterpart::NONE,
            version: RAW_TOKENS,
            correlation_id: 0,
            expects_response: true,
            frame,
        };

        session.begin_request(ApiKey::SASL_HANDSHAKE);
        let future = raw_token::exchange(config, session, authentication, token)?;
        let progress = Progress::Running(with_authentication_timeout(config, future));
        Ok(Self::new(meta, progress, 0))
    }

    /// Handles an unsupported API or version. Only ApiVersions gets a response, which is in version
    /// 0 and lists the supported versions of ApiVersions (KIP-511).
    #[cold]
    fn unsupported(
        route: Option<&'a Route>,
        frame: &Bytes,
        options: &DecodeOptions,
    ) -> io::Result<Self> {
        let options = options.with_memory_limit(UNCOUNTED_DECODED);
        let header = RequestFrame::from_bytes_with(frame, &options)?.header;
        match route.map(|route| &route.api) {
            Some(api) if api.api_key == ApiKey::API_VERSIONS => {
                let meta = RequestMeta {
                    api,
                    counterpart: &Counterpart::NONE,
                    version: UNDERSTOOD_BY_ALL,
                    correlation_id: header.correlation_id,
                    expects_response: true,
                    frame: Bytes::new(),
                };
                let outcome = Outcome::respond(ApiVersionsResponse {
                    error_code: ErrorCode::UNSUPPORTED_VERSION,
                    api_keys: advertised(route),
                    ..ApiVersionsResponse::default()
                });
                let progress = Progress::Done(outcome);
                Ok(Self::new(meta, progress, 0))
            }
            api => Err(RequestError::not_served(header, api, &[]).into()),
        }
    }

    fn new(meta: RequestMeta<'a>, progress: Progress<'a>, decoded_bytes: usize) -> Self {
        Self { asked: meta, progress, charge: None, decoded_bytes, extra: None }
    }

    pub(super) fn is_done(&self) -> bool {
        matches!(self.progress, Progress::Done(_))
    }

    /// Whether the request has finished without closing or throttling the connection.
    pub(super) fn lets_next_start(&self) -> bool {
        let Progress::Done(outcome) = &self.progress else { return false };
        !outcome.closes()
            && outcome.throttle_time_ms == 0
            && outcome.produce_retry(&self.asked).is_none()
    }

    /// Memory used by the frame and the decoded request, in bytes.
    pub(super) fn bytes(&self) -> usize {
        self.asked.frame.len() + self.decoded_bytes
    }

    /// Same as [`poll`](Self::poll), but a request with a dedicated waker is polled only if woken.
    pub(super) fn poll_again(&mut self, cx: &mut task::Context<'_>) {
        let Some(extra) = &mut self.extra else { return self.poll(cx) };

        if !extra.connection.will_wake(cx.waker()) {
            *extra = RequestWaker::woken(cx);
        }
        if extra.is_woken.load(Ordering::SeqCst) {
            extra.is_woken.store(false, Ordering::SeqCst);
            let waker = Waker::from(Arc::clone(extra));
            self.poll(&mut task::Context::from_waker(&waker));
        }
    }

    /// Polls the handler if it is running. A panic becomes an outcome that closes the connection.
    pub(super) fn poll(&mut self, cx: &mut task::Context<'_>) {
        let Progress::Running(future) = &mut self.progress else { return };

        let outcome = match catch_unwind(AssertUnwindSafe(|| future.as_mut().poll(cx))) {
            Ok(Poll::Pending) => return,
            Ok(Poll::Ready(outcome)) => outcome,
            Err(_) => {
                let text = format!("the handler of {} panicked", self.asked.api.api_key);
                Outcome::fail(io::Error::other(text))
            }
        };
        self.progress = Progress::Done(outcome);
    }
}

impl NotStarted {
    fn failed(error: impl Into<io::Error>) -> Self {
        Self::Failed(error.into())
    }

    /// Classifies the `error` of a decoder that had only `memory` bytes of the request's `limit`.
    #[cold]
    fn after(error: DecodeError, frame: &Bytes, memory: usize, limit: usize) -> Self {
        // A charge includes the frame, so it cannot cover more than this.
        let limit = limit.min(usize::MAX - frame.len());
        let needed = match error.kind() {
            DecodeErrorKind::MemoryLimit { needed, remaining, .. } if memory < limit => {
                memory.saturating_sub(remaining).saturating_add(needed)
            }
            // A handwritten codec may have replaced that error with its own.
            DecodeErrorKind::Other(_) if memory < limit => limit,
            _ => return Self::failed(error),
        };
        // Doubling keeps the cost of all attempts linear.
        let memory = needed.max(memory.saturating_mul(2)).min(limit);
        Self::Uncharged { frame: frame.clone(), memory }
    }
}

/// Responds with `INVALID_REQUEST` if an adapter rejected a value in a well-formed `body`. Returns
/// any other error, which closes the connection.
#[cold]
fn invalid_request<'a>(
    error: DecodeError,
    body: Reader<'_>,
    schema: &'static MessageSchema,
    version: ApiVersion,
) -> Result<BoxFuture<'a, Outcome>, DecodeError> {
    if !matches!(error.kind(), DecodeErrorKind::Conversion(_)) {
        return Err(error);
    }
    // Decoding stopped at the rejected value, so the rest of the body is still unchecked.
    if Fields::read(&mut body.at_version(version, schema.is_flexible(version)), &schema.root)
        .is_err()
    {
        return Err(error);
    }
    let refused = Refused::new(ErrorCode::INVALID_REQUEST, error.to_string());
    Ok(Box::pin(future::ready(Outcome::refuse(refused))))
}

/// Fails the authentication if the hooks end a SASL step with an error, whatever the handler did.
#[cold]
fn with_authentication_failure(
    session: Arc<Session>,
    version: ApiVersion,
    step: BoxFuture<'_, Outcome>,
) -> BoxFuture<'_, Outcome> {
    Box::pin(async move {
        let Some(authentication) = &session.authentication else { return step.await };
        let was_exchanging = authentication.is_exchanging();
        let outcome = step.await;

        // The responses of both SASL APIs start with their error code.
        let responded = || Some(i16::from_be_bytes(*outcome.body(version)?.first_chunk()?).into());
        match outcome.refused().map(|refused| refused.code).or_else(responded) {
            None | Some(ErrorCode::NONE) => {}
            // As in Kafka, a session survives a SASL request that is not part of an exchange.
            Some(ErrorCode::ILLEGAL_SASL_STATE)
                if !was_exchanging && !authentication.is_exchanging() => {}
            Some(code) => authentication.reject(code),
        }
        outcome
    })
}

/// Applies `authentication_timeout` to a SASL step. On timeout, the connection is closed without a
/// response, because clients would treat an error response as fatal.
#[cold]
fn with_authentication_timeout<'a>(
    config: &Config,
    step: BoxFuture<'a, Outcome>,
) -> BoxFuture<'a, Outcome> {
    let step = timeout(config.gate.limits().authentication_timeout, step);
    Box::pin(async {
        step.await.unwrap_or_else(|_| Outcome::fail(Limit::AuthenticationTimeout.into()))
    })
}
