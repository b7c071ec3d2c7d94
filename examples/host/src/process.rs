//! The process lifecycle: standby, opening the store, serving and shutdown.

use std::io;
use std::sync::Arc;

use examples_support::secrets::check_no_pem;
use examples_support::settings::Errors;
use futures_util::future::join_all;
use kafka_broker::internal::with_counters;
use kafka_broker::kafka_wire::server::Server;
use kafka_broker::{Config, ErrorKind};
use tokio::net::TcpListener;
use tokio::task::JoinSet;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use tracing::{error, info, warn};

use crate::Failure;
use crate::args::Args;
use crate::declared::{Declared, Settings};
use crate::election::{Election, POLL_INTERVAL};
use crate::first_user::FirstUser;
use crate::listener::{self, Listener};
use crate::opened::Opened;
use crate::security::SecuritySettings;
use crate::state::{Report, Role, Served, State, as_reported};
use crate::tls::check_reload_thread;
use crate::traffic::Traffic;

pub(crate) struct Process {
    pub(crate) state: State,
    pub(crate) settings: Settings,
    config: Config,
    pub(crate) listeners: Vec<Listener>,
    first_user: Option<FirstUser>,
    /// Request latency and per-topic byte counters; `None` without `--http`.
    traffic: Option<Traffic>,
    /// Whether `--restored` was given and no startup has succeeded yet.
    is_restored: bool,
    /// Whether the store went back under the last broker, and no process has reopened it since.
    has_gone_back: bool,
    /// The cluster that this process has served, or else the last one that it saw its peer serve.
    cluster_id: Option<String>,
    stop: CancellationToken,
}

impl Process {
    /// Reads and validates the configuration, and reports all errors together. This does not need
    /// the store, so a standby finds configuration errors at startup rather than during a failover.
    pub(crate) async fn new(
        args: &Args,
        declared: &Declared,
        stop: CancellationToken,
    ) -> Result<Self, Failure> {
        let mut errors = Errors::default();
        let mut sources = args.read_settings(&mut errors)?;

        // If any listener is invalid, continue with none to avoid misleading follow-up errors.
        let listen = args.listen.as_deref();
        let advertise = args.advertise.as_deref();
        let specs =
            errors.scope("", |errors| sources.validate_listeners(listen, advertise, errors));
        let specs = specs.unwrap_or_default();
        let unknown =
            |name: &str| Config::explain_unknown(name).filter(|_| !declared.has_setting(name));
        sources.remove_unknown(unknown, &specs, &mut errors);

        let (settings, mechanisms) = declared.resolve(&sources, &mut errors);
        let first_user = errors.check(FirstUser::new(args, &specs)).flatten();
        let mut security = SecuritySettings::new(&sources, &settings.0);
        let mut listeners = Vec::new();
        for spec in specs {
            if let Some(secured) = security.for_listener(&spec, &mechanisms, &mut errors) {
                listeners.extend(errors.check(Listener::bind(spec, secured).await));
            }
        }

        // There is a listener unless an error was recorded. The placeholder lets validation continue.
        let address = listeners.first().map(|listener| listener.advertised.to_string());
        let mut config = Config::new(address.as_deref().unwrap_or("localhost:0"))
            .with_lease(args.lease())
            .with_skip_damaged(args.skip_damaged);
        for listener in listeners.iter().filter(|listener| !listener.name.is_empty()) {
            config = config.with_listener(&listener.name, listener.advertised.to_string());
        }
        if let Some(id) = args.cluster_id() {
            config = config.with_cluster_id(id);
        }
        // A placeholder, which `open` can replace with the real location of the store.
        config = config.with_described("log.dirs", "/store");
        config = security.configure(listener::describe(&listeners, config), &mut errors);
        errors.report()?;

        let state = State::new(args.lease());
        let config = with_counters(config, &state.counters);
        Ok(Self {
            state,
            settings,
            config,
            listeners,
            first_user,
            traffic: args.http.is_some().then(Traffic::default),
            is_restored: args.restored,
            has_gone_back: false,
            cluster_id: None,
            stop,
        })
    }

    /// Runs without a standby, and reopens the store if it goes back.
    pub(crate) async fn run_alone(
        &mut self,
        open: &impl AsyncFn(Config) -> Result<Opened, Failure>,
    ) -> Result<(), Failure> {
        loop {
            match self.own(open).await {
                Err(error) if kind_of(&error) == Some(ErrorKind::WentBack) => self.note_restore(),
                result => return result,
            }
        }
    }

    /// Runs the active/standby loop: waits on standby, takes over the store, and returns to standby
    /// if fenced.
    pub(crate) async fn take_turns(
        &mut self,
        mut election: Election<impl AsyncFn() -> io::Result<Report>>,
        open: &impl AsyncFn(Config) -> Result<Opened, Failure>,
    ) -> Result<(), Failure> {
        let result = loop {
            info!("entering standby");
            election.is_urgent = self.has_gone_back;
            match self.stop.run_until_cancelled(election.until_turn(&self.state)).await {
                Some(turn) => turn?,
                None => break Ok(()),
            }
            self.has_gone_back = election.is_urgent;

            // Follow the peer, because an operator may have corrected the peer's store.
            if let Some(id) = &election.others_cluster
                && !self.state.report().has_served()
            {
                self.expect_cluster(id);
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
            match kind_of(&error) {
                Some(ErrorKind::Fenced) => {
                    warn!("{error}");
                    election.note_fence();
                }
                Some(ErrorKind::WentBack) => self.note_restore(),
                // The store is empty despite `--restored`. Do not retry, because a retry could open
                // the store while the operator is restoring it again.
                Some(ErrorKind::NoCluster) if self.is_restored => break Err(error),
                Some(ErrorKind::Store | ErrorKind::NoCluster) | None => {
                    error!("startup failed and will be retried: {error}");
                    self.stop.run_until_cancelled(election.yield_to_peer()).await;
                }
                Some(ErrorKind::WrongCluster) => {
                    error!(expected = self.cluster_id, "staying on standby: {error}");
                    self.stop.run_until_cancelled(election.avoid_wrong_store()).await;
                }
                Some(_) => break Err(error),
            }
        };

        // Let the peer see the `Stopped` role, so that it takes over without waiting for its timeout.
        self.state.set(Role::Stopped, None);
        sleep(3 * POLL_INTERVAL).await;
        result
    }

    /// Once a cluster is known, an empty store or a different cluster means a misconfiguration.
    fn expect_cluster(&mut self, id: &str) {
        let expected = self.cluster_id.insert(as_reported(id)).clone();
        let config = self.config.clone().with_create_cluster(false);
        self.config = config.with_cluster_check(move |id| as_reported(id) == expected);
    }

    fn note_restore(&mut self) {
        warn!("the store may have lost writes; reopening it as restored");
        self.has_gone_back = true;
    }

    /// Opens the store, and serves clients until a shutdown signal or an error.
    pub(crate) async fn own(
        &mut self,
        open: &impl AsyncFn(Config) -> Result<Opened, Failure>,
    ) -> Result<(), Failure> {
        self.state.set(Role::Starting, None);
        // Listen first: a broker that cannot listen must not take over from one that can.
        let sockets = self.listeners.iter_mut().map(Listener::listen);
        let sockets = sockets.collect::<Result<Vec<_>, _>>()?;

        let opened = self.stop.run_until_cancelled(self.start(open)).await;
        let Some(opened) = opened.transpose()? else { return Ok(()) };
        // `--restored` applies only to the first startup, not to later failovers.
        self.is_restored = false;
        self.has_gone_back = false;

        let broker = opened.broker.clone();
        self.expect_cluster(&broker.cluster_id());
        let mut spawned = JoinSet::new();
        let result = broker.run(self.serve(opened, sockets, &mut spawned)).await;
        // Wait until the sockets are closed, so that a fenced process can bind its ports again.
        spawned.shutdown().await;
        result?
    }

    /// Serves until a shutdown signal, then drains the listeners and stops the tasks, in that order.
    async fn serve(
        &self,
        opened: Opened,
        sockets: Vec<TcpListener>,
        spawned: &mut JoinSet<()>,
    ) -> Result<(), Failure> {
        let Opened { broker, server, probes, tasks, stop: stop_tasks } = opened;
        // Check only now, because the store may have taken the last available thread.
        if self.listeners.iter().any(Listener::uses_tls) {
            self.stop.run_until_cancelled(check_reload_thread()).await.transpose()?;
        }
        if let Some(user) = &self.first_user {
            user.create(&broker).await?;
        }

        // `Traffic` is the outermost hook, so its latencies include the application's hooks.
        let traffic = self.traffic.clone();
        let server = traffic.iter().cloned().fold(server, Server::with_outer_hook);
        let expiries = self.listeners.iter().filter_map(Listener::expiry).collect();
        let served = Arc::new(Served { broker: broker.clone(), traffic, expiries, probes });
        self.state.set(Role::Serving, Some(&served));

        let listeners = self.listeners.iter().zip(sockets);
        let listening = join_all(
            listeners
                .map(|(listener, socket)| listener.serve(socket, &broker, &server, &self.stop)),
        );
        let state = self.state.clone();
        let stop = self.stop.clone();
        let serving = async move {
            let following =
                join_all(served.traffic.as_ref().map(|traffic| traffic.follow_topics(&broker)));
            let stopping = async {
                stop.cancelled().await;
                state.set(Role::Stopping, Some(&served));
            };
            tokio::join!(stop.run_until_cancelled(following), stopping, listening);
        };

        // The application's tasks are not `Send` and may block this thread, so spawn everything else.
        let abort = CancellationToken::new();
        let _abort_on_drop = abort.clone().drop_guard();
        spawned.spawn(async move { abort.run_until_cancelled(serving).await.unwrap_or_default() });
        let finished = async {
            if let Some(Err(error)) = spawned.join_next().await
                && let Ok(panic) = error.try_into_panic()
            {
                std::panic::resume_unwind(panic);
            }
            stop_tasks.cancel();
        };
        tokio::join!(finished, join_all(tasks));
        Ok(())
    }

    /// Calls the application's `open` callback, and aborts it if it makes no progress within the
    /// startup timeout. Only completed store calls count as progress, so the timeout also covers
    /// the application's initial connection to the store.
    async fn start(
        &self,
        open: &impl AsyncFn(Config) -> Result<Opened, Failure>,
    ) -> Result<Opened, Failure> {
        // The callback outlives startup. A weak reference makes it a no-op afterwards, so later
        // store calls take no lock.
        let state = Arc::new(self.state.clone());
        let starting = Arc::downgrade(&state);
        let is_restored = self.is_restored || self.has_gone_back;
        let config = self.config.clone().with_restored(is_restored).with_progress(move || {
            if let Some(state) = starting.upgrade() {
                state.note_progress();
            }
        });
        tokio::select! {
            biased;
            // The store's error may quote a path, and an operator may have put a private key there.
            opened = open(config) => opened.map_err(|error| {
                match check_no_pem(&error.to_string()) {
                    Ok(()) => error,
                    Err(hint) => format!("cannot open the store: {hint}").into(),
                }
            }),
            () = self.state.until_stalled() => {
                Err(format!("the store has not responded for {:?}", self.state.startup_timeout).into())
            }
        }
    }
}

fn kind_of(error: &Failure) -> Option<ErrorKind> {
    error.downcast_ref().map(kafka_broker::Error::kind)
}
