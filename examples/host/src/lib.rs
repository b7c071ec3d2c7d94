//! Turns a store into a complete broker application. See `docs/running.md` for the operator's manual.
//!
//! Your `main` flattens [`Args`] into its own flags, reads them with [`parse_args`] and calls [`run`].
//! [`Opened`] adds custom APIs, hooks, metrics and tasks, and [`Program`] adds settings and SASL
//! mechanisms; `examples/hosted_broker` uses both.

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
pub use topics::Topics;

/// Items for `postgres_broker`, which requires exactly this version. They are not public API.
#[doc(hidden)]
pub mod internal {
    pub use crate::tls::may_sign;
}

/// The version of this library, and of the `kafka-broker` that it uses.
pub const VERSION: &str = env!("CARGO_PKG_VERSION");

/// An error that prevents startup or stops the application.
pub type Failure = Box<dyn Error>;

/// Parses the command-line arguments into your application's flags. Use this instead of clap's
/// `Parser::parse`, whose errors quote an invalid argument even if it is a private key.
///
/// If the arguments are invalid, this prints an error and exits the process with status 2. The
/// error never contains PEM text, plain or base64-encoded. For `--help` and `--version`, this prints
/// the text and exits with status 0.
#[must_use]
pub fn parse_args<A: clap::Parser>() -> A {
    examples_support::program::parse()
}

/// Runs the application `name` until a shutdown signal or a fatal error.
///
/// The `open` callback creates the store and opens a [`Broker`](kafka_broker::Broker) on it. It may
/// modify the given `Config` first. It returns the broker, or an [`Opened`] with extensions. `open`
/// is called each time this process takes over the store or finds that it was restored, and never
/// while the process is on standby.
pub async fn run<O: Into<Opened>>(
    name: &str,
    args: &Args,
    open: impl AsyncFn(Config) -> Result<O, Failure>,
) -> ExitCode {
    Program::new(name).run(args, async |config, _| open(config).await).await
}
