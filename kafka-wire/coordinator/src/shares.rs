//! Share groups (KIP-932), whose members take single records from partitions, as from a queue.
//!
//! There are two state machines. [`ShareGroups`] has the members and their assignments, and keeps its
//! records in `__consumer_offsets`. [`SharePartitions`] knows who holds which records, and keeps its
//! records in `__share_group_state`.
//!
//! After each call, [take the records](ShareState::take_records) and append them. Answer the client
//! when they and all earlier ones are durable. If a write fails, drop the state machine and replay a
//! new one. With the feature `server`, `ShareService` does that on tokio.

mod acknowledge;
mod assignor;
mod groups;
mod partitions;
#[cfg(feature = "server")]
mod service;
mod settings;
mod state;
mod window;

pub use groups::ShareGroups;
pub use partitions::{PartitionId, Progress, SharePartitions};
#[cfg(feature = "server")]
pub use service::{ShareHost, ShareService};
pub use settings::ShareSettings;
pub use state::ShareState;
pub use window::{Offer, Wish};
