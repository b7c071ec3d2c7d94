//! A broker on PostgreSQL: its store, and topics whose records are JSON and appear in a table.

use std::error::Error;
use std::iter::successors;

mod appends;
mod copier;
mod damage;
mod database;
mod json;
mod parameters;
mod servers;
mod store;
mod tls;

pub use copier::copy_json_topics;
pub use database::Database;
pub use json::with_json_topics;
pub use store::{PostgresLog, PostgresStore};

type Failure = Box<dyn Error + Send + Sync>;

/// The driver's own text is only "db error".
fn with_causes(error: &(dyn Error + 'static)) -> String {
    let causes = successors(Some(error), |&error| error.source());
    Vec::from_iter(causes.map(ToString::to_string)).join(": ")
}
