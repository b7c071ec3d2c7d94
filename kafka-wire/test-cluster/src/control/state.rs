//! The control server's state, and validation of the names in requests.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use kafka_broker::__testing::Controls;
use kafka_wire::inspect::Tree;

use super::reply::Problem;
use crate::cluster::Cluster;
use crate::faults::Fault;

pub(super) type Render = fn(&str, &[Tree<'_>]) -> String;

/// Shared handler state. `Cluster` methods panic on unknown names, so handlers validate them first.
pub(super) struct State {
    pub(super) cluster: Arc<Cluster>,
    pub(super) render: Render,
    /// The faults that were set over HTTP, by their ids.
    pub(super) faults: Mutex<BTreeMap<usize, Fault>>,
}

impl State {
    pub(super) fn new(cluster: Cluster, render: Render) -> Self {
        Self { cluster: Arc::new(cluster), render, faults: Mutex::default() }
    }

    pub(super) fn controls(&self) -> &Controls {
        &self.cluster.cluster_state().controls
    }

    pub(super) fn node(&self, name: &str) -> Result<i32, Problem> {
        let nodes = &self.cluster.cluster_state().nodes;
        name.parse().ok().filter(|node| nodes.contains(node)).ok_or_else(|| {
            let first = nodes.start();
            let last = nodes.end();
            Problem::bad(format!("unknown node `{name}`; the ids are {first} to {last}"))
        })
    }

    /// Returns a topic's partition count, or an error if the topic does not exist.
    pub(super) fn partitions(&self, topic: &str) -> Result<i32, Problem> {
        let topics = self.cluster.topics();
        topics.get(topic).copied().ok_or_else(|| Problem::unknown("topic", topic, topics.keys()))
    }

    pub(super) fn partition(&self, topic: &str, index: i32) -> Result<i32, Problem> {
        let last = self.partitions(topic)? - 1;
        match (0..=last).contains(&index) {
            true => Ok(index),
            false => {
                Err(Problem::bad(format!("unknown partition {index}; {topic} has 0 to {last}")))
            }
        }
    }
}
