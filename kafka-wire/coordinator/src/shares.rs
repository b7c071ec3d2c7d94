//! Share groups (KIP-932), whose members consume individual records with queue semantics.
//!
//! There are two state machines. [`ShareGroups`] tracks members and assignments, and is stored in
//! `__consumer_offsets`. [`SharePartitions`] tracks which member has acquired each record, and is
//! stored in `__share_group_state`.
//!
//! After each call to a state machine, [take the records](ShareState::take_records) and append them
//! to its log. Respond to the client once these and all earlier records are durable. If a write
//! fails, discard the state machine and replay the log into a new one. After every replay into
//! [`ShareGroups`], call [`ShareGroups::resume`], or dead members keep their partitions forever.
//!
//! To deliver records, [`acquire`](SharePartitions::acquire) them with a [`Wish::response_id`] and
//! wait until the response can be sent. Then call [`mark_sent`](SharePartitions::mark_sent) and
//! respond, or [`withdraw`](SharePartitions::withdraw) the records if you cannot respond.
//!
//! With the `server` feature, `ShareService` stores the records, delays the responses and fires the
//! timers on tokio. It neither replays nor resumes, so do both before you call its `replace`.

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
pub use state::{Exhausted, ShareState};
pub use window::{Offer, Wish};
