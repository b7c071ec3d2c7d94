//! What a program adds to a broker each time that it opens the store.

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

/// A broker that is ready to serve, with what the program adds to it. Each `with_…` method adds to
/// the earlier calls.
pub struct Opened {
    pub(crate) broker: Broker,
    pub(crate) server: Server,
    pub(crate) probes: Probes,
    /// Each one ends within its limit after `stop` is cancelled.
    pub(crate) tasks: Vec<LocalBoxFuture<'static, ()>>,
    pub(crate) stop: CancellationToken,
}

/// Tells a [task](Opened::with_task) when to finish.
#[derive(Debug, Clone)]
pub struct Stop(CancellationToken);

impl Opened {
    /// `task` runs while `broker` serves, and is dropped when that ends. If `task` returns, the broker
    /// goes on. If it panics, the process ends.
    pub fn new(broker: Broker, task: impl Future<Output = ()> + 'static) -> Self {
        Self::from(broker).with_task(Duration::ZERO, |_| task)
    }

    /// Changes the [`Broker::server`] of which each listener serves a clone, for example with
    /// `with_apis` or `with_hook`. [`Context::listener`](kafka_broker::kafka_wire::server::Context::listener)
    /// tells the listeners apart.
    ///
    /// The listeners add TLS and SASL afterwards, as their settings say. For a mechanism of your own, use
    /// [`Program::with_sasl_mechanism`](crate::Program::with_sasl_mechanism).
    #[must_use]
    pub fn with_server(self, change: impl FnOnce(Server) -> Server) -> Self {
        Self { server: change(self.server), ..self }
    }

    /// Adds the lines that `render` returns to each answer of `/metrics`. They must have Prometheus's
    /// text format, as its client libraries write it.
    #[must_use]
    pub fn with_metrics(mut self, render: impl Fn() -> String + Send + Sync + 'static) -> Self {
        self.probes.metrics.push(Box::new(render));
        self
    }

    /// Lets `/ready` answer 503 with the error of `check`, while that fails. The broker goes on serving,
    /// and a standby does not take over. `check` must not block.
    #[must_use]
    pub fn with_readiness(
        mut self,
        check: impl Fn() -> Result<(), String> + Send + Sync + 'static,
    ) -> Self {
        self.probes.conditions.push(Box::new(check));
        self
    }

    /// Runs a task as [`new`](Self::new) does, but lets it finish. After a signal, the broker first answers
    /// its last requests. Then the task's [`Stop`] resolves, and the task has `limit` to return. It can use
    /// the broker until then, and a standby waits.
    ///
    /// If another broker takes the store, the task is dropped at once.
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
                    warn!(?limit, "drops a task that has not finished in time");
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
    /// Resolves when the process stops, and its listeners have closed.
    pub async fn requested(&self) {
        self.0.cancelled().await;
    }
}
