//! Transactions (KIP-98, KIP-360, KIP-890): the coordinator and the per-partition producer state.
//!
//! [`Transactions`] handles requests from transactional producers and decides whether each
//! transaction commits or aborts. Each partition leader keeps a [`PartitionProducers`]. Your broker
//! connects the two: it verifies a batch with the coordinator before the batch opens a transaction
//! in a partition, and it writes the coordinator's [`Markers`] to the partitions.
//!
//! ```
//! use kafka_coordinator::transactions::{
//!     Output, TransactionConfig, TransactionResponse, Transactions,
//! };
//! use kafka_wire::messages::InitProducerIdRequest;
//!
//! let mut transactions = Transactions::new(TransactionConfig::default(), 0, 1000..2000);
//! let request = InitProducerIdRequest {
//!     transactional_id: Some("copy".into()),
//!     transaction_timeout_ms: 60_000,
//!     ..Default::default()
//! };
//! let now = 1_700_000_000_000;
//! transactions.handle(now, "my ticket", 5, request.into(), |_topic, _partition| true);
//!
//! let (mut log, mut answers) = (Vec::new(), Vec::new());
//! while let Some(output) = transactions.poll() {
//!     match output {
//!         Output::Store { record, mark, .. } => {
//!             log.push(record);
//!             transactions.stored(mark);
//!         }
//!         Output::WriteMarkers(markers) => transactions.markers_written(now, &markers),
//!         Output::Answer { response, .. } => answers.push(response),
//!         Output::Verified { .. } => {}
//!     }
//! }
//! let [TransactionResponse::InitProducerId(response)] = &answers[..] else { panic!() };
//! assert_eq!((response.producer_id, response.producer_epoch, log.len()), (1000, 0, 1));
//! ```
//!
//! Two-phase commit (KIP-939) is not supported. Requests for it get the errors that Kafka returns
//! when the feature is disabled.

mod add;
mod config;
mod coordinator;
mod describe;
mod end;
mod init;
mod marker;
pub(crate) mod partition;
mod producer;
mod requests;
mod restore;
#[cfg(feature = "server")]
mod service;
mod state;
mod verdict;
mod verification;

pub use add::Write;
pub use config::TransactionConfig;
pub use coordinator::{Markers, Output, ReplayError, Transactions};
pub use marker::{Marker, Protocol};
pub use partition::{Aborted, Arrival, Checked, PartitionProducers, is_retry};
pub use requests::{TransactionRequest, TransactionResponse};
#[cfg(feature = "server")]
pub use service::{TransactionHost, TransactionService, Waiter};
pub use verdict::{produce_error, txn_offset_commit_error};
pub use verification::Verification;

/// The group coordinator's topic. A marker written to it commits or aborts a transaction's offsets.
pub const OFFSETS_TOPIC: &str = "__consumer_offsets";

/// Maps a group id or transactional id to its partition of `__consumer_offsets` or
/// `__transaction_state`, as Kafka does. `partitions` is the topic's partition count.
///
/// ```
/// assert_eq!(kafka_coordinator::transactions::partition_for("test-group", 50), 12);
/// ```
#[must_use]
pub fn partition_for(id: &str, partitions: i32) -> i32 {
    // Java's `String.hashCode`.
    let hash =
        id.encode_utf16().fold(0i32, |hash, unit| hash.wrapping_mul(31).wrapping_add(unit.into()));
    hash.checked_abs().unwrap_or(0) % partitions.max(1)
}
