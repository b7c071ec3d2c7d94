//! Connects to a cluster node and queries the quorum state.

use std::time::Duration;

use examples_support::address::HostPort;
use kafka_wire::client::ClientError;
use kafka_wire::logs::CLUSTER_METADATA;
use kafka_wire::messages::describe_quorum::{
    Listener, ReplicaState, RequestPartitionData, RequestTopicData, ResponsePartitionData,
};
use kafka_wire::messages::{ApiVersionsRequest, DescribeClusterRequest, DescribeQuorumRequest};
use kafka_wire::tokio::Client;
use kafka_wire::{Codec, ErrorCode, KafkaString, Request};
use tokio::net::TcpStream;
use tokio::time::timeout as within;

use crate::quorum::listener::{wants_sasl, wants_tls};
use crate::quorum::{Failure, Result};

/// The values of `endpoint_type` in DescribeCluster (KIP-919).
const BROKERS: i8 = 1;
const CONTROLLERS: i8 = 2;
/// Maximum number of redirects to follow while looking for the leader. Each election during the
/// search adds one redirect.
const HOPS: usize = 3;

/// A connection to a broker or controller.
#[derive(Debug)]
pub(crate) struct Node {
    address: String,
    timeout: Duration,
    client: Client<TcpStream>,
    /// Whether the node has responded to a request other than ApiVersions.
    has_answered: bool,
}

/// Tries each address in turn to get the quorum state from the leader. Returns the state and the
/// node that sent it. That node is either the leader or a broker that forwarded the request.
pub(crate) async fn find_quorum(
    addresses: impl Iterator<Item = String>,
    timeout: Duration,
) -> Result<(Node, Quorum), Failure> {
    let mut errors = Vec::new();
    let mut reached = false;
    for address in addresses {
        let node = Node::connect(&address, timeout).await;
        reached |= node.is_ok();
        match async { node?.follow_to_quorum().await }.await {
            Ok(found) => return Ok(found),
            Err(error) => errors.push(error),
        }
    }
    Err(if reached { Failure::Quorum } else { Failure::Usage }(errors.join("; ")))
}

/// Connects and negotiates API versions.
async fn negotiate(address: &str) -> Result<Client<TcpStream>, ClientError> {
    let stream = TcpStream::connect(address).await?;
    // Requests are small and not pipelined, so Nagle's algorithm would only delay them.
    stream.set_nodelay(true)?;
    let mut client = Client::new(stream, Some("quorum".into()));
    client.negotiate(&ApiVersionsRequest::default()).await?;
    Ok(client)
}

impl Node {
    /// Connects and negotiates API versions.
    pub(crate) async fn connect(address: &str, timeout: Duration) -> Result<Self> {
        let reason = match within(timeout, negotiate(address)).await {
            Ok(Ok(client)) => {
                let address = address.to_owned();
                return Ok(Self { address, timeout, client, has_answered: false });
            }
            Ok(Err(error)) => match within(timeout, wants_tls(address)).await {
                Ok(Some(hint)) => hint,
                _ => error.to_string(),
            },
            Err(_) => format!("no response in {timeout:?}"),
        };
        Err(format!("cannot connect to {address}: {reason}"))
    }

    /// Sends a request and waits for the response, with the timeout extended by `extra_timeout`.
    pub(crate) async fn send_with_extra_timeout<M>(
        &mut self,
        request: &M,
        extra_timeout: Duration,
    ) -> Result<M::Response>
    where
        M: Request + for<'de> Codec<'de>,
        M::Response: for<'de> Codec<'de>,
    {
        let reason = match within(self.timeout + extra_timeout, self.client.send(request)).await {
            Ok(Ok(response)) => {
                self.has_answered = true;
                return Ok(response);
            }
            Ok(Err(error)) if self.has_answered => error.to_string(),
            Ok(Err(error)) => {
                let sasl_probe = async { wants_sasl(negotiate(&self.address).await.ok()?).await };
                match within(self.timeout, sasl_probe).await {
                    Ok(Some(hint)) => hint,
                    _ => error.to_string(),
                }
            }
            Err(_) => format!("no response in {:?}", self.timeout),
        };
        Err(format!("{} to {}: {reason}", M::API_KEY, self.address))
    }

    /// Sends a request and waits for the response.
    pub(crate) async fn send<M>(&mut self, request: &M) -> Result<M::Response>
    where
        M: Request + for<'de> Codec<'de>,
        M::Response: for<'de> Codec<'de>,
    {
        self.send_with_extra_timeout(request, Duration::ZERO).await
    }

    /// Returns the cluster's id, from a broker or a controller.
    pub(crate) async fn cluster_id(&mut self) -> Result<KafkaString> {
        let mut error = ErrorCode::NONE;
        for endpoint_type in [BROKERS, CONTROLLERS] {
            let request = DescribeClusterRequest { endpoint_type, ..Default::default() };
            let response = self.send(&request).await?;
            error = response.error_code;
            match error {
                ErrorCode::NONE => return Ok(response.cluster_id),
                // A controller cannot list brokers.
                ErrorCode::MISMATCHED_ENDPOINT_TYPE | ErrorCode::UNSUPPORTED_ENDPOINT_TYPE => {}
                _ => break,
            }
        }
        Err(format!("DescribeCluster to {}: {error}", self.address))
    }

    /// Returns the leader's view of the quorum, and the node that returned it. A broker forwards
    /// the request; a follower controller redirects to the leader.
    async fn follow_to_quorum(mut self) -> Result<(Self, Quorum)> {
        for _ in 0..HOPS {
            let quorum = self.quorum().await?;
            if !quorum.state.error_code.is_error() {
                return Ok((self, quorum));
            }
            let leader = match quorum.address(quorum.state.leader_id) {
                Some(address) => Some(address),
                // Kafka omits the leader from this response, but DescribeCluster reports it.
                None => self.active_controller().await,
            };
            match leader.filter(|leader| *leader != self.address) {
                Some(leader) => self = Self::connect(&leader, self.timeout).await?,
                None => break,
            }
        }
        let error = ErrorCode::NOT_LEADER_OR_FOLLOWER;
        Err(format!("DescribeQuorum to {}: {error}, and no leader is known", self.address))
    }

    /// The address of the leader, if this node is a controller that knows it.
    async fn active_controller(&mut self) -> Option<String> {
        let request = DescribeClusterRequest { endpoint_type: CONTROLLERS, ..Default::default() };
        let response = self.send(&request).await.ok()?;
        let leader =
            response.brokers.iter().find(|node| node.broker_id == response.controller_id)?;
        let port = leader.port.try_into().ok()?;
        Some(HostPort { host: leader.host.to_string(), port }.to_string())
    }

    /// Sends DescribeQuorum and returns the quorum state. If the partition's error code is
    /// `NOT_LEADER_OR_FOLLOWER`, the result is still `Ok`, with that code in `state.error_code`.
    /// Any other error code becomes `Err`.
    async fn quorum(&mut self) -> Result<Quorum> {
        let partition = RequestPartitionData::default();
        let topic = RequestTopicData {
            topic_name: CLUSTER_METADATA.into(),
            partitions: vec![partition],
            ..Default::default()
        };
        let request = DescribeQuorumRequest { topics: vec![topic], ..Default::default() };
        let response = self.send(&request).await?;
        let check_error = |error: ErrorCode, message: Option<KafkaString>| match message {
            _ if !error.is_error() => Ok(()),
            Some(text) if !text.is_empty() => {
                Err(format!("DescribeQuorum to {}: {error}: {}", self.address, text.escape_debug()))
            }
            _ => Err(format!("DescribeQuorum to {}: {error}", self.address)),
        };
        check_error(response.error_code, response.error_message)?;
        let topic = response.topics.into_iter().find(|topic| topic.topic_name == CLUSTER_METADATA);
        let state =
            topic.and_then(|topic| topic.partitions.into_iter().next()).ok_or_else(|| {
                format!(
                    "DescribeQuorum to {}: the response has no {CLUSTER_METADATA}",
                    self.address
                )
            })?;
        if state.error_code != ErrorCode::NOT_LEADER_OR_FOLLOWER {
            check_error(state.error_code, state.error_message.clone())?;
        }
        let nodes = response.nodes.into_iter().map(|node| (node.node_id, node.listeners)).collect();
        Ok(Quorum { state, nodes })
    }
}

/// The quorum state from DescribeQuorum: the leader, voters and observers.
#[derive(Debug)]
pub(crate) struct Quorum {
    pub(crate) state: ResponsePartitionData,
    /// Node ids of the voters with their controller listeners.
    nodes: Vec<(i32, Vec<Listener>)>,
}

impl Quorum {
    /// The address of a voter's controller listener, as `HOST:PORT`.
    pub(crate) fn address(&self, node_id: i32) -> Option<String> {
        let (_, listeners) = self.nodes.iter().find(|(id, _)| *id == node_id)?;
        let Listener { host, port, .. } = listeners.first()?;
        Some(HostPort { host: host.to_string(), port: *port }.to_string())
    }

    /// The addresses of all voters that advertise a listener.
    pub(crate) fn addresses(&self) -> impl Iterator<Item = String> {
        self.nodes.iter().filter_map(|(node_id, _)| self.address(*node_id))
    }

    /// Connects to a voter.
    pub(crate) async fn connect(&self, node_id: i32, timeout: Duration) -> Result<Node> {
        let address = self.address(node_id).ok_or_else(|| {
            format!(
                "the quorum reports no address for node {node_id} (requires Kafka 3.9 or later)"
            )
        })?;
        Node::connect(&address, timeout).await
    }

    /// How many records a replica is behind the leader; `None` if its end offset is unknown.
    pub(crate) fn lag(&self, replica: &ReplicaState) -> Option<i64> {
        let leader = self
            .state
            .current_voters
            .iter()
            .find(|voter| voter.replica_id == self.state.leader_id)?;
        let known = leader.log_end_offset >= 0 && replica.log_end_offset >= 0;
        known.then(|| leader.log_end_offset.saturating_sub(replica.log_end_offset))
    }
}
