//! A broker with no local state:
//! `cargo run --manifest-path examples/s3_broker/Cargo.toml -- --store s3://bucket/prefix`.
//!
//! A second broker on the same store takes over, and the first one exits or becomes the standby.

mod logging;

use std::process::ExitCode;
use std::time::Duration;

use examples_support::program;
use host::Failure;
use kafka_broker::{Broker, Config};
use s3_broker::{Options, S3Store, SlateStore, has_chains};
use url::{Position, Url};

/// A Kafka broker that keeps everything in an object store.
#[derive(clap::Parser)]
#[command(version = host::VERSION)]
struct Args {
    /// s3://bucket/prefix, configured by the usual AWS_* environment variables, or
    /// file:///directory.
    #[arg(long, value_name = "URL")]
    store: String,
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
    let url = match parse_store(&args.store) {
        Ok(url) => url,
        Err(error) => return program::exit_code("s3_broker", Err(error)),
    };
    logging::forward_slatedb();
    host::run("s3_broker", &args.host, async |config| open(&args, &url, config).await).await
}

/// Parses `--store`, and removes any credentials so that errors can quote the URL. This is not left
/// to clap, which would print an invalid URL.
fn parse_store(text: &str) -> Result<Url, String> {
    let invalid = |why: &str| {
        format!(
            "invalid --store: {why}; write s3://bucket/prefix or file:///directory, and put \
             credentials in the AWS_* environment variables"
        )
    };
    let mut url = Url::parse(text).map_err(|error| invalid(&error.to_string()))?;

    // A slash in the secret of `s3://id:secret@bucket` moves the rest of the secret into the path.
    let authority = text.split('/').nth(2).unwrap_or_default();
    let is_split = authority.contains(':') && !authority.contains('@') && text.contains('@');
    if is_split && url.scheme() != "file" {
        return Err(invalid("the URL contains credentials"));
    }
    // These calls fail only for a URL that cannot have credentials.
    let _ = url.set_password(None);
    let _ = url.set_username("");
    Ok(url)
}

async fn open(args: &Args, url: &Url, config: Config) -> Result<Broker, Failure> {
    // The store rejects a query or fragment, which may contain credentials.
    let with_url = |error| format!("{}: {error}", &url[..Position::AfterPath]);
    let broker = if has_chains(url).await.map_err(with_url)? {
        tracing::info!(
            "the prefix uses the older chain format, which sends one PUT request per append; \
             a new prefix would cost less"
        );
        Broker::open(S3Store::connect(url).await.map_err(with_url)?, config).await?
    } else {
        let mut options = Options::default();
        options.flush_interval = Duration::from_millis(args.flush_ms);
        let store = SlateStore::connect(url, options).await.map_err(with_url)?;
        Broker::open(store, config).await?
    };
    args.topics.create(&broker).await?;
    Ok(broker)
}
