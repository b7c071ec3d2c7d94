//! The handle that a test holds: its addresses, nodes, leaders and coordinators.

use std::fmt::{self, Display};
use std::net::SocketAddr;
use std::sync::Mutex;

use kafka_broker::__testing::{Controls, TRANSACTIONS_TOPIC};
use kafka_coordinator::transactions::OFFSETS_TOPIC;
use kafka_wire::{Codec, Request};

use crate::faults::{AnyRequest, FaultBuilder};
use crate::hook::{Interceptor, Received};
use crate::sockets::{Port, Runtime};
use crate::sync::{call, lock};

mod cleaning;
mod groups;
mod records;

pub use records::Record;

/// A running cluster. Dropping it closes its connections and frees its ports.
///
/// Its methods work from any thread, inside or outside a runtime, and their effect is there when
/// they return.
///
/// # Panics
/// A method panics if it is given a node, topic or partition that does not exist.
pub struct Cluster {
    controls: Controls,
    bootstrap_servers: String,
    interceptor: Interceptor,
    ports: Mutex<Vec<Port>>,
    runtime: Runtime,
}

impl Cluster {
    pub(crate) fn new(
        controls: Controls,
        bootstrap_servers: String,
        interceptor: Interceptor,
        ports: Vec<Port>,
        runtime: Runtime,
    ) -> Self {
        Self { controls, bootstrap_servers, interceptor, ports: Mutex::new(ports), runtime }
    }

    /// The addresses of all nodes with commas between them, for a client's `bootstrap.servers`.
    #[must_use]
    pub fn bootstrap_servers(&self) -> String {
        self.bootstrap_servers.clone()
    }

    /// The address on which a node listens.
    #[must_use]
    #[track_caller]
    pub fn address(&self, node: i32) -> SocketAddr {
        self.with_port(node, |port| port.address)
    }

    /// The certificate that clients must trust, in PEM; `None` without [`Builder::tls`].
    #[cfg(feature = "tls")]
    #[must_use]
    pub fn certificate(&self) -> Option<String> {
        self.with_port(1, |port| Some(port.tls.as_ref()?.certificate.clone()))
    }

    /// Stops a node as a crash does: its connections close, and new ones are refused. Other replicas
    /// take over what it leads and coordinates. No state is lost.
    #[track_caller]
    pub fn stop_node(&self, node: i32) {
        self.with_port(node, Port::close);
        expect(self.call(self.controls.set_running(node, false)), format_args!("stop node {node}"));
    }

    /// Starts a stopped node on its old port. It leads the partitions that had no leader.
    #[track_caller]
    pub fn start_node(&self, node: i32) {
        self.with_port(node, |_| ());
        expect(self.call(self.controls.set_running(node, true)), format_args!("start node {node}"));
        let opened = self.with_port(node, |port| port.open(&self.runtime.handle));
        expect(opened, format_args!("start node {node}"));
    }

    /// The node that leads a partition; `None` if all its replicas are stopped.
    #[must_use]
    #[track_caller]
    pub fn leader(&self, topic: &str, partition: i32) -> Option<i32> {
        expect(self.controls.leader(topic, partition), format_args!("find {topic}-{partition}"))
    }

    /// Makes a running node the leader of a partition, in a new leader epoch. If it is not a replica,
    /// it replaces the last one.
    #[track_caller]
    pub fn move_leader(&self, topic: &str, partition: i32, node: i32) {
        let moved = self.call(self.controls.elect(topic, partition, node, None));
        expect(moved, format_args!("move {topic}-{partition} to node {node}"));
    }

    /// Same as [`move_leader`](Self::move_leader), for a node that lacks the batches from the one
    /// with `end_offset` on. They are lost, so a client that has read them meets a diverging epoch.
    #[track_caller]
    pub fn elect_unclean(&self, topic: &str, partition: i32, node: i32, end_offset: i64) {
        let moved = self.call(self.controls.elect(topic, partition, node, Some(end_offset)));
        expect(moved, format_args!("move {topic}-{partition} to node {node}"));
    }

    /// The node that coordinates a group; `None` if all nodes are stopped.
    #[must_use]
    pub fn group_coordinator(&self, group: &str) -> Option<i32> {
        self.leader(OFFSETS_TOPIC, self.home(OFFSETS_TOPIC, group))
    }

    /// The node that coordinates a transactional id; `None` if all nodes are stopped.
    #[must_use]
    pub fn transaction_coordinator(&self, transactional_id: &str) -> Option<i32> {
        self.leader(TRANSACTIONS_TOPIC, self.home(TRANSACTIONS_TOPIC, transactional_id))
    }

    /// Makes a running node the coordinator of a group, and of the others in its partition of
    /// `__consumer_offsets`. The groups keep their members.
    #[track_caller]
    pub fn move_group_coordinator(&self, group: &str, node: i32) {
        self.move_leader(OFFSETS_TOPIC, self.home(OFFSETS_TOPIC, group), node);
    }

    /// Makes a running node the coordinator of a transactional id, and of the others in its partition
    /// of `__transaction_state`. Open transactions go on.
    #[track_caller]
    pub fn move_transaction_coordinator(&self, transactional_id: &str, node: i32) {
        self.move_leader(TRANSACTIONS_TOPIC, self.home(TRANSACTIONS_TOPIC, transactional_id), node);
    }

    /// Begins a fault for requests of the type `M`.
    pub fn fault<M: Request + 'static>(&self) -> FaultBuilder<M> {
        FaultBuilder::new(self.interceptor.rules(), &self.runtime.handle, Some(M::API_KEY))
    }

    /// Begins a fault for requests of all types.
    pub fn fault_any(&self) -> FaultBuilder<AnyRequest> {
        FaultBuilder::new(self.interceptor.rules(), &self.runtime.handle, None)
    }

    /// The requests of the type `M` that have arrived, oldest first, including those that met a fault.
    /// The cluster keeps [the latest 16 MiB](crate::Limits::max_recorded_bytes) of all types.
    #[must_use]
    pub fn requests<M: Request + for<'de> Codec<'de>>(&self) -> Vec<Received<M>> {
        self.interceptor.requests()
    }

    #[track_caller]
    fn home(&self, topic: &str, id: &str) -> i32 {
        expect(self.call(self.controls.home(topic, id)), format_args!("create {topic}"))
    }

    fn call<T>(&self, future: impl Future<Output = T>) -> T {
        call(&self.runtime.handle, future)
    }

    #[track_caller]
    fn with_port<R>(&self, node: i32, work: impl FnOnce(&mut Port) -> R) -> R {
        let mut ports = lock(&self.ports);
        let found = (1..).zip(ports.iter_mut()).find(|(id, _)| *id == node);
        work(expect(found.ok_or("it does not exist"), format_args!("find node {node}")).1)
    }
}

impl fmt::Debug for Cluster {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Cluster").field(&self.bootstrap_servers()).finish()
    }
}

/// A mistake in a test fails it, at the line of the test.
#[track_caller]
fn expect<T>(result: Result<T, impl Display>, what: fmt::Arguments<'_>) -> T {
    match result {
        Ok(value) => value,
        Err(error) => panic!("cannot {what}: {error}"),
    }
}
