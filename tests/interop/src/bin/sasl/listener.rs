//! Our server's mechanisms, with the users and settings that `checks/sasl.py` gives to Kafka.

use std::sync::LazyLock;
use std::time::Duration;

use kafka_wire::sasl::{Passwords, Server, Users};

/// Kafka's `connections.max.reauth.ms`.
pub const LIFETIME: Duration = Duration::from_secs(60);

/// The state of a new connection.
pub fn server() -> Server<Passwords> {
    static PASSWORDS: LazyLock<Passwords> = LazyLock::new(|| {
        let users = Users::new().with("alice", "secret").with("admin", "admin-secret");
        Passwords::new(users).with_session_lifetime(LIFETIME)
    });
    Server::new(PASSWORDS.clone())
}
