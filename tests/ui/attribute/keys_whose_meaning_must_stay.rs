//! Removing these keys without a word would lose what the author meant.

use kafka_wire::KafkaMessage;
use kafka_wire::messages::ApiVersionsRequest;

#[derive(KafkaMessage)]
#[kafka(data, versions = "0-3", first_flexible = 2, rename_all = "PascalCase")]
pub struct Ledger {
    #[kafka(since_version = 2)]
    pub page: i32,
    #[kafka(fallback = -1)]
    pub line: i32,
    #[kafka(order = 0)]
    pub column: i32,
    #[kafka(inline)]
    pub id: u128,
    #[kafka(required)]
    pub note: Option<String>,
}

#[derive(KafkaMessage)]
#[kafka(coordinator_value, api_key = 1, versions = "0-3", flexible = "2+", key = LedgerKey)]
pub struct LedgerValue;

#[derive(KafkaMessage)]
#[repr(i8)]
pub enum Level {
    #[kafka(tagged = 5)]
    Low,
    #[kafka(fallback)]
    Other(i8),
}

#[derive(KafkaMessage)]
#[kafka(requests)]
pub enum Served {
    #[kafka(max_version = 3)]
    ApiVersions(ApiVersionsRequest),
}

fn main() {}
