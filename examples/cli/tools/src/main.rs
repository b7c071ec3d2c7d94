//! The `kafka-wire-tools` command: the `kafka-wire` subcommands that build without the broker.

use std::process::ExitCode;

use clap::Parser;
use examples_support::program;
use kafka_wire_tools::Tool;

/// Tools for the schemas and bytes of Apache Kafka's protocol
#[derive(Parser)]
#[command(name = "kafka-wire-tools", version)]
struct Args {
    #[command(subcommand)]
    tool: Tool,
}

fn main() -> ExitCode {
    let args: Args = program::parse();
    args.tool.run()
}
