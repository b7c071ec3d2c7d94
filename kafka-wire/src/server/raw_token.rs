//! Shows a raw SASL token to the hooks as a SaslAuthenticate request. Otherwise, a client could
//! bypass a hook that rejects authentication, by using SaslHandshake version 0.

use std::any::Any;
use std::io;
use std::sync::Arc;

use bytes::Bytes;

use super::authentication::Authentication;
use super::config::Config;
use super::context::{Context, Session};
use super::handle::BoxFuture;
use super::hook::Call;
use super::outcome::Outcome;
use super::routes::Decoded;
use crate::api_key::ApiKey;
use crate::error_code::ErrorCode;
use crate::frame::{SIZE_LENGTH, encode_request};
use crate::header::RequestHeader;
use crate::message::KafkaMessage;
use crate::messages::{SaslAuthenticateRequest, SaslAuthenticateResponse};
use crate::version::ApiVersion;

/// In this version, the body of a SaslAuthenticate request has the same bytes as a raw token's frame.
const VERSION: ApiVersion = 0;

struct RawToken<'a> {
    authentication: &'a Authentication,
    frame: Bytes,
    request: SaslAuthenticateRequest,
}

/// Advances the authentication with the raw token in `frame`, unless a hook rejects it.
pub(super) fn exchange<'a>(
    config: &'a Config,
    session: &Arc<Session>,
    authentication: &'a Authentication,
    frame: Bytes,
) -> io::Result<BoxFuture<'a, Outcome>> {
    let Some(hook) = &config.hook else {
        let step = async move { Outcome::token(authentication.exchange_raw(&frame).await) };
        return Ok(Box::pin(step));
    };

    let api = &config.route(ApiKey::SASL_AUTHENTICATE).ok_or(io::ErrorKind::Unsupported)?.api;
    let request = SaslAuthenticateRequest::from_bytes(&frame, VERSION)?;
    let context = context_of(&request, session)?;
    let body_offset = context.frame.len() - frame.len();
    let token = Box::new(RawToken { authentication, frame, request });
    let step = hook.around(Call::new(api, token, context, body_offset));
    Ok(Box::pin(async move { to_token(step.await, authentication) }))
}

fn context_of(request: &SaslAuthenticateRequest, session: &Arc<Session>) -> io::Result<Context> {
    let header = RequestHeader {
        request_api_key: ApiKey::SASL_AUTHENTICATE,
        request_api_version: VERSION,
        ..RequestHeader::default()
    };
    let mut frame = Vec::new();
    encode_request(&header, request, &mut frame)?;
    Ok(Context {
        header,
        frame: frame.into(),
        expects_response: true,
        is_edited: false,
        is_nested: false,
        principal: None,
        session: Arc::clone(session),
    })
}

/// Converts the hooks' outcome to a raw frame. An error has no frame, and closes the connection.
fn to_token(outcome: Outcome, authentication: &Authentication) -> Outcome {
    let body = outcome.body(VERSION).unwrap_or_default();
    let response = SaslAuthenticateResponse::from_bytes(&body, VERSION);
    let code = match (outcome.refused(), response) {
        (Some(refused), _) => refused.code,
        (None, Ok(response)) if response.error_code.is_error() => response.error_code,
        (None, Ok(response)) => {
            // The token and its length are the response's last field.
            let size = SIZE_LENGTH + response.auth_bytes.expose().len();
            return Outcome::token(body.slice(body.len() - size..));
        }
        (None, Err(_)) if outcome.closes() => return outcome,
        (None, Err(error)) => return Outcome::fail(error.into()),
    };
    authentication.reject(code);
    Outcome::token(Bytes::new())
}

impl<'a> Decoded<'a> for RawToken<'a> {
    fn request(&self) -> &dyn Any {
        &self.request
    }

    fn request_mut(&mut self) -> &mut dyn Any {
        &mut self.request
    }

    fn run(self: Box<Self>, _: Context) -> BoxFuture<'a, Outcome> {
        let Self { authentication, frame, .. } = *self;
        Box::pin(async move {
            let frame = authentication.exchange_raw(&frame).await;
            let mut response = SaslAuthenticateResponse::default();
            match frame.get(SIZE_LENGTH..) {
                Some(token) => response.auth_bytes = token.to_vec().into(),
                None => response.error_code = ErrorCode::SASL_AUTHENTICATION_FAILED,
            }
            Outcome::respond(response)
        })
    }
}
