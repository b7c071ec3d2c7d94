//! Tells raw SASL tokens from requests and responses.
//!
//! After a successful SaslHandshake in version 0, frames hold a mechanism's tokens without a header.
//! Nothing says which token is the last one, and the last one of GSSAPI gets no answer.

use kafka_wire::ApiKey;
use kafka_wire::frame::{RequestFrame, ResponseFrame};
use kafka_wire::pairing::RequestInfo;

use crate::rewrite::{Rules, is_known};

/// Where a connection is in an exchange of raw tokens.
#[derive(Debug, Default)]
pub(crate) struct RawTokens {
    phase: Phase,
    /// Tokens that the broker may still answer.
    unanswered: usize,
}

#[derive(Debug, Default, Clone, Copy, PartialEq, Eq)]
enum Phase {
    #[default]
    Requests,
    /// The response to the handshake decides what the next frame is.
    Handshake,
    FirstToken,
    LaterTokens,
}

impl RawTokens {
    /// Whether the client's next frame must wait for the response to a handshake.
    pub(crate) fn awaits_handshake(&self) -> bool {
        self.phase == Phase::Handshake
    }

    /// Whether the broker may still answer a token.
    pub(crate) fn awaits_answer(&self) -> bool {
        self.unanswered > 0
    }

    /// Notes a request that goes to the broker.
    pub(crate) fn request(&mut self, frame: &RequestFrame) {
        if (frame.header.request_api_key, frame.header.request_api_version) == HANDSHAKE {
            self.phase = Phase::Handshake;
        }
    }

    /// Notes a response. The broker answers in order, so it has answered all the tokens that it will.
    pub(crate) fn response(&mut self, frame: &ResponseFrame) {
        self.unanswered = 0;
        if (frame.api_key, frame.version) == HANDSHAKE {
            let is_accepted = frame.body.starts_with(&[0, 0]);
            self.phase = if is_accepted { Phase::FirstToken } else { Phase::Requests };
        }
    }

    /// Whether a frame of the client is a token. The first request ends the tokens.
    ///
    /// A request has an API key below 256 and a client id that fits the frame. The first token of PLAIN
    /// begins with a zero too, and could fit by chance; a broker takes that frame for a token anyway.
    pub(crate) fn takes_token(&mut self, frame: &[u8], rules: &Rules) -> bool {
        if self.phase == Phase::Requests {
            return false;
        }
        let int16 = |at| frame.get(at..)?.first_chunk().copied().map(i16::from_be_bytes);
        let is_request = match (int16(4).map(ApiKey), int16(6), int16(12)) {
            (Some(key), Some(version), _) if is_known(key, version) => true,
            (Some(key @ ApiKey(0..256)), _, Some(length)) => {
                usize::try_from(length).map_or(true, |length| 14 + length <= frame.len())
                    && (self.phase == Phase::LaterTokens || rules.guards(key))
            }
            _ => false,
        };
        self.phase = if is_request { Phase::Requests } else { Phase::LaterTokens };
        self.unanswered += usize::from(!is_request);
        !is_request
    }

    /// Whether a frame of the broker answers a token, and not `oldest`, the oldest request in flight.
    pub(crate) fn takes_answer(&mut self, frame: &[u8], oldest: Option<&RequestInfo>) -> bool {
        let is_response = |request: &RequestInfo| {
            frame.get(4..8) == Some(&request.correlation_id.to_be_bytes()[..])
        };
        let is_answer = self.awaits_answer() && !oldest.is_some_and(is_response);
        self.unanswered -= usize::from(is_answer);
        is_answer
    }
}

/// The handshake that raw tokens follow.
const HANDSHAKE: (ApiKey, i16) = (ApiKey::SASL_HANDSHAKE, 0);
