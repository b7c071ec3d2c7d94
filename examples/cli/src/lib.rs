//! The `kafka-wire` command, with each tool as a subcommand. Help and shell completions are derived
//! from the enum.

mod broker;
mod check;
mod proxy;
pub mod quorum;
mod site;

use std::process::ExitCode;

use clap::{CommandFactory, Parser};
use clap_complete::Shell;
use examples_support::program;
use kafka_wire_tools::{Tool, long_about};

const EXAMPLES: &str = "\
Examples:
  kafka-wire explain 00000010 0012 0000 00000007 0006 636c69656e74
  kafka-wire dump-log /var/kafka/orders-0
  kafka-wire import-schema schemas --out src/messages
  kafka-wire help proxy

Output is colored only on a terminal, and never if NO_COLOR is set.";

/// Tools for Apache Kafka's protocol
#[derive(Parser)]
#[command(name = "kafka-wire", version, after_help = EXAMPLES)]
#[allow(clippy::large_enum_variant, reason = "there is one value")]
enum Command {
    #[command(flatten)]
    Tool(Tool),
    /// Generate a reference site for Kafka's messages
    Site(site::Args),
    /// Proxy a cluster: log, verify or reject requests, and rename topics
    #[command(long_about = long_about::<proxy::Args>())]
    Proxy(proxy::Args),
    /// Inspect a KRaft quorum and its log, or trigger an election
    #[command(long_about = long_about::<quorum::Args>())]
    Quorum(quorum::Args),
    /// Run an in-memory cluster for tests
    #[command(long_about = long_about::<broker::Args>())]
    Broker(broker::Args),
    /// Check whether a broker behaves like Kafka
    #[command(long_about = long_about::<check::Args>())]
    Check(check::Args),
    /// Print a shell completion script
    Completions {
        /// Shell to generate the script for
        #[arg(ignore_case = true)]
        shell: Shell,
    },
}

/// Runs the subcommand that the command line names.
pub fn run() -> ExitCode {
    match program::parse() {
        Command::Tool(tool) => tool.run(),
        Command::Site(args) => site::run(args),
        Command::Proxy(args) => proxy::run(args),
        Command::Quorum(args) => quorum::run(args),
        Command::Broker(args) => broker::run(args),
        Command::Check(args) => check::run(args),
        Command::Completions { shell } => print_completions(shell),
    }
}

fn print_completions(shell: Shell) -> ExitCode {
    // Generate into a buffer, because `generate` panics if a write fails.
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut Command::command(), "kafka-wire", &mut script);
    let printed = program::say(String::from_utf8_lossy(&script).trim_end());
    program::exit_code("kafka-wire", printed.map(|()| true))
}
