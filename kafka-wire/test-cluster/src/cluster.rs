//! The `Cluster` handle: addresses, nodes, leaders and coordinators.

use std::fmt::{self, Display};
use std::net::SocketAddr;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use kafka_broker::__testing::{Controls, TRANSACTIONS_TOPIC};
use kafka_coordinator::transactions::OFFSETS_TOPIC;
use kafka_wire::{Codec, Request};

use crate::cluster_state::ClusterState;
use crate::faults::{AnyRequest, FaultBuilder};
use crate::hook::{Interceptor, Received};
use crate::panic_guard::PanicGuard;
use crate::sockets::{Port, Runtime};
use crate::sync::{call, lock};
use crate::transcript::{ENTRIES, Transcript};
use crate::wait::Wait;

mod cleaning;
mod crashes;
mod groups;
mod records;
#[cfg(feature = "control")]
mod remote;
mod shares;

use crashes::Crashes;
pub use groups::Member;
#[cfg(feature = "control")]
pub(crate) use records::Part;
pub use records::Record;

/// Number of transcript lines shown when a wait times out.
const NEAREST: usize = 10;

/// A running cluster. Dropping it closes its connections and frees its ports.
///
/// Its methods can be called from any thread, inside or outside a runtime, and take effect before
/// they return.
///
/// # Panics
/// A method panics if it is given a node, topic or partition that does not exist. Dropping the cluster
/// panics if anything has panicked on its thread, such as a fault's closure. If the test panics, the
/// cluster prints the end of its [transcript](Self::transcript).
pub struct Cluster {
    /// The control server's URL and thread. Declared first so that it is dropped first.
    #[cfg(feature = "control")]
    control: Option<(String, Runtime)>,
    controls: Controls,
    bootstrap_servers: String,
    interceptor: Interceptor,
    ports: Arc<Mutex<Vec<Port>>>,
    crashes: Crashes,
    runtime: Runtime,
    /// Propagates panics on the cluster's thread to the test. Declared last so that it is dropped
    /// after that thread has exited.
    _panic_guard: Option<PanicGuard>,
}

impl Cluster {
    pub(crate) fn new(
        bootstrap_servers: String,
        interceptor: Interceptor,
        ports: Vec<Port>,
        runtime: Runtime,
        panic_guard: PanicGuard,
    ) -> Self {
        let ClusterState { controls, transcript, .. } = interceptor.cluster_state();
        Self {
            #[cfg(feature = "control")]
            control: None,
            controls: controls.clone(),
            crashes: Crashes::new(controls, transcript, &runtime.handle),
            bootstrap_servers,
            interceptor,
            ports: Arc::new(Mutex::new(ports)),
            runtime,
            _panic_guard: Some(panic_guard),
        }
    }

    /// The comma-separated addresses of all nodes, for a client's `bootstrap.servers`.
    #[must_use]
    pub fn bootstrap_servers(&self) -> String {
        self.bootstrap_servers.clone()
    }

    /// The address on which a node listens.
    #[must_use]
    #[track_caller]
    pub fn address(&self, node: i32) -> SocketAddr {
        let ports = lock(&self.ports);
        // The first listener's ports come first.
        let found = (1..)
            .zip(self.interceptor.cluster_state().nodes.clone().zip(ports.iter()))
            .find(|entry| entry.0 == node);
        let (_, (_, port)) =
            expect(found.ok_or("it does not exist"), format_args!("find node {node}"));
        port.address
    }

    /// The certificate that clients must trust, in PEM; `None` without
    /// [`Builder::tls`](crate::Builder::tls).
    #[cfg(feature = "tls")]
    #[must_use]
    pub fn certificate(&self) -> Option<String> {
        lock(&self.ports).iter().find_map(|port| Some(port.node.tls.as_ref()?.certificate.clone()))
    }

    /// Stops a node, closing its connections and refusing new ones. The node is removed from the
    /// metadata immediately, and its partitions and coordinators fail over to other replicas. No
    /// state is lost.
    #[track_caller]
    pub fn stop_node(&self, node: i32) {
        self.with_ports(node, Port::close);
        self.note(format_args!("node {node} stopped; closing its connections"));
        self.crashes.forget(node);
        expect(self.call(self.controls.set_running(node, false)), format_args!("stop node {node}"));
    }

    /// Simulates a crash. Like [`stop_node`](Self::stop_node), but the metadata still lists the
    /// node as the leader of its partitions until `listed_for` has passed on the [cluster's
    /// clock](Self::advance). Kafka lists a crashed broker for `broker.session.timeout.ms`, which
    /// is 9 seconds by default.
    #[track_caller]
    pub fn crash_node(&self, node: i32, listed_for: Duration) {
        self.with_ports(node, Port::close);
        self.note(format_args!("node {node} crashed; closing its connections"));
        self.crashes.add(node, listed_for);
    }

    /// Restarts a stopped or crashed node on the same port. The node becomes the leader of each
    /// partition that it replicates and that has no leader.
    #[track_caller]
    pub fn start_node(&self, node: i32) {
        expect(self.try_start_node(node), format_args!("start node {node}"));
    }

    #[track_caller]
    pub(crate) fn try_start_node(&self, node: i32) -> Result<(), String> {
        if !self.is_running(node) {
            self.note(format_args!("node {node} started"));
        }
        self.crashes.forget(node);
        self.call(self.controls.set_running(node, true)).map_err(|error| error.to_string())?;
        let opened = self.with_ports(node, |port| port.open(&self.runtime.handle));
        opened.into_iter().try_for_each(|opened| opened.map_err(|error| error.to_string()))
    }

    #[track_caller]
    pub(crate) fn is_running(&self, node: i32) -> bool {
        self.with_ports(node, |port| port.is_open()).contains(&true)
    }

    /// The node that leads a partition; `None` if all its replicas are stopped.
    #[must_use]
    #[track_caller]
    pub fn leader(&self, topic: &str, partition: i32) -> Option<i32> {
        expect(self.controls.leader(topic, partition), format_args!("find {topic}-{partition}"))
    }

    /// Makes a running node the leader of a partition, in a new leader epoch. If the node is not a
    /// replica, it replaces the last replica.
    #[track_caller]
    pub fn move_leader(&self, topic: &str, partition: i32, node: i32) {
        let moved = self.elect(topic, partition, node, None);
        expect(moved, format_args!("move {topic}-{partition} to node {node}"));
    }

    /// Simulates an unclean leader election. Like [`move_leader`](Self::move_leader), but also
    /// drops the batch that contains `end_offset` and all later batches. A client that has already
    /// read the dropped records sees a diverging epoch.
    #[track_caller]
    pub fn elect_unclean(&self, topic: &str, partition: i32, node: i32, end_offset: i64) {
        let moved = self.elect(topic, partition, node, Some(end_offset));
        expect(moved, format_args!("move {topic}-{partition} to node {node}"));
    }

    /// The node that coordinates a group; `None` if all nodes are stopped.
    #[must_use]
    pub fn group_coordinator(&self, group: &str) -> Option<i32> {
        self.leader(OFFSETS_TOPIC, self.partition_of(OFFSETS_TOPIC, group))
    }

    /// The node that coordinates a transactional id; `None` if all nodes are stopped.
    #[must_use]
    pub fn transaction_coordinator(&self, transactional_id: &str) -> Option<i32> {
        self.leader(TRANSACTIONS_TOPIC, self.partition_of(TRANSACTIONS_TOPIC, transactional_id))
    }

    /// Moves a group's coordinator to a running node. All groups in the same partition of
    /// `__consumer_offsets` move with it, and keep their members.
    #[track_caller]
    pub fn move_group_coordinator(&self, group: &str, node: i32) {
        self.move_leader(OFFSETS_TOPIC, self.partition_of(OFFSETS_TOPIC, group), node);
    }

    /// Moves a transactional id's coordinator to a running node. All ids in the same partition of
    /// `__transaction_state` move with it, and open transactions continue.
    #[track_caller]
    pub fn move_transaction_coordinator(&self, transactional_id: &str, node: i32) {
        self.move_leader(
            TRANSACTIONS_TOPIC,
            self.partition_of(TRANSACTIONS_TOPIC, transactional_id),
            node,
        );
    }

    /// Returns a builder that injects a fault into requests of type `M`.
    pub fn fault<M: Request + 'static>(&self) -> FaultBuilder<M> {
        FaultBuilder::new(self.interceptor.rules(), &self.runtime.handle, Some(M::API_KEY))
    }

    /// Returns a builder that injects a fault into requests of any type.
    pub fn fault_any(&self) -> FaultBuilder<AnyRequest> {
        FaultBuilder::new(self.interceptor.rules(), &self.runtime.handle, None)
    }

    /// Returns the received requests of type `M`, oldest first, including those that triggered a
    /// fault. The cluster keeps [the latest 16 MiB](crate::Limits::max_recorded_bytes) across all
    /// types.
    #[must_use]
    pub fn requests<M: Request + for<'de> Codec<'de>>(&self) -> Vec<Received<M>> {
        self.interceptor.requests()
    }

    /// Returns the latest 4,096 events, one per line and oldest first.
    ///
    /// The transcript lists each request with its time, node, client, resource names, error codes
    /// and faults. It also shows why connections closed, and the test's changes to nodes, leaders
    /// and the clock. It contains no records or secrets. The format may change in any release.
    #[must_use]
    pub fn transcript(&self) -> String {
        self.events().lines(ENTRIES, |_| true)
    }

    pub(crate) fn elect(
        &self,
        topic: &str,
        partition: i32,
        node: i32,
        end_offset: Option<i64>,
    ) -> Result<(), kafka_broker::Error> {
        self.call(self.controls.elect(topic, partition, node, end_offset))?;
        self.note(format_args!("node {node} is now the leader of {topic}-{partition}"));
        Ok(())
    }

    pub(crate) fn events(&self) -> &Transcript {
        &self.interceptor.cluster_state().transcript
    }

    fn note(&self, text: fmt::Arguments<'_>) {
        self.events().note(text);
    }

    /// Creates a `Wait` whose timeout error includes the last lines of the transcript.
    fn explained<T: Send + 'static>(
        &self,
        until: impl Future<Output = T> + Send + 'static,
        describe: impl FnOnce() -> String + Send + 'static,
    ) -> Wait<T> {
        let transcript = self.events().clone();
        let details = move || transcript.lines(NEAREST, |_| true);
        Wait::new(&self.runtime.handle, until, describe).with_details(details)
    }

    #[track_caller]
    fn partition_of(&self, topic: &str, id: &str) -> i32 {
        expect(self.call(self.controls.partition_of(topic, id)), format_args!("create {topic}"))
    }

    pub(crate) fn call<T>(&self, future: impl Future<Output = T>) -> T {
        call(&self.runtime.handle, future)
    }

    /// Runs `work` on each of the node's ports. A node has one port per listener.
    #[track_caller]
    fn with_ports<R>(&self, node: i32, work: impl FnMut(&mut Port) -> R) -> Vec<R> {
        let exists = self.interceptor.cluster_state().nodes.contains(&node).then_some(());
        expect(exists.ok_or("it does not exist"), format_args!("find node {node}"));
        lock(&self.ports).iter_mut().filter(|port| port.node.id == node).map(work).collect()
    }
}

impl fmt::Debug for Cluster {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Cluster").field(&self.bootstrap_servers()).finish()
    }
}

/// Unwraps `result`, reporting a panic at the calling line of the test.
#[track_caller]
fn expect<T>(result: Result<T, impl Display>, action: fmt::Arguments<'_>) -> T {
    match result {
        Ok(value) => value,
        Err(error) => panic!("cannot {action}: {error}"),
    }
}
