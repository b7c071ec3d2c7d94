//! Middleware that wraps every request.

use std::any::Any;
use std::cell::{Cell, OnceCell};
use std::fmt;
use std::sync::Arc;

use bytes::Bytes;

use super::context::Context;
use super::handle::BoxFuture;
use super::outcome::Outcome;
use super::routes::Decoded;
use crate::codec::{Codec, Reader};
use crate::message::Request;
use crate::requests::RequestApi;
use crate::roles::twin::Twin;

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
/// The hook also sees ApiVersions and the SASL requests, which arrive before there is a principal.
/// A raw token after SaslHandshake version 0 appears as a SaslAuthenticate request of version 0,
/// without a client id. The hook does not see a frame that the server cannot decode.
///
/// # Rejecting Produce
/// After a hook [rejects](Outcome::refuse) Produce with a retriable error, the server
/// sends the error and closes the connection. The producer then resends its batches in order, so that no
/// later batch overtakes the rejected one. To inject an error and keep the connection, as a test
/// does, build the response and return it with [`Outcome::respond`].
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
    api: &'a RequestApi,
    decoded: Box<dyn Decoded<'a> + 'a>,
    context: Context,
    /// Byte offset of the request body within the frame.
    body_offset: usize,
    /// The request as the struct that the hook asked for, if the handler takes another one.
    copy: OnceCell<Box<dyn Any + Send>>,
    /// Whether the hook asked for this request and got `None`, so that it may have skipped a check.
    is_missed: Cell<bool>,
}

impl<'a> Call<'a> {
    #[inline]
    pub(super) fn new(
        api: &'a RequestApi,
        decoded: Box<dyn Decoded<'a> + 'a>,
        context: Context,
        body_offset: usize,
    ) -> Self {
        let (copy, is_missed) = Default::default();
        Self { api, decoded, context, body_offset, copy, is_missed }
    }

    /// The request's API, with the schemas of the request and its response.
    #[must_use]
    pub fn api(&self) -> &RequestApi {
        self.api
    }

    /// The request, if it belongs to the API of `M`.
    ///
    /// If the handler takes another struct for that API, this decodes the request again as an `M`.
    /// That needs the same layout in the request's version, and a request that no hook has
    /// [changed](Self::request_mut). Otherwise the call fails closed: this returns `None`, and
    /// [`run`](Self::run) logs an error and closes the connection, unless the hook next asks for
    /// the handler's struct.
    #[must_use]
    pub fn request<M>(&self) -> Option<&M>
    where
        M: Request + for<'de> Codec<'de> + Send + 'static,
    {
        if M::API_KEY != self.api.api_key {
            return None;
        }
        if let Some(request) = served_request(self) {
            self.is_missed.set(false);
            return Some(request);
        }
        let copy = self.decode_copy();
        self.is_missed.set(self.is_missed.get() || copy.is_none());
        copy
    }

    /// Mutable access to the request, if it belongs to the API of `M`. The handler sees your
    /// changes, but the raw frame and body are not updated. Error responses and SASL authentication
    /// use the original bytes, so your changes do not affect them.
    ///
    /// If the handler takes another struct for that API, the call fails closed, as described for
    /// [`request`](Self::request).
    pub fn request_mut<M: Request + 'static>(&mut self) -> Option<&mut M> {
        if M::API_KEY != self.api.api_key {
            return None;
        }
        let request = self.decoded.request_mut().downcast_mut();
        self.is_missed.set(request.is_none());
        self.context.is_edited |= request.is_some();
        request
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
    /// Replacing the outcome does not undo the request, except that an error fails a SASL
    /// authentication.
    pub async fn run(self) -> Outcome {
        if self.is_missed.get() {
            return Outcome::wrong_struct(self.api.schema);
        }
        self.decoded.run(self.context).await
    }

    /// Decodes the body as an `M`, if that shows the values that the handler will get.
    fn decode_copy<M>(&self) -> Option<&M>
    where
        M: Request + for<'de> Codec<'de> + Send + 'static,
    {
        let version = self.context.version();
        if self.context.is_edited || Twin::new(self.api.schema, M::SCHEMA, version).is_none() {
            return None;
        }
        if self.copy.get().is_none() {
            let body = self.body();
            let mut reader = Reader::shared(&body, &self.context.session.options);
            self.copy.set(Box::new(M::read(&mut reader, version).ok()?)).ok()?;
        }
        self.copy.get()?.downcast_ref()
    }
}

/// The request, if the server decodes it into an `M`. Unlike [`Call::request`], this never fails the
/// call, so it is only for hooks that enforce nothing.
#[must_use]
pub fn served_request<'c, M: 'static>(call: &'c Call<'_>) -> Option<&'c M> {
    call.decoded.request().downcast_ref()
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
pub(super) fn nest(outer: Arc<dyn AnyHook>, inner: Arc<dyn AnyHook>) -> Arc<dyn AnyHook> {
    Arc::new(Nested { outer, inner })
}

struct Nested {
    outer: Arc<dyn AnyHook>,
    inner: Arc<dyn AnyHook>,
}

impl AnyHook for Nested {
    fn around<'a>(&'a self, call: Call<'a>) -> BoxFuture<'a, Outcome> {
        let Call { api, decoded, context, body_offset, .. } = call;
        let decoded = Box::new(Hooked { hook: &*self.inner, api, decoded, body_offset });
        self.outer.around(Call::new(api, decoded, context, body_offset))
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
        hook.around(Call::new(api, decoded, context, body_offset))
    }
}
