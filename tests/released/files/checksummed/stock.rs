//! StockRequest and StockResponse, api key 10000.

use kafka_wire::{ErrorCode, KafkaBytes, KafkaMessage, KafkaString, TaggedFields};

#[derive(Debug, Clone, PartialEq, KafkaMessage)]
#[kafka(request, api_key = 10000, versions = "0-1", flexible = "1+")]
#[kafka(listeners(broker), response = StockResponse)]
pub struct StockRequest {
    /// The shelves to count.
    pub shelves: Vec<Shelf>,
    #[kafka(versions = "1+", default = -1, ignorable)]
    pub limit: i32,
    #[kafka(versions = "1+", tagged = 0)]
    pub reason: KafkaString,
    pub unknown_tagged_fields: TaggedFields,
}

#[derive(Debug, Clone, PartialEq, KafkaMessage)]
pub struct Shelf {
    /// The name of the shelf.
    #[kafka(map_key)]
    pub name: KafkaString,
    #[kafka(nullable = "1+", default = empty)]
    pub rows: Option<Vec<i32>>,
    pub unknown_tagged_fields: TaggedFields,
}

#[derive(Debug, Clone, PartialEq, KafkaMessage)]
#[kafka(response, api_key = 10000, versions = "0-1", flexible = "1+")]
pub struct StockResponse {
    /// The error, or 0.
    pub error_code: ErrorCode,
    pub count: i64,
    #[kafka(versions = "1+")]
    pub label: KafkaBytes,
    pub unknown_tagged_fields: TaggedFields,
}
