//! A broker with no local state:
//! `cargo run --manifest-path examples/s3_broker/Cargo.toml -- --store s3://bucket/prefix`.
//!
//! A second broker on the same store takes over, and the first one exits or becomes the standby.

use std::process::ExitCode;
use std::time::Duration;

use examples::program;
use host::Failure;
use kafka_broker::{Broker, Config};
use s3_broker::{Options, S3Store, SlateStore, has_chains};
use url::Url;

/// A Kafka broker that keeps everything in an object store.
#[derive(clap::Parser)]
#[command(version = host::VERSION)]
struct Args {
    /// s3://bucket/prefix, configured by the usual AWS_* environment variables, or
    /// file:///directory.
    #[arg(long, value_name = "URL")]
    store: Url,
    /// How long to batch writes into one PUT request. Higher values cost less but increase produce
    /// latency.
    #[arg(long, value_name = "MS", default_value_t = 50)]
    #[arg(value_parser = clap::value_parser!(u64).range(1..=5000))]
    flush_ms: u64,
    #[command(flatten)]
    topics: host::Topics,
    #[command(flatten)]
    host: host::Args,
}

#[tokio::main]
async fn main() -> ExitCode {
    let args: Args = program::parse();
    host::run("s3_broker", &args.host, async |config| open(&args, config).await).await
}

async fn open(args: &Args, config: Config) -> Result<Broker, Failure> {
    let with_url = |error| format!("{}: {error}", args.store);
    let broker = if has_chains(&args.store).await.map_err(with_url)? {
        tracing::info!(
            "the prefix uses the older chain format, which sends one PUT request per append; \
             a new prefix would cost less"
        );
        Broker::open(S3Store::connect(&args.store).await.map_err(with_url)?, config).await?
    } else {
        let mut options = Options::default();
        options.flush_interval = Duration::from_millis(args.flush_ms);
        let store = SlateStore::connect(&args.store, options).await.map_err(with_url)?;
        Broker::open(store, config).await?
    };
    args.topics.create(&broker).await?;
    Ok(broker)
}
