//! Cluster nodes and replica placement.

use std::fmt;
use std::net::IpAddr;

use kafka_wire::server::{Context, Refused};
use kafka_wire::{ErrorCode, KafkaString};

use crate::metadata::partition::NO_LEADER;
use crate::runtime::distinct::repeated;

#[derive(Debug, Clone)]
pub(crate) struct Node {
    pub(crate) id: i32,
    /// The advertised endpoint for listeners that are not in `named`.
    default: Endpoint,
    pub(crate) named: Vec<Endpoint>,
    pub(crate) rack: Option<KafkaString>,
    pub(crate) is_running: bool,
}

/// The host and port that the clients of a listener connect to.
#[derive(Debug, Clone)]
pub(crate) struct Endpoint {
    pub(crate) listener: KafkaString,
    pub(crate) host: KafkaString,
    pub(crate) port: u16,
}

/// The nodes that this process serves. Only the test cluster has more than one.
#[derive(Debug, Clone)]
pub(crate) struct Nodes {
    pub(crate) all: Vec<Node>,
    /// Whether consumers are redirected to fetch from a replica in their own rack.
    pub(crate) selects_by_rack: bool,
    /// The number of partitions placed so far, for round-robin placement.
    pub(crate) placed: usize,
}

impl Node {
    pub(crate) fn new(id: i32, host: &str, port: u16) -> Self {
        let default = Endpoint { listener: "PLAINTEXT".into(), host: host.into(), port };
        Self { id, default, named: Vec::new(), rack: None, is_running: true }
    }

    /// The endpoint to advertise to the client that sent this request.
    pub(crate) fn endpoint(&self, context: &Context) -> &Endpoint {
        let name = context.listener().rsplit('/').next().unwrap_or_default();
        let named = self.named.iter().find(|endpoint| endpoint.listener.eq_ignore_ascii_case(name));
        named.unwrap_or(&self.default)
    }

    /// The endpoints whose host is `0.0.0.0` or `::`.
    pub(crate) fn wildcard_endpoints(&self) -> impl Iterator<Item = &Endpoint> {
        let is_wildcard = |endpoint: &&Endpoint| {
            endpoint.host.parse::<IpAddr>().is_ok_and(|address| address.is_unspecified())
        };
        [&self.default].into_iter().chain(&self.named).filter(is_wildcard)
    }

    /// The value of `advertised.listeners`.
    pub(crate) fn advertised(&self) -> String {
        let Endpoint { listener, host, port } = &self.default;
        let covers_default = |endpoint: &Endpoint| {
            endpoint.listener == *listener || (&endpoint.host, &endpoint.port) == (host, port)
        };
        let default = (!self.named.iter().any(covers_default)).then_some(&self.default);
        Vec::from_iter(default.into_iter().chain(&self.named).map(Endpoint::to_string)).join(",")
    }
}

/// `NAME://HOST:PORT`, with brackets around an IPv6 address.
impl fmt::Display for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { listener, host, port } = self;
        match host.contains(':') {
            true => write!(f, "{listener}://[{host}]:{port}"),
            false => write!(f, "{listener}://{host}:{port}"),
        }
    }
}

impl Nodes {
    pub(crate) fn new(nodes: Vec<Node>, selects_by_rack: bool) -> Self {
        Self { all: nodes, selects_by_rack, placed: 0 }
    }

    pub(crate) fn get(&self, id: i32) -> Option<&Node> {
        self.all.iter().find(|node| node.id == id)
    }

    /// The node that received a request. In a multi-node cluster, listeners are named `ID` or
    /// `ID/NAME`.
    pub(crate) fn of(&self, context: &Context) -> i32 {
        match &self.all[..] {
            [only] => only.id,
            _ => context.listener().split('/').next().and_then(|id| id.parse().ok()).unwrap_or(-1),
        }
    }

    pub(crate) fn running(&self) -> impl Iterator<Item = &Node> {
        self.all.iter().filter(|node| node.is_running)
    }

    pub(crate) fn is_running(&self, id: i32) -> bool {
        self.running().any(|node| node.id == id)
    }

    /// The id of the node that is advertised as the controller. In practice, every node handles
    /// controller requests.
    pub(crate) fn controller(&self) -> i32 {
        self.running().next().map_or(-1, |node| node.id)
    }

    /// The first running node in `replicas`.
    pub(crate) fn leader_among(&self, replicas: &[i32]) -> i32 {
        replicas.iter().copied().find(|id| self.is_running(*id)).unwrap_or(NO_LEADER)
    }

    /// Splits replicas into in-sync (running) and offline replicas.
    pub(crate) fn in_sync(&self, replicas: &[i32]) -> (Vec<i32>, Vec<i32>) {
        replicas.iter().partition(|id| self.is_running(**id))
    }

    /// Assigns replicas for the next partition, round-robin.
    pub(crate) fn place(&mut self, replicas: usize) -> Vec<i32> {
        let first = self.placed % self.all.len();
        self.placed += 1;
        self.all.iter().cycle().skip(first).take(replicas).map(|node| node.id).collect()
    }

    /// Checks the replicas that a client has chosen for a partition.
    pub(crate) fn check_replicas(&self, replicas: &[i32]) -> Result<(), Refused> {
        let text = match replicas.iter().find(|id| self.get(**id).is_none()) {
            Some(id) => format!("there is no node {id}"),
            None if replicas.is_empty() => "a partition needs at least one replica".to_owned(),
            None if !repeated(replicas).is_empty() => {
                "the replica list contains a duplicate node".to_owned()
            }
            None => return Ok(()),
        };
        Err(Refused::new(ErrorCode::INVALID_REPLICA_ASSIGNMENT, text))
    }
}
