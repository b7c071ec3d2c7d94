//! The messages of the warehouse, with docs that a user edited.

pub mod stock;

pub use stock::{StockRequest, StockResponse};
