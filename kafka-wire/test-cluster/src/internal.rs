//! Items for the `broker` command, which requires exactly this version. They are not public API.

use kafka_broker::__testing::Cleaning;

use crate::builder::Builder;
pub use crate::listeners::Listener;

/// The cluster settings that only the `broker` command uses.
pub trait BuilderExt {
    /// Sets the id of the first node. `Cluster::address` ignores this setting and still numbers the
    /// nodes from 1.
    #[must_use]
    fn first_node_id(self, first_id: i32) -> Self;

    /// Replaces all listeners. The addresses of the first listener become the bootstrap servers.
    #[must_use]
    fn listeners(self, listeners: Vec<Listener>) -> Self;

    /// Enables automatic retention and compaction, but applies `retention.ms` only if it is set
    /// explicitly.
    #[must_use]
    fn cleaning_if_set(self) -> Self;
}

impl BuilderExt for Builder {
    fn first_node_id(mut self, first_id: i32) -> Self {
        self.first_id = first_id;
        self
    }

    fn listeners(mut self, listeners: Vec<Listener>) -> Self {
        self.listeners = listeners;
        self
    }

    fn cleaning_if_set(mut self) -> Self {
        self.cleaning = Cleaning::IfSet;
        self
    }
}
