//! A durable broker in one file: `cargo run -p sqlite_broker -- --data broker.db`.
//!
//! `lib.rs` implements the store, and `examples/host` provides the rest of the binary.

use std::path::PathBuf;
use std::process::ExitCode;

use examples_support::program;
use kafka_broker::{Broker, Config};
use sqlite_broker::SqliteStore;

/// A Kafka broker that keeps everything in one SQLite database.
#[derive(clap::Parser)]
#[command(version = host::VERSION)]
struct Args {
    /// The database file. It is created if it does not exist.
    #[arg(long, value_name = "FILE")]
    data: PathBuf,
    #[command(flatten)]
    topics: host::Topics,
    #[command(flatten)]
    host: host::Args,
}

#[tokio::main]
async fn main() -> ExitCode {
    let args: Args = program::parse();
    // Without a handler for this signal, a write beyond `ulimit -f` kills the process.
    #[cfg(unix)]
    let _caught = tokio::signal::unix::signal(libc::SIGXFSZ.into());

    let open = async |config: Config| {
        let store = SqliteStore::new(&args.data).await;
        let store = store.map_err(|error| format!("{}: {error}", args.data.display()))?;
        let config = config.with_described("log.dirs", std::path::absolute(&args.data)?.display());
        let broker = Broker::open(store, config).await?;
        args.topics.create(&broker).await?;
        Ok(broker)
    };
    host::run("sqlite_broker", &args.host, open).await
}
