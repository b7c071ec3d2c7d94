mod store;

use std::error::Error;

use kafka_broker::{Broker, Config};
use tokio::net::TcpListener;

#[tokio::main]
async fn main() -> Result<(), Box<dyn Error>> {
    tracing_subscriber::fmt::init();
    let listener = TcpListener::bind("127.0.0.1:9092").await?;

    let store = store::MyStore::new("broker.db")?;
    let config = Config::new("127.0.0.1:9092").set("num.partitions", 3);
    let broker = Broker::open(store, config).await?;

    let shutdown = async { _ = tokio::signal::ctrl_c().await };
    broker.serve(listener, shutdown).await?;
    Ok(())
}
