//! Calls a handler in the process, without a request frame from a connection.

use std::fmt;
use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;

use super::Server;
use super::context::{Context, Node, Session};
use super::handle::{Answer, Refused, When};
use super::peer::Peer;
use crate::api_key::ApiKey;
use crate::header::RequestHeader;
use crate::version::ApiVersion;

/// Creates the context of a connection to `server` that stands for the application itself. It has
/// no principal, and never closes.
#[must_use]
pub fn local_context(server: &Server) -> Context {
    let config = &server.config;
    let node = Arc::new(Node { is_local: true, ..Node::clone(&config.node) });
    let peer = Peer::new((Ipv4Addr::LOCALHOST, 0).into());
    let options = config.gate.limits().decode_options();
    let responses = Arc::clone(config.gate.responses());
    ConnectionHandle(Arc::new(Session::new(node, None, peer, options, responses))).to_context()
}

/// Whether `context` belongs to the connection of a [`local_context`].
#[must_use]
pub fn is_local(context: &Context) -> bool {
    context.session.node.is_local
}

/// Creates the context of another request on the connection of `context`. The size of the encoded
/// `body` determines [`Context::memory_limit`].
#[must_use]
pub fn context_for(context: &Context, api: ApiKey, version: ApiVersion, body: Bytes) -> Context {
    let mut context = Context { frame: body, expects_response: true, ..context.clone() };
    context.header.request_api_key = api;
    context.header.request_api_version = version;
    context
}

/// The connection of a request, for work that outlives the request. Unlike a [`Context`], it does
/// not keep the request's frame in memory.
#[derive(Clone)]
pub struct ConnectionHandle(Arc<Session>);

impl ConnectionHandle {
    /// Returns the connection of `context`.
    #[must_use]
    #[inline]
    pub fn of(context: &Context) -> Self {
        Self(Arc::clone(&context.session))
    }

    /// Creates a context for this connection, without a request and its principal.
    #[must_use]
    pub fn to_context(&self) -> Context {
        Context {
            header: RequestHeader::default(),
            frame: Bytes::new(),
            expects_response: true,
            is_edited: false,
            principal: None,
            session: Arc::clone(&self.0),
        }
    }
}

impl fmt::Debug for ConnectionHandle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("ConnectionHandle").field(&self.0.peer).finish()
    }
}

/// Waits for the response of `answer`, and returns it with its throttle time.
///
/// # Errors
/// If a deferred response fails.
pub async fn into_response<R>(answer: Answer<R>) -> Result<(R, Duration), Refused> {
    let response = match answer.when {
        When::Now(response) => response,
        When::Later(future) => future.await?,
    };
    Ok((response, Duration::from_millis(answer.throttle_time_ms.try_into().unwrap_or(0))))
}
