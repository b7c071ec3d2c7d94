//! A broker on PostgreSQL: its store, and topics whose records are JSON and appear in a table.

mod database;
mod store;

pub use database::Database;
pub use store::{PostgresLog, PostgresStore};
