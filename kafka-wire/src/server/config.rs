//! The settings that the connections of a server share.

use std::sync::Arc;

use super::context::Node;
use super::gate::Gate;
use super::handle::Handle;
use super::hook::AnyHook;
use super::lease::Lease;
use super::mechanisms::AnyMechanisms;
use super::meter::Meter;
use super::revocations::Revocations;
use super::routes::{OwnedRequest, Route};
use crate::api_key::ApiKey;
use crate::messages::api_versions::ApiVersion;
use crate::messages::{SaslAuthenticateRequest, SaslHandshakeRequest};
use crate::supported_versions::SupportedVersions;

#[derive(Clone, Default)]
pub(super) struct Config {
    /// The routes, sorted by API key.
    pub(super) routes: Vec<Route>,
    pub(super) hook: Option<Arc<dyn AnyHook>>,
    pub(super) lease: Option<Arc<dyn Lease>>,
    pub(super) meter: Option<Arc<Meter>>,
    pub(super) revocations: Option<Arc<Revocations>>,
    pub(super) gate: Gate,
    pub(super) mechanisms: Option<AnyMechanisms>,
    pub(super) node: Arc<Node>,
}

impl Config {
    pub(super) fn node_mut(&mut self) -> &mut Node {
        Arc::make_mut(&mut self.node)
    }

    pub(super) fn route(&self, api_key: ApiKey) -> Option<&Route> {
        self.routes.get(self.position(api_key).ok()?)
    }

    /// Adds a route, replacing any route with the same key.
    pub(super) fn add(&mut self, route: Route) {
        let place = self.position(route.api.api_key).map_or_else(|at| at..at, |at| at..at + 1);
        self.routes.splice(place, [route]);
    }

    /// Adds a built-in API, unless the enum already lists it.
    pub(super) fn add_built_in<M: OwnedRequest>(&mut self)
    where
        (): Handle<M>,
    {
        if self.route(M::API_KEY).is_none() {
            self.add(Route::new::<M, ()>(Arc::new(Arc::new(()))));
        }
    }

    /// Makes SASL authentication mandatory, and returns the mechanism set for the caller to fill.
    pub(super) fn require_sasl(&mut self) -> &mut AnyMechanisms {
        self.add_built_in::<SaslHandshakeRequest>();
        self.add_built_in::<SaslAuthenticateRequest>();
        self.mechanisms.get_or_insert_default()
    }

    fn position(&self, api_key: ApiKey) -> Result<usize, usize> {
        self.routes.binary_search_by_key(&api_key.0, |route| route.api.api_key.0)
    }
}

/// Converts routes to the API list of an ApiVersions response.
pub(super) fn advertised<'a>(routes: impl IntoIterator<Item = &'a Route>) -> Vec<ApiVersion> {
    let apis = routes.into_iter().map(|Route { api, .. }| (api.api_key, api.advertised()));
    (&apis.collect::<SupportedVersions>()).into()
}
