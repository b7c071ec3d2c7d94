//! A process from its settings to its end: it stands by, opens the store, and serves.

use std::future::pending;
use std::sync::Arc;
use std::{fmt, io};

use futures_util::FutureExt;
use futures_util::future::{LocalBoxFuture, join_all};
use kafka_broker::kafka_wire::server::Server;
use kafka_broker::{Broker, Config, ErrorKind};
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use tracing::{error, info, warn};

use crate::Failure;
use crate::args::Args;
use crate::election::{Election, PAUSE};
use crate::first_user::FirstUser;
use crate::listener::{self, Listener};
use crate::security::Security;
use crate::state::{Report, Role, Served, State};
use crate::traffic::Traffic;

/// A broker that is ready to serve, with a task to run beside it.
pub struct Opened {
    broker: Broker,
    task: LocalBoxFuture<'static, ()>,
}

pub(crate) struct Process {
    pub(crate) state: State,
    config: Config,
    listeners: Vec<Listener>,
    first_user: Option<FirstUser>,
    has_metrics: bool,
    stop: CancellationToken,
}

impl Opened {
    /// `task` runs while `broker` serves, and is dropped when that ends. If `task` returns, the broker
    /// goes on. If it panics, the process ends.
    pub fn new(broker: Broker, task: impl Future<Output = ()> + 'static) -> Self {
        Self { broker, task: task.boxed_local() }
    }
}

impl From<Broker> for Opened {
    fn from(broker: Broker) -> Self {
        Self::new(broker, async {})
    }
}

impl fmt::Debug for Opened {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Opened").field("broker", &self.broker).finish_non_exhaustive()
    }
}

impl Process {
    /// Checks all that does not need the store, so that a standby does not fail at its takeover.
    pub(crate) async fn new(args: &Args, stop: CancellationToken) -> Result<Self, Failure> {
        let mut settings = args.settings()?;
        let wanted =
            settings.strict_listeners(args.listen.as_deref(), args.advertise.as_deref())?;
        let first_user = FirstUser::new(args, &wanted)?;

        let mut security = Security::new(&settings);
        let mut listeners = Vec::new();
        for listener in wanted {
            let guard = security.of_listener(&listener)?;
            listeners.push(Listener::bind(listener, guard).await?);
        }

        let first = listeners.first().ok_or("there is no listener for clients")?;
        let mut config = Config::new(first.advertised.to_string())
            .with_lease(args.lease())
            .with_skip_damaged(args.skip_damaged)
            .with_restored(args.restored);
        for listener in listeners.iter().filter(|it| !it.name.is_empty()) {
            config = config.with_listener(&listener.name, listener.advertised.to_string());
        }
        if let Some(id) = args.cluster_id() {
            config = config.with_cluster_id(id);
        }
        // `open` knows the store, and may describe it better.
        config = config.with_described("log.dirs", "/store");
        config = security.configure(listener::describe(&listeners, config))?;
        config.check()?;

        let state = State::new(args.lease());
        Ok(Self { state, config, listeners, first_user, has_metrics: args.http.is_some(), stop })
    }

    /// Owns the store whenever the other process does not.
    pub(crate) async fn take_turns(
        &mut self,
        mut election: Election<impl AsyncFn() -> io::Result<Report>>,
        open: &impl AsyncFn(Config) -> Result<Opened, Failure>,
    ) -> Result<(), Failure> {
        let result = loop {
            info!("stands by");
            match self.stop.run_until_cancelled(election.until_turn(&self.state)).await {
                Some(turn) => turn?,
                None => break Ok(()),
            }

            // Once either process has served, an empty store is the wrong store.
            if election.has_other_served || self.state.report().has_served() {
                self.config = self.config.clone().with_create_cluster(false);
            }
            let state = self.state.clone();
            let owned = tokio::select! {
                biased;
                owned = self.own(open) => owned,
                never = election.watch(&state) => match never {},
            };

            let Err(error) = owned else { break Ok(()) };
            self.state.set(Role::Standby, None);
            self.listeners.iter_mut().try_for_each(Listener::hold)?;
            match error.downcast_ref().map(kafka_broker::Error::kind) {
                Some(ErrorKind::Fenced) => {
                    warn!("{error}");
                    election.note_fence();
                }
                Some(ErrorKind::Store | ErrorKind::NoCluster) | None => {
                    error!("cannot start, and will try again: {error}");
                    self.stop.run_until_cancelled(election.give_way()).await;
                }
                Some(_) => break Err(error),
            }
        };

        // An answer spares the other process the wait that follows silence.
        self.state.set(Role::Stopped, None);
        sleep(3 * PAUSE).await;
        result
    }

    /// Opens the store, and serves until a signal or an error.
    pub(crate) async fn own(
        &mut self,
        open: &impl AsyncFn(Config) -> Result<Opened, Failure>,
    ) -> Result<(), Failure> {
        self.state.set(Role::Starting, None);
        // The ports come first: a broker that cannot listen must not take over from one that can.
        let sockets = self.listeners.iter_mut().map(Listener::listen);
        let sockets = sockets.collect::<Result<Vec<_>, _>>()?;

        let opened = self.stop.run_until_cancelled(self.start(open)).await;
        let Some(Opened { broker, task }) = opened.transpose()? else { return Ok(()) };
        // A later takeover follows no restore.
        self.config = self.config.clone().with_restored(false);

        let serving = async {
            if let Some(user) = &self.first_user {
                user.create(&broker).await?;
            }
            let traffic = self.has_metrics.then(Traffic::default);
            let server = traffic.iter().cloned().fold(broker.server(), Server::with_outer_hook);
            let listeners = self.listeners.iter().zip(sockets);
            let listening =
                listeners.map(|(it, socket)| it.serve(socket, &broker, &server, &self.stop));

            let expiries = self.listeners.iter().filter_map(Listener::expiry).collect();
            let served = Arc::new(Served { broker: broker.clone(), traffic, expiries });
            self.state.set(Role::Serving, Some(&served));
            let beside = async {
                let following = join_all(served.traffic.iter().map(|it| it.follow_topics(&broker)));
                let tasks = async { tokio::join!(task, following, pending::<()>()) };
                self.stop.run_until_cancelled(tasks).await;
                self.state.set(Role::Stopping, Some(&served));
            };
            tokio::join!(join_all(listening), beside);
            Ok(())
        };
        broker.run(serving).await?
    }

    /// Calls `open`, and gives it up if it shows no progress. Its first sign of progress is the end of the
    /// broker's first call of the store, so the deadline covers the program's own connection too.
    async fn start(
        &self,
        open: &impl AsyncFn(Config) -> Result<Opened, Failure>,
    ) -> Result<Opened, Failure> {
        // The broker keeps the callback. After this start, a call of the store takes no lock for it.
        let state = Arc::new(self.state.clone());
        let starting = Arc::downgrade(&state);
        let config = self.config.clone().with_progress(move || {
            if let Some(state) = starting.upgrade() {
                state.note_progress();
            }
        });
        tokio::select! {
            biased;
            opened = open(config) => opened,
            () = self.state.until_stalled() => {
                Err(format!("the store has not answered for {:?}", self.state.start_patience).into())
            }
        }
    }
}
