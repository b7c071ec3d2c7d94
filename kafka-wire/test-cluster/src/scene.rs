//! What the hook, the faults and the control server know of their cluster.

use std::ops::RangeInclusive;
use std::panic::RefUnwindSafe;

use kafka_broker::__testing::Controls;
use kafka_wire::requests::RequestApi;

use crate::transcript::Transcript;

/// The name of a topic, the number of its partitions, and its configs.
pub(crate) type Topic = (String, usize, Vec<(String, String)>);

#[derive(Debug)]
pub(crate) struct Scene {
    pub(crate) controls: Controls,
    pub(crate) transcript: Transcript,
    /// The ids of the nodes.
    pub(crate) nodes: RangeInclusive<i32>,
    pub(crate) apis: Vec<RequestApi>,
    /// The topics that the cluster starts with.
    pub(crate) topics: Vec<Topic>,
}

/// Keeps `Fault` unwind safe. All that it shares is behind locks.
impl RefUnwindSafe for Scene {}

impl Scene {
    /// If there is no such node, the error says which there are.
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
