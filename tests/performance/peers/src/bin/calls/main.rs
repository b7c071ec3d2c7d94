//! Times the library calls that the manual teaches, each against other libraries or against its
//! parts. Prints one row for each call, input and baseline.
//!
//! usage: calls [SUBSTRING]     only the rows whose "CALL INPUT" contains SUBSTRING

mod adapters;
mod batches;
mod clients;
mod frames;
mod inputs;
mod java;
mod json;
mod messages;
mod row;

fn main() {
    println!("call\tinput\tscale\tbytes\tns\tbaseline\tratio");
    messages::time();
    frames::time();
    adapters::time();
    json::time();
    batches::time();
    clients::time();
}
