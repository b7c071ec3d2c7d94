//! Tests the store and the program. `tests/interop` runs both on an S3 server.

mod contract;
mod cost;
mod network;
mod races;
