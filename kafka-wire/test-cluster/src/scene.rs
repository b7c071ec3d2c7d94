//! What the hook, the faults and the control server know of their cluster.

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
    pub(crate) nodes: usize,
    pub(crate) apis: Vec<RequestApi>,
    /// The topics that the cluster starts with.
    pub(crate) topics: Vec<Topic>,
}

/// Keeps `Fault` unwind safe. All that it shares is behind locks.
impl RefUnwindSafe for Scene {}

impl Scene {
    pub(crate) fn has_node(&self, node: i32) -> bool {
        usize::try_from(node).is_ok_and(|node| (1..=self.nodes).contains(&node))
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
