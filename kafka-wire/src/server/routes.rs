//! Turns an enum and its handler into type-erased routes, so that connections are not generic over them.

use std::any::Any;
use std::marker::PhantomData;
use std::sync::Arc;

use super::handle::{Answer, BoxFuture, When};
use super::{Context, Handle, Include, Outcome};
use crate::codec::{Codec, Reader};
use crate::error::DecodeError;
use crate::message::{KafkaMessage, Request};
use crate::requests::variant::Single;
use crate::requests::{Included, RequestApi, Requests, Variant, VisitVariants, Visitor};
use crate::version::ApiVersion;

/// An enum of requests that `H` serves: `H` implements [`Handle`] for each request in it, and
/// [`Include`] for each enum in it. This trait is implemented automatically.
pub trait ServedBy<H> {
    #[doc(hidden)]
    fn routes(handler: Arc<H>) -> Vec<Route>;
}

impl<A, H> ServedBy<H> for A
where
    A: Requests<'static> + VisitVariants<Routes<H>>,
    H: Send + Sync + 'static,
{
    fn routes(handler: Arc<H>) -> Vec<Route> {
        let mut routes = Routes::collect::<A>(Arc::new(handler));
        // The enum's table has the same order, and the versions that its variants declare.
        for (route, api) in routes.iter_mut().zip(A::APIS) {
            route.api = *api;
        }
        routes
    }
}

/// A request that borrows nothing from its frame, with a response that can cross threads.
#[diagnostic::on_unimplemented(
    message = "a server needs requests that own their data, and `{Self}` does not; use `KafkaString`, `Bytes` and `Records` for its fields"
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
    pub(super) endpoint: Arc<dyn Endpoint>,
}

impl Route {
    pub(super) fn new<M: OwnedRequest, H: Handle<M>>(handler: Shared<H>) -> Self {
        let api = RequestApi::new((M::SCHEMA, <M::Response as KafkaMessage>::SCHEMA), None);
        Self { api, endpoint: Arc::new(Typed::<M, H> { handler, request: PhantomData }) }
    }
}

/// The server's handler, or a value inside it.
type Shared<H> = Arc<dyn AsRef<H> + Send + Sync>;

/// The visitor that collects a route for each request.
#[allow(missing_debug_implementations, reason = "other crates cannot name it")]
pub struct Routes<H> {
    handler: Shared<H>,
    routes: Vec<Route>,
}

impl<H> Routes<H> {
    fn collect<A: VisitVariants<Self>>(handler: Shared<H>) -> Vec<Route> {
        let mut visitor = Self { handler, routes: Vec::new() };
        A::visit_variants(&mut visitor);
        visitor.routes
    }
}

impl<H, T: Variant<'static, Kind: AddRoutes<T, H>>> Visitor<T> for Routes<H> {
    fn visit(&mut self) {
        T::Kind::add(self);
    }
}

/// Adds the routes for a `T`; implemented by the kinds of variants.
pub trait AddRoutes<T, H> {
    fn add(routes: &mut Routes<H>);
}

impl<M: OwnedRequest, H: Handle<M>> AddRoutes<M, H> for Single {
    fn add(routes: &mut Routes<H>) {
        routes.routes.push(Route::new::<M, H>(Arc::clone(&routes.handler)));
    }
}

impl<E, H> AddRoutes<E, H> for Included
where
    H: Include<E>,
    E: VisitVariants<Routes<H::Handler>> + 'static,
{
    fn add(routes: &mut Routes<H>) {
        let inner = Inner::<E, H> { outer: Arc::clone(&routes.handler), included: PhantomData };
        routes.routes.extend(Routes::<H::Handler>::collect::<E>(Arc::new(inner)));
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
}

/// A request and its handler.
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
        Ok(Box::new((M::read(reader, version)?, handler)))
    }
}

impl<'a, M: OwnedRequest, H: Handle<M>> Decoded<'a> for (M, &'a H) {
    fn request(&self) -> &dyn Any {
        &self.0
    }

    fn request_mut(&mut self) -> &mut dyn Any {
        &mut self.0
    }

    fn run(self: Box<Self>, context: Context) -> BoxFuture<'a, Outcome> {
        Box::pin(async move {
            let (request, handler) = *self;
            let future = match handler.handle(request, &context).await {
                Ok(Answer(When::Now(response))) => return Outcome::respond(response),
                Ok(Answer(When::Later(future))) => future,
                Err(refused) => return Outcome::refuse(refused),
            };
            context.session.defer();
            future.await.map_or_else(Outcome::refuse, Outcome::respond)
        })
    }
}
