//! The program around a durable broker's store. `docs/running.md` is its manual.
//!
//! A `main` flattens [`Args`] into its own flags and calls [`run`], as `examples/sqlite_broker` does.

use std::error::Error;
use std::process::ExitCode;

use examples::program;
use examples::service::{Signals, trace_as_asked};
use kafka_broker::Config;
use tokio_util::sync::CancellationToken;

mod args;
mod election;
mod first_user;
mod http;
mod listener;
mod metrics;
mod process;
mod sasl;
mod security;
mod state;
#[cfg(test)]
mod tests;
mod tls;
mod traffic;

pub use args::Args;
pub use process::Opened;

use election::Election;
use process::Process;

/// The version of this library, and of the `kafka-broker` in it.
pub const VERSION: &str = env!("CARGO_PKG_VERSION");

/// Why a program cannot start or go on.
pub type Failure = Box<dyn Error>;

/// Runs the program `name` until a signal or an error ends it.
///
/// `open` makes the store and opens a [`Broker`](kafka_broker::Broker) on it, with the given `Config`
/// or a changed one. It returns that broker, or an [`Opened`] with a task. It is called each time that
/// this process is to own the store, and never while the process stands by.
pub async fn run<O: Into<Opened>>(
    name: &str,
    args: &Args,
    open: impl AsyncFn(Config) -> Result<O, Failure>,
) -> ExitCode {
    let log = trace_as_asked(tracing::Level::INFO);
    tracing::info!(version = VERSION, "{name} starts on kafka-broker");
    #[cfg(unix)]
    raise_file_limit();
    let result = until_signal(args, async |config| open(config).await.map(Into::into)).await;
    let _ = log.finish();
    program::exit_code(name, result.map(|()| true))
}

/// Each connection takes a file, and the usual soft limit is 1,024. Java and Go raise it too.
#[cfg(unix)]
fn raise_file_limit() {
    use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

    let limit = getrlimit(Resource::Nofile);
    if let Err(error) = setrlimit(Resource::Nofile, Rlimit { current: limit.maximum, ..limit }) {
        tracing::info!(%error, files = limit.current, "cannot raise the limit of open files");
    }
}

async fn until_signal(
    args: &Args,
    open: impl AsyncFn(Config) -> Result<Opened, Failure>,
) -> Result<(), Failure> {
    let mut signals = Signals::new()?;
    let stop = CancellationToken::new();
    let on_signal = stop.clone();
    tokio::spawn(async move {
        signals.next().await;
        on_signal.cancel();
    });

    let mut process = Process::new(args, stop).await?;
    if let Some(address) = &args.http {
        http::start(address, process.state.clone()).await?;
    }
    match &args.standby {
        None => process.own(&open).await,
        Some(other) => {
            let election = Election::new(args.lease(), async || http::ask(other).await);
            process.take_turns(election, &open).await
        }
    }
}
