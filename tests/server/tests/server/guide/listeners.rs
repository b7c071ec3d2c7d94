use kafka_broker::{Broker, Config, Error, Store};
use tokio::net::TcpListener;
use tokio::sync::watch;

/// Serves until `stop` changes, or until its sender is dropped.
pub async fn serve(
    store: impl Store,
    [outside, inside]: [TcpListener; 2],
    stop: watch::Receiver<()>,
) -> Result<(), Error> {
    let config = Config::new("localhost:9092").with_listener("INSIDE", "kafka:29092");
    let broker = Broker::open(store, config).await?;

    let server = broker.server();
    let listen = async |name, listener| {
        let shutdown = async { _ = stop.clone().changed().await };
        server.clone().with_listener_name(name).serve(listener, shutdown).await;
    };
    broker
        .run(async { tokio::join!(listen("OUTSIDE", outside), listen("INSIDE", inside)) })
        .await?;
    Ok(())
}
