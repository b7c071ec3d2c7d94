//! Distinguishes raw SASL tokens from requests and responses.
//!
//! After a successful SaslHandshake v0, frames contain the mechanism's tokens without a header. The
//! last token is not marked, and with GSSAPI it gets no reply.

use kafka_wire::ApiKey;
use kafka_wire::frame::{RequestFrame, ResponseFrame};
use kafka_wire::pairing::RequestInfo;

use crate::proxy::rewrite::Rules;

/// A connection's state in the raw token exchange.
#[derive(Debug, Default)]
pub(crate) struct RawTokens {
    phase: Phase,
    /// Number of forwarded tokens that the broker has not replied to.
    unanswered: usize,
}

#[derive(Debug, Default, Clone, Copy, PartialEq, Eq)]
enum Phase {
    #[default]
    Requests,
    /// Waiting for the SaslHandshake response, which determines whether raw tokens follow.
    Handshake,
    FirstToken,
    LaterTokens,
}

impl RawTokens {
    /// Whether the client's next frame must wait for the response to a handshake.
    pub(crate) fn awaits_handshake(&self) -> bool {
        self.phase == Phase::Handshake
    }

    /// Whether the broker may still reply to a forwarded SASL token.
    pub(crate) fn awaits_token_reply(&self) -> bool {
        self.unanswered > 0
    }

    /// Updates the state for a request that is forwarded to the broker.
    pub(crate) fn request(&mut self, frame: &RequestFrame) {
        if (frame.header.request_api_key, frame.header.request_api_version) == HANDSHAKE {
            self.phase = Phase::Handshake;
        }
    }

    /// Updates the state for a regular response from the broker. The broker responds in order, so
    /// earlier tokens can no longer get a reply.
    pub(crate) fn response(&mut self, frame: &ResponseFrame) {
        self.unanswered = 0;
        if (frame.api_key, frame.version) == HANDSHAKE {
            let is_accepted = frame.body.starts_with(&[0, 0]);
            self.phase = if is_accepted { Phase::FirstToken } else { Phase::Requests };
        }
    }

    /// Returns whether a client frame is a raw SASL token, and updates the state. The first regular
    /// request ends the token exchange.
    ///
    /// A frame looks like a request if it has an API key below 256 and a client id that fits in the
    /// frame. The first SASL/PLAIN token also starts with a zero byte, so it could pass this test
    /// by chance. However, a broker always treats the first frame after the handshake as a token.
    pub(crate) fn takes_token(&mut self, frame: &[u8], rules: &Rules) -> bool {
        if self.phase == Phase::Requests {
            return false;
        }
        let int16 = |at| frame.get(at..)?.first_chunk().copied().map(i16::from_be_bytes);
        let is_request = match (int16(4).map(ApiKey), int16(6), int16(12)) {
            (Some(key), Some(version), _) if rules.apis.get(key, version).is_some() => true,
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

    /// Whether a broker frame is the reply to a raw SASL token, as opposed to the response to
    /// `oldest`, the oldest in-flight request.
    pub(crate) fn takes_token_reply(&mut self, frame: &[u8], oldest: Option<&RequestInfo>) -> bool {
        let is_response = |request: &RequestInfo| {
            frame.get(4..8) == Some(&request.correlation_id.to_be_bytes()[..])
        };
        let is_token_reply = self.awaits_token_reply() && !oldest.is_some_and(is_response);
        self.unanswered -= usize::from(is_token_reply);
        is_token_reply
    }
}

/// SaslHandshake v0, the only version that is followed by raw tokens.
const HANDSHAKE: (ApiKey, i16) = (ApiKey::SASL_HANDSHAKE, 0);
