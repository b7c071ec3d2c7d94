use kafka_broker::{Broker, Error};
use kafka_wire::sasl::Passwords;
use tokio::net::TcpListener;

pub async fn serve(
    broker: Broker,
    listener: TcpListener,
    shutdown: impl Future<Output = ()>,
    admin_password: &str,
) -> Result<(), Error> {
    broker.create_first_user("admin", admin_password).await?;
    let server = broker.server().with_sasl(Passwords::new(broker.clone()));
    broker.run(server.serve(listener, shutdown)).await
}
