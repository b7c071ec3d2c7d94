//! Identifies unknown bytes, and finds messages embedded in `bytes` fields.
//!
//! [`guess`] lists the message types and versions that can decode a given byte string. [`inside`]
//! decodes the content of opaque `bytes` and `records` fields: consumer subscriptions, the request
//! in an Envelope, the records of Kafka's internal logs, compressed records, and secrets.
//!
//! ```
//! use kafka_wire::explain::{Form, guess};
//! use kafka_wire::messages::list_groups::ListedGroup;
//! use kafka_wire::messages::{ListGroupsResponse, SCHEMAS};
//! use kafka_wire::{DecodeOptions, KafkaMessage};
//!
//! let group = ListedGroup {
//!     group_id: "billing".into(),
//!     protocol_type: "consumer".into(),
//!     group_state: "Stable".into(),
//!     ..Default::default()
//! };
//! let bytes = ListGroupsResponse { groups: vec![group], ..Default::default() }.to_bytes(4)?;
//!
//! let guesses = guess(SCHEMAS, &bytes, &DecodeOptions::new());
//! let best = &guesses[0];
//! assert_eq!((best.schema.name(), best.form), ("ListGroupsResponse", Form::Body));
//! assert!(best.versions.contains(4));
//! # Ok::<(), kafka_wire::EncodeError>(())
//! ```

mod catalogue;
mod decompressed;
mod embedded;
mod evidence;
mod form;
mod guess;
mod inside;
mod log_record;
#[cfg(feature = "json")]
mod record_json;
mod secret;

#[doc(hidden)]
pub use catalogue::Catalogue;
pub use embedded::Embedded;
pub use form::Form;
pub use guess::{Guess, guess};
pub use inside::{Context, Inside, What, inside};
pub use secret::{Secrets, carries_secrets};

pub use crate::secret::fields::is_secret;
pub use crate::secret::is_secret_config;
