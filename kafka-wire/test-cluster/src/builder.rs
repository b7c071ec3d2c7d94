//! Configures and starts a cluster.

use std::hash::{BuildHasher, RandomState};
use std::net::{SocketAddr, ToSocketAddrs};
use std::sync::Arc;
use std::time::Duration;
use std::{fmt, io};

use kafka_coordinator::groups::{GroupConfig, Groups};
use kafka_coordinator::transactions::{TransactionConfig, Transactions};
use kafka_wire::messages::api_versions::{FinalizedFeatureKey, SupportedFeatureKey};
use kafka_wire::sasl::{PasswordMechanism, Passwords, ScramCredential};
use kafka_wire::server::{Refused, ServedBy, Server};
use kafka_wire::{ApiKey, ApiVersion, VersionRange};
use tokio::net::TcpSocket;

use crate::acls::Acls;
use crate::api::Api;
use crate::broker::{Broker, CLUSTER_ID, State};
use crate::cluster::Cluster;
use crate::configs::Configs;
use crate::hook::Interceptor;
use crate::limits::Limits;
use crate::nodes::{Node, Nodes};
use crate::sockets::{Port, Runtime, bind};
use crate::tls::Tls;
use crate::users::Users;

const MOST_NODES: usize = 100;

type Pairs = Vec<(String, String)>;

/// The settings of a [`Cluster`]. Mistakes in them are reported by [`start`](Self::start).
#[must_use]
pub struct Builder {
    nodes: usize,
    listen: String,
    advertise: Option<(String, u16)>,
    configs: Pairs,
    topics: Vec<(String, usize, Pairs)>,
    users: Users,
    mechanisms: Vec<PasswordMechanism>,
    session: Option<Duration>,
    max_versions: Vec<(ApiKey, ApiVersion)>,
    apis: Vec<Box<dyn FnOnce(Server) -> Server + Send>>,
    limits: Limits,
    pub(crate) tls: Option<fn(&str) -> io::Result<Tls>>,
}

impl Builder {
    pub(crate) fn new() -> Self {
        Self {
            nodes: 1,
            listen: "127.0.0.1:0".into(),
            advertise: None,
            configs: Vec::new(),
            topics: Vec::new(),
            users: Users::default(),
            mechanisms: Vec::new(),
            session: None,
            max_versions: Vec::new(),
            apis: Vec::new(),
            limits: Limits::default(),
            tls: None,
        }
    }

    /// Sets the number of nodes, from 1 to 100. Their ids count up from 1. Topics get up to three
    /// replicas, unless `default.replication.factor` or their client says otherwise.
    pub fn nodes(self, nodes: usize) -> Self {
        Self { nodes, ..self }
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

    /// Sets a config of all nodes, by its name in Kafka's `server.properties`. Any value for
    /// `authorizer.class.name` makes the cluster enforce its ACLs.
    pub fn config(mut self, key: &str, value: impl fmt::Display) -> Self {
        self.configs.push((key.into(), value.to_string()));
        self
    }

    /// Adds a user who can log in with PLAIN, SCRAM-SHA-256 and SCRAM-SHA-512. With any user, all
    /// clients must log in.
    pub fn user(self, name: &str, password: &str) -> Self {
        self.user_with(name, password, &PasswordMechanism::ALL)
    }

    /// Adds a user who can log in with these mechanisms. The cluster offers those of all its users.
    pub fn user_with(
        mut self,
        name: &str,
        password: &str,
        mechanisms: &[PasswordMechanism],
    ) -> Self {
        for mechanism in mechanisms {
            if let PasswordMechanism::Scram(hash) = *mechanism {
                let credentials = self.users.scram.entry(name.into()).or_default();
                credentials.insert(hash.number(), ScramCredential::new(hash, password));
            } else {
                self.users.passwords.insert(name.into(), password.as_bytes().to_vec().into());
            }
            if !self.mechanisms.contains(mechanism) {
                self.mechanisms.push(*mechanism);
            }
        }
        self
    }

    /// Ends each login after this much real time, unless its client logs in again (KIP-368).
    pub fn session_lifetime(self, lifetime: Duration) -> Self {
        Self { session: Some(lifetime), ..self }
    }

    /// Serves an API only up to `version`, as an older Kafka does. With -1, it is not served.
    pub fn max_version(mut self, api: ApiKey, version: ApiVersion) -> Self {
        self.max_versions.push((api, version));
        self
    }

    /// Serves the requests of your own enum `A` too, on all nodes and with faults. An API that the
    /// cluster has is replaced. `Context::listener` tells the handler the id of its node.
    pub fn apis<A: ServedBy<H> + 'static, H: Send + Sync + 'static>(
        mut self,
        handler: Arc<H>,
    ) -> Self {
        self.apis.push(Box::new(|server| server.with_apis::<A, H>(handler)));
        self
    }

    /// Sets the limits on what clients may take.
    pub fn limits(self, limits: Limits) -> Self {
        Self { limits, ..self }
    }

    /// Makes node 1 listen on `HOST:PORT`, and the other nodes on the ports after it. With port 0,
    /// each takes a free one.
    pub fn listen(self, address: &str) -> Self {
        Self { listen: address.into(), ..self }
    }

    /// Tells clients to reach node 1 at this address, and the other nodes on the ports after it.
    pub fn advertise(self, host: &str, port: u16) -> Self {
        Self { advertise: Some((host.into(), port)), ..self }
    }

    /// Starts the cluster. It accepts connections when this returns.
    ///
    /// # Errors
    /// If a setting or a topic is invalid, or a node cannot listen.
    pub fn start(mut self) -> io::Result<Cluster> {
        if !(1..=MOST_NODES).contains(&self.nodes) {
            return Err(invalid(format!("expected 1 to {MOST_NODES} nodes, found {}", self.nodes)));
        }
        let listen = self.listen.clone();
        let cannot_listen = |error: io::Error| {
            io::Error::new(error.kind(), format!("cannot listen on {listen}: {error}"))
        };
        let sockets = self.sockets().map_err(cannot_listen)?;
        let broker = self.broker(&sockets)?;
        let server = Server::new::<Api, _>(broker.clone());
        let interceptor = Interceptor::new(broker.clone());
        let server = self.server(server, &broker).with_hook(interceptor.clone());
        let host = broker.state().nodes.get(1).map(|node| node.host.clone()).unwrap_or_default();
        let tls = self.tls.map(|make| make(&host)).transpose()?;
        let (runtime, mut ports) = (Runtime::start()?, Vec::new());
        for (id, socket) in (1..).zip(sockets) {
            let server =
                server.clone().with_listener_name(id.to_string()).with_identity(CLUSTER_ID, id);
            let mut port = Port::new(server, tls.clone(), socket)?;
            port.open(&runtime.handle).map_err(cannot_listen)?;
            ports.push(port);
        }
        runtime.handle.spawn(broker.clone().keep_time());
        Ok(Cluster::new(broker, interceptor, ports, runtime))
    }

    fn sockets(&self) -> io::Result<Vec<TcpSocket>> {
        let mut first = Err(invalid("the host has no address"));
        let mut addresses = self.listen.to_socket_addrs()?;
        while first.is_err()
            && let Some(address) = addresses.next()
        {
            first = bind(address).map(|socket| (address, socket));
        }
        let (address, socket) = first?;
        let others = (1..).take(self.nodes - 1).map(|number| {
            let port = if address.port() == 0 { 0 } else { after(address.port(), number)? };
            bind(SocketAddr::new(address.ip(), port))
        });
        [Ok(socket)].into_iter().chain(others).collect()
    }

    fn broker(&mut self, sockets: &[TcpSocket]) -> io::Result<Broker> {
        let mut configs = Configs::default();
        let mut nodes = Vec::new();
        for (number, socket) in (0..).zip(sockets) {
            let (id, address) = (i32::from(number) + 1, socket.local_addr()?);
            let (host, port) = match &self.advertise {
                Some((host, port)) => (host.clone(), after(*port, number)?),
                None if address.ip().is_unspecified() => ("localhost".into(), address.port()),
                None => (address.ip().to_string(), address.port()),
            };
            let node = Node { id, host: host.into(), port, is_running: true };
            let protocol = match (self.mechanisms.is_empty(), self.tls.is_none()) {
                (true, true) => "PLAINTEXT",
                (true, false) => "SSL",
                (false, true) => "SASL_PLAINTEXT",
                (false, false) => "SASL_SSL",
            };
            let (name, advertised) = (id.to_string(), format!("{protocol}://{}", node.address()));
            let listener = format!("{protocol}://{address}");
            let own = [
                ("node.id", &name),
                ("broker.id", &name),
                ("listeners", &listener),
                ("advertised.listeners", &advertised),
            ];
            own.iter()
                .try_for_each(|(key, value)| configs.fix(&name, key, value))
                .map_err(refused)?;
            nodes.push(node);
        }
        let (mut groups, mut transactions) = (GroupConfig::default(), TransactionConfig::default());
        (groups.max_groups, groups.max_bytes) =
            (self.limits.max_groups, self.limits.max_group_bytes);
        for (key, value) in self.defaults().iter().chain(&self.configs) {
            groups.set(key, value).and_then(|_| transactions.set(key, value)).map_err(invalid)?;
            configs.fix("", key, value).map_err(refused)?;
        }
        let acls = Acls {
            is_enforced: !configs.text("authorizer.class.name").is_empty(),
            super_users: configs
                .text("super.users")
                .split(';')
                .map(|user| user.trim().into())
                .collect(),
            is_open: configs.is_on("allow.everyone.if.no.acl.found"),
            ..Acls::default()
        };
        let broker = Broker::new(State {
            nodes: Nodes::new(nodes),
            topics: Default::default(),
            configs,
            groups: Groups::new(groups, RandomState::new().hash_one(0)),
            transactions: Transactions::new(transactions, 0, 1000..i64::MAX),
            acls,
            users: std::mem::take(&mut self.users),
            quotas: Default::default(),
            limits: self.limits.clone(),
            ahead: 0,
            next_expiry: 0,
        });
        // Starts the timers from the present.
        broker.change(State::advance);
        for (name, partitions, configs) in &self.topics {
            let configs = configs.iter().map(|(key, value)| (&**key, &**value));
            let created = broker.change(|state| state.create_for_test(name, *partitions, configs));
            created.map_err(|error| {
                invalid(format!("cannot create the topic {name}: {}", refused(error)))
            })?;
        }
        Ok(broker)
    }

    /// The configs in which the cluster differs from Kafka's defaults.
    fn defaults(&self) -> Pairs {
        let mut defaults = vec![("group.initial.rebalance.delay.ms", 0)];
        defaults
            .extend((self.nodes > 1).then_some(("default.replication.factor", self.nodes.min(3))));
        // The second protocol of transactions needs these versions.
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

    fn server(&mut self, mut server: Server, broker: &Broker) -> Server {
        server = self.apis.drain(..).fold(server, |server, add| add(server));
        if !self.mechanisms.is_empty() {
            let passwords = Passwords::new(broker.clone()).with_mechanisms(self.mechanisms.clone());
            server = server.with_sasl(match self.session {
                Some(lifetime) => passwords.with_session_lifetime(lifetime),
                None => passwords,
            });
        }
        // Each feature's name, its lowest and highest level, and the cluster's level.
        let features = [
            ("group.version", 0, 1, 1),
            ("metadata.version", 7, 33, 33),
            ("transaction.version", 0, 2, broker.state().configs.number("transaction.version")),
        ];
        let supported = features.map(|(name, min_version, max_version, _)| SupportedFeatureKey {
            name: name.into(),
            min_version,
            max_version,
            ..Default::default()
        });
        let finalized =
            features.iter().filter(|(.., level)| *level > 0).map(|&(name, .., level)| {
                FinalizedFeatureKey {
                    name: name.into(),
                    min_version_level: level,
                    max_version_level: level,
                    ..Default::default()
                }
            });
        server
            .with_features(supported.into(), finalized.collect(), 1)
            .with_limits(self.limits.server.clone())
            .with_versions(|api| self.versions(api.api_key))
    }
}

/// Leaves out the users' passwords.
impl fmt::Debug for Builder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut fields = f.debug_struct("Builder");
        fields
            .field("nodes", &self.nodes)
            .field("topics", &self.topics)
            .field("configs", &self.configs);
        fields.finish_non_exhaustive()
    }
}

fn after(port: u16, number: u16) -> io::Result<u16> {
    port.checked_add(number).ok_or_else(|| invalid("the nodes need ports above 65535"))
}

fn invalid(error: impl Into<Box<dyn std::error::Error + Send + Sync>>) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidInput, error)
}

fn refused(refused: Refused) -> io::Error {
    invalid(refused.message.map_or_else(|| refused.code.to_string(), String::from))
}
