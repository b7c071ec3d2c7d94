//! Tests frames, dispatch, the client and streams.

mod any_message;
mod batched;
mod blocking;
mod client;
mod client_identity;
#[path = "../../support/counting.rs"]
mod counting;
mod deprecated;
mod frames;
mod halves;
mod io_errors;
#[cfg(feature = "broker")]
mod members;
mod neighbours;
mod other_schemas;
mod pairing;
mod refusals;
mod rename;
mod requests;
mod sasl;
mod streams;
mod throttling;
mod topic_ids;
mod topics;
mod transport;

use counting::Counting;

#[global_allocator]
static ALLOCATOR: Counting = Counting;
