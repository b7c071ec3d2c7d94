//! A client connection that is dropped at random.

use std::any::Any;
use std::sync::Arc;
use std::time::Duration;

use kafka_wire::{ApiVersion, ErrorCode};
use tokio::time::{Instant, timeout_at};

use super::fetch_rules;
use super::world::World;
use crate::support::{Client, Sendable};

/// The code for a request without an answer. It may still take effect, even after later ones.
pub(super) const UNANSWERED: ErrorCode = ErrorCode::NETWORK_EXCEPTION;

pub(super) struct Link {
    pub(super) world: Arc<World>,
    client: Option<Client>,
    /// The number of connections that were closed while a request had no response.
    pub(super) abandoned: usize,
}

impl Link {
    pub(super) fn new(world: &Arc<World>) -> Self {
        Self { world: Arc::clone(world), client: None, abandoned: 0 }
    }

    /// Sends requests without waiting in between, and returns the responses that arrive.
    pub(super) async fn send_all<M: Sendable>(
        &mut self,
        requests: &[M],
        version: ApiVersion,
    ) -> Vec<M::Response> {
        let world = &self.world;
        let is_impatient = world.has_trouble() && world.once_in(10);
        let patience =
            if is_impatient { world.time(0..world.latency * 3) } else { Duration::from_secs(15) };
        let deadline = Instant::now() + patience;

        let mut responses = Vec::new();
        if let Some(mut client) = self.client.take().or_else(|| world.connect()) {
            requests.iter().for_each(|request| client.queue(request, version));
            while let Some(request) = requests.get(responses.len())
                && let Ok(Some(response)) = timeout_at(deadline, client.receive::<M>(version)).await
            {
                world.check_leases();
                if let Some(request) = (request as &dyn Any).downcast_ref() {
                    fetch_rules::check(request, (&response as &dyn Any).downcast_ref().unwrap());
                }
                responses.push(response);
            }
            self.client = (responses.len() == requests.len()).then_some(client);
            self.abandoned += usize::from(self.client.is_none());
        }
        responses
    }

    /// Sends a request once. `read` finds the result in its response.
    pub(super) async fn send_once<M: Sendable, T>(
        &mut self,
        request: &M,
        version: ApiVersion,
        read: impl Fn(M::Response) -> Result<T, ErrorCode>,
    ) -> Result<T, ErrorCode> {
        let response = self.send_all(std::slice::from_ref(request), version).await.pop();
        response.map_or(Err(UNANSWERED), read)
    }

    /// Sends a request until its result is not one that clients retry.
    pub(super) async fn send_with_retries<M: Sendable, T>(
        &mut self,
        request: &M,
        version: ApiVersion,
        read: impl Fn(M::Response) -> Result<T, ErrorCode>,
    ) -> Result<T, ErrorCode> {
        loop {
            match self.send_once(request, version, &read).await {
                Err(code) if is_retried(code) => self.back_off().await,
                result => return result,
            }
        }
    }

    pub(super) async fn back_off(&mut self) {
        // A client looks for its leader or coordinator again.
        if self.world.once_in(2) {
            self.client = None;
        }
        self.world.pause(1..200).await;
    }
}

/// Kafka's retriable errors, except those that say that something does not exist.
pub(super) fn is_retried(code: ErrorCode) -> bool {
    let is_missing =
        matches!(code, ErrorCode::UNKNOWN_TOPIC_OR_PARTITION | ErrorCode::UNKNOWN_TOPIC_ID);
    code.is_retriable() && !is_missing || code == ErrorCode::CONCURRENT_TRANSACTIONS
}
