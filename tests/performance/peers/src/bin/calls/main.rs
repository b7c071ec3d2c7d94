//! Times the library calls that the manual teaches, each against other libraries or against its
//! parts. Prints one row for each call, input and baseline.
//!
//! usage: calls [SUBSTRING]     only the rows whose "CALL INPUT" contains SUBSTRING

mod adapters;
mod baseline;
mod batches;
mod clients;
mod enums;
mod evolution;
mod frames;
mod gateway;
mod java;
mod json;
mod messages;

fn main() {
    peers::row::print_header();
    messages::time();
    baseline::time();
    frames::time();
    adapters::time();
    enums::time();
    json::time();
    batches::time();
    gateway::time();
    evolution::time();
    clients::time();
}
