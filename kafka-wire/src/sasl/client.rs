//! The client-side SASL state machine.

use alloc::vec::Vec;
use core::mem;

use bytes::Bytes;

use super::mechanism::ClientMechanism;
use super::{RAW_TOKENS, SaslError};
use crate::api_key::ApiKey;
use crate::client::{Call, Client as Requests};
use crate::codec::KafkaString;
use crate::frame::{SIZE_LENGTH, SendBuffer};
use crate::messages::{SaslAuthenticateRequest, SaslHandshakeRequest};

/// The client-side SASL state machine. It sends its requests through a
/// [`client::Client`](crate::client::Client).
///
/// The [module](super) has an example.
#[derive(Debug)]
pub struct Client<M> {
    mechanism: M,
    state: State,
    authenticated: bool,
    expires_at_ms: Option<u64>,
    server_mechanisms: Vec<KafkaString>,
}

#[derive(Debug)]
enum State {
    /// No exchange is in progress.
    Idle,
    /// Waiting for the SaslHandshake response.
    Handshake(Call<SaslHandshakeRequest>),
    /// Waiting for the SaslAuthenticate response.
    Token(Call<SaslAuthenticateRequest>),
    /// Waiting for the server's next raw token, after SaslHandshake version 0.
    RawToken,
    Failed,
}

/// The progress of an exchange.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Progress {
    /// The next token is in the buffer. Send it and read the next frame.
    Continue,
    /// The exchange is complete. Other requests may follow.
    Authenticated,
}

impl<M: ClientMechanism> Client<M> {
    /// Creates the state machine for a new, unauthenticated connection.
    #[must_use]
    pub fn new(mechanism: M) -> Self {
        Self {
            mechanism,
            state: State::Idle,
            authenticated: false,
            expires_at_ms: None,
            server_mechanisms: Vec::new(),
        }
    }

    /// Whether the server has accepted the client, and nothing has failed since.
    #[must_use]
    pub fn is_authenticated(&self) -> bool {
        self.authenticated
    }

    /// When the session expires, on the clock passed to [`handle_frame`](Self::handle_frame);
    /// `None` if never. Call [`start`](Self::start) before then to re-authenticate. Kafka's client
    /// does so at a random point between 85% and 95% of the session lifetime.
    #[must_use]
    pub fn expires_at_ms(&self) -> Option<u64> {
        self.expires_at_ms
    }

    /// The mechanisms listed in the server's last SaslHandshake response, even if it rejected the
    /// client's mechanism.
    #[must_use]
    pub fn server_mechanisms(&self) -> &[KafkaString] {
        &self.server_mechanisms
    }

    /// Appends a SaslHandshake request to start authentication or re-authentication (KIP-368). Then
    /// pass every server frame to [`handle_frame`](Self::handle_frame) until that method reports
    /// that the exchange is complete. Do not send other requests in the meantime.
    ///
    /// Falls back to raw tokens if the server does not support SaslAuthenticate.
    ///
    /// # Errors
    /// Fails without appending anything if requests are in flight, or if an exchange is in progress
    /// or has failed.
    pub fn start(
        &mut self,
        requests: &mut Requests,
        out: &mut SendBuffer,
    ) -> Result<(), SaslError> {
        let raw = requests.supported().get(ApiKey::SASL_AUTHENTICATE).is_empty();
        let newest = requests.supported().newest_of::<SaslHandshakeRequest>();
        match newest {
            Some(1..) if raw => self.start_at(0, requests, out),
            Some(version) => self.start_at(version, requests, out),
            None => self.start_at(1, requests, out),
        }
    }

    /// Same as [`start`](Self::start), with a version of SaslHandshake that you choose: 0 for raw
    /// tokens, or 1.
    ///
    /// # Errors
    /// Same as `start`. Also fails if version 0 is used for re-authentication.
    pub fn start_at(
        &mut self,
        version: i16,
        requests: &mut Requests,
        out: &mut SendBuffer,
    ) -> Result<(), SaslError> {
        match self.state {
            State::Idle => {}
            State::Failed => return Err(SaslError::Failed),
            _ => return Err(SaslError::WrongState("a SASL exchange is already in progress")),
        }
        if requests.in_flight() > 0 {
            return Err(SaslError::WrongState(
                "requests are in flight; read their responses first",
            ));
        }
        if self.authenticated && version == RAW_TOKENS {
            let text = "re-authentication needs version 1 of SaslHandshake";
            return Err(SaslError::WrongState(text));
        }
        let request = SaslHandshakeRequest { mechanism: self.mechanism.name().into() };
        self.state = State::Handshake(requests.enqueue_at(&request, version, out)?);
        Ok(())
    }

    /// Handles a server frame received at `now_ms`, and appends the next token. The frame includes
    /// its size prefix.
    ///
    /// # Errors
    /// If no exchange is in progress, if one side rejects the other, or if the frame is malformed.
    /// Close the connection after an error.
    pub fn handle_frame(
        &mut self,
        frame: &Bytes,
        now_ms: u64,
        requests: &mut Requests,
        out: &mut SendBuffer,
    ) -> Result<Progress, SaslError> {
        if let State::Idle = self.state {
            return Err(SaslError::WrongState("no SASL exchange is in progress"));
        }
        // The state stays `Failed` if anything fails or the mechanism panics.
        let state = mem::replace(&mut self.state, State::Failed);
        let result = self.handle(state, frame, now_ms, requests, out);
        if result.is_err() {
            self.authenticated = false;
            self.expires_at_ms = None;
        }
        result
    }

    fn handle(
        &mut self,
        state: State,
        frame: &Bytes,
        now_ms: u64,
        requests: &mut Requests,
        out: &mut SendBuffer,
    ) -> Result<Progress, SaslError> {
        match state {
            State::Idle | State::Failed => Err(SaslError::Failed),
            State::Handshake(call) => {
                let raw = call.version() == 0;
                let response = call.decode(&requests.handle_frame(frame)?)?;
                self.server_mechanisms = response.mechanisms;
                if response.error_code.is_error() {
                    let error_code = response.error_code;
                    return Err(SaslError::Refused { error_code, message: None });
                }
                match self.mechanism.step(None)? {
                    Some(token) => self.send(token, raw, requests, out),
                    None => {
                        Err(SaslError::WrongState("the SASL mechanism produced no initial token"))
                    }
                }
            }
            State::RawToken => {
                let token = frame.get(SIZE_LENGTH..).unwrap_or_default();
                match self.mechanism.step(Some(token))? {
                    Some(token) => self.send(token, true, requests, out),
                    None => Ok(self.complete(None)),
                }
            }
            State::Token(call) => {
                let response = call.decode(&requests.handle_frame(frame)?)?;
                if response.error_code.is_error() {
                    let error_code = response.error_code;
                    let message = response.error_message;
                    return Err(SaslError::Refused { error_code, message });
                }
                let lifetime = u64::try_from(response.session_lifetime_ms).unwrap_or(0);
                let expires = (lifetime > 0).then(|| now_ms.saturating_add(lifetime));
                match self.mechanism.step(Some(response.auth_bytes.expose()))? {
                    Some(token) => self.send(token, false, requests, out),
                    None => Ok(self.complete(expires)),
                }
            }
        }
    }

    fn send(
        &mut self,
        token: Bytes,
        raw: bool,
        requests: &mut Requests,
        out: &mut SendBuffer,
    ) -> Result<Progress, SaslError> {
        self.state = if raw {
            out.put_frame(|writer| {
                writer.put_shared(&token);
                Ok(())
            })?;
            State::RawToken
        } else {
            let request = SaslAuthenticateRequest {
                auth_bytes: token.into(),
                ..SaslAuthenticateRequest::default()
            };
            let version = requests.supported().newest_of::<SaslAuthenticateRequest>();
            State::Token(requests.enqueue_at(&request, version.unwrap_or(0), out)?)
        };
        Ok(Progress::Continue)
    }

    fn complete(&mut self, expires_at_ms: Option<u64>) -> Progress {
        self.state = State::Idle;
        self.authenticated = true;
        self.expires_at_ms = expires_at_ms;
        Progress::Authenticated
    }
}
