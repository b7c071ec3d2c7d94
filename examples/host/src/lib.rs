//! The program around a durable broker's store. `docs/running.md` is its manual.
//!
//! A `main` flattens [`Args`] into its own flags and calls [`run`], as `examples/sqlite_broker` does.
//! [`Opened`] takes APIs, hooks, metrics and tasks of your own, and [`Program`] takes settings and SASL
//! mechanisms; `examples/hosted_broker` has both.

use std::error::Error;
use std::process::ExitCode;

use kafka_broker::Config;

mod args;
mod declared;
mod election;
mod first_user;
mod http;
mod listener;
mod metrics;
mod opened;
mod process;
mod program;
mod sasl;
mod security;
mod state;
#[cfg(test)]
mod tests;
mod tls;
mod topics;
mod traffic;

pub use args::Args;
pub use declared::Settings;
pub use opened::{Opened, Stop};
pub use program::Program;
// Shared with `postgres_broker`. Not public API.
#[doc(hidden)]
pub use tls::may_sign as __may_sign;
pub use topics::Topics;

/// The version of this library, and of the `kafka-broker` in it.
pub const VERSION: &str = env!("CARGO_PKG_VERSION");

/// Why a program cannot start or go on.
pub type Failure = Box<dyn Error>;

/// Runs the program `name` until a signal or an error ends it.
///
/// `open` makes the store and opens a [`Broker`](kafka_broker::Broker) on it, with the given `Config`
/// or a changed one. It returns that broker, or an [`Opened`] with more. It is called each time that
/// this process is to own the store, and never while the process stands by.
pub async fn run<O: Into<Opened>>(
    name: &str,
    args: &Args,
    open: impl AsyncFn(Config) -> Result<O, Failure>,
) -> ExitCode {
    Program::new(name).run(args, async |config, _| open(config).await).await
}
