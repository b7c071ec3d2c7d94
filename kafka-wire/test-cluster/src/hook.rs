//! What happens around each request: it is recorded, and may meet a fault.

use std::cell::LazyCell;
use std::collections::VecDeque;
use std::sync::{Arc, Mutex};

use bytes::Bytes;
use kafka_broker::__testing::Controls;
use kafka_wire::server::{Call, Context, Hook, Outcome};
use kafka_wire::{ApiKey, ApiVersion, Codec, Request};

use crate::faults::{Names, Rule, Rules, node};
use crate::limits::Limits;
use crate::memory::Bounds;
use crate::sync::lock;

/// A request that has arrived at the cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Received<M> {
    /// The node that got it.
    pub node: i32,
    /// The version in which it was sent.
    pub version: ApiVersion,
    /// The client id of its header.
    pub client_id: Option<String>,
    /// The request.
    pub request: M,
}

#[derive(Clone)]
pub(crate) struct Interceptor(Arc<Shared>);

struct Shared {
    controls: Controls,
    bounds: Bounds,
    rules: Rules,
    recorded: Mutex<Recorded>,
    max_recorded_bytes: usize,
}

#[derive(Default)]
struct Recorded {
    requests: VecDeque<(ApiKey, Received<Bytes>)>,
    bytes: usize,
}

impl Interceptor {
    pub(crate) fn new(controls: Controls, limits: &Limits) -> Self {
        Self(Arc::new(Shared {
            controls,
            bounds: Bounds::new(limits),
            rules: Rules::default(),
            recorded: Mutex::default(),
            max_recorded_bytes: limits.max_recorded_bytes,
        }))
    }

    pub(crate) async fn make_room(&self) {
        self.0.bounds.enforce(&self.0.controls).await;
    }

    pub(crate) fn rules(&self) -> &Rules {
        &self.0.rules
    }

    pub(crate) fn requests<M: Request + for<'de> Codec<'de>>(&self) -> Vec<Received<M>> {
        let recorded = lock(&self.0.recorded);
        let of_type = recorded.requests.iter().filter(|(key, _)| *key == M::API_KEY);
        let decoded = of_type.filter_map(|(_, Received { node, version, client_id, request })| {
            // The server lets clients send bytes after the request, as Kafka does.
            let mut reader = kafka_wire::Reader::shared(request, &kafka_wire::DecodeOptions::new());
            let request = M::read(&mut reader, *version).ok()?;
            Some(Received { node: *node, version: *version, client_id: client_id.clone(), request })
        });
        decoded.collect()
    }

    fn record(&self, call: &Call<'_>, context: &Context) {
        let size = |received: &Received<Bytes>| {
            100 + received.request.len() + received.client_id.as_ref().map_or(0, String::len)
        };
        if call.frame().len() > self.0.max_recorded_bytes {
            return;
        }
        // A copy, because the frame may share a larger buffer.
        let request = Bytes::copy_from_slice(&call.body());
        let client_id = context.client_id().map(Into::into);
        let received =
            Received { node: node(context), version: context.version(), client_id, request };
        let mut recorded = lock(&self.0.recorded);
        recorded.bytes += size(&received);
        recorded.requests.push_back((call.api().api_key, received));
        while recorded.bytes > self.0.max_recorded_bytes
            && let Some((_, oldest)) = recorded.requests.pop_front()
        {
            recorded.bytes -= size(&oldest);
        }
    }
}

impl Hook for Interceptor {
    async fn around(&self, call: Call<'_>, context: &Context) -> Outcome {
        self.record(&call, context);
        let firing = {
            let names = LazyCell::new(|| Names::of(&call, context.version(), &self.0.controls));
            let mut rules = lock(&self.0.rules);
            rules.retain(Rule::may_fire);
            rules.iter().find_map(|rule| rule.fire(&call, context, || &names))
        };
        let outcome = match firing {
            // Boxed, so that a request without a fault has a small future.
            Some(firing) => Box::pin(firing.run(call, context)).await,
            None => call.run().await,
        };
        self.make_room().await;
        outcome
    }
}
