//! One module per peer. To add a library, add a module and a line here.

pub mod hand;
#[cfg(feature = "kafka-protocol")]
mod kafka_protocol;
#[cfg(feature = "kafkars")]
mod kafka_wire;
mod memcpy;
mod ours;

use crate::harness::Registry;

pub fn register(registry: &mut Registry) {
    memcpy::register(registry);
    hand::register(registry);
    ours::register(registry);
    #[cfg(feature = "kafka-protocol")]
    kafka_protocol::register(registry);
    #[cfg(feature = "kafkars")]
    kafka_wire::register(registry);
}
