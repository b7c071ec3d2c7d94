//! A PostgreSQL store for `kafka-broker`, with JSON topics whose records are copied to a SQL table.

use std::error::Error;
use std::iter::successors;

mod appends;
mod connection;
mod copier;
mod damage;
mod database;
mod identity;
mod json;
mod parameters;
mod primary;
mod server;
mod servers;
mod store;
mod tls;

pub use copier::copy_json_topics;
pub use database::Database;
pub use json::with_json_topics;
pub use store::{PostgresLog, PostgresStore};

type Failure = Box<dyn Error + Send + Sync>;

/// Formats an error with its source chain, because the driver's own message is just "db error".
fn with_causes(error: &(dyn Error + 'static)) -> String {
    let causes = successors(Some(error), |&error| error.source());
    Vec::from_iter(causes.map(ToString::to_string)).join(": ")
}
