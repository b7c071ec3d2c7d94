//! Drives the SASL states of a connection.

use std::sync::{Arc, Mutex};

use ::tokio::time::Instant;
use bytes::{Buf, Bytes};

use super::frames::api_key_of;
use super::sync::lock;
use crate::api_key::ApiKey;
use crate::codec::{Codec, KafkaString};
use crate::frame::{SendBuffer, decode_response};
use crate::message::Response;
use crate::options::DecodeOptions;
use crate::sasl::{self, Mechanisms, RAW_TOKENS, SaslError, ServerEvent, ServerMechanism};
use crate::version::ApiVersion;

type AnyMechanism = Box<dyn ServerMechanism + Send>;

/// Type-erased [`Mechanisms`].
#[derive(Clone)]
pub(super) struct AnyMechanisms(Arc<dyn Mechanisms<Mechanism = AnyMechanism> + Send + Sync>);

/// Boxes each exchange of `M`.
struct Boxing<M>(M);

impl AnyMechanisms {
    pub(super) fn new<M>(mechanisms: M) -> Self
    where
        M: Mechanisms<Mechanism: Send + 'static> + Send + Sync + 'static,
    {
        Self(Arc::new(Boxing(mechanisms)))
    }
}

impl<M: Mechanisms<Mechanism: Send + 'static>> Mechanisms for Boxing<M> {
    type Mechanism = AnyMechanism;

    fn names(&self) -> Vec<KafkaString> {
        self.0.names()
    }

    fn start(&self, name: &str) -> Option<AnyMechanism> {
        Some(Box::new(self.0.start(name)?))
    }
}

impl Mechanisms for AnyMechanisms {
    type Mechanism = AnyMechanism;

    fn names(&self) -> Vec<KafkaString> {
        self.0.names()
    }

    fn start(&self, name: &str) -> Option<AnyMechanism> {
        self.0.start(name)
    }
}

/// The SASL state of one connection.
pub(super) struct Authentication {
    start: Instant,
    state: Mutex<State>,
}

struct State {
    server: sasl::Server<AnyMechanisms>,
    /// Whether frames are raw tokens, after SaslHandshake version 0.
    is_raw: bool,
    /// An error that closes the connection after the response that reports it.
    failure: Option<SaslError>,
}

/// What a frame turned out to be.
pub(super) enum Admitted {
    /// A request for its handler, with the client's principal if it has one yet.
    Request(Option<KafkaString>),
    /// A raw token, which has been answered, or a [failure](Authentication::take_failure).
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

    pub(super) fn take_failure(&self) -> Option<SaslError> {
        lock(&self.state).failure.take()
    }

    /// Checks that the client may send this frame now. Only a raw token writes to `out`; no request
    /// is in flight then.
    pub(super) fn admit(&self, frame: &Bytes, out: &mut SendBuffer) -> Admitted {
        let mut state = lock(&self.state);
        state.admit(frame, self.now_ms(), out).unwrap_or_else(|error| {
            state.failure = Some(error);
            Admitted::No
        })
    }

    /// Advances the exchange by a SASL request, and returns its response; `None` if the request does
    /// not belong to an exchange.
    pub(super) fn exchange<R>(&self, frame: &Bytes, version: ApiVersion) -> Option<R>
    where
        R: Response + for<'de> Codec<'de>,
    {
        let mut state = lock(&self.state);
        let mut out = SendBuffer::new();
        match state.server.handle_frame(frame, self.now_ms(), &mut out) {
            Ok(ServerEvent::Continue) if R::API_KEY == ApiKey::SASL_HANDSHAKE => {
                state.is_raw = version == RAW_TOKENS;
            }
            Ok(_) => {}
            Err(error) => state.failure = Some(error),
        }

        let response = out.copy_to_bytes(out.remaining());
        Some(decode_response(&response, version, &DecodeOptions::new()).ok()?.1)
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
            let event = self.server.handle_frame(frame, now_ms, out)?;
            self.is_raw = event == ServerEvent::Continue;
            return Ok(Admitted::No);
        }

        // The handlers of these two advance the state, so that the hook comes first.
        if !matches!(api_key_of(frame), Some(ApiKey::SASL_HANDSHAKE | ApiKey::SASL_AUTHENTICATE)) {
            self.server.handle_frame(frame, now_ms, out)?;
        }
        Ok(Admitted::Request(self.server.session().map(|session| session.principal.clone())))
    }
}
