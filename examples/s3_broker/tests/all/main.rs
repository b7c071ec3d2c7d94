//! Tests the store and the program. `tests/interop` runs both on an S3 server.

mod aged;
mod conditions;
mod contract;
mod cost;
mod links;
mod merges;
mod network;
mod owners;
mod prefixes;
mod program;
mod races;
mod restores;
mod space;
mod tracked;
