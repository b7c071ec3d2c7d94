//! A broker on PostgreSQL: its store, and topics whose records are JSON and appear in a table.

mod copier;
mod damage;
mod database;
mod json;
mod store;

pub use copier::copy_json_topics;
pub use database::Database;
pub use json::with_json_topics;
pub use store::{PostgresLog, PostgresStore};
