//! The subcommands that work on schemas and protocol bytes. The `kafka-wire-tools` binary has only
//! these, and `kafka-wire` adds the others.

mod convert;
mod dump_log;
mod evolution;
mod explain;
mod hex_digits;
pub mod import_schema;
pub mod schemas;
mod utc;

use std::process::ExitCode;

use clap::{CommandFactory, Subcommand};

/// A subcommand with its arguments.
#[derive(Debug, Subcommand)]
#[allow(clippy::large_enum_variant, reason = "there is one value")]
pub enum Tool {
    /// Explain pasted bytes, files and captures, field by field
    #[command(long_about = long_about::<explain::Args>())]
    Explain(explain::Args),
    /// Print and check log segments, indexes and snapshots
    #[command(long_about = long_about::<dump_log::Args>())]
    DumpLog(dump_log::Args),
    /// Convert messages between bytes and Kafka's JSON
    Convert(convert::Args),
    /// Generate annotated Rust from Kafka's JSON schemas
    ImportSchema(import_schema::Args),
    /// Report breaking schema changes
    Evolution(evolution::Args),
}

impl Tool {
    /// Runs the subcommand.
    pub fn run(self) -> ExitCode {
        match self {
            Self::Explain(args) => explain::run(args),
            Self::DumpLog(args) => dump_log::run(args),
            Self::Convert(args) => convert::run(args),
            Self::ImportSchema(args) => import_schema::run(args),
            Self::Evolution(args) => evolution::run(args),
        }
    }
}

/// Returns the long help text of a tool's `Args`. Pass it as the subcommand's `long_about`, because
/// clap would otherwise show only the enum variant's doc comment.
pub fn long_about<Args: CommandFactory>() -> String {
    let command = Args::command();
    let about = command.get_long_about().or_else(|| command.get_about());
    about.map_or_default(ToString::to_string)
}
