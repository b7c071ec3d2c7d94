//! Handler traits and their return types.

use std::fmt;
use std::pin::Pin;
use std::time::Duration;

use super::context::Context;
use super::responses::{Reservation, UNCOUNTED};
use crate::codec::KafkaString;
use crate::error_code::ErrorCode;
use crate::message::Request;

pub(super) type BoxFuture<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;

/// A handler for requests of type `M`. Write `handle` as an `async fn`.
///
/// The requests of a connection are handled one at a time, in order, as in Kafka: the next one starts
/// when `handle` returns. Different connections run concurrently.
///
/// A Produce request with `acks = 0` gets no response. If the handler rejects it, or reports an
/// error for a partition, the server closes the connection. So does a retriable `Err` for a request
/// with a producer id, [after the response](super::Hook#rejecting-produce). That cannot protect an `Err`
/// from [`Answer::later`], because later requests have already started. Keep each producer's order
/// yourself there, as `PartitionProducers::roll_back` in `kafka-coordinator` does.
///
/// If a response has a top-level error, and the request's version has no field for it, the server
/// sends the API's error response instead, as if the handler had returned the code. A field that has
/// only the type `ErrorCode`, and neither Kafka's position nor its name, counts only if the response
/// contains no other code.
///
/// The library implements this trait for ApiVersions, SaslHandshake and SaslAuthenticate.
///
/// # Cancellation
/// Once started, a handler runs to completion even if its client disconnects, and so does the
/// future passed to [`Answer::later`]. A long poll should therefore also wait for
/// [`Context::closed`]. The server cancels these futures in three cases:
///
/// - Their connection has made no progress for
///   [`connections_max_idle`](super::Limits::connections_max_idle).
/// - [`shutdown_grace`](super::Limits::shutdown_grace) has passed.
/// - The future that serves the listener or the connection is dropped.
///
/// Spawn a task for work that must survive these cases too.
#[diagnostic::on_unimplemented(
    message = "`{Self}` has no handler for `{M}`; implement `Handle<{M}>` for your handler, or remove the variant",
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

/// Delegates the requests of the included enum `E` to another handler.
///
/// This lets a library provide a group of APIs: it exports an enum, and a type that implements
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
    message = "`{Self}` has no handler for the included enum `{E}`; implement `Include<{E}>` for your handler, or remove the variant",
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

/// A handler's response, either immediate or deferred.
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
    /// Responds immediately with `response`.
    #[must_use]
    pub fn now(response: R) -> Self {
        Self { when: When::Now(response), throttle_time_ms: 0, reservation: None }
    }

    /// Defers the response until `future` resolves, and lets the connection's next request start in
    /// the meantime (pipelining). Responses are still sent in request order.
    ///
    /// At most [`Limits::max_in_flight`](super::Limits::max_in_flight) requests are outstanding,
    /// plus additional Produce requests up to
    /// [`max_in_flight_produce_bytes`](super::Limits::max_in_flight_produce_bytes).
    #[must_use]
    pub fn later(future: impl Future<Output = Result<R, Refused>> + Send + 'static) -> Self {
        Self { when: When::Later(Box::pin(future)), throttle_time_ms: 0, reservation: None }
    }

    /// Throttles the client, as [`Outcome::throttled`](super::Outcome::throttled) does in a hook.
    /// If `time` is at least a millisecond, the connection's next request does not start until the
    /// throttle time has passed, even if this response is [deferred](Self::later).
    #[must_use]
    pub fn throttled(self, time: Duration) -> Self {
        Self { throttle_time_ms: throttle_millis(time), ..self }
    }

    /// Transforms the response once it is ready. Use it to post-process the result of another
    /// handler. The throttle time is kept, and a [deferred](Self::later) response stays deferred.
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

    /// Same as [`map`](Self::map), for an async or fallible transformation. Unless the response is
    /// deferred, the connection's next request waits for `change` to finish.
    ///
    /// # Errors
    /// If the response is not deferred and `change` fails. The effects of the handler that produced
    /// the response are not rolled back, but its throttle time is dropped.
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
}

/// Keeps `bytes` of the response memory budget reserved while `answer` waits for earlier responses
/// on the connection.
#[must_use]
pub fn hold_reservation<R>(
    answer: Answer<R>,
    mut reservation: Reservation,
    bytes: usize,
) -> Answer<R> {
    if bytes <= UNCOUNTED {
        return answer;
    }
    reservation.resize(bytes);
    Answer { reservation: Some(Box::new(reservation)), ..answer }
}

/// Converts `time` to a `ThrottleTimeMs` value, saturating on overflow.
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

/// An error that rejects a whole request. The server builds the API's error response as described
/// for [`Refusal`](crate::gateway::Refusal). `?` converts an [`ErrorCode`] into this type.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Refused {
    /// The error code to send to the client.
    pub code: ErrorCode,
    /// A human-readable message, sent if the response has a field for it.
    pub message: Option<KafkaString>,
}

impl Refused {
    /// Creates an error with a message.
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
