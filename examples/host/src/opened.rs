//! The extensions that an application adds to a broker each time it opens the store.

use std::fmt;
use std::time::Duration;

use futures_util::FutureExt;
use futures_util::future::LocalBoxFuture;
use kafka_broker::Broker;
use kafka_broker::kafka_wire::server::Server;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use tracing::warn;

use crate::state::Probes;

/// A broker that is ready to serve, together with your application's extensions.
///
/// Each `with_…` method can be called repeatedly. Metrics, readiness checks and tasks accumulate,
/// and [`with_server`](Self::with_server) receives the server that the previous call returned.
pub struct Opened {
    pub(crate) broker: Broker,
    pub(crate) server: Server,
    pub(crate) probes: Probes,
    /// The application's background tasks. Each ends within its time limit after `stop` is
    /// cancelled.
    pub(crate) tasks: Vec<LocalBoxFuture<'static, ()>>,
    pub(crate) stop: CancellationToken,
}

/// The shutdown signal for a [task](Opened::with_task).
#[derive(Debug, Clone)]
pub struct Stop(CancellationToken);

impl Opened {
    /// Wraps `broker` together with a background `task`. The task runs while the broker is serving,
    /// and is dropped afterwards. If the task returns, the broker keeps running. If the task
    /// panics, the process exits. The task must not [block](Self::with_task).
    pub fn new(broker: Broker, task: impl Future<Output = ()> + 'static) -> Self {
        Self::from(broker).with_task(Duration::ZERO, |_| task)
    }

    /// Customizes the [`Broker::server`] that all listeners share, for example with
    /// [`Server::with_apis`]. Use
    /// [`Context::listener`](kafka_broker::kafka_wire::server::Context::listener) to distinguish
    /// the listeners.
    ///
    /// Each listener adds its configured TLS and SASL afterwards. For a custom SASL mechanism, use
    /// [`Program::with_sasl_mechanism`](crate::Program::with_sasl_mechanism).
    #[must_use]
    pub fn with_server(self, change: impl FnOnce(Server) -> Server) -> Self {
        Self { server: change(self.server), ..self }
    }

    /// Adds the output of `render` to each `/metrics` response. The output must be in the
    /// Prometheus text format, which Prometheus client libraries produce.
    #[must_use]
    pub fn with_metrics(mut self, render: impl Fn() -> String + Send + Sync + 'static) -> Self {
        self.probes.metrics.push(Box::new(render));
        self
    }

    /// Adds a readiness check. While `check` fails, `/ready` returns 503 with its error. The broker
    /// keeps serving, and no failover occurs. `check` must not block.
    #[must_use]
    pub fn with_readiness(
        mut self,
        check: impl Fn() -> Result<(), String> + Send + Sync + 'static,
    ) -> Self {
        self.probes.conditions.push(Box::new(check));
        self
    }

    /// Adds a background task that runs while the broker is serving. Unlike the task passed to
    /// [`new`](Self::new), it can shut down gracefully.
    ///
    /// After a shutdown signal, the broker first completes its in-flight requests. Then the task's
    /// [`Stop`] resolves, and the task must return within `limit`. During that time the task can
    /// still use the broker, and a standby process does not take over.
    ///
    /// If another broker takes over the store, the task is dropped immediately.
    ///
    /// # Blocking
    /// All tasks share the thread that called [`run`](crate::run), so they need not be `Send`. Move
    /// blocking calls, such as rusqlite queries, to
    /// `tokio::task::spawn_blocking`.
    ///
    /// On a multi-threaded runtime, the listeners keep serving while a task blocks, but the other
    /// tasks stall. A blocked task also cannot be dropped, so `limit` does not apply to it. At
    /// shutdown the listeners close, but the process keeps its lease until the blocking call
    /// returns or the process is killed.
    #[must_use]
    pub fn with_task<F: Future<Output = ()> + 'static>(
        mut self,
        limit: Duration,
        task: impl FnOnce(Stop) -> F,
    ) -> Self {
        let stop = Stop(self.stop.clone());
        let task = task(stop.clone());
        let limited = async move {
            tokio::select! {
                biased;
                () = task => {}
                () = stop.requested().then(|()| sleep(limit)) => if !limit.is_zero() {
                    warn!(?limit, "task did not finish within its shutdown time limit; cancelling it");
                }
            }
        };
        self.tasks.push(limited.boxed_local());
        self
    }
}

impl From<Broker> for Opened {
    fn from(broker: Broker) -> Self {
        Self {
            server: broker.server(),
            broker,
            probes: Probes::default(),
            tasks: Vec::new(),
            stop: CancellationToken::new(),
        }
    }
}

impl fmt::Debug for Opened {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Opened").field("broker", &self.broker).finish_non_exhaustive()
    }
}

impl Stop {
    /// Resolves when the process is shutting down and its listeners have closed.
    pub async fn requested(&self) {
        self.0.cancelled().await;
    }
}
