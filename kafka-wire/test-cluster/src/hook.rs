//! The server hook that records each request, adds it to the transcript and applies faults.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex};

use bytes::Bytes;
use kafka_wire::server::{Call, Context, Hook, Outcome};
use kafka_wire::{ApiKey, ApiVersion, Codec, Request};

use crate::cluster_state::ClusterState;
use crate::faults::{Rules, node};
#[cfg(feature = "control")]
use crate::frames::Frames;
use crate::limits::Limits;
use crate::memory::Bounds;
use crate::summary;
use crate::sync::lock;
use crate::transcript::{Connection, Exchange, kept};

/// A request that has arrived at the cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Received<M> {
    /// The id of the node that received the request.
    pub node: i32,
    /// The request's API version.
    pub version: ApiVersion,
    /// The client id from the request header.
    pub client_id: Option<String>,
    /// The request.
    pub request: M,
}

#[derive(Clone)]
pub(crate) struct Interceptor(Arc<Shared>);

struct Shared {
    bounds: Bounds,
    rules: Arc<Rules>,
    recorded: Mutex<Recorded>,
    max_recorded_bytes: usize,
    /// Recent request and response frames. Initialized only if the cluster has a control server.
    #[cfg(feature = "control")]
    frames: std::sync::OnceLock<Frames>,
}

#[derive(Default)]
struct Recorded {
    requests: VecDeque<(ApiKey, Received<Bytes>)>,
    bytes: usize,
}

impl Interceptor {
    pub(crate) fn new(cluster_state: ClusterState, limits: &Limits) -> Self {
        Self(Arc::new(Shared {
            bounds: Bounds::new(limits),
            rules: Arc::new(Rules::new(cluster_state)),
            recorded: Mutex::default(),
            max_recorded_bytes: limits.max_recorded_bytes,
            #[cfg(feature = "control")]
            frames: std::sync::OnceLock::new(),
        }))
    }

    pub(crate) async fn enforce_memory_limit(&self) {
        let ClusterState { controls, transcript, .. } = self.cluster_state();
        self.0.bounds.enforce(controls, transcript).await;
    }

    pub(crate) fn rules(&self) -> &Arc<Rules> {
        &self.0.rules
    }

    pub(crate) fn cluster_state(&self) -> &ClusterState {
        &self.0.rules.cluster_state
    }

    pub(crate) fn requests<M: Request + for<'de> Codec<'de>>(&self) -> Vec<Received<M>> {
        let recorded = lock(&self.0.recorded);
        let matching = recorded.requests.iter().filter(|(key, _)| *key == M::API_KEY);
        let decoded = matching.filter_map(|(_, Received { node, version, client_id, request })| {
            // The server lets clients send bytes after the request, as Kafka does.
            let mut reader = kafka_wire::Reader::shared(request, &kafka_wire::DecodeOptions::new());
            let request = M::read(&mut reader, *version).ok()?;
            Some(Received { node: *node, version: *version, client_id: client_id.clone(), request })
        });
        decoded.collect()
    }

    /// Adds a request to the transcript and returns its entry number.
    fn begin(&self, call: &Call<'_>, context: &Context) -> u64 {
        let ClusterState { controls, transcript, .. } = self.cluster_state();
        let client_id = kept(context.client_id().unwrap_or_default());
        let exchange = Exchange {
            api: call.api().api_key,
            version: context.version(),
            subjects: summary::subjects(call, context.version(), controls),
            faults: Vec::new(),
            errors: None,
        };
        transcript
            .begin(Connection { node: node(context), peer: context.peer(), client_id }, exchange)
    }

    fn record(&self, call: &Call<'_>, context: &Context) {
        let size = |received: &Received<Bytes>| {
            100 + received.request.len() + received.client_id.as_ref().map_or(0, String::len)
        };
        if call.frame().len() > self.0.max_recorded_bytes {
            return;
        }
        // Copy the body, so that it does not keep a larger shared buffer alive.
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

#[cfg(feature = "control")]
impl Interceptor {
    pub(crate) fn keep_frames(&self) {
        self.0.frames.get_or_init(Frames::default);
    }

    pub(crate) fn frames(&self) -> Option<&Frames> {
        self.0.frames.get()
    }

    /// Clears all faults and recorded requests.
    pub(crate) fn clear(&self) {
        self.0.rules.clear();
        self.cluster_state().transcript.clear();
        self.frames().into_iter().for_each(Frames::clear);
        *lock(&self.0.recorded) = Recorded::default();
    }
}

impl Hook for Interceptor {
    async fn around(&self, call: Call<'_>, context: &Context) -> Outcome {
        self.record(&call, context);
        let number = self.begin(&call, context);
        let transcript = &self.cluster_state().transcript;
        let schema = call.api().response;
        #[cfg(feature = "control")]
        if let Some(frames) = self.frames() {
            frames.record_request(
                number,
                &call,
                context.version(),
                context.header().correlation_id,
            );
        }

        let firings = self.0.rules.fire(&call, context);
        let outcome = match firings {
            Some(firings) => {
                transcript.update(number, |exchange| exchange.faults = firings.names());
                firings.run(call, context.clone()).await
            }
            None => call.run().await,
        };

        #[cfg(feature = "control")]
        if let Some(frames) = self.frames().filter(|_| context.expects_response()) {
            frames.record_response(number, &outcome);
        }
        if let Some(errors) = summary::errors(&outcome, schema, context.version()) {
            transcript.update(number, |exchange| exchange.errors = Some(errors));
        }
        self.enforce_memory_limit().await;
        outcome
    }
}
