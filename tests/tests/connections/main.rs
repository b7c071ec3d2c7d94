//! Tests frames, dispatch, the client and streams.

mod any_message;
mod batched;
mod blocking;
mod cancellation;
mod client;
mod client_identity;
#[path = "../../support/counting.rs"]
mod counting;
mod custom_error_responses;
mod custom_schemas;
mod error_responses;
mod frames;
mod halves;
mod io_errors;
#[cfg(feature = "broker")]
mod members;
mod pairing;
mod rename;
mod rename_custom;
mod requests;
mod roles;
mod sasl;
#[path = "../../support/seeded.rs"]
mod seeded;
mod send_backlog;
mod serde_support;
mod streams;
mod throttling;
mod topic_ids;
mod topic_name_cache;
mod transport;
mod typed_error_codes;

use counting::Counting;

#[global_allocator]
static ALLOCATOR: Counting = Counting;
