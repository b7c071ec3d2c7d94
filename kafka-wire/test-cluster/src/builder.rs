//! Configures and starts a cluster.

use std::sync::Arc;
use std::time::Duration;
use std::{fmt, io};

use kafka_broker::__testing::{
    Cleaning, Controls, RACK_SELECTOR, add_listener, add_node, add_user, first_node_id,
    set_cleaning, set_late_topics,
};
use kafka_broker::{Broker, Config};
use kafka_wire::sasl::{PasswordMechanism, Passwords};
use kafka_wire::server::{ServedBy, Server};
use kafka_wire::{ApiKey, ApiVersion, VersionRange};

use crate::cluster::Cluster;
use crate::cluster_state::{ClusterState, Topic};
#[cfg(feature = "control")]
use crate::control::Control;
use crate::hook::Interceptor;
use crate::limits::Limits;
use crate::listeners::{Bound, Listener, Socket, bind_all, invalid};
use crate::panic_guard::PanicGuard;
use crate::sockets::{Node, Port, Runtime};
use crate::sync::call;
use crate::tls::Tls;
use crate::transcript::{Sink, Transcript};

/// The default cluster id: 16 bytes in base64, like Kafka's ids.
const CLUSTER_ID: &str = "a2Fma2Etd2lyZS1icm9rZQ";

const MOST_NODES: usize = 100;

type Pairs = Vec<(String, String)>;

/// Builder for a [`Cluster`]. Invalid settings are reported by [`start`](Self::start).
#[must_use]
pub struct Builder {
    nodes: usize,
    pub(crate) first_id: i32,
    racks: Vec<String>,
    listen: String,
    advertise: Option<(String, u16)>,
    /// If not empty, these replace the listener defined by `listen` and `advertise`.
    pub(crate) listeners: Vec<Listener>,
    configs: Pairs,
    topics: Vec<Topic>,
    has_late_topics: bool,
    users: Vec<(String, String, PasswordMechanism)>,
    mechanisms: Vec<PasswordMechanism>,
    session: Option<Duration>,
    max_versions: Vec<(ApiKey, ApiVersion)>,
    apis: Vec<Box<dyn FnOnce(Server) -> Server + Send>>,
    limits: Limits,
    pub(crate) cleaning: Cleaning,
    tls: Option<fn(Vec<String>) -> io::Result<Tls>>,
    cluster_id: String,
    log: Option<Sink>,
    #[cfg(feature = "control")]
    control: Option<Control>,
}

impl Cluster {
    /// Starts a single node with no topics. Topics are auto-created when a client first requests
    /// them.
    ///
    /// # Errors
    /// Fails if the node cannot listen on loopback.
    pub fn start() -> io::Result<Self> {
        Self::builder().start()
    }

    /// Returns a builder for a custom cluster.
    pub fn builder() -> Builder {
        Builder::new()
    }
}

impl Builder {
    fn new() -> Self {
        Self {
            nodes: 1,
            first_id: 1,
            racks: Vec::new(),
            listen: "127.0.0.1:0".into(),
            advertise: None,
            listeners: Vec::new(),
            configs: Vec::new(),
            topics: Vec::new(),
            has_late_topics: false,
            users: Vec::new(),
            mechanisms: Vec::new(),
            session: None,
            max_versions: Vec::new(),
            apis: Vec::new(),
            limits: Limits::default(),
            cleaning: Cleaning::OnCall,
            tls: None,
            cluster_id: CLUSTER_ID.into(),
            log: None,
            #[cfg(feature = "control")]
            control: None,
        }
    }

    /// Sets the number of nodes, from 1 to 100. Node ids start at 1. Topics get up to three
    /// replicas, unless `default.replication.factor` or the client overrides that.
    pub fn nodes(self, nodes: usize) -> Self {
        Self { nodes, ..self }
    }

    /// Assigns these racks to the nodes round-robin, as their `broker.rack`. A consumer with
    /// `client.rack` then reads from a replica in its rack (KIP-392).
    pub fn racks(self, racks: &[&str]) -> Self {
        Self { racks: racks.iter().map(|rack| (*rack).into()).collect(), ..self }
    }

    /// Adds a topic.
    pub fn topic(self, name: &str, partitions: usize) -> Self {
        self.topic_with(name, partitions, &[])
    }

    /// Adds a topic with configs, such as `("message.timestamp.type", "LogAppendTime")`.
    pub fn topic_with(mut self, name: &str, partitions: usize, configs: &[(&str, &str)]) -> Self {
        let configs = configs.iter().map(|(key, value)| ((*key).into(), (*value).into()));
        self.topics.push((name.into(), partitions, configs.collect()));
        self
    }

    /// Makes an auto-created topic appear only in the next Metadata response. The request that
    /// creates the topic gets `UNKNOWN_TOPIC_OR_PARTITION`, as in Kafka.
    pub fn late_topics(self) -> Self {
        Self { has_late_topics: true, ..self }
    }

    /// Sets a config on all nodes, by its name in Kafka's `server.properties`. Setting
    /// `authorizer.class.name` to any non-empty value enables ACL enforcement.
    pub fn config(mut self, key: &str, value: impl fmt::Display) -> Self {
        self.configs.push((key.into(), value.to_string()));
        self
    }

    /// Adds a user who can authenticate with PLAIN, SCRAM-SHA-256 and SCRAM-SHA-512. Once there is
    /// a user, all clients must authenticate.
    pub fn user(self, name: &str, password: &str) -> Self {
        self.user_with(name, password, &PasswordMechanism::ALL)
    }

    /// Adds a user who can authenticate with the given mechanisms. The cluster enables every
    /// mechanism that any user has.
    pub fn user_with(
        mut self,
        name: &str,
        password: &str,
        mechanisms: &[PasswordMechanism],
    ) -> Self {
        for mechanism in mechanisms {
            self.users.push((name.into(), password.into(), *mechanism));
            if !self.mechanisms.contains(mechanism) {
                self.mechanisms.push(*mechanism);
            }
        }
        self
    }

    /// Serves only TLS, with a new self-signed [certificate](Cluster::certificate) for `localhost` and
    /// the advertised host.
    #[cfg(feature = "tls")]
    pub fn tls(self) -> Self {
        Self { tls: Some(Tls::new), ..self }
    }

    /// Expires SASL sessions after this much real time, unless the client re-authenticates
    /// (KIP-368).
    pub fn session_lifetime(self, lifetime: Duration) -> Self {
        Self { session: Some(lifetime), ..self }
    }

    /// Limits an API to `version` and below, to emulate an older Kafka. -1 disables the API.
    pub fn max_version(mut self, api: ApiKey, version: ApiVersion) -> Self {
        self.max_versions.push((api, version));
        self
    }

    /// Serves the APIs of your request enum `A` on all nodes, overriding built-in APIs with the
    /// same key. Injected faults also apply to your APIs. The handler can get its node id from
    /// `Context::listener`.
    pub fn apis<A: ServedBy<H> + 'static, H: Send + Sync + 'static>(
        mut self,
        handler: Arc<H>,
    ) -> Self {
        self.apis.push(Box::new(|server| server.with_apis::<A, H>(handler)));
        self
    }

    /// Runs time-based retention and compaction automatically on the cluster's clock, as in Kafka.
    /// By default, they run only in [`Cluster::clean_logs`] and [`Cluster::compact`].
    pub fn log_cleaning(self) -> Self {
        Self { cleaning: Cleaning::Always, ..self }
    }

    /// Sets the resource limits.
    pub fn limits(self, limits: Limits) -> Self {
        Self { limits, ..self }
    }

    /// Makes node 1 listen on `HOST:PORT`, and the other nodes on consecutive ports. With port 0,
    /// each node picks a free port.
    pub fn listen(self, address: &str) -> Self {
        Self { listen: address.into(), ..self }
    }

    /// Sets the advertised address of node 1. The other nodes advertise consecutive ports.
    pub fn advertise(self, host: &str, port: u16) -> Self {
        Self { advertise: Some((host.into(), port)), ..self }
    }

    /// Sets the cluster id reported to clients. Kafka's ids are 16 bytes in base64.
    pub fn cluster_id(self, id: &str) -> Self {
        Self { cluster_id: id.into(), ..self }
    }

    /// Passes each line of the [transcript](Cluster::transcript) to `log`, which must not block or
    /// call the cluster. A request is logged when its response is ready. A request that triggers a
    /// fault is also logged when the fault fires.
    pub fn log(self, log: impl Fn(&str) + Send + Sync + 'static) -> Self {
        Self { log: Some(Box::new(log)), ..self }
    }

    /// Enables the HTTP control server at [`Cluster::control_url`]. It has a JSON API for faults,
    /// nodes and the clock, and a dashboard of topics, groups and requests.
    #[cfg(feature = "control")]
    pub fn control(self, control: Control) -> Self {
        Self { control: Some(control), ..self }
    }

    /// Starts the cluster. It accepts connections when this returns.
    ///
    /// # Errors
    /// Fails if a setting or topic is invalid, or if a node cannot listen.
    pub fn start(mut self) -> io::Result<Cluster> {
        if !(1..=MOST_NODES).contains(&self.nodes) {
            return Err(invalid(format!("expected 1 to {MOST_NODES} nodes, found {}", self.nodes)));
        }
        if !(1..=255).contains(&self.cluster_id.len()) {
            return Err(invalid("the cluster id must be 1 to 255 bytes long"));
        }

        let listeners = bind_all(self.listeners(), self.nodes)?;
        let runtime = Runtime::start()?;
        let transcript = Transcript::new(self.log.take());
        let panic_guard = PanicGuard::new(&runtime.handle, &transcript);
        let config = self.broker_config(&listeners);
        let opened = Controls::open(config, &self.cluster_id, self.limits.max_log_bytes);
        let controls = call(&runtime.handle, opened).map_err(invalid)?;

        let gate = controls.gate();
        let open = self.apis.drain(..).fold(controls.broker.server(), |server, add| add(server));
        let with_sasl = self.with_sasl(open.clone(), &controls.broker);
        let [open, with_sasl] =
            [open, with_sasl].map(|server| server.with_versions(|api| self.versions(api.api_key)));

        let cluster_state = ClusterState {
            controls,
            transcript: transcript.clone(),
            nodes: self.first_id..=(self.first_id..).take(self.nodes).last().unwrap_or_default(),
            apis: with_sasl.apis().copied().collect(),
            topics: self.topics,
        };
        call(&runtime.handle, cluster_state.create_topics()).map_err(invalid)?;
        let interceptor = Interceptor::new(cluster_state, &self.limits);

        let hosts: Vec<String> = listeners.iter().map(|bound| bound.host().into()).collect();
        let tls = self.tls.map(|make| make(hosts.clone())).transpose()?;
        let bootstrap_servers = listeners.first().map_or_default(Bound::bootstrap_servers);
        let mut ports = Vec::new();
        for (number, Bound { listener, sockets }) in listeners.into_iter().enumerate() {
            let server = if listener.has_sasl { &with_sasl } else { &open };
            let server = server.clone().with_hook(interceptor.clone());
            for (id, Socket { socket, .. }) in (self.first_id..).zip(sockets) {
                let name =
                    if number == 0 { id.to_string() } else { format!("{id}/{}", listener.name()) };
                let server = server.clone().with_listener_name(name);
                let node = Node {
                    id,
                    server: server.with_identity(self.cluster_id.as_str(), id),
                    gate: gate.clone(),
                    tls: tls.clone().filter(|_| listener.has_tls),
                    transcript: transcript.clone(),
                };
                let mut port = Port::new(node, socket)?;
                port.open(&runtime.handle).map_err(|error| listener.cannot_listen(&error))?;
                ports.push(port);
            }
        }

        let cluster = Cluster::new(bootstrap_servers, interceptor, ports, runtime, panic_guard);
        #[cfg(feature = "control")]
        if let Some(control) = self.control {
            return cluster.with_control(|second| control.start(second, &hosts));
        }
        Ok(cluster)
    }

    fn listeners(&self) -> Vec<Listener> {
        if !self.listeners.is_empty() {
            return self.listeners.clone();
        }
        vec![Listener {
            name: String::new(),
            listen: self.listen.clone(),
            advertise: self.advertise.clone(),
            has_sasl: !self.mechanisms.is_empty(),
            has_tls: self.tls.is_some(),
        }]
    }

    fn broker_config(&self, listeners: &[Bound]) -> Config {
        let mut config = Config::new("").with_limits(self.limits.of_broker());
        if !self.racks.is_empty() {
            config = config.set("replica.selector.class", RACK_SELECTOR);
        }
        for (key, value) in self.defaults().iter().chain(&self.configs) {
            config = config.set(key, value);
        }
        set_cleaning(&mut config, self.cleaning);
        set_late_topics(&mut config, self.has_late_topics);
        for (name, password, mechanism) in &self.users {
            add_user(&mut config, name, password, *mechanism);
        }

        let mut racks = self.racks.iter().cycle();
        first_node_id(&mut config, self.first_id);
        for node in 0..self.nodes {
            let sockets = listeners
                .iter()
                .filter_map(|bound| Some((bound.listener.name(), bound.sockets.get(node)?)));
            let list = |address: fn(&Socket) -> String| {
                let entries =
                    sockets.clone().map(|(name, socket)| format!("{name}://{}", address(socket)));
                Vec::from_iter(entries).join(",")
            };
            let mut node_settings = vec![
                ("listeners".into(), list(|socket| socket.address.to_string())),
                ("advertised.listeners".into(), list(Socket::advertised)),
            ];
            node_settings.extend(racks.next().map(|rack| ("broker.rack".into(), rack.clone())));

            let mut endpoints = sockets.clone().map(|(name, socket)| (name, &socket.advertised));
            if let Some((_, (host, port))) = endpoints.next() {
                add_node(&mut config, host, *port, node_settings);
            }
            endpoints.for_each(|(name, (host, port))| add_listener(&mut config, name, host, *port));
        }
        config
    }

    /// Returns the configs for which the test cluster's defaults differ from Kafka's.
    fn defaults(&self) -> Pairs {
        let mut defaults = vec![("group.initial.rebalance.delay.ms", 0)];
        defaults
            .extend((self.nodes > 1).then_some(("default.replication.factor", self.nodes.min(3))));
        // Version 2 of the transaction protocol requires these API versions.
        let needed = [(ApiKey::PRODUCE, 12), (ApiKey::END_TXN, 5), (ApiKey::TXN_OFFSET_COMMIT, 5)];
        let is_old = needed.iter().any(|(api, version)| !self.versions(*api).contains(*version));
        defaults.extend(is_old.then_some(("transaction.version", 1)));
        defaults.into_iter().map(|(key, value)| (key.into(), value.to_string())).collect()
    }

    fn versions(&self, api: ApiKey) -> VersionRange {
        let caps = self.max_versions.iter().filter(|(capped, _)| *capped == api);
        match caps.map(|(_, version)| *version).min() {
            Some(..0) => VersionRange::NONE,
            cap => VersionRange::new(0, cap.unwrap_or(ApiVersion::MAX)),
        }
    }

    /// Enables SASL on `server` if any users are configured.
    fn with_sasl(&self, server: Server, broker: &Broker) -> Server {
        if self.mechanisms.is_empty() {
            return server;
        }
        let passwords = Passwords::new(broker.clone()).with_mechanisms(self.mechanisms.clone());
        server.with_sasl(match self.session {
            Some(lifetime) => passwords.with_session_lifetime(lifetime),
            None => passwords,
        })
    }
}

/// Omits passwords and config values, which may also contain secrets.
impl fmt::Debug for Builder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut fields = f.debug_struct("Builder");
        fields
            .field("nodes", &self.nodes)
            .field("topics", &self.topics)
            .field("configs", &Vec::from_iter(self.configs.iter().map(|(name, _)| name)));
        fields.finish_non_exhaustive()
    }
}
