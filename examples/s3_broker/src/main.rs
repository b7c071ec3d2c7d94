//! A broker without state of its own:
//! `cargo run --manifest-path examples/s3_broker/Cargo.toml -- --store s3://bucket/prefix`.
//!
//! A second broker on the same store takes over, and the first one stops.

use std::error::Error;
use std::process::ExitCode;

use examples::program;
use examples::service::{Signals, trace_to_stderr};
use kafka_broker::{Broker, Config};
use s3_broker::S3Store;
use tokio::net::TcpListener;
use url::Url;

/// A Kafka broker that keeps everything in an object store.
#[derive(clap::Parser)]
struct Args {
    /// s3://bucket/prefix, with the usual AWS_* variables, or file:///folder.
    #[arg(long, value_name = "URL")]
    store: Url,
    /// The address to listen on.
    #[arg(long, value_name = "HOST:PORT", default_value = "127.0.0.1:9092")]
    listen: String,
    /// The address that clients are told, if it is another one.
    #[arg(long, value_name = "HOST:PORT")]
    advertise: Option<String>,
    /// A setting of Kafka's server.properties, such as num.partitions=3. May be given again.
    #[arg(long, value_name = "KEY=VALUE")]
    set: Vec<String>,
}

#[tokio::main]
async fn main() -> ExitCode {
    let args = program::parse();
    let log = trace_to_stderr(tracing::Level::INFO);
    let result = run(args).await;
    let _ = log.finish();
    program::exit_code("s3_broker", result.map(|()| true))
}

async fn run(args: Args) -> Result<(), Box<dyn Error>> {
    // The port comes first: a broker that cannot listen must not take over from one that can.
    let listener = TcpListener::bind(&args.listen).await;
    let listener = listener.map_err(|error| format!("{}: {error}", args.listen))?;
    let address = listener.local_addr()?;

    let mut config = Config::new(args.advertise.unwrap_or_else(|| address.to_string()));
    for setting in &args.set {
        let (key, value) = setting.split_once('=').ok_or("--set takes KEY=VALUE")?;
        config = config.set(key, value);
    }

    let store = S3Store::connect(&args.store).await;
    let store = store.map_err(|error| format!("{}: {error}", args.store))?;
    let broker = Broker::open(store, config).await?;

    let mut signals = Signals::new()?;
    tracing::info!("listens on {address}");
    broker.serve(listener, signals.next()).await?;
    Ok(())
}
