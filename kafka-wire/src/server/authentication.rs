//! Drives a connection's SASL state machine.

use std::sync::Mutex;

use ::tokio::time::Instant;
use bytes::{Buf, Bytes};

use super::frames::api_key_of;
use super::mechanisms::AnyMechanisms;
use super::sync::lock;
use crate::api_key::ApiKey;
use crate::codec::{Codec, KafkaString};
use crate::error_code::ErrorCode;
use crate::frame::{SendBuffer, decode_response};
use crate::message::Response;
use crate::options::DecodeOptions;
use crate::sasl::{self, RAW_TOKENS, Rejected, SaslError, ServerEvent};
use crate::version::ApiVersion;

/// The SASL state of one connection.
pub(super) struct Authentication {
    start: Instant,
    state: Mutex<State>,
}

struct State {
    server: sasl::Server<AnyMechanisms>,
    /// Whether frames are raw tokens, after SaslHandshake version 0.
    is_raw: bool,
    /// A pending error. It closes the connection once the error response has been sent.
    failure: Option<SaslError>,
}

/// How to handle a frame, given the SASL state.
pub(super) enum Admitted {
    /// Pass the request to its handler. Holds the client's principal, if authenticated.
    Request(Option<KafkaString>),
    /// The frame is a raw SASL token; pass it to [`Authentication::exchange_raw`].
    RawToken,
    /// The frame is rejected; [`Authentication::take_failure`] returns the reason.
    No,
}

impl Authentication {
    pub(super) fn new(mechanisms: AnyMechanisms) -> Self {
        let state = State { server: sasl::Server::new(mechanisms), is_raw: false, failure: None };
        Self { start: Instant::now(), state: Mutex::new(state) }
    }

    pub(super) fn is_authenticated(&self) -> bool {
        lock(&self.state).server.session().is_some()
    }

    pub(super) fn principal(&self) -> Option<KafkaString> {
        lock(&self.state).server.session().map(|session| session.principal.clone())
    }

    pub(super) fn mechanism(&self) -> Option<KafkaString> {
        lock(&self.state).server.session().map(|session| session.mechanism.clone())
    }

    /// Whether a handshake has started an exchange that has not ended yet.
    pub(super) fn is_exchanging(&self) -> bool {
        lock(&self.state).server.mechanism().is_some()
    }

    /// Ends the exchange and the session, because a hook has responded with the error `code`.
    pub(super) fn reject(&self, code: ErrorCode) {
        let mut state = lock(&self.state);
        let mut rejected = Rejected::new(format!("a hook rejected the client with {code}"));
        if let Some(session) = state.server.fail() {
            rejected = rejected.with_user(session.principal.as_str());
        }
        state.is_raw = false;
        state.failure.get_or_insert(SaslError::Rejected(rejected));
    }

    pub(super) fn take_failure(&self) -> Option<SaslError> {
        lock(&self.state).failure.take()
    }

    /// Checks whether the connection's SASL state allows the client to send this frame. The SASL
    /// state machine requires the `out` buffer, but this check writes nothing to it.
    pub(super) fn admit(&self, frame: &Bytes, out: &mut SendBuffer) -> Admitted {
        let mut state = lock(&self.state);
        state.admit(frame, self.now_ms(), out).unwrap_or_else(|error| {
            state.failure = Some(error);
            Admitted::No
        })
    }

    /// Feeds a SASL request to the state machine and returns the response. Returns `None` if the
    /// request is not part of an exchange.
    pub(super) async fn exchange<R>(&self, frame: &Bytes, version: ApiVersion) -> Option<R>
    where
        R: Response + for<'de> Codec<'de>,
    {
        let starts_raw = R::API_KEY == ApiKey::SASL_HANDSHAKE && version == RAW_TOKENS;
        let response = self.advance(frame, starts_raw).await;
        Some(decode_response(&response, version, &DecodeOptions::new()).ok()?.1)
    }

    /// Advances the exchange with a raw token. Returns the response frame, or empty bytes on
    /// failure.
    pub(super) async fn exchange_raw(&self, frame: &Bytes) -> Bytes {
        self.advance(frame, true).await
    }

    /// Feeds a frame to the state machine and returns the response frame. Set `is_raw` if the
    /// client will send its next token without a Kafka request header.
    async fn advance(&self, frame: &Bytes, is_raw: bool) -> Bytes {
        let step = {
            let server = &mut lock(&self.state).server;
            server
                .token_in(frame)
                .zip(server.mechanism())
                .and_then(|(token, mechanism)| mechanism.begin_step(token))
        };
        let stepped = match step {
            Some(step) => Some(step.await),
            None => None,
        };

        let mut state = lock(&self.state);
        if let Some((place, stepped)) = state.server.mechanism().zip(stepped) {
            *place = stepped;
        }
        let mut out = SendBuffer::new();
        let event = state.server.handle_frame(frame, self.now_ms(), &mut out);
        state.is_raw = is_raw && matches!(event, Ok(ServerEvent::Continue));
        if let Err(error) = event {
            state.failure = Some(error);
        }
        out.copy_to_bytes(out.remaining())
    }

    fn now_ms(&self) -> u64 {
        self.start.elapsed().as_millis().try_into().unwrap_or(u64::MAX)
    }
}

impl State {
    fn admit(
        &mut self,
        frame: &Bytes,
        now_ms: u64,
        out: &mut SendBuffer,
    ) -> Result<Admitted, SaslError> {
        if self.is_raw {
            return Ok(Admitted::RawToken);
        }

        // SASL requests advance the state in their handlers, so that the hook runs first.
        if !matches!(api_key_of(frame), Some(ApiKey::SASL_HANDSHAKE | ApiKey::SASL_AUTHENTICATE)) {
            self.server.handle_frame(frame, now_ms, out)?;
        }
        Ok(Admitted::Request(self.server.session().map(|session| session.principal.clone())))
    }
}
