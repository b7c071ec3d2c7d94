//! A server for an enum of requests: write a handler for each request, and call [`Server::serve`].
//!
//! ```
//! use kafka_wire::messages::{HeartbeatRequest, HeartbeatResponse};
//! use kafka_wire::server::{Answer, Context, Handle, Reply, Server};
//! use kafka_wire::{ErrorCode, KafkaMessage};
//!
//! #[derive(KafkaMessage)]
//! #[kafka(requests)]
//! enum Api {
//!     Heartbeat(HeartbeatRequest),
//! }
//!
//! struct Coordinator;
//!
//! impl Handle<HeartbeatRequest> for Coordinator {
//!     async fn handle(&self, request: HeartbeatRequest, _: &Context) -> Reply<HeartbeatResponse> {
//!         if request.group_id != "orders" {
//!             return Err(ErrorCode::NOT_COORDINATOR.into());
//!         }
//!         Ok(Answer::now(HeartbeatResponse::default()))
//!     }
//! }
//!
//! async fn run(shutdown: impl Future<Output = ()>) -> std::io::Result<()> {
//!     let listener = tokio::net::TcpListener::bind("127.0.0.1:9092").await?;
//!     Server::new::<Api, _>(Coordinator).serve(listener, shutdown).await;
//!     Ok(())
//! }
//! ```
//!
//! The server handles ApiVersions and SASL itself, sends responses in request order, and enforces
//! the [`Limits`]. It logs through `tracing`, and needs a runtime with timers.
//!
//! | To | Use |
//! |---|---|
//! | pipeline requests: start the next one before responding | [`Answer::later`] |
//! | cancel a long poll when its client disconnects | [`Context::closed`] |
//! | read or change the response of another handler | [`Answer::map`], [`Answer::and_then`] |
//! | delegate a group of APIs to a library's handler | [`Include`] |
//! | add middleware for authorization, metrics, throttling or fault injection | [`Hook`] |
//! | authenticate clients | [`Server::with_sasl`], [`Server::with_sasl_mechanism`] |
//! | use TLS or another stream | [`Server::serve_with`], [`Server::serve_connection`] |
//! | take the principal from a client certificate (mTLS) | [`Server::serve_with_peer`] |
//! | enforce the limits without handlers, as a proxy does | [`Gate`] |

use std::sync::Arc;
use std::{fmt, io};

use ::tokio::io::{AsyncRead, AsyncWrite};
use ::tokio::net::{TcpListener, TcpStream};
use ::tokio::time::timeout;

use crate::codec::KafkaString;
use crate::messages::ApiVersionsRequest;
use crate::messages::api_versions::{FinalizedFeatureKey, SupportedFeatureKey};
use crate::requests::{NodeIdentity, RequestApi};
use crate::sasl::Mechanisms;
use crate::version::VersionRange;

mod authentication;
mod budget;
mod built_in;
mod config;
mod connection;
mod context;
mod dispatch;
mod drain;
mod frames;
mod gate;
mod handle;
mod hook;
pub(crate) mod internal;
mod lease;
mod limits;
mod local;
mod log_limit;
mod mechanisms;
mod meter;
mod omitted_error;
mod outcome;
mod output;
mod peer;
mod raw_token;
mod responses;
mod revocations;
mod routes;
mod sync;
mod timer;

use config::{Config, advertised};
pub use context::Context;
pub use frames::Frames;
pub use gate::Gate;
pub use handle::{Answer, Handle, Include, Refused, Reply};
pub use hook::{Call, Hook};
pub use limits::{Limit, Limits};
pub use mechanisms::AsyncMechanism;
pub use outcome::Outcome;
pub use peer::{Peer, network_of};
pub use routes::ServedBy;

/// A Kafka protocol server that dispatches the requests of an enum to a [handler](Handle).
///
/// Clones share the handlers and the [`Gate`], but have independent settings. To serve several
/// listeners, use one clone per listener.
#[derive(Clone)]
pub struct Server {
    config: Arc<Config>,
}

impl Server {
    /// Creates a server for the enum `A`. It serves ApiVersions even if `A` does not list it.
    ///
    /// The request types must own their data. Use `Bytes`, `Records` and `KafkaString` for their
    /// fields; `Bytes` and `Records` are still zero-copy. `A` cannot have a fallback variant: as in
    /// Kafka, an unsupported request closes the connection.
    #[must_use]
    pub fn new<A: ServedBy<H>, H: Send + Sync + 'static>(handler: H) -> Self {
        Self::from_arc::<A, H>(Arc::new(handler))
    }

    /// Same as [`new`](Self::new), for a handler that other tasks use too.
    #[must_use]
    pub fn from_arc<A: ServedBy<H>, H: Send + Sync + 'static>(handler: Arc<H>) -> Self {
        let server = Self { config: Arc::default() };
        server.with(Config::add_built_in::<ApiVersionsRequest>).with_apis::<A, H>(handler)
    }

    /// Adds the APIs of the request enum `A`, served by `handler`. They replace any existing APIs
    /// with the same keys.
    #[must_use]
    pub fn with_apis<A: ServedBy<H>, H: Send + Sync + 'static>(self, handler: Arc<H>) -> Self {
        self.with(|config| A::routes(handler, None).into_iter().for_each(|route| config.add(route)))
    }

    /// Restricts each API added so far to the versions that `allowed` returns, for example to
    /// emulate an older Kafka. APIs with no versions left are removed.
    #[must_use]
    pub fn with_versions(self, allowed: impl Fn(&RequestApi) -> VersionRange) -> Self {
        self.with(|config| {
            config.routes.retain_mut(|route| {
                route.api.versions = route.api.versions.intersect(allowed(&route.api));
                !route.api.versions.is_empty()
            });
        })
    }

    /// Sets the limits. Clones made afterwards share this server's connection and memory budgets.
    #[must_use]
    pub fn with_limits(self, limits: Limits) -> Self {
        self.with_gate(Gate::new(limits))
    }

    /// Applies the limits of `gate`. All servers and proxies that use the same gate share its
    /// connection and memory budgets.
    #[must_use]
    pub fn with_gate(self, gate: Gate) -> Self {
        self.with(|config| config.gate = gate)
    }

    /// Sets the name that handlers get from [`Context::listener`].
    #[must_use]
    pub fn with_listener_name(self, name: impl Into<KafkaString>) -> Self {
        self.with(|config| config.node_mut().listener = name.into())
    }

    /// Requires clients to authenticate with one of `mechanisms` before any request but ApiVersions,
    /// and serves SaslHandshake and SaslAuthenticate.
    ///
    /// If SASL is not configured but the enum lists these two APIs, the server responds to them
    /// with `ILLEGAL_SASL_STATE`, like a Kafka listener without SASL.
    ///
    /// If a [`Hook`] responds to either API with an error, before or after [`Call::run`], the
    /// authentication fails. The server sends the error, and closes the connection.
    #[must_use]
    pub fn with_sasl<M>(self, mechanisms: M) -> Self
    where
        M: Mechanisms<Mechanism: Send + 'static> + Send + Sync + 'static,
    {
        self.with(|config| config.require_sasl().set_immediate(mechanisms))
    }

    /// Adds an async mechanism under a name such as `OAUTHBEARER`, and requires clients to
    /// authenticate. It replaces any mechanism with the same name. Other mechanisms from
    /// [`with_sasl`](Self::with_sasl) or earlier calls remain enabled.
    #[must_use]
    pub fn with_sasl_mechanism(
        self,
        name: impl Into<KafkaString>,
        mechanism: impl AsyncMechanism,
    ) -> Self {
        self.with(|config| config.require_sasl().add_waiting(name.into(), mechanism))
    }

    /// Sets the cluster id and node id. A client that expects different ids gets
    /// `REBOOTSTRAP_REQUIRED` (KIP-1242).
    #[must_use]
    pub fn with_identity(self, cluster_id: impl Into<KafkaString>, node_id: i32) -> Self {
        self.with(|config| {
            config.node_mut().identity = Some(NodeIdentity::new(cluster_id.into(), node_id))
        })
    }

    /// Lists features in ApiVersions responses (KIP-584). If they change while the server runs, set
    /// them in a [`Hook`] instead.
    #[must_use]
    pub fn with_features(
        self,
        supported: Vec<SupportedFeatureKey>,
        finalized: Vec<FinalizedFeatureKey>,
        finalized_epoch: i64,
    ) -> Self {
        self.with(|config| {
            let response = &mut config.node_mut().api_versions;
            response.supported_features = supported;
            response.finalized_features = finalized;
            response.finalized_features_epoch = finalized_epoch;
        })
    }

    /// Adds a hook inside the existing hooks, so hooks see each request in the order in which they
    /// were added. The new hook runs when the previous one calls [`Call::run`].
    #[must_use]
    pub fn with_hook(self, hook: impl Hook) -> Self {
        self.with(|config| {
            config.hook = Some(match config.hook.take() {
                Some(outer) => hook::nest(outer, Arc::new(hook)),
                None => Arc::new(hook),
            });
        })
    }

    /// Adds a hook that wraps the existing hooks. The new hook sees each request first and each
    /// outcome last. When it calls [`Call::run`], the existing hooks run.
    #[must_use]
    pub fn with_outer_hook(self, hook: impl Hook) -> Self {
        match self.config.hook.clone() {
            Some(inner) => {
                self.with(|config| config.hook = Some(hook::nest(Arc::new(hook), inner)))
            }
            None => self.with_hook(hook),
        }
    }

    fn with(mut self, change: impl FnOnce(&mut Config)) -> Self {
        let config = Arc::make_mut(&mut self.config);
        change(config);
        config.node_mut().api_versions.api_keys = advertised(&config.routes);
        self
    }

    /// The supported APIs, ordered by key.
    pub fn apis(&self) -> impl Iterator<Item = &RequestApi> {
        self.config.routes.iter().map(|route| &route.api)
    }

    /// Serves each connection of `listener` in a task, until `shutdown` resolves.
    ///
    /// Shutdown is graceful: the server stops accepting connections and starting requests, then
    /// waits up to [`Limits::shutdown_grace`] for in-flight requests to finish and connections to
    /// [drain](Gate::drain). Dropping the future closes all its connections immediately.
    ///
    /// # Panics
    /// tokio panics if a timer is polled after its runtime has shut down. That can happen to a
    /// connection whose handler is in `block_in_place`, or to a server that another thread runs with
    /// `Handle::block_on`. Resolve `shutdown` and wait for this method to return before you shut
    /// down the runtime or return from `main`.
    pub async fn serve(&self, listener: TcpListener, shutdown: impl Future<Output = ()>) {
        let serve = |stream, peer| connection::serve(Arc::clone(&self.config), stream, peer);
        self.config.gate.accept(listener, shutdown, serve).await;
    }

    /// Same as [`serve`](Self::serve), but passes each connection through `wrap`, for example to
    /// add TLS. `wrap` must finish its handshake within [`Limits::authentication_timeout`].
    pub async fn serve_with<S, F>(
        &self,
        listener: TcpListener,
        shutdown: impl Future<Output = ()>,
        mut wrap: impl FnMut(TcpStream) -> F,
    ) where
        S: AsyncRead + AsyncWrite + Send + Unpin + 'static,
        F: Future<Output = io::Result<S>> + Send + 'static,
    {
        let wrap = |stream, peer| {
            let wrapped = wrap(stream);
            async { Ok((wrapped.await?, peer)) }
        };
        self.serve_with_peer(listener, shutdown, wrap).await;
    }

    /// Same as [`serve_with`](Self::serve_with), but `wrap` also receives the connection's
    /// [`Peer`], and returns it along with the stream. Handlers see the returned peer. For mutual
    /// TLS, return [`peer.with_principal(name)`](Peer::with_principal) with the name from the
    /// client certificate.
    ///
    /// If the server uses [SASL](Self::with_sasl), the principal comes from SASL instead, as in Kafka.
    pub async fn serve_with_peer<S, F>(
        &self,
        listener: TcpListener,
        shutdown: impl Future<Output = ()>,
        mut wrap: impl FnMut(TcpStream, Peer) -> F,
    ) where
        S: AsyncRead + AsyncWrite + Send + Unpin + 'static,
        F: Future<Output = io::Result<(S, Peer)>> + Send + 'static,
    {
        let serve = |stream, peer: Peer| {
            let config = Arc::clone(&self.config);
            let stop = Arc::clone(&peer.stop);
            // Boxed, so that the handshake's memory is freed once it completes.
            let wrapped =
                Box::pin(timeout(config.gate.limits().authentication_timeout, wrap(stream, peer)));
            async move {
                let (stream, mut peer) =
                    wrapped.await.map_err(|_| Limit::AuthenticationTimeout)??;
                // A peer created with `Peer::new` does not have the listener's shutdown signal.
                peer.stop = stop;
                connection::serve(config, stream, peer).await
            }
        };
        self.config.gate.accept(listener, shutdown, serve).await;
    }

    /// Serves one connection over any stream until it closes. All limits apply except the
    /// connection counts, which [`Gate::accept`] enforces.
    ///
    /// # Errors
    /// Returns the first error that ended the connection: an exceeded [`Limit`], a malformed or
    /// unsupported request, an authentication failure, a handler panic or an I/O error. Server
    /// shutdown and a disconnect between requests are not errors.
    pub async fn serve_connection<S>(&self, stream: S, peer: Peer) -> io::Result<()>
    where
        S: AsyncRead + AsyncWrite + Unpin,
    {
        connection::serve(Arc::clone(&self.config), stream, peer).await
    }
}

impl fmt::Debug for Server {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Server")
            .field("listener", &self.config.node.listener)
            .field("apis", &self.config.routes.len())
            .field("gate", &self.config.gate)
            .finish_non_exhaustive()
    }
}
