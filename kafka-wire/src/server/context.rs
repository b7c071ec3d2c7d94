//! The request and connection details available to a handler.

use std::any::Any;
use std::fmt;
use std::net::SocketAddr;
use std::panic::AssertUnwindSafe;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, OnceLock};

use bytes::Bytes;

use super::authentication::Authentication;
use super::lease::Lease;
use super::mechanisms::AnyMechanisms;
use super::peer::Peer;
use super::responses::{Pool, Reservation};
use super::sync::{Signal, lock};
use crate::api_key::ApiKey;
use crate::codec::KafkaString;
use crate::header::RequestHeader;
use crate::messages::ApiVersionsResponse;
use crate::options::DecodeOptions;
use crate::requests::NodeIdentity;
use crate::version::ApiVersion;

/// A request's header and connection details. Clone it for use in a [deferred
/// response](super::Answer::later).
#[derive(Clone)]
pub struct Context {
    pub(super) header: RequestHeader,
    pub(super) frame: Bytes,
    pub(super) expects_response: bool,
    /// Whether a hook may have changed the request, so that `frame` is out of date.
    pub(super) is_edited: bool,
    /// Whether the application made this request itself. Its deferred response must not let the
    /// connection's next request start.
    pub(super) is_nested: bool,
    /// The SASL principal at the time the request started.
    pub(super) principal: Option<KafkaString>,
    pub(super) session: Arc<Session>,
}

/// The server's listener name, identity and advertised APIs.
#[derive(Clone, Default)]
pub(super) struct Node {
    pub(super) listener: KafkaString,
    pub(super) identity: Option<NodeIdentity>,
    pub(super) api_versions: ApiVersionsResponse,
    /// Whether requests come from the application itself instead of a listener.
    pub(super) is_local: bool,
}

/// The state that the requests of one connection share.
pub(super) struct Session {
    pub(super) node: Arc<Node>,
    pub(super) peer: Peer,
    pub(super) authentication: Option<Box<Authentication>>,
    pub(super) options: DecodeOptions,
    pub(super) closed: Signal,
    responses: Arc<Pool>,
    /// The lease that must be valid for this connection to send responses. `AssertUnwindSafe` keeps
    /// `Context` unwind safe.
    pub(super) lease: AssertUnwindSafe<OnceLock<Arc<dyn Lease>>>,
    /// Whether the newest request has deferred its response, which lets the next request start.
    /// Only the connection's task uses this flag.
    is_deferred: AtomicBool,
    /// Whether the connection has carried a request other than Fetch and SASL.
    has_other_apis: AtomicBool,
    states: Mutex<Vec<Arc<dyn Any + Send + Sync>>>,
}

impl Session {
    pub(super) fn new(
        node: Arc<Node>,
        mechanisms: Option<AnyMechanisms>,
        peer: Peer,
        options: DecodeOptions,
        responses: Arc<Pool>,
    ) -> Self {
        Self {
            authentication: mechanisms.map(|mechanisms| Box::new(Authentication::new(mechanisms))),
            node,
            peer,
            options,
            responses,
            closed: Signal::default(),
            lease: AssertUnwindSafe(OnceLock::new()),
            is_deferred: AtomicBool::new(false),
            has_other_apis: AtomicBool::new(false),
            states: Mutex::default(),
        }
    }

    pub(super) fn begin_request(&self, api: ApiKey) {
        self.is_deferred.store(false, Ordering::Relaxed);
        if !matches!(api, ApiKey::FETCH | ApiKey::SASL_HANDSHAKE | ApiKey::SASL_AUTHENTICATE) {
            self.has_other_apis.store(true, Ordering::Relaxed);
        }
    }

    pub(super) fn defer(&self) {
        self.is_deferred.store(true, Ordering::Relaxed);
    }

    pub(super) fn is_deferred(&self) -> bool {
        self.is_deferred.load(Ordering::Relaxed)
    }
}

impl Context {
    /// The API version of the request. The response uses the same version.
    #[must_use]
    pub fn version(&self) -> ApiVersion {
        self.header.request_api_version
    }

    /// The request's header.
    #[must_use]
    pub fn header(&self) -> &RequestHeader {
        &self.header
    }

    /// The client id in the header.
    #[must_use]
    pub fn client_id(&self) -> Option<&str> {
        self.header.client_id.as_deref()
    }

    /// Whether the client gets a response. Only Produce with `acks = 0` has none.
    #[must_use]
    pub fn expects_response(&self) -> bool {
        self.expects_response
    }

    /// The memory limit, in bytes, that applied when decoding this request. See
    /// [`Limits::request_memory`](super::Limits::request_memory).
    ///
    /// The server cannot track a handler's allocations. A small request can cause a large response,
    /// for example by listing the same entry many times. If your handler is affected, track the
    /// size of the response as you build it, and reject the request once that size exceeds this
    /// limit.
    #[must_use]
    pub fn memory_limit(&self) -> usize {
        self.session.options.memory_limit(self.frame.len())
    }

    /// The client's address. IPv4-mapped IPv6 addresses are converted to IPv4.
    #[must_use]
    pub fn peer(&self) -> SocketAddr {
        self.session.peer.address()
    }

    /// The [name of the listener](super::Server::with_listener_name); empty if it has none.
    #[must_use]
    pub fn listener(&self) -> &str {
        &self.session.node.listener
    }

    /// The client's principal: from SASL if the server uses it, or else
    /// [from the stream](Peer::with_principal). `None` if the client is anonymous.
    #[must_use]
    pub fn principal(&self) -> Option<&str> {
        match self.session.authentication {
            Some(_) => self.principal.as_deref(),
            None => self.session.peer.principal.as_deref(),
        }
    }

    /// Per-connection state of type `T`, created on first use. It is dropped once the connection
    /// has closed and all clones of the `Arc` and of the connection's contexts are gone.
    #[must_use]
    pub fn state<T: Default + Send + Sync + 'static>(&self) -> Arc<T> {
        let mut states = lock(&self.session.states);
        let known = states.iter().find_map(|state| Arc::clone(state).downcast().ok());
        known.unwrap_or_else(|| {
            let state = Arc::new(T::default());
            states.push(state.clone());
            state
        })
    }

    /// Resolves when the connection is closing: the peer closed its side, an error occurred, or the
    /// server is shutting down. A long poll should then return early. Its response is still sent if
    /// the peer can read it.
    ///
    /// The server reads at most 64 KiB ahead. If the client sent more unread data than that before
    /// it disconnected, the server does not see the disconnect.
    pub async fn closed(&self) {
        self.session.closed.wait().await;
    }

    /// Whether [`closed`](Self::closed) would resolve immediately.
    #[must_use]
    pub fn is_closed(&self) -> bool {
        self.session.closed.is_set()
    }
}

/// Waits for response memory and returns how many of the `wanted` bytes were granted. Pass the
/// reservation to [`hold_reservation`](crate::internal::hold_reservation).
pub async fn reserve_response(context: &Context, wanted: usize) -> (usize, Reservation) {
    context.session.responses.reserve(wanted).await
}

/// Whether `context` belongs to a client's connection that has carried only Fetch and SASL requests.
#[must_use]
pub fn carries_only_fetches(context: &Context) -> bool {
    !context.session.node.is_local && !context.session.has_other_apis.load(Ordering::Relaxed)
}

/// Makes the connection of `context` send responses only while `lease` is valid. Does nothing if a
/// lease is already set.
pub fn set_lease(context: &Context, lease: impl FnOnce() -> Arc<dyn Lease>) {
    context.session.lease.get_or_init(lease);
}

/// Omits the frame, which may contain a secret.
impl fmt::Debug for Context {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Context")
            .field("header", &self.header)
            .field("peer", &self.peer())
            .field("listener", &self.listener())
            .field("principal", &self.principal())
            .finish_non_exhaustive()
    }
}
