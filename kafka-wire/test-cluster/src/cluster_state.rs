//! Cluster state shared by the hook, the faults and the control server.

use std::ops::RangeInclusive;
use std::panic::RefUnwindSafe;

use kafka_broker::__testing::Controls;
use kafka_wire::requests::RequestApi;

use crate::transcript::Transcript;

/// A topic's name, partition count and configs.
pub(crate) type Topic = (String, usize, Vec<(String, String)>);

#[derive(Debug)]
pub(crate) struct ClusterState {
    pub(crate) controls: Controls,
    pub(crate) transcript: Transcript,
    /// The ids of the nodes.
    pub(crate) nodes: RangeInclusive<i32>,
    pub(crate) apis: Vec<RequestApi>,
    /// The topics that the cluster starts with.
    pub(crate) topics: Vec<Topic>,
}

/// Keeps `Fault` unwind safe. All shared state is behind locks.
impl RefUnwindSafe for ClusterState {}

impl ClusterState {
    /// Checks that a node exists. The error lists the valid ids.
    pub(crate) fn check_node(&self, node: i32) -> Result<i32, String> {
        let first = self.nodes.start();
        let last = self.nodes.end();
        match self.nodes.contains(&node) {
            true => Ok(node),
            false => Err(format!("there is no node {node}; the ids are {first} to {last}")),
        }
    }

    pub(crate) async fn create_topics(&self) -> Result<(), String> {
        for (name, partitions, configs) in &self.topics {
            let configs: Vec<_> = configs.iter().map(|(key, value)| (&**key, &**value)).collect();
            let created = self.controls.broker.create_topic(name, *partitions, &configs).await;
            created.map_err(|error| format!("cannot create the topic {name}: {error}"))?;
        }
        Ok(())
    }
}
