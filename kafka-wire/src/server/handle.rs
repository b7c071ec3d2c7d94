//! The traits that a server's user implements, and what a handler returns.

use std::fmt;
use std::pin::Pin;
use std::time::Duration;

use super::context::Context;
use super::responses::{Reservation, UNCOUNTED};
use crate::codec::KafkaString;
use crate::error_code::ErrorCode;
use crate::message::Request;

pub(super) type BoxFuture<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;

/// Answers the request `M`. Write `handle` as an `async fn`.
///
/// The requests of a connection are handled one at a time, in order, as in Kafka: the next one starts
/// when `handle` returns. Different connections run concurrently.
///
/// A Produce request with `acks = 0` gets no response. If the handler refuses it, or reports an error
/// for a partition, the server closes the connection.
///
/// The library implements this trait for ApiVersions, SaslHandshake and SaslAuthenticate.
///
/// # Cancellation
/// A handler that has begun runs to its end even if its client leaves, and so does the future of
/// [`Answer::later`]. A long poll should therefore also wait for [`Context::closed`]. The server drops
/// these futures in three cases:
///
/// - Their connection has made no progress for
///   [`connections_max_idle`](super::Limits::connections_max_idle).
/// - [`shutdown_grace`](super::Limits::shutdown_grace) has passed.
/// - The future that serves the listener or the connection is dropped.
///
/// Spawn a task for work that must outlast these too.
#[diagnostic::on_unimplemented(
    message = "`{Self}` does not answer `{M}`; implement `Handle<{M}>` for your handler, or remove the variant",
    label = "no handler for `{M}`",
    note = "if your handler is in an `Arc`, call `Server::from_arc` instead of `Server::new`"
)]
pub trait Handle<M: Request>: Send + Sync + 'static {
    /// Handles one request.
    fn handle(
        &self,
        request: M,
        context: &Context,
    ) -> impl Future<Output = Reply<M::Response>> + Send;
}

/// Names the value that handles all requests of the enum `E`, which the server's enum includes.
///
/// A library brings a family of APIs this way: it exports an enum, and a type that implements
/// [`Handle`] for each of its requests.
///
/// ```
/// # use kafka_wire::KafkaMessage;
/// # use kafka_wire::messages::{ListGroupsRequest, ListGroupsResponse};
/// # use kafka_wire::server::{Answer, Context, Handle, Include, Reply, Server};
/// # #[derive(KafkaMessage)]
/// # #[kafka(requests)]
/// # enum GroupRequests { List(ListGroupsRequest) }
/// # struct Groups;
/// # impl Handle<ListGroupsRequest> for Groups {
/// #     async fn handle(&self, _: ListGroupsRequest, _: &Context) -> Reply<ListGroupsResponse> {
/// #         Ok(Answer::now(Default::default()))
/// #     }
/// # }
/// #[derive(KafkaMessage)]
/// #[kafka(requests)]
/// enum Api {
///     Groups(GroupRequests),
/// }
///
/// struct Broker {
///     groups: Groups,
/// }
///
/// impl Include<GroupRequests> for Broker {
///     type Handler = Groups;
///
///     fn handler(&self) -> &Groups {
///         &self.groups
///     }
/// }
///
/// let server = Server::new::<Api, _>(Broker { groups: Groups });
/// assert!(server.apis().any(|api| api.api_key == kafka_wire::ApiKey::LIST_GROUPS));
/// ```
#[diagnostic::on_unimplemented(
    message = "`{Self}` does not say what serves `{E}`; implement `Include<{E}>` for your handler, or remove the variant",
    label = "no handler for `{E}`",
    note = "if your handler is in an `Arc`, call `Server::from_arc` instead of `Server::new`"
)]
pub trait Include<E>: Send + Sync + 'static {
    /// The type that handles the requests of `E`. It may be `Self`.
    type Handler: Send + Sync + 'static;

    /// Returns the handler. The server calls this for each request.
    fn handler(&self) -> &Self::Handler;
}

/// What a handler returns for the response type `R`.
pub type Reply<R> = Result<Answer<R>, Refused>;

/// A response that is ready, or a future of one.
pub struct Answer<R> {
    pub(super) when: When<R>,
    pub(super) throttle_time_ms: i32,
    pub(super) reservation: Option<Box<Reservation>>,
}

pub(super) enum When<R> {
    Now(R),
    Later(BoxFuture<'static, Result<R, Refused>>),
}

impl<R> Answer<R> {
    /// Answers with `response`.
    #[must_use]
    pub fn now(response: R) -> Self {
        Self { when: When::Now(response), throttle_time_ms: 0, reservation: None }
    }

    /// Answers with the result of `future`, and lets the connection's next request start meanwhile.
    /// Responses still leave in the order of their requests, and at most
    /// [`Limits::max_in_flight`](super::Limits::max_in_flight) are outstanding, and further Produce
    /// requests up to [`max_in_flight_produce_bytes`](super::Limits::max_in_flight_produce_bytes).
    #[must_use]
    pub fn later(future: impl Future<Output = Result<R, Refused>> + Send + 'static) -> Self {
        Self { when: When::Later(Box::pin(future)), throttle_time_ms: 0, reservation: None }
    }

    /// Throttles the client, as [`Outcome::throttled`](super::Outcome::throttled) does in a hook. If
    /// `time` is a millisecond or more, the next request also waits for a [later](Self::later) answer.
    #[must_use]
    pub fn throttled(self, time: Duration) -> Self {
        Self { throttle_time_ms: throttle_millis(time), ..self }
    }

    /// Changes the response when it is ready. A handler that passes its request to another handler
    /// uses this on that one's answer. The answer keeps its throttle time, and a [later](Self::later)
    /// one stays a later one.
    #[must_use]
    pub fn map<T>(self, change: impl FnOnce(R) -> T + Send + 'static) -> Answer<T>
    where
        R: 'static,
    {
        let Self { when, throttle_time_ms, reservation } = self;
        let when = match when {
            When::Now(response) => When::Now(change(response)),
            When::Later(future) => When::Later(Box::pin(async { future.await.map(change) })),
        };
        Answer { when, throttle_time_ms, reservation }
    }

    /// Same as [`map`](Self::map), for a change that waits or refuses. If the response is ready, the
    /// connection's next request waits for the change too.
    ///
    /// # Errors
    /// If the response is ready, and `change` refuses. What the other handler has done stays done.
    pub async fn and_then<T, F>(self, change: impl FnOnce(R) -> F + Send + 'static) -> Reply<T>
    where
        R: Send + 'static,
        F: Future<Output = Result<T, Refused>> + Send,
    {
        let Self { when, throttle_time_ms, reservation } = self;
        let when = match when {
            When::Now(response) => When::Now(change(response).await?),
            When::Later(future) => When::Later(Box::pin(async { change(future.await?).await })),
        };
        Ok(Answer { when, throttle_time_ms, reservation })
    }

    /// Keeps `bytes` reserved while a response that is ready waits for its turn. This is for
    /// `kafka-broker`.
    #[doc(hidden)]
    #[must_use]
    pub fn __holding(self, mut reservation: Reservation, bytes: usize) -> Self {
        if bytes <= UNCOUNTED {
            return self;
        }
        reservation.resize(bytes);
        Self { reservation: Some(Box::new(reservation)), ..self }
    }
}

/// `time` as a `ThrottleTimeMs`, or the longest one if it does not fit.
pub(super) fn throttle_millis(time: Duration) -> i32 {
    time.as_millis().try_into().unwrap_or(i32::MAX)
}

impl<R> From<R> for Answer<R> {
    fn from(response: R) -> Self {
        Self::now(response)
    }
}

impl<R: fmt::Debug> fmt::Debug for Answer<R> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.when {
            When::Now(response) => f.debug_tuple("Now").field(response).finish(),
            When::Later(_) => f.write_str("Later"),
        }
    }
}

/// An error for a whole request. The server builds the response in the shape of the API, as
/// [`Refusal`](crate::gateway::Refusal) describes. `?` converts an [`ErrorCode`] into it.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Refused {
    /// The error.
    pub code: ErrorCode,
    /// A text for people, if the response has a field for it.
    pub message: Option<KafkaString>,
}

impl Refused {
    /// Creates a refusal with a text.
    #[must_use]
    pub fn new(code: ErrorCode, message: impl Into<KafkaString>) -> Self {
        Self { code, message: Some(message.into()) }
    }
}

impl From<ErrorCode> for Refused {
    fn from(code: ErrorCode) -> Self {
        Self { code, message: None }
    }
}

impl fmt::Display for Refused {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.message {
            Some(message) => write!(f, "{}: {message}", self.code),
            None => write!(f, "{}", self.code),
        }
    }
}

impl std::error::Error for Refused {}
