//! Calls a handler in the process, without a request frame from a connection.

use std::fmt;
use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;

use super::Server;
use super::context::{Context, Node, Session};
use super::handle::Refused;
use super::peer::Peer;
use super::routes::{Decoded, Route, ServedBy};
use crate::api_key::ApiKey;
use crate::codec::Reader;
use crate::error_code::ErrorCode;
use crate::header::RequestHeader;
use crate::message::RequestOwned;
use crate::messages::ApiVersionsRequest;
use crate::options::DecodeOptions;
use crate::requests::RequestApi;
use crate::roles::twin::Twin;
use crate::schema::MessageSchema;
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
    let mut context =
        Context { frame: body, expects_response: true, is_nested: true, ..context.clone() };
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
            is_nested: false,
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

/// Runs `request` with the handler of its API in the enum `A`, and returns the response with its
/// throttle time. `context` comes from [`context_for`].
///
/// If `M` is not the handler's own struct, the request and the response are converted through their
/// bytes.
///
/// # Errors
/// If `A` does not have the API or the version, if a conversion fails, or if the handler does.
pub async fn call_handler<A: ServedBy<H>, H, M: RequestOwned + 'static>(
    handler: H,
    request: M,
    context: &Context,
) -> Result<(M::Response, Duration), Refused> {
    let routes = A::routes(Arc::new(handler), Some(context.header.request_api_key));
    let route = find_route(routes, M::SCHEMA, context)?;
    // The handler's own struct keeps even the fields that the version does not have.
    let adopted = route.endpoint.adopt(&mut Some(request));
    let outcome = adopted.map_or_else(|| decode(&route, context), Ok)?.run(context.clone());
    let outcome = outcome.await;
    let throttle_time = Duration::from_millis(outcome.throttle_time_ms.try_into().unwrap_or(0));
    Ok((outcome.into_response(context.version(), &DecodeOptions::UNLIMITED)?, throttle_time))
}

/// Finds the route that can serve a request with this `schema`.
fn find_route(
    mut routes: Vec<Route>,
    schema: &MessageSchema,
    context: &Context,
) -> Result<Route, Refused> {
    let (key, version) = (context.header.request_api_key, context.version());
    routes.push(Route::new::<ApiVersionsRequest, ()>(Arc::new(Arc::new(()))));
    let unsupported = |text| Err(Refused::new(ErrorCode::UNSUPPORTED_VERSION, text));
    let Some(route) = routes.into_iter().find(|route| route.api.api_key == key) else {
        return unsupported(format!("the broker does not serve {key}"));
    };

    let RequestApi { versions, schema: served, .. } = route.api;
    if !versions.contains(version) {
        return unsupported(format!(
            "the broker serves {key} in versions {versions}, not {version}"
        ));
    }
    if !schema.is_built_in() && Twin::new(schema, served, version).is_none() {
        let text = format!(
            "{} does not have the layout of Kafka's {} in version {version}; make its additional \
             fields tagged",
            schema.name(),
            served.name()
        );
        return Err(Refused::new(ErrorCode::INVALID_REQUEST, text));
    }
    Ok(route)
}

fn decode<'a>(route: &'a Route, context: &Context) -> Result<Box<dyn Decoded<'a> + 'a>, Refused> {
    let decoded = route
        .endpoint
        .decode(&mut Reader::shared(&context.frame, &DecodeOptions::UNLIMITED), context.version());
    decoded.map_err(|error| Refused::new(ErrorCode::INVALID_REQUEST, error.to_string()))
}
