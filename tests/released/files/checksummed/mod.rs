//! Messages, imported from their schemas.

pub mod stock;

pub use stock::{StockRequest, StockResponse};
