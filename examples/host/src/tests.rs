//! Tests the host on an in-memory store. `tests/interop/checks/security.py` covers TLS and Kafka's
//! clients.

#![allow(clippy::indexing_slicing, clippy::unwrap_used, reason = "a panic fails the test")]

use clap::Parser;
use tokio_util::sync::CancellationToken;

use crate::process::Process;
use crate::{Args, Failure, Program};

mod extensions;
mod jaas;
pub(crate) mod logs;
mod metrics;
mod settings;
mod standby;

#[derive(Parser)]
struct Flags {
    #[command(flatten)]
    host: Args,
}

async fn process(flags: &str, stop: &CancellationToken) -> Result<Process, Failure> {
    process_of(&Program::new("program"), flags, stop).await
}

async fn process_of(
    program: &Program,
    flags: &str,
    stop: &CancellationToken,
) -> Result<Process, Failure> {
    let flags = Flags::try_parse_from(["program"].into_iter().chain(flags.split_whitespace()))?;
    Process::new(&flags.host, &program.declared, stop.clone()).await
}
