//! Middleware that wraps every request.

use std::any::Any;
use std::fmt;
use std::sync::Arc;

use bytes::Bytes;

use super::context::Context;
use super::handle::BoxFuture;
use super::outcome::Outcome;
use super::routes::Decoded;
use crate::requests::RequestApi;

/// Middleware that wraps every request, for authorization, metrics, quotas or fault injection.
/// Write `around` as an `async fn`.
///
/// ```
/// use kafka_wire::server::{Call, Context, Hook, Outcome};
/// use kafka_wire::{ApiKey, ErrorCode};
///
/// struct OnlyAdminDeletes;
///
/// impl Hook for OnlyAdminDeletes {
///     async fn around(&self, call: Call<'_>, context: &Context) -> Outcome {
///         let deletes = call.api().api_key == ApiKey::DELETE_TOPICS;
///         if deletes && context.principal() != Some("admin") {
///             return Outcome::refuse(ErrorCode::TOPIC_AUTHORIZATION_FAILED);
///         }
///         call.run().await
///     }
/// }
/// ```
///
/// **Select requests by their API key.** [`Call::request`] returns `None` if the server decodes the
/// API into another struct. If a decision needs the request's fields, deny the request in that case.
///
/// The hook also sees ApiVersions and the SASL requests, which arrive before there is a principal.
/// It does not see a frame that the server cannot decode, or the raw tokens after SaslHandshake
/// version 0.
///
/// # Rejecting Produce
/// Do not reject Produce with a retriable error, except for fault injection, because it can lose
/// records. The handler never sees the rejected batch, so it may store later batches from the same
/// idempotent producer. librdkafka then reports the rejected records as delivered, although they
/// were never stored.
///
/// To make a producer retry, return [`Outcome::close`], which keeps later requests on the
/// connection from running. Delaying a request is also safe, because it preserves the order.
///
/// With `kafka-broker`, check records in a `Validator` instead. A validator receives the topic name
/// even if the Produce request has only the topic id.
pub trait Hook: Send + Sync + 'static {
    /// Decides the outcome of a request. The handler runs only if this calls [`Call::run`]. To delay
    /// the request or its response, wait before or after that call.
    fn around(&self, call: Call<'_>, context: &Context) -> impl Future<Output = Outcome> + Send;
}

/// A decoded request whose handler has not run yet.
pub struct Call<'a> {
    pub(super) api: &'a RequestApi,
    pub(super) decoded: Box<dyn Decoded<'a> + 'a>,
    pub(super) context: Context,
    /// Byte offset of the request body within the frame.
    pub(super) body_offset: usize,
}

impl Call<'_> {
    /// The request's API, with the schemas of the request and its response.
    #[must_use]
    pub fn api(&self) -> &RequestApi {
        self.api
    }

    /// The request, if it is an `M`.
    ///
    /// **Never allow a request because this returns `None`.** It also does so for the API of `M`, if
    /// the server decodes that API into another struct. Check the key in [`api`](Self::api) instead.
    #[must_use]
    pub fn request<M: 'static>(&self) -> Option<&M> {
        self.decoded.request().downcast_ref()
    }

    /// Mutable access to the request, if it is an `M`. The handler sees your changes, but the raw
    /// frame and body are not updated. Error responses and SASL authentication use the original
    /// bytes, so your changes do not affect them.
    pub fn request_mut<M: 'static>(&mut self) -> Option<&mut M> {
        self.decoded.request_mut().downcast_mut()
    }

    /// The frame as it arrived, with its size and header.
    #[must_use]
    pub fn frame(&self) -> &Bytes {
        &self.context.frame
    }

    /// The encoded request without its header, for schema-driven tools.
    #[must_use]
    pub fn body(&self) -> Bytes {
        self.frame().slice(self.body_offset..)
    }

    /// Runs any inner hooks and then the handler. If the handler [defers](super::Answer::later) its
    /// response, this method waits for that response, and the connection's next request can start
    /// in the meantime.
    ///
    /// Replacing the outcome does not undo the request. For example, the client stays authenticated
    /// after a successful SaslAuthenticate.
    pub async fn run(self) -> Outcome {
        self.decoded.run(self.context).await
    }
}

/// Omits the request, which may contain a secret.
impl fmt::Debug for Call<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Call").field("context", &self.context).finish_non_exhaustive()
    }
}

/// A type-erased [`Hook`].
pub(super) trait AnyHook: Send + Sync {
    fn around<'a>(&'a self, call: Call<'a>) -> BoxFuture<'a, Outcome>;
}

impl<H: Hook> AnyHook for H {
    fn around<'a>(&'a self, call: Call<'a>) -> BoxFuture<'a, Outcome> {
        let context = call.context.clone();
        Box::pin(async move { Hook::around(self, call, &context).await })
    }
}

/// Combines two hooks so that `outer` wraps `inner`.
pub(super) fn nest(outer: impl Hook, inner: Arc<dyn AnyHook>) -> Arc<dyn AnyHook> {
    Arc::new(Nested { outer: Box::new(outer), inner })
}

struct Nested {
    outer: Box<dyn AnyHook>,
    inner: Arc<dyn AnyHook>,
}

impl AnyHook for Nested {
    fn around<'a>(&'a self, call: Call<'a>) -> BoxFuture<'a, Outcome> {
        let Call { api, decoded, context, body_offset } = call;
        let decoded = Box::new(Hooked { hook: &*self.inner, api, decoded, body_offset });
        self.outer.around(Call { api, decoded, context, body_offset })
    }
}

/// A decoded request wrapped in a hook.
struct Hooked<'a> {
    hook: &'a dyn AnyHook,
    api: &'a RequestApi,
    decoded: Box<dyn Decoded<'a> + 'a>,
    body_offset: usize,
}

impl<'a> Decoded<'a> for Hooked<'a> {
    fn request(&self) -> &dyn Any {
        self.decoded.request()
    }

    fn request_mut(&mut self) -> &mut dyn Any {
        self.decoded.request_mut()
    }

    fn run(self: Box<Self>, context: Context) -> BoxFuture<'a, Outcome> {
        let Self { hook, api, decoded, body_offset } = *self;
        hook.around(Call { api, decoded, context, body_offset })
    }
}
