//! Detects breaking schema changes in the wire format, in JSON and in source code.
//!
//! [`compare`] compares two revisions of a schema. Each can be a derived
//! [`SCHEMA`](crate::KafkaMessage::SCHEMA) or a schema read from a file. [`compare_all`] compares
//! two sets of schemas. Both functions return every [`Difference`] with its message, field and
//! versions, [what it breaks](Difference::breaks), and [which side is affected](Affected).
//!
//! | level | breaks | example |
//! |---|---|---|
//! | [`Level::Wire`] | programs with the two schemas that exchange bytes, or read what the other stored | a changed type, order, default or tag; a new field in an old version |
//! | [`Level::Json`] | also programs that exchange Kafka's JSON | a renamed field |
//! | [`Level::Source`] | also code that uses the structs | a new field; `String` to `Option<String>` |
//!
//! The rules are those that Kafka's `MetadataSchemaCheckerTool` is meant to enforce, based on their
//! effect on the wire format. Fields are matched by name, and a tag must keep its number. So must
//! an enum's variant. New tagged fields are compatible, but null in an existing version is not. If the old
//! request schema marks its newest version as unstable, that version may change.
//!
//! [`assert_matches_kafka`] checks your struct against Kafka's definition of the message.
//! [`assert_matches_schema`] checks it against a schema that you provide.
//!
//! A one-line test compares your structs with the committed schemas:
//!
//! ```no_run
//! # use kafka_wire::KafkaMessage;
//! # use kafka_wire::messages::{EndQuorumEpochRequest, EndQuorumEpochResponse};
//! #[test]
//! # fn hidden() {}
//! fn messages_are_compatible_with_saved_schemas() {
//!     kafka_wire::evolution::assert_compatible(
//!         "schemas",
//!         &[EndQuorumEpochRequest::SCHEMA, EndQuorumEpochResponse::SCHEMA],
//!     );
//! }
//! ```

mod accepted;
mod committed;
mod complete;
mod difference;
mod enums;
mod field;
mod kafka;
mod message;
mod order;
mod pairs;
mod range;
mod set;
mod structs;

pub use accepted::{Accepted, AcceptedError};
pub use committed::{assert_compatible, check_committed};
pub use difference::{Affected, Difference, Level, Rule};
pub use kafka::{
    Mismatch, assert_matches_kafka, assert_matches_kafka_except, assert_matches_schema,
    differences_from_kafka, differences_from_schema,
};
pub use set::compare_all;

use crate::schemas::OwnedMessage;

/// Returns all differences between the old and the new schema of a message, in field order.
///
/// ```
/// use kafka_wire::evolution::{compare, Level, Rule};
/// use kafka_wire::messages::EndQuorumEpochRequest;
/// use kafka_wire::schemas::OwnedMessage;
/// use kafka_wire::KafkaMessage;
///
/// let old = OwnedMessage::from(EndQuorumEpochRequest::SCHEMA);
/// let json = kafka_wire::inspect::schema_json(EndQuorumEpochRequest::SCHEMA);
/// let new = OwnedMessage::parse(&json.replace("\"LeaderEpoch\"", "\"Epoch\""))?;
///
/// let differences = compare(&old, &new);
/// assert_eq!(differences[0].rule, Rule::FieldRenamed);
/// assert_eq!(differences[0].breaks, Some(Level::Json));
/// assert_eq!(
///     differences[0].to_string(),
///     "EndQuorumEpochRequest.Topics.Partitions.LeaderEpoch, versions 0-1: was renamed to Epoch; breaks JSON for both sides [field-renamed]",
/// );
/// # Ok::<(), kafka_wire::schemas::Error>(())
/// ```
#[must_use]
pub fn compare(old: &OwnedMessage, new: &OwnedMessage) -> Vec<Difference> {
    message::compare(old, new, old.latest_version_unstable)
}
