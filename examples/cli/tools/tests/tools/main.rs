//! Tests the subcommands of `kafka-wire-tools`, one module each.

mod convert;
mod dump_log;
mod evolution;
mod explain;
mod fork_records;
mod import_schema;
mod schemas;
mod secret_fields;

use std::process::Command;

const PROGRAM: &str = env!("CARGO_BIN_EXE_kafka-wire-tools");

fn subcommand(name: &str) -> Command {
    let mut command = Command::new(PROGRAM);
    command.arg(name);
    command
}
