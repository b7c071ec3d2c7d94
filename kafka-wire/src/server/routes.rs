//! Turns an enum and its handler into type-erased routes, so that connections are not generic over them.

use std::any::Any;
use std::marker::PhantomData;
use std::sync::Arc;

use super::handle::{Answer, BoxFuture, When};
use super::{Context, Handle, Include, Outcome};
use crate::api_key::ApiKey;
use crate::codec::{Codec, Reader};
use crate::error::DecodeError;
use crate::message::{KafkaMessage, Request};
use crate::requests::variant::Single;
use crate::requests::{
    FallbackVisitor, Included, RequestApi, RequestCodec, Requests, Variant, VisitVariants, Visitor,
};
use crate::roles::Counterpart;
use crate::version::ApiVersion;

/// A request enum whose requests can all be served by the handler `H`. This trait is implemented
/// automatically if `H` implements [`Handle`] for each request in the enum, and [`Include`] for
/// each included enum.
#[diagnostic::on_unimplemented(
    message = "`{Self}` is not an enum of requests; list the requests in an enum that derives `KafkaMessage` with `#[kafka(requests)]`",
    label = "not an enum of requests"
)]
pub trait ServedBy<H> {
    /// Builds all routes, or `only` the route of one API.
    #[doc(hidden)]
    fn routes(handler: Arc<H>, only: Option<ApiKey>) -> Vec<Route>;
}

impl<A, H> ServedBy<H> for A
where
    A: Requests<'static, Enum: VisitVariants<Routes<H, Outermost>>>,
    H: Send + Sync + 'static,
{
    fn routes(handler: Arc<H>, only: Option<ApiKey>) -> Vec<Route> {
        let mut routes = Routes::collect::<A::Enum>(Arc::new(handler), only);
        // Apply the version ranges declared on the enum's variants.
        for route in &mut routes {
            let declared = A::APIS.iter().find(|api| api.api_key == route.api.api_key);
            route.api = declared.copied().unwrap_or(route.api);
        }
        routes
    }
}

/// Provides the `Frame` type of request `M`, which indicates whether `M` borrows from its frame.
/// This indirection is needed because a direct `M: RequestCodec<'static>` bound would be ambiguous
/// with the bounds of `OwnedRequest`.
pub trait FrameOf<M> {
    type Frame;
}

impl<M: RequestCodec<'static>> FrameOf<M> for Single {
    type Frame = M::Frame;
}

/// Rejects borrowing requests with a custom diagnostic. Only implemented for `()`, the `Frame` type
/// of a request without a lifetime.
#[diagnostic::on_unimplemented(
    message = "a server needs requests that own their data, and `{M}` borrows; use `KafkaString`, `Bytes` and `Records` for its fields, and remove its lifetime",
    label = "has a request with a lifetime"
)]
pub trait NotBorrowed<M> {}

impl<M> NotBorrowed<M> for () {}

/// A request that owns its data. Both the request and its response are `Send`.
#[diagnostic::on_unimplemented(
    message = "a server needs requests and responses that own their data and are `Send`; change the fields of `{Self}` or of its response"
)]
pub trait OwnedRequest:
    Request<Response: Codec<'static> + Send + 'static> + for<'de> Codec<'de> + Send + 'static
{
}

#[diagnostic::do_not_recommend]
impl<M> OwnedRequest for M where
    M: Request<Response: Codec<'static> + Send + 'static> + for<'de> Codec<'de> + Send + 'static
{
}

/// An API and its handler.
#[derive(Clone)]
#[allow(missing_debug_implementations, reason = "other crates cannot name it")]
pub struct Route {
    pub(super) api: RequestApi,
    pub(super) counterpart: &'static Counterpart,
    /// Whether decoding the request raises the default memory limit.
    pub(super) has_large_values: bool,
    pub(super) endpoint: Arc<dyn Endpoint>,
}

impl Route {
    pub(super) fn new<M: OwnedRequest, H: Handle<M>>(handler: Shared<H>) -> Self {
        let api = RequestApi::new((M::SCHEMA, <M::Response as KafkaMessage>::SCHEMA), None);
        let endpoint = Arc::new(Typed::<M, H> { handler, request: PhantomData });
        let has_large_values = const { M::SCHEMA.has_large_values() };
        Self { api, counterpart: Counterpart::of::<M>(), has_large_values, endpoint }
    }
}

/// A shared reference to the server's handler, or to an included enum's sub-handler.
type Shared<H> = Arc<dyn AsRef<H> + Send + Sync>;

/// Collects a route for each request in an enum. `Level` tells outermost and included enums apart.
#[allow(missing_debug_implementations, reason = "other crates cannot name it")]
pub struct Routes<H, Level> {
    handler: Shared<H>,
    only: Option<ApiKey>,
    routes: Vec<Route>,
    /// The routes of variants with the `replaces` attribute.
    replacing: Vec<Route>,
    level: PhantomData<Level>,
}

/// `Level` marker for the server's top-level enum, which cannot have a fallback.
#[derive(Debug)]
pub enum Outermost {}

impl<H, Level> Routes<H, Level> {
    fn collect<A: VisitVariants<Self>>(handler: Shared<H>, only: Option<ApiKey>) -> Vec<Route> {
        let mut visitor =
            Self { handler, only, routes: Vec::new(), replacing: Vec::new(), level: PhantomData };
        A::visit_variants(&mut visitor);

        let Self { mut routes, replacing, .. } = visitor;
        routes.retain(|route| replacing.iter().all(|other| other.api.api_key != route.api.api_key));
        routes.extend(replacing);
        routes
    }
}

impl<H, Level, T: Variant<'static, Kind: RoutesOf<T, H>>> Visitor<T> for Routes<H, Level> {
    fn visit(&mut self) {
        self.routes.extend(T::Kind::routes(Arc::clone(&self.handler), self.only));
    }

    fn visit_replacing(&mut self) {
        self.replacing.extend(T::Kind::routes(Arc::clone(&self.handler), self.only));
    }
}

/// An included enum's fallback is ignored.
#[diagnostic::do_not_recommend]
impl<H> FallbackVisitor for Routes<H, Included> {
    fn visit(&mut self) {}
}

/// Builds the routes for a variant that holds a `T`. Implemented for both variant kinds: a single
/// request and an included enum.
pub trait RoutesOf<T, H> {
    fn routes(handler: Shared<H>, only: Option<ApiKey>) -> Vec<Route>;
}

impl<M, H> RoutesOf<M, H> for Single
where
    M: OwnedRequest,
    Self: FrameOf<M, Frame: NotBorrowed<M>>,
    H: Handle<M>,
{
    fn routes(handler: Shared<H>, only: Option<ApiKey>) -> Vec<Route> {
        let is_wanted = only.is_none_or(|key| key == M::API_KEY);
        if is_wanted { vec![Route::new::<M, H>(handler)] } else { Vec::new() }
    }
}

impl<E, H> RoutesOf<E, H> for Included
where
    H: Include<E>,
    E: VisitVariants<Routes<H::Handler, Self>> + 'static,
{
    fn routes(outer: Shared<H>, only: Option<ApiKey>) -> Vec<Route> {
        let inner = Inner::<E, H> { outer, included: PhantomData };
        Routes::<H::Handler, Self>::collect::<E>(Arc::new(inner), only)
    }
}

/// The handler of the included enum `E`, reached through the outer handler.
struct Inner<E, H> {
    outer: Shared<H>,
    included: PhantomData<fn(E)>,
}

impl<E, H: Include<E>> AsRef<H::Handler> for Inner<E, H> {
    fn as_ref(&self) -> &H::Handler {
        (*self.outer).as_ref().handler()
    }
}

/// Decodes the requests of one API for their handler.
pub(super) trait Endpoint: Send + Sync {
    fn decode<'a>(
        &'a self,
        reader: &mut Reader<'_>,
        version: ApiVersion,
    ) -> Result<Box<dyn Decoded<'a> + 'a>, DecodeError>;

    /// Takes the request out of `request`, if that is an `Option` of the handler's own struct.
    fn adopt<'a>(&'a self, request: &mut dyn Any) -> Option<Box<dyn Decoded<'a> + 'a>>;

    /// Same as [`decode`](Self::decode) followed by [`Decoded::run`], without boxing the request.
    fn start<'a>(
        &'a self,
        reader: &mut Reader<'_>,
        version: ApiVersion,
        context: Context,
    ) -> Result<BoxFuture<'a, Outcome>, DecodeError>;
}

/// A type-erased decoded request, paired with the handler that will run it.
pub(super) trait Decoded<'a>: Send {
    fn request(&self) -> &dyn Any;
    fn request_mut(&mut self) -> &mut dyn Any;
    fn run(self: Box<Self>, context: Context) -> BoxFuture<'a, Outcome>;
}

struct Typed<M, H> {
    handler: Shared<H>,
    request: PhantomData<fn(M)>,
}

impl<M: OwnedRequest, H: Handle<M>> Endpoint for Typed<M, H> {
    fn decode<'a>(
        &'a self,
        reader: &mut Reader<'_>,
        version: ApiVersion,
    ) -> Result<Box<dyn Decoded<'a> + 'a>, DecodeError> {
        let handler: &H = (*self.handler).as_ref();
        Ok(Box::new((read::<M>(reader, version)?, handler)))
    }

    fn adopt<'a>(&'a self, request: &mut dyn Any) -> Option<Box<dyn Decoded<'a> + 'a>> {
        let handler: &H = (*self.handler).as_ref();
        Some(Box::new((request.downcast_mut::<Option<M>>()?.take()?, handler)))
    }

    fn start<'a>(
        &'a self,
        reader: &mut Reader<'_>,
        version: ApiVersion,
        context: Context,
    ) -> Result<BoxFuture<'a, Outcome>, DecodeError> {
        let handler: &H = (*self.handler).as_ref();
        Ok(run(read::<M>(reader, version)?, handler, context))
    }
}

/// Decodes a request. Not inlined, so that both methods of [`Endpoint`] share the code.
#[inline(never)]
fn read<M: OwnedRequest>(reader: &mut Reader<'_>, version: ApiVersion) -> Result<M, DecodeError> {
    M::read(reader, version)
}

impl<'a, M: OwnedRequest, H: Handle<M>> Decoded<'a> for (M, &'a H) {
    fn request(&self) -> &dyn Any {
        &self.0
    }

    fn request_mut(&mut self) -> &mut dyn Any {
        &mut self.0
    }

    fn run(self: Box<Self>, context: Context) -> BoxFuture<'a, Outcome> {
        let (request, handler) = *self;
        run(request, handler, context)
    }
}

/// Creates the future that runs `handler` and turns its reply into an outcome.
fn run<M: OwnedRequest, H: Handle<M>>(
    request: M,
    handler: &H,
    context: Context,
) -> BoxFuture<'_, Outcome> {
    Box::pin(async move {
        let (future, throttle_time_ms) = match handler.handle(request, &context).await {
            Ok(Answer { when: When::Now(response), throttle_time_ms, reservation }) => {
                let outcome = Outcome::respond(response).holding(reservation);
                return outcome.with_throttle_time_ms(throttle_time_ms);
            }
            Ok(Answer { when: When::Later(future), throttle_time_ms, .. }) => {
                (future, throttle_time_ms)
            }
            Err(refused) => return Outcome::of_handler_error(refused),
        };
        // A throttled response pauses the connection only once it is sent, so do not let the next
        // request start before then.
        if throttle_time_ms == 0 && !context.is_nested {
            context.session.defer();
        }
        let outcome = future.await.map_or_else(Outcome::of_handler_error, Outcome::respond);
        outcome.with_throttle_time_ms(throttle_time_ms)
    })
}
